package io.floe.cli.start;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.cli.output.CapturedTerminal;
import io.floe.cli.output.CommandFailure;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ConfigOverridesTest {
  private static final Config DEFAULTS =
      ConfigFactory.parseString(
          """
          floe.storage.io = auto
          floe.storage.inflight-bytes-max = 64 MiB
          floe.node.stop-timeout = 8 s
          floe.node.names = [a]
          floe.node.scrub = on
          floe.node.unset = null
          floe.groups.kafka {}
          floe.journal.dir = ""
          pekko.loglevel = INFO
          """);

  private final CapturedTerminal err = new CapturedTerminal();

  private Config with(String key, String value) {
    return ConfigOverrides.given(Map.of(key, value), DEFAULTS, err.terminal());
  }

  @Test
  void warnsOfADurationWithoutAUnit() {
    with("floe.node.stop-timeout", "30s");
    with("floe.node.stop-timeout", "5000");
    with("floe.storage.inflight-bytes-max", "30");
    assertThat(err.lines()).isEmpty();

    assertThat(with("floe.node.stop-timeout", "30").getDuration("floe.node.stop-timeout"))
        .isEqualTo(Duration.ofMillis(30));
    assertThat(err.lines()).singleElement().asString().contains("means 30 milliseconds", "8 s");
  }

  @Test
  void readsBooleansInAnyCaseAndLeavesOtherWordsAlone() {
    assertThat(with("floe.node.scrub", "False").getBoolean("floe.node.scrub")).isFalse();
    assertThat(with("floe.storage.io", "No").getString("floe.storage.io")).isEqualTo("No");
  }

  @Test
  void laysValuesOverTheDefaults() {
    assertThat(with("floe.storage.io", "file_channel").getString("floe.storage.io"))
        .isEqualTo("file_channel");
    assertThat(
            with("floe.storage.inflight-bytes-max", "1 KiB")
                .getBytes("floe.storage.inflight-bytes-max"))
        .isEqualTo(1024);
    assertThat(with("floe.node.stop-timeout", "3 s").getDuration("floe.node.stop-timeout"))
        .isEqualTo(Duration.ofSeconds(3));
    assertThat(with("floe.node.names", "[x, y]").getStringList("floe.node.names"))
        .containsExactly("x", "y");
  }

  @Test
  void takesASettingWithoutADefault() {
    assertThat(with("floe.node.unset", "1").getInt("floe.node.unset")).isEqualTo(1);
  }

  @Test
  void takesAnySettingOfPekko() {
    assertThat(
            with("pekko.actor.my-dispatcher.throughput", "5")
                .getInt("pekko.actor.my-dispatcher.throughput"))
        .isEqualTo(5);
  }

  @Test
  void takesNamesOfKafkaWhereTheyBelong() {
    assertThat(
            with("floe.groups.kafka.offsets.retention.minutes", "5")
                .getInt("floe.groups.kafka.offsets.retention.minutes"))
        .isEqualTo(5);
  }

  @Test
  void refusesAnUnknownSettingWithTheNearestName() {
    assertThatThrownBy(() -> with("floe.storage.oi", "x"))
        .isInstanceOf(CommandFailure.class)
        .hasMessageContaining("floe.storage.oi")
        .hasMessageContaining("did you mean floe.storage.io?");
    assertThatThrownBy(() -> with("storage.io", "x")).hasMessageContaining("no such setting");
  }

  /// The node keeps its metadata in its data directory, whatever is said here.
  @Test
  void refusesWhatAnOptionDecidesAndNamesIt() {
    assertThatThrownBy(() -> with("floe.journal.dir", "/fast/disk"))
        .isInstanceOf(CommandFailure.class)
        .hasMessageContaining("--set floe.journal.dir: it follows from --data-dir");
    assertThatThrownBy(() -> with("floe.journal", "{dir = /fast/disk}"))
        .hasMessageContaining("--data-dir");
  }

  @Test
  void refusesWhatIsNoSetting() {
    assertThatThrownBy(() -> with("floe..x", "1")).hasMessageContaining("is no setting's name");
    assertThatThrownBy(() -> with("floe.node.names", "[x"))
        .hasMessageContaining("--set floe.node.names");
  }
}
