package io.floe.cli.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.cli.output.CapturedTerminal;
import io.floe.cli.output.CommandFailure;
import io.floe.model.metadata.TopicConfig;
import io.floe.model.metadata.TopicConfigRules;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TopicSettingsTest {
  private final CapturedTerminal err = new CapturedTerminal();

  private String convert(String name, String value) {
    return Objects.requireNonNull(
        TopicSettings.convert(Map.of(name, value), err.terminal()).get(name));
  }

  @ParameterizedTest
  @CsvSource({
    "retention.ms, 7d, 604800000",
    "retention.ms, 7 Days, 604800000",
    "retention.ms, 1w, 604800000",
    "retention.ms, P7D, 604800000",
    "retention.ms, 1y, 31536000000",
    "segment.ms, 1h30m, 5400000",
    "segment.ms, 1.5h, 5400000",
    "message.timestamp.after.max.ms, 250ms, 250",
    "retention.bytes, 1GB, 1000000000",
    "retention.bytes, 1gb, 1000000000",
    "retention.bytes, 1 GiB, 1073741824",
    "retention.bytes, 1G, 1073741824",
    "retention.bytes, 1.5TB, 1500000000000",
    "segment.bytes, 64Mi, 67108864",
    "max.message.bytes, 2048B, 2048",
  })
  void convertsAndEchoesUnits(String name, String typed, String sent) {
    assertThat(convert(name, typed)).isEqualTo(sent);
    assertThat(err.lines()).singleElement().asString().startsWith("floe: " + name + "=" + typed);
  }

  @Test
  void acceptsUnitsOrAnyCaseForEverySetting() {
    for (TopicConfig config : TopicConfigRules.highest().all()) {
      String typed = config.defaultValue().toUpperCase(Locale.ROOT);
      if (config.name().endsWith(".ms")) {
        typed = "2h";
      } else if (config.name().contains("bytes")) {
        typed = "2MB";
      }
      assertThat(TopicConfigRules.highest().problem(config.name(), convert(config.name(), typed)))
          .as(config.name())
          .isNull();
    }
    assertThat(convert("unclean.leader.election.enable", "No")).isEqualTo("false");
    assertThat(convert("unclean.leader.election.enable", "True")).isEqualTo("true");
    assertThat(convert("cleanup.policy", "Compact, Delete")).isEqualTo("compact,delete");
  }

  @ParameterizedTest
  @CsvSource({
    "retention.ms, -1",
    "retention.ms, 0",
    "retention.ms, 3600000",
    "retention.ms, 604800000",
    "retention.bytes, 1000",
    "no.such.ms, 7d",
  })
  void passesOtherValuesOnSilently(String name, String value) {
    assertThat(convert(name, value)).isEqualTo(value);
    assertThat(err.lines()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "flush.ms, 100, no effect in Floe",
    "max.message.bytes, 20000000, capped at 16777216"
  })
  void warnsOfSettingsThatWillNotApplyAsWritten(String name, String value, String note) {
    assertThat(convert(name, value)).isEqualTo(value);
    assertThat(err.lines()).singleElement().asString().contains("warning", name + ": " + note);
  }

  @ParameterizedTest
  @ValueSource(strings = {"7", "3600", "86400", "604800", "2592000"})
  void warnsOfNumbersThatSeemNotToBeMilliseconds(String value) {
    assertThat(convert("retention.ms", value)).isEqualTo(value);
    assertThat(err.lines()).singleElement().asString().contains("warning", "milliseconds");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "retention.ms | 6M",
        "retention.ms | 1GB",
        "retention.ms | 1,5h",
        "retention.ms | -7d",
        "retention.ms | PT-1S",
        "retention.ms | 0.5ms",
        "retention.ms | 999999999999y",
        "retention.ms | ''",
        "retention.bytes | 7d",
        "retention.bytes | 1,000",
        "retention.bytes | 1.000",
        "retention.bytes | 99999PB",
      })
  void refusesWhatIsAmbiguousOrOverflows(String name, String value) {
    assertThatThrownBy(() -> convert(name, value))
        .isInstanceOf(CommandFailure.class)
        .hasMessageStartingWith("--config " + name + "=" + value + ": expected");
  }

  @Test
  void refusesToDeleteAMisspeltSetting() {
    TopicSettings.checkDeleted(List.of("retention.ms", "segment.jitter.ms"), err.terminal());
    assertThat(err.lines()).isEmpty();
    TopicSettings.checkDeleted(List.of("favorite.color"), err.terminal());
    assertThat(err.lines()).singleElement().asString().contains("warning: favorite.color");
    assertThatThrownBy(() -> TopicSettings.checkDeleted(List.of("retention.sm"), err.terminal()))
        .hasMessageEndingWith("did you mean retention.ms?");
  }
}
