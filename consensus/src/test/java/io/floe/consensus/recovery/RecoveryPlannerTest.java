package io.floe.consensus.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.floe.consensus.metadata.core.ClusterId;
import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataCommand.ConfigChange;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.consensus.metadata.core.MetadataSnapshot;
import io.floe.consensus.raft.core.DurableState;
import io.floe.consensus.raft.core.MemberId;
import io.floe.consensus.raft.core.Membership;
import io.floe.consensus.recovery.HeldReplica.End;
import io.floe.consensus.replication.message.OffsetRange;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.ForcedGap;
import io.floe.model.metadata.KafkaEndpoint;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.RecoveryReport;
import io.floe.model.metadata.RecoveryReport.Cause;
import io.floe.model.metadata.RecoveryReport.Quarantined;
import io.floe.model.metadata.RecoveryReport.Range;
import io.floe.model.metadata.RecoveryReport.Risk;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.security.Acl;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The planner's rules one at a time. `RecoverySimulationTest` checks them together.
class RecoveryPlannerTest {
  static final String CLUSTER = ClusterId.of(new UUID(1, Long.MIN_VALUE));
  private static final TopicId TOPIC = new TopicId(new UUID(7, 7));
  static final PartitionId PARTITION = new PartitionId(TOPIC, 0);
  private static final long JUMP = Margins.STANDARD.offsets();

  /// Nodes 1 to 5, all voters, and a topic whose segment 1 is open on nodes 1, 2 and 3.
  private MetadataState state = cluster(FeatureLevel.HIGHEST);

  static MetadataState cluster(FeatureLevel level) {
    MetadataState state =
        after(MetadataState.EMPTY, new MetadataCommand.FoundCluster(CLUSTER, level));
    for (int id = 1; id <= 5; id++) {
      state = after(state, new MetadataCommand.RegisterNode(node(id, 1, List.of())));
      if (id == 3) {
        state =
            after(state, new MetadataCommand.CreateTopic(TOPIC, "orders", 1, 3, new TreeMap<>()));
      }
    }
    return state;
  }

  private static NodeRecord node(int id, long process, List<KafkaEndpoint> listeners) {
    return new NodeRecord(
        new NodeId(id),
        store(id).incarnation(),
        new ProcessIncarnation(process),
        "host",
        9092,
        null,
        "",
        0,
        false,
        listeners);
  }

  static ReplicaId store(int node) {
    return new ReplicaId(new NodeId(node), new StoreIncarnation(100L + node));
  }

  static MetadataState after(MetadataState before, MetadataCommand command) {
    MetadataState state = before;
    for (MetadataEvent event :
        ((Decision.Accepted) MetadataMachine.decide(state, command)).events()) {
      state = MetadataMachine.apply(state, event);
    }
    return state;
  }

  private MetadataCopy log(long index, long term) {
    List<MemberId> voters =
        IntStream.rangeClosed(1, 5)
            .mapToObj(id -> new MemberId(new NodeId(id), store(id).incarnation()))
            .toList();
    return new MetadataCopy(index, term, Membership.ofVoters(voters), state);
  }

  private MetadataCopy backup(long index, long term) {
    return new MetadataCopy(index, term, Membership.NONE, state);
  }

  private static Inventory survivor(int node, @Nullable MetadataCopy log, HeldReplica... replicas) {
    return new Inventory(store(node), CLUSTER, log, true, List.of(replicas), List.of());
  }

  private Inventory survivor(int node, HeldReplica... replicas) {
    return survivor(node, log(10, 1), replicas);
  }

  /// A replica with a batch for every ten offsets. Its epoch is its id, and a digest is the offset.
  private static HeldReplica replica(
      PartitionId partition,
      int id,
      long base,
      long end,
      boolean isSealed,
      OffsetRange... damaged) {
    List<End> earlier =
        LongStream.iterate(base + 10, offset -> offset < end && !isSealed, offset -> offset + 10)
            .mapToObj(offset -> new End(offset, offset))
            .toList();
    return new HeldReplica(
        new SegmentId(id),
        partition,
        id,
        base,
        new End(end, end),
        isSealed,
        List.of(damaged),
        earlier);
  }

