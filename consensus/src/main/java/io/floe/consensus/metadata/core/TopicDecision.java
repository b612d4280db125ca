package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.Refusal.Reason.CONFLICT;
import static io.floe.consensus.metadata.core.Refusal.Reason.INVALID_CONFIG;
import static io.floe.consensus.metadata.core.Refusal.Reason.INVALID_NAME;
import static io.floe.consensus.metadata.core.Refusal.Reason.INVALID_PARTITIONS;
import static io.floe.consensus.metadata.core.Refusal.Reason.INVALID_REPLICATION_FACTOR;
import static io.floe.consensus.metadata.core.Refusal.Reason.LIMIT_REACHED;
import static io.floe.consensus.metadata.core.Refusal.Reason.TOPIC_EXISTS;
import static io.floe.consensus.metadata.core.Refusal.Reason.UNKNOWN_TOPIC;

import io.floe.consensus.metadata.core.MetadataCommand.AlterTopicConfigs;
import io.floe.consensus.metadata.core.MetadataCommand.ConfigChange;
import io.floe.consensus.metadata.core.MetadataCommand.CreatePartitions;
import io.floe.consensus.metadata.core.MetadataCommand.CreateTopic;
import io.floe.consensus.metadata.core.MetadataCommand.DeleteTopic;
import io.floe.model.NodeId;
import io.floe.model.metadata.KeyConfigRules;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.ReservedTopic;
import io.floe.model.metadata.ScheduleConfigRules;
import io.floe.model.metadata.ScheduleConfigs;
import io.floe.model.metadata.TableConfigRules;
import io.floe.model.metadata.TopicConfigRules;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;

/// Judges the commands that create, grow, configure and delete topics.
final class TopicDecision {
  private TopicDecision() {}

  /// A mirror skips this: it may create a schedule topic before its target, which may have grown.
  static @Nullable String scheduleTargetProblem(MetadataState state, MetadataCommand command) {
    if (!(command instanceof CreateTopic create) || state.topic(create.id()) != null) {
      return null;
    }
    String target = ScheduleConfigs.TARGET.valueIn(create.configs()).strip();
    return target.isEmpty()
        ? null
        : ScheduleConfigRules.creationProblem(state, create.name(), target, create.partitions());
  }

  static Decision createTopic(MetadataState state, CreateTopic command) {
    String problem = TopicNames.problem(command.name());
    if (problem != null) {
      return refused(INVALID_NAME, problem);
    }
    if (state.topic(command.name()) != null) {
      return refused(TOPIC_EXISTS, "topic " + command.name() + " exists already");
    }
    ReservedTopic reserved = ReservedTopic.blockedBy(command.name());
    if (reserved != null
        && state.featureLevel().isAtLeast(reserved.level())
        && ReservedTopic.of(command.id()) != reserved) {
      return refused(
          INVALID_NAME,
          "topic name "
              + command.name()
              + " is reserved: the cluster creates "
              + reserved.topicName()
              + " itself on first need");
    }
    if (state.topic(command.id()) != null) {
      return refused(CONFLICT, "topic id " + command.id() + " is taken");
    }
    String colliding = state.collidingName(command.name());
    if (colliding != null) {
      return refused(
          INVALID_NAME,
          "topic "
              + command.name()
              + " collides with the existing topic "
              + colliding
              + ": names that differ only in '.' and '_' are one name to metric systems");
    }
    Refusal partitions = partitionsProblem(state, command.partitions(), 0);
    if (partitions != null) {
      return new Decision.Refused(partitions);
    }
    Refusal factor = replicationFactorProblem(command.replicationFactor());
    if (factor != null) {
      return new Decision.Refused(factor);
    }
    if (state.nodes().isEmpty()) {
      return refused(INVALID_REPLICATION_FACTOR, "no node is registered yet");
    }
    TopicConfigRules rules = TopicConfigRules.at(state.featureLevel());
    TreeMap<String, String> configs = new TreeMap<>();
    for (Map.Entry<String, String> config : command.configs().entrySet()) {
      String configProblem = rules.problem(config.getKey(), config.getValue());
      if (configProblem != null) {
        return refused(INVALID_CONFIG, configProblem);
      }
      configs.put(config.getKey(), rules.normalized(config.getKey(), config.getValue()));
    }
    ScheduleConfigRules.pin(configs);
    KeyConfigRules.pin(configs);
    TopicRecord topic =
        new TopicRecord(
                command.id(),
                command.name(),
                command.replicationFactor(),
                TreePMap.from(configs),
                TreePVector.empty(),
                0)
            .withDefaults(state.topicDefaults());
    String combination = rules.combinationProblem(topic);
    if (combination == null) {
      combination = TableConfigRules.sizeProblem(topic, command.partitions());
    }
    if (combination == null) {
      combination = KeyConfigRules.sizeProblem(topic, command.partitions());
    }
    if (combination != null) {
      return refused(INVALID_CONFIG, combination);
    }
    List<List<NodeId>> assigned = command.placing().assigned();
    Refusal assignment =
        AssignmentDecision.problemOfNew(state, topic, command.partitions(), assigned);
    if (assignment != null) {
      return new Decision.Refused(assignment);
    }
    return AssignmentDecision.created(
        MetadataEvent.TopicCreated.of(
            command,
            configs,
            new Placement(state, command.placing()).firstSegments(topic, command.partitions())),
        topic,
        assigned);
  }

