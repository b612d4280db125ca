package io.floe.consensus.replication.core.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RestartedReplicasTest {
  private final RestartedReplicas replicas = new RestartedReplicas();

  @Test
  void aFirstWordIsNoReturn() {
    replicas.rejoined(1, 0, 0, 0);
    replicas.rejoined(2, 0, 0, 10);
    replicas.durable(1, 10);
    replicas.durable(2, 10);
    assertThat(replicas.isAnyComplete()).isFalse();
  }

  @Test
  void countsOnceItHoldsWhatTheSegmentHadWhenItCameBack() {
    replicas.rejoined(1, 0, 0, 0);
    replicas.rejoined(1, 5, 0, 10);
    replicas.durable(2, 20);
    replicas.durable(1, 9);
    assertThat(replicas.isAnyComplete()).isFalse();
    replicas.durable(1, 10);
    assertThat(replicas.isAnyComplete()).isTrue();
  }

  @Test
  void countsAtOnceWhenNothingIsMissing() {
    replicas.rejoined(1, 0, 0, 0);
    replicas.rejoined(1, 10, 0, 10);
    assertThat(replicas.isAnyComplete()).isTrue();
  }
}
