package io.floe.api.log;

import io.floe.model.LogSlice;
import io.floe.model.transaction.AbortedTransaction;
import java.util.List;

/// What a read found.
public sealed interface LogRead {

  /// Releases a result that will not be used.
  default void discard() {
    if (this instanceof Batches batches) {
      batches.slice().close();
    }
  }

  /// Whole batches, the first of which holds the wanted offset (it may begin before it). The
  /// receiver closes the slice.
  ///
  /// @param nextOffset offset after the last batch of the slice
  /// @param aborts the aborted transactions that overlap the slice; empty unless it was read
  ///   committed
  record Batches(LogSlice slice, long nextOffset, List<AbortedTransaction> aborts)
      implements LogRead {
    public Batches(LogSlice slice, long nextOffset) {
      this(slice, nextOffset, List.of());
    }
  }

  /// Nothing to read yet: the offset is at the high watermark, or between it and the log end. A
  /// high watermark beyond the offset means that no record is in between, and none will ever be: an
  /// operator's forced seal left a gap there.
  record AtEnd(long highWatermark) implements LogRead {}

  /// The offset is above the log end, or below the log start by more than a gap.
  record OutOfRange(long logStartOffset, long logEndOffset) implements LogRead {}

  /// The bytes there are known to be damaged. Reads behind the range go on.
  ///
  /// @param nextOffset first offset after the damage that can be read
  record Damaged(long nextOffset, String message) implements LogRead {}

  /// The store cannot serve it now.
  record Failed(String message) implements LogRead {}
}
