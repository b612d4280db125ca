package io.floe.consensus.replication.core.repair;

import static io.floe.consensus.placement.PlacementCluster.node;
import static io.floe.consensus.placement.PlacementCluster.partition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataCommand.ConfigChange;
import io.floe.consensus.metadata.core.MetadataCommand.ReplaceReplica;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.placement.PlacementCluster;
import io.floe.consensus.placement.RepairPlan;
import io.floe.consensus.placement.SuccessorPlanner;
import io.floe.consensus.replication.core.repair.SchedulerEvent.Verification;
import io.floe.consensus.replication.core.repair.SchedulerHost.Repair;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.ReplicationThrottle;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The scheduler of node 0 in a cluster of three.
final class RepairSchedulerTest {
  private static final PartitionId P = partition(1, 0);
  private static final Verification SOUND = new Verification.Intact(10, 7);

  private final PlacementCluster cluster = PlacementCluster.of(3);
  private final List<Repair> begun = new ArrayList<>();
  private final List<SegmentId> changed = new ArrayList<>();
  private final List<SegmentId> verifying = new ArrayList<>();
  private final List<ReplaceReplica> removals = new ArrayList<>();
  private final List<String> rolls = new ArrayList<>();
  private final Set<NodeId> unconnected = new TreeSet<>();
  private int segmentRecords = 10;
  private boolean isReserved;
  private boolean hasRoom = true;
  private long nowNanos;
  private @Nullable RepairScheduler scheduler;

  private final class Host implements SchedulerHost {
    @Override
    public boolean isConnected(NodeId node) {
      return !unconnected.contains(node);
    }

    @Override
    public boolean reserve(SegmentId segment) {
      return !isReserved;
    }

    @Override
    public void beginRepair(Repair repair) {
      begun.add(repair);
    }

    @Override
    public void segmentChanged(SegmentId segment) {
      changed.add(segment);
    }

    @Override
    public void verify(SegmentId segment) {
      verifying.add(segment);
    }

    @Override
    public void proposeRemoval(ReplaceReplica removal, boolean isSurplus) {
      removals.add(removal);
    }

    @Override
    public void roll(PartitionId id, SegmentId segment, String reason, @Nullable NodeId writer) {
      rolls.add(reason);
    }

    @Override
    public void exchange(PartitionId id, SegmentId segment, String reason, NodeId from, NodeId to) {
      rolls.add(reason);
    }
  }

  private MetadataState state() {
    return cluster.livenessView().metadata();
  }

  private void step(SchedulerEvent event) {
    if (scheduler == null) {
      ReplicaId self = Objects.requireNonNull(state().node(node(0))).replica();
      scheduler = new RepairScheduler(self, state(), nowNanos, SchedulerRules.SAFE, new Host());
    }
    scheduler.step(event);
    scheduler.checkState();
  }

  private void ticks(int count) {
    for (int i = 0; i < count; i++) {
      nowNanos += RepairScheduler.TICK_NANOS;
      step(new SchedulerEvent.Tick(cluster.livenessView(), hasRoom, nowNanos));
      step(new SchedulerEvent.TickEnded(nowNanos));
    }
  }

  private void apply(MetadataCommand command) {
    Decision.Accepted accepted = (Decision.Accepted) MetadataMachine.decide(state(), command);
    cluster.apply(command);
    step(new SchedulerEvent.Applied(state(), accepted.events(), nowNanos));
  }

  private void end(int index, boolean isListed) {
    SegmentId segment = begun.get(index).segment().id();
    step(new SchedulerEvent.RepairEnded(segment, isListed, cluster.livenessView(), nowNanos));
  }

  private void verified(Verification result) {
    step(new SchedulerEvent.Verified(result, cluster.livenessView(), nowNanos));
  }

  /// Creates a topic whose partitions each have sealed segments on all live nodes.
  private void topic(int number, int partitions, int segments, String... configs) {
    cluster.topic(number, partitions, 3, configs);
    for (int i = 0; i < partitions * segments; i++) {
      cluster.roll(partition(number, i % partitions), segmentRecords);
    }
  }

  /// Topic 1 has sealed segments that node 0 lacks.
  private void missing(int segments) {
    cluster.stop(0);
    topic(1, 1, segments);
    cluster.live.add(node(0));
  }

  /// Reports the first segment of a topic as damaged.
  private SegmentId damage(int topic) {
    SegmentId id =
        Objects.requireNonNull(state().partition(partition(topic, 0))).chain().get(0).id();
    step(new SchedulerEvent.Wanted(id));
    return id;
  }

