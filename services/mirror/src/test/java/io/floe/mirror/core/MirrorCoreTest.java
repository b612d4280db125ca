package io.floe.mirror.core;

import static io.floe.mirror.core.BatchConverterTest.fetched;
import static io.floe.mirror.core.BatchConverterTest.plain;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.mirror.core.MirrorCore.Kind;
import io.floe.mirror.core.MirrorCore.Request;
import io.floe.model.batch.BatchHeader;
import io.floe.model.mirror.MirrorPartition;
import io.floe.model.mirror.MirrorPartition.Epoch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The cases that the simulation reaches rarely or not at all. The copy ends at 10, in epoch 3.
final class MirrorCoreTest implements MirrorCore.Host {
  private final MirrorCore core = new MirrorCore(this, MirrorRules.SAFE);
  private final List<String> effects = new ArrayList<>();
  private MirrorPartition stored = MirrorPartition.NEW.followedBy(new Epoch(3, 0));
  private long end = 10;
  private long now;
  private boolean mayJump;
  private boolean isCompacted;
  private boolean mayLackBatches;

  @Override
  public boolean mayJump() {
    return mayJump;
  }

  @Override
  public boolean isCompacted() {
    return isCompacted;
  }

  @Override
  public boolean mayLackBatches() {
    return mayLackBatches;
  }

  @Override
  public void requireVerification(String reason) {
    effects.add("verify: " + reason);
  }

  @Override
  public MirrorPartition stored() {
    return stored;
  }

  @Override
  public long logEnd() {
    return end;
  }

  @Override
  public void append(ByteBuffer batch) {
    effects.add("append " + BatchHeader.baseOffset(batch, 0));
  }

  @Override
  public void beginEpoch(Epoch expected, Epoch next, long skippedTo) {
    effects.add("begin " + next.number() + " at " + next.offset());
  }

  @Override
  public void fail(String reason, boolean hasDiverged) {
    effects.add((hasDiverged ? "diverged: " : "failed: ") + reason);
  }

  private Request ask(Kind kind, long value) {
    now += 1_000_000_000;
    Request request = core.next(now);
    assertThat(request).extracting(Request::kind, Request::value).containsExactly(kind, value);
    core.sent();
    return request;
  }

  private void check(int epoch, long epochEnd) {
    core.sourceLeader(5);
    core.epochEnds(ask(Kind.EPOCH_END, 3), epoch, epochEnd);
  }

  private void deliver(long offset, ByteBuffer... batches) {
    core.fetched(
        ask(Kind.FETCH, offset), fetched(List.of(), batches), () -> effects.add("release"), now);
  }

  @Test
  void drainsAndCommitsAnEpochBeforeItsFirstBatch() {
    check(3, 11);
    deliver(10, plain(3, 10), plain(5, 11));
    assertThat(effects).containsExactly("append 10");
    core.appended(0, true, now);
    stored = stored.followedBy(new Epoch(5, 11));
    core.epochProposed(now);
    core.appended(0, true, now);
    assertThat(effects).containsExactly("append 10", "begin 5 at 11", "append 11", "release");
  }

  @Test
  void aShorterEpochIsTruncation() {
    check(3, 9);
    assertThat(effects)
        .containsExactly(
            "diverged: the source has truncated its log to offset 9, and the copy ends at 10");
    assertThat(core.next(now)).isNull();
  }

  @Test
  void anUnknownEpochIsProbedAndABatchAfterTheEndProvesNothingSound() {
    check(-1, -1);
    deliver(9, plain(4, 10));
    assertThat(effects.getFirst()).startsWith("diverged: the source has lost its epoch 3");
  }

  @Test
  void aCompactedSourceThatHasForgottenTheEpochIsFollowedOnceAVerificationIsRequired() {
    isCompacted = true;
    check(2, 14);
    deliver(9, plain(4, 14));
    assertThat(effects)
        .containsExactly(
            "verify: the source has neither its epoch 3 nor a batch at offset 9", "release");
    assertThat(core.next(now)).isNull();
    core.verificationRequired(false, now);
    check(2, 14);
    deliver(9, plain(4, 14));
    core.verificationRequired(true, now);
    deliver(10, plain(4, 14));
    assertThat(effects).endsWith("begin 4 at 10");
  }

