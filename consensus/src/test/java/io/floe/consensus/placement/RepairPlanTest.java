package io.floe.consensus.placement;

import static io.floe.consensus.placement.PlacementCluster.node;
import static io.floe.consensus.placement.PlacementCluster.partition;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataCommand.SealAndOpen;
import io.floe.consensus.metadata.core.MetadataCommand.SetDraining;
import io.floe.consensus.metadata.core.MetadataCommand.UnregisterNode;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.ReplicationThrottle;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RepairPlanTest {
  private static final PartitionId P = partition(1, 0);
  private static final RepairPlan.Bounds WIDE = new RepairPlan.Bounds(1_000, 1_000, 1_000, 1_000);

  private static RepairPlan plan(PlacementCluster cluster) {
    return RepairPlan.plan(cluster.livenessView(), WIDE, _ -> false);
  }

  private static RepairJob only(RepairPlan plan) {
    assertThat(plan.copies()).hasSize(1);
    return plan.copies().getFirst();
  }

  /// One partition whose first segment is sealed at 10 on nodes 0, 1 and 2.
  private static PlacementCluster sealed(int nodes) {
    PlacementCluster cluster = PlacementCluster.of(nodes);
    for (int id = 3; id < nodes; id++) {
      cluster.stop(id);
    }
    cluster.topic(1, 1, 3);
    cluster.roll(P, 10);
    for (int id = 3; id < nodes; id++) {
      cluster.live.add(node(id));
    }
    return cluster;
  }

  private static List<ReplicaId> finals(PlacementCluster cluster, PartitionId id, int index) {
    if (cluster.record(id).chain().get(index).state() instanceof SegmentState.Sealed sealed) {
      return sealed.replicas();
    }
    throw new AssertionError("not sealed");
  }

  @Test
  void whoWasLeftBehindIsNotBroughtBackAtOnce() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.stop(2);
    cluster.topic(1, 1, 3);
    cluster.live.add(node(2));
    assertThat(plan(cluster).rolls()).hasSize(1);
    LivenessView sparing = cluster.livenessView().sparing(List.of(node(2)));
    assertThat(RepairPlan.plan(sparing, WIDE, _ -> false).rolls()).isEmpty();
  }

  @Test
  void nothingIsToBeDoneWhereAllIsWell() {
    PlacementCluster cluster = sealed(5);
    assertThat(plan(cluster)).isEqualTo(new RepairPlan(List.of(), List.of(), List.of()));
    cluster.stop(2);
    assertThat(plan(cluster).copies()).as("a node that is only down").isEmpty();
    assertThat(plan(cluster).rolls()).isEmpty();
  }

  @Test
  void wipedStoreGetsItsCopyBackFromAnother() {
    PlacementCluster cluster = sealed(3);
    cluster.register(1, 999, 1, null);
    RepairJob job = only(plan(cluster));
    assertThat(job.reason()).isEqualTo(RepairJob.Reason.REPLICA_LOST);
    assertThat(job.target()).isEqualTo(cluster.record(1).replica());
    assertThat(job.remove()).isEqualTo(finals(cluster, P, 0).get(1));
    assertThat(job.sources())
        .containsExactlyInAnyOrder(cluster.record(0).replica(), cluster.record(2).replica());
    assertThat(job.baseOffset()).isZero();
    assertThat(job.endOffset()).isEqualTo(10);
    assertThat(job.goodCopies()).isEqualTo(2);
    cluster.apply(cluster.offer(job));
    cluster.apply(cluster.offer(job));
    assertThat(plan(cluster).copies()).isEmpty();
    assertThat(finals(cluster, P, 0)).contains(job.target()).hasSize(3);
  }

  @Test
  void nodeThatIsAwayForLongIsReplacedElsewhere() {
    PlacementCluster cluster = sealed(4);
    cluster.stop(2);
    cluster.gone.add(node(2));
    RepairJob job = only(plan(cluster));
    assertThat(job.target().node()).isEqualTo(node(3));
    assertThat(job.remove()).isEqualTo(finals(cluster, P, 0).get(2));
    PlacementCluster full = sealed(3);
    full.stop(2);
    full.gone.add(node(2));
    assertThat(plan(full).copies()).as("nobody is left to take it").isEmpty();
    assertThat(plan(full).removals()).as("the wish is not lowered for who is down").isEmpty();
  }

  @Test
  void segmentThatWasSealedShortIsCompletedAtItsFormerReplicaFirst() {
    PlacementCluster cluster = PlacementCluster.of(6);
    cluster.topic(1, 1, 3);
    List<ReplicaId> replicas = cluster.last(P).replicas();
    NextPlacement next = new SuccessorPlanner(cluster.livenessView()).onRoll(P, replicas);
    cluster.seal(P, next, 10, replicas.subList(0, 2));
    RepairJob job = only(plan(cluster));
    assertThat(job.reason()).isEqualTo(RepairJob.Reason.TOO_FEW_COPIES);
    assertThat(job.target()).as("it has most of it").isEqualTo(replicas.get(2));
    assertThat(job.remove()).isNull();
    cluster.apply(cluster.offer(job));
    assertThat(finals(cluster, P, 0)).containsExactlyElementsOf(replicas);
  }

  @Test
  void fewestCopiesFirstAndBoundedPerNode() {
    PlacementCluster cluster = PlacementCluster.of(6);
    cluster.topic(1, 60, 3);
    for (int i = 0; i < 60; i++) {
      cluster.roll(partition(1, i), 10);
    }
    cluster.register(4, 994, 1, null);
    cluster.register(5, 995, 1, null);
    RepairPlan plan =
        RepairPlan.plan(cluster.livenessView(), new RepairPlan.Bounds(3, 4, 100, 10), _ -> false);
    assertThat(plan.copies()).isNotEmpty();
    assertThat(plan.copies()).isSortedAccordingTo(Comparator.comparingInt(RepairJob::goodCopies));
    assertThat(plan.copies().getFirst().goodCopies()).isEqualTo(1);
    TreeMap<NodeId, Integer> targets = new TreeMap<>();
    TreeMap<NodeId, Integer> sources = new TreeMap<>();
    for (RepairJob job : plan.copies()) {
      targets.merge(job.target().node(), 1, Integer::sum);
      sources.merge(job.sources().getFirst().node(), 1, Integer::sum);
    }
    assertThat(targets.values()).allMatch(count -> count <= 3);
    assertThat(sources.values()).allMatch(count -> count <= 4);
    assertThat(plan(cluster).copies()).hasSizeGreaterThan(plan.copies().size());
  }

  @Test
  void copyThatCannotSucceedDoesNotKeepOthersWaiting() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 9, 3);
    for (int i = 0; i < 9; i++) {
      cluster.roll(partition(1, i), 10);
    }
    cluster.register(2, 999, 1, null);
    RepairPlan.Bounds one = new RepairPlan.Bounds(1, 1, 1, 1);
    SegmentId first =
        RepairPlan.plan(cluster.livenessView(), one, _ -> false).copies().getFirst().segment();
    RepairJob second =
        RepairPlan.plan(cluster.livenessView(), one, first::equals).copies().getFirst();
    assertThat(second.segment()).isNotEqualTo(first);
  }

  /// As with a full disk: only the node itself knows why its copies fail.
  @Test
  void anotherNodeTakesTheCopyOfOneThatTakesNone() {
    PlacementCluster cluster = sealed(5);
    cluster.stop(2);
    cluster.gone.add(node(2));
    NodeId full = only(plan(cluster)).target().node();
    IdleTargets targets = new IdleTargets();
    for (int minute = 0; minute < 30; minute++) {
      long nowNanos = minute * 60_000_000_000L;
      targets.tick(nowNanos);
      List<RepairJob> copies =
          RepairPlan.plan(cluster.livenessView(), WIDE, _ -> false, targets::isIdle).copies();
      targets.planned(copies, nowNanos);
      for (RepairJob job : copies) {
        if (!job.target().node().equals(full)) {
          cluster.apply(cluster.offer(job));
        }
      }
    }
    assertThat(finals(cluster, P, 0))
        .hasSize(3)
        .allMatch(cluster.livenessView()::isGood)
        .noneMatch(replica -> replica.node().equals(full));
  }

  @Test
  void aNodeThatTakesCopiesKeepsItsTurn() {
    PlacementCluster cluster = sealed(5);
    cluster.stop(2);
    cluster.gone.add(node(2));
    RepairJob job = only(plan(cluster));
    IdleTargets targets = new IdleTargets();
    for (int minute = 0; minute < 30; minute++) {
      long nowNanos = minute * 60_000_000_000L;
      targets.planned(List.of(job), nowNanos);
      targets.copied(job.target().node(), nowNanos);
      assertThat(targets.tick(nowNanos)).isFalse();
    }
  }

  private static void throttleAllNodes(PlacementCluster cluster, ReplicationThrottle side) {
    cluster.apply(
        MetadataCommand.RaiseFeatureLevel.supportedByAll(cluster.state, FeatureLevel.HIGHEST));
    cluster.apply(
        new MetadataCommand.AlterBrokerSettings(
            null, List.of(new MetadataCommand.ConfigChange(side.rate().name(), "1000"))));
    cluster.apply(
        new MetadataCommand.AlterTopicConfigs(
            P.topic(),
            -1,
            List.of(new MetadataCommand.ConfigChange(side.replicas().name(), "*")),
            null));
  }

  /// One throttled segment can take longer than a node may go without completing a repair.
  @ParameterizedTest
  @EnumSource
  void aThrottledReassignmentKeepsItsTarget(ReplicationThrottle side) {
    PlacementCluster cluster = sealed(5);
    throttleAllNodes(cluster, side);
    List<NodeId> four = List.of(node(0), node(1), node(2), node(3));
    cluster.apply(new MetadataCommand.AssignReplicas(P.topic(), new TreeMap<>(Map.of(0, four)), 4));
    RepairPlan later = RepairPlan.plan(cluster.livenessView(), WIDE, _ -> false, node(3)::equals);
    assertThat(only(later).target().node()).isEqualTo(node(3));
  }

  /// A throttle may stay set for ever, and the idle node may be short of space.
  @Test
  void aThrottledRepairOfALostReplicaLeavesAnIdleTarget() {
    PlacementCluster cluster = sealed(5);
    cluster.stop(2);
    cluster.gone.add(node(2));
    throttleAllNodes(cluster, ReplicationThrottle.FOLLOWER);
    NodeId idle = only(plan(cluster)).target().node();
    RepairPlan later = RepairPlan.plan(cluster.livenessView(), WIDE, _ -> false, idle::equals);
    assertThat(only(later).target().node()).isNotEqualTo(idle);
  }

  @ParameterizedTest
  @EnumSource
  void throttledCopiesDoNotUseUpTheBoundsOfOtherRepairs(ReplicationThrottle side) {
    PlacementCluster cluster = sealed(4);
    PartitionId other = partition(2, 0);
    cluster.stop(3);
    cluster.roll(P, 10);
    cluster.topic(2, 1, 3);
    cluster.roll(other, 10);
    cluster.live.add(node(3));
    cluster.stop(2);
    cluster.gone.add(node(2));
    throttleAllNodes(cluster, side);
    RepairPlan.Bounds one = new RepairPlan.Bounds(1, 1, 1, 1);
    assertThat(RepairPlan.plan(cluster.livenessView(), one, _ -> false).copies())
        .extracting(RepairJob::partition)
        .containsExactly(P, other);
  }

  /// Copies would go round in the other rack for ever.
  @Test
  void nothingMovesWithinARackForTheSakeOfAnIdleOne() {
    PlacementCluster cluster = PlacementCluster.ofRacks("a", "a", "a", "a", "b");
    cluster.stop(4);
    cluster.topic(1, 1, 3);
    List<ReplicaId> replicas = cluster.last(P).replicas();
    NextPlacement next = new SuccessorPlanner(cluster.livenessView()).onRoll(P, replicas);
    cluster.seal(P, next, 10, replicas.subList(0, 2));
    cluster.live.add(node(4));
    RepairJob third =
        only(RepairPlan.plan(cluster.livenessView(), WIDE, _ -> false, node(4)::equals));
    assertThat(third.target()).isEqualTo(replicas.get(2));
    assertThat(third.remove()).isNull();
    cluster.apply(cluster.offer(third));
    RepairJob spread =
        only(RepairPlan.plan(cluster.livenessView(), WIDE, _ -> false, node(4)::equals));
    assertThat(spread.target().node()).isEqualTo(node(4));
    assertThat(spread.reason()).isEqualTo(RepairJob.Reason.ONE_RACK);
  }

  @Test
  void targetsStayTheSameWhileOthersFinish() {
    PlacementCluster cluster = PlacementCluster.of(6);
    cluster.topic(1, 40, 3);
    for (int i = 0; i < 40; i++) {
      cluster.roll(partition(1, i), 10);
    }
    cluster.stop(0);
    cluster.gone.add(node(0));
    TreeMap<SegmentId, ReplicaId> targets = new TreeMap<>();
    plan(cluster).copies().forEach(job -> targets.put(job.segment(), job.target()));
    assertThat(targets.values().stream().distinct().count()).isEqualTo(5);
    while (!plan(cluster).copies().isEmpty()) {
      for (RepairJob job : plan(cluster).copies()) {
        assertThat(job.target()).isEqualTo(targets.get(job.segment()));
      }
      cluster.apply(cluster.offer(plan(cluster).copies().getFirst()));
    }
  }

  @Test
  void copiesSpreadOverRacks() {
    PlacementCluster cluster = PlacementCluster.ofRacks("a", "b", "c", "c", "b", "a");
    cluster.stop(3);
    cluster.stop(4);
    cluster.stop(5);
    cluster.topic(1, 1, 3);
    cluster.roll(P, 10);
    cluster.live.addAll(List.of(node(3), node(4), node(5)));
    cluster.stop(2);
    cluster.gone.add(node(2));
    assertThat(only(plan(cluster)).target().node()).as("the other of rack c").isEqualTo(node(3));
  }

  @Test
  void drainedNodeIsEmptiedAndNeverBeforeOthersHoldItsCopies() {
    PlacementCluster cluster = sealed(4);
    cluster.apply(new SetDraining(node(1), true));
    RepairJob job = only(plan(cluster));
    assertThat(job.reason()).isEqualTo(RepairJob.Reason.DRAINING);
    assertThat(job.target().node()).isEqualTo(node(3));
    assertThat(job.remove()).isEqualTo(cluster.record(1).replica());
    assertThat(job.sources()).as("it can still be read").contains(cluster.record(1).replica());
    cluster.apply(cluster.offer(job));
    assertThat(plan(cluster).copies()).isEmpty();
    assertThat(plan(cluster).rolls())
        .extracting(RollWanted::why)
        .containsExactly(RollWanted.Why.DRAINING);
    cluster.roll(P, 10);
    assertThat(plan(cluster).copies()).hasSize(1);
    cluster.apply(cluster.offer(only(plan(cluster))));
    assertThat(plan(cluster)).isEqualTo(new RepairPlan(List.of(), List.of(), List.of()));
    cluster.apply(new UnregisterNode(node(1)));
  }

  @Test
  void copyIsRemovedOnlyWhileEnoughOthersCanBeRead() {
    PlacementCluster cluster = sealed(3);
    cluster.apply(new SetDraining(node(2), true));
    cluster.stop(1);
    assertThat(plan(cluster).removals()).as("one of the two is down").isEmpty();
    cluster.live.add(node(1));
    RepairPlan plan = plan(cluster);
    assertThat(plan.copies()).as("two nodes, two copies").isEmpty();
    assertThat(plan.removals()).hasSize(1);
    assertThat(plan.removals().getFirst().proposer()).isIn(node(0), node(1));
    cluster.apply(plan.removals().getFirst().command());
    assertThat(finals(cluster, P, 0)).hasSize(2);
  }

  @Test
  void lostNodeThatIsDrainedCanBeUnregistered() {
    PlacementCluster cluster = sealed(3);
    cluster.stop(2);
    cluster.gone.add(node(2));
    cluster.apply(new SetDraining(node(2), true));
    plan(cluster).removals().forEach(removal -> cluster.apply(removal.command()));
    cluster.roll(P, 0);
    cluster.apply(new UnregisterNode(node(2)));
    assertThat(finals(cluster, P, 0)).hasSize(2);
  }

  @Test
  void openSegmentsRollBackToTheWishWhenANodeReturns() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.stop(2);
    cluster.topic(1, 10, 3);
    assertThat(plan(cluster).rolls()).isEmpty();
    cluster.live.add(node(2));
    RepairPlan plan =
        RepairPlan.plan(cluster.livenessView(), new RepairPlan.Bounds(1, 1, 1, 3), _ -> false);
    assertThat(plan.rolls()).extracting(RollWanted::why).containsOnly(RollWanted.Why.MORE_COPIES);
    assertThat(plan.rolls()).as("three of each writer").hasSize(6);
    assertThat(plan.of(node(0)).rolls()).hasSize(3);
    for (RollWanted roll : plan(cluster).rolls()) {
      cluster.roll(roll.partition(), 5);
    }
    assertThat(plan(cluster).rolls()).isEmpty();
  }

  @Test
  void lostReplicaOfAnOpenSegmentIsReplacedWhenThereIsAnotherNode() {
    PlacementCluster cluster = sealed(4);
    cluster.stop(2);
    assertThat(plan(cluster).rolls()).as("it may come back").isEmpty();
    cluster.gone.add(node(2));
    assertThat(plan(cluster).rolls())
        .extracting(RollWanted::why)
        .containsExactly(RollWanted.Why.MORE_COPIES);
    cluster.roll(P, 5);
    assertThat(cluster.nodesOf(P)).containsExactlyInAnyOrder(0, 1, 3);
  }

  @Test
  void changedAckQuorumRollsTheSegment() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 1, 3);
    cluster.apply(
        new io.floe.consensus.metadata.core.MetadataCommand.AlterTopicConfigs(
            PlacementCluster.topicId(1),
            -1,
            List.of(
                new io.floe.consensus.metadata.core.MetadataCommand.ConfigChange(
                    "min.insync.replicas", "3"))));
    assertThat(plan(cluster).rolls())
        .extracting(RollWanted::why)
        .containsExactly(RollWanted.Why.ACK_QUORUM);
    cluster.roll(P, 5);
    assertThat(cluster.last(P).ackQuorum()).isEqualTo(3);
    assertThat(plan(cluster).rolls()).isEmpty();
  }

  /// Does all that is planned until nothing is left.
  private static void settle(PlacementCluster cluster) {
    for (RepairPlan plan = plan(cluster);
        !plan.equals(new RepairPlan(List.of(), List.of(), List.of()));
        plan = plan(cluster)) {
      plan.copies().forEach(job -> cluster.apply(cluster.offer(job)));
      plan.removals().forEach(removal -> cluster.apply(removal.command()));
      plan.rolls().forEach(roll -> cluster.roll(roll.partition(), 5));
    }
  }

  @Test
  void copiesFollowTheNumberThatTheTopicWishes() {
    PlacementCluster cluster = PlacementCluster.of(4);
    cluster.topic(1, 1, 1);
    int writer = cluster.writerOf(P);
    cluster.roll(P, 10);
    cluster.copies(1, 3);
    assertThat(only(plan(cluster)).reason()).isEqualTo(RepairJob.Reason.TOO_FEW_COPIES);
    assertThat(plan(cluster).rolls())
        .extracting(RollWanted::why)
        .containsExactly(RollWanted.Why.MORE_COPIES);
    settle(cluster);
    assertThat(finals(cluster, P, 0)).hasSize(3);
    assertThat(cluster.last(P).replicas()).hasSize(3);
    assertThat(cluster.last(P).ackQuorum()).isEqualTo(2);
    cluster.copies(1, 2);
    assertThat(plan(cluster).rolls())
        .extracting(RollWanted::why)
        .containsExactly(RollWanted.Why.FEWER_COPIES);
    cluster.copies(1, 1);
    settle(cluster);
    assertThat(cluster.nodesOf(P)).containsExactly(writer);
    for (int i = 0; i < cluster.record(P).chain().size() - 1; i++) {
      assertThat(finals(cluster, P, i)).containsExactly(cluster.record(writer).replica());
    }
  }

  @Test
  void surplusCopyStaysUntilAllOthersCanBeRead() {
    PlacementCluster cluster = sealed(3);
    cluster.copies(1, 1);
    cluster.stop(2);
    assertThat(plan(cluster).removals()).isEmpty();
    cluster.live.add(node(2));
    RepairPlan.Removal removal = plan(cluster).removals().getFirst();
    assertThat(removal.isSurplus()).isTrue();
    assertThat(Objects.requireNonNull(removal.command().remove()).node())
        .isNotEqualTo(removal.proposer());
    assertThat(RepairPlan.plan(cluster.livenessView(), WIDE, _ -> true).removals())
        .as("while the copy that stays could not be read")
        .isEmpty();
  }

  /// Each may have records that the others lack.
  @Test
  void allCopiesOfADamagedSegmentStay() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 1, 3);
    SegmentRecord last = cluster.last(P);
    NextSegment next =
        (NextSegment) new SuccessorPlanner(cluster.livenessView()).onRoll(P, last.replicas());
    cluster.apply(
        new SealAndOpen(List.of(next.item(P, last.id(), 0, 10, 7, true, last.replicas()))));
    cluster.copies(1, 1);
    assertThat(plan(cluster).removals()).isEmpty();
  }

  /// Racks before all: the copies that stay must not share one.
  @Test
  void surplusCopyGoesFromTheRackWithTheMost() {
    PlacementCluster cluster = PlacementCluster.ofRacks("a", "a", "b");
    cluster.topic(1, 1, 3);
    cluster.roll(P, 10);
    cluster.copies(1, 2);
    settle(cluster);
    assertThat(finals(cluster, P, 0)).hasSize(2).contains(cluster.record(2).replica());
  }

  @Test
  void nothingIsCopiedFromNowhere() {
    PlacementCluster cluster = PlacementCluster.of(3);
    cluster.topic(1, 1, 1);
    cluster.roll(P, 10);
    int writer = cluster.writerOf(P);
    cluster.stop(writer);
    cluster.gone.add(node(writer));
    assertThat(plan(cluster).copies()).isEmpty();
    assertThat(plan(cluster).removals()).isEmpty();
  }
}
