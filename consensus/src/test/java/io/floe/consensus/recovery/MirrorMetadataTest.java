package io.floe.consensus.recovery;

import static io.floe.consensus.recovery.RecoveryPlannerTest.cluster;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.CommandCodec;
import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataCommand.AlterTopicConfigs;
import io.floe.consensus.metadata.core.MetadataCommand.ConfigChange;
import io.floe.consensus.metadata.core.MetadataCommand.RaiseFeatureLevel;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.MetadataInvariants;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.consensus.metadata.core.MetadataSnapshot;
import io.floe.consensus.metadata.core.MirrorCommand;
import io.floe.consensus.metadata.core.TableCommand;
import io.floe.consensus.placement.NextSegment;
import io.floe.consensus.retention.RetentionPolicy;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.ForcedGap;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.MirrorSettings;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TableConfigs;
import io.floe.model.mirror.MirrorChange;
import io.floe.model.mirror.MirrorLimits;
import io.floe.model.mirror.MirrorPartition;
import io.floe.model.mirror.MirrorPartition.Epoch;
import io.floe.model.mirror.MirrorSpec;
import io.floe.model.mirror.MirrorState;
import io.floe.model.mirror.MirrorTopic;
import io.floe.model.mirror.MirrorTopic.Status;
import io.floe.model.security.Acl;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import io.floe.model.table.TableChange;
import io.floe.model.table.TableMode;
import io.floe.model.table.TableRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// Mirrors in the metadata: their rules, their bytes, and what a recovery makes of them.
final class MirrorMetadataTest {
  private static final TopicId ID = new TopicId(new UUID(9, 9));
  private static final PartitionId FIRST = new PartitionId(ID, 0);
  private static final MirrorSpec SPEC =
      new MirrorSpec("kafka:9092", "old", "m.*", "mx", "g.*", true, 4_096);
  private static final MirrorTopic TOPIC =
      new MirrorTopic(ID, "mirrored", "old", new UUID(1, 2), Status.MIRRORING, "", 7);
  private static final Acl READ =
      Acl.allow("User:a", AclOperation.READ, Resource.topic("mirrored"));
  private static final Acl WRITE =
      Acl.allow("User:a", AclOperation.WRITE, Resource.topic("mirrored"));
  private static final PSortedMap<String, String> CONFIGS =
      TreePMap.singleton("retention.ms", "-1");

  private final List<String> bytes = new ArrayList<>();
  private MetadataState state = cluster(FeatureLevel.MIRRORS);

  @BeforeEach
  void mirrorATopic() {
    accept(new MirrorChange.Create("old", SPEC, "kafka", 1L << 40));
    accept(new MirrorChange.AddTopic(version(), TOPIC, 3, CONFIGS, List.of(100L, 0L)));
  }

  private long version() {
    return state.mirrors().mirrors().get("old").version();
  }

  private MirrorTopic topic() {
    return state.mirrors().topics().get(ID);
  }

  private void accept(MirrorChange change) {
    accept(new MirrorCommand(change));
  }

  private void accept(MetadataCommand command) {
    assertThat(CommandCodec.decode(CommandCodec.encode(command))).isEqualTo(command);
    bytes.add(HexFormat.of().formatHex(CommandCodec.encode(command)));
    Decision decision = MetadataMachine.decide(state, command);
    assertThat(decision).isInstanceOf(Decision.Accepted.class);
    for (MetadataEvent event : ((Decision.Accepted) decision).events()) {
      state = MetadataMachine.apply(state, event);
    }
    MetadataSnapshot.Assembler assembler = new MetadataSnapshot.Assembler();
    MetadataSnapshot.write(state, assembler::add);
    assertThat(assembler.done().mirrors()).isEqualTo(state.mirrors());
  }

  private void refuse(MirrorChange change, String why) {
    assertThat(MetadataMachine.decide(state, new MirrorCommand(change)))
        .isInstanceOfSatisfying(
            Decision.Refused.class,
            refused -> assertThat(refused.refusal().message()).contains(why));
  }

  private MirrorChange epoch(int leaderEpoch, Epoch expected, Epoch next, long skippedTo) {
    return new MirrorChange.BeginEpochs(
        List.of(new MirrorChange.EpochStart(FIRST, leaderEpoch, expected, next, skippedTo)));
  }

  private int leaderEpoch() {
    return state.partition(FIRST).last().epoch();
  }

  private MirrorChange promotion(Long... ends) {
    return new MirrorChange.Promote(
        "old", version(), List.of(new MirrorChange.Promoted(ID, List.of(ends))));
  }

