package io.floe.consensus.placement;

import io.floe.consensus.metadata.core.Draw;
import io.floe.consensus.metadata.core.MetadataCommand.ReplaceReplica;
import io.floe.consensus.metadata.core.RackSpread;
import io.floe.consensus.metadata.core.SegmentRedundancy;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaAssignment;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.ReplicationThrottle;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Makes a [RepairPlan].
///
/// A copy *stays* when its store is registered, its node not gone for long, and not draining;
/// whether the node is up just now does not count, or a restart would copy everything. A sealed
/// segment gets a copy when fewer stay than the topic wishes. Targets are drawn by segment and
/// node, not by load: so they stay the same while others finish.
///
/// A partition's preferred nodes ([ReplicaAssignment]) come before racks, and replace other
/// replicas as soon as they are live.
final class RepairPlanner {
  private final LivenessView livenessView;
  private final MetadataState metadata;
  private final RepairPlan.Bounds bounds;
  private final Predicate<SegmentId> isDeferred;
  private final Predicate<NodeId> isIdle;
  private final List<NodeRecord> takers;
  private final int rackCount;

  /// A plan looks these up for every replica in the cluster, which the metadata's trees make slow.
  private final Map<NodeId, NodeRecord> nodesById = new HashMap<>();

  private final Set<ReplicaId> stayingStores = new HashSet<>();

  private final List<RepairJob> copies = new ArrayList<>();
  private final List<RepairPlan.Removal> removals = new ArrayList<>();
  private final List<RollWanted> rolls = new ArrayList<>();

  /// A partition's segments mostly share a route, and the lists of throttled replicas can be long.
  private final Map<Route, Boolean> throttledRoutes = new HashMap<>();

  private record Route(PartitionId partition, List<NodeId> sources, NodeId target) {}

  /// Counts jobs against the bounds.
  private final class Places {
    private final TreeMap<NodeId, Integer> byTarget = new TreeMap<>();
    private final TreeMap<NodeId, Integer> bySource = new TreeMap<>();

    /// Returns the job's least busy source, or null if the job exceeds a bound.
    @Nullable ReplicaId take(RepairJob job) {
      ReplicaId source =
          job.sources().stream()
              .filter(
                  replica -> bySource.getOrDefault(replica.node(), 0) < bounds.copiesPerSource())
              .min(Comparator.comparingInt(replica -> bySource.getOrDefault(replica.node(), 0)))
              .orElse(null);
      NodeId target = job.target().node();
      if (source == null || byTarget.getOrDefault(target, 0) >= bounds.copiesPerTarget()) {
        return null;
      }
      byTarget.merge(target, 1, Integer::sum);
      bySource.merge(source.node(), 1, Integer::sum);
      return source;
    }
  }

  RepairPlanner(
      LivenessView livenessView,
      RepairPlan.Bounds bounds,
      Predicate<SegmentId> isDeferred,
      Predicate<NodeId> isIdle) {
    this.livenessView = livenessView;
    metadata = livenessView.metadata();
    this.bounds = bounds;
    this.isDeferred = isDeferred;
    this.isIdle = isIdle;
    takers = livenessView.takers();
    rackCount = RackSpread.racks(takers);
    for (NodeRecord node : metadata.nodes()) {
      nodesById.put(node.id(), node);
      if (stays(livenessView, node.replica())) {
        stayingStores.add(node.replica());
      }
    }
  }

  RepairPlan plan() {
    for (TopicRecord topic : metadata.topics()) {
      int ackQuorum = topic.ackQuorum(metadata.takerCount());
      for (PartitionRecord partition : topic.partitions()) {
        PartitionId id = new PartitionId(topic.id(), partition.index());
        ReplicaAssignment assignment = partition.assignment();
        for (SegmentRecord segment : partition.chain()) {
          switch (segment.state()) {
            case SegmentState.Sealed sealed -> sealed(topic, id, assignment, segment, sealed);
            case SegmentState.Open _ -> open(topic, ackQuorum, id, assignment, segment);
            case SegmentState.Sealing _ -> {}
          }
        }
      }
    }
    return new RepairPlan(boundedCopies(), removals, boundedRolls());
  }