  private static @Nullable Refusal replicationFactorProblem(int factor) {
    return factor < 1 || factor > MetadataLimits.REPLICATION_FACTOR_MAX
        ? new Refusal(
            INVALID_REPLICATION_FACTOR,
            "replication factor "
                + factor
                + " is not 1 to "
                + MetadataLimits.REPLICATION_FACTOR_MAX)
        : null;
  }

  static Decision deleteTopic(MetadataState state, DeleteTopic command) {
    return state.topic(command.id()) == null
        ? unknownTopic(command.id().toString())
        : accepted(new MetadataEvent.TopicDeleted(command.id()));
  }

  static Decision createPartitions(MetadataState state, CreatePartitions command) {
    TopicRecord topic = state.topic(command.id());
    if (topic == null) {
      return unknownTopic(command.id().toString());
    }
    int present = topic.partitions().size();
    if (command.expectedPartitions() != present) {
      return refused(
          CONFLICT,
          "topic "
              + topic.name()
              + " has "
              + present
              + " partitions, not "
              + command.expectedPartitions());
    }
    if (command.partitions() <= present) {
      return refused(
          INVALID_PARTITIONS,
          "topic "
              + topic.name()
              + " has "
              + present
              + " partitions; "
              + command.partitions()
              + " is not more");
    }
    String ofTable = TableConfigRules.growthProblem(state.tables(), topic, command.partitions());
    String ofFeature = ofTable != null ? ofTable : ScheduleConfigRules.growthProblem(topic);
    if (ofFeature == null) {
      ofFeature = KeyConfigRules.growthProblem(topic);
    }
    if (ofFeature != null) {
      return refused(INVALID_PARTITIONS, ofFeature);
    }
    Refusal problem = partitionsProblem(state, command.partitions(), present);
    int count = command.partitions() - present;
    List<List<NodeId>> assigned = command.placing().assigned();
    if (problem == null) {
      problem = AssignmentDecision.problemOfNew(state, topic, count, assigned);
    }
    if (problem != null) {
      return new Decision.Refused(problem);
    }
    return AssignmentDecision.created(
        new MetadataEvent.PartitionsCreated(
            topic.id(),
            present,
            new Placement(state, command.placing()).firstSegments(topic, count)),
        topic,
        assigned);
  }

