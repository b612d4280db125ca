package io.floe.gateway.group;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import io.floe.model.InvalidSettingsException;
import io.floe.model.metadata.MetadataLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;

/// Settings of the group coordinator. Meanings, units, defaults and reasons stand in
/// `reference.conf`, under `floe.groups`.
///
/// @param partitions of the internal topic, when it is created
/// @param replicationFactor of the internal topic, when it is created
/// @param checkpointBytes a partition of the internal topic that grew by so much since its last
///   checkpoint, and by twice of what is live in it, gets another one
/// @param skipsDamage whether a load leaves out what no copy has any more
/// @param rebalanceHeartbeatInterval of members whose group rebalances; zero for the usual one
/// @param kafka settings of Kafka's coordinator, by Kafka's names
public record GroupSettings(
    int partitions,
    int replicationFactor,
    long checkpointBytes,
    boolean skipsDamage,
    Duration rebalanceHeartbeatInterval,
    Map<String, Object> kafka) {
  private static final String KAFKA = "kafka";
  private static final int THREADS_MAX = 4;

  public GroupSettings {
    kafka = Map.copyOf(kafka);
  }

  /// Reads `floe.groups` of a resolved configuration.
  ///
  /// @throws IllegalArgumentException with all mistakes
  public static GroupSettings of(Config config) {
    Config groups = config.getConfig("floe.groups");
    List<String> mistakes = new ArrayList<>();
    int partitions = number(groups, "partitions", 1, 10_000, mistakes);
    int replicas =
        number(groups, "replication-factor", 1, MetadataLimits.REPLICATION_FACTOR_MAX, mistakes);
    long checkpointBytes = bytes(groups, "checkpoint-bytes", 1 << 10, mistakes);
    boolean skipsDamage = flag(groups, "skip-damage", mistakes);
    Duration heartbeat = duration(groups, "rebalance-heartbeat-interval", mistakes);
    Map<String, Object> kafka = kafka(groups, mistakes);
    if (!mistakes.isEmpty()) {
      throw new InvalidSettingsException("floe.groups", mistakes);
    }
    return new GroupSettings(partitions, replicas, checkpointBytes, skipsDamage, heartbeat, kafka);
  }

  private static int number(Config config, String name, int min, int max, List<String> mistakes) {
    try {
      int value = config.getInt(name);
      if (value < min || value > max) {
        mistakes.add(name + " is " + value + ", not from " + min + " to " + max);
      }
      return value;
    } catch (ConfigException e) {
      mistakes.add(name + ": " + e.getMessage());
      return min;
    }
  }

  private static long bytes(Config config, String name, long min, List<String> mistakes) {
    try {
      long value = config.getBytes(name);
      if (value < min) {
        mistakes.add(name + " is " + value + " bytes, at least " + min + " are needed");
      }
      return value;
    } catch (ConfigException e) {
      mistakes.add(name + ": " + e.getMessage());
      return min;
    }
  }

  private static Duration duration(Config config, String name, List<String> mistakes) {
    try {
      Duration value = config.getDuration(name);
      if (value.isNegative()) {
        mistakes.add(name + " is " + config.getString(name) + ", it must not be negative");
      }
      return value;
    } catch (ConfigException e) {
      mistakes.add(name + ": " + e.getMessage());
      return Duration.ZERO;
    }
  }

  private static boolean flag(Config config, String name, List<String> mistakes) {
    try {
      return config.getBoolean(name);
    } catch (ConfigException e) {
      mistakes.add(name + ": " + e.getMessage());
      return false;
    }
  }

  private static Map<String, Object> kafka(Config groups, List<String> mistakes) {
    Map<String, Object> found = new TreeMap<>();
    if (!groups.hasPath(KAFKA)) {
      return found;
    }
    for (Map.Entry<String, ConfigValue> entry : groups.getConfig(KAFKA).entrySet()) {
      // A name with dots may be written as a path or in quotes.
      String name = String.join(".", ConfigUtil.splitPath(entry.getKey()));
      if (GroupCoordinatorConfig.CONFIG_DEF.names().contains(name)) {
        found.put(name, String.valueOf(entry.getValue().unwrapped()));
      } else {
        mistakes.add("kafka." + name + " is not a setting of the group coordinator");
      }
    }
    try {
      coordinator(found);
    } catch (RuntimeException e) {
      mistakes.add("kafka: " + e.getMessage());
    }
    return found;
  }

  GroupCoordinatorConfig coordinator() {
    return coordinator(kafka);
  }

  private static GroupCoordinatorConfig coordinator(Map<String, Object> settings) {
    Map<String, Object> all = new TreeMap<>(settings);
    all.putIfAbsent(GroupCoordinatorConfig.GROUP_COORDINATOR_NUM_THREADS_CONFIG, threads());
    return new GroupCoordinatorConfig(
        new AbstractConfig(GroupCoordinatorConfig.CONFIG_DEF, all, false));
  }

  /// One for two processors, at most Kafka's own default: a thread that has little to do spends its
  /// time on being woken.
  private static int threads() {
    return Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, THREADS_MAX);
  }
}