  /// Whether a copy counts for the wish.
  static boolean stays(LivenessView livenessView, ReplicaId replica) {
    return !livenessView.isLost(replica) && !livenessView.isDraining(replica.node());
  }

  private List<ReplicaId> staying(List<ReplicaId> replicas) {
    for (int i = 0; i < replicas.size(); i++) {
      if (!stayingStores.contains(replicas.get(i))) {
        return replicas.stream().filter(stayingStores::contains).toList();
      }
    }
    return replicas;
  }

  private void sealed(
      TopicRecord topic,
      PartitionId id,
      ReplicaAssignment assignment,
      SegmentRecord segment,
      SegmentState.Sealed sealed) {
    if (sealed.isEvicted()) {
      return;
    }
    SegmentRedundancy redundancy = SegmentRedundancy.achievable(metadata, topic);
    List<ReplicaId> staying = staying(sealed.replicas());
    boolean isSufficient = redundancy.isSufficient(sealed, staying::contains);
    if (staying.size() == sealed.replicas().size() && isSufficient) {
      // Of one that is damaged everywhere, each copy may have what the others lack.
      if (redundancy.hasSurplus(sealed, staying::contains)
          && !sealed.damaged()
          && staying.stream().allMatch(livenessView::isGood)) {
        shed(id, assignment, segment, sealed);
      } else if (!assignment.isAutomatic()) {
        moveToPreferred(id, assignment, segment, sealed);
      } else if (isInOneRackOfSeveral(staying)) {
        // Another node of the same rack would be no help, idle or not.
        copy(id, assignment, segment, sealed, staying, node -> false);
      }
      return;
    }
    if (!isSufficient) {
      copy(id, assignment, segment, sealed, staying, chosenLast(id, assignment, sealed));
    } else {
      remove(id, segment, sealed, staying, redundancy);
    }
  }

  /// The idle targets. One that a throttle slows keeps its part in a reassignment: another node
  /// would be outside the follower throttle, and would discard what has been copied.
  private Predicate<NodeId> chosenLast(
      PartitionId id, ReplicaAssignment assignment, SegmentState.Sealed sealed) {
    return node ->
        isIdle.test(node)
            && !(assignment.isReassigning() && isThrottled(id, sealed.replicas(), node));
  }

  private boolean isThrottled(PartitionId id, List<ReplicaId> sources, NodeId target) {
    TopicRecord topic = metadata.topic(id.topic());
    if (topic == null || !ReplicationThrottle.isUsedBy(topic)) {
      return false;
    }
    return throttledRoutes.computeIfAbsent(
        new Route(id, sources.stream().map(ReplicaId::node).sorted().toList(), target),
        route -> ReplicationThrottle.limits(metadata, id, route.sources(), target));
  }

  /// Replaces a replica on a node that is not preferred, one that is down first.
  private void moveToPreferred(
      PartitionId id,
      ReplicaAssignment assignment,
      SegmentRecord segment,
      SegmentState.Sealed sealed) {
    ReplicaId remove =
        sealed.replicas().stream()
            .filter(replica -> !assignment.prefers(replica.node()))
            .min(Comparator.comparing(livenessView::isGood))
            .orElse(null);
    if (remove != null) {
      Predicate<NodeId> isLast = chosenLast(id, assignment, sealed);
      targets(sealed)
          .filter(node -> assignment.prefers(node.id()))
          .min(
              Comparator.<NodeRecord, Boolean>comparing(node -> isLast.test(node.id()))
                  .thenComparingInt(node -> assignment.rank(node.id())))
          .ifPresent(
              target -> addJob(id, segment, sealed, remove, target, RepairJob.Reason.ASSIGNMENT));
    }
  }

  private void copy(
      PartitionId id,
      ReplicaAssignment assignment,
      SegmentRecord segment,
      SegmentState.Sealed sealed,
      List<ReplicaId> staying,
      Predicate<NodeId> isLast) {
    NodeRecord target = target(assignment, segment, sealed, staying, isLast);
    if (target == null) {
      return;
    }
    ReplicaId remove = toRemove(sealed, target);
    boolean isForRack =
        remove == null
            && assignment.isAutomatic()
            && isInOneRackOfSeveral(staying)
            && RackSpread.copiesInRack(nodesOf(staying), target) == 0;
    if (isForRack) {
      remove = Collections.max(staying, Comparator.comparingLong(r -> draw(segment, r.node())));
    }
    addJob(id, segment, sealed, remove, target, reason(remove, isForRack));
  }

