package io.floe.gateway.group;

import io.floe.api.admin.TopicSpec;
import io.floe.gateway.share.QueueSettings;
import io.floe.model.TopicId;
import io.floe.model.metadata.TopicNames;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.apache.kafka.coordinator.share.ShareCoordinatorConfig;
import org.jspecify.annotations.Nullable;

/// The `group.share.*` and `share.coordinator.*` settings of a node, under Kafka's names.
final class ShareSettings {
  private static final String UPDATES_PER_SNAPSHOT =
      ShareCoordinatorConfig.SNAPSHOT_UPDATE_RECORDS_PER_SNAPSHOT_CONFIG;
  private static final String CHECKPOINTS = "floe.groups.checkpoint-bytes bounds the state topic";

  /// Kafka's settings that would have no effect, each with the reason.
  private static final Map<String, String> UNSUPPORTED =
      Map.of(
          UPDATES_PER_SNAPSHOT,
          "every record of the state topic is a snapshot",
          ShareCoordinatorConfig.STATE_TOPIC_PRUNE_INTERVAL_MS_CONFIG,
          CHECKPOINTS,
          ShareCoordinatorConfig.COLD_PARTITION_SNAPSHOT_INTERVAL_MS_CONFIG,
          CHECKPOINTS,
          ShareCoordinatorConfig.LOAD_BUFFER_SIZE_CONFIG,
          "a load reads 1 MiB at a time",
          ShareGroupConfig.SHARE_FETCH_PURGATORY_PURGE_INTERVAL_REQUESTS_CONFIG,
          "a fetch that ends is removed at once",
          ShareGroupConfig.SHARE_GROUP_PERSISTER_CLASS_NAME_CONFIG,
          "the state is always kept in " + TopicNames.SHARE_GROUP_STATE,
          ShareGroupConfig.SHARE_GROUP_DLQ_MANAGER_CLASS_NAME_CONFIG,
          "dead letters always go to a topic");

  private ShareSettings() {}

  static boolean isKnown(String name) {
    return ShareGroupConfig.CONFIG_DEF.names().contains(name)
        || ShareCoordinatorConfig.CONFIG_DEF.names().contains(name);
  }

  static @Nullable String whyUnsupported(String name) {
    return UNSUPPORTED.get(name);
  }

  static ShareGroupConfig groups(Map<String, Object> settings) {
    return ShareGroupConfig.fromProps(settings);
  }

  /// Every record is a whole state, because a checkpoint keeps only the last record of each key.
  static ShareCoordinatorConfig coordinator(Map<String, Object> settings) {
    Map<String, Object> all = new TreeMap<>(settings);
    all.put(UPDATES_PER_SNAPSHOT, 0);
    return new ShareCoordinatorConfig(
        new AbstractConfig(ShareCoordinatorConfig.CONFIG_DEF, all, false));
  }

  /// The state topic. What is not set is as for `__consumer_offsets`.
  static TopicSpec stateTopic(GroupSettings settings) {
    Map<String, Object> set = settings.kafka();
    ShareCoordinatorConfig kafka = coordinator(set);
    Map<String, String> configs = new TreeMap<>(InternalTopic.CONFIGS);
    if (set.containsKey(ShareCoordinatorConfig.STATE_TOPIC_SEGMENT_BYTES_CONFIG)) {
      configs.put("segment.bytes", String.valueOf(kafka.shareCoordinatorStateTopicSegmentBytes()));
    }
    if (set.containsKey(ShareCoordinatorConfig.STATE_TOPIC_MIN_ISR_CONFIG)) {
      configs.put("min.insync.replicas", String.valueOf(kafka.shareCoordinatorStateTopicMinIsr()));
    }
    return new TopicSpec(
        TopicId.SHARE_GROUP_STATE,
        TopicNames.SHARE_GROUP_STATE,
        set.containsKey(ShareCoordinatorConfig.STATE_TOPIC_NUM_PARTITIONS_CONFIG)
            ? kafka.shareCoordinatorStateTopicNumPartitions()
            : settings.partitions(),
        set.containsKey(ShareCoordinatorConfig.STATE_TOPIC_REPLICATION_FACTOR_CONFIG)
            ? kafka.shareCoordinatorStateTopicReplicationFactor()
            : settings.replicationFactor(),
        false,
        configs);
  }

  static QueueSettings queues(GroupSettings settings, GroupCoordinatorConfig coordinator) {
    return new QueueSettings(
        groups(settings.kafka()).shareGroupMaxShareSessions(),
        coordinator.errorsDLQTopicNamePrefix(),
        coordinator.errorsDLQAutoCreateTopicsEnable(),
        settings.replicationFactor());
  }
}