  @Test
  void commandsAndSnapshotsKeepTheirBytes() throws IOException {
    accept(new MirrorChange.Alter("old", version(), SPEC));
    accept(new MirrorChange.SetPaused("old", List.of(ID), true));
    accept(new MirrorChange.Fail(ID, "corrupt", false));
    accept(new MirrorChange.SetPaused("old", List.of(), false));
    accept(
        new MirrorCommand(
            new MirrorChange.AddPartitions(ID, 2, List.of(5L)), List.of(new NodeId(3))));
    accept(
        new MirrorChange.Configure(
            ID, state.topic(ID).version(), TreePMap.singleton("retention.bytes", "9")));
    accept(epoch(leaderEpoch(), Epoch.NONE, new Epoch(-1, 100), 150));
    accept(new MirrorChange.Trim(List.of(new MirrorChange.LogStart(FIRST, 150))));
    accept(new MirrorChange.MarkComplete(List.of(ID), 99));
    accept(new MirrorChange.ChangeAcls("old", version(), List.of(READ), List.of(WRITE)));
    accept(new MirrorChange.Fence("old"));
    accept(promotion(150L, 0L, 5L));
    MetadataSnapshot.write(state, chunk -> bytes.add(HexFormat.of().formatHex(chunk)));
    accept(new MirrorChange.Delete("old"));

    Path golden =
        Path.of(
            System.getProperty("floe.root"), "consensus/src/test/resources/golden/mirrors-13.hex");
    assertThat(bytes).isEqualTo(Files.readAllLines(golden));
  }

  @Test
  void aTopicBeginsAtItsSourcesLogStartAndIsSynced() {
    assertThat(state.topic(ID).partitions())
        .map(PartitionRecord::logStartOffset)
        .containsExactly(100L, 0L);
    assertThat(state.partition(FIRST).last().baseOffset()).isEqualTo(100);
    assertThat(state.topic(ID).configs()).containsEntry("floe.durability", "synced");
    assertThat(state.nextProducerId())
        .isEqualTo(state.mirrors().producerIdMin())
        .isGreaterThanOrEqualTo(1L << 40);
    accept(
        new MirrorChange.Configure(
            ID, state.topic(ID).version(), TreePMap.singleton("retention.bytes", "9")));
    assertThat(state.topic(ID).configs()).containsOnlyKeys("floe.durability", "retention.bytes");
    assertThat(RetentionPolicy.of(state, state.topic(ID), 0).isDeleting()).isFalse();
    accept(promotion());
    assertThat(RetentionPolicy.of(state, state.topic(ID), 0).isBySize()).isTrue();
  }

  @Test
  void refusesWhatDoesNotFit() {
    refuse(new MirrorChange.Create("old", SPEC, "kafka", 1), "exists already");
    refuse(new MirrorChange.Create("../x", SPEC, "kafka", 1), "must be 1 to 64");
    refuse(new MirrorChange.Create("self", SPEC, state.clusterId(), 1), "this cluster");
    refuse(new MirrorChange.Delete("old"), "still has 1 mirrored topics");
    refuse(new MirrorChange.Alter("old", version() - 1, SPEC), "has changed");
    refuse(new MirrorChange.AddTopic(version(), TOPIC, 3, CONFIGS, List.of(0L)), "exists already");
    refuse(new MirrorChange.AddPartitions(ID, 2, List.of(Long.MAX_VALUE)), "log start");
    refuse(promotion(1L), "has changed");
    for (int i = 1; i < MirrorLimits.MIRRORS_MAX; i++) {
      accept(new MirrorChange.Create("m" + i, SPEC, "kafka", 1));
    }
    refuse(new MirrorChange.Create("more", SPEC, "kafka", 1), "its limit");
    state = cluster(FeatureLevel.SCHEMAS);
    refuse(new MirrorChange.Create("old", SPEC, "kafka", 1), "needs feature level 10");
  }

  @Test
  void onlyThePresentLeaderBeginsAnEpochAfterTheOneThatItSaw() {
    accept(epoch(leaderEpoch() - 1, Epoch.NONE, new Epoch(4, 100), 0));
    accept(epoch(leaderEpoch(), new Epoch(3, 100), new Epoch(4, 100), 0));
    assertThat(state.mirrors().partition(FIRST)).isEqualTo(MirrorPartition.NEW);

    accept(epoch(leaderEpoch(), Epoch.NONE, new Epoch(4, 100), 0));
    accept(epoch(leaderEpoch(), new Epoch(4, 100), new Epoch(5, 120), 0));
    accept(epoch(leaderEpoch(), new Epoch(5, 120), new Epoch(6, 120), 0));
    assertThat(state.mirrors().partition(FIRST).epochBefore(120)).isEqualTo(4);
    assertThat(state.mirrors().partition(FIRST).epochBefore(121)).isEqualTo(6);
  }

