package io.floe.storage.write;

import static io.floe.storage.write.BandwidthSaver.PERIOD_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QueueingDelayTest {
  @ParameterizedTest
  @CsvSource({
    "a network volume at its limit,      1000,  9000,  27, true",
    "a network volume with one writer,   1000,  1200, 200, false",
    "a slow disk that has no queue,     10000, 11000,  22, false",
    "a fast disk on a busy processor,      50,  1000, 240, false",
    "one hiccup of an idle disk,         1000, 80000,   1, false",
    "no operation,                       1000,     0,   0, false",
  })
  void tellsAQueueFromASlowDevice(
      String name, long fastestMicros, long micros, int count, boolean isQueued) {
    QueueingDelay delay = new QueueingDelay();
    delay.record(fastestMicros * 1_000);
    assertThat(delay.endPeriod(PERIOD_NANOS)).isFalse();
    for (int i = 0; i < count; i++) {
      delay.record(micros * 1_000);
    }
    assertThat(delay.endPeriod(PERIOD_NANOS)).as(name).isEqualTo(isQueued);
  }
}
