package io.floe.model.metadata;

import static io.floe.model.metadata.TopicConfig.ValueType.BOOLEAN;
import static io.floe.model.metadata.TopicConfig.ValueType.DOUBLE;
import static io.floe.model.metadata.TopicConfig.ValueType.INT;
import static io.floe.model.metadata.TopicConfig.ValueType.LIST;
import static io.floe.model.metadata.TopicConfig.ValueType.LONG;
import static io.floe.model.metadata.TopicConfig.ValueType.STRING;

import io.floe.model.metadata.TopicConfig.ValueType;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The topic settings of [FeatureLevel#INITIAL]. Nodes of that release judge the same commands, so
/// nothing here may change, not even the text of a refusal.
final class InitialTopicConfigRules extends TopicConfigRules {
  static final TopicConfigRules INSTANCE = new InitialTopicConfigRules();

  private static final List<String> KAFKA_ONLY =
      List.of(
          "compression.gzip.level",
          "compression.lz4.level",
          "compression.zstd.level",
          "file.delete.delay.ms",
          "follower.replication.throttled.replicas",
          "index.interval.bytes",
          "leader.replication.throttled.replicas",
          "local.retention.bytes",
          "local.retention.ms",
          "message.timestamp.after.max.ms",
          "message.timestamp.before.max.ms",
          "preallocate",
          "remote.log.copy.disable",
          "remote.log.delete.on.disable",
          "remote.storage.enable",
          "segment.index.bytes",
          "segment.jitter.ms");

  private InitialTopicConfigRules() {
    super(
        List.of(
            words("cleanup.policy", LIST, "delete", "compact"),
            words("compression.type", STRING, "producer"),
            range("delete.retention.ms", LONG, 0, Long.MAX_VALUE),
            words("floe.durability", STRING, "synced", "written"),
            range("floe.segment.records", LONG, 1, Long.MAX_VALUE),
            words("floe.writer.rotation", STRING, "none", "roll"),
            range("flush.messages", LONG, 1, Long.MAX_VALUE),
            range("flush.ms", LONG, 0, Long.MAX_VALUE),
            range("max.compaction.lag.ms", LONG, 1, Long.MAX_VALUE),
            range("max.message.bytes", INT, 1_024, 16 << 20),
            words("message.timestamp.type", STRING, "CreateTime"),
            range("min.cleanable.dirty.ratio", DOUBLE, 0, 1),
            range("min.compaction.lag.ms", LONG, 0, Long.MAX_VALUE),
            range("min.insync.replicas", INT, 1, 15),
            range("retention.bytes", LONG, -1, Long.MAX_VALUE),
            range("retention.ms", LONG, -1, Long.MAX_VALUE),
            range("segment.bytes", INT, 1_024, Integer.MAX_VALUE),
            range("segment.ms", LONG, 1_000, Long.MAX_VALUE),
            words("unclean.leader.election.enable", BOOLEAN, "false")));
  }

  private static TopicConfig range(String name, ValueType type, long min, long max) {
    return config(name, type, min, max, List.of());
  }

  private static TopicConfig words(String name, ValueType type, String... allowed) {
    return config(name, type, 0, 0, List.of(allowed));
  }

  /// The level, the default and the description are the same at every level.
  private static TopicConfig config(
      String name, ValueType type, long min, long max, List<String> allowed) {
    TopicConfig current =
        Objects.requireNonNull(CurrentTopicConfigRules.of(FeatureLevel.TOPIC_SETTINGS).named(name));
    return new TopicConfig(
        name, current.level(), type, current.defaultValue(), min, max, allowed, current.describe());
  }

  @Override
  String whyAbsent(String name) {
    return KAFKA_ONLY.contains(name)
        ? "is one of Kafka's that is not supported here"
        : "is unknown";
  }

  @Override
  @Nullable String valueProblem(TopicConfig config, String value) {
    return config.problem(value);
  }

  @Override
  String normalizedValue(TopicConfig config, String value) {
    return config.normalized(value);
  }

  @Override
  public @Nullable String combinationProblem(TopicRecord topic) {
    String problem = super.combinationProblem(topic);
    long minInsync = topic.number(TopicConfigs.MIN_INSYNC_REPLICAS);
    return problem == null && minInsync > topic.replicationFactor()
        ? "min.insync.replicas="
            + minInsync
            + " is more than the replication factor "
            + topic.replicationFactor()
            + " of topic "
            + topic.name()
        : problem;
  }
}