  @Test
  void nothingLateChangesAPromotedTopic() {
    long before = version();
    accept(promotion(100L, 0L));
    refuse(
        new MirrorChange.Configure(ID, state.topic(ID).version(), CONFIGS), "no longer mirrored");
    refuse(new MirrorChange.AddPartitions(ID, 2, List.of(0L)), "no longer mirrored");
    refuse(new MirrorChange.Fail(ID, "late", true), "no longer mirrored");
    refuse(new MirrorChange.ChangeAcls("old", before, List.of(READ), List.of()), "has changed");
    refuse(
        new MirrorChange.ChangeAcls("old", version(), List.of(READ), List.of()),
        "no longer copies");
    accept(new MirrorChange.Trim(List.of(new MirrorChange.LogStart(FIRST, 101))));
    assertThat(state.partition(FIRST).logStartOffset()).isEqualTo(100);

    accept(new MetadataCommand.DeleteTopic(ID));
    assertThat(topic().status()).isEqualTo(Status.PROMOTED);
    assertThat(state.mirrors().reservation("more")).isNull();
  }

  @Test
  void aDivergedTopicCanOnlyBeFailedOverOrDeleted() {
    accept(new MirrorChange.Fail(ID, "truncated", true));
    accept(new MirrorChange.Fail(ID, "later", false));
    accept(new MirrorChange.SetPaused("old", List.of(), false));
    assertThat(topic()).isEqualTo(TOPIC.with(Status.DIVERGED, "truncated"));
    refuse(new MirrorChange.SetPaused("old", List.of(ID), false), "has diverged");
    refuse(promotion(100L, 0L), "has changed");

    accept(new MetadataCommand.DeleteTopic(ID));
    assertThat(topic()).isNull();
    assertThat(state.mirrors().reservation("mirrored")).contains("mirror old would copy it");
    assertThat(state.mirrors().reservation("mx")).isNull();
  }

  private void raiseLevel() {
    state =
        MetadataMachine.apply(
            state, new MetadataEvent.FeatureLevelRaised(FeatureLevel.RELEASE_0_4));
  }

  /// Returns the base offset of the next segment.
  private long roll(long endOffset) {
    SegmentRecord last = state.partition(FIRST).last();
    MetadataState before = state;
    accept(
        new MetadataCommand.SealAndOpen(
            List.of(
                new NextSegment(last.writer(), true, last.replicas(), last.ackQuorum())
                    .item(FIRST, last.id(), 0, endOffset, 0, false, last.replicas()))));
    MetadataInvariants.checkState(state);
    MetadataInvariants.checkStep(before, state);
    return state.partition(FIRST).last().baseOffset();
  }

  @Test
  void aSealJumpsToAFarEpochOnlyAtLevel11AndBeforeThePromotion() {
    long far = 10_000_000_000_000L;
    accept(epoch(leaderEpoch(), Epoch.NONE, new Epoch(3, far), 0));
    assertThat(roll(101)).isEqualTo(101);
    raiseLevel();
    assertThat(roll(102)).isEqualTo(far);
    assertThat(state.partition(FIRST).afterGaps(102)).isEqualTo(far);
    assertThat(topic().status()).isEqualTo(Status.MIRRORING);
    assertThat(roll(far + 1)).isEqualTo(far + 1);

    accept(epoch(leaderEpoch(), new Epoch(3, far), new Epoch(3, 2 * far), 0));
    accept(promotion());
    assertThat(roll(far + 2)).isEqualTo(far + 2);
  }

  @Test
  void onlyAVerificationThatBeganLaterEndsTheNeedForOne() {
    MirrorChange require = new MirrorChange.RequireVerification(ID);
    assertThat(CommandCodec.levelOf(new MirrorCommand(require)))
        .isEqualTo(FeatureLevel.RELEASE_0_4);
    raiseLevel();
    accept(require);
    long first = topic().completeMillis();
    accept(new MirrorChange.MarkComplete(List.of(ID), 50));
    refuse(promotion(100L, 0L), "has changed");
    accept(require);
    refuse(new MirrorChange.Verified(ID, first, 60), "has changed");
    accept(new MirrorChange.Verified(ID, topic().completeMillis(), 60));
    assertThat(topic().completeMillis()).isEqualTo(60);
    accept(promotion(100L, 0L));

    String id = "00000000000000090000000000000009";
    assertThat(Stream.of(require, new MirrorChange.Verified(ID, -2, 60)))
        .map(change -> HexFormat.of().formatHex(CommandCodec.encode(new MirrorCommand(change))))
        .containsExactly(
            "0e2d000f" + id, "0e2d0010" + id + "fffffffffffffffe" + "000000000000003c");
  }

