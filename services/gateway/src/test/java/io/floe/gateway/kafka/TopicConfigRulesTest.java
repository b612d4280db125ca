package io.floe.gateway.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.TopicConfig;
import io.floe.model.metadata.TopicConfigNotes;
import io.floe.model.metadata.TopicConfigRules;
import io.floe.model.metadata.TopicDefaultNames;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.Test;

/// Holds the topic settings against those of the Kafka version on the class path, and those of the
/// first feature level against what its release accepted.
final class TopicConfigRulesTest {
  private static final TopicConfigRules RULES = TopicConfigRules.highest();
  private static final TopicConfigRules INITIAL = TopicConfigRules.at(FeatureLevel.INITIAL);

  /// Every boundary of a range, with its neighbours, and every kind of word.
  private static final List<String> VALUES =
      List.of(
          """
          -9223372036854775808|-131073|-131072|-3|-2|-1|0|1|3|4|9|10|15|16|17|18|22|23|999|1000|\
          1023|1024|1048576|16777216|16777217|2147483639|2147483640|2147483647|2147483648|\
          9223372036854775807|9223372036854775808| 5 |+5|0.5|1.5|x||true|false| TRUE |False|delete|\
          compact|compact, delete|producer|uncompressed|none|gzip|snappy|lz4| zstd|ZSTD|CreateTime|\
          LogAppendTime|logappendtime|*|0:1|0:1, 12:3|0:1,*|0:|a:b"""
              .split("\\|", -1));

  private static Stream<ConfigDef.ConfigKey> kafkaKeys() {
    return LogConfig.configKeys().values().stream().filter(key -> !key.internalConfig);
  }

  private static TopicConfig config(String name) {
    return Objects.requireNonNull(RULES.named(name), name + " needs a decision");
  }

  private static boolean kafkaAccepts(String name, String value) {
    try {
      LogConfig.configDefCopy().parse(Map.of(name, value));
      return true;
    } catch (ConfigException e) {
      return false;
    }
  }

  @Test
  void showsExactlyKafkasSettingsWithTheirTypes() {
    assertThat(
            RULES.shown(Map.of()).stream()
                .filter(config -> !config.name().startsWith("floe."))
                .collect(Collectors.toMap(TopicConfig::name, config -> config.type().name())))
        .isEqualTo(kafkaKeys().collect(Collectors.toMap(key -> key.name, key -> key.type.name())));
    assertThat(RULES.problem("internal.segment.bytes", "5000")).contains("set segment.bytes");
  }

  @Test
  void hasKafkasDefaultsButTwo() {
    assertThat(
            kafkaKeys()
                .filter(
                    key ->
                        !ConfigDef.convertToString(key.defaultValue, key.type)
                            .equals(config(key.name).defaultValue()))
                .map(key -> key.name))
        .containsExactlyInAnyOrder("segment.bytes", "message.timestamp.after.max.ms");
    for (TopicConfig config : RULES.all()) {
      assertThat(RULES.problem(config.name(), config.defaultValue())).isNull();
    }
  }

  @Test
  void namesTheDefaultsAsKafkasBrokerDoes() {
    ServerTopicConfigSynonyms.TOPIC_CONFIG_SYNONYMS.forEach(
        (name, brokerName) -> assertThat(TopicDefaultNames.brokerName(name)).isEqualTo(brokerName));
  }

  @Test
  void judgesValuesAsKafkaDoesExceptWhereTheReferenceSaysSo() {
    Map<String, List<String>> differences = new TreeMap<>();
    for (String name : kafkaKeys().map(key -> key.name).toList()) {
      List<String> values =
          VALUES.stream()
              .filter(value -> kafkaAccepts(name, value) != (RULES.problem(name, value) == null))
              .toList();
      if (!values.isEmpty()) {
        differences.put(name, values);
      }
    }
    assertThat(differences)
        .isEqualTo(
            Map.of(
                "cleanup.policy", List.of(""),
                "segment.bytes", List.of("1024"),
                "unclean.leader.election.enable", List.of("true", " TRUE ")));
    assertThat(RULES.problem("unclean.leader.election.enable", "true")).contains("force-seal");
  }

