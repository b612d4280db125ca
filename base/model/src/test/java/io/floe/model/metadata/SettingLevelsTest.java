package io.floe.model.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The feature level of every topic and broker setting.
class SettingLevelsTest {
  /// The highest level of 0.4.0. Raise it at a release, and add that level's settings below.
  private static final int RELEASED_LEVEL = 11;

  /// The settings that each released level added. Never change an entry.
  private static final Map<Integer, String> RELEASED =
      Map.of(
          1,
          """
          cleanup.policy compression.type delete.retention.ms floe.durability floe.segment.records
          floe.writer.rotation flush.messages flush.ms max.compaction.lag.ms max.message.bytes
          message.timestamp.type min.cleanable.dirty.ratio min.compaction.lag.ms
          min.insync.replicas retention.bytes retention.ms segment.bytes segment.ms
          unclean.leader.election.enable
          """,
          2,
          """
          compression.gzip.level compression.lz4.level compression.zstd.level file.delete.delay.ms
          follower.replication.throttled.replicas index.interval.bytes
          leader.replication.throttled.replicas local.retention.bytes local.retention.ms
          max.decompressed.message.bytes message.downconversion.enable message.format.version
          message.timestamp.after.max.ms message.timestamp.before.max.ms
          message.timestamp.difference.max.ms preallocate remote.log.copy.disable
          remote.log.delete.on.disable remote.storage.enable segment.index.bytes segment.jitter.ms
          """,
          6,
          "follower.replication.throttled.rate leader.replication.throttled.rate",
          8,
          """
          errors.deadletterqueue.group.enable remote.copy.lag.bytes remote.copy.lag.ms
          """,
          11,
          """
          floe.schema.subjects floe.schema.validation floe.table floe.table.catalog
          floe.table.interval.ms floe.table.retention.ms
          """);

  @Test
  void aReleasedLevelKeepsItsSettingsAndGainsNone() {
    for (int number = 1; number <= RELEASED_LEVEL; number++) {
      FeatureLevel level = FeatureLevel.of(number);
      String names = RELEASED.get(number);
      assertThat(
              Stream.concat(
                      TopicConfigRules.highest().all().stream(),
                      BrokerSettingRules.PER_NODE.stream())
                  .filter(config -> config.level() == level)
                  .map(TopicConfig::name))
          .as("settings of level %s; a new one needs a level above %s", number, RELEASED_LEVEL)
          .containsExactlyInAnyOrderElementsOf(
              names == null ? List.of() : List.of(names.strip().split("\\s+", -1)));
    }
  }

  @Test
  void aSettingIsAcceptedFromItsLevelOnAndRefusedBelowIt() {
    for (FeatureLevel level : FeatureLevel.values()) {
      for (TopicConfig config : TopicConfigRules.highest().all()) {
        String value = config.defaultValue();
        String brokerName = TopicDefaultNames.brokerName(config);
        assertThat(
                List.of(
                    TopicConfigRules.at(level).problem(config.name(), value) == null,
                    BrokerSettingRules.valueProblem(level, brokerName, value) == null))
            .as("%s is accepted at %s, for a topic and as a default", config.name(), level)
            .containsOnly(level.isAtLeast(config.level()));
      }
    }
  }

  /// Deleting a broker setting checks only its name.
  @Test
  void aBrokerNameIsUnknownBelowItsLevelUnlessRelease03KnowsIt() {
    for (String name : BrokerSettingRules.names(false)) {
      int own = BrokerSettingRules.definition(name).level().number();
      for (FeatureLevel level : FeatureLevel.values()) {
        assertThat(BrokerSettingRules.nameProblem(level, name, false))
            .as("%s at %s", name, level)
            .isEqualTo(
                own > 10 && level.number() < own
                    ? name + " is not a setting that can be changed at run time"
                    : null);
      }
    }
  }
}