  /// Node 0 has several surplus replicas to remove, and verifies the first.
  private void surplus() {
    topic(1, 12, 1);
    cluster.apply(new MetadataCommand.AlterTopicConfigs(P.topic(), -1, List.of(), 2));
    ticks(1);
    assertThat(verifying).hasSize(1);
  }

  @Test
  void runsFourRepairsAndBeginsTheNextWithoutATick() {
    segmentRecords = 1_000;
    missing(6);
    ticks(2);
    assertThat(begun).hasSize(4);
    end(0, false);
    assertThat(begun).extracting(Repair::segment).hasSize(5).doesNotHaveDuplicates();
  }

  @Test
  void runsEightTinyRepairsInTheSlotOfOne() {
    missing(40);
    ticks(1);
    assertThat(begun).hasSize(32);
  }

  /// Begins the seals of all partitions of topic 2.
  private void failOver(int partitions) {
    List<MetadataCommand.BeginSealItem> items = new ArrayList<>();
    for (int i = 0; i < partitions; i++) {
      SegmentRecord last = cluster.last(partition(2, i));
      long attempt = last.state() instanceof SegmentState.Sealing seal ? seal.attempt() : 0;
      items.add(new MetadataCommand.BeginSealItem(partition(2, i), last.id(), attempt));
    }
    apply(new MetadataCommand.BeginSeals(node(1), items));
  }

  @Test
  void aLargeFailoverGoesFirstForAtMostTenSeconds() {
    segmentRecords = 1_000;
    cluster.topic(2, 40, 3);
    missing(8);
    ticks(1);
    failOver(5);
    end(0, false);
    assertThat(begun).as("beside a small failover").hasSize(5);

    failOver(40);
    end(1, false);
    for (int i = 0; i < 9; i++) {
      ticks(1);
      failOver(40);
    }
    assertThat(begun).hasSize(5);

    ticks(1);
    assertThat(begun).hasSize(6);
  }

  @Test
  void throttledRepairsHaveSlotsOfTheirOwn() {
    segmentRecords = 1_000;
    ReplicationThrottle side = ReplicationThrottle.FOLLOWER;
    cluster.apply(MetadataCommand.RaiseFeatureLevel.supportedByAll(state(), FeatureLevel.HIGHEST));
    cluster.apply(
        new MetadataCommand.AlterBrokerSettings(
            null, List.of(new ConfigChange(side.rate().name(), "1000"))));
    cluster.stop(0);
    topic(1, 1, 6, side.replicas().name(), "*");
    topic(2, 1, 6);
    cluster.live.add(node(0));
    ticks(1);
    assertThat(begun).hasSize(8).filteredOn(repair -> repair.partition().equals(P)).hasSize(4);
  }

  @Test
  void aDamagedReplicaGoesFirstAndNeedsNoRoom() {
    segmentRecords = 1_000;
    topic(2, 1, 1);
    missing(6);
    SegmentId damaged = damage(2);
    hasRoom = false;
    ticks(1);
    assertThat(begun).extracting(repair -> repair.segment().id()).containsExactly(damaged);
    hasRoom = true;
    ticks(1);
    assertThat(begun).hasSize(4);
  }

  @Test
  void aFailedRepairBacksOffAndThenAsksAnotherSourceFirst() {
    topic(1, 1, 1);
    damage(1);
    ticks(1);
    end(0, false);
    ticks(10);
    assertThat(begun).hasSize(1);
    ticks(1);
    assertThat(begun).hasSize(2);
    assertThat(begun.get(1).sources()).hasSize(2).isEqualTo(begun.get(0).sources().reversed());
  }

  @Test
  void anInstalledReplicaIsNotRepairedAgain() {
    topic(1, 1, 1);
    SegmentId damaged = damage(1);
    ticks(1);
    step(new SchedulerEvent.Installed(damaged));
    end(0, true);
    ticks(20);
    assertThat(begun).hasSize(1);
  }

  @Test
  void theBackoffEndsWhenAnUnconnectedSourceConnects() {
    missing(1);
    unconnected.add(node(1));
    ticks(1);
    end(0, false);
    ticks(2);
    assertThat(begun).hasSize(1);
    unconnected.clear();
    ticks(1);
    assertThat(begun).hasSize(2);
  }

  @Test
  void waitsForASegmentThatIsReserved() {
    missing(1);
    isReserved = true;
    ticks(1);
    assertThat(begun).isEmpty();
    isReserved = false;
    ticks(2);
    assertThat(begun).hasSize(1);
  }

  @Test
  void aDeletedTopicEndsItsRepairsAndBeginsNoOthers() {
    segmentRecords = 1_000;
    missing(6);
    ticks(1);
    apply(new MetadataCommand.DeleteTopic(P.topic()));
    assertThat(changed).hasSize(4);
    end(0, false);
    assertThat(begun).hasSize(4);
  }