  private static HeldReplica sealed(int id, long base, long end, OffsetRange... damaged) {
    return replica(PARTITION, id, base, end, true, damaged);
  }

  private static HeldReplica open(int id, long base, long end) {
    return replica(PARTITION, id, base, end, false);
  }

  private static RecoveryPlan plan(@Nullable MetadataCopy backup, Inventory... survivors)
      throws RecoveryRefused {
    return RecoveryPlanner.plan(new RecoveryInput(List.of(survivors), backup, "fire", 5));
  }

  static List<Range> ranges(RecoveryPlan plan) {
    return plan.report().partitions().getFirst().ranges();
  }

  static PartitionRecord partition(RecoveryPlan plan) {
    return Objects.requireNonNull(plan.metadata().state().partition(PARTITION));
  }

  private static SegmentState firstSegment(RecoveryPlan plan) {
    return partition(plan).chain().getFirst().state();
  }

  @Test
  void adoptsUnlistedSegmentsOnBothSidesOfAHole() throws Exception {
    RecoveryPlan plan =
        plan(null, survivor(1, sealed(1, 0, 50), sealed(8, 70, 90), open(9, 90, 120)));

    assertThat(partition(plan).chain())
        .extracting(SegmentRecord::baseOffset)
        .containsExactly(0L, 70L, 90L, 120 + JUMP);
    assertThat(ranges(plan))
        .containsExactly(
            new Range(Risk.MISSING, 50, 70),
            new Range(Risk.UNCONFIRMED, 90, 120),
            new Range(Risk.UNKNOWN, 120, 120 + JUMP));
    assertThat(partition(plan).gaps())
        .extracting(ForcedGap::reason)
        .containsExactly("fire", "fire");
    assertThat(plan.report().partitions().getFirst().keptRecords()).isEqualTo(100);
    assertThat(plan.report().quarantined()).isEmpty();
  }

  @Test
  void cutsATailWhoseOffsetsAnotherStoresSegmentHas() throws Exception {
    RecoveryPlan plan = plan(null, survivor(1, open(1, 0, 60)), survivor(4, sealed(5, 45, 80)));

    assertThat(firstSegment(plan))
        .isEqualTo(new SegmentState.Sealed(40, 40, List.of(store(1)), false));
    assertThat(ranges(plan)).contains(new Range(Risk.MISSING, 40, 45));
    assertThat(plan.report().quarantined())
        .containsExactly(
            new Quarantined(
                new NodeId(1), new SegmentId(1), Cause.TAIL_SUPERSEDED, "orders", 0, 40, 60));
  }

  @Test
  void confirmsWhatAnAckQuorumHoldsAndKeepsTheLongestReplica() throws Exception {
    RecoveryPlan plan = plan(null, survivor(1, open(1, 0, 30)), survivor(2, open(1, 0, 50)));

    assertThat(firstSegment(plan))
        .isEqualTo(new SegmentState.Sealed(50, 50, List.of(store(2)), false));
    assertThat(ranges(plan)).startsWith(new Range(Risk.UNCONFIRMED, 30, 50));
    assertThat(plan.report().quarantined())
        .extracting(Quarantined::cause)
        .containsExactly(Cause.INCOMPLETE);
    assertThat(partition(plan).last().ackQuorum()).isEqualTo(2);
  }

  @Test
  void reportsDamageOnlyWithoutAnIntactReplica() throws Exception {
    Inventory damaged = survivor(1, sealed(1, 0, 50, new OffsetRange(10, 20)));

    assertThat(ranges(plan(null, damaged))).startsWith(new Range(Risk.DAMAGED, 10, 20));
    assertThat(firstSegment(plan(null, damaged, survivor(2, sealed(1, 0, 50)))))
        .isEqualTo(new SegmentState.Sealed(50, 50, List.of(store(2)), false));
  }

