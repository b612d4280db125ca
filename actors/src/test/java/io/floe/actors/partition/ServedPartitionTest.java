package io.floe.actors.partition;

import static io.floe.actors.partition.PartitionRig.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.TestKits;
import io.floe.actors.metrics.TrafficMetrics;
import io.floe.api.log.AppendResult;
import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.model.ClusterClock;
import io.floe.model.LogSlice;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchInfo;
import io.floe.model.metadata.CompactionState;
import io.floe.model.metadata.ForcedGap;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaAssignment;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.WriterId;
import io.floe.model.mirror.MirrorPartition;
import io.floe.model.transaction.Isolation;
import io.floe.storage.SegmentReads;
import io.floe.storage.StoreException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePVector;

class ServedPartitionTest {
  private static final ActorTestKit KIT = TestKits.create();
  private static final WriterId WRITER = new WriterId(new NodeId(1), new ProcessIncarnation(1));
  private static final ReplicaId REPLICA = new ReplicaId(new NodeId(1), new StoreIncarnation(1));

  private final TestProbe<PartitionCommand> actor = KIT.createTestProbe();
  private final FakeReads reads = new FakeReads();

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  private static SegmentRecord segment(long id, int epoch, long base, long end) {
    return new SegmentRecord(
        new SegmentId(id),
        epoch,
        base,
        WRITER,
        List.of(REPLICA),
        1,
        end < 0
            ? new SegmentState.Open()
            : new SegmentState.Sealed(end, 0, List.of(REPLICA), false));
  }

  private static PartitionRecord chain(SegmentRecord... segments) {
    return new PartitionRecord(0, 0, TreePVector.from(List.of(segments)));
  }

  /// Segments 1 [0, 10) and 2 [10, 20) of epoch 1, 3 from 20 on of epoch 4.
  private ServedPartition served() {
    return served(segment -> {});
  }

  private ServedPartition served(Consumer<SegmentId> onDamaged) {
    return served(
        chain(segment(1, 1, 0, 10), segment(2, 1, 10, 20), segment(3, 4, 20, -1)), onDamaged);
  }

  private ServedPartition served(PartitionRecord record, Consumer<SegmentId> onDamaged) {
    SegmentSource peers = PeerSegmentSource.of(REPLICA, null, Runnable::run);
    return new ServedPartition(
        new PartitionState(new PartitionId(new TopicId(UUID.randomUUID()), 0), record),
        new LocalSegmentSource(reads, REPLICA, peers, onDamaged),
        new OutcomeLists(
            ObjectSegments.NONE,
            new FakeStore(),
            REPLICA,
            (_, _, none) -> none.accept(null),
            Runnable::run,
            0),
        actor.getRef(),
        1_000,
        Runnable::run,
        ClusterClock.SYSTEM,
        new TrafficMetrics().of(new TopicId(UUID.randomUUID())));
  }

  private static CompletableFuture<AppendResult> append(ServedPartition served, int padding) {
    ByteBuffer batch = PartitionRig.batch("a", padding);
    CompletableFuture<AppendResult> result = new CompletableFuture<>();
    served.append(
        batch,
        BatchInfo.of(batch, 0),
        end -> {
          if (!result.complete(end)) {
            throw new AssertionError("answered twice");
          }
        });
    return result;
  }

  private PartitionCommand.Append passedOn() {
    return actor.expectMessageClass(PartitionCommand.Append.class);
  }

  @Test
  void everythingBeforeTheOpenSegmentIsCommitted() {
    ServedPartition served = served();
    assertThat(served.highWatermark()).isEqualTo(20);
    assertThat(served.logEndOffset()).isEqualTo(20);
    assertThat(served.epoch()).isEqualTo(4);
  }

  @Test
  void boundsWhatIsNotAnswered() throws Exception {
    ServedPartition served = served();
    CompletableFuture<AppendResult> large = append(served, 5_000);
    PartitionCommand.Append first = passedOn();
    assertThat(first.isOverload()).as("a single batch is let in, however large").isFalse();
    var _ = append(served, 10);
    PartitionCommand.Append second = passedOn();
    assertThat(second.isOverload()).isTrue();
    assertThat(second.batch().remaining()).as("its bytes are not kept").isZero();
    second.onResult().accept(new AppendResult.Unknown("x"));
    first.onResult().accept(new AppendResult.Acked(20, 0, false));
    assertThat(large.get()).isEqualTo(new AppendResult.Acked(20, 0, false));
    var _ = append(served, 10);
    assertThat(passedOn().isOverload()).as("room again").isFalse();
  }

