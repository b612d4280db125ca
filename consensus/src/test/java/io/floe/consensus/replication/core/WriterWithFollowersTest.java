package io.floe.consensus.replication.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.replication.core.WriterEvent.Append;
import io.floe.consensus.replication.core.WriterEvent.DurableEnd;
import io.floe.consensus.replication.core.WriterEvent.FencedBy;
import io.floe.consensus.replication.core.WriterEvent.Lagging;
import io.floe.consensus.replication.core.WriterEvent.LeadershipAnswered;
import io.floe.consensus.replication.core.WriterEvent.LeadershipAsked;
import io.floe.consensus.replication.core.WriterEvent.MetadataAnswers;
import io.floe.consensus.replication.core.WriterEvent.NextOpened;
import io.floe.consensus.replication.core.WriterEvent.ReplicaRejoined;
import io.floe.consensus.replication.core.WriterEvent.Resign;
import io.floe.consensus.replication.core.WriterEvent.RollPending;
import io.floe.consensus.replication.core.WriterEvent.RollRequested;
import io.floe.consensus.replication.core.WriterEvent.Tick;
import io.floe.consensus.replication.message.ReplicationMessage.Fenced;
import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.WriterId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A writer on node 1 with followers on nodes 2 and 3, Qa 2.
class WriterWithFollowersTest {
  private static final SegmentId SEGMENT = new SegmentId(1);
  private static final long MILLIS = 1_000_000;

  private final RecordedEffects effects = new RecordedEffects();
  private final WriterCore writer =
      new WriterCore(segment(), new ProducerState(), WriterSettings.DEFAULT, WriterTrace.NONE);

  private static SegmentRecord segment() {
    List<ReplicaId> stores = new ArrayList<>();
    for (int node = 1; node <= 3; node++) {
      stores.add(new ReplicaId(new NodeId(node), new StoreIncarnation(node)));
    }
    return new SegmentRecord(
        SEGMENT,
        4,
        0,
        new WriterId(new NodeId(1), new ProcessIncarnation(1)),
        stores,
        2,
        new SegmentState.Open());
  }

  private List<String> step(WriterEvent event) {
    writer.step(event, effects);
    return effects.take();
  }

  private static DurableEnd durable(int replica, long end) {
    return new DurableEnd(SEGMENT, replica, end);
  }

  private void append(long token) {
    step(new Append(token, Batches.plain(10)));
  }

  @Test
  void whatAReplicaSaysInANewLifeReplacesItsEndButNotTheHighWatermark() {
    append(1);
    step(durable(1, 10));
    assertThat(step(durable(2, 10))).containsExactly("hw 10", "acked 1 at 0");
    assertThat(step(new ReplicaRejoined(SEGMENT, 1, 4, 0))).isEmpty();
    assertThat(writer.highWatermark()).isEqualTo(10);
    append(2);
    step(durable(2, 20));
    // Without what replica 1 said now, 20 is synced on one store only.
    assertThat(step(durable(1, 10))).isEmpty();
    assertThat(step(durable(0, 20))).containsExactly("hw 20", "acked 2 at 10");
    assertThatThrownBy(() -> step(new ReplicaRejoined(SEGMENT, 1, 21, 0)))
        .isInstanceOf(BrokenInvariant.class)
        .hasMessageContaining("I1");
  }

  @Test
  void stepsDownWhenAFollowerIsFenced() {
    append(1);
    assertThat(step(new FencedBy(SEGMENT, 1, 3))).containsExactly("unknown 1", "halt FENCED");
    assertThat(step(new Append(2, Batches.plain(1)))).containsExactly("refused 2 NOT_WRITER");
  }

  @Test
  void whoProposedReadsTheOutcomeWhenAFollowerKnowsTheSegmentAsSealed() {
    append(1);
    durableEverywhere(10);
    assertThat(step(new RollRequested("size"))).containsExactly("propose 10");
    assertThat(step(new FencedBy(SEGMENT, 1, Fenced.SEALED))).containsExactly("read outcome");
    assertThat(writer.state()).isEqualTo(WriterState.PROPOSED);
  }