  @Test
  void quarantinesUnknownTopicsAndAddsUnknownPartitions() throws Exception {
    TopicId unknown = new TopicId(new UUID(8, 8));
    RecoveryPlan plan =
        plan(
            null,
            survivor(
                1,
                replica(new PartitionId(TOPIC, 2), 3, 0, 20, true),
                replica(new PartitionId(unknown, 0), 4, 0, 20, true)));

    assertThat(plan.report().partitions())
        .extracting(RecoveryReport.Partition::keptRecords)
        .containsExactly(0L, 0L, 20L);
    assertThat(plan.report().quarantined())
        .extracting(Quarantined::cause, Quarantined::topic)
        .containsExactly(tuple(Cause.UNKNOWN_TOPIC, unknown.toString()));
  }

  @Test
  void quarantinesAReplicaOfAPartitionBeyondTheLimit() throws Exception {
    PartitionId impossible = new PartitionId(TOPIC, MetadataLimits.CLUSTER_PARTITIONS_MAX);
    RecoveryPlan plan = plan(null, survivor(1, replica(impossible, 3, 0, 20, true)));

    assertThat(plan.report().partitions()).hasSize(1);
    assertThat(plan.report().quarantined())
        .extracting(Quarantined::cause)
        .containsExactly(Cause.UNREADABLE);
  }

  @Test
  void keepsWhatOnlyTheMetadataKnows() throws Exception {
    List<KafkaEndpoint> listeners = List.of(new KafkaEndpoint("EXTERNAL", "example.com", 9094));
    List<NodeId> preferred = List.of(new NodeId(3), new NodeId(1), new NodeId(2));
    List<ConfigChange> retention = List.of(new ConfigChange("retention.ms", "5000"));
    state = after(state, new MetadataCommand.RegisterNode(node(1, 2, listeners)));
    state =
        after(
            state,
            new MetadataCommand.AssignReplicas(TOPIC, new TreeMap<>(Map.of(0, preferred)), null));
    state = after(state, new MetadataCommand.AlterGroupConfigs("billing", retention));
    var forever = List.of(new MetadataCommand.ConfigChange("log.retention.ms", "-1"));
    state = after(state, new MetadataCommand.AlterBrokerSettings(null, forever));
    Acl acl = Acl.allow("User:a", AclOperation.READ, Resource.group("billing"));
    state = after(state, new MetadataCommand.CreateAcls(List.of(acl)));

    RecoveryPlan plan = RecoveryCodec.decodePlan(RecoveryCodec.encode(plan(null, survivor(1))));

    MetadataState recovered = plan.metadata().state();
    assertThat(recovered.featureLevel()).isEqualTo(FeatureLevel.HIGHEST);
    assertThat(recovered.topics()).allMatch(topic -> topic.defaults().containsKey("retention.ms"));
    assertThat(recovered.nodes()).containsExactly(node(1, 2, listeners));
    assertThat(partition(plan).assignment().preferred()).isEqualTo(preferred);
    assertThat(recovered.groupConfigs("billing")).containsEntry("retention.ms", "5000");
    assertThat(recovered.security().acls()).containsExactly(acl);
    assertThat(plan.report().warnings()).anyMatch(text -> text.contains("revoked rights"));
    assertThat(ClusterId.succeeds(recovered.clusterId(), CLUSTER)).isTrue();
    assertThat(plan.report().lostNodes()).extracting(NodeId::value).containsExactly(2, 3, 4, 5);
  }