  @Test
  void answersOnceWhoeverAnswersFirst() throws Exception {
    ServedPartition served = served();
    CompletableFuture<AppendResult> result = append(served, 10);
    PartitionCommand.Append passedOn = passedOn();
    passedOn.onResult().accept(new AppendResult.Acked(20, 0, false));
    passedOn.onResult().accept(new AppendResult.Unknown("again"));
    served.stopped();
    assertThat(result.get()).isEqualTo(new AppendResult.Acked(20, 0, false));
  }

  @Test
  void answersWhatTheActorsLeft() throws Exception {
    ServedPartition served = served();
    CompletableFuture<AppendResult> before = append(served, 10);
    served.stopped();
    assertThat(before.get()).isInstanceOf(AppendResult.Unknown.class);
    assertThat(append(served, 10).get()).isInstanceOf(AppendResult.Unknown.class);
    assertThat(served.read(0, 100).join()).isInstanceOf(LogRead.Failed.class);
  }

  @Test
  void refusesAppendsToADeletedPartition() throws Exception {
    ServedPartition served = served();
    served.state().deleted();
    refused(append(served, 10), AppendResult.Reason.UNKNOWN_PARTITION);
    actor.expectNoMessage(java.time.Duration.ZERO);
  }

  @Test
  void readsTheSegmentThatHoldsTheOffsetUpToItsEnd() {
    ServedPartition served = served();
    served.state().durableHere(25);
    served.state().highWatermarkAdvanced(25);
    assertThat(served.read(0, 100).join()).isInstanceOf(LogRead.Batches.class);
    assertThat(served.read(9, 100).join()).isInstanceOf(LogRead.Batches.class);
    assertThat(served.read(10, 100).join()).isInstanceOf(LogRead.Batches.class);
    assertThat(served.read(24, 100).join()).isInstanceOf(LogRead.Batches.class);
    assertThat(reads.calls).containsExactly("1 [0, 10)", "1 [9, 10)", "2 [10, 20)", "3 [24, 25)");
  }

  @Test
  void readsEndAtTheHighWatermarkWhenTheOwnDiskHasSyncedMore() {
    ServedPartition served = served();
    served.state().logEndAdvanced(25);
    served.state().durableHere(25);

    assertThat(served.read(20, 100).join()).isEqualTo(new LogRead.AtEnd(20));
    assertThat(served.readableBytes(20, 100)).isZero();

    served.state().highWatermarkAdvanced(22);
    assertThat(served.read(20, 100).join()).isInstanceOf(LogRead.Batches.class);
    assertThat(served.read(22, 100).join()).isEqualTo(new LogRead.AtEnd(22));
    assertThat(reads.calls).containsExactly("3 [20, 22)");
  }

  @Test
  void waitsForTheOwnDiskWhenOthersHaveSyncedMore() {
    ServedPartition served = served();
    AtomicInteger wakes = new AtomicInteger();
    var _ = served.awaitBeyond(22, wakes::incrementAndGet);
    served.state().highWatermarkAdvanced(25);
    assertThat(served.highWatermark()).isEqualTo(25);
    assertThat(served.read(22, 100).join()).isEqualTo(new LogRead.AtEnd(20));
    assertThat(served.readableBytes(22, 100)).isZero();
    assertThat(wakes).hasValue(0);
    served.state().durableHere(24);
    assertThat(wakes).hasValue(1);
    assertThat(served.read(22, 100).join()).isInstanceOf(LogRead.Batches.class);
    assertThat(reads.calls).containsExactly("3 [22, 24)");
    served.state().durableHere(23);
    assertThat(served.read(24, 100).join()).as("never goes back").isEqualTo(new LogRead.AtEnd(24));
  }

