package io.floe.consensus.replication.core.repair;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.placement.RepairJob;
import io.floe.consensus.replication.core.replica.SegmentKnowledge;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.ReplicationThrottle;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The repairs of a [RepairScheduler] that wait and that run. Replicas that the metadata already
/// lists here go first, and need no free space. The plan's jobs follow in their order.
final class RepairQueue {
  /// Repairs that run at once: while one waits for its disk, another waits for the metadata. As
  /// many throttled ones may run besides, since they can take hours and must not delay the others.
  static final int REPAIRS_MAX = 4;

  /// A segment with at most so many offsets is tiny, like those that a failover leaves in quiet
  /// partitions. Its repair consists of round trips and syncs, which several can share.
  private static final long TINY_OFFSETS = 256;

  private static final int TINY_REPAIRS_PER_SLOT = 8;

  /// @param unconnectedSource a source that had no session when the repair began
  private record Running(
      PartitionId partition,
      List<NodeId> sources,
      @Nullable NodeId unconnectedSource,
      boolean isTiny) {}

  private final ReplicaId self;
  private final RepairBackoff backoff;
  private final SchedulerRules rules;
  private final SchedulerHost host;
  private final Map<SegmentId, Running> running = new TreeMap<>();

  /// Replicas that the metadata lists here and that are incomplete, with their partitions.
  private final Map<SegmentId, PartitionId> wanted = new TreeMap<>();

  /// The same, before the next plan has looked up their partitions.
  private final Set<SegmentId> newlyWanted = new TreeSet<>();

  /// The last plan's jobs for this node, the most urgent first.
  private final Deque<RepairJob> due = new ArrayDeque<>();

  RepairQueue(ReplicaId self, RepairBackoff backoff, SchedulerRules rules, SchedulerHost host) {
    this.self = self;
    this.backoff = backoff;
    this.rules = rules;
    this.host = host;
  }

  void want(SegmentId segment) {
    newlyWanted.add(segment);
  }

  void installed(SegmentId segment) {
    wanted.remove(segment);
    newlyWanted.remove(segment);
  }

  void segmentChanged(SegmentId segment) {
    if (running.containsKey(segment)) {
      host.segmentChanged(segment);
    }
  }

  void allSegmentsChanged() {
    running.keySet().forEach(host::segmentChanged);
  }

  void planned(MetadataState state, List<RepairJob> jobs) {
    locateWanted(state);
    due.clear();
    jobs.stream().filter(job -> !running.containsKey(job.segment())).forEach(due::add);
  }

  /// Looks up all at once: there may be as many as the store has replicas.
  private void locateWanted(MetadataState state) {
    if (newlyWanted.isEmpty()) {
      return;
    }
    for (TopicRecord topic : state.topics()) {
      for (PartitionRecord partition : topic.partitions()) {
        for (SegmentRecord segment : partition.chain()) {
          if (newlyWanted.contains(segment.id())) {
            wanted.put(segment.id(), new PartitionId(topic.id(), partition.index()));
          }
        }
      }
    }
    newlyWanted.clear();
  }

  void ended(MetadataState state, SegmentId segment, boolean isListed, long nowNanos) {
    Running repair = running.remove(segment);
    if (repair == null) {
      throw new BrokenInvariant("one repair per segment", "none of " + segment + " was running");
    }
    if (isListed || sealed(state, repair.partition, segment) == null) {
      backoff.forgetFailures(segment);
      return;
    }
    backoff.failed(segment, repair.unconnectedSource, nowNanos);
    if (!rules.keepsWantedAfterFailure()) {
      wanted.remove(segment);
    }
  }

