package io.floe.gateway.kafka.fetch;

import io.floe.api.log.LogRead;
import io.floe.gateway.kafka.session.FetchPart;
import io.floe.model.batch.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.jspecify.annotations.Nullable;

/// Keeps one fetch of an old version from returning only the empty batches that compaction or a
/// mirror leaves.
///
/// After such a response kafka-go, whose reader sends at most version 10, starts again at offset 1.
/// These fetches therefore continue after the empty batches. At an emptied tail, and at a gap that
/// ends the log, those that get no [LastOffset] get nothing and wait.
///
/// kafka-go also takes the header after two empty batches for a record. A response of its version
/// therefore has only the last batch of such a run.
///
/// Thread-safety: that of its [FetchReader].
final class EmptyBatches {

  private static final short SENT_ALONE_SINCE = 11;

  private final boolean isPassing;
  private final boolean isPassingGaps;
  private Map<FetchPart, Long> passedTo = Map.of();

  EmptyBatches(short fetchVersion) {
    isPassing = fetchVersion < SENT_ALONE_SINCE;
    isPassingGaps = !LastOffset.isSentIn(fetchVersion);
  }

  /// Where to read the part.
  long offset(FetchPart part) {
    Long passed = hasPassed() ? passedTo.get(part) : null;
    return passed == null ? part.offset() : passed;
  }

  /// Discards a read that the client must not get, and returns whether to read the part again.
  boolean pass(FetchPart part, LogRead read) {
    long next;
    if (isPassing && read instanceof LogRead.Batches batches && areEmpty(batches)) {
      next = batches.nextOffset();
    } else if (isPassingGaps && read instanceof LogRead.AtEnd(long end) && end > offset(part)) {
      next = end;
    } else {
      return false;
    }
    read.discard();
    if (!hasPassed()) {
      passedTo = new HashMap<>();
    }
    passedTo.put(part, next);
    return true;
  }

  boolean hasPassed() {
    return !passedTo.isEmpty();
  }

  /// The parts, each at its [#offset].
  List<FetchPart> advanced(List<FetchPart> parts) {
    return parts.stream()
        .map(
            part ->
                new FetchPart(
                    part.topicName(),
                    part.topicId(),
                    part.index(),
                    part.clientEpoch(),
                    offset(part),
                    part.bytesMax()))
        .toList();
  }

  /// The batches without each empty one that another follows; null if there is no such batch.
  static @Nullable BaseRecords withoutRuns(ByteBuffer batches) {
    List<ByteBuffer> kept = new ArrayList<>();
    int keptFrom = batches.position();
    int omittedBytes = 0;
    for (int at = keptFrom; batches.limit() - at >= 2 * BatchHeader.SIZE_BYTES; ) {
      int next = at + BatchHeader.SIZE_BYTES;
      if (isEmpty(batches, at) && isEmpty(batches, next)) {
        if (keptFrom < at) {
          kept.add(batches.slice(keptFrom, at - keptFrom));
        }
        keptFrom = next;
        omittedBytes += BatchHeader.SIZE_BYTES;
      }
      // Bytes from a file are unchecked. The client reports a damaged size.
      at +=
          Math.clamp(
              BatchHeader.sizeBytes(batches, at), BatchHeader.SIZE_BYTES, batches.limit() - at);
    }
    if (omittedBytes == 0) {
      return null;
    }
    kept.add(batches.slice(keptFrom, batches.limit() - keptFrom));
    return new BufferRecords(kept.toArray(ByteBuffer[]::new), batches.remaining() - omittedBytes);
  }

  private static boolean isEmpty(ByteBuffer batches, int at) {
    return BatchHeader.sizeBytes(batches, at) == BatchHeader.SIZE_BYTES
        && BatchHeader.recordCount(batches, at) == 0;
  }

  private static boolean areEmpty(LogRead.Batches batches) {
    int sizeBytes = batches.slice().sizeBytes();
    if (sizeBytes % BatchHeader.SIZE_BYTES != 0) {
      return false;
    }
    try {
      ByteBuffer bytes = batches.slice().asBuffer();
      for (int at = bytes.position(); at < bytes.limit(); at += BatchHeader.SIZE_BYTES) {
        if (!isEmpty(bytes, at)) {
          return false;
        }
      }
      return true;
    } catch (IOException _) {
      // Sending the slice reports the error.
      return false;
    }
  }
}