  private void addJob(
      PartitionId id,
      SegmentRecord segment,
      SegmentState.Sealed sealed,
      @Nullable ReplicaId remove,
      NodeRecord target,
      RepairJob.Reason reason) {
    List<ReplicaId> sources =
        sealed.replicas().stream()
            .filter(livenessView::isGood)
            .sorted(Comparator.comparingLong(source -> draw(segment, source.node())))
            .toList();
    if (sources.isEmpty() || isDeferred.test(segment.id())) {
      return;
    }
    copies.add(
        new RepairJob(
            id,
            segment.id(),
            segment.baseOffset(),
            sealed.endOffset(),
            sealed.digest(),
            sealed.replicas(),
            remove,
            target.replica(),
            sources,
            sources.size(),
            reason));
  }

  private RepairJob.Reason reason(@Nullable ReplicaId remove, boolean isForRack) {
    if (isForRack) {
      return RepairJob.Reason.ONE_RACK;
    }
    if (remove == null) {
      return RepairJob.Reason.TOO_FEW_COPIES;
    }
    return livenessView.isLost(remove) ? RepairJob.Reason.REPLICA_LOST : RepairJob.Reason.DRAINING;
  }

  private List<NodeRecord> nodesOf(List<ReplicaId> replicas) {
    List<NodeRecord> nodes = new ArrayList<>(replicas.size());
    for (ReplicaId replica : replicas) {
      NodeRecord node = nodesById.get(replica.node());
      if (node != null) {
        nodes.add(node);
      }
    }
    return nodes;
  }

  /// Whether one failure of a rack would take all copies, and a live node of another rack could
  /// help.
  private boolean isInOneRackOfSeveral(List<ReplicaId> staying) {
    List<NodeRecord> nodes = nodesOf(staying);
    return nodes.size() > 1
        && RackSpread.racks(nodes) == 1
        && takers.stream().anyMatch(node -> RackSpread.copiesInRack(nodes, node) == 0);
  }

  /// A live node that holds no copy: a preferred one, then in the rack with the fewest, then one
  /// that was of the replica set, as it may have most of it, then the one that is drawn.
  private @Nullable NodeRecord target(
      ReplicaAssignment assignment,
      SegmentRecord segment,
      SegmentState.Sealed sealed,
      List<ReplicaId> staying,
      Predicate<NodeId> isLast) {
    List<NodeRecord> others = nodesOf(staying);
    Comparator<NodeRecord> order =
        Comparator.<NodeRecord, Boolean>comparing(node -> isLast.test(node.id()))
            .thenComparingInt(node -> assignment.rank(node.id()))
            .thenComparingInt(node -> RackSpread.copiesInRack(others, node))
            .thenComparing(node -> !segment.replicas().contains(node.replica()))
            .thenComparing(node -> !isOnNode(sealed.replicas(), node.id()))
            .thenComparingLong(node -> draw(segment, node.id()))
            .thenComparing(NodeRecord::id);
    return targets(sealed).min(order).orElse(null);
  }

  /// The nodes that could take a replica of the segment now.
  private Stream<NodeRecord> targets(SegmentState.Sealed sealed) {
    return takers.stream()
        .filter(node -> !sealed.replicas().contains(node.replica()))
        .filter(node -> !livenessView.isExcluded(node.id()));
  }

  private static boolean isOnNode(List<ReplicaId> replicas, NodeId node) {
    return replicas.stream().anyMatch(replica -> replica.node().equals(node));
  }

  /// Who makes room: the target's own former store, else a lost one, else one that drains.
  private @Nullable ReplicaId toRemove(SegmentState.Sealed sealed, NodeRecord target) {
    ReplicaId best = null;
    int bestRank = Integer.MAX_VALUE;
    for (ReplicaId replica : sealed.replicas()) {
      int rank =
          replica.node().equals(target.id())
              ? 0
              : !livenessView.isRegistered(replica)
                  ? 1
                  : livenessView.isLost(replica)
                      ? 2
                      : livenessView.isDraining(replica.node()) ? 3 : 4;
      if (rank < 4 && rank < bestRank) {
        best = replica;
        bestRank = rank;
      }
    }
    return best;
  }