  @Test
  void acceptsTheNamesThatKafka4RemovedAndShowsThemOnlyWhenSet() {
    Map<String, String> removed =
        Map.of(
            "message.format.version", "0.10.2-IV0",
            "message.downconversion.enable", "false",
            "message.timestamp.difference.max.ms", "1000");
    removed.forEach((name, value) -> assertThat(RULES.problem(name, value)).isNull());
    assertThat(RULES.shown(removed)).containsExactlyElementsOf(RULES.all());
    assertThat(RULES.problem("message.format.version", "new")).contains("not a Kafka version");
  }

  @Test
  void storesEqualValuesAsEqualText() {
    assertThat(RULES.normalized("preallocate", " TRUE")).isEqualTo("true");
    assertThat(RULES.normalized("compression.type", "zstd ")).isEqualTo("zstd");
    assertThat(RULES.normalized("cleanup.policy", "compact,\tdelete")).isEqualTo("compact,delete");
  }

  @Test
  void acceptsTheThrottledReplicasOfALargeTopic() {
    String name = "leader.replication.throttled.replicas";
    assertThat(RULES.problem(name, "100:1,".repeat(5_000) + "0:1")).isNull();
    assertThat(RULES.problem(name, "100:1,".repeat(6_000))).contains("at most 32767");
  }

  @Test
  void saysWhichSettingsDoNotApplyAsWritten() {
    for (TopicConfig config : RULES.all()) {
      assertThat(config.describe().startsWith("No effect in Floe: "))
          .as(config.name())
          .isEqualTo(!config.hasEffect());
    }
    Map<String, String> configs =
        Map.of(
            "preallocate", "true",
            "min.insync.replicas", "2",
            "max.message.bytes", "20000000",
            "segment.ms", "10",
            "retention.ms", "10");
    assertThat(TopicConfigNotes.of(configs, 1))
        .isEqualTo(
            Map.of(
                "preallocate", "no effect in Floe",
                "min.insync.replicas", "capped at the replication factor, 1",
                "max.message.bytes", "capped at 16777216",
                "segment.ms", "raised to 1000"));
    assertThat(TopicConfigNotes.of(configs, 2)).doesNotContainKey("min.insync.replicas");
  }

  /// The expectations are the verdicts of release f4bb073f and must never change.
  @Test
  void theInitialLevelJudgesAsItsReleaseDid() {
    assertThat(
            INITIAL.all().stream()
                .map(
                    c ->
                        c.name()
                            + " "
                            + (c.allowed().isEmpty() ? c.min() + ".." + c.max() : c.allowed()))
                .collect(Collectors.joining("\n"))
                .replace(Long.toString(Long.MAX_VALUE), ""))
        .isEqualTo(
            """
            cleanup.policy [delete, compact]
            compression.type [producer]
            delete.retention.ms 0..
            floe.durability [synced, written]
            floe.segment.records 1..
            floe.writer.rotation [none, roll]
            flush.messages 1..
            flush.ms 0..
            max.compaction.lag.ms 1..
            max.message.bytes 1024..16777216
            message.timestamp.type [CreateTime]
            min.cleanable.dirty.ratio 0..1
            min.compaction.lag.ms 0..
            min.insync.replicas 1..15
            retention.bytes -1..
            retention.ms -1..
            segment.bytes 1024..2147483647
            segment.ms 1000..
            unclean.leader.election.enable [false]""");
    for (String value : Set.of("False", " false")) {
      assertThat(INITIAL.problem("unclean.leader.election.enable", value))
          .isEqualTo("unclean.leader.election.enable=" + value + " is not supported, only false");
    }
    assertThat(INITIAL.normalized("cleanup.policy", "compact,\tdelete")).contains("\t");
    assertThat(INITIAL.problem("segment.jitter.ms", "1"))
        .isEqualTo("topic config segment.jitter.ms is one of Kafka's that is not supported here");
    assertThat(INITIAL.problem("message.format.version", "2.8"))
        .isEqualTo("topic config message.format.version is unknown");
  }
}
