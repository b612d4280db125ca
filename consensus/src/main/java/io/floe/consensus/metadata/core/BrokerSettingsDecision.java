package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.Refusal.Reason.CONFLICT;
import static io.floe.consensus.metadata.core.Refusal.Reason.INVALID_CONFIG;
import static io.floe.consensus.metadata.core.Refusal.Reason.UNKNOWN_NODE;

import io.floe.consensus.metadata.core.MetadataCommand.AlterBrokerSettings;
import io.floe.consensus.metadata.core.MetadataCommand.ConfigChange;
import io.floe.consensus.metadata.core.MetadataCommand.DeclareTopicDefaults;
import io.floe.model.NodeId;
import io.floe.model.metadata.BrokerSettingRules;
import io.floe.model.metadata.BrokerSettings;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.KeyConfigRules;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.TableConfigRules;
import io.floe.model.metadata.TopicConfig;
import io.floe.model.metadata.TopicConfigRules;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicDefaultNames;
import io.floe.model.metadata.TopicRecord;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// Judges [AlterBrokerSettings] and [DeclareTopicDefaults].
///
/// A topic default from configuration files changes when a node declares the value that every
/// registered node has, so one wrong file deletes nothing. A longer retention needs no agreement:
/// while the other nodes restart, the old one would delete what the operator wants to keep. A
/// default that keeps records is replaced only by an explicit value, so a missing file deletes
/// nothing either, even on a single node.
///
/// Source: `docs/adr/0044-topic-defaults.md`.
final class BrokerSettingsDecision {
  private BrokerSettingsDecision() {}

  static Decision alter(MetadataState state, AlterBrokerSettings command) {
    NodeId node = command.node();
    if (node != null && state.node(node) == null) {
      return refused(UNKNOWN_NODE, "node " + node + " is not registered");
    }
    FeatureLevel level = state.featureLevel();
    PSortedMap<String, String> values = state.brokerSettings().of(node);
    Set<String> names = new TreeSet<>();
    for (ConfigChange change : command.changes()) {
      String name = change.name();
      String value = change.value();
      String problem = BrokerSettingRules.nameProblem(level, name, node != null);
      if (problem == null && value != null) {
        problem = BrokerSettingRules.valueProblem(level, name, value);
      }
      if (problem == null && !names.add(name)) {
        problem = name + " is changed twice";
      }
      if (problem != null) {
        return refused(INVALID_CONFIG, problem);
      }
      values =
          value == null
              ? values.minus(name)
              : values.plus(name, BrokerSettingRules.normalized(level, name, value));
    }
    BrokerSettings after = state.brokerSettings().with(node, values);
    String problem = newCombinationProblem(state, after.topicDefaults());
    return problem == null ? changeTo(state, after) : refused(INVALID_CONFIG, problem);
  }

  /// Settings that already contradict each other do not block an unrelated change.
  private static @Nullable String newCombinationProblem(
      MetadataState state, PSortedMap<String, String> defaults) {
    String problem = BrokerSettingRules.combinationProblem(defaults);
    if (problem != null && BrokerSettingRules.combinationProblem(state.topicDefaults()) == null) {
      return problem;
    }
    TopicConfigRules rules = TopicConfigRules.at(state.featureLevel());
    for (TopicRecord topic : state.topics()) {
      problem = rules.combinationProblem(topic.withDefaults(defaults));
      if (problem != null && rules.combinationProblem(topic) == null) {
        return problem;
      }
    }
    return null;
  }

  static Decision declare(MetadataState state, DeclareTopicDefaults command) {
    NodeRecord node = state.node(command.process().node());
    if (node == null || !node.writer().equals(command.process())) {
      return refused(
          CONFLICT, "this process is not registered as node " + command.process().node());
    }
    FeatureLevel level = state.featureLevel();
    PSortedMap<String, String> file = TreePMap.empty();
    for (Map.Entry<String, String> entry : command.values().entrySet()) {
      String name = entry.getKey();
      String problem =
          TopicDefaultNames.named(name) == null || BrokerSettingRules.isTooNew(level, name)
              ? name + " is no topic default"
              : BrokerSettingRules.valueProblem(level, name, entry.getValue());
      if (problem != null) {
        return refused(INVALID_CONFIG, problem);
      }
      file = file.plus(name, BrokerSettingRules.normalized(level, name, entry.getValue()));
    }
    BrokerSettings declared = state.brokerSettings().withFile(node.id(), file);
    return changeTo(state, declared.withFileDefaults(fileDefaults(state, declared, file)));
  }

  /// The defaults from files that are in force once a node has declared `file`.
  private static PSortedMap<String, String> fileDefaults(
      MetadataState state, BrokerSettings declared, PSortedMap<String, String> file) {
    PSortedMap<String, String> inForce = declared.fileDefaults();
    Map<String, String> present = BrokerSettings.asTopicSettings(inForce);
    Map<String, String> own = BrokerSettings.asTopicSettings(file);
    List<PSortedMap<String, String>> all =
        state.nodes().stream()
            .map(node -> BrokerSettings.asTopicSettings(declared.fileOf(node.id())))
            .toList();
    for (TopicConfig config : TopicConfigRules.at(state.featureLevel()).all()) {
      String value = config.valueIn(own);
      if (BrokerSettingRules.keepsMoreThanBuiltIn(config, present)
          && all.stream().noneMatch(each -> each.containsKey(config.name()))) {
        continue;
      }
      if (all.stream().map(config::valueIn).allMatch(value::equals)
          || (own.containsKey(config.name())
              && isLongerRetention(config, value, config.valueIn(present)))) {
        PSortedMap<String, String> next = inForce;
        for (TopicDefaultNames.Synonym synonym : TopicDefaultNames.synonyms(config)) {
          String given = file.get(synonym.name());
          next = given == null ? next.minus(synonym.name()) : next.plus(synonym.name(), given);
        }
        if (!next.equals(inForce)
            && suitsTopics(state, declared.withFileDefaults(next).topicDefaults())) {
          inForce = next;
        }
      }
    }
    return inForce;
  }

  /// A refusal would keep the node from starting, so a default that a table or a key index cannot
  /// have only waits.
  private static boolean suitsTopics(MetadataState state, PSortedMap<String, String> defaults) {
    return state.topics().stream()
        .map(topic -> topic.withDefaults(defaults))
        .allMatch(
            topic ->
                TableConfigRules.combinationProblem(topic) == null
                    && KeyConfigRules.combinationProblem(topic) == null);
  }

  private static boolean isLongerRetention(TopicConfig config, String value, String present) {
    return (config.equals(TopicConfigs.RETENTION_MS) || config.equals(TopicConfigs.RETENTION_BYTES))
        && TopicConfigs.retentionLimit(value) > TopicConfigs.retentionLimit(present);
  }

  private static Decision changeTo(MetadataState state, BrokerSettings settings) {
    return new Decision.Accepted(
        settings.equals(state.brokerSettings())
            ? List.of()
            : List.of(new MetadataEvent.BrokerSettingsChanged(settings)));
  }

  private static Decision refused(Refusal.Reason reason, String message) {
    return new Decision.Refused(new Refusal(reason, message));
  }
}
