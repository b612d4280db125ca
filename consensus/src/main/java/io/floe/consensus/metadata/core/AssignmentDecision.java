package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.Refusal.Reason.INVALID_ASSIGNMENT;
import static io.floe.consensus.metadata.core.Refusal.Reason.UNKNOWN_TOPIC;

import io.floe.consensus.metadata.core.MetadataCommand.AlterTopicConfigs;
import io.floe.consensus.metadata.core.MetadataCommand.AssignReplicas;
import io.floe.consensus.metadata.core.MetadataCommand.CancelReassignments;
import io.floe.consensus.metadata.core.MetadataCommand.ElectPreferredLeaders;
import io.floe.consensus.metadata.core.MetadataEvent.ReplicasAssigned;
import io.floe.model.NodeId;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaAssignment;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Judges the commands that set the preferred replicas of partitions. Each applies to all of its
/// partitions or to none.
final class AssignmentDecision {
  private AssignmentDecision() {}

  /// Returns why `count` new partitions of a topic cannot have these replicas, or null.
  ///
  /// @param assigned by new partition; empty for automatic placement
  static @Nullable Refusal problemOfNew(
      MetadataState state, TopicRecord topic, int count, List<List<NodeId>> assigned) {
    if (!assigned.isEmpty() && assigned.size() != count) {
      return new Refusal(
          INVALID_ASSIGNMENT,
          count + " partitions are added, but there are " + assigned.size() + " assignments");
    }
    for (int i = 0; i < assigned.size(); i++) {
      Refusal problem = problem(state, topic, topic.partitions().size() + i, assigned.get(i));
      if (problem != null) {
        return problem;
      }
    }
    return null;
  }

  /// Accepts the event that creates partitions, followed by their assignments if they have any.
  static Decision created(MetadataEvent creation, TopicRecord before, List<List<NodeId>> assigned) {
    SortedMap<Integer, ReplicaAssignment> assignments = new TreeMap<>();
    for (int i = 0; i < assigned.size(); i++) {
      assignments.put(before.partitions().size() + i, ReplicaAssignment.of(assigned.get(i)));
    }
    return new Decision.Accepted(
        assignments.isEmpty()
            ? List.of(creation)
            : List.of(creation, new ReplicasAssigned(before.id(), assignments)));
  }

  static Decision assign(MetadataState state, AssignReplicas command) {
    List<MetadataEvent> events = new ArrayList<>();
    MetadataState resized = state;
    if (command.replicationFactor() != null) {
      var alter = new AlterTopicConfigs(command.id(), -1, List.of(), command.replicationFactor());
      Decision decision = MetadataMachine.decide(state, alter);
      if (!(decision instanceof Decision.Accepted accepted)) {
        return decision;
      }
      for (MetadataEvent event : accepted.events()) {
        events.add(event);
        resized = MetadataApply.apply(resized, event);
      }
    }
    TopicRecord topic = resized.topic(command.id());
    for (Map.Entry<Integer, List<NodeId>> each : command.replicas().entrySet()) {
      Refusal problem =
          topic == null || each.getValue().isEmpty()
              ? null
              : problem(state, topic, each.getKey(), each.getValue());
      if (problem != null) {
        return new Decision.Refused(problem);
      }
    }
    return change(
        resized,
        command.id(),
        command.replicas().keySet(),
        events,
        partition ->
            reassigned(
                partition.assignment(),
                Objects.requireNonNull(command.replicas().get(partition.index()))));
  }

  static Decision cancel(MetadataState state, CancelReassignments command) {
    return change(
        state,
        command.id(),
        command.partitions(),
        List.of(),
        partition -> {
          List<NodeId> previous = partition.assignment().previous();
          return previous == null ? partition.assignment() : ReplicaAssignment.of(previous);
        });
  }

  /// An election is a reassignment to the same nodes: the planners then move the leader without
  /// waiting for the cluster to be stable.
  static Decision elect(MetadataState state, ElectPreferredLeaders command) {
    return change(
        state,
        command.id(),
        command.partitions(),
        List.of(),
        partition -> reassigned(partition.assignment(), partition.assignment().preferred()));
  }

  /// A reassignment that replaces an unfinished one keeps what a cancellation would restore.
  private static ReplicaAssignment reassigned(ReplicaAssignment present, List<NodeId> target) {
    return new ReplicaAssignment(
        target, Objects.requireNonNullElse(present.previous(), present.preferred()));
  }

  /// @param earlier the events of the same command that led to `state`
  private static Decision change(
      MetadataState state,
      TopicId id,
      Collection<Integer> partitions,
      List<MetadataEvent> earlier,
      Function<PartitionRecord, ReplicaAssignment> change) {
    TopicRecord topic = state.topic(id);
    if (topic == null) {
      return new Decision.Refused(new Refusal(UNKNOWN_TOPIC, "topic " + id + " does not exist"));
    }
    SortedMap<Integer, ReplicaAssignment> changed = new TreeMap<>();
    for (int index : partitions) {
      PartitionRecord partition = topic.partition(index);
      if (partition == null) {
        return new Decision.Refused(
            new Refusal(UNKNOWN_TOPIC, "topic " + topic.name() + " has no partition " + index));
      }
      PartitionRecord after = partition.withAssignment(change.apply(partition));
      ReplicaAssignment next = Assignments.settled(topic, after).assignment();
      if (!next.equals(partition.assignment())) {
        changed.put(index, next);
      }
    }
    List<MetadataEvent> events = new ArrayList<>(earlier);
    if (!changed.isEmpty()) {
      events.add(new ReplicasAssigned(id, changed));
    }
    return new Decision.Accepted(events);
  }

  private static @Nullable Refusal problem(
      MetadataState state, TopicRecord topic, int index, List<NodeId> nodes) {
    String problem = ReplicaAssignment.problem(state, nodes);
    if (problem == null && !topic.isReplicaCount(nodes.size(), state.takerCount())) {
      problem =
          "the assignment "
              + nodes
              + " does not match the replication factor "
              + topic.replicationFactor();
    }
    return problem == null
        ? null
        : new Refusal(INVALID_ASSIGNMENT, "partition " + index + ": " + problem);
  }
}
