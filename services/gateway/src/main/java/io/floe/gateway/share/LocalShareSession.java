package io.floe.gateway.share;

import io.floe.api.log.PartitionLog;
import io.floe.api.share.AcquiredRecords;
import io.floe.api.share.Backlog;
import io.floe.api.share.ShareError;
import io.floe.api.share.ShareException;
import io.floe.api.share.ShareSession;
import io.floe.model.PartitionId;
import io.floe.model.share.AcknowledgeResult;
import io.floe.model.share.Acknowledgement;
import io.floe.model.share.LockOwner;
import io.floe.model.share.SharePartitionCore;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/// A [ShareSession] on the share partitions of this node.
///
/// Thread-safety: any thread.
final class LocalShareSession implements ShareSession {
  /// A member that was silent for so long may have left its group, and the group been reset.
  private static final long SILENCE_MILLIS = 2_000;

  private final SharePartitions partitions;
  private final String groupId;
  private final LockOwner owner;
  private final Map<PartitionId, Joined> joined = new ConcurrentHashMap<>();
  private final AtomicBoolean isClosed = new AtomicBoolean();

  private static final class Joined {
    final SharePartition partition;
    volatile long usedMillis = ShareRuntime.nowMillis();
    volatile boolean hasAcquired;

    Joined(SharePartition partition) {
      this.partition = partition;
    }
  }

  LocalShareSession(SharePartitions partitions, String groupId, LockOwner owner) {
    this.partitions = partitions;
    this.groupId = groupId;
    this.owner = owner;
  }

  @Override
  public int lockMillis() {
    return (int) partitions.config(groupId).policy().lockMillis();
  }

  /// Errors: [ShareException].
  private Joined join(PartitionId id) {
    long now = ShareRuntime.nowMillis();
    Joined known = joined.get(id);
    boolean isNew = known == null;
    if (known == null) {
      Joined created = new Joined(partitions.find(new ShareKey(groupId, id)));
      known = Objects.requireNonNullElse(joined.putIfAbsent(id, created), created);
    }
    if (isNew || now - known.usedMillis > SILENCE_MILLIS) {
      known.partition.join(owner);
    }
    known.usedMillis = now;
    // After the join, which a concurrent close may have missed.
    if (isClosed.get()) {
      known.partition.leave(owner);
      throw new ShareException(ShareError.NOT_LEADER, "the share session is closed");
    }
    return known;
  }

  @Override
  public CompletionStage<AcquiredRecords> acquire(
      PartitionId id, int recordsMax, boolean completesBatch, int bytesMax) {
    return whenOpen(
        id,
        AcquiredRecords.NONE,
        known ->
            known
                .partition
                .acquire(owner, recordsMax, completesBatch, bytesMax)
                .thenApply(
                    records -> {
                      if (!records.isEmpty()) {
                        known.hasAcquired = true;
                      }
                      return records;
                    }));
  }

  @Override
  public CompletionStage<Backlog> backlog(PartitionId id, int recordsMax, int bytesMax) {
    return whenOpen(
        id, Backlog.NONE, known -> known.partition.backlog(owner, recordsMax, bytesMax));
  }

  private <T> CompletionStage<T> whenOpen(
      PartitionId id, T nothing, Function<Joined, CompletionStage<T>> call) {
    Joined known;
    try {
      known = join(id);
    } catch (ShareException refusal) {
      return CompletableFuture.failedFuture(refusal);
    }
    ShareException ended = known.partition.closed();
    if (ended == null) {
      return call.apply(known);
    }
    joined.remove(id, known);
    // A member without locks need not hear that an outdated state was dropped.
    return known.partition.wasLoaded() && !known.hasAcquired
        ? CompletableFuture.completedFuture(nothing)
        : CompletableFuture.failedFuture(ended);
  }

  @Override
  public PartitionLog.Wait await(PartitionId id, Runnable wake) {
    Joined known;
    try {
      known = join(id);
    } catch (ShareException _) {
      wake.run();
      return () -> {};
    }
    PartitionLog.Wait wait = known.partition.await(owner, wake);
    return () -> {
      known.usedMillis = ShareRuntime.nowMillis();
      wait.close();
    };
  }

  @Override
  public boolean holdsUp(PartitionId id) {
    Joined known = joined.get(id);
    return known != null && known.hasAcquired && known.partition.isHeldUpBy(owner);
  }

  @Override
  public CompletionStage<Void> acknowledge(PartitionId id, List<Acknowledgement> acknowledgements) {
    Joined known = joined.get(id);
    if (known != null) {
      return known.partition.acknowledge(owner, acknowledgements);
    }
    AcknowledgeResult.Malformed malformed = SharePartitionCore.malformation(acknowledgements);
    if (malformed != null) {
      return CompletableFuture.failedFuture(
          new ShareException(ShareError.INVALID_REQUEST, malformed.message()));
    }
    return CompletableFuture.failedFuture(
        Objects.requireNonNullElseGet(
            partitions.whyNotServed(id),
            () ->
                new ShareException(
                    ShareError.LOCK_NOT_HELD, "the member holds no lock in the partition")));
  }

  @Override
  public void close() {
    if (!isClosed.getAndSet(true)) {
      joined.values().forEach(each -> each.partition.leave(owner));
      partitions.onSessionClosed();
    }
  }
}
