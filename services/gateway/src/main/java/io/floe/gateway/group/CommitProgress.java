package io.floe.gateway.group;

import io.floe.api.group.GroupDescription;
import io.floe.api.group.GroupPartition;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// Remembers which committed offsets have changed lately. Kafka's coordinator does not tell.
///
/// Units: times are values of [System#nanoTime]. Thread-safety: any thread.
final class CommitProgress {
  private static final long STALL_NANOS = GroupDescription.PartitionLag.STALL.toNanos();

  private record Key(String group, String topic, int partition) {}

  private record Commit(long offset, long changedNanos, long seenNanos) {}

  private final Map<Key, Commit> commits = new ConcurrentHashMap<>();
  private final AtomicLong sweptNanos;

  CommitProgress(long nowNanos) {
    sweptNanos = new AtomicLong(nowNanos);
  }

  void committed(String group, String topic, int partition, long offset, long nowNanos) {
    commits.compute(
        new Key(group, topic, partition),
        (_, last) ->
            new Commit(
                offset,
                last != null && last.offset == offset ? last.changedNanos : nowNanos,
                nowNanos));
    long swept = sweptNanos.get();
    if (nowNanos - swept > STALL_NANOS && sweptNanos.compareAndSet(swept, nowNanos)) {
      commits.values().removeIf(commit -> nowNanos - commit.seenNanos > STALL_NANOS);
    }
  }

  /// Whether an offset has not changed for `STALL`.
  ///
  /// @param electedNanos since when this node sees the group's commits
  boolean isStalled(String group, GroupPartition partition, long electedNanos, long nowNanos) {
    Commit last = commits.get(new Key(group, partition.topic(), partition.index()));
    return nowNanos - electedNanos > STALL_NANOS
        && (last == null || nowNanos - last.changedNanos > STALL_NANOS);
  }
}