  /// An operator sealed segment 1 by force: it ends at 10, and the next one begins far behind.
  @Test
  void readersStepOverTheGapOfAForcedSeal() {
    ServedPartition served =
        served(chain(segment(1, 1, 0, 10), segment(2, 2, 1_000, -1)), segment -> {});
    assertThat(served.read(9, 100).join()).isInstanceOf(LogRead.Batches.class);
    assertThat(served.read(10, 100).join()).as("nothing yet").isEqualTo(new LogRead.AtEnd(1_000));
    assertThat(served.readableBytes(10, 100)).isZero();
    AtomicInteger wakes = new AtomicInteger();
    var _ = served.awaitBeyond(10, wakes::incrementAndGet);
    assertThat(wakes).as("nobody asks again and again").hasValue(0);

    served.state().durableHere(1_003);
    served.state().highWatermarkAdvanced(1_003);
    assertThat(wakes).hasValue(1);
    assertThat(served.readableBytes(10, 100)).isEqualTo(3);
    assertThat(served.read(10, 100).join()).isInstanceOf(LogRead.Batches.class);
    assertThat(served.read(500, 100).join()).isInstanceOf(LogRead.Batches.class);
    assertThat(reads.calls).containsExactly("1 [9, 10)", "2 [1000, 1003)", "2 [1000, 1003)");
  }

  /// As in an untiered topic after a restore, or once retention has removed all before a gap.
  @Test
  void aReaderInAGapBelowTheLogStartHasMissedNothing() {
    ServedPartition served =
        served(
            new PartitionRecord(
                0,
                1_000,
                TreePVector.singleton(segment(2, 2, 1_000, -1)),
                TreePVector.singleton(new ForcedGap(new SegmentId(1), 10, 1_000, "restored")),
                null,
                ReplicaAssignment.AUTOMATIC,
                CompactionState.NONE),
            _ -> {});
    for (Isolation isolation : Isolation.values()) {
      assertThat(served.read(10, 100, isolation).join()).isEqualTo(new LogRead.AtEnd(1_000));
      assertThat(served.read(9, 100, isolation).join()).isInstanceOf(LogRead.OutOfRange.class);
    }
    AtomicInteger wakes = new AtomicInteger();
    var _ = served.awaitBeyond(10, wakes::incrementAndGet);
    served.awaitStableBeyond(10, wakes::incrementAndGet).close();
    assertThat(wakes).hasValue(0);

    served.state().durableHere(1_003);
    served.state().highWatermarkAdvanced(1_003);
    assertThat(wakes).hasValue(1);
    assertThat(served.readableBytes(10, 100)).isEqualTo(3);
    assertThat(served.read(500, 100).join()).isInstanceOf(LogRead.Batches.class);
    assertThat(reads.calls).containsExactly("2 [1000, 1003)");

    served.state().trimmed(1_001);
    assertThat(served.read(10, 100).join()).isInstanceOf(LogRead.OutOfRange.class);
  }

  /// A log may have thousands of small segments, and a reader asks again for each few records.
  @Test
  void measuresNoSegmentWithOthersBehindIt() {
    ServedPartition served = served();
    served.state().durableHere(25);
    served.state().highWatermarkAdvanced(25);
    assertThat(served.readableBytes(3, 100)).as("no reason to wait").isEqualTo(100);
    assertThat(served.readableBytes(19, 100)).isEqualTo(100);
    assertThat(reads.measured).isEmpty();
    assertThat(served.readableBytes(22, 100)).isEqualTo(3);
    assertThat(served.readableBytes(20, 4)).isEqualTo(4);
    assertThat(reads.measured).containsExactly(3L, 3L);
  }

  @Test
  void tellsTheEndFromWhatIsOutOfRange() throws Exception {
    ServedPartition served = served();
    served.state().logEndAdvanced(23);
    assertThat(served.read(20, 100).join()).isEqualTo(new LogRead.AtEnd(20));
    assertThat(served.read(23, 100).join()).isEqualTo(new LogRead.AtEnd(20));
    CompletableFuture<LogRead> beyond = served.read(24, 100);
    assertThat(beyond).as("no thread waits for the confirmation").isNotDone();
    actor.expectMessageClass(PartitionCommand.Confirm.class).answer().complete(true);
    assertThat(beyond.get(60, TimeUnit.SECONDS)).isEqualTo(new LogRead.OutOfRange(0, 23));
    assertThat(served.read(-1, 100).join()).isEqualTo(new LogRead.OutOfRange(0, 23));
  }

