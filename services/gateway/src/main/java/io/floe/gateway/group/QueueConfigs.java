package io.floe.gateway.group;

import static io.floe.gateway.share.QueueConfig.BACKOFF;
import static io.floe.gateway.share.QueueConfig.BACKOFF_MAX;
import static io.floe.gateway.share.QueueConfig.ORDER;

import io.floe.gateway.share.QueueConfig;
import io.floe.model.metadata.TopicNames;
import io.floe.model.share.SharePolicy;
import io.floe.model.transaction.Isolation;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.ShareGroupAutoOffsetResetStrategy;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.jspecify.annotations.Nullable;

/// The group configs that share partitions obey, with those that Floe adds to Kafka's.
///
/// Thread-safety: any thread.
final class QueueConfigs {
  private static final String BY_KEY = "key";
  private static final String BY_DURATION = "by_duration:";
  private static final int CACHED_MAX = 1_000;

  static final ConfigDef CONFIG_DEF =
      new ConfigDef()
          .define(
              ORDER,
              ConfigDef.Type.STRING,
              "none",
              ConfigDef.ValidString.in("none", BY_KEY),
              ConfigDef.Importance.MEDIUM,
              "With key, a share group delivers the records of each key one at a time, in offset"
                  + " order.")
          .define(
              BACKOFF,
              ConfigDef.Type.INT,
              0,
              ConfigDef.Range.atLeast(0),
              ConfigDef.Importance.MEDIUM,
              "The delay before a share group delivers a record again after a release or a lock"
                  + " timeout. It doubles with each delivery.")
          .define(
              BACKOFF_MAX,
              ConfigDef.Type.INT,
              60_000,
              ConfigDef.Range.atLeast(0),
              ConfigDef.Importance.MEDIUM,
              "The longest delay before a share group delivers a record again.");

  private final GroupCoordinatorConfig coordinator;
  private final ShareGroupConfig share;

  /// By the stored configs, since each fetch asks and most groups have the same ones.
  private final Map<Map<String, String>, QueueConfig> parsed = new ConcurrentHashMap<>();

  QueueConfigs(GroupCoordinatorConfig coordinator, ShareGroupConfig share) {
    this.coordinator = coordinator;
    this.share = share;
  }

  /// Whether a group config concerns only share groups.
  static boolean isOfShareGroups(String name) {
    return name.startsWith("share.")
        || name.startsWith("errors.deadletterqueue.")
        || CONFIG_DEF.names().contains(name);
  }

  /// Checks what Kafka does not. Errors: `ConfigException`.
  void validate(Map<String, String> configs) {
    Map<String, Object> own = CONFIG_DEF.parse(configs);
    int backoffMax = number(own, BACKOFF_MAX);
    if (number(own, BACKOFF) > backoffMax) {
      throw new ConfigException(
          BACKOFF, own.get(BACKOFF), "it exceeds " + BACKOFF_MAX + "=" + backoffMax);
    }
    String name = GroupConfig.ERRORS_DEADLETTERQUEUE_TOPIC_NAME_CONFIG;
    String topic = configs.getOrDefault(name, "").trim();
    if (topic.isEmpty()) {
      return;
    }
    String problem = TopicNames.problem(topic);
    if (problem != null) {
      throw new ConfigException(name + " is invalid: " + problem);
    }
    String prefix = coordinator.errorsDLQTopicNamePrefix();
    if (!topic.startsWith(prefix)) {
      throw new ConfigException(name, topic, "it must start with '" + prefix + "'");
    }
  }

  private static int number(Map<String, Object> values, String name) {
    return (Integer) Objects.requireNonNull(values.get(name));
  }

  QueueConfig of(String groupId, Map<String, String> stored) {
    if (parsed.size() > CACHED_MAX) {
      parsed.clear();
    }
    return parsed.computeIfAbsent(stored, _ -> parse(groupId, stored));
  }

  private QueueConfig parse(String groupId, Map<String, String> stored) {
    Properties properties = new Properties();
    properties.putAll(stored);
    GroupConfig kafka =
        new GroupConfig(GroupConfig.evaluate(properties, groupId, coordinator, share));
    Map<String, Object> own = CONFIG_DEF.parse(stored);
    String deadLetterTopic = kafka.errorsDLQTopicName.isEmpty() ? null : kafka.errorsDLQTopicName;
    SharePolicy policy =
        new SharePolicy(
            BY_KEY.equals(own.get(ORDER)),
            kafka.sharePartitionMaxRecordLocks().orElse(share.shareGroupPartitionMaxRecordLocks()),
            kafka.shareDeliveryCountLimit().orElse(share.shareGroupDeliveryCountLimit()),
            kafka.shareRecordLockDurationMs().orElse(share.shareGroupRecordLockDurationMs()),
            number(own, BACKOFF),
            number(own, BACKOFF_MAX),
            kafka.shareRenewAcknowledgeEnable().orElse(true),
            deadLetterTopic != null);
    boolean readsCommitted =
        kafka.shareIsolationLevel().equals(Optional.of(IsolationLevel.READ_COMMITTED));
    return new QueueConfig(
        policy,
        readsCommitted ? Isolation.READ_COMMITTED : Isolation.READ_UNCOMMITTED,
        startAge(kafka.getString(GroupConfig.SHARE_AUTO_OFFSET_RESET_CONFIG)),
        deadLetterTopic,
        kafka.errorsDLQCopyRecordEnable);
  }

  private static @Nullable Duration startAge(String reset) {
    return switch (ShareGroupAutoOffsetResetStrategy.fromString(reset).type()) {
      case EARLIEST -> null;
      case LATEST -> Duration.ZERO;
      case BY_DURATION -> Duration.parse(reset.substring(BY_DURATION.length()));
    };
  }
}
