package io.floe.gateway.kafka.share;

import io.floe.model.share.Acknowledgement;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.errors.InvalidRequestException;

/// Turns the acknowledgement batches of one partition into ranges of one type each.
///
/// Errors: `InvalidRequestException`. Thread-safety: none.
final class Acknowledgements {
  /// The client found no record at the offset. Only offsets with a record are acquired, so this
  /// node never causes it; as in Kafka, it finishes the offset.
  private static final byte GAP = 0;

  private final boolean mayRenew;
  private final List<Acknowledgement> ranges = new ArrayList<>();

  /// Begins with no range.
  ///
  /// @param mayRenew whether the request says that it renews locks
  Acknowledgements(boolean mayRenew) {
    this.mayRenew = mayRenew;
  }

  /// Adds a batch, which has one type for all its offsets or one for each.
  void add(long firstOffset, long lastOffset, List<Byte> types) {
    if (types.size() == 1) {
      ranges.add(new Acknowledgement(firstOffset, lastOffset, type(types.getFirst())));
      return;
    }
    if (types.isEmpty() || firstOffset < 0 || lastOffset - firstOffset != types.size() - 1) {
      throw new InvalidRequestException(
          "the acknowledgement from offset %d to %d has %d types"
              .formatted(firstOffset, lastOffset, types.size()));
    }
    int start = 0;
    for (int i = 1; i <= types.size(); i++) {
      if (i == types.size() || !types.get(i).equals(types.get(start))) {
        ranges.add(
            new Acknowledgement(firstOffset + start, firstOffset + i - 1, type(types.get(start))));
        start = i;
      }
    }
  }

  private Acknowledgement.Type type(byte id) {
    if (id == GAP || id == AcknowledgeType.ACCEPT.id) {
      return Acknowledgement.Type.ACCEPT;
    }
    if (id == AcknowledgeType.RELEASE.id) {
      return Acknowledgement.Type.RELEASE;
    }
    if (id == AcknowledgeType.REJECT.id) {
      return Acknowledgement.Type.REJECT;
    }
    if (id == AcknowledgeType.RENEW.id && mayRenew) {
      return Acknowledgement.Type.RENEW;
    }
    throw new InvalidRequestException(
        "acknowledgement type " + id + " is not valid in this request");
  }

  List<Acknowledgement> ranges() {
    return ranges;
  }
}