  private void remove(
      PartitionId id,
      SegmentRecord segment,
      SegmentState.Sealed sealed,
      List<ReplicaId> staying,
      SegmentRedundancy redundancy) {
    if (removals.size() >= bounds.removalsMax()) {
      return;
    }
    List<ReplicaId> good = staying.stream().filter(livenessView::isGood).toList();
    for (ReplicaId replica : sealed.replicas()) {
      // One that can still be read goes only when enough others can be read now.
      boolean isEnough =
          livenessView.isGood(replica)
              ? redundancy.isSufficient(sealed, good::contains)
              : !good.isEmpty();
      if (!staying.contains(replica) && isEnough) {
        remove(id, segment, sealed, good, replica, false);
        return;
      }
    }
  }

  private void remove(
      PartitionId id,
      SegmentRecord segment,
      SegmentState.Sealed sealed,
      List<ReplicaId> keepers,
      ReplicaId replica,
      boolean isSurplus) {
    NodeId proposer =
        keepers.stream()
            .map(ReplicaId::node)
            .min(Comparator.comparingLong(node -> draw(segment, node)))
            .orElseThrow();
    removals.add(
        new RepairPlan.Removal(
            proposer,
            new ReplaceReplica(
                id,
                segment.id(),
                sealed.endOffset(),
                sealed.digest(),
                sealed.replicas(),
                replica,
                null),
            isSurplus));
  }

  /// There is a copy too many, as after the topic's number of copies was lowered. Preferred nodes
  /// keep theirs. One of the rack that has the most goes; that of the node that wrote the segment,
  /// and most often still writes the partition, goes last, since clients read there.
  private void shed(
      PartitionId id,
      ReplicaAssignment assignment,
      SegmentRecord segment,
      SegmentState.Sealed sealed) {
    if (removals.size() >= bounds.removalsMax() || isDeferred.test(segment.id())) {
      return;
    }
    NodeId writer = segment.writer().node();
    List<NodeRecord> nodes = nodesOf(sealed.replicas());
    ReplicaId surplus =
        Collections.max(
                nodes,
                Comparator.<NodeRecord>comparingInt(node -> assignment.rank(node.id()))
                    .thenComparingInt(node -> RackSpread.copiesInRack(nodes, node))
                    .thenComparing(node -> !node.id().equals(writer))
                    .thenComparingLong(node -> draw(segment, node.id())))
            .replica();
    List<ReplicaId> keepers = new ArrayList<>(sealed.replicas());
    keepers.remove(surplus);
    remove(id, segment, sealed, keepers, surplus, true);
  }

  private void open(
      TopicRecord topic,
      int ackQuorum,
      PartitionId id,
      ReplicaAssignment assignment,
      SegmentRecord segment) {
    int wish = topic.copies(metadata.takerCount());
    List<ReplicaId> staying = staying(segment.replicas());
    boolean isFull =
        staying.size() == segment.replicas().size()
            && staying.size() == wish
            && (assignment.isAutomatic()
                ? RackSpread.racks(nodesOf(staying)) >= Math.min(wish, rackCount)
                : isAsAssigned(assignment, segment));
    NodeId writer = segment.writer().node();
    if ((isFull && segment.ackQuorum() == ackQuorum)
        || !livenessView.isLive(writer)
        || !livenessView.isWriterRegistered(segment)) {
      return;
    }
    List<ReplicaId> good = segment.replicas().stream().filter(livenessView::isGood).toList();
    if (livenessView.isDraining(writer) && good.stream().anyMatch(staying::contains)) {
      return; // A move of the leader, see BalancePlan, mends the rest as well.
    }
    if (!(new SuccessorPlanner(livenessView).onRoll(id, good) instanceof NextSegment next)) {
      return;
    }
    RollWanted.Why why = why(assignment, segment, staying, next, wish);
    if (why != null) {
      rolls.add(new RollWanted(id, segment.id(), writer, good.size(), why));
    }
  }