  @Test
  void anOlderEpochAtTheLastOffsetIsDivergenceEvenIfTheSourceIsCompacted() {
    isCompacted = true;
    check(2, 14);
    deliver(9, plain(2, 11));
    assertThat(effects.getFirst()).startsWith("diverged");
  }

  private void findNothing(long offset, int times) {
    for (int read = 0; read < times; read++) {
      core.foundNothing(ask(Kind.FETCH, offset), 13, now);
    }
  }

  @Test
  void coversLastOffsetsWithoutABatchInTheLeadersEpoch() {
    mayLackBatches = true;
    check(3, 13);
    findNothing(10, 4);
    assertThat(effects).isEmpty();
    findNothing(12, 1);
    core.verificationRequired(true, now);
    stored = stored.followedBy(new Epoch(5, 10));
    core.epochProposed(now);
    assertThat(effects)
        .containsExactly(
            "verify: the source returns no batch for offsets 10 to 12",
            "begin 5 at 10",
            "append 10");
    assertThat(core.position()).isEqualTo(13);
  }

  @Test
  void coversNothingThatTheSourceMayOnlyBeSlowToRead() {
    check(3, 13);
    findNothing(10, 20);
    mayLackBatches = true;
    findNothing(10, 1);
    deliver(12, plain(3, 12));
    findNothing(10, 3);
    assertThat(effects).containsExactly("release");
  }

  @Test
  void repeatsAJumpUntilTheLogHasMadeIt() {
    long far = 10_000_000_000_000L;
    mayJump = true;
    check(3, far + 1);
    deliver(10, plain(3, far));
    assertThat(core.next(now)).isNull();
    end = 11;
    core.appended(0, true, now);
    stored = stored.followedBy(new Epoch(3, far));
    core.epochProposed(now);
    now += 1_000_000_000;
    assertThat(core.next(now)).isNull();
    end = far;
    core.epochProposed(now);
    check(3, far + 1);
    deliver(far, plain(3, far));
    assertThat(effects)
        .containsExactly(
            "append 10", "release", "begin 3 at " + far, "begin 3 at " + far, "append " + far);
  }

  @Test
  void readsAFaultThreeTimesAndCanRetry() {
    check(3, 20);
    for (int read = 0; read < 3; read++) {
      assertThat(effects).isEmpty();
      core.corrupt(ask(Kind.FETCH, 10), now);
    }
    assertThat(effects).containsExactly("failed: the source reports a corrupt batch at offset 10");
    core.retry();
    ask(Kind.EPOCH_END, 3);
  }

  @Test
  void waitsWhileTheLogEndIsUnknown() {
    end = -1;
    core.sourceLeader(5);
    assertThat(core.next(now)).isNull();
  }

  @Test
  void anOffsetBeyondALaggingLeaderIsOnlyCheckedAgain() {
    check(3, 20);
    core.outOfRange(ask(Kind.FETCH, 10));
    core.logStarts(ask(Kind.LOG_START, 0), 0, now);
    ask(Kind.EPOCH_END, 3);
    assertThat(effects).isEmpty();
  }

  @Test
  void boundsTheAppendsInFlightAndTheOffsetsThatItSkips() {
    check(3, 20);
    deliver(10, plain(3, 1L << 41));
    assertThat(effects).hasSize(1_024);
    assertThat(core.next(now)).isNull();

    MirrorCoreTest other = new MirrorCoreTest();
    other.check(3, 20);
    other.core.outOfRange(other.ask(Kind.FETCH, 10));
    other.core.logStarts(other.ask(Kind.LOG_START, 0), 1L << 43, now);
    assertThat(other.effects).singleElement().asString().startsWith("failed").contains("2^42");
  }
}
