package io.floe.actors.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfiguredTopicDefaultsTest {

  private static Map<String, String> read(String section) {
    return ConfiguredTopicDefaults.read(
        ConfigFactory.parseString("topic-defaults {" + section + "}"));
  }

  @Test
  void readsBothKindsOfNamesAndUnits() {
    assertThat(
            read(
                """
                log.retention.hours = 720
                "segment.ms" = 1h
                max.message.bytes = 2 MiB
                retention.bytes = -1
                log.cleanup.policy = [compact, delete]
                floe.durability = written
                """))
        .isEqualTo(
            Map.of(
                "log.retention.hours", "720",
                "log.roll.ms", "3600000",
                "message.max.bytes", "2097152",
                "log.retention.bytes", "-1",
                "log.cleanup.policy", "compact,delete",
                "floe.durability", "written"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          log.retension.ms = 5                                 | did you mean log.retention.ms?
          num.partitions = 5                                   | num.partitions is no topic setting
          log.retention.hours = 30d                            | log.retention.hours=30d is not a whole number
          retention.ms = 3 moons                               | : retention.ms=3 moons is not a whole number
          retention.ms = 5, log.retention.ms = 6               | retention.ms is set twice
          min.compaction.lag.ms = 5, max.compaction.lag.ms = 4 | is less than
          """)
  void namesAMistake(String section, String message) {
    assertThatThrownBy(() -> read(section)).hasMessageContainingAll("floe.topic-defaults", message);
  }
}
