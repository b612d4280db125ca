package io.floe.storage.write;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AppendRateTest {
  private static final long MILLIS = 1_000_000;

  private final AppendRate rate = new AppendRate();

  @Test
  void isHighFromTheBytesThatPayForASyncUntilAQuietSecond() {
    assertThat(rate.isHigh(5_000, 100, 0)).isFalse();
    assertThat(rate.isHigh(5_099, 100, 100 * MILLIS)).isFalse();
    assertThat(rate.isHigh(5_100, 100, 200 * MILLIS)).isTrue();
    assertThat(rate.isHigh(5_110, 100, 1_000 * MILLIS)).isTrue();
    assertThat(rate.isHigh(5_120, 100, 1_500 * MILLIS)).isTrue();
    assertThat(rate.isHigh(5_130, 100, 2_000 * MILLIS)).isFalse();
  }

  @Test
  void aBurstDoesNotCountAfterALongPause() {
    assertThat(rate.isHigh(0, 100, 0)).isFalse();
    assertThat(rate.isHigh(500, 100, MILLIS)).isTrue();
    assertThat(rate.isHigh(510, 100, 60_000 * MILLIS)).isFalse();
  }
}