  private static @Nullable Refusal partitionsProblem(
      MetadataState state, int partitions, int present) {
    if (partitions < 1 || partitions > MetadataLimits.TOPIC_PARTITIONS_MAX) {
      return new Refusal(
          INVALID_PARTITIONS,
          "number of partitions "
              + partitions
              + " is not 1 to "
              + MetadataLimits.TOPIC_PARTITIONS_MAX);
    }
    int more = partitions - present;
    if (more > MetadataLimits.CLUSTER_PARTITIONS_MAX - state.partitionCount()) {
      return new Refusal(
          LIMIT_REACHED,
          "the cluster has "
              + state.partitionCount()
              + " partitions; "
              + more
              + " more exceed its limit of "
              + MetadataLimits.CLUSTER_PARTITIONS_MAX);
    }
    if (more > Integer.MAX_VALUE - state.nextEpoch()) {
      return new Refusal(LIMIT_REACHED, "all epochs are used up");
    }
    return null;
  }

  static Decision alterConfigs(MetadataState state, AlterTopicConfigs command) {
    TopicRecord topic = state.topic(command.id());
    if (topic == null) {
      return unknownTopic(command.id().toString());
    }
    if (command.expectedVersion() != -1 && command.expectedVersion() != topic.version()) {
      return refused(
          CONFLICT,
          "topic "
              + topic.name()
              + " is at version "
              + topic.version()
              + ", not "
              + command.expectedVersion());
    }
    Integer factor = command.replicationFactor();
    Refusal factorProblem = factor == null ? null : replicationFactorProblem(factor);
    if (factorProblem != null) {
      return new Decision.Refused(factorProblem);
    }
    TopicConfigRules rules = TopicConfigRules.at(state.featureLevel());
    TreeSet<String> names = new TreeSet<>();
    List<ConfigChange> changes = new ArrayList<>();
    TopicRecord altered = MetadataApply.withReplicationFactor(topic, factor);
    for (ConfigChange change : command.changes()) {
      String value = change.value();
      String problem = rules.problem(change.name(), value == null ? "" : value);
      if (rules.named(change.name()) == null || (value != null && problem != null)) {
        return refused(INVALID_CONFIG, String.valueOf(problem));
      }
      if (!names.add(change.name())) {
        return refused(INVALID_CONFIG, "topic config " + change.name() + " is changed twice");
      }
      ConfigChange normalized =
          new ConfigChange(
              change.name(), value == null ? null : rules.normalized(change.name(), value));
      TopicRecord next = MetadataApply.withConfig(altered, normalized);
      if (!next.configs().equals(altered.configs())) {
        changes.add(normalized);
        altered = next;
      }
    }
    String combination = ScheduleConfigRules.changeProblem(state, topic, altered);
    if (combination == null) {
      combination = KeyConfigRules.changeProblem(topic, altered);
    }
    if (combination == null) {
      combination = rules.combinationProblem(altered);
    }
    if (combination == null) {
      combination = TableConfigRules.changeProblem(state.tables(), altered);
    }
    if (combination != null) {
      return refused(INVALID_CONFIG, combination);
    }
    boolean isFactorNew = altered.replicationFactor() != topic.replicationFactor();
    if (changes.isEmpty() && !isFactorNew) {
      return new Decision.Accepted(List.of());
    }
    MetadataEvent event =
        new MetadataEvent.TopicConfigsAltered(topic.id(), changes, isFactorNew ? factor : null);
    return topic.isTiered() && !altered.isTiered()
        ? TieringDecision.disable(state, topic, altered, event)
        : accepted(event);
  }

  static Decision unknownTopic(String topic) {
    return refused(UNKNOWN_TOPIC, "topic " + topic + " does not exist");
  }

  private static Decision accepted(MetadataEvent event) {
    return new Decision.Accepted(List.of(event));
  }

  private static Decision refused(Refusal.Reason reason, String message) {
    return new Decision.Refused(new Refusal(reason, message));
  }
}
