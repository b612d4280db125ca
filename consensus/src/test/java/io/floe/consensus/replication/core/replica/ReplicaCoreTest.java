package io.floe.consensus.replication.core.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.replication.core.replica.ReplicaEvent.AppendReceived;
import io.floe.consensus.replication.core.replica.ReplicaEvent.Disposition;
import io.floe.consensus.replication.core.replica.ReplicaEvent.Durable;
import io.floe.consensus.replication.core.replica.ReplicaEvent.FencePersisted;
import io.floe.consensus.replication.core.replica.ReplicaEvent.FenceReceived;
import io.floe.consensus.replication.core.replica.ReplicaEvent.FetchArrived;
import io.floe.consensus.replication.core.replica.ReplicaEvent.FetchFailed;
import io.floe.consensus.replication.core.replica.ReplicaEvent.Finished;
import io.floe.consensus.replication.core.replica.ReplicaEvent.HighWatermarkReceived;
import io.floe.consensus.replication.core.replica.ReplicaEvent.LeadershipChecked;
import io.floe.consensus.replication.core.replica.ReplicaEvent.Opened;
import io.floe.consensus.replication.core.replica.ReplicaEvent.Prepared;
import io.floe.consensus.replication.core.replica.ReplicaEvent.RecoverReceived;
import io.floe.consensus.replication.core.replica.ReplicaEvent.Removed;
import io.floe.consensus.replication.core.replica.ReplicaEvent.SealedApplied;
import io.floe.consensus.replication.core.replica.ReplicaEvent.StatusAsked;
import io.floe.consensus.replication.core.replica.ReplicaEvent.StoreFailed;
import io.floe.consensus.replication.core.replica.ReplicaEvent.Unfinished;
import io.floe.consensus.replication.core.replica.ReplicaEvent.WriterWrote;
import io.floe.consensus.replication.message.OffsetRange;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.consensus.replication.message.ReplicationMessage.Append;
import io.floe.consensus.replication.message.ReplicationMessage.Fence;
import io.floe.consensus.replication.message.ReplicationMessage.Fenced;
import io.floe.consensus.replication.message.ReplicationMessage.Fetched;
import io.floe.consensus.replication.message.ReplicationMessage.Recover;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.WriterId;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ReplicaCoreTest {
  private static final NodeId WRITER = new NodeId(1);
  private static final NodeId SEALER = new NodeId(3);
  private static final NodeId SOURCE = new NodeId(5);
  private static final ReplicaId SELF = new ReplicaId(new NodeId(2), new StoreIncarnation(22));
  private static final int EPOCH = 9;
  private static final SegmentId SEGMENT = new SegmentId(4);
  private static final SegmentDescription DESCRIPTION = describedAs(SELF);

  private final RecordedEffects effects = new RecordedEffects();

  private static SegmentDescription describedAs(ReplicaId second) {
    return new SegmentDescription(
        new PartitionId(new TopicId(new UUID(1, 1)), 0),
        SEGMENT,
        EPOCH,
        10,
        new WriterId(WRITER, new ProcessIncarnation(1)),
        List.of(
            new ReplicaId(WRITER, new StoreIncarnation(11)),
            second,
            new ReplicaId(SEALER, new StoreIncarnation(33))),
        2);
  }

  private static ReplicaCore copy(ReplicaStart start) {
    return new ReplicaCore(
        DESCRIPTION, SELF, 1, false, start, ReplicaRules.SAFE, ReplicaTrace.NONE);
  }

  private static ReplicaCore absent() {
    return copy(ReplicaStart.absent(DESCRIPTION));
  }

  private ReplicaCore open() {
    ReplicaCore copy = absent();
    step(copy, new Opened());
    step(copy, new Prepared());
    return copy;
  }

  private static ReplicaStart start(
      long durableEnd, long recordedEnd, List<OffsetRange> damaged, List<OffsetRange> inDoubt) {
    return new ReplicaStart(
        true, true, durableEnd, digest(durableEnd), recordedEnd, damaged, inDoubt, 0);
  }

  private List<String> step(ReplicaCore copy, ReplicaEvent event) {
    copy.step(event, effects);
    return effects.take();
  }

  /// A digest that says which offset it belongs to.
  private static long digest(long offset) {
    return 1_000 + offset;
  }

  private static AppendReceived frame(long base, long end) {
    return frame(base, end, base);
  }

  private static AppendReceived frame(long base, long end, long highWatermark) {
    return new AppendReceived(
        WRITER,
        new Append(SEGMENT, EPOCH, base, end, digest(base), digest(end), highWatermark),
        true,
        digest(end),
        true);
  }

  private static FenceReceived fence(long attempt) {
    return new FenceReceived(SEALER, new Fence(DESCRIPTION, attempt, 100));
  }

  private static RecoverReceived recover(long attempt, long end) {
    return new RecoverReceived(SEALER, new Recover(DESCRIPTION, attempt, end, digest(end), SOURCE));
  }

  private static FetchArrived fetched(long request, long from, long next) {
    return new FetchArrived(
        new Fetched(request, SEGMENT, from, next, from, digest(next)), true, digest(next), true);
  }

  private static SealedApplied sealed(long end, Disposition disposition) {
    return new SealedApplied(end, digest(end), disposition);
  }

  // ---- appends

  @Test
  void takesNothingBeforeOpenIsAppliedAndTheTableIsDurable() {
    ReplicaCore copy = absent();
    assertThat(step(copy, frame(10, 12))).containsExactly("nack 10 NOT_READY");
    assertThat(step(copy, new Opened())).containsExactly("prepare from 1");
    assertThat(step(copy, frame(10, 12))).containsExactly("nack 10 NOT_READY");
    assertThat(step(copy, new ReplicaEvent.PrepareFailed())).containsExactly("prepare from 1");
    assertThat(step(copy, new Prepared())).containsExactly("standing 10 10 ready");
    assertThat(step(copy, frame(10, 12))).containsExactly("append 10 to 12");
  }

  @Test
  void asksOnceForTheBatchesOfStubsThatItCannotLoad() {
    ReplicaCore copy = open();

    assertThat(step(copy, new ReplicaEvent.StubsDropped(WRITER, frame(10, 12).frame())))
        .containsExactly("nack 10 GAP");
    assertThat(step(copy, new ReplicaEvent.StubsDropped(WRITER, frame(12, 15).frame()))).isEmpty();
    assertThat(step(copy, frame(10, 15))).containsExactly("append 10 to 15");
  }

  @Test
  void acksOnlyWhatIsSynced() {
    ReplicaCore copy = open();
    assertThat(step(copy, frame(10, 12, 10))).containsExactly("append 10 to 12");
    assertThat(step(copy, frame(12, 15, 10))).containsExactly("append 12 to 15");
    assertThat(step(copy, new Durable(12))).containsExactly("ack 12");
    assertThat(step(copy, new Durable(15))).containsExactly("ack 15");
  }

  @Test
  void nacksAGapOnceAndAgainWhenTheSenderBeganAgain() {
    ReplicaCore copy = open();
    assertThat(step(copy, frame(12, 13))).containsExactly("nack 10 GAP");
    assertThat(step(copy, frame(13, 14))).isEmpty();
    assertThat(step(copy, frame(12, 13))).containsExactly("nack 10 GAP");
    assertThat(step(copy, frame(10, 12))).containsExactly("append 10 to 12");
    assertThat(step(copy, frame(13, 14))).containsExactly("nack 12 GAP");
  }

  @Test
  void aFrameThatCameTwiceIsAckedAgainAndNotWritten() {
    ReplicaCore copy = open();
    step(copy, frame(10, 12));
    step(copy, new Durable(12));
    assertThat(step(copy, frame(10, 12))).containsExactly("ack 12");
  }

  @Test
  void takesNoBytesThatAreNotWhatTheWriterDigested() {
    ReplicaCore copy = open();
    Append header = frame(10, 12).frame();
    assertThat(step(copy, new AppendReceived(WRITER, header, false, digest(12), true)))
        .containsExactly("nack 10 BAD_BYTES");
    assertThat(step(copy, new AppendReceived(WRITER, header, true, 77, true)))
        .containsExactly("nack 10 BAD_BYTES");
    assertThat(step(copy, new AppendReceived(WRITER, header, true, digest(12), false)))
        .containsExactly("nack 10 NO_ROOM");
    Append otherEpoch = new Append(SEGMENT, EPOCH + 1, 10, 12, digest(10), digest(12), 10);
    assertThat(step(copy, new AppendReceived(WRITER, otherEpoch, true, digest(12), true)))
        .containsExactly("nack 10 BAD_BYTES");
    assertThat(copy.acceptedEnd()).isEqualTo(10);
  }

  @Test
  void readersSeeWhatIsCommittedAndHere() {
    ReplicaCore copy = open();
    step(copy, frame(10, 12));
    assertThat(step(copy, new Durable(12))).containsExactly("ack 12");
    assertThat(step(copy, new HighWatermarkReceived(11))).containsExactly("expose 11");
    assertThat(step(copy, frame(12, 14, 14))).containsExactly("append 12 to 14", "expose 12");
    assertThat(step(copy, new Durable(14))).containsExactly("ack 14", "expose 14");
    assertThat(step(copy, new HighWatermarkReceived(12))).isEmpty();
    assertThat(copy.highWatermark()).isEqualTo(14);
  }

  // ---- fences

  @Test
  void settlesPersistsAndOnlyThenReportsInOneMessage() {
    ReplicaCore copy = open();
    step(copy, frame(10, 12, 10));
    step(copy, new Durable(12));
    step(copy, frame(12, 15, 12));
    assertThat(step(copy, fence(1))).isEmpty();
    assertThat(step(copy, frame(15, 16))).isEmpty();
    assertThat(step(copy, new Durable(15))).containsExactly("persist fence 1");
    assertThat(copy.fencedAttempt()).isZero();
    assertThat(step(copy, new FencePersisted(1)))
        .containsExactly("report 1 end 15 digest 1015 recorded 15 damaged 0 in doubt 0 hw 12");
    assertThat(step(copy, frame(15, 16))).containsExactly("fenced 1");
    assertThat(copy.acceptedEnd()).isEqualTo(15);
  }

  @Test
  void acksNothingOnceAFenceHasBegun() {
    ReplicaCore copy = open();
    step(copy, frame(10, 12));
    step(copy, fence(1));
    assertThat(step(copy, new Durable(12))).doesNotContain("ack 12");
    step(copy, new FencePersisted(1));
    assertThat(step(copy, frame(10, 12))).containsExactly("fenced 1");
  }

  @Test
  void aFenceBeforeOpenCreatesItFencedAndTheLaterOpenDoesNotOpenIt() {
    ReplicaCore copy = absent();
    assertThat(step(copy, fence(2))).containsExactly("persist fence 2");
    assertThat(step(copy, new FencePersisted(2)))
        .containsExactly(
            "report 2 end 10 digest "
                + ReplicaStart.absent(DESCRIPTION).digest()
                + " recorded 10 damaged 0 in doubt 0 hw 10");
    assertThat(step(copy, new Opened())).isEmpty();
    assertThat(step(copy, frame(10, 12))).containsExactly("fenced 2");
  }

  @Test
  void answersARepeatedFenceAndRefusesALowerOne() {
    ReplicaCore copy = open();
    step(copy, fence(3));
    assertThat(step(copy, fence(3))).isEmpty();
    assertThat(step(copy, new FencePersisted(3))).hasSize(1);
    assertThat(step(copy, fence(3))).singleElement().asString().startsWith("report 3 end 10");
    assertThat(step(copy, fence(2))).containsExactly("refuse 2 HIGHER_ATTEMPT");
    assertThat(step(copy, fence(4))).containsExactly("persist fence 4");
    // On its way to the disk: refuses already, reports not yet.
    assertThat(step(copy, fence(3))).containsExactly("refuse 3 HIGHER_ATTEMPT");
    assertThat(step(copy, new FencePersisted(4))).singleElement().asString().startsWith("report 4");
  }

  @Test
  void aHigherFenceThatOvertakesIsPersistedAfterTheLowerOne() {
    ReplicaCore copy = open();
    assertThat(step(copy, fence(1))).containsExactly("persist fence 1");
    assertThat(step(copy, fence(2))).isEmpty();
    assertThat(step(copy, new FencePersisted(1))).containsExactly("persist fence 2");
    assertThat(step(copy, new FencePersisted(2))).singleElement().asString().startsWith("report 2");
  }

  @Test
  void anotherLifeOfTheStoreIsNoReplica() {
    ReplicaCore copy = open();
    SegmentDescription wiped = describedAs(new ReplicaId(SELF.node(), new StoreIncarnation(99)));
    assertThat(step(copy, new FenceReceived(SEALER, new Fence(wiped, 1, 100))))
        .containsExactly("refuse 1 NOT_A_REPLICA");
    assertThat(copy.state()).isEqualTo(ReplicaState.OPEN);
  }

  @Test
  void comesBackFencedAfterARestart() {
    ReplicaCore copy =
        copy(new ReplicaStart(true, true, 15, digest(15), 15, List.of(), List.of(), 2));
    assertThat(step(copy, new Opened())).isEmpty();
    assertThat(step(copy, frame(15, 16))).containsExactly("fenced 2");
    assertThat(step(copy, fence(1))).containsExactly("refuse 1 HIGHER_ATTEMPT");
    assertThat(step(copy, fence(2))).singleElement().asString().startsWith("report 2 end 15");
  }

  @Test
  void reportsMarksUntilTheirRangeIsRewrittenAndSynced() {
    ReplicaCore copy =
        copy(start(12, 20, List.of(new OffsetRange(12, 15)), List.of(new OffsetRange(15, 20))));
    assertThat(step(copy, new Opened())).containsExactly("standing 12 12 ready");
    step(copy, frame(12, 14));
    step(copy, new Durable(14));
    step(copy, fence(1));
    assertThat(step(copy, new FencePersisted(1)))
        .containsExactly("report 1 end 14 digest 1014 recorded 20 damaged 1 in doubt 1 hw 12");
    ReplicaCore again =
        copy(start(12, 20, List.of(new OffsetRange(12, 15)), List.of(new OffsetRange(15, 20))));
    step(again, new Opened());
    step(again, frame(12, 20));
    step(again, new Durable(20));
    step(again, fence(1));
    assertThat(step(again, new FencePersisted(1)))
        .containsExactly("report 1 end 20 digest 1020 recorded 20 damaged 0 in doubt 0 hw 12");
  }

  @Test
  void aDamagedCopyThatCannotBeRewrittenTakesNothing() {
    ReplicaCore copy =
        copy(
            new ReplicaStart(
                true, false, 12, digest(12), 20, List.of(new OffsetRange(12, 15)), List.of(), 0));
    assertThat(step(copy, new Opened())).containsExactly("standing 12 12");
    assertThat(step(copy, frame(12, 14, 10))).containsExactly("nack 12 NOT_READY");
    step(copy, fence(1));
    step(copy, new FencePersisted(1));
    assertThat(step(copy, recover(1, 20))).containsExactly("recovery failed 1 NEEDS_COPY");
  }

  @Test
  void tenureIsOverFromTheMomentThatAFenceBegins() {
    ReplicaCore copy = open();
    assertThat(step(copy, new LeadershipChecked(WRITER, 5))).containsExactly("tenure 5 0");
    step(copy, frame(10, 12));
    step(copy, fence(7)); // Waits for the write in flight.
    assertThat(step(copy, new LeadershipChecked(WRITER, 6))).containsExactly("tenure 6 7");
    assertThat(step(copy, new StatusAsked(WRITER))).isEmpty();
  }

  // ---- the writer's own copy

  @Test
  void stopsTheWriterOnThisNodeBeforeItIsFenced() {
    ReplicaCore copy =
        new ReplicaCore(
            DESCRIPTION,
            SELF,
            1,
            true,
            start(10, 10, List.of(), List.of()),
            ReplicaRules.SAFE,
            ReplicaTrace.NONE);
    step(copy, new Opened());
    step(copy, new WriterWrote(14, digest(14)));
    assertThat(step(copy, new Durable(12))).isEmpty();
    assertThat(step(copy, fence(1))).containsExactly("stop writer");
    assertThat(step(copy, new Durable(14))).containsExactly("persist fence 1");
    assertThatThrownBy(() -> step(copy, new WriterWrote(15, digest(15))))
        .isInstanceOf(BrokenInvariant.class)
        .hasMessageContaining("I5");
  }

  // ---- recovery

  @Test
  void completesItselfFromTheSourceAndSaysSoWhenSynced() {
    ReplicaCore copy = open();
    step(copy, fence(1));
    step(copy, new FencePersisted(1));
    assertThat(step(copy, recover(1, 18))).containsExactly("fetch 10 to 18 from 5");
    long request = 2;
    assertThat(step(copy, fetched(request, 10, 14)))
        .containsExactly("append 10 to 14", "fetch 14 to 18 from 5");
    assertThat(step(copy, fetched(request + 1, 14, 18))).containsExactly("append 14 to 18");
    assertThat(step(copy, new Durable(14))).isEmpty();
    assertThat(step(copy, new Durable(18))).containsExactly("recovered 1 18");
    assertThat(step(copy, recover(1, 18))).containsExactly("recovered 1 18");
    assertThat(step(copy, fence(1))).singleElement().asString().startsWith("report 1 end 18");
  }

  @Test
  void takesNoRecoveryOfAnOlderAttempt() {
    ReplicaCore copy = open();
    step(copy, fence(2));
    step(copy, new FencePersisted(2));
    assertThat(step(copy, recover(1, 18))).containsExactly("recovery failed 1 HIGHER_ATTEMPT");
    step(copy, recover(2, 18));
    assertThat(step(copy, fence(3))).containsExactly("persist fence 3");
    // What was fetched for the older attempt comes too late.
    assertThat(step(copy, fetched(2, 10, 18))).isEmpty();
    assertThat(copy.acceptedEnd()).isEqualTo(10);
  }

  @Test
  void aRecoveryOfAHigherAttemptIsMadeDurableBeforeItIsObeyed() {
    ReplicaCore copy = open();
    assertThat(step(copy, recover(3, 18))).containsExactly("persist fence 3");
    assertThat(step(copy, new FencePersisted(3))).containsExactly("fetch 10 to 18 from 5");
    assertThat(step(copy, frame(10, 12))).containsExactly("fenced 3");
  }

  @Test
  void aNewCopyGetsTheTableFirst() {
    ReplicaCore copy = absent();
    step(copy, recover(3, 18));
    assertThat(step(copy, new FencePersisted(3))).containsExactly("prepare from 5");
    assertThat(step(copy, new Prepared())).containsExactly("fetch 10 to 18 from 5");
  }

  @Test
  void writesNoChunkWithAnotherDigest() {
    ReplicaCore copy = open();
    step(copy, fence(1));
    step(copy, new FencePersisted(1));
    step(copy, recover(1, 18));
    Fetched whole = new Fetched(2, SEGMENT, 10, 18, 10, 0);
    assertThat(step(copy, new FetchArrived(whole, true, 99, true)))
        .containsExactly("recovery failed 1 DIGEST_DIFFERS");
    step(copy, recover(1, 18));
    Fetched part = new Fetched(4, SEGMENT, 10, 14, 10, 55);
    assertThat(step(copy, new FetchArrived(part, true, digest(14), true)))
        .containsExactly("recovery failed 1 DIGEST_DIFFERS");
    assertThat(copy.acceptedEnd()).isEqualTo(10);
    step(copy, recover(1, 18));
    assertThat(step(copy, new FetchFailed(6))).containsExactly("recovery failed 1 SOURCE_FAILED");
  }

  // ---- sealed

  @Test
  void dropsItsTailOnlyWhenSealedIsApplied() {
    ReplicaCore copy = open();
    step(copy, frame(10, 20));
    step(copy, new Durable(20));
    step(copy, fence(1));
    step(copy, new FencePersisted(1));
    assertThat(step(copy, recover(1, 15))).containsExactly("recovered 1 20");
    assertThat(copy.durableEnd()).isEqualTo(20);
    assertThat(step(copy, sealed(15, Disposition.FINAL))).containsExactly("expose 15", "finish 15");
    assertThat(step(copy, fence(2))).containsExactly("refuse 2 SEALED");
    step(copy, new Finished());
    assertThat(copy.state()).isEqualTo(ReplicaState.SEALED);
    assertThat(copy.isDone()).isTrue();
  }

  @Test
  void settlesItsWritesBeforeItIsFinished() {
    ReplicaCore copy = open();
    step(copy, frame(10, 20));
    assertThat(step(copy, sealed(20, Disposition.FINAL))).isEmpty();
    assertThat(step(copy, frame(20, 21))).containsExactly("fenced sealed");
    assertThat(step(copy, new Durable(20))).containsExactly("finish 20", "expose 20");
  }

  @Test
  void aShortFinalReplicaWaitsForRepair() {
    ReplicaCore copy = open();
    step(copy, frame(10, 14));
    step(copy, new Durable(14));
    assertThat(step(copy, sealed(20, Disposition.FINAL)))
        .containsExactly("expose 14", "await repair from 14 final");
    assertThat(copy.state()).isEqualTo(ReplicaState.SHORT);
    assertThat(step(copy, frame(14, 15))).containsExactly("fenced sealed");
  }

  @Test
  void aCopyThatDiffersFromWhatWasSealedWaitsForRepair() {
    ReplicaCore copy = open();
    step(copy, frame(10, 20));
    step(copy, new Durable(20));
    step(copy, sealed(20, Disposition.FINAL));
    assertThat(step(copy, new Unfinished())).containsExactly("await repair from 10 final");
  }

  @Test
  void aCopyThatIsNotFinalIsCompletedOrDeleted() {
    ReplicaCore lagging = open();
    step(lagging, frame(10, 14));
    step(lagging, new Durable(14));
    assertThat(step(lagging, sealed(20, Disposition.COMPLETE)))
        .contains("await repair from 14")
        .doesNotContain("delete");
    ReplicaCore dropped = open();
    assertThat(step(dropped, sealed(20, Disposition.DROP))).contains("delete");
    ReplicaCore removed = open();
    assertThat(step(removed, new Removed())).containsExactly("delete");
    assertThat(step(removed, frame(10, 14))).isEmpty();
  }

  @Test
  void aFailedStoreSaysNothingAnyMore() {
    ReplicaCore copy = open();
    step(copy, frame(10, 14));
    step(copy, fence(1));
    step(copy, new StoreFailed());
    assertThat(step(copy, new Durable(14))).isEmpty();
    assertThat(step(copy, fence(1))).isEmpty();
    assertThat(step(copy, new LeadershipChecked(WRITER, 1))).isEmpty();
    assertThat(step(copy, new StatusAsked(WRITER))).isEmpty();
  }

  @Test
  void reportsItsDoubtOnlyAtALevelThatCanReadIt() {
    ReplicaCore copy = copy(start(12, 14, List.of(), List.of(new OffsetRange(12, 14))));
    effects.level = FeatureLevel.COMPACTION;
    step(copy, new StatusAsked(WRITER));
    effects.level = FeatureLevel.CLUSTER_SETTINGS;
    step(copy, new StatusAsked(WRITER));
    assertThat(effects.sent)
        .map(status -> ((ReplicationMessage.Status) status).doubtEnd())
        .containsExactly(0L, 14L);
  }

  @Test
  void saysWhereItStands() {
    ReplicaCore copy = absent();
    assertThat(step(copy, new StatusAsked(WRITER))).containsExactly("standing 10 10");
    step(copy, new Opened());
    step(copy, new Prepared());
    step(copy, frame(10, 12));
    assertThat(step(copy, new StatusAsked(WRITER))).containsExactly("standing 10 12 ready");
    step(copy, sealed(12, Disposition.FINAL));
    step(copy, new StatusAsked(WRITER));
    assertThat(effects.sent.getLast())
        .isInstanceOfSatisfying(
            io.floe.consensus.replication.message.ReplicationMessage.Status.class,
            status -> assertThat(status.fencedAttempt()).isEqualTo(Fenced.SEALED));
  }
}
