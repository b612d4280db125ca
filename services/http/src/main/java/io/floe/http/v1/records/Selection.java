package io.floe.http.v1.records;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Merges partitions by time in bounded memory. Of the records that it is offered, it keeps as many
/// of the oldest as fit in the limits of a read, or of the newest for a backward read.
///
/// What it keeps of a partition has no holes, so the read can continue after it.
final class Selection {
  private static final Comparator<RecordCopy> OLDEST_FIRST =
      Comparator.comparingLong(RecordCopy::rank)
          .thenComparingInt(RecordCopy::partition)
          .thenComparingLong(RecordCopy::offset);

  private final ReadOptions options;
  private final Comparator<RecordCopy> bestFirst;
  private final PriorityQueue<RecordCopy> kept;
  private final Map<Integer, Long> firstDropped = new HashMap<>();
  private long keptBytes;
  private @Nullable RecordCopy bestDropped;

  Selection(ReadOptions options) {
    this.options = options;
    this.bestFirst = options.isBackward() ? OLDEST_FIRST.reversed() : OLDEST_FIRST;
    this.kept = new PriorityQueue<>(bestFirst.reversed());
  }

  /// Offers a record, and says whether a worse one may still be kept.
  boolean offer(RecordCopy record) {
    if (!isWanted(record)) {
      drop(record);
      return false;
    }
    kept.add(record);
    keptBytes += record.weightBytes();
    while (kept.size() > options.limit() || keptBytes > options.maxBytes()) {
      RecordCopy worst = kept.remove();
      keptBytes -= worst.weightBytes();
      bestDropped = worst;
      drop(worst);
    }
    boolean isLast =
        kept.size() == options.limit() && bestFirst.compare(record, kept.element()) == 0;
    return isWanted(record) && !isLast;
  }

  /// The records that are kept, oldest first.
  List<RecordCopy> records() {
    return kept.stream().sorted(OLDEST_FIRST).toList();
  }

  /// Where a partition's read continues, if its records were offered up to `scannedEnd`.
  long nextOffset(int partition, long scannedEnd) {
    return options.isBackward() ? scannedEnd : firstDropped.getOrDefault(partition, scannedEnd);
  }

  /// Where a partition's backward read continues, if its records were offered down to
  /// `scannedStart`.
  long beforeOffset(int partition, long scannedStart) {
    return Math.max(scannedStart, firstDropped.getOrDefault(partition, -1L) + 1);
  }

  private boolean isWanted(RecordCopy record) {
    return bestDropped == null || bestFirst.compare(record, bestDropped) < 0;
  }

  /// Leaves a record to the next read.
  void drop(RecordCopy record) {
    firstDropped.merge(
        record.partition(), record.offset(), options.isBackward() ? Math::max : Math::min);
  }
}
