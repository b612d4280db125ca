package io.floe.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.adminclient.ConsumeOptions.Start;
import io.floe.cli.output.CapturedTerminal;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ConsumeFromTest {

  private static Start parsed(String text) {
    return ConsumeFrom.parse(text).start();
  }

  @Test
  void readsTheTwoEnds() {
    assertThat(parsed("earliest")).isEqualTo(new Start.Earliest());
    assertThat(parsed("latest")).isEqualTo(new Start.Latest());
  }

  @Test
  void readsANumberAsAnOffset() {
    assertThat(parsed("0")).isEqualTo(new Start.Offset(0));
    assertThat(parsed("9223372036854775807")).isEqualTo(new Start.Offset(Long.MAX_VALUE));
  }

  @Test
  void readsMillisecondsAfterAnAt() {
    assertThat(parsed("@1700000000123")).isEqualTo(new Start.Timestamp(1_700_000_000_123L));
  }

  @Test
  void readsTimesOfIso8601() {
    Start expected = new Start.Timestamp(1_769_860_800_000L);

    assertThat(parsed("2026-01-31T12:00:00Z")).isEqualTo(expected);
    assertThat(parsed("2026-01-31T12:00:00.000Z")).isEqualTo(expected);
    assertThat(parsed("2026-01-31T13:00:00+01:00")).isEqualTo(expected);
    assertThat(parsed("2026-01-31T07:00-05:00")).isEqualTo(expected);
    assertThat(parsed("2026-01-31T12:00")).isEqualTo(expected);
  }

  @Test
  void readsADayAsItsFirstMomentInUtc() {
    assertThat(parsed("2026-01-31")).isEqualTo(parsed("2026-01-31T00:00:00Z"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2026-01-31 12:00:00",
        " 2026-01-31 12:00 ",
        "2026-01-31t12:00:00z",
        "2026-01-31 12:00:00,000",
        "2026-01-31 12:00:00 UTC",
        "2026-01-31 13:00:00 +0100",
        "2026-01-31 13:00:00+01",
        "2026-01-31 7:00 -05:00",
        "2026-01-31 13:00 Europe/Berlin",
      })
  void readsTimesAsLogsAndDatabasesPrintThem(String text) {
    assertThat(parsed(text)).isEqualTo(parsed("2026-01-31T12:00:00Z"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"1h", "-1h", "1 hour ago", "60m", "0.5h30m", "PT1H"})
  void readsADurationAsThatLongAgo(String text) {
    assertThat(ConsumeFrom.parse(text, Instant.parse("2026-01-31T13:00:00Z")).start())
        .isEqualTo(parsed("2026-01-31T12:00:00Z"));
  }

  @Test
  void neverAsksForANegativeTimestamp() {
    assertThat(parsed("1969-12-31T23:59:59.999Z")).isEqualTo(new Start.Timestamp(0));
    assertThat(parsed("1000y")).isEqualTo(new Start.Timestamp(0));
  }

  private static List<String> echo(String text) {
    CapturedTerminal err = new CapturedTerminal();
    ConsumeFrom.parse(text).echo("--to", err.terminal());
    return err.lines();
  }

  @Test
  void echoesTimesOnly() {
    assertThat(echo("LATEST")).isEmpty();
    assertThat(echo("1700000000")).isEmpty();
    assertThat(echo("@1700000000000"))
        .containsExactly("floe: --to @1700000000000 is 2023-11-14T22:13:20Z");
    assertThat(echo("2026-01-31 12:00"))
        .containsExactly(
            "floe: --to 2026-01-31 12:00 is 2026-01-31T12:00:00Z (UTC, as it names no time zone)");
  }

  @Test
  void warnsOfSecondsAndMicrosecondsButStillReadsMilliseconds() {
    assertThat(parsed("@1700000000")).isEqualTo(new Start.Timestamp(1_700_000_000L));
    assertThat(echo("@1700000000"))
        .singleElement()
        .asString()
        .contains("warning", "1970-01-20", "for 2023-11-14T22:13:20Z write @1700000000000");
    assertThat(echo("@1700000000000000")).singleElement().asString().contains("warning");
    assertThat(echo("@0")).singleElement().asString().doesNotContain("warning");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "01/02/2026",
        "2026-01-31 12",
        "2026-01-31 2:00 PM",
        "1M",
        "1h30",
        "",
        "yesterday",
        "-1",
        "@",
        "@-5",
        "@x",
        "99999999999999999999",
        "2026-02-30"
      })
  void refusesTheRestAndQuotesIt(String text) {
    assertThatThrownBy(() -> ConsumeFrom.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("'" + text + "'");
  }
}
