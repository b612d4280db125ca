package io.floe.actors.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.ClockSteps;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ClockStepsTest {
  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final Duration YEAR = Duration.ofDays(365);

  private long millis = 1_800_000_000_000L;
  private long nanos = Long.MAX_VALUE - 5;
  private final ClockSteps steps = new ClockSteps(millis, nanos);

  private long check(Duration ofDay, Duration steady) {
    millis += ofDay.toMillis();
    nanos += steady.toNanos();
    return steps.check(millis, nanos);
  }

  @Test
  void clockThatJumpedIsBelievedOnceItWasInStepForAWhile() {
    assertThat(check(INTERVAL, INTERVAL)).isZero();
    assertThat(steps.isDoubted()).isFalse();
    assertThat(check(YEAR.plus(INTERVAL), INTERVAL)).isEqualTo(YEAR.toMillis());
    assertThat(steps.isDoubted()).isTrue();
    Duration inStep = Duration.ZERO;
    while (inStep.compareTo(ClockSteps.DOUBT.minus(INTERVAL)) < 0) {
      assertThat(check(INTERVAL, INTERVAL)).as("said once").isZero();
      assertThat(steps.isDoubted()).isTrue();
      inStep = inStep.plus(INTERVAL);
    }
    check(INTERVAL, INTERVAL);
    assertThat(steps.isDoubted()).isFalse();
  }

  @Test
  void puttingItRightIsAJumpToo() {
    check(YEAR, INTERVAL);
    check(ClockSteps.DOUBT.minus(INTERVAL), ClockSteps.DOUBT.minus(INTERVAL));
    assertThat(check(YEAR.negated(), INTERVAL)).isNegative();
    check(INTERVAL, INTERVAL);
    assertThat(steps.isDoubted()).isTrue();
  }

  @Test
  void longPauseBetweenTwoLooksIsNoJump() {
    assertThat(check(YEAR, YEAR)).isZero();
    assertThat(check(INTERVAL.plusSeconds(50), INTERVAL)).as("slewed").isZero();
    assertThat(steps.isDoubted()).isFalse();
  }
}