  @Test
  void saysSoWhenCommittedRecordsAreMissing() {
    reads.isShort = true;
    assertThat(served().read(5, 100).join()).isInstanceOf(LogRead.Failed.class);
  }

  @Test
  void namesTheEndOfDamageThatIsNotKnownExactly() {
    reads.failure = new StoreException(StoreException.Category.DAMAGED, "bad");
    assertThat(served().read(5, 100).join()).isEqualTo(new LogRead.Damaged(10, "bad"));
    reads.failure = new StoreException(StoreException.Category.IO, "gone");
    assertThat(served().read(5, 100).join()).isEqualTo(new LogRead.Failed("gone"));
  }

  @Test
  void hasWhatTheDiskCannotReadLookedAt() {
    List<SegmentId> suspects = new ArrayList<>();
    reads.failure = new StoreException(StoreException.Category.UNREADABLE, "EIO");
    ServedPartition served = served(suspects::add);
    // Not damaged: a reader that went on behind it would miss records if the error passes.
    assertThat(served.read(5, 100).join()).isEqualTo(new LogRead.Failed("EIO"));
    assertThat(suspects).containsExactly(new SegmentId(1));
  }

  @Test
  void knowsWhereEpochsEnd() {
    ServedPartition served = served();
    served.state().highWatermarkAdvanced(25);
    assertThat(served.endOf(0)).isNull();
    assertThat(served.endOf(1)).isEqualTo(new PartitionLog.EpochEnd(1, 20));
    assertThat(served.endOf(3)).isEqualTo(new PartitionLog.EpochEnd(1, 20));
    assertThat(served.endOf(4)).isEqualTo(new PartitionLog.EpochEnd(4, 25));
    assertThat(served.endOf(9)).isEqualTo(new PartitionLog.EpochEnd(4, 25));
  }

  @Test
  void tellsAReaderHowFarWhatItHasReadIsKept() {
    ServedPartition served = served();
    served.state().highWatermarkAdvanced(25);
    assertThat(served.keptEnd(22, 1)).as("epoch 1 ended at 20").isEqualTo(20);
    assertThat(served.keptEnd(22, 3)).as("of epoch 3 nothing is left").isEqualTo(20);
    assertThat(served.keptEnd(20, 1)).isEqualTo(20);
    assertThat(served.keptEnd(15, 1)).isEqualTo(15);
    assertThat(served.keptEnd(22, 0)).as("nothing is left that is so old").isZero();
    assertThat(served.keptEnd(30, 4)).as("not over yet").isEqualTo(30);
    assertThat(served.keptEnd(30, 9)).as("not known yet").isEqualTo(30);
    assertThat(served.keptEnd(22, -1)).isEqualTo(22);
    served.state().trimmed(21);
    assertThat(served.keptEnd(22, 1)).as("never before the log's start").isEqualTo(21);
  }

  @Test
  void wakesForEachReasonOnceAndAtOnceWhenItIsThere() {
    ServedPartition served = served();
    AtomicInteger wakes = new AtomicInteger();
    var _ = served.awaitBeyond(19, wakes::incrementAndGet);
    assertThat(wakes).as("passed already").hasValue(1);
    var _ = served.awaitBeyond(20, wakes::incrementAndGet);
    served.state().durableHere(21);
    served.state().highWatermarkAdvanced(20);
    assertThat(wakes).hasValue(1);
    served.state().highWatermarkAdvanced(21);
    assertThat(wakes).hasValue(2);
    var _ = served.awaitBeyond(100, wakes::incrementAndGet);
    served
        .state()
        .chainChanged(
            chain(
                segment(1, 1, 0, 10),
                segment(2, 1, 10, 20),
                segment(3, 4, 20, 21),
                segment(5, 4, 21, -1)));
    assertThat(wakes).as("a planned roll keeps the epoch").hasValue(2);
    served
        .state()
        .chainChanged(
            chain(
                segment(1, 1, 0, 10),
                segment(2, 1, 10, 20),
                segment(3, 4, 20, 21),
                segment(6, 5, 21, -1)));
    assertThat(wakes).as("a new epoch").hasValue(3);
    var _ = served.awaitBeyond(100, wakes::incrementAndGet);
    served.state().deleted();
    assertThat(wakes).as("deleted").hasValue(4);
    var _ = served.awaitBeyond(100, wakes::incrementAndGet);
    assertThat(wakes).as("already deleted").hasValue(5);
  }

