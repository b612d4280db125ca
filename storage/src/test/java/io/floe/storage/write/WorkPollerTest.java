package io.floe.storage.write;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class WorkPollerTest {
  private static final long NEVER = 1_000_000_000;
  private static final long SOON = 50_000;

  private long nowNanos;
  private long tickNanos = 1_000;
  private long workAtNanos;
  private final WorkPoller poller =
      new WorkPoller(() -> nowNanos += tickNanos, () -> nowNanos >= workAtNanos);

  /// How long one poll takes when work arrives after a delay.
  private long polledNanos(long delayNanos) {
    return polledNanos(delayNanos, 1);
  }

  private long polledNanos(long delayNanos, int lastGroupSegments) {
    long start = nowNanos;
    workAtNanos = start + delayNanos;
    poller.poll(lastGroupSegments);
    return nowNanos - start;
  }

  @Test
  void keepsPollingWhileWorkArrivesInTime() {
    for (int i = 0; i < 10; i++) {
      assertThat(polledNanos(SOON)).isEqualTo(SOON);
    }
  }

  @Test
  void pollsOnlyAfterAGroupOfOneSegment() {
    assertThat(polledNanos(SOON, 0)).isZero();
    assertThat(polledNanos(SOON, 2)).isZero();
    assertThat(polledNanos(SOON, 1)).isEqualTo(SOON);
  }

  @Test
  void givesUpAtTheLimit() {
    assertThat(polledNanos(NEVER)).isEqualTo(WorkPoller.POLL_NANOS_MAX + tickNanos);
  }

  @Test
  void pollsMoreAndMoreRarelyWhenNothingArrives() {
    assertThat(IntStream.range(0, 260).filter(_ -> polledNanos(NEVER) > 0).toArray())
        .containsExactly(0, 2, 6, 14, 30, 62, 126, 191, 256);
  }

  @Test
  void oneSuccessEndsTheBackoff() {
    IntStream.range(0, 200).forEach(_ -> polledNanos(NEVER));
    IntStream.rangeClosed(0, WorkPoller.SKIPS_MAX).forEach(_ -> polledNanos(SOON));

    assertThat(polledNanos(SOON)).isEqualTo(SOON);
    assertThat(polledNanos(SOON)).isEqualTo(SOON);
  }

  @Test
  void workThatIsSeenOnlyAfterALongYieldCountsAsAFailure() {
    tickNanos = WorkPoller.POLL_NANOS_MAX;
    assertThat(polledNanos(SOON)).isPositive();
    assertThat(polledNanos(SOON)).isZero();
  }

  @Test
  void workThatIsAlreadyThereLeavesTheBackoffAsItIs() {
    assertThat(polledNanos(NEVER)).isPositive();
    assertThat(polledNanos(0)).isZero();
    assertThat(polledNanos(SOON)).isZero();
    assertThat(polledNanos(SOON)).isEqualTo(SOON);
  }
}
