package io.floe.client;

import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.OffsetCommit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Connects a transactional source's session to the flow that commits its offsets. It holds a
/// revoked partition back until the flow has committed every record that was emitted from it.
///
/// Thread-safety: any thread; the session's lock guards all state.
final class TransactionalOffsets {
  private static final Logger LOG = LoggerFactory.getLogger(TransactionalOffsets.class);

  private record Drain(List<OwnedPartition> partitions, CompletableFuture<Void> done) {}

  private final Object lock;
  private final GroupOptions options;
  private final GroupMembership membership;
  private final Runnable onProgress;
  private final List<Drain> drains = new ArrayList<>();
  private volatile Runnable onRevoked = () -> {};
  private volatile boolean hasFlowEnded;

  /// @param onProgress runs after a commit, and when the flow has ended
  TransactionalOffsets(
      Object lock, GroupOptions options, GroupMembership membership, Runnable onProgress) {
    this.lock = lock;
    this.options = options;
    this.membership = membership;
    this.onProgress = onProgress;
  }

  /// Registers the flow. `callback` runs when a revoked partition waits for a commit, and must not
  /// block.
  void onRevoked(Runnable callback) {
    onRevoked = callback;
  }

  /// The offsets to commit for the last record of each partition.
  static Map<OwnedPartition, CommittedOffset> after(Collection<EmittedOffset> records) {
    Map<OwnedPartition, CommittedOffset> offsets = new HashMap<>();
    for (EmittedOffset record : records) {
      OwnedPartition partition = record.partition();
      offsets.put(
          partition,
          partition.pastSkipped(new CommittedOffset(record.offset() + 1, record.epoch(), "")));
    }
    return offsets;
  }

  /// A commit with the member's current epoch; null if it no longer owns all of the partitions. The
  /// coordinator refuses that epoch once another member can own one of them.
  @Nullable OffsetCommit request(Map<OwnedPartition, CommittedOffset> offsets) {
    synchronized (lock) {
      if (membership.hasLeft()
          || membership.isRejoining()
          || !offsets.keySet().stream().allMatch(OwnedPartition::isOwned)) {
        return null;
      }
      TreeMap<GroupPartition, CommittedOffset> byId = new TreeMap<>();
      offsets.forEach((partition, offset) -> byId.put(partition.id, offset));
      return new OffsetCommit(options.groupId(), membership.member(), byId);
    }
  }

  /// The transaction with these offsets has committed.
  void committed(Map<OwnedPartition, CommittedOffset> offsets) {
    offsets.forEach(OwnedPartition::committed);
    progress();
  }

  /// No further commit will come.
  void flowEnded() {
    hasFlowEnded = true;
    progress();
  }

  boolean hasFlowEnded() {
    return hasFlowEnded;
  }

  /// Completes when the emitted records of these partitions are committed or never will be. It
  /// gives up after half of the rebalance timeout, so that the member keeps its other partitions.
  CompletableFuture<Void> drained(Set<TopicPartition> names) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    synchronized (lock) {
      drains.add(
          new Drain(
              membership.owned().stream().filter(each -> names.contains(each.name)).toList(),
              done));
    }
    progress();
    if (!done.isDone()) {
      onRevoked.run();
      ClientThreads.runAfter(options.rebalanceTimeout().dividedBy(2), () -> giveUp(names, done));
    }
    return done;
  }

  private void giveUp(Set<TopicPartition> names, CompletableFuture<Void> done) {
    if (done.complete(null)) {
      LOG.atWarn()
          .addKeyValue("group", options.groupId())
          .addKeyValue("partitions", names)
          .log(
              "releasing partitions with uncommitted records: the stream is too slow, or it drops messages instead of sending ProducerMessage.passThrough");
    }
  }

  private void progress() {
    List<Drain> finished;
    synchronized (lock) {
      finished = drains.stream().filter(this::isFinished).toList();
      drains.removeAll(finished);
    }
    finished.forEach(drain -> drain.done().complete(null));
    onProgress.run();
  }

  private boolean isFinished(Drain drain) {
    return hasFlowEnded || drain.partitions().stream().noneMatch(OwnedPartition::hasUncommitted);
  }
}