  @Test
  void removesOnlyTheAclsThatItHasAdded() {
    accept(new MetadataCommand.CreateAcls(List.of(WRITE)));
    accept(new MirrorChange.ChangeAcls("old", version(), List.of(READ, WRITE), List.of()));
    accept(new MirrorChange.ChangeAcls("old", version(), List.of(), List.of(READ, WRITE)));
    assertThat(state.security().acls()).containsExactly(WRITE);
    assertThat(state.mirrors().mirrors().get("old").acls()).isEmpty();
  }

  @Test
  void aLocalGapOrARecoveryEndsTheCopy() throws RecoveryRefused {
    RecoveryPlan plan = SchemaMetadataTest.recover(state);
    MirrorState recovered = plan.metadata().state().mirrors();
    assertThat(recovered.topics().get(ID).status()).isEqualTo(Status.DIVERGED);
    assertThat(recovered.mirrors().get("old").isPaused()).isTrue();
    assertThat(plan.report().warnings())
        .anyMatch(warning -> warning.contains("mirrors are paused"));

    SegmentRecord last = state.partition(FIRST).last();
    long next = 100 + MetadataLimits.FORCED_JUMP_MIN;
    SegmentRecord successor =
        new SegmentRecord(
            new SegmentId(state.nextSegmentId()),
            state.nextEpoch(),
            next,
            last.writer(),
            last.replicas(),
            2,
            new SegmentState.Open());
    state =
        MetadataMachine.apply(
            state,
            new MetadataEvent.SegmentForceSealed(
                new MetadataEvent.SealedAndOpened(
                    FIRST,
                    last.id(),
                    new SegmentState.Sealed(100, 0, last.replicas(), false),
                    successor),
                new ForcedGap(last.id(), 100, next, "fire")));
    assertThat(topic().status()).isEqualTo(Status.DIVERGED);
  }

  private TableRecord enableTable() {
    accept(RaiseFeatureLevel.supportedByAll(state, FeatureLevel.RELEASE_0_4));
    accept(new AlterTopicConfigs(ID, -1, List.of(new ConfigChange("floe.table", "append"))));
    accept(new TableCommand(new TableChange.Create(ID, TableMode.APPEND, "", "s3://b/t")));
    return state.tables().of(state.topic(ID));
  }

  @Test
  void aTableOfAMirroredTopicIsLocalAndLearnsWhereNewPartitionsBegin() {
    enableTable();
    assertThat(TableConfigs.ALL).noneMatch(config -> MirrorSettings.isCopied(config.name()));
    accept(new MirrorChange.Configure(ID, -1, CONFIGS));
    accept(new MirrorChange.AddPartitions(ID, 2, List.of(70L)));
    accept(new MirrorChange.Trim(List.of(new MirrorChange.LogStart(FIRST, 105))));
    assertThat(state.partition(FIRST).logStartOffset()).isEqualTo(105);
    assertThat(TableConfigs.mode(state.topic(ID))).isEqualTo(TableMode.APPEND);
    assertThat(state.tables().of(state.topic(ID)).offsets()).containsExactly(100L, 0L, 70L);
  }

  @Test
  void aRecoveredClusterChangesATableOnlyAfterAdoptingIt() throws RecoveryRefused {
    TableRecord table = enableTable();
    RecoveryPlan plan = SchemaMetadataTest.recover(state);
    state = plan.metadata().state();
    assertThat(state.tables().of(state.topic(ID))).isEqualTo(table);
    assertThat(plan.report().warnings()).anyMatch(warning -> warning.contains("tables stop"));
    accept(new AlterTopicConfigs(ID, -1, List.of(new ConfigChange("floe.table", "off"))));
    for (TableChange change :
        List.of(
            new TableChange.Commit(table.name(), table.version(), "m", List.of()),
            new TableChange.BeginDrop(table.name(), table.version()))) {
      assertThat(MetadataMachine.decide(state, new TableCommand(change)))
          .asString()
          .contains("belongs to cluster " + table.clusterId());
    }
    accept(new TableCommand(new TableChange.Adopt(table.name(), table.version(), "m", List.of())));
    accept(new TableCommand(new TableChange.Commit(table.name(), state.version(), "n", List.of())));
  }
}
