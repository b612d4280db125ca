package io.floe.model.metadata;

import io.floe.model.Spelling;
import io.floe.model.metadata.TopicDefaultNames.Synonym;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The names and values that [BrokerSettings] may hold.
///
/// Every node applies these rules to each committed command, so they must not change at a released
/// feature level.
public final class BrokerSettingRules {
  /// The settings that each node applies to itself. They can be set for the cluster or for a node.
  public static final List<TopicConfig> PER_NODE =
      List.of(ReplicationThrottle.FOLLOWER.rate(), ReplicationThrottle.LEADER.rate());

  private static final FeatureLevel HIGHEST_OF_RELEASE_0_3 = FeatureLevel.MIRRORS;

  private static final List<TopicConfig> KEEPING_TIMES =
      List.of(
          TopicConfigs.RETENTION_MS,
          TopicConfigs.DELETE_RETENTION_MS,
          TopicConfigs.MIN_COMPACTION_LAG_MS);

  private BrokerSettingRules() {}

  /// The names that can be set at run time, for the cluster or for one node.
  public static List<String> names(boolean isForNode) {
    return Stream.concat(PER_NODE.stream().map(TopicConfig::name), TopicDefaultNames.all().stream())
        .filter(name -> nameProblem(name, isForNode) == null)
        .toList();
  }

  /// The definition behind a broker setting, or null. For a topic default it is the topic setting.
  public static @Nullable TopicConfig definition(String name) {
    Synonym synonym = TopicDefaultNames.named(name);
    return synonym != null
        ? synonym.config()
        : PER_NODE.stream().filter(each -> each.name().equals(name)).findFirst().orElse(null);
  }

  /// Why this name cannot be set at run time, or null.
  public static @Nullable String nameProblem(String name, boolean isForNode) {
    Synonym synonym = TopicDefaultNames.named(name);
    if (synonym == null) {
      return definition(name) != null ? null : unknown(name);
    }
    if (synonym.isOnlyForFiles()) {
      return name
          + " can be set only in the configuration file: set "
          + TopicDefaultNames.brokerName(synonym.config());
    }
    return isForNode
        ? name
            + " cannot differ between nodes, because a topic has the same settings on all of them:"
            + " set it for the cluster (--entity-default)"
        : null;
  }

  /// The same as every release that has this level says it.
  public static @Nullable String nameProblem(FeatureLevel level, String name, boolean isForNode) {
    return isTooNew(level, name) ? unknown(name) : nameProblem(name, isForNode);
  }

  /// Whether nodes of a cluster at this level may not know the name. They would refuse even to
  /// delete it, so the others must refuse that too.
  public static boolean isTooNew(FeatureLevel level, String name) {
    return !level.isAtLeast(levelOfName(name));
  }

  /// The level below which a name [is too new][#isTooNew].
  ///
  /// Release 0.3.0, the first with broker settings, knows the names of all its levels at each of
  /// them. Below such a setting's level it refuses only the values, in [#valueProblem].
  public static FeatureLevel levelOfName(String name) {
    TopicConfig config = definition(name);
    return config == null || HIGHEST_OF_RELEASE_0_3.isAtLeast(config.level())
        ? FeatureLevel.INITIAL
        : config.level();
  }

  private static String unknown(String name) {
    return TopicConfigRules.shortened(name) + " is not a setting that can be changed at run time";
  }

  /// A hint that names the nearest setting, to append to a message; empty if none is near. It is
  /// not for the state machine, whose refusals must be the same on nodes of every version.
  public static String suggestion(String name) {
    if (definition(name) != null) {
      return "";
    }
    String translated = TopicDefaultNames.brokerName(name);
    return translated.equals(name)
        ? Spelling.suggestion(name, names(false))
        : "; did you mean " + translated + "?";
  }

  /// Why a broker name is no topic default that can be set at run time, or null. It has a
  /// suggestion, so it is not for the state machine.
  public static @Nullable String topicDefaultProblem(String name) {
    return TopicDefaultNames.named(name) == null
        ? "topic config "
            + TopicConfigRules.shortened(name)
            + " is unknown"
            + TopicConfigNames.suggestion(name)
        : nameProblem(name, false);
  }

  /// What is wrong with the value of a setting that has a [#definition], or null.
  public static @Nullable String valueProblem(FeatureLevel level, String name, String value) {
    Synonym synonym = TopicDefaultNames.named(name);
    if (synonym == null) {
      TopicConfig perNode = definition(name);
      return perNode == null ? nameProblem(name, false) : perNode.problem(value);
    }
    String converted;
    try {
      converted = synonym.topicValue(value);
    } catch (NumberFormatException notANumber) {
      return name + "=" + TopicConfigRules.shortened(value) + " is not a whole number of 32 bits";
    }
    String topicName = synonym.config().name();
    TopicConfigRules rules = TopicConfigRules.at(level);
    String problem = rules.problem(topicName, converted);
    if (problem != null) {
      return synonym.isOnlyForFiles() || !problem.startsWith(topicName)
          ? name + ": " + problem
          : name + problem.substring(topicName.length());
    }
    if (synonym.config().equals(TopicConfigs.REMOTE_STORAGE_ENABLE)
        && rules.normalized(topicName, converted).equals("true")) {
      // Removing such a default would have to delete the evicted records of all topics.
      return name + "=true cannot be a default: set it for each topic";
    }
    if ((List.of(TableConfigs.TABLE, TableConfigs.CATALOG).contains(synonym.config())
            || ScheduleConfigs.contains(topicName)
            || KeyConfigs.contains(topicName))
        && !rules.normalized(topicName, converted).equals(synonym.config().defaultValue())) {
      // Each table or schedule needs its own check of rights, and of where it writes.
      return name + " cannot have a default: set it for each topic";
    }
    // Kafka refuses this too. Elsewhere 0 often means no limit.
    return synonym.config().equals(TopicConfigs.RETENTION_MS)
            && rules.normalized(topicName, converted).equals("0")
        ? name + "=0 would delete every record: use -1 for no limit"
        : null;
  }

  /// The form in which a valid value is stored, so that equal values are equal text.
  public static String normalized(FeatureLevel level, String name, String value) {
    TopicConfig config = definition(name);
    if (config == null) {
      return value;
    }
    return PER_NODE.contains(config)
        ? config.normalized(value)
        : TopicConfigRules.at(level).normalized(config.name(), value);
  }

  /// Whether a topic setting has a value that keeps records which its built-in value would remove.
  ///
  /// @param defaults as [BrokerSettings#topicDefaults] has them
  public static boolean keepsMoreThanBuiltIn(TopicConfig config, Map<String, String> defaults) {
    String value = config.valueIn(defaults);
    if (config.equals(TopicConfigs.CLEANUP_POLICY)) {
      return !value.contains("delete");
    }
    return KEEPING_TIMES.contains(config)
        && TopicConfigs.retentionLimit(value) > TopicConfigs.retentionLimit(config.defaultValue());
  }

  /// Why valid defaults do not suit each other, or null.
  ///
  /// @param defaults as [BrokerSettings#topicDefaults] has them
  public static @Nullable String combinationProblem(Map<String, String> defaults) {
    long minLag = Long.parseLong(TopicConfigs.MIN_COMPACTION_LAG_MS.valueIn(defaults));
    long maxLag = Long.parseLong(TopicConfigs.MAX_COMPACTION_LAG_MS.valueIn(defaults));
    return maxLag < minLag
        ? "max.compaction.lag.ms=%s is less than min.compaction.lag.ms=%s among the defaults"
            .formatted(maxLag, minLag)
        : null;
  }
}
