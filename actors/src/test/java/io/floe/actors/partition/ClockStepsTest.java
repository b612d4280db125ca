package io.floe.actors.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.ClockSteps;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ClockStepsTest {
  private static final Duration LOOK = Duration.ofSeconds(10);
  private static final Duration YEAR = Duration.ofDays(365);

  private long millis = 1_800_000_000_000L;
  private long nanos = Long.MAX_VALUE - 5;
  private final ClockSteps steps = new ClockSteps(millis, nanos);

  private long look(Duration ofDay, Duration steady) {
    millis += ofDay.toMillis();
    nanos += steady.toNanos();
    return steps.look(millis, nanos);
  }

  @Test
  void clockThatJumpedIsBelievedOnceItWasInStepForAWhile() {
    assertThat(look(LOOK, LOOK)).isZero();
    assertThat(steps.isDoubted()).isFalse();
    assertThat(look(YEAR.plus(LOOK), LOOK)).isEqualTo(YEAR.toMillis());
    assertThat(steps.isDoubted()).isTrue();
    Duration inStep = Duration.ZERO;
    while (inStep.compareTo(ClockSteps.DOUBT.minus(LOOK)) < 0) {
      assertThat(look(LOOK, LOOK)).as("said once").isZero();
      assertThat(steps.isDoubted()).isTrue();
      inStep = inStep.plus(LOOK);
    }
    look(LOOK, LOOK);
    assertThat(steps.isDoubted()).isFalse();
  }

  @Test
  void puttingItRightIsAJumpToo() {
    look(YEAR, LOOK);
    look(ClockSteps.DOUBT.minus(LOOK), ClockSteps.DOUBT.minus(LOOK));
    assertThat(look(YEAR.negated(), LOOK)).isNegative();
    look(LOOK, LOOK);
    assertThat(steps.isDoubted()).isTrue();
  }

  @Test
  void longPauseBetweenTwoLooksIsNoJump() {
    assertThat(look(YEAR, YEAR)).isZero();
    assertThat(look(LOOK.plusSeconds(50), LOOK)).as("slewed").isZero();
    assertThat(steps.isDoubted()).isFalse();
  }
}
