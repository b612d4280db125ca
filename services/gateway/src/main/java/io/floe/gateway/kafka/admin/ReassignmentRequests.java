package io.floe.gateway.kafka.admin;

import io.floe.api.admin.Admin;
import io.floe.api.log.MetadataView;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.model.NodeId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignableTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsResponse;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/// AlterPartitionReassignments of topics: sets the preferred replicas of partitions, or cancels
/// their reassignments. Each partition has its own outcome.
///
/// The replication factor belongs to the topic, so it changes only if the request gives every
/// partition the same new number of replicas.
///
/// Thread-safety: any thread.
final class ReassignmentRequests {
  private final MetadataView log;
  private final Admin admin;

  ReassignmentRequests(MetadataView log, Admin admin) {
    this.log = log;
    this.admin = admin;
  }

  void alter(Call<AlterPartitionReassignmentsRequest> call) {
    var request = call.request().data();
    call.answerWhenAll(
        request.topics().stream().map(topic -> alter(call, topic)).toList(),
        all ->
            new AlterPartitionReassignmentsResponse(
                new AlterPartitionReassignmentsResponseData()
                    .setAllowReplicationFactorChange(request.allowReplicationFactorChange())
                    .setResponses(all)));
  }

  private CompletableFuture<ReassignableTopicResponse> alter(
      Call<AlterPartitionReassignmentsRequest> call, ReassignableTopic asked) {
    MetadataState state = log.metadata();
    TopicRecord topic = state.topic(asked.name());
    if (topic == null) {
      ApiError unknown = new ApiError(Errors.UNKNOWN_TOPIC_OR_PARTITION, "there is no such topic");
      return CompletableFuture.completedFuture(ReplicationFactorRequests.response(asked, unknown));
    }
    var request = call.request().data();
    Plan plan = new Plan(state, topic, asked, request.allowReplicationFactorChange());
    CompletableFuture<ApiError> assigned =
        plan.targets.isEmpty()
            ? Outcomes.done()
            : Outcomes.await(
                request.timeoutMs(),
                () ->
                    admin.assignReplicas(
                        call.caller(), topic.id(), plan.targets, plan.factor, false));
    CompletableFuture<ApiError> cancelled =
        plan.cancellations.isEmpty()
            ? Outcomes.done()
            : Outcomes.await(
                request.timeoutMs(),
                () ->
                    admin.cancelReassignments(
                        call.caller(), topic.id(), plan.cancellations, false));
    return assigned.thenCombine(
        cancelled,
        (ofTargets, ofCancellations) -> {
          ReassignableTopicResponse response =
              new ReassignableTopicResponse().setName(topic.name());
          for (ReassignablePartition each : asked.partitions()) {
            ApiError outcome =
                plan.problems.getOrDefault(
                    each.partitionIndex(), each.replicas() == null ? ofCancellations : ofTargets);
            response
                .partitions()
                .add(
                    new ReassignablePartitionResponse()
                        .setPartitionIndex(each.partitionIndex())
                        .setErrorCode(outcome.error().code())
                        .setErrorMessage(outcome.message()));
          }
          return response;
        });
  }

  /// The partitions of one topic in a request, sorted into changes and problems.
  private static final class Plan {
    final Map<Integer, List<NodeId>> targets = new TreeMap<>();
    final Set<Integer> cancellations = new TreeSet<>();
    final Map<Integer, ApiError> problems = new HashMap<>();

    /// The new replication factor, or null.
    final @Nullable Integer factor;

    Plan(MetadataState state, TopicRecord topic, ReassignableTopic asked, boolean mayResize) {
      asked.partitions().forEach(each -> add(state, topic, each));
      List<Integer> sizes = targets.values().stream().map(List::size).distinct().toList();
      boolean isOfAll = targets.size() == topic.partitions().size() && sizes.size() == 1;
      factor = isOfAll && mayResize ? sizes.getFirst() : null;
      if (factor == null) {
        targets.forEach(
            (index, nodes) -> {
              if (!topic.isReplicaCount(nodes.size(), state.takerCount())) {
                problems.put(index, wrongSize(topic, mayResize));
              }
            });
        targets.keySet().removeAll(problems.keySet());
      }
    }

    private void add(MetadataState state, TopicRecord topic, ReassignablePartition asked) {
      int index = asked.partitionIndex();
      boolean isRepeated =
          targets.remove(index) != null
              || cancellations.remove(index)
              || problems.containsKey(index);
      ApiError problem =
          isRepeated
              ? new ApiError(Errors.INVALID_REQUEST, "the partition is twice in the request")
              : problem(state, topic.partition(index), asked.replicas());
      if (problem != null) {
        problems.put(index, problem);
      } else if (asked.replicas() == null) {
        cancellations.add(index);
      } else {
        targets.put(index, ManualAssignments.of(asked.replicas()));
      }
    }

    private static @Nullable ApiError problem(
        MetadataState state, @Nullable PartitionRecord partition, @Nullable List<Integer> nodes) {
      if (partition == null) {
        return new ApiError(Errors.UNKNOWN_TOPIC_OR_PARTITION, "there is no such partition");
      }
      if (nodes != null) {
        return ManualAssignments.problem(state, partition.index(), nodes);
      }
      return partition.assignment().isReassigning()
          ? null
          : new ApiError(
              Errors.NO_REASSIGNMENT_IN_PROGRESS,
              "the partition has no reassignment in progress; repairs cannot be cancelled");
    }

    private static ApiError wrongSize(TopicRecord topic, boolean mayResize) {
      String present = "the topic has replication factor " + topic.replicationFactor();
      return mayResize
          ? ManualAssignments.invalid(
              present
                  + "; to change it, give each of its "
                  + topic.partitions().size()
                  + " partitions the same number of replicas in one request")
          : new ApiError(
              Errors.INVALID_REPLICATION_FACTOR, present + ", and the request forbids changing it");
    }
  }
}
