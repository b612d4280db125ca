package io.floe.gateway.kafka.admin;

import io.floe.model.NodeId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.ReplicaAssignment;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsAssignment;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/// Validates and converts the replica assignments in requests, with the errors of Kafka's
/// controller. The `of` methods take only requests that have no problem.
final class ManualAssignments {
  /// A number of partitions or replicas that the request does not give.
  private static final int UNSET = -1;

  private ManualAssignments() {}

  /// Says why the cluster does not store assignments yet, or returns null.
  static @Nullable String levelProblem(MetadataState state) {
    return state.featureLevel().problem(FeatureLevel.TOPIC_SETTINGS, "manual replica assignment");
  }

  static @Nullable ApiError problem(MetadataState state, CreatableTopic topic) {
    List<CreatableReplicaAssignment> partitions = byIndex(topic);
    if (partitions.isEmpty()) {
      return null;
    }
    if (topic.numPartitions() != UNSET || topic.replicationFactor() != UNSET) {
      return new ApiError(
          Errors.INVALID_REQUEST,
          "with a replica assignment, the number of partitions and the replication factor must be"
              + " -1, not "
              + topic.numPartitions()
              + " and "
              + topic.replicationFactor());
    }
    for (int i = 0; i < partitions.size(); i++) {
      if (partitions.get(i).partitionIndex() != i) {
        return invalid(
            "the assignment must name partitions 0 to "
                + (partitions.size() - 1)
                + " once each, but has "
                + partitions.get(i).partitionIndex()
                + " in the place of "
                + i);
      }
    }
    return problemOfNew(
        state, 0, partitions.stream().map(CreatableReplicaAssignment::brokerIds).toList());
  }

  /// @param present how many partitions the topic has
  static @Nullable ApiError problem(MetadataState state, CreatePartitionsTopic topic, int present) {
    return lists(topic).isEmpty() ? null : problemOfNew(state, present, lists(topic));
  }

  /// Says why one partition cannot have these replicas, or returns null.
  static @Nullable ApiError problem(MetadataState state, int partition, List<Integer> nodes) {
    String problem =
        nodes.stream().anyMatch(id -> id < 0)
            ? "the assignment names a negative node id"
            : ReplicaAssignment.problem(state, of(nodes));
    return problem == null ? null : invalid("partition " + partition + ": " + problem);
  }

  static List<List<NodeId>> of(CreatableTopic topic) {
    return byIndex(topic).stream().map(partition -> of(partition.brokerIds())).toList();
  }

  static List<List<NodeId>> of(CreatePartitionsTopic topic) {
    return lists(topic).stream().map(ManualAssignments::of).toList();
  }

  static List<NodeId> of(List<Integer> nodes) {
    return nodes.stream().map(NodeId::new).toList();
  }

  static ApiError invalid(String message) {
    return new ApiError(Errors.INVALID_REPLICA_ASSIGNMENT, message);
  }

  private static @Nullable ApiError problemOfNew(
      MetadataState state, int first, List<List<Integer>> lists) {
    String tooEarly = levelProblem(state);
    if (tooEarly != null) {
      return invalid(tooEarly);
    }
    for (int i = 0; i < lists.size(); i++) {
      ApiError problem = problem(state, first + i, lists.get(i));
      if (problem != null) {
        return problem;
      }
      if (lists.get(i).size() != lists.getFirst().size()) {
        return invalid(
            "partitions %d and %d have different numbers of replicas: %s and %s"
                .formatted(first, first + i, lists.getFirst(), lists.get(i)));
      }
    }
    return null;
  }

  private static List<CreatableReplicaAssignment> byIndex(CreatableTopic topic) {
    return topic.assignments().stream()
        .sorted(Comparator.comparingInt(CreatableReplicaAssignment::partitionIndex))
        .toList();
  }

  private static List<List<Integer>> lists(CreatePartitionsTopic topic) {
    return topic.assignments() == null
        ? List.of()
        : topic.assignments().stream().map(CreatePartitionsAssignment::brokerIds).toList();
  }
}