  @Test
  void writesOnlyTheFirstLevelsFormatForAClusterAtThatLevel() throws Exception {
    state = cluster(FeatureLevel.INITIAL);

    MetadataState recovered = plan(null, survivor(1, open(1, 0, 30))).metadata().state();

    assertThat(recovered.featureLevel()).isEqualTo(FeatureLevel.INITIAL);
    MetadataSnapshot.write(recovered, chunk -> assertThat(chunk[0]).isLessThan((byte) 7));
  }

  @Test
  void stopsDrainingIfNoSurvivorWouldTakeReplicas() throws Exception {
    state = after(state, new MetadataCommand.SetDraining(new NodeId(1), true));

    assertThat(plan(null, survivor(1)).metadata().state().takerCount()).isEqualTo(1);
  }

  @Test
  void takesTheNewestCopyByTermAndThenIndex() throws Exception {
    Inventory longer = survivor(1, log(30, 1));
    Inventory later = survivor(2, log(20, 2));

    assertThat(plan(backup(19, 2), longer, later).report().source()).endsWith("node 2");
    assertThat(plan(backup(21, 2), longer, later).report().source()).isEqualTo("the backup");
    assertThat(plan(null, longer, later).metadata().membership().voters())
        .containsExactly(later.member());
  }

  @Test
  void refusesWhileAMajorityOfTheVotersSurvives() throws Exception {
    assertThatThrownBy(() -> plan(backup(10, 1), survivor(1), survivor(2), survivor(4)))
        .hasMessageStartingWith("nodes [1, 2, 4] are a majority of the voters [1, 2, 3, 4, 5]");
    // Neither a voter without its log nor a node with another store can vote.
    Inventory otherStore =
        new Inventory(
            new ReplicaId(new NodeId(5), new StoreIncarnation(9)),
            CLUSTER,
            log(10, 1),
            true,
            List.of(),
            List.of());
    assertThat(
            plan(null, survivor(1), survivor(2), survivor(4, (MetadataCopy) null), otherStore)
                .report()
                .survivors())
        .hasSize(4);
  }

  @Test
  void refusesInputThatIsNotOneClusters() {
    Inventory foreign = new Inventory(store(2), "other", null, true, List.of(), List.of());

    assertThatThrownBy(() -> plan(null, survivor(1), foreign))
        .hasMessageContaining("node 2 belongs to cluster other");
    assertThatThrownBy(() -> plan(backup(1, 1), foreign))
        .hasMessageContaining("the backup belongs to cluster " + CLUSTER);
    assertThatThrownBy(() -> plan(null, survivor(1), survivor(1)))
        .hasMessageContaining("node 1 is named twice");
    assertThatThrownBy(() -> plan(null, survivor(1, (MetadataCopy) null)))
        .hasMessageContaining("--backup");
  }

  @Test
  void refusesToRunOutOfEpochs() {
    assertThatThrownBy(() -> plan(null, survivor(1, open(Integer.MAX_VALUE - 1_000, 0, 10))))
        .hasMessageContaining("too few are left");
  }

  @Test
  void refusesAPlanThatAnotherReleaseWouldDeriveDifferently() throws Exception {
    RecoveryInput input = new RecoveryInput(List.of(survivor(1)), null, "fire", 5);
    byte[] file = RecoveryCodec.encode(RecoveryPlanner.plan(input, new Margins(1, 1, 1, 1, 1)));

    assertThatThrownBy(() -> RecoveryCodec.decodePlan(file))
        .hasMessageContaining("would recover differently");
  }

  @Test
  void startsANewLogFromWhichThePlannedMetadataIsRead() throws Exception {
    RecoveryPlan plan = plan(null, survivor(1), survivor(2));
    DurableState log = new DurableState();
    plan.metadata().asNewLog().forEach(log::apply);

    MetadataCopy read = Objects.requireNonNull(MetadataCopy.replay(log));

    assertThat(read.membership()).isEqualTo(plan.metadata().membership());
    assertThat(read.encodeState()).isEqualTo(plan.metadata().encodeState());
    assertThat(MetadataCopy.replay(new DurableState())).isNull();
  }
}
