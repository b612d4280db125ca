package io.floe.consensus.replication.core.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DiskStallDetectorTest {
  private final DiskStallDetector detector = new DiskStallDetector(20, 10, WriterRules.SAFE, 0);

  @Test
  void reportsAStallAfterTheTimeoutSinceTheLastProgress() {
    assertThat(detector.check(10, 0, 5, false)).isFalse();
    assertThat(detector.check(20, 1, 5, false)).isFalse();
    assertThat(detector.check(30, 1, 5, false)).isFalse();
    assertThat(detector.check(40, 1, 5, false)).isFalse();
    assertThat(detector.check(41, 1, 5, false)).isTrue();
  }

  @Test
  void doesNotBlameTheDiskForAPauseOfTheProcess() {
    assertThat(detector.check(1_000, 0, 5, false)).isFalse();
  }

  @Test
  void expectsNoProgressOfAnIdleOrFencedSegment() {
    for (long now = 10; now < 100; now += 10) {
      boolean isFenced = now > 50;
      assertThat(detector.check(now, 0, isFenced ? 5 : 0, isFenced)).isFalse();
    }
  }
}
