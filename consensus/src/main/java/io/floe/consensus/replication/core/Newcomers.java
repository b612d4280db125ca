package io.floe.consensus.replication.core;

import io.floe.model.batch.BatchInfo;
import java.util.LinkedHashMap;
import java.util.OptionalLong;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// Producers that the partition's table does not know, and the batch with which each has to begin.
///
/// A producer has several batches under way. Its first may be refused on the way here, or wait at a
/// former writer, while its second arrives. If that one were taken, the first would be out of order
/// for ever (I17). Yet sequence 0 cannot be demanded: the table forgets producers, and a client
/// keeps its sequence when a topic is deleted and made anew.
///
/// So a newcomer in mid-sequence is asked to send again, and is taken when the earliest batch that
/// was seen of it comes again over the connection on which it was asked. Clients repeat their
/// oldest batch first, and a connection keeps the order: if there is an earlier one, it came in
/// between. Another connection proves nothing: it may be an old one, whose first batch was refused
/// before this writer began.
///
/// Not part of the log: a writer that knows none of this only asks once more. Bounded: whoever came
/// longest ago is forgotten.
///
/// Thread-safety: none. Source: ADR 0016.
final class Newcomers {
  private final SequencedMap<Long, Start> earliest = new LinkedHashMap<>();

  /// @param askedOn the connection that was last asked to send it again
  private record Start(short epoch, int sequence, OptionalLong askedOn) {
    boolean is(BatchInfo batch) {
      return batch.producerEpoch() == epoch && batch.baseSequence() == sequence;
    }

    boolean givesWayTo(BatchInfo batch) {
      return batch.producerEpoch() == epoch
          ? ProducerState.isBefore(batch.baseSequence(), sequence)
          : batch.producerEpoch() > epoch;
    }
  }

  /// Judges a newcomer's batch for which there is room.
  ///
  /// @return why it is refused; null when it is to be given its place
  @Nullable AppendRefusal admit(BatchInfo batch, long connection) {
    OptionalLong here = OptionalLong.of(connection);
    Start start = earliest.get(batch.producerId());
    boolean isRepeated = start != null && start.is(batch) && start.askedOn().equals(here);
    if (batch.baseSequence() == 0 || isRepeated) {
      earliest.remove(batch.producerId());
      return null;
    }
    if (start == null || start.is(batch) || start.givesWayTo(batch)) {
      remember(batch, here);
      return AppendRefusal.UNKNOWN_PRODUCER;
    }
    // A client that has given its very first batch up takes a new epoch when it hears of the gap.
    // One that was merely forgotten must not: what it has under way elsewhere would be doubled.
    return start.sequence() == 0
        ? AppendRefusal.OUT_OF_ORDER_SEQUENCE
        : AppendRefusal.UNKNOWN_PRODUCER;
  }

  /// A batch was refused although it may be in sequence. If its producer is a newcomer, no later
  /// batch may pass it.
  void refusedIfNew(BatchInfo batch, ProducerState producers) {
    if (!batch.isIdempotent() || batch.baseSequence() < 0 || producers.knows(batch.producerId())) {
      return;
    }
    Start start = earliest.get(batch.producerId());
    if (start == null || start.givesWayTo(batch)) {
      remember(batch, OptionalLong.empty());
    }
  }

  private void remember(BatchInfo batch, OptionalLong askedOn) {
    earliest.put(
        batch.producerId(), new Start(batch.producerEpoch(), batch.baseSequence(), askedOn));
    if (earliest.size() > ProducerState.PRODUCERS_MAX) {
      earliest.pollFirstEntry();
    }
  }
}
