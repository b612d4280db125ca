package io.floe.consensus.replication.core.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.Refusal;
import io.floe.consensus.replication.core.WriterEvent;
import io.floe.consensus.replication.core.WriterState;
import io.floe.consensus.replication.core.lifecycle.AppendQueue.Space;
import io.floe.model.NodeId;
import io.floe.model.metadata.ReplicaId;
import java.util.List;
import org.junit.jupiter.api.Test;

class RollCoordinatorTest {
  private static final long SECOND = WriterRig.SECOND;

  private final WriterRig rig = new WriterRig(3, 3);

  private MetadataCommand.SealAndOpen propose() {
    rig.append(1, 2, 3);
    rig.syncAllReplicas();
    return rig.proposals.getFirst();
  }

  @Test
  void rollsAtTheSizeLimitAndReportsTheSuccessorOnce() {
    List<MetadataEvent> applied = rig.apply(propose());
    rig.rolls.checkOutcome();
    rig.rolls.proposalAnswered(applied, null);
    assertThat(rig.successors).containsExactly(rig.lastSegment());
    assertThat(rig.lastSegment().baseOffset()).isEqualTo(3);
    assertThat(rig.rolls.wasFilled()).isTrue();
  }

  @Test
  void announcesTheNextWriterOfARotatedTopic() {
    WriterRig rotated =
        new WriterRig(
            3,
            3,
            new PartitionSettings(1_000, WriterRig.AGE.toMillis(), 1, true, false, false, false));
    rotated.append(1);
    rotated.syncAllReplicas();
    NodeId next = new NodeId((rotated.self().value() + 1) % 3);
    assertThat(rotated.announced).isEqualTo(next);
    assertThat(rotated.proposals.getFirst().items().getFirst().writer().node()).isEqualTo(next);
    assertThat(rotated.rolls.wasFilled()).isFalse();
  }

  @Test
  void handsOverToAPreferredLeaderThatHasCaughtUp() {
    NodeId preferred = rig.preferLastReplica();
    assertThat(propose().items().getFirst().writer().node()).isEqualTo(preferred);
    assertThat(rig.announced).isEqualTo(preferred);
    assertThat(rig.deprioritized).isEmpty();
  }

  @Test
  void deprioritizesAPreferredLeaderThatMissesTheRoll() {
    NodeId preferred = rig.preferLastReplica();
    rig.append(1, 2, 3);
    for (int replica = 0; replica < 2; replica++) {
      rig.step(new WriterEvent.DurableEnd(rig.core.segment().id(), replica, 3));
    }
    // The first tick starts the grace period for the last replica, and the second ends it.
    rig.tickAfter(SECOND);
    rig.tickAfter(SECOND);
    assertThat(rig.proposals.getFirst().items().getFirst().writer().node()).isNotEqualTo(preferred);
    assertThat(rig.deprioritized).containsExactly(preferred);
  }

  @Test
  void waitsASecondForAFollowerThatDownloadsItsBatches() {
    rig.rolls.settingsChanged(
        new PartitionSettings(1_000, WriterRig.AGE.toMillis(), 3, false, false, false, true), 0);
    rig.append(1, 2, 3);
    for (int replica = 0; replica < 2; replica++) {
      rig.step(new WriterEvent.DurableEnd(rig.core.segment().id(), replica, 3));
    }

    rig.tickAfter(1);
    rig.tickAfter(SECOND / 2);
    assertThat(rig.proposals).isEmpty();
    rig.tickAfter(SECOND);
    assertThat(rig.proposals).hasSize(1);
  }

  @Test
  void backsOffWhileTheSuccessorHasNoPlace() {
    List<NodeId> all = List.copyOf(rig.live);
    rig.live.retainAll(List.of(rig.self()));
    rig.append(1, 2, 3);
    rig.live.addAll(all);
    rig.tickAfter(SECOND - 1);
    assertThat(rig.core.state()).isEqualTo(WriterState.OPEN);
    rig.tickAfter(1);
    assertThat(rig.core.state()).isEqualTo(WriterState.DRAINING);
  }

  @Test
  void countsTheAgeFromTheFirstRecordAndRetriesDuringAnOutage() {
    rig.tickAfter(5 * SECOND);
    rig.append(1);
    assertThat(rig.ageTimerNanos).isEqualTo(60 * SECOND);
    rig.rolls.settingsChanged(new PartitionSettings(300, 10_000), 7 * SECOND);
    assertThat(rig.ageTimerNanos).isEqualTo(8 * SECOND);
    rig.isMetadataAnswering = false;
    rig.rolls.ageTimerExpired(15 * SECOND);
    assertThat(rig.core.state()).isEqualTo(WriterState.OPEN);
    assertThat(rig.ageTimerNanos).isEqualTo(SECOND);
    rig.isMetadataAnswering = true;
    rig.rolls.ageTimerExpired(16 * SECOND);
    assertThat(rig.core.state()).isEqualTo(WriterState.DRAINING);
  }

