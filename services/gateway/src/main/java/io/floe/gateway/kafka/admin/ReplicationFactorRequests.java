package io.floe.gateway.kafka.admin;

import static io.floe.gateway.kafka.admin.Outcomes.refused;

import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.admin.TopicChange;
import io.floe.api.log.MetadataView;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.model.NodeId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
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

/// AlterPartitionReassignments of topics at feature level 1, which stores no assignments: Kafka's
/// way to change how many replicas their partitions have, as `kafka-reassign-partitions` does it.
///
/// The lists of replicas say a number and places. Here the number is a setting of the topic, so the
/// lists of all its partitions must agree on it, and the places are the cluster's own choice. A
/// request that asks for other places alone is refused: there is nothing of it that could be done.
///
/// Thread-safety: any thread.
final class ReplicationFactorRequests {
  private final MetadataView log;
  private final Admin admin;

  ReplicationFactorRequests(MetadataView log, Admin admin) {
    this.log = log;
    this.admin = admin;
  }

  void alter(Call<AlterPartitionReassignmentsRequest> call) {
    AlterPartitionReassignmentsRequestData asked = call.request().data();
    List<CompletableFuture<ReassignableTopicResponse>> results = new ArrayList<>();
    for (ReassignableTopic topic : asked.topics()) {
      results.add(
          alter(call.caller(), topic, asked.allowReplicationFactorChange(), asked.timeoutMs())
              .thenApply(outcome -> response(topic, outcome)));
    }
    call.answerWhenAll(
        results,
        all ->
            new AlterPartitionReassignmentsResponse(
                new AlterPartitionReassignmentsResponseData().setResponses(all)));
  }

  /// The same outcome for each partition that was named.
  static ReassignableTopicResponse response(ReassignableTopic topic, ApiError outcome) {
    ReassignableTopicResponse response = new ReassignableTopicResponse().setName(topic.name());
    for (ReassignablePartition partition : topic.partitions()) {
      response
          .partitions()
          .add(
              new ReassignablePartitionResponse()
                  .setPartitionIndex(partition.partitionIndex())
                  .setErrorCode(outcome.error().code())
                  .setErrorMessage(outcome.message()));
    }
    return response;
  }

  private CompletableFuture<ApiError> alter(
      Caller caller, ReassignableTopic asked, boolean mayChangeFactor, int timeoutMillis) {
    MetadataState state = log.metadata();
    TopicRecord topic = state.topic(asked.name());
    if (topic == null) {
      return refused(Errors.UNKNOWN_TOPIC_OR_PARTITION, "there is no such topic");
    }
    Set<Integer> named = new HashSet<>();
    Set<Integer> counts = new HashSet<>();
    boolean isMove = false;
    for (ReassignablePartition each : asked.partitions()) {
      PartitionRecord partition = topic.partition(each.partitionIndex());
      if (partition == null) {
        return refused(Errors.UNKNOWN_TOPIC_OR_PARTITION, "there is no such partition");
      }
      List<Integer> nodes = each.replicas();
      if (nodes == null) {
        return refused(
            Errors.NO_REASSIGNMENT_IN_PROGRESS,
            "nothing to cancel: ask for the former number of replicas instead");
      }
      String problem = problem(state, nodes);
      if (problem != null) {
        return refused(Errors.INVALID_REPLICA_ASSIGNMENT, problem);
      }
      named.add(each.partitionIndex());
      counts.add(nodes.size());
      // Not while replicas are being made: the request may have come before.
      List<Integer> now = Topology.replicas(partition);
      isMove |= now.size() == nodes.size() && !now.containsAll(nodes);
    }
    if (named.size() < topic.partitions().size() || counts.size() != 1) {
      return refused(
          Errors.INVALID_REPLICA_ASSIGNMENT,
          "all partitions of a topic have the same number of replicas: name each of the "
              + topic.partitions().size()
              + ", with lists of one length");
    }
    int factor = counts.iterator().next();
    if (factor == topic.replicationFactor()) {
      return isMove
          ? refused(
              Errors.INVALID_REPLICA_ASSIGNMENT,
              "the topic has "
                  + factor
                  + " replicas of each partition already, and the cluster places them itself: 'floe"
                  + " cluster rebalance' and 'floe cluster drain' move them; "
                  + ManualAssignments.levelProblem(state))
          : CompletableFuture.completedFuture(ApiError.NONE);
    }
    TopicChange change = new TopicChange(topic.id(), TopicChange.ANY_VERSION, List.of(), factor);
    return mayChangeFactor
        ? Outcomes.await(timeoutMillis, () -> admin.alterTopic(caller, change, false))
        : refused(
            Errors.INVALID_REPLICATION_FACTOR,
            "the topic has "
                + topic.replicationFactor()
                + " replicas of each partition, and the request forbids to change that");
  }

  private static @Nullable String problem(MetadataState state, List<Integer> nodes) {
    if (nodes.isEmpty() || new HashSet<>(nodes).size() < nodes.size()) {
      return "a list of replicas names one node or more, each once, not " + nodes;
    }
    for (int node : nodes) {
      if (node < 0 || state.node(new NodeId(node)) == null) {
        return "there is no node " + node;
      }
    }
    return null;
  }
}