  @Test
  void removesSurplusReplicasOneAtATimeAfterAVerification() {
    surplus();
    assertThat(removals).isEmpty();
    verified(SOUND);
    assertThat(removals).extracting(ReplaceReplica::segment).isEqualTo(verifying);
    step(new SchedulerEvent.RemovalEnded(true));
    assertThat(verifying).hasSize(2);
  }

  @Test
  void keepsASurplusReplicaAndRepairsItsOwnIfThatDiffers() {
    surplus();
    verified(new Verification.Intact(10, 8));
    verified(new Verification.Damaged());
    verified(new Verification.Unavailable());
    ticks(11);
    assertThat(removals).isEmpty();
    assertThat(begun)
        .extracting(repair -> repair.segment().id())
        .containsExactlyInAnyOrderElementsOf(verifying.subList(0, 2));
  }

  @Test
  void keepsASurplusReplicaIfAnotherNodeFailedDuringTheVerification() {
    surplus();
    cluster.stop(1);
    verified(SOUND);
    assertThat(removals).isEmpty();
  }

  @Test
  void proposesTheRemovalsOfADrainingNodeTogetherAndOnce() {
    topic(1, 12, 1);
    cluster.apply(new MetadataCommand.SetDraining(node(2), true));
    ticks(1);
    List<ReplaceReplica> first = List.copyOf(removals);
    step(new SchedulerEvent.RemovalEnded(false));
    ticks(1);
    assertThat(removals).hasSizeGreaterThan(1).isEqualTo(first);
  }

  @Test
  void movesLeadersOnlyInACalmClusterAndRepeatsARollAfterTenSeconds() {
    topic(1, 12, 0);
    for (int index = 0; index < 12; index++) {
      PartitionId id = partition(1, index);
      if (cluster.writerOf(id) != 0) {
        SuccessorPlanner planner = new SuccessorPlanner(cluster.livenessView());
        cluster.seal(id, planner.onHandOver(id, node(0)), 10, cluster.last(id).replicas());
      }
    }
    ticks(30);
    assertThat(rolls).isEmpty();
    ticks(1);
    int asked = rolls.size();
    assertThat(asked).isPositive();
    apply(
        new MetadataCommand.AlterTopicConfigs(
            P.topic(), -1, List.of(new ConfigChange("retention.ms", "1000")), null));
    ticks(10);
    assertThat(rolls).hasSize(asked);
    ticks(1);
    assertThat(rolls).hasSize(2 * asked);
  }

  @Test
  void newMetadataWaitsAfterASlowPlan() {
    topic(1, 12, 1);
    step(new SchedulerEvent.Tick(cluster.livenessView(), true, nowNanos));
    nowNanos += RepairScheduler.TICK_NANOS;
    step(new SchedulerEvent.TickEnded(nowNanos));
    apply(new MetadataCommand.AlterTopicConfigs(P.topic(), -1, List.of(), 2));
    ticks(19);
    assertThat(verifying).isEmpty();
    ticks(1);
    assertThat(verifying).hasSize(1);
  }

  @Test
  void rollsThatAddAReturnedNodeGoOnAtEachTickEvenAfterASlowPlan() {
    int bound = RepairPlan.Bounds.DEFAULT.rollsPerWriter();
    cluster.stop(2);
    topic(1, 5 * bound, 0);
    for (int index = 0; index < 5 * bound; index++) {
      cluster.roll(partition(1, index), 0);
    }
    cluster.live.add(node(2));
    for (int plans = 1; plans <= 2; plans++) {
      step(new SchedulerEvent.Tick(cluster.livenessView(), true, nowNanos));
      nowNanos += RepairScheduler.TICK_NANOS;
      step(new SchedulerEvent.TickEnded(nowNanos));
      assertThat(rolls).hasSize(plans * bound);
      RepairPlan.plan(cluster.livenessView(), RepairPlan.Bounds.DEFAULT, _ -> false)
          .of(node(0))
          .rolls()
          .forEach(roll -> cluster.roll(roll.partition(), 0));
      step(new SchedulerEvent.Applied(state(), List.of(), nowNanos));
    }
  }

  @Test
  void anAnswerToNothingBreaksAnInvariant() {
    LivenessView view = cluster.livenessView();
    for (SchedulerEvent answer :
        List.of(
            new SchedulerEvent.RepairEnded(new SegmentId(1), true, view, 0),
            new SchedulerEvent.Verified(SOUND, view, 0),
            new SchedulerEvent.RemovalEnded(true),
            new SchedulerEvent.RemovalEnded(false))) {
      scheduler = null;
      assertThatThrownBy(() -> step(answer)).isInstanceOf(BrokenInvariant.class);
    }
  }
}