  @Test
  void asksForOneReadOfTheOutcomeAtATime() {
    append(1);
    durableEverywhere(10);
    step(new RollRequested("size"));
    assertThat(step(new WriterEvent.RollUnknown())).containsExactly("read outcome");
    assertThat(step(new LeadershipAnswered(SEGMENT, 1, 1, Fenced.SEALED))).isEmpty();
    assertThat(step(new WriterEvent.RollPending())).containsExactly("propose 10");
    assertThat(step(new FencedBy(SEGMENT, 2, Fenced.SEALED))).containsExactly("read outcome");
    assertThat(step(new WriterEvent.RollUnknown())).isEmpty();
  }

  private void durableEverywhere(long end) {
    for (int replica = 0; replica < 3; replica++) {
      step(durable(replica, end));
    }
  }

  @Test
  void aRollWaitsAMomentForTheLastFollower() {
    step(new Tick(MILLIS));
    append(1);
    step(durable(0, 10));
    step(durable(1, 10));
    assertThat(step(new RollRequested("size"))).isEmpty();
    assertThat(step(new Tick(50 * MILLIS))).isEmpty();
    assertThat(step(durable(2, 10))).containsExactly("propose 10");
    assertThat(writer.finalReplicas()).hasSize(3);
  }

  @Test
  void aRollGoesOnWithoutAFollowerThatStaysBehind() {
    step(new Tick(MILLIS));
    append(1);
    step(durable(0, 10));
    step(durable(1, 10));
    step(new RollRequested("size"));
    assertThat(step(new Tick(102 * MILLIS))).containsExactly("propose 10");
    assertThat(writer.finalReplicas())
        .extracting(ReplicaId::node)
        .containsExactly(new NodeId(1), new NodeId(2));
  }

  @Test
  void aLaggardBringsARollThatDoesNotWaitForIt() {
    append(1);
    step(durable(0, 10));
    step(durable(1, 10));
    assertThat(step(new Lagging(SEGMENT, 2, true))).containsExactly("propose 10");
    assertThat(writer.laggards()).extracting(ReplicaId::node).containsExactly(new NodeId(3));
  }

  @Test
  void aLaggardBringsItsRollWhenTheMetadataIsBack() {
    append(1);
    step(durable(0, 10));
    step(durable(1, 10));
    step(new MetadataAnswers(false));
    assertThat(step(new Lagging(SEGMENT, 2, true))).isEmpty();
    assertThat(step(new MetadataAnswers(true))).containsExactly("propose 10");
  }

  @Test
  void proposesOnlyWhatTheQuorumHoldsNow() {
    append(1);
    step(durable(0, 10));
    step(durable(1, 10));
    step(new Lagging(SEGMENT, 2, false));
    // Committed, but one of the two has lost it since.
    step(new ReplicaRejoined(SEGMENT, 1, 0, 0));
    assertThat(step(new RollRequested("size"))).isEmpty();
    assertThat(step(new Tick(1_000 * MILLIS))).isEmpty();
    step(durable(1, 10));
    assertThat(step(new Tick(2_000 * MILLIS))).containsExactly("propose 10");
    step(durable(2, 10));
    assertThat(step(new RollPending())).containsExactly("propose 10");
    assertThat(writer.finalReplicas()).hasSize(3);
  }

  @Test
  void noRollIsBegunOrProposedWhileTheMetadataDoesNotAnswer() {
    step(new MetadataAnswers(false));
    assertThat(step(new RollRequested("size"))).isEmpty();
    assertThat(writer.state()).isEqualTo(WriterState.OPEN);
    step(new MetadataAnswers(true));
    append(1);
    step(new RollRequested("size"));
    assertThat(step(new Append(2, Batches.plain(1)))).isEmpty();
    assertThat(step(new MetadataAnswers(false))).containsExactly("refused 2 OVERLOADED");
    assertThat(writer.state()).isEqualTo(WriterState.OPEN);
    assertThat(step(new Append(3, Batches.plain(1)))).containsExactly("write 3 at 10 epoch 4");
    // What was proposed stays proposed.
    durableEverywhere(11);
    step(new MetadataAnswers(true));
    step(new RollRequested("size"));
    step(new MetadataAnswers(false));
    assertThat(writer.state()).isEqualTo(WriterState.PROPOSED);
  }

  // ---- tenure

  @Test
  void tenureHoldsWhenTheQuorumIsNotFencedAfterTheQuestion() {
    assertThat(step(new LeadershipAsked(7))).containsExactly("check tenure 1");
    assertThat(step(new LeadershipAnswered(SEGMENT, 1, 1, 0)))
        .containsExactly("tenure 7 held at 0");
  }

