package io.floe.consensus.replication.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataCommand.SealAndOpenItem;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.batch.ChainDigest;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.WriterId;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class StartupRecoveryTest {
  private static final NodeId NODE = new NodeId(1);
  private static final ReplicaId REPLICA = new ReplicaId(NODE, new StoreIncarnation(1));
  private static final StartupRecovery.Offsets NOTHING = new StartupRecovery.Offsets(0, 0);

  private final TopicId topic = new TopicId(UUID.randomUUID());
  private MetadataState state = MetadataState.EMPTY;

  StartupRecoveryTest() {
    apply(new MetadataCommand.FoundCluster("c"));
    live(1);
    apply(new MetadataCommand.CreateTopic(topic, "t", 2, 3, new TreeMap<>()));
  }

  private void apply(MetadataCommand command) {
    assertThat(MetadataMachine.decide(state, command))
        .isInstanceOfSatisfying(
            Decision.Accepted.class,
            accepted ->
                accepted.events().forEach(event -> state = MetadataMachine.apply(state, event)));
  }

  private static WriterId writer(long life) {
    return new WriterId(NODE, new ProcessIncarnation(life));
  }

  private void live(long life) {
    apply(
        new MetadataCommand.RegisterNode(
            new NodeRecord(
                NODE, REPLICA.incarnation(), new ProcessIncarnation(life), "localhost", 1, null)));
  }

  private void roll(int partition, long segment, long end) {
    apply(
        new MetadataCommand.SealAndOpen(
            List.of(
                new SealAndOpenItem(
                    id(partition),
                    new SegmentId(segment),
                    0,
                    end,
                    0,
                    false,
                    List.of(REPLICA),
                    true,
                    writer(1),
                    List.of(REPLICA),
                    1))));
  }

  private PartitionId id(int index) {
    return new PartitionId(topic, index);
  }

  private static StartupRecovery.Recovered found(
      long segment, long end, StartupRecovery.Offsets inDoubt, StartupRecovery.Offsets... bad) {
    return new StartupRecovery.Recovered(
        new SegmentId(segment), end, segment * 100, inDoubt, List.of(bad));
  }

  private StartupRecovery plan(List<StartupRecovery.Recovered> recovered, long... held) {
    return StartupRecovery.plan(
        state,
        writer(2),
        REPLICA,
        recovered,
        java.util.Arrays.stream(held).mapToObj(SegmentId::new).toList());
  }

  @Test
  void sealsWhatAnEarlierLifeLeftOpenAtTheRecoveredEnd() {
    live(2);
    StartupRecovery plan = plan(List.of(found(1, 7, NOTHING)), 1);
    assertThat(plan.toSeal()).hasSize(2);
    SealAndOpenItem first = plan.toSeal().get(0);
    assertThat(first.segment()).isEqualTo(new SegmentId(1));
    assertThat(first.endOffset()).isEqualTo(7);
    assertThat(first.digest()).isEqualTo(100);
    assertThat(first.keepEpoch()).isFalse();
    assertThat(first.damaged()).isFalse();
    assertThat(first.writer()).isEqualTo(writer(2));
    SealAndOpenItem second = plan.toSeal().get(1);
    assertThat(second.endOffset()).as("never written to").isZero();
    assertThat(second.digest()).isEqualTo(ChainDigest.start(2));
    assertThat(plan.toFinish()).hasSize(1);
    assertThat(plan.toFinish().get(0).endOffset()).isEqualTo(7);
    assertThat(plan.toDelete()).isEmpty();
    assertThat(plan.troubles()).isEmpty();
    apply(new MetadataCommand.SealAndOpen(plan.toSeal()));
    assertThat(Objects.requireNonNull(state.partition(id(0))).last().epoch()).isGreaterThan(2);
  }

  @Test
  void leavesTheSegmentsOfThisLifeAlone() {
    StartupRecovery plan = StartupRecovery.plan(state, writer(1), REPLICA, List.of(), List.of());
    assertThat(plan.toSeal()).isEmpty();
  }

  @Test
  void finishesWhatIsSealedInTheMetadataOnly() {
    roll(0, 1, 5);
    live(2);
    StartupRecovery plan = plan(List.of(found(1, 5, NOTHING)), 1);
    assertThat(plan.toFinish()).hasSize(1);
    assertThat(plan.toFinish().get(0).endOffset()).isEqualTo(5);
    assertThat(plan.toFinish().get(0).index()).isZero();
    assertThat(plan.toSeal())
        .extracting(SealAndOpenItem::segment)
        .containsExactly(new SegmentId(3), new SegmentId(2));
  }

  @Test
  void cutsAtTheAgreedEndWhatWasWrittenBeyondIt() {
    roll(0, 1, 5);
    live(2);
    StartupRecovery plan = plan(List.of(found(1, 9, NOTHING)), 1);
    assertThat(plan.toFinish().get(0).endOffset()).isEqualTo(5);
  }

  @Test
  void reportsASealedSegmentThatIsShortOrMissing() {
    roll(0, 1, 5);
    live(2);
    StartupRecovery isShort = plan(List.of(found(1, 3, new StartupRecovery.Offsets(3, 5))), 1);
    assertThat(isShort.toFinish()).isEmpty();
    assertThat(isShort.troubles()).hasSize(1);
    assertThat(isShort.troubles().get(0)).contains("sealed at offset 5").contains("only to 3");
    StartupRecovery isMissing = plan(List.of());
    assertThat(isMissing.troubles()).hasSize(1);
    assertThat(isMissing.troubles().get(0)).contains("not in the store");
    assertThat(plan(List.of(), 1).troubles()).as("with its footer").isEmpty();
  }

  @Test
  void sealsDamageIntoTheChainAndReportsIt() {
    live(2);
    StartupRecovery plan =
        plan(List.of(found(1, 9, NOTHING, new StartupRecovery.Offsets(3, 5))), 1);
    assertThat(plan.toSeal().get(0).damaged()).isTrue();
    assertThat(plan.toSeal().get(0).endOffset()).isEqualTo(9);
    assertThat(plan.troubles()).hasSize(1);
    assertThat(plan.troubles().get(0)).contains("offsets 3 to 4 are damaged");
  }

  @Test
  void countsWhatIsInDoubtAsShortAndReportsIt() {
    live(2);
    StartupRecovery plan = plan(List.of(found(1, 7, new StartupRecovery.Offsets(7, 9))), 1);
    assertThat(plan.toSeal().get(0).endOffset()).isEqualTo(7);
    assertThat(plan.toSeal().get(0).damaged()).isFalse();
    assertThat(plan.troubles()).hasSize(1);
    assertThat(plan.troubles().get(0)).contains("from offset 7 on");
  }

  @Test
  void deletesWhatNoPartitionListsUnlessItIsNewerThanTheMetadata() {
    roll(0, 1, 0); // empty: leaves the chain
    live(2);
    StartupRecovery plan = plan(List.of(), 1, 2, 3, 4, 5);
    assertThat(plan.toDelete()).containsExactly(new SegmentId(1));
    assertThat(plan.unheardOf()).containsExactly(new SegmentId(4), new SegmentId(5));
  }

  private static final ReplicaId OTHER = new ReplicaId(new NodeId(2), new StoreIncarnation(2));
  private static final ReplicaId THIRD = new ReplicaId(new NodeId(3), new StoreIncarnation(3));

  /// Nodes 2 and 3 join, and partition 0 rolls to a segment (3) on all three, of this or another
  /// writer.
  private void onThree(NodeId writer) {
    register(OTHER, 1);
    register(THIRD, 1);
    seal(1, 5, 0, List.of(REPLICA), new WriterId(writer, new ProcessIncarnation(1)));
  }

  private void register(ReplicaId replica, long life) {
    apply(
        MetadataCommand.RegisterNode.over(
            state.node(replica.node()),
            new NodeRecord(
                replica.node(),
                replica.incarnation(),
                new ProcessIncarnation(life),
                "localhost",
                1,
                null)));
  }

  private void seal(
      long segment, long end, long attempt, List<ReplicaId> finals, WriterId nextWriter) {
    apply(
        new MetadataCommand.SealAndOpen(
            List.of(
                new SealAndOpenItem(
                    id(0),
                    new SegmentId(segment),
                    attempt,
                    end,
                    0,
                    false,
                    finals,
                    false,
                    nextWriter,
                    List.of(
                        nextWriter.node().equals(NODE) ? REPLICA : OTHER,
                        nextWriter.node().equals(NODE) ? OTHER : REPLICA,
                        THIRD),
                    2))));
  }

  @Test
  void leavesItsFormerSegmentToASealOnFailureWhenOthersHoldItToo() {
    onThree(NODE);
    live(2);
    StartupRecovery plan = plan(List.of(found(3, 9, NOTHING)), 1, 3);
    assertThat(plan.toSeal())
        .extracting(SealAndOpenItem::segment)
        .containsExactly(new SegmentId(2));
    assertThat(plan.toDelete()).isEmpty();
    assertThat(plan.troubles()).isEmpty();
  }

  @Test
  void leavesCopiesOfOthersSegmentsAsTheyAre() {
    onThree(OTHER.node());
    live(2);
    StartupRecovery open = plan(List.of(found(3, 9, NOTHING)), 3);
    assertThat(open.toDelete()).isEmpty();
    assertThat(open.toFinish()).isEmpty();
    apply(new MetadataCommand.BeginSeal(id(0), new SegmentId(3), OTHER.node()));
    assertThat(plan(List.of(found(3, 9, NOTHING)), 3).toDelete()).as("SEALING").isEmpty();
  }

  @Test
  void keepsWhatASealerCopiedHereBeforeItIsSealed() {
    register(OTHER, 1);
    live(2);
    // Segment 2 is of node 1 alone; this time node 2 starts and holds it.
    StartupRecovery plan =
        StartupRecovery.plan(
            state,
            new WriterId(OTHER.node(), new ProcessIncarnation(1)),
            OTHER,
            List.of(found(2, 4, NOTHING)),
            List.of(new SegmentId(2)));
    assertThat(plan.toDelete()).isEmpty();
    assertThat(plan.toSeal()).isEmpty();
  }

  @Test
  void pullsWhatIsMissingOfAFinalCopyFromTheOthers() {
    onThree(NODE);
    seal(3, 20, 0, List.of(REPLICA, OTHER), writer(1));
    live(2);
    StartupRecovery isShort =
        plan(List.of(found(3, 12, NOTHING, new StartupRecovery.Offsets(6, 8))), 1, 3);
    assertThat(isShort.toComplete()).hasSize(1);
    StartupRecovery.Complete complete = isShort.toComplete().get(0);
    assertThat(complete.missing())
        .containsExactly(new StartupRecovery.Offsets(6, 8), new StartupRecovery.Offsets(12, 20));
    assertThat(complete.sources()).containsExactly(OTHER);
    assertThat(isShort.toFinish()).extracting(StartupRecovery.Finish::segment).isEmpty();
    assertThat(isShort.troubles()).isEmpty();
    assertThat(plan(List.of(), 1).toComplete().get(0).missing())
        .as("no file at all")
        .containsExactly(new StartupRecovery.Offsets(5, 20));
    assertThat(plan(List.of(), 1, 3).toComplete()).as("with its footer").isEmpty();
    StartupRecovery whole = plan(List.of(found(3, 25, NOTHING)), 1, 3);
    assertThat(whole.toFinish()).hasSize(1);
    assertThat(whole.toFinish().get(0).endOffset()).isEqualTo(20);
  }

  @Test
  void deletesACopyThatTheSealLeftOutUnlessItIsWholeAndOthersAreWanted() {
    onThree(OTHER.node());
    seal(3, 20, 0, List.of(OTHER, THIRD), new WriterId(OTHER.node(), new ProcessIncarnation(1)));
    live(2);
    assertThat(plan(List.of(found(3, 12, NOTHING)), 1, 3).toDelete())
        .as("short")
        .containsExactly(new SegmentId(3));
    assertThat(
            plan(List.of(found(3, 20, NOTHING, new StartupRecovery.Offsets(7, 9))), 1, 3)
                .toDelete())
        .as("damaged")
        .containsExactly(new SegmentId(3));
    assertThat(plan(List.of(found(3, 20, NOTHING)), 1, 3).toDelete()).as("whole").isEmpty();
    assertThat(plan(List.of(), 1, 3).toDelete()).as("with its footer").isEmpty();
  }

  @Test
  void deletesAWholeCopyTooWhenEnoughOthersAreListed() {
    onThree(OTHER.node());
    ReplicaId fourth = new ReplicaId(new NodeId(4), new StoreIncarnation(4));
    register(fourth, 1);
    seal(
        3,
        20,
        0,
        List.of(OTHER, THIRD, fourth),
        new WriterId(OTHER.node(), new ProcessIncarnation(1)));
    live(2);
    assertThat(plan(List.of(), 1, 3).toDelete()).containsExactly(new SegmentId(3));
  }

  @Test
  void sealsItsOnlyCopyAtTheAttemptThatSomebodyBegan() {
    apply(new MetadataCommand.BeginSeal(id(0), new SegmentId(1), NODE));
    live(2);
    StartupRecovery plan = plan(List.of(found(1, 7, NOTHING)), 1);
    assertThat(plan.toSeal().get(0).attempt()).isEqualTo(1);
    apply(new MetadataCommand.SealAndOpen(plan.toSeal()));
  }

  @Test
  void wipedStoreWithTheSameProcessNumberDoesNotTakeTheSegmentForItsOwn() {
    ReplicaId wiped = new ReplicaId(NODE, new StoreIncarnation(77));
    register(wiped, 1);
    StartupRecovery plan = StartupRecovery.plan(state, writer(1), wiped, List.of(), List.of());
    assertThat(plan.toSeal()).isEmpty();
    assertThat(plan.troubles()).hasSize(2);
    assertThat(plan.troubles().get(0)).contains("another store of this node");
  }
}