  @Test
  void wakesWaitersWhenTheNodeStops() {
    ServedPartition served = served();
    AtomicInteger wakes = new AtomicInteger();
    var _ = served.awaitBeyond(100, wakes::incrementAndGet);
    served.stopped();
    var _ = served.awaitBeyond(100, wakes::incrementAndGet);
    assertThat(wakes).hasValue(2);
  }

  @Test
  void survivesACallerThatThrows() {
    ServedPartition served = served();
    ByteBuffer batch = PartitionRig.batch("a", 0);
    served.append(
        batch,
        BatchInfo.of(batch, 0),
        end -> {
          throw new IllegalStateException("for the test");
        });
    passedOn().onResult().accept(new AppendResult.Acked(20, 0, false));
  }

  @Test
  void answersOutOfRangeBelowALogStartThatHasJustMoved() {
    ServedPartition served = served();
    served.state().trimmed(12);
    assertThat(served.logStartOffset()).isEqualTo(12);
    assertThat(served.read(11, 100).join()).isEqualTo(new LogRead.OutOfRange(12, 20));
    assertThat(served.read(12, 100).join()).isInstanceOf(LogRead.Batches.class);
    assertThat(served.readableBytes(11, 100)).isZero();
    served.state().trimmed(5);
    assertThat(served.logStartOffset()).as("never back").isEqualTo(12);
  }

  @Test
  void aReadWhoseSegmentGoesUnderItIsOutOfRange() {
    ServedPartition served = served();
    reads.beforeRead = () -> served.state().trimmed(10);
    reads.failure = new StoreException(StoreException.Category.IO, "segment 1 is not in the store");
    assertThat(served.read(3, 100).join()).isEqualTo(new LogRead.OutOfRange(10, 20));
    reads.beforeRead = () -> {};
    assertThat(served.read(13, 100).join())
        .as("a failure, not a trim")
        .isInstanceOf(LogRead.Failed.class);
  }

  @Test
  void aReadThatFindsItsSegmentEmptiedIsOutOfRange() {
    ServedPartition served = served();
    reads.beforeRead = () -> served.state().trimmed(10);
    reads.isShort = true;
    assertThat(served.read(3, 100).join()).isEqualTo(new LogRead.OutOfRange(10, 20));
  }

  @Test
  void looksUpByTimeFromTheLogStartOn() {
    ServedPartition served = served();
    served.state().trimmed(12);
    assertThat(served.firstAtOrAfter(5).join().orElse(null)).isNull();
    assertThat(reads.calls).containsExactly("2 from 12 to 20");
  }

  /// The reader passed the gap in epoch 2. That segment stayed empty, and epoch 3 replaced it.
  @Test
  void aReaderThatPassedAGapIsNotToldOfATruncation() {
    ServedPartition served = servedWithGap("restored");
    assertThat(served.endOf(2)).isEqualTo(new PartitionLog.EpochEnd(1, 1_000));
    assertThat(served.endOf(1)).as("before the loss").isEqualTo(new PartitionLog.EpochEnd(1, 10));
  }

  @Test
  void aMirrorsJumpBelongsToTheEpochBeforeIt() {
    assertThat(servedWithGap(MirrorPartition.GAP_REASON).endOf(1))
        .isEqualTo(new PartitionLog.EpochEnd(1, 1_000));
  }

  private ServedPartition servedWithGap(String reason) {
    return served(
        new PartitionRecord(
            0,
            0,
            TreePVector.from(List.of(segment(1, 1, 0, 10), segment(3, 3, 1_000, -1))),
            TreePVector.singleton(new ForcedGap(new SegmentId(1), 10, 1_000, reason)),
            null,
            ReplicaAssignment.AUTOMATIC,
            CompactionState.NONE),
        _ -> {});
  }

  @Test
  void anEpochWhoseRecordsWentEndsWhereTheLogBegins() {
    ServedPartition served = served();
    assertThat(served.endOf(0)).as("before the first of all").isNull();
    served
        .state()
        .chainChanged(new PartitionRecord(0, 20, TreePVector.from(List.of(segment(3, 4, 20, -1)))));
    assertThat(served.endOf(1)).isEqualTo(new PartitionLog.EpochEnd(1, 20));
    assertThat(served.endOf(-1)).isNull();
  }

