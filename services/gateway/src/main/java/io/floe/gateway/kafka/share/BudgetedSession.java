package io.floe.gateway.kafka.share;

import io.floe.api.log.PartitionLog;
import io.floe.api.share.AcquiredRecords;
import io.floe.api.share.Backlog;
import io.floe.api.share.ShareSession;
import io.floe.gateway.network.ResponseMemory;
import io.floe.model.PartitionId;
import io.floe.model.share.Acknowledgement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/// A session for one fetch, whose acquisitions wait for response memory. It keeps reserved what the
/// acquired records take, until [#release].
///
/// Thread-safety: any thread.
final class BudgetedSession implements ShareSession {
  private final ShareSession session;
  private final ResponseMemory memory;
  private final Executor afterWait;
  private final AtomicLong heldBytes = new AtomicLong();

  /// @param afterWait runs the acquisitions that had to wait, which do not block
  BudgetedSession(ShareSession session, ResponseMemory memory, Executor afterWait) {
    this.session = session;
    this.memory = memory;
    this.afterWait = afterWait;
  }

  @Override
  public CompletionStage<AcquiredRecords> acquire(
      PartitionId partition, int recordsMax, boolean completesBatch, int bytesMax) {
    CompletableFuture<Void> granted = new CompletableFuture<>();
    memory.reserve(bytesMax, () -> granted.complete(null));
    // After a wait, on another thread: a release must not run the acquisitions that it admits.
    return (granted.isDone() ? granted : granted.thenRunAsync(() -> {}, afterWait))
        .thenCompose(_ -> session.acquire(partition, recordsMax, completesBatch, bytesMax))
        .whenComplete(
            (records, failure) -> {
              int keptBytes = failure == null ? records.batches().capacity() : 0;
              heldBytes.addAndGet(keptBytes);
              memory.release((long) bytesMax - keptBytes);
            });
  }

  @Override
  public CompletionStage<Backlog> backlog(PartitionId partition, int recordsMax, int bytesMax) {
    return session.backlog(partition, recordsMax, bytesMax);
  }

  void release() {
    memory.release(heldBytes.getAndSet(0));
  }

  @Override
  public int lockMillis() {
    return session.lockMillis();
  }

  @Override
  public PartitionLog.Wait await(PartitionId partition, Runnable wake) {
    return session.await(partition, wake);
  }

  @Override
  public boolean holdsUp(PartitionId partition) {
    return session.holdsUp(partition);
  }

  @Override
  public CompletionStage<Void> acknowledge(
      PartitionId partition, List<Acknowledgement> acknowledgements) {
    return session.acknowledge(partition, acknowledgements);
  }

  @Override
  public void close() {
    session.close();
  }
}
