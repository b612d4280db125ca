package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.MetadataFixture.node;
import static io.floe.consensus.metadata.core.MetadataFixture.topicId;
import static io.floe.model.metadata.CompactionState.NO_TOMBSTONE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.metadata.core.MetadataCommand.AdvanceCleanOffset;
import io.floe.consensus.metadata.core.MetadataCommand.BeginRewrite;
import io.floe.consensus.metadata.core.MetadataCommand.CancelRewrite;
import io.floe.consensus.metadata.core.MetadataCommand.CleanStep;
import io.floe.consensus.metadata.core.MetadataCommand.CommitRewrite;
import io.floe.consensus.metadata.core.MetadataCommand.ConfigChange;
import io.floe.consensus.metadata.core.MetadataEvent.RewriteBegun;
import io.floe.consensus.metadata.core.MetadataEvent.RewriteCancelled;
import io.floe.consensus.metadata.core.MetadataEvent.RewriteCommitted;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.metadata.CompactionState;
import io.floe.model.metadata.CompactionState.Mark;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.PendingRewrite;
import io.floe.model.metadata.RecordAges;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CompactionCommandsTest {
  private static final PartitionId PARTITION = new PartitionId(topicId(1), 0);
  private static final RecordAges AGES = new RecordAges(5, 7);

  private final MetadataFixture cluster = MetadataFixture.ofNodes(3);

  /// Segments 1 to 4 have ten offsets each, and segment 5 is open.
  @BeforeEach
  void createTopic() {
    cluster.createTopic(1, "t", 1, 3, new TreeMap<>(Map.of("cleanup.policy", "compact")));
    for (int end = 10; end <= 40; end += 10) {
      cluster.accept(cluster.seal(cluster.roll(PARTITION, end)));
    }
    cluster.accept(
        MetadataCommand.RaiseFeatureLevel.supportedByAll(cluster.state, FeatureLevel.COMPACTION));
  }

  private PartitionRecord partition() {
    return cluster.partition(PARTITION);
  }

  private CompactionState compaction() {
    return partition().compaction();
  }

  private long version() {
    return cluster.topic("t").version();
  }

  private static List<ReplicaId> stores(int... ids) {
    List<ReplicaId> stores = new ArrayList<>();
    for (int id : ids) {
      stores.add(node(id, 100 + id, 1).replica());
    }
    return stores;
  }

  private BeginRewrite begin(
      long first, long last, List<ReplicaId> targets, @Nullable SegmentId supersedes) {
    return new BeginRewrite(
        PARTITION,
        version(),
        compaction().generation(),
        new SegmentId(first),
        new SegmentId(last),
        node(0, 100, 1).writer(),
        targets,
        supersedes);
  }

  private BeginRewrite begin(long first, long last) {
    return begin(first, last, stores(0, 1, 2), null);
  }

  private PendingRewrite pending(long first, long last) {
    return ((RewriteBegun) cluster.accept(begin(first, last)).getFirst()).rewrite();
  }

  private CommitRewrite commit(PendingRewrite rewrite, int... holders) {
    return new CommitRewrite(
        PARTITION,
        version(),
        rewrite.output(),
        77,
        stores(holders),
        AGES,
        new CleanStep(1_000, NO_TOMBSTONE, null));
  }

  private AdvanceCleanOffset advance(long offset, long timeMillis, long firstTombstone) {
    return new AdvanceCleanOffset(
        PARTITION,
        version(),
        compaction().generation(),
        offset,
        new CleanStep(timeMillis, firstTombstone, null));
  }

  private static MetadataCommand alter(String name, String value) {
    return new MetadataCommand.AlterTopicConfigs(
        topicId(1), -1, List.of(new ConfigChange(name, value)));
  }

  private static MetadataCommand trim(long logStart) {
    return new MetadataCommand.TrimPartitions(
        List.of(new MetadataCommand.TrimItem(PARTITION, -1, logStart, null)));
  }

  private void assertRefused(MetadataCommand command, String message) {
    assertThat(cluster.refuse(command).message()).contains(message);
  }

  private void assertCancels(MetadataCommand command, PendingRewrite rewrite) {
    CommitRewrite commit = commit(rewrite, 0, 1, 2);
    assertThat(cluster.accept(command))
        .hasSize(2)
        .first()
        .isEqualTo(new RewriteCancelled(PARTITION, rewrite));
    cluster.refuse(commit);
  }

  @Test
  void aCommitSwapsTheOutputInForItsInputs() {
    PendingRewrite rewrite = pending(2, 3);
    SegmentRecord first = partition().chain().get(1);
    cluster.accept(commit(rewrite, 0, 2));

    assertThat(partition().chain())
        .extracting(each -> each.id().value())
        .containsExactly(1L, 6L, 4L, 5L);
    assertThat(partition().chain().get(1))
        .isEqualTo(
            new SegmentRecord(
                rewrite.output(),
                first.epoch(),
                10,
                rewrite.owner(),
                stores(0, 1, 2),
                2,
                new SegmentState.Sealed(30, 77, stores(0, 2), false),
                AGES));
    assertThat(compaction())
        .isEqualTo(new CompactionState(1, 30, NO_TOMBSTONE, List.of(), null, null));
    assertThat(Stream.of(1, 6, 4, 5, 2).map(id -> partition().indexOf(new SegmentId(id))))
        .containsExactly(0, 1, 2, 3, -1);
    assertThat(cluster.state.segmentCount()).isEqualTo(4);
    assertThat(cluster.state.load(new NodeId(1)).sealedCopies()).isEqualTo(2);
    assertRefused(commit(rewrite, 0, 2), "no rewrite into segment 6 is pending");
    assertThat(cluster.accept(new CancelRewrite(PARTITION, rewrite.output()))).isEmpty();
  }

  @Test
  void repairsRollsAndTrimsKeepWhatCompactionRecorded() {
    cluster.accept(commit(pending(2, 3), 0, 2));
    CompactionState before = compaction();
    cluster.accept(
        new MetadataCommand.ReplaceReplica(
            PARTITION,
            new SegmentId(6),
            30,
            77,
            stores(0, 2),
            null,
            stores(1).getFirst(),
            new MetadataCommand.ReplaceReplica.Offer(new ProcessIncarnation(1), 0)));
    cluster.accept(cluster.seal(cluster.roll(PARTITION, 50)));
    cluster.accept(trim(10));

    assertThat(partition().chain().getFirst().rewritten()).isEqualTo(AGES);
    assertThat(compaction()).isEqualTo(before);
  }

  @Test
  void needsTheFeatureLevelACompactedTopicAndItsVersion() {
    BeginRewrite begin = begin(1, 1);
    assertThat(MetadataFixture.ofNodes(3).refuse(begin).message()).contains("feature level 5");
    cluster.accept(alter("delete.retention.ms", "5"));
    assertRefused(begin, "is at version");
    cluster.accept(alter("cleanup.policy", "delete"));
    assertRefused(begin(1, 1), "is not compacted");
    assertRefused(advance(10, 0, NO_TOMBSTONE), "is not compacted");
  }

  @Test
  void refusesAStepOfAnotherGeneration() {
    BeginRewrite begin = begin(3, 3);
    AdvanceCleanOffset advance = advance(40, 0, NO_TOMBSTONE);
    cluster.accept(commit(pending(1, 1), 0, 1));
    assertRefused(begin, "generation 1, not 0");
    assertRefused(advance, "generation 1, not 0");
  }

  @Test
  void onlyARewriteThatNamesThePendingOneSupersedesIt() {
    PendingRewrite rewrite = pending(1, 2);
    assertRefused(begin(1, 2), "is pending");
    assertRefused(advance(10, 0, NO_TOMBSTONE), "is pending");
    assertThat(cluster.accept(new CancelRewrite(PARTITION, new SegmentId(99)))).isEmpty();
    assertCancels(begin(1, 3, stores(0, 1), rewrite.output()), rewrite);
  }

  @Test
  void refusesInputsThatAreOpenDamagedOrApart() {
    assertRefused(begin(4, 5), "segment 5 is not sealed");
    assertRefused(begin(3, 2), "has no segments 3 to 2");
    cluster.accept(giveUp(2));
    assertRefused(begin(1, 3), "gap before segment 3");
    SegmentRecord open = partition().last();
    cluster.accept(
        cluster.seal(
            new MetadataCommand.SealAndOpenItem(
                PARTITION,
                open.id(),
                0,
                50,
                9,
                true,
                open.replicas(),
                true,
                open.writer(),
                open.replicas(),
                2)));
    assertRefused(begin(4, 5), "segment 5 is damaged");
  }

  private static MetadataCommand giveUp(long segment) {
    return new MetadataCommand.GiveUpSegments(
        PARTITION, new SegmentId(segment), new SegmentId(segment), stores(0, 1, 2), "burnt");
  }

  @Test
  void refusesTargetsThatCannotFormAQuorumWithTheOwner() {
    assertRefused(begin(1, 1, stores(0), null), "has 1 targets, not 2");
    for (List<ReplicaId> targets : List.of(stores(1, 2), stores(0, 0), stores(0, 7))) {
      assertRefused(begin(1, 1, targets, null), "not distinct registered stores");
    }
    cluster.accept(new MetadataCommand.RegisterNode(node(0, 100, 2)));
    assertRefused(begin(1, 1), "owner");
  }

  @Test
  void aWipedHolderDoesNotCount() {
    PendingRewrite rewrite = pending(1, 2);
    cluster.accept(MetadataCommand.RegisterNode.over(node(1, 101, 1), node(1, 555, 1)));
    assertRefused(commit(rewrite, 0, 1), "1 registered holders, fewer than 2");
    assertRefused(commit(rewrite, 0, 0), "1 registered holders, fewer than 2");
    assertRefused(commit(rewrite, 0, 7), "not among the targets");
    cluster.accept(commit(rewrite, 0, 1, 2));
    assertThat(partition().chain().getFirst().holders()).isEqualTo(stores(0, 2));
  }

  @Test
  void anOutputWithoutAMajorityDoesNotReplaceBetterReplicatedInputs() {
    PendingRewrite rewrite = pending(1, 2);
    cluster.accept(new MetadataCommand.SetDraining(new NodeId(1), true));
    cluster.accept(new MetadataCommand.SetDraining(new NodeId(2), true));
    assertThat(cluster.topic("t").ackQuorum(cluster.state.takerCount())).isOne();
    assertRefused(commit(rewrite, 0), "fewer than 2");

    cluster.accept(MetadataCommand.RegisterNode.over(node(1, 101, 1), node(1, 555, 1)));
    cluster.accept(MetadataCommand.RegisterNode.over(node(2, 102, 1), node(2, 556, 1)));
    cluster.accept(commit(rewrite, 0));
  }

  @Test
  void aTrimThatTakesAnInputCancelsTheRewriteInTheSameEntry() {
    PendingRewrite rewrite = pending(2, 3);
    assertThat(cluster.accept(trim(15))).hasSize(1);
    assertThat(compaction().pending()).isEqualTo(rewrite);
    assertCancels(trim(20), rewrite);
  }

  @Test
  void aGiveUpThatTakesAnInputCancelsTheRewriteInTheSameEntry() {
    assertCancels(giveUp(2), pending(1, 3));
  }

  @Test
  void aChangeOrTheDeletionOfTheTopicCancelsTheRewrite() {
    assertCancels(new MetadataCommand.CreatePartitions(topicId(1), 1, 2), pending(1, 2));
    assertCancels(alter("cleanup.policy", "delete"), pending(1, 2));
    cluster.accept(alter("cleanup.policy", "compact"));
    assertCancels(new MetadataCommand.DeleteTopic(topicId(1)), pending(1, 2));
  }

  @Test
  void theOwnersRestartOrATargetsRemovalCancelsTheRewrite() {
    cluster.accept(new MetadataCommand.RegisterNode(node(3, 103, 1)));
    cluster.accept(begin(1, 2, stores(0, 1, 2, 3), null));
    assertCancels(
        new MetadataCommand.UnregisterNode(new NodeId(3)),
        Objects.requireNonNull(compaction().pending()));

    PendingRewrite rewrite = pending(1, 2);
    assertThat(cluster.accept(new MetadataCommand.RegisterNode(node(1, 101, 2)))).hasSize(1);
    assertCancels(MetadataCommand.RegisterNode.over(node(0, 100, 1), node(0, 555, 1)), rewrite);
  }

  @Test
  void marksCoverOnlyTombstonesAndTheirTimesNeverFall() {
    cluster.accept(advance(10, 100, NO_TOMBSTONE));
    assertThat(compaction().marks()).isEmpty();
    cluster.accept(advance(20, 200, 15));
    cluster.accept(advance(30, 300, 15));
    cluster.accept(advance(40, 250, 15));
    assertThat(compaction().marks()).containsExactly(new Mark(20, 200), new Mark(40, 300));

    // The next pass removes the tombstone, and knows nothing yet of later ones.
    cluster.accept(advance(20, 900, NO_TOMBSTONE));
    assertThat(compaction())
        .isEqualTo(new CompactionState(5, 40, 20, List.of(new Mark(40, 300)), null, null));
    cluster.accept(advance(40, 900, NO_TOMBSTONE));
    assertThat(compaction().firstTombstone()).isEqualTo(NO_TOMBSTONE);
    assertThat(compaction().marks()).isEmpty();

    assertRefused(advance(41, 0, NO_TOMBSTONE), "clean offset 41 is not 0 to 40");
    assertRefused(advance(20, 0, 20), "tombstone at offset 20");
  }

  @Test
  void thinnedMarksDelayATombstoneByAFractionOfItsRetentionAndNeverHastenIt() {
    long retention = 100;
    cluster.accept(cluster.seal(cluster.roll(PARTITION, 500)));
    // Each millisecond a pass cleans one more offset, and removes the expired tombstones.
    for (long now = 1; now <= 500; now++) {
      long expiredBelow = compaction().tombstonesExpiredBelow(now, retention);
      assertThat(expiredBelow).isLessThanOrEqualTo(Math.max(0, now - retention));
      long first = Math.max(expiredBelow, now == 1 ? 0 : compaction().firstTombstone());
      assertThat(now - first).isLessThan(retention * 5 / 4);
      cluster.accept(advance(now, now, first));
    }
  }

  @Test
  void theLagsAreComparedOnlyFromThisLevelOn() {
    var lags = new TreeMap<>(Map.of("min.compaction.lag.ms", "10", "max.compaction.lag.ms", "9"));
    var create = new MetadataCommand.CreateTopic(topicId(2), "lags", 1, 1, lags);
    assertRefused(create, "max.compaction.lag.ms=9 is less than min.compaction.lag.ms=10");
    cluster.accept(alter("min.compaction.lag.ms", "10"));
    cluster.accept(alter("max.compaction.lag.ms", "10"));
    assertRefused(alter("max.compaction.lag.ms", "9"), "is less than");

    MetadataFixture earlier = MetadataFixture.ofNodes(1);
    earlier.accept(
        MetadataCommand.RaiseFeatureLevel.supportedByAll(earlier.state, FeatureLevel.TRANSACTIONS));
    earlier.accept(create);
  }

  @Test
  void theInvariantsRejectAnOutputThatIsTooShortOrHasTooFewHolders() {
    PendingRewrite rewrite = pending(2, 3);
    MetadataState before = cluster.state;
    SegmentRecord good =
        ((RewriteCommitted) cluster.accept(commit(rewrite, 0, 1)).getLast()).output();
    for (SegmentState bad :
        List.of(
            new SegmentState.Sealed(29, 77, stores(0, 1), false),
            new SegmentState.Sealed(30, 77, stores(0), false))) {
      var event = new RewriteCommitted(PARTITION, good.withState(bad), List.of());
      assertThatThrownBy(() -> MetadataMachine.apply(before, event))
          .isInstanceOf(BrokenInvariant.class)
          .hasMessageContaining("I28");
      PartitionRecord was = Objects.requireNonNull(before.partition(PARTITION));
      PartitionRecord is = partition().withChain(partition().chain().with(1, good.withState(bad)));
      assertThatThrownBy(() -> CompactionInvariants.checkStep(before, was, is, true))
          .hasMessageContaining("I28");
    }
  }
}