  @Test
  void ignoresARequestedRollDuringAnOutage() {
    WriterRig single = new WriterRig(1, 1);
    single.isMetadataAnswering = false;
    single.rolls.rollRequested("balance", null, null);
    single.append(1);
    assertThat(single.proposals).isEmpty();
    assertThat(single.written).containsExactly(1L);
  }

  @Test
  void rollsBeforeTheFirstTickAfterAnOutage() {
    rig.isMetadataAnswering = false;
    rig.tickAfter(1);
    rig.isMetadataAnswering = true;
    rig.append(1, 2, 3);
    assertThat(rig.core.state()).isEqualTo(WriterState.DRAINING);
  }

  @Test
  void repeatsACancelledRollForAReplicaInDoubt() {
    rig.isSyncedLater = true;
    rig.append(1);
    for (int incarnation = 1; incarnation <= 2; incarnation++) {
      rig.rolls.followerReported(new WriterEvent.ReplicaRejoined(rig.core.segment().id(), 1, 1, 0));
    }
    rig.tickAfter(1);
    assertThat(rig.core.state()).isEqualTo(WriterState.DRAINING);
    rig.isMetadataAnswering = false;
    rig.tickAfter(1);
    assertThat(rig.core.state()).isEqualTo(WriterState.OPEN);
    rig.isMetadataAnswering = true;
    rig.tickAfter(1);
    rig.syncAllReplicas();
    assertThat(rig.proposals).as("before the local sync").isEmpty();
    rig.rolls.segmentSynced();
    assertThat(rig.proposals).hasSize(1);
  }

  private void rejoin(long endOffset, long doubtEnd) {
    rig.rolls.followerReported(
        new WriterEvent.ReplicaRejoined(rig.core.segment().id(), 1, endOffset, doubtEnd));
    rig.tickAfter(1);
  }

  @Test
  void rollsASyncedSegmentOnceAFollowerInDoubtHasCaughtUp() {
    rig.append(1, 2);
    rejoin(1, 1_000);
    assertThat(rig.core.state()).isEqualTo(WriterState.OPEN);
    rig.rolls.followerReported(new WriterEvent.DurableEnd(rig.core.segment().id(), 1, 2));
    rig.tickAfter(1);
    rig.syncAllReplicas();
    assertThat(rig.proposals.getFirst().items().getFirst().finalReplicas()).hasSize(3);
  }

  @Test
  void rollsAnEmptySegmentForAFollowerInDoubt() {
    rejoin(0, 1_000);
    rig.apply(rig.proposals.getFirst());
    assertThat(rig.lastSegment().id()).isNotEqualTo(rig.core.segment().id());
  }

  @Test
  void keepsASyncedSegmentIfARestartLeavesNoLastingDoubt() {
    rig.append(1, 2);
    rejoin(0, 0);
    rejoin(2, 0);
    rejoin(1, 2);
    rig.rolls.followerReported(new WriterEvent.DurableEnd(rig.core.segment().id(), 1, 2));
    rig.tickAfter(1);
    assertThat(rig.core.state()).isEqualTo(WriterState.OPEN);
  }

  @Test
  void repeatsAPendingProposalUnchanged() {
    MetadataCommand.SealAndOpen first = propose();
    rig.rolls.proposalAnswered(List.of(), new Refusal(Refusal.Reason.NOT_STORED, "full"));
    rig.rolls.rollRequested("balance", new NodeId((rig.self().value() + 1) % 3), null);
    rig.rolls.checkOutcome();
    assertThat(rig.proposals).containsExactly(first, first);
  }

  @Test
  void resignsWhenASealOvertakesItsProposal() {
    propose();
    rig.beginSeal();
    rig.rolls.checkOutcome();
    assertThat(rig.core.state()).isEqualTo(WriterState.RESIGNED);
  }

  @Test
  void leavesADiskThatStaysFullForTheTimeout() {
    rig.space = Space.NO_SPACE;
    rig.append(1);
    rig.tickAfter(3 * SECOND - 1);
    rig.append(2);
    rig.tickAfter(1);
    rig.append(3);
    assertThat(rig.refused).containsExactly(1L, 2L);
    assertThat(rig.proposals.getFirst().items().getFirst().nextReplicas())
        .extracting(ReplicaId::node)
        .doesNotContain(rig.self());
  }

  @Test
  void staysOnAFullDiskWithoutAnAckQuorumElsewhere() {
    rig.live.remove(rig.core.segment().replicas().getLast().node());
    rig.space = Space.NO_SPACE;
    rig.append(1);
    rig.tickAfter(3 * SECOND);
    rig.append(2);
    assertThat(rig.refused).containsExactly(1L, 2L);
  }

  @Test
  void resignsWhenItsOnlyFollowerIsIdleAndAnotherNodeIsLive() {
    WriterRig pair = new WriterRig(3, 2);
    pair.append(1);
    pair.step(new WriterEvent.DurableEnd(pair.core.segment().id(), 0, 1));
    for (int i = 0; i < 15; i++) {
      pair.tickAfter(SECOND);
    }
    assertThat(pair.core.state()).isEqualTo(WriterState.RESIGNED);
    assertThat(pair.deprioritized).containsExactly(pair.core.segment().replicas().getLast().node());
  }
}
