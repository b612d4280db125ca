package io.floe.consensus.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CrashDetectorTest {
  private static final long MILLISECOND = 1_000_000L;
  private static final long SECOND = 1_000 * MILLISECOND;

  private final CrashDetector detector = new CrashDetector(5 * SECOND, 0);

  @Test
  void signalsOnceWhenAPeerThatHadAcceptedRefuses() {
    detector.connected(0);
    detector.closed(SECOND);
    assertThat(detector.pauseNanos()).isZero();
    assertThat(detector.refused(SECOND)).isTrue();
    assertThat(detector.pauseNanos()).isEqualTo(SECOND);
    assertThat(detector.refused(60 * SECOND)).isFalse();
  }

  @Test
  void aPeerThatNeverAcceptedGivesNoSignal() {
    assertThat(detector.refused(60 * SECOND)).isFalse();
  }

  @Test
  void triesAgainSoonWhileADyingListenerAcceptsOrDropsAttempts() {
    detector.connected(0);
    detector.closed(SECOND);
    detector.connected(SECOND);
    detector.closed(SECOND);
    assertThat(detector.connectTimeoutNanos()).isEqualTo(100 * MILLISECOND);
    detector.failed();
    assertThat(detector.pauseNanos()).isEqualTo(2 * MILLISECOND);
    assertThat(detector.refused(2 * SECOND)).isTrue();
  }

  @Test
  void connectsOnceASecondToAProxyThatClosesEveryConnection() {
    for (int i = 0; i < 20; i++) {
      detector.connected(i * SECOND);
      detector.closed(i * SECOND);
    }
    assertThat(detector.pauseNanos()).isEqualTo(SECOND);
    detector.connected(20 * SECOND);
    detector.closed(30 * SECOND);
    assertThat(detector.pauseNanos()).isZero();
  }

  @Test
  void waitsLongerForADistantPeer() {
    detector.failed();
    detector.failed();
    assertThat(detector.connectTimeoutNanos()).isEqualTo(400 * MILLISECOND);
  }

  @Test
  void postponesASignalThatFollowsAnotherTooSoon() {
    detector.connected(0);
    detector.closed(SECOND);
    assertThat(detector.refused(SECOND)).isTrue();
    detector.connected(2 * SECOND);
    detector.closed(3 * SECOND);
    assertThat(detector.refused(3 * SECOND)).isFalse();
    assertThat(detector.refused(6 * SECOND)).isTrue();
  }
}
