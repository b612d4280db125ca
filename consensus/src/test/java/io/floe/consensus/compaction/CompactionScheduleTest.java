package io.floe.consensus.compaction;

import static io.floe.consensus.compaction.PassFixture.PARTITION;
import static io.floe.consensus.compaction.PassFixture.SECOND;
import static io.floe.consensus.compaction.PassRequests.Outcome.ENDED;
import static io.floe.consensus.compaction.PassRequests.Outcome.FAILED;
import static io.floe.consensus.compaction.PassRequests.Outcome.PENDING;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.retention.SegmentStatus;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.CompactionState;
import io.floe.model.metadata.WriterId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Every partition index stands for the fixture's one partition.
class CompactionScheduleTest implements CompactionSchedule.Effects {
  private final PassFixture cluster = new PassFixture("max.compaction.lag.ms=100000");
  private final CompactionSchedule schedule = new CompactionSchedule(cluster.leader, this);
  private final List<String> rolls = new ArrayList<>();

  @Override
  public void roll(PartitionId partition, SegmentId open, String reason) {
    rolls.add(reason);
  }

  @Override
  public void cancel(MetadataCommand.CancelRewrite command) {
    cluster.accept(command);
  }

  private static PartitionId id(int index) {
    return new PartitionId(PARTITION.topic(), index);
  }

  private void check(int... indexes) {
    for (int index : indexes) {
      schedule.checked(id(index), cluster.scope(), cluster.context());
    }
  }

  private void request(int index, long request) {
    schedule.request(id(index), request, cluster.highWatermark(), cluster.nowNanos);
  }

  /// -1 if no pass begins.
  private int next() {
    CompactionSchedule.Turn turn = schedule.next(cluster.nowNanos);
    return turn == null ? -1 : turn.partition().index();
  }

  private void end(PassResult.Kind kind) {
    String cause = kind == PassResult.Kind.FINISHED ? null : "why";
    schedule.ended(new PassResult(kind, cause, 0, 0, 0), cluster.nowNanos);
  }

  private CompactionSchedule.@Nullable Problem problem() {
    return schedule.problem(PARTITION, cluster.nowNanos);
  }

  @Test
  void partitionsThatAreAlwaysDueTakeTurnsOneAtATime() {
    cluster.seal(10);
    List<Integer> turns = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      check(0, 1, 2);
      turns.add(next());
      assertThat(next()).isEqualTo(-1);
      end(PassResult.Kind.FINISHED);
    }

