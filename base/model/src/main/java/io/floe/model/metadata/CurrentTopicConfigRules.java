package io.floe.model.metadata;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The topic settings from [FeatureLevel#TOPIC_SETTINGS] on: those of Kafka 3 and 4, parsed as
/// Kafka parses them. A value is refused if accepting it would promise something that Floe does not
/// do.
final class CurrentTopicConfigRules extends TopicConfigRules {
  private static final Map<FeatureLevel, TopicConfigRules> BY_LEVEL =
      Stream.of(FeatureLevel.values())
          .filter(level -> level.isAtLeast(FeatureLevel.TOPIC_SETTINGS))
          .collect(Collectors.toUnmodifiableMap(level -> level, CurrentTopicConfigRules::new));

  static final List<TopicConfig> REMOVED_IN_KAFKA_4 =
      List.of(
          IgnoredTopicConfigs.MESSAGE_DOWNCONVERSION_ENABLE,
          IgnoredTopicConfigs.MESSAGE_FORMAT_VERSION,
          TopicConfigs.MESSAGE_TIMESTAMP_DIFFERENCE_MAX_MS);

  /// Kafka's limit on any value. A list of throttled replicas grows with the partitions.
  private static final int REPLICA_LIST_LENGTH_MAX = Short.MAX_VALUE;

  private static final Pattern REPLICA = Pattern.compile("([0-9]+:[0-9]+)?");
  private static final Pattern KAFKA_VERSION =
      Pattern.compile("[0-9]{1,2}(\\.[0-9]{1,2}){1,3}(-IV[0-9])?");

  private final boolean checksCompactionLags;
  private final boolean hasTiering;

  private CurrentTopicConfigRules(FeatureLevel level) {
    super(
        Stream.of(
                TopicConfigs.ALL,
                IgnoredTopicConfigs.ALL,
                TableConfigs.ALL,
                ScheduleConfigs.ALL,
                KeyConfigs.ALL)
            .flatMap(List::stream)
            .filter(config -> level.isAtLeast(config.level()))
            .toList());
    checksCompactionLags = level.isAtLeast(FeatureLevel.COMPACTION);
    hasTiering = level.isAtLeast(FeatureLevel.TIERING);
  }

  /// The rules of a level from [FeatureLevel#TOPIC_SETTINGS] on.
  static TopicConfigRules of(FeatureLevel level) {
    return Objects.requireNonNull(BY_LEVEL.get(level));
  }

  @Override
  public @Nullable String combinationProblem(TopicRecord topic) {
    String problem = super.combinationProblem(topic);
    if (problem == null && hasTiering) {
      problem = TieringConfigRules.problem(topic);
    }
    if (problem == null) {
      problem = TableConfigRules.combinationProblem(topic);
    }
    if (problem == null) {
      problem = ScheduleConfigRules.combinationProblem(topic);
    }
    if (problem == null) {
      problem = KeyConfigRules.combinationProblem(topic);
    }
    long minLag = topic.number(TopicConfigs.MIN_COMPACTION_LAG_MS);
    long maxLag = topic.number(TopicConfigs.MAX_COMPACTION_LAG_MS);
    return problem == null && checksCompactionLags && maxLag < minLag
        ? "max.compaction.lag.ms=%s is less than min.compaction.lag.ms=%s of topic %s"
            .formatted(maxLag, minLag, topic.name())
        : problem;
  }

  @Override
  String whyAbsent(String name) {
    return name.equals("internal.segment.bytes")
        ? "is only for Kafka's own tests: set segment.bytes, which may be as low as 1024"
        : "is unknown";
  }

  @Override
  @Nullable String valueProblem(TopicConfig config, String value) {
    String parsed = canonical(config, value);
    if (config.equals(ReplicationThrottle.LEADER.replicas())
        || config.equals(ReplicationThrottle.FOLLOWER.replicas())) {
      return replicaListProblem(config, parsed);
    }
    if (config.equals(IgnoredTopicConfigs.MESSAGE_FORMAT_VERSION)) {
      return KAFKA_VERSION.matcher(parsed).matches()
          ? null
          : setting(config, value) + " is not a Kafka version such as 2.8 or 3.0-IV1";
    }
    if (config.equals(ScheduleConfigs.TARGET)) {
      return ScheduleConfigRules.nameProblem(parsed);
    }
    if (config.equals(TableConfigs.CATALOG)) {
      return TableConfigRules.catalogProblem(parsed);
    }
    if (config.equals(TableConfigs.SCHEMA_SUBJECTS)) {
      return TableConfigRules.subjectsProblem(parsed);
    }
    String problem = config.problem(parsed);
    return problem != null ? problem : excludedValueProblem(config, config.normalized(parsed));
  }

  @Override
  String normalizedValue(TopicConfig config, String value) {
    String parsed = canonical(config, value);
    // A subject may contain spaces.
    return config.equals(TableConfigs.SCHEMA_SUBJECTS) ? parsed : config.normalized(parsed);
  }

  /// Kafka ignores white space around a value and around the items of a list, and the case of a
  /// boolean.
  private static String canonical(TopicConfig config, String value) {
    return switch (config.type()) {
      case BOOLEAN -> value.strip().toLowerCase(Locale.ROOT);
      case LIST ->
          Stream.of(value.split(",", -1)).map(String::strip).collect(Collectors.joining(","));
      case INT, LONG, DOUBLE, STRING -> value.strip();
    };
  }

  private static @Nullable String replicaListProblem(TopicConfig config, String list) {
    if (list.length() > REPLICA_LIST_LENGTH_MAX) {
      return config.lengthProblem(list, REPLICA_LIST_LENGTH_MAX);
    }
    return list.equals("*") || Stream.of(list.split(",", -1)).allMatch(REPLICA.asMatchPredicate())
        ? null
        : setting(config, list) + " is neither * nor a list of PARTITION:NODE";
  }

  private @Nullable String excludedValueProblem(TopicConfig config, String value) {
    if (config.equals(TopicConfigs.COMPRESSION_GZIP_LEVEL) && value.equals("0")) {
      return setting(config, value) + " is neither -1 nor between 1 and 9";
    }
    if (!hasTiering && config.equals(TopicConfigs.REMOTE_STORAGE_ENABLE) && value.equals("true")) {
      return setting(config, value)
          + " is not supported: Floe has no tiered storage, so local disks would have to hold"
          + " everything that retention.ms and retention.bytes keep";
    }
    if (config.equals(TopicConfigs.UNCLEAN_LEADER_ELECTION_ENABLE) && value.equals("true")) {
      return setting(config, value)
          + " is not supported: Floe never gives up acknowledged records by itself; an operator can"
          + " do so with 'floe cluster force-seal'";
    }
    return null;
  }

  private static String setting(TopicConfig config, String value) {
    return config.name() + "=" + shortened(value);
  }
}
