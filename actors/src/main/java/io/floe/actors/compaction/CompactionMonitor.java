package io.floe.actors.compaction;

import io.floe.api.admin.PartitionCompaction;
import io.floe.consensus.compaction.PassResult;
import io.floe.model.PartitionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// This node's compaction as metrics and `floe doctor` see it.
///
/// Thread-safety: any thread may read; the [Compactor] writes.
public final class CompactionMonitor {
  /// A partition as of its latest check, or its running pass.
  ///
  /// @param obstacle the partition's problem, or else what its running pass is doing
  /// @param stuckFor the age of the problem, or else the time since the running pass made progress;
  ///   zero without an obstacle
  public record Partition(
      PartitionId id, PartitionCompaction status, @Nullable String obstacle, Duration stuckFor) {}

  private record Entry(PartitionCompaction status, @Nullable String obstacle, long sinceNanos) {}

  private final Map<PartitionId, Entry> entries = new ConcurrentHashMap<>();
  private final Map<PassResult.Kind, AtomicLong> passes = new ConcurrentHashMap<>();
  private final AtomicLong readBytes = new AtomicLong();
  private final AtomicLong writtenBytes = new AtomicLong();
  private final AtomicLong removedBytes = new AtomicLong();

  /// The compacted partitions that this node leads, in id order. Idle ones without dirty segments
  /// may be missing.
  public List<Partition> partitions() {
    List<Partition> partitions = new ArrayList<>();
    SortedMap<PartitionId, Entry> sorted = new TreeMap<>(entries);
    long now = System.nanoTime();
    sorted.forEach(
        (id, entry) ->
            partitions.add(
                new Partition(
                    id,
                    entry.status(),
                    entry.obstacle(),
                    Duration.ofNanos(entry.obstacle() == null ? 0 : now - entry.sinceNanos()))));
    return partitions;
  }

  /// The passes that have ended in this way. One that had nothing to do does not count.
  public long passes(PassResult.Kind kind) {
    AtomicLong count = passes.get(kind);
    return count == null ? 0 : count.get();
  }

  /// What passes have read of their inputs.
  public long readBytes() {
    return readBytes.get();
  }

  /// What passes have written to their outputs on this node.
  public long writtenBytes() {
    return writtenBytes.get();
  }

  /// By how much ended passes have shrunk their partitions, counting one replica.
  public long removedBytes() {
    return removedBytes.get();
  }

  void put(PartitionId id, PartitionCompaction status, @Nullable String obstacle, long sinceNanos) {
    entries.put(id, new Entry(status, obstacle, sinceNanos));
  }

  void remove(PartitionId id) {
    entries.remove(id);
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  void retain(Predicate<PartitionId> isKept) {
    entries.keySet().removeIf(isKept.negate());
  }

  void transferred(long read, long written) {
    readBytes.addAndGet(read);
    writtenBytes.addAndGet(written);
  }

  void ended(PassResult result) {
    if (result.kind() != PassResult.Kind.FINISHED || result.steps() > 0) {
      removedBytes.addAndGet(Math.max(0, result.bytesBefore() - result.bytesAfter()));
      passes.computeIfAbsent(result.kind(), _ -> new AtomicLong()).incrementAndGet();
    }
  }
}