    assertThat(turns).containsExactly(0, 1, 2, 0, 1, 2);
  }

  @Test
  void requestsJumpTheQueueButStarveNobody() {
    cluster.seal(10);
    check(0, 1, 2);
    List<Integer> turns = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      request(2, i);
      check(2);
      turns.add(next());
      end(PassResult.Kind.FINISHED);
    }

    assertThat(turns).containsExactly(2, 0, 2, 1);
  }

  @Test
  void aFailingPartitionBacksOffAndBlocksNoOther() {
    cluster.seal(10);
    check(0);
    for (long backoff : new long[] {SECOND, 2 * SECOND, 4 * SECOND}) {
      assertThat(next()).isZero();
      end(PassResult.Kind.FAILED);
      cluster.advance(backoff - 1);
      check(0, 1);
      assertThat(next()).isOne();
      end(PassResult.Kind.FINISHED);
      cluster.advance(1);
      check(0);
    }
    assertThat(problem()).isEqualTo(new CompactionSchedule.Problem("why", 0));

    assertThat(schedule.next(cluster.nowNanos).isForced()).isTrue();
    end(PassResult.Kind.FINISHED);
    assertThat(problem()).isNull();
  }

  @Test
  void aLongPassThatFailsRestsAsLongUnlessOneIsRequested() {
    cluster.seal(10);
    check(0);
    next();
    cluster.advance(50 * SECOND);
    end(PassResult.Kind.FAILED);
    cluster.advance(49 * SECOND);
    check(0);
    assertThat(next()).isEqualTo(-1);

    request(0, 7);
    check(0);

    assertThat(next()).isZero();
  }

  @Test
  void aRequestWaitsForTheRollAndTheFooter() {
    cluster.openRecords = 10;
    request(0, 7);
    check(0);
    assertThat(rolls).containsExactly("compaction was requested");
    SegmentId sealed = cluster.seal(10);
    SegmentStatus status = cluster.statuses.remove(sealed);
    check(0);
    assertThat(next()).isEqualTo(-1);
    assertThat(schedule.waiting()).containsExactly(PARTITION);

    cluster.statuses.put(sealed, status);
    check(0);
    assertThat(schedule.next(0)).isEqualTo(new CompactionSchedule.Turn(PARTITION, true));
    end(PassResult.Kind.FINISHED);

    assertThat(schedule.requests(PARTITION)).isEqualTo(Map.of(7L, ENDED));
    assertThat(schedule.isAnyWaiting()).isFalse();
  }

  @Test
  void aRequestDuringAPassNeedsTheNextOne() {
    cluster.seal(10);
    check(0);
    next();
    request(0, 7);
    check(0);
    end(PassResult.Kind.FINISHED);
    assertThat(schedule.requests(PARTITION)).isEqualTo(Map.of(7L, PENDING));

    check(0);
    next();
    end(PassResult.Kind.FAILED);
    assertThat(schedule.requests(PARTITION)).isEqualTo(Map.of(7L, FAILED));
  }

  @Test
  void aRequestOutlivesInterruptionsUntilTheyAreAProblem() {
    cluster.seal(10);
    request(0, 7);
    for (int i = 0; i < CompactionSchedule.INTERRUPTIONS_MAX; i++) {
      assertThat(schedule.requests(PARTITION)).isEqualTo(Map.of(7L, PENDING));
      assertThat(problem()).isNull();
      check(0);
      assertThat(next()).isZero();
      end(PassResult.Kind.INTERRUPTED);
      cluster.advance(SECOND);
    }

    assertThat(schedule.requests(PARTITION)).isEqualTo(Map.of(7L, FAILED));
    assertThat(problem()).isNotNull();
  }

  @Test
  void aRequestWhoseSegmentCannotRollFailsAndIsForgottenLater() {
    cluster.openRecords = 10;
    request(0, 7);
    cluster.advance(CompactionSchedule.PATIENCE_NANOS);
    check(0, 0);
    assertThat(schedule.requests(PARTITION)).isEqualTo(Map.of(7L, FAILED));
    assertThat(problem().message()).isEqualTo("the open segment cannot be sealed");

    cluster.openRecords = 0;
    cluster.advance(PassRequests.KEPT_NANOS);
    check(0, 0);

    assertThat(schedule.known()).isEmpty();
  }

  @Test
  void anUnavailableSegmentBecomesAProblemIfItLasts() {
    cluster.statuses.remove(cluster.seal(10));
    check(0);
    assertThat(problem()).isNull();

    cluster.advance(CompactionSchedule.PATIENCE_NANOS);

    assertThat(problem().message()).contains("segment 1");
  }

  @Test
  void theMaximumLagRollsAnOpenSegmentWithRecords() {
    check(0);
    cluster.advance(200 * SECOND);
    cluster.openRecords = 1;
    check(0);
    cluster.advance(99 * SECOND);
    check(0);
    assertThat(rolls).isEmpty();

    cluster.advance(SECOND);
    check(0);

    assertThat(rolls).containsExactly("max.compaction.lag.ms");
  }

  private void beginRewriteOfCleanSegment(WriterId owner) {
    SegmentId sealed = cluster.seal(10);
    cluster.markClean(CompactionState.NO_TOMBSTONE);
    cluster.begin(owner, sealed, sealed);
    assertThat(PassScope.isIdle(cluster.partition(), cluster.scope().policy(), 0, 0)).isFalse();
  }

  @Test
  void aCrashBeforeTheCommitIsCleanedUpEvenIfNoPassIsDue() {
    beginRewriteOfCleanSegment(cluster.writerOf(cluster.second));
    cluster.live.remove(cluster.second.node());

    check(0);

    assertThat(cluster.pending()).isNull();
    assertThat(cluster.partition().chain().getFirst().isRewritten()).isFalse();
    assertThat(next()).isEqualTo(-1);
  }

  @Test
  void aLiveOwnersRewriteIsCancelledOnlyWhenItStalls() {
    beginRewriteOfCleanSegment(cluster.writerOf(cluster.second));
    cluster.seal(1_000);
    check(0);
    cluster.advance(CompactionSchedule.OWNER_STALL_NANOS - 1);
    check(0);
    assertThat(cluster.pending()).isNotNull();
    assertThat(next()).isEqualTo(-1);

    cluster.advance(1);
    check(0, 0);

    assertThat(cluster.pending()).isNull();
    assertThat(next()).isZero();
  }

  @Test
  void theOwnRewriteIsCancelledOnlyOutsideAPass() {
    SegmentId sealed = cluster.seal(10);
    check(0);
    next();
    cluster.begin(cluster.leader, sealed, sealed);
    check(0);
    assertThat(cluster.pending()).isNotNull();

    end(PassResult.Kind.INTERRUPTED);
    check(0);

    assertThat(cluster.pending()).isNull();
  }
}