  /// Begins as many repairs as may run.
  void fill(LivenessView view, boolean hasRoom, long nowNanos) {
    beginWanted(view, nowNanos);
    MetadataState state = view.metadata();
    Iterator<RepairJob> jobs = due.iterator();
    while (jobs.hasNext() && hasRoom && hasSlot(state, false)) {
      RepairJob job = jobs.next();
      List<NodeId> sources = job.sources().stream().map(ReplicaId::node).toList();
      if (hasSlot(state, isThrottled(state, job.partition(), sources))) {
        jobs.remove();
        SegmentKnowledge.IsSealed known = sealed(state, job.partition(), job.segment());
        // The plan may be older than the end of this segment's last repair, here or elsewhere.
        if (known != null
            && mayBegin(job.segment())
            && known.sealed().replicas().equals(job.expected())) {
          begin(job.partition(), known, job.remove(), sources, nowNanos);
        }
      }
    }
  }

  private void beginWanted(LivenessView view, long nowNanos) {
    MetadataState state = view.metadata();
    Iterator<Map.Entry<SegmentId, PartitionId>> all = wanted.entrySet().iterator();
    while (all.hasNext() && hasSlot(state, false)) {
      Map.Entry<SegmentId, PartitionId> each = all.next();
      SegmentId id = each.getKey();
      PartitionId partition = each.getValue();
      if (!mayBegin(id)) {
        continue;
      }
      SegmentKnowledge.IsSealed known = sealed(state, partition, id);
      if (known == null || !known.sealed().replicas().contains(self)) {
        all.remove();
        backoff.forgetFailures(id);
        continue;
      }
      List<NodeId> sources =
          known.sealed().replicas().stream()
              .filter(replica -> !replica.equals(self) && view.isGood(replica))
              .map(ReplicaId::node)
              .toList();
      if (!sources.isEmpty() && hasSlot(state, isThrottled(state, partition, sources))) {
        begin(partition, known, null, sources, nowNanos);
      }
    }
  }

  private boolean mayBegin(SegmentId segment) {
    return !running.containsKey(segment) && !backoff.isDeferred(segment);
  }

  private boolean hasSlot(MetadataState state, boolean isThrottled) {
    return running.values().stream()
            .filter(each -> isThrottled(state, each.partition, each.sources) == isThrottled)
            .mapToInt(each -> each.isTiny && !isThrottled ? 1 : TINY_REPAIRS_PER_SLOT)
            .sum()
        < REPAIRS_MAX * TINY_REPAIRS_PER_SLOT;
  }

  private boolean isThrottled(MetadataState state, PartitionId partition, List<NodeId> sources) {
    return ReplicationThrottle.limits(state, partition, sources, self.node());
  }

  private void begin(
      PartitionId partition,
      SegmentKnowledge.IsSealed known,
      @Nullable ReplicaId replaced,
      List<NodeId> preferredSources,
      long nowNanos) {
    SegmentId id = known.segment().id();
    if (!host.reserve(id)) {
      backoff.defer(id, nowNanos + RepairScheduler.TICK_NANOS);
      return;
    }
    // A damaged source fails however often it is asked, so each attempt begins at the next one.
    List<NodeId> sources = new ArrayList<>(preferredSources);
    Collections.rotate(sources, -backoff.failures(id));
    NodeId unconnected =
        sources.stream().filter(node -> !host.isConnected(node)).findFirst().orElse(null);
    boolean isTiny = known.sealed().endOffset() - known.segment().baseOffset() <= TINY_OFFSETS;
    running.put(id, new Running(partition, sources, unconnected, isTiny));
    host.beginRepair(
        new SchedulerHost.Repair(partition, known.segment(), known.sealed(), replaced, sources));
  }

  /// Null unless the metadata has the segment as sealed.
  static SegmentKnowledge.@Nullable IsSealed sealed(
      MetadataState state, PartitionId partition, SegmentId segment) {
    return SegmentKnowledge.of(state, partition, segment) instanceof SegmentKnowledge.IsSealed known
        ? known
        : null;
  }

  void checkState() {
    running.forEach(
        (segment, repair) -> {
          if (repair.sources.isEmpty() || repair.sources.contains(self.node())) {
            throw new BrokenInvariant("a repair reads other nodes", segment + ": " + repair);
          }
        });
    for (RepairJob job : due) {
      if (!job.target().node().equals(self.node())) {
        throw new BrokenInvariant("a node repairs only its own replicas", job.toString());
      }
    }
  }
}
