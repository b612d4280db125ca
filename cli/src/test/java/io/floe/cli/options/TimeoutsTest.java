package io.floe.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.cli.output.CapturedTerminal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TimeoutsTest {
  private final CapturedTerminal err = new CapturedTerminal();

  @ParameterizedTest
  @CsvSource({"30, 30", "30s, 30", "2m, 120", "30000ms, 30", "3600, 3600"})
  void readsSecondsOrADuration(String text, int seconds) {
    assertThat(Timeouts.parseSeconds(text, err.terminal())).isEqualTo(seconds);
    assertThat(err.lines()).isEmpty();
  }

  @Test
  void warnsOfWhatSeemsToBeMilliseconds() {
    assertThat(Timeouts.parseSeconds("30000", err.terminal())).isEqualTo(30_000);
    assertThat(err.lines()).singleElement().asString().contains("8 hours 20 minutes", "30000ms");
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "-1", "0s", "1500ms", "soon", "100y"})
  void refusesTheRest(String text) {
    assertThatThrownBy(() -> Timeouts.parseSeconds(text, err.terminal()))
        .hasMessageStartingWith("--timeout " + text);
  }
}