  private static boolean isAsAssigned(ReplicaAssignment assignment, SegmentRecord open) {
    return assignment.rank(open.writer().node()) == 0
        && assignment.preferred().stream().allMatch(node -> isOnNode(open.replicas(), node));
  }

  private RollWanted.@Nullable Why why(
      ReplicaAssignment assignment,
      SegmentRecord segment,
      List<ReplicaId> staying,
      NextSegment next,
      int wish) {
    List<ReplicaId> nextStaying = staying(next.replicas());
    boolean isRidOfDraining =
        next.replicas().size() - nextStaying.size()
            < segment.replicas().stream()
                .filter(replica -> livenessView.isDraining(replica.node()))
                .count();
    if (isRidOfDraining && nextStaying.size() >= staying.size()) {
      return RollWanted.Why.DRAINING;
    }
    if (nextStaying.size() > staying.size()) {
      return RollWanted.Why.MORE_COPIES;
    }
    if (assignment.isAutomatic()
        && nextStaying.size() == staying.size()
        && RackSpread.racks(nodesOf(nextStaying)) > RackSpread.racks(nodesOf(staying))) {
      return RollWanted.Why.RACKS;
    }
    if (next.ackQuorum() != segment.ackQuorum()) {
      return RollWanted.Why.ACK_QUORUM;
    }
    return staying.size() > wish && nextStaying.size() == wish
        ? RollWanted.Why.FEWER_COPIES
        : whyAssigned(assignment, segment, next);
  }

  private static RollWanted.@Nullable Why whyAssigned(
      ReplicaAssignment assignment, SegmentRecord segment, NextSegment next) {
    for (ReplicaId replica : next.replicas()) {
      if (assignment.prefers(replica.node()) && !segment.replicas().contains(replica)) {
        return RollWanted.Why.ASSIGNMENT;
      }
    }
    NodeId writer = segment.writer().node();
    if (assignment.rank(next.writer().node()) >= assignment.rank(writer)) {
      return null;
    }
    return assignment.isReassigning() || !assignment.prefers(writer)
        ? RollWanted.Why.ASSIGNMENT
        : RollWanted.Why.PREFERRED_LEADER;
  }

  private static long draw(SegmentRecord segment, NodeId node) {
    return Draw.of(segment.id().value(), node.value());
  }

  private List<RepairJob> boundedCopies() {
    copies.sort(
        Comparator.<RepairJob, Boolean>comparing(job -> job.reason() == RepairJob.Reason.ASSIGNMENT)
            .thenComparingInt(RepairJob::goodCopies)
            .thenComparing(job -> job.reason())
            .thenComparing(RepairJob::segment));
    // Throttled jobs can wait for hours, so they have bounds of their own.
    Places throttled = new Places();
    Places others = new Places();
    List<RepairJob> bounded = new ArrayList<>();
    for (RepairJob job : copies) {
      boolean isThrottled = isThrottled(job.partition(), job.sources(), job.target().node());
      ReplicaId source = (isThrottled ? throttled : others).take(job);
      if (source != null) {
        bounded.add(withFirst(job, source));
      }
    }
    return bounded;
  }

  private static RepairJob withFirst(RepairJob job, ReplicaId source) {
    List<ReplicaId> sources = new ArrayList<>(job.sources());
    sources.remove(source);
    sources.addFirst(source);
    return new RepairJob(
        job.partition(),
        job.segment(),
        job.baseOffset(),
        job.endOffset(),
        job.digest(),
        job.expected(),
        job.remove(),
        job.target(),
        sources,
        job.goodCopies(),
        job.reason());
  }

  private List<RollWanted> boundedRolls() {
    // Rolls that may have to wait must not use up the bound.
    rolls.sort(
        Comparator.<RollWanted, Boolean>comparing(
                roll -> roll.why() == RollWanted.Why.PREFERRED_LEADER)
            .thenComparingInt(RollWanted::liveCopies)
            .thenComparing(RollWanted::segment));
    TreeMap<NodeId, Integer> byWriter = new TreeMap<>();
    List<RollWanted> bounded = new ArrayList<>();
    for (RollWanted roll : rolls) {
      if (byWriter.merge(roll.writer(), 1, Integer::sum) <= bounds.rollsPerWriter()) {
        bounded.add(roll);
      }
    }
    return bounded;
  }
}
