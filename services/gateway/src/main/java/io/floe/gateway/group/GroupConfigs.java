package io.floe.gateway.group;

import io.floe.api.log.MetadataView;
import io.floe.gateway.share.QueueConfig;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.coordinator.group.GroupConfigManager;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.jspecify.annotations.Nullable;

/// Configs of single groups: the metadata keeps them, Kafka's coordinator says what there are and
/// obeys them.
///
/// Thread-safety: any thread, but [#follow], which belongs to one.
public final class GroupConfigs {
  /// New in Kafka 4.4. A node that was rolled back would refuse every change to such a group.
  private static final Set<String> OF_LEVEL_8 =
      Set.of("streams.assignor.name", "streams.rack.aware.assignment.tags");

  private final MetadataView log;
  private final GroupCoordinatorConfig coordinator;
  private final Map<String, Object> nodeSettings;
  private final ShareGroupConfig share;
  private final QueueConfigs queues;
  private final TreeMap<String, ConfigDef.ConfigKey> all = new TreeMap<>();
  private final GroupConfigManager manager;

  /// What the manager was told.
  private final Map<String, SortedMap<String, String>> told = new HashMap<>();

  /// @param nodeSettings the coordinator's settings that the node was started with
  GroupConfigs(
      MetadataView log, GroupCoordinatorConfig coordinator, Map<String, Object> nodeSettings) {
    this.log = log;
    share = ShareSettings.groups(nodeSettings);
    queues = new QueueConfigs(coordinator, share);
    this.coordinator = coordinator;
    this.nodeSettings = nodeSettings;
    manager = new GroupConfigManager(coordinator, share);
    GroupConfig.CONFIG_DEF
        .configKeys()
        .forEach(
            (name, key) -> {
              if (!key.internalConfig) {
                all.put(name, key);
              }
            });
    all.putAll(QueueConfigs.CONFIG_DEF.configKeys());
  }

  /// The present configs of a share group.
  QueueConfig queue(String groupId) {
    return queues.of(groupId, log.metadata().groupConfigs(groupId));
  }

  GroupConfigManager manager() {
    return manager;
  }

  /// Tells the coordinator what changed.
  void follow(MetadataState state) {
    Set<String> groups = new HashSet<>(told.keySet());
    groups.addAll(state.configuredGroups());
    for (String group : groups) {
      SortedMap<String, String> configs = state.groupConfigs(group);
      if (!configs.equals(told.getOrDefault(group, new TreeMap<>()))) {
        Properties properties = new Properties();
        properties.putAll(configs);
        manager.updateGroupConfig(group, properties);
      }
      if (configs.isEmpty()) {
        told.remove(group);
      } else {
        told.put(group, configs);
      }
    }
  }

  /// Every config that a group can have, by name.
  public SortedMap<String, ConfigDef.ConfigKey> all() {
    return all;
  }

  /// One value of a config and where it comes from.
  ///
  /// @param name of the group's config, or of the node's setting that stands in for it
  public record Value(String name, @Nullable String value, ConfigSource source) {}

  /// Returns a group's own configs as the coordinator applies them. It clamps a value to the node's
  /// bounds, which may have changed since the value was set.
  public Map<String, String> inForce(String group, Map<String, String> stored) {
    Properties properties = new Properties();
    properties.putAll(stored);
    Map<String, String> clamped = new TreeMap<>();
    GroupConfig.evaluate(properties, group, coordinator, share)
        .forEach((name, value) -> clamped.put(name.toString(), value.toString()));
    return clamped;
  }

  /// Returns the values of a config by precedence: the first one is in force, the last one is
  /// Kafka's default.
  ///
  /// @param own the group's own value; null when it has none
  public List<Value> values(ConfigDef.ConfigKey key, @Nullable String own) {
    List<Value> values = new ArrayList<>();
    if (own != null) {
      values.add(new Value(key.name, own, ConfigSource.GROUP_CONFIG));
    }
    ConfigDef.ConfigKey inherited =
        GroupConfig.brokerSynonym(key.name).map(GroupConfigs::nodeSetting).orElse(key);
    Object configured = nodeSettings.get(inherited.name);
    if (configured != null) {
      values.add(
          new Value(inherited.name, configured.toString(), ConfigSource.STATIC_BROKER_CONFIG));
    }
    values.add(
        new Value(
            inherited.name,
            ConfigDef.convertToString(inherited.defaultValue, inherited.type),
            ConfigSource.DEFAULT_CONFIG));
    return values;
  }

  private static ConfigDef.@Nullable ConfigKey nodeSetting(String name) {
    return GroupCoordinatorConfig.CONFIG_DEF
        .configKeys()
        .getOrDefault(name, ShareGroupConfig.CONFIG_DEF.configKeys().get(name));
  }

  /// Why a group cannot have these configs, or null.
  public @Nullable String problem(Map<String, String> configs) {
    for (String name : configs.keySet()) {
      if (!all.containsKey(name)) {
        return name
            + " is not a group config; valid configs are "
            + String.join(", ", all.keySet());
      }
      String tooEarly = log.metadata().featureLevel().problem(FeatureLevel.SHARE_GROUPS, name);
      if (tooEarly != null && (QueueConfigs.isOfShareGroups(name) || OF_LEVEL_8.contains(name))) {
        return tooEarly;
      }
    }
    try {
      Map<String, String> ofKafka = new TreeMap<>(configs);
      ofKafka.keySet().removeAll(QueueConfigs.CONFIG_DEF.names());
      GroupConfig.validate(ofKafka, coordinator, share);
      queues.validate(configs);
      return null;
    } catch (ConfigException | InvalidConfigurationException invalid) {
      return invalid.getMessage();
    }
  }
}
