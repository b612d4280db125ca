package io.floe.consensus.replication.core.repair;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PlanPaceTest {
  private static final long MILLIS = 1_000_000;
  private static final long BEGAN = -5 * MILLIS;

  private static boolean isRested(long tookMillis, long afterMillis) {
    PlanPace pace = new PlanPace();
    long ended = BEGAN + tookMillis * MILLIS;
    pace.planned(BEGAN, ended);
    return pace.isRested(ended + afterMillis * MILLIS);
  }

  @Test
  void plansOfManySegmentsAreMadeNowAndThen() {
    assertThat(isRested(500, 9_999)).isFalse();
    assertThat(isRested(500, 10_000)).isTrue();
    assertThat(isRested(60_000, 60_000)).as("slow once").isTrue();
  }

  @Test
  void aSmallClusterIsPlannedAtEachTick() {
    assertThat(isRested(2, 1_000)).isTrue();
  }
}