  @Test
  void anEpochWhoseEmptyFirstSegmentWasRemovedEndsAtOffsetZero() {
    ServedPartition served = served();
    served
        .state()
        .chainChanged(new PartitionRecord(0, 0, TreePVector.from(List.of(segment(3, 4, 0, -1)))));
    assertThat(served.endOf(1)).isEqualTo(new PartitionLog.EpochEnd(1, 0));
    assertThat(served.endOf(0)).isNull();
  }

  /// Answers every read with a slice that reaches to the wanted end.
  private static final class FakeReads implements SegmentReads {
    final List<String> calls = new ArrayList<>();
    final List<Long> measured = new ArrayList<>();
    boolean isShort;
    @Nullable StoreException failure;
    Runnable beforeRead = () -> {};

    @Override
    public LogSlice read(SegmentId segment, long offset, long endOffset, int maxBytes)
        throws StoreException {
      beforeRead.run();
      StoreException fails = failure;
      if (fails != null) {
        throw fails;
      }
      calls.add(segment + " [" + offset + ", " + endOffset + ")");
      return new FakeSlice(isShort ? offset : endOffset);
    }

    @Override
    public long visitHeaders(
        SegmentId segment, long offset, long endOffset, HeaderVisitor visitor) {
      return offset;
    }

    @Override
    public @Nullable Found firstAtOrAfter(
        SegmentId segment, long timestamp, long fromOffset, long endOffset) throws StoreException {
      StoreException fails = failure;
      if (fails != null) {
        throw fails;
      }
      calls.add(segment + " from " + fromOffset + " to " + endOffset);
      return null;
    }

    @Override
    public @Nullable Found maxTimestamp(SegmentId segment, long fromOffset, long endOffset) {
      return null;
    }

    @Override
    public Summary summary(SegmentId segment) {
      return new Summary(1, 1, 1);
    }

    @Override
    public long bytesBetween(SegmentId segment, long fromOffset, long toOffset) {
      measured.add(segment.value());
      return toOffset - fromOffset;
    }

    @Override
    public long digestAt(SegmentId segment, long offset) {
      return 0;
    }
  }

  private static ReplicaId replica(int node) {
    return new ReplicaId(new NodeId(node), new StoreIncarnation(node));
  }

  @Test
  void knowsWhichOtherNodesHaveARecord() {
    List<ReplicaId> replicas = List.of(REPLICA, replica(2), replica(3));
    SegmentRecord sealed =
        new SegmentRecord(
            new SegmentId(1),
            1,
            0,
            WRITER,
            replicas,
            2,
            // The third missed it, the fourth has it and none of what came later.
            new SegmentState.Sealed(10, 0, List.of(REPLICA, replica(2), replica(4)), false));
    SegmentRecord open =
        new SegmentRecord(new SegmentId(2), 1, 10, WRITER, replicas, 2, new SegmentState.Open());
    ServedPartition served = served(chain(sealed, open), segment -> {});
    assertThat(served.holders(5)).containsExactly(new NodeId(2));
    served.state().highWatermarkAdvanced(20);
    assertThat(served.holders(10)).as("nobody said so yet").isEmpty();
    served.state().writerBegins(open);
    served.state().replicaDurable(sealed, 1, 20);
    assertThat(served.holders(10)).as("said of another segment").isEmpty();
    served.state().replicaDurable(open, 0, 20);
    served.state().replicaDurable(open, 1, 12);
    served.state().replicaDurable(open, 2, 20);
    assertThat(served.holders(11)).containsExactly(new NodeId(2), new NodeId(3));
    assertThat(served.holders(12))
        .as("the second gets this record next")
        .containsExactly(new NodeId(2), new NodeId(3));
    assertThat(served.state().holders(12, System.nanoTime() + TimeUnit.SECONDS.toNanos(6)))
        .as("unless it is stuck")
        .containsExactly(new NodeId(3));
    assertThat(served.holders(13)).containsExactly(new NodeId(3));
    assertThat(served.holders(20)).as("not committed").isEmpty();
    served.state().replicaDurable(open, 2, 10);
    assertThat(served.holders(13)).as("it came back with less").isEmpty();
    served.state().moved();
    assertThat(served.holders(5)).as("others know now").isEmpty();
  }
}
