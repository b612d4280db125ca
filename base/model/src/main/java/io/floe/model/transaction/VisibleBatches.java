package io.floe.model.transaction;

import io.floe.model.batch.BatchHeader;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/// Tells which batches of one read hold records for an application: no marker does, no batch of an
/// aborted transaction, and none that compaction has left empty.
///
/// Thread-safety: immutable.
public final class VisibleBatches {
  private static final VisibleBatches NO_ABORTS = new VisibleBatches(List.of());

  /// By producer id, then by first offset. The ranges of one producer do not overlap.
  private final AbortedTransaction[] aborts;

  private VisibleBatches(List<AbortedTransaction> aborts) {
    this.aborts = aborts.toArray(AbortedTransaction[]::new);
    Arrays.sort(
        this.aborts,
        Comparator.comparingLong(AbortedTransaction::producerId)
            .thenComparingLong(AbortedTransaction::firstOffset));
  }

  /// For a read that returned these aborts.
  public static VisibleBatches of(List<AbortedTransaction> aborts) {
    return aborts.isEmpty() ? NO_ABORTS : new VisibleBatches(aborts);
  }

  /// Reads only the header at `position`.
  public boolean contains(ByteBuffer batches, int position) {
    if (BatchHeader.isControl(batches, position) || isEmpty(batches, position)) {
      return false;
    }
    return !BatchHeader.isTransactional(batches, position)
        || !isAborted(
            BatchHeader.producerId(batches, position), BatchHeader.baseOffset(batches, position));
  }

  /// By both fields, so that damage to one hides no record.
  private static boolean isEmpty(ByteBuffer batches, int position) {
    return BatchHeader.recordCount(batches, position) == 0
        && BatchHeader.sizeBytes(batches, position) == BatchHeader.SIZE_BYTES;
  }

  /// Whether a transactional batch of this producer at this offset was aborted.
  public boolean isAborted(long producerId, long offset) {
    int low = 0;
    int high = aborts.length - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      AbortedTransaction abort = aborts[middle];
      int order = Long.compare(abort.producerId(), producerId);
      if (order < 0 || (order == 0 && abort.lastOffset() < offset)) {
        low = middle + 1;
      } else if (order > 0 || abort.firstOffset() > offset) {
        high = middle - 1;
      } else {
        return true;
      }
    }
    return false;
  }
}
