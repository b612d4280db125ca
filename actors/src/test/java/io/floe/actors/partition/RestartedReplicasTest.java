package io.floe.actors.partition;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RestartedReplicasTest {
  private final RestartedReplicas copies = new RestartedReplicas();

  @Test
  void aFirstWordIsNoReturn() {
    copies.rejoined(1, 0, 0);
    copies.rejoined(2, 0, 10);
    copies.durable(1, 10);
    copies.durable(2, 10);
    assertThat(copies.isAnyComplete()).isFalse();
  }

  @Test
  void countsOnceItHoldsWhatTheSegmentHadWhenItCameBack() {
    copies.rejoined(1, 0, 0);
    copies.rejoined(1, 5, 10);
    copies.durable(2, 20);
    copies.durable(1, 9);
    assertThat(copies.isAnyComplete()).isFalse();
    copies.durable(1, 10);
    assertThat(copies.isAnyComplete()).isTrue();
    copies.clear();
    copies.durable(1, 11);
    assertThat(copies.isAnyComplete()).isFalse();
  }

  @Test
  void countsAtOnceWhenNothingIsMissing() {
    copies.rejoined(1, 0, 0);
    copies.rejoined(1, 10, 10);
    assertThat(copies.isAnyComplete()).isTrue();
  }
}
