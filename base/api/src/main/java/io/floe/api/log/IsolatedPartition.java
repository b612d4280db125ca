package io.floe.api.log;

import io.floe.model.transaction.Isolation;
import java.util.concurrent.CompletableFuture;

/// A partition as a reader with one isolation level sees it.
///
/// Thread-safety: as [PartitionLog].
public record IsolatedPartition(PartitionLog log, Isolation isolation) {
  /// The first offset that the reader does not see yet. It may trail on a new leader.
  public long endOffset() {
    return isolation == Isolation.READ_COMMITTED ? log.lastStableOffset() : log.highWatermark();
  }

  /// As [#endOffset], but exact. Fails with [LogReadException].
  public CompletableFuture<Long> exactEndOffset() {
    return isolation == Isolation.READ_COMMITTED
        ? log.exactLastStableOffset()
        : CompletableFuture.completedFuture(log.highWatermark());
  }

  /// After [LogRead.OutOfRange], [#endOffset] is exact, because the reader may continue there.
  public CompletableFuture<LogRead> read(long offset, int maxBytes) {
    return log.read(offset, maxBytes, isolation)
        .thenCompose(
            read ->
                read instanceof LogRead.OutOfRange
                    ? exactEndOffset()
                        .handle(
                            (end, failure) ->
                                failure == null
                                    ? read
                                    : new LogRead.Failed(
                                        String.valueOf(
                                            LogReadException.from(failure).getMessage())))
                    : CompletableFuture.completedFuture(read));
  }

  /// As [PartitionLog#awaitBeyond], for [#endOffset].
  public PartitionLog.Wait awaitBeyond(long offset, Runnable wake) {
    return isolation == Isolation.READ_COMMITTED
        ? log.awaitStableBeyond(offset, wake)
        : log.awaitBeyond(offset, wake);
  }
}
