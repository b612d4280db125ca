package io.floe.gateway.group;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import io.floe.gateway.settings.SettingsReader;
import io.floe.model.metadata.MetadataLimits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.jspecify.annotations.Nullable;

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
    return new Reader(config).read();
  }

  private static final class Reader extends SettingsReader {
    Reader(Config root) {
      super(root, "floe.groups");
    }

    GroupSettings read() {
      GroupSettings settings =
          new GroupSettings(
              number("partitions", 1, 10_000),
              number("replication-factor", 1, MetadataLimits.REPLICATION_FACTOR_MAX),
              bytesAtLeast("checkpoint-bytes", 1 << 10),
              flag("skip-damage"),
              notNegative("rebalance-heartbeat-interval"),
              kafka(config, mistakes));
      requireNoMistakes();
      return settings;
    }

    private long bytesAtLeast(String key, long min) {
      long value = value(key, config::getBytes, min);
      if (value < min) {
        mistakes.add(key + " is " + value + " bytes, at least " + min + " are needed");
      }
      return value;
    }

    private Duration notNegative(String key) {
      Duration value = value(key, config::getDuration, Duration.ZERO);
      if (value.isNegative()) {
        mistakes.add(key + " is " + config.getString(key) + ", it must not be negative");
      }
      return value;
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
      String unsupported = whyUnsupported(name);
      if (unsupported != null) {
        mistakes.add("kafka." + name + " is not supported: " + unsupported);
      } else if (GroupCoordinatorConfig.CONFIG_DEF.names().contains(name)
          || ShareSettings.isKnown(name)) {
        found.put(name, String.valueOf(entry.getValue().unwrapped()));
      } else {
        mistakes.add("kafka." + name + " is not a setting of the group coordinator");
      }
    }
    try {
      coordinator(found);
      ShareSettings.groups(found);
      ShareSettings.coordinator(found);
    } catch (RuntimeException e) {
      mistakes.add("kafka: " + e.getMessage());
    }
    return found;
  }

  private static @Nullable String whyUnsupported(String name) {
    if (name.equals("group.streams.topology.description.plugin.class")) {
      return "the requests for topology descriptions are not served";
    }
    return name.endsWith(".assignor.offload.enable")
        ? "Kafka 4.4 defines it, but never offloads an assignment"
        : ShareSettings.whyUnsupported(name);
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
