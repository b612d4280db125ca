package io.floe.model.schedule;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DueTimeTest {
  private static final long NOON = 1_769_860_800_000L;

  private static long delay(String text) {
    return DueTime.delay(
        ByteBuffer.wrap(("x" + text + "5s").getBytes(UTF_8)), 1, text.getBytes(UTF_8).length);
  }

  private static long time(String text) {
    return DueTime.time(
        ByteBuffer.wrap(("1" + text + "1").getBytes(UTF_8)), 1, text.getBytes(UTF_8).length);
  }

  @ParameterizedTest
  @CsvSource({
    "0s,0",
    "500ms,500",
    "30s,30000",
    "15m,900000",
    "2h,7200000",
    "7d,604800000",
    "PT15M,900000",
    "P1DT0.0001S,86400001",
    "1h30m0s,5400000",
    "1.5s,1500",
    "0.1ms,1",
    "1m5ms,60005"
  })
  void readsADelay(String text, long millis) {
    assertThat(delay(text)).isEqualTo(millis);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "30",
        "-5s",
        "+5s",
        "5 s",
        " 5s",
        "5S",
        "6M",
        "1w",
        "s",
        "1.s",
        ".5s",
        "1s1h",
        "1m1m",
        "500us",
        "5sec",
        "P1M",
        "PT-1S",
        "-PT1S",
        "1e3s",
        "99999999999999999999d",
        "9223372036854775807ms",
        "\u0665s"
      })
  void refusesADelayThatItWouldHaveToGuess(String text) {
    assertThatThrownBy(() -> delay(text))
        .isInstanceOf(DueTime.Malformed.class)
        .hasMessageContaining("such as 500ms");
  }

  @ParameterizedTest
  @CsvSource({
    "2026-01-31T12:00:00Z,0",
    "2026-01-31T13:00+01:00,0",
    "2026-01-31 12:00:00.000001+00:00,1",
    "2026-01-31T13:00:00+01:00[Europe/Berlin],0",
    "1769860800,0",
    "1769860800.2501,251",
    "1769860800007,7",
    "1769860800007.5,8"
  })
  void readsATime(String text, long afterNoon) {
    assertThat(time(text)).isEqualTo(NOON + afterNoon);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "0",
        "30",
        "2026-01-31",
        "2026-01-31T12:00:00",
        "2026-02-30T12:00:00Z",
        "2026-01-31T12:00:00 CET",
        "20260131",
        "176986080000",
        "1769860800000000",
        "1769860800000000000",
        "-1769860800",
        "1769860800.",
        "1.7e12",
        "tomorrow"
      })
  void refusesATimeThatItWouldHaveToGuess(String text) {
    assertThatThrownBy(() -> time(text))
        .isInstanceOf(DueTime.Malformed.class)
        .hasMessageContaining("2026-01-31T12:00:00Z");
  }

  @Test
  void eightBytesAreMillisecondsAndNoOtherUnit() {
    assertThat(DueTime.time(ByteBuffer.allocate(8).putLong(NOON), 0, 8)).isEqualTo(NOON);
    for (long other : new long[] {NOON / 1_000, NOON * 1_000, Long.reverseBytes(NOON), -1}) {
      assertThatThrownBy(() -> DueTime.time(ByteBuffer.allocate(8).putLong(other), 0, 8))
          .isInstanceOf(DueTime.Malformed.class);
    }
  }
}