  @Test
  void anAnswerThatIsOlderThanTheQuestionDoesNotCount() {
    step(new LeadershipAsked(7));
    assertThat(step(new LeadershipAsked(8))).isEmpty();
    assertThat(step(new LeadershipAnswered(SEGMENT, 1, 1, 0)))
        .containsExactly("tenure 7 held at 0", "check tenure 2");
    assertThat(step(new LeadershipAnswered(SEGMENT, 2, 1, 0))).isEmpty();
    assertThat(step(new LeadershipAnswered(SEGMENT, 2, 2, 0)))
        .containsExactly("tenure 8 held at 0");
  }

  @Test
  void aFencedFollowerEndsTheTenure() {
    step(new LeadershipAsked(7));
    assertThat(step(new LeadershipAnswered(SEGMENT, 1, 1, 2)))
        .containsExactly("tenure 7 unknown", "halt FENCED");
    assertThat(step(new LeadershipAsked(8))).containsExactly("tenure 8 unknown");
  }

  @Test
  void nobodyIsToldOfATenureAfterAProposal() {
    append(1);
    durableEverywhere(10);
    step(new LeadershipAsked(7));
    step(new RollRequested("move"));
    // Another writer may be open by now, without any fence.
    assertThat(step(new LeadershipAnswered(SEGMENT, 1, 1, 0))).isEmpty();
    assertThat(step(new NextOpened(new SegmentId(2)))).containsExactly("check 7 handed over");
    assertThat(step(new LeadershipAsked(8))).containsExactly("check 8 handed over");
  }

  @Test
  void asksAgainAndGivesUp() {
    step(new Tick(MILLIS));
    step(new LeadershipAsked(7));
    assertThat(step(new Tick(100 * MILLIS))).isEmpty();
    assertThat(step(new Tick(300 * MILLIS))).containsExactly("check tenure 1");
    assertThat(step(new Tick(6_000 * MILLIS))).containsExactly("tenure 7 unknown");
  }

  // ---- quorum

  @Test
  void saysThatNothingIsCommittedAnyMore() {
    step(new Tick(MILLIS));
    append(1);
    assertThat(step(new Tick(1_000 * MILLIS))).isEmpty();
    assertThat(step(new Tick(2_100 * MILLIS))).containsExactly("stalled");
    durableEverywhere(10);
    append(2);
    assertThat(step(new Tick(3_000 * MILLIS))).isEmpty();
    assertThat(step(new Resign("no quorum"))).containsExactly("unknown 2", "halt NO_QUORUM");
  }

  /// Ticks once a second.
  private void pass(int fromSecond, int toSecond) {
    for (int second = fromSecond; second <= toSecond; second++) {
      step(new Tick(second * 1_000L * MILLIS));
    }
  }

  private List<Integer> idle() {
    return writer.idle().stream().map(replica -> replica.node().value()).toList();
  }

  @Test
  void whoTakesNothingForTenSecondsIsIdleAndWhoIsSlowIsNot() {
    pass(1, 1);
    append(1);
    append(2);
    step(durable(0, 20));
    pass(2, 9);
    step(durable(1, 10));
    pass(10, 10);
    assertThat(idle()).isEmpty();
    pass(11, 12);
    assertThat(idle()).containsExactly(3);
    step(durable(2, 10));
    assertThat(idle()).isEmpty();
  }

  @Test
  void aPauseOfTheWriterMakesNobodyIdle() {
    pass(1, 1);
    append(1);
    step(new Tick(60_000 * MILLIS));
    assertThat(idle()).isEmpty();
  }

  /// A follower came back without what it had acked, and takes nothing.
  @Test
  void saysThatARollGetsNowhereThoughNobodyWaitsForAnAnswer() {
    pass(1, 1);
    append(1);
    step(durable(0, 10));
    step(durable(1, 10));
    step(new ReplicaRejoined(SEGMENT, 1, 0, 0));
    pass(2, 9);
    step(new RollRequested("size"));
    assertThat(step(new Tick(10_000 * MILLIS))).isEmpty();
    assertThat(step(new Tick(11_000 * MILLIS))).containsExactly("stalled");
    assertThat(idle()).containsExactly(2, 3);
  }
}
