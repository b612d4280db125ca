package io.floe.gateway.kafka.admin;

import io.floe.api.admin.Admin;
import io.floe.api.admin.Reassignment;
import io.floe.api.log.MetadataView;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.model.NodeId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitions;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitionsCollection;
import org.apache.kafka.common.message.ElectLeadersResponseData.PartitionResult;
import org.apache.kafka.common.message.ElectLeadersResponseData.ReplicaElectionResult;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData.ListPartitionReassignmentsTopics;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingPartitionReassignment;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingTopicReassignment;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.ElectLeadersRequest;
import org.apache.kafka.common.requests.ElectLeadersResponse;
import org.apache.kafka.common.requests.ListPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.ListPartitionReassignmentsResponse;
import org.jspecify.annotations.Nullable;

/// ElectLeaders and ListPartitionReassignments, as far as they mean something here.
///
/// The preferred leader of a partition is its first replica, which here is always the node that
/// writes it: while it does, no election is needed, and while it does not, the cluster is already
/// about to find another writer. An unclean election is never made on request: what could be lost
/// by it needs an operator's word about one segment (`floe cluster force-seal`).
///
/// Reassignments are the replicas that repairs, drains and rack moves are making or about to make,
/// and those that partitions get as their open segments are rolled for more.
///
/// Thread-safety: stateless.
public final class PartitionAdminRequests {
  /// First version that says which kind of election is wanted, and has an error for all.
  private static final short ELECTION_TYPE_SINCE = 1;

  private final MetadataView log;
  private final Admin admin;
  private final Executor readers;

  public PartitionAdminRequests(MetadataView log, Admin admin, Executor readers) {
    this.log = log;
    this.admin = admin;
    this.readers = readers;
  }

  // ElectLeaders

  public void electLeaders(Call<ElectLeadersRequest> call) {
    ElectionType type;
    try {
      type =
          call.version() >= ELECTION_TYPE_SINCE
              ? ElectionType.valueOf(call.request().data().electionType())
              : ElectionType.PREFERRED;
    } catch (IllegalArgumentException e) {
      call.refuse(
          Errors.INVALID_REQUEST.exception(
              "election type "
                  + call.request().data().electionType()
                  + " is neither preferred (0) nor unclean (1)"));
      return;
    }
    TopicPartitionsCollection wanted = call.request().data().topicPartitions();
    List<ReplicaElectionResult> results =
        wanted == null ? electAll(type) : elect(type, asked(wanted));
    call.answer(new ElectLeadersResponse(0, Errors.NONE.code(), results, call.version()));
  }

  /// Each partition once, in the order of the request.
  private static Map<String, Set<Integer>> asked(TopicPartitionsCollection wanted) {
    Map<String, Set<Integer>> asked = new LinkedHashMap<>();
    for (TopicPartitions topic : wanted) {
      asked.computeIfAbsent(topic.topic(), _ -> new TreeSet<>()).addAll(topic.partitions());
    }
    return asked;
  }

  private List<ReplicaElectionResult> elect(ElectionType type, Map<String, Set<Integer>> asked) {
    MetadataState state = log.metadata();
    List<ReplicaElectionResult> results = new ArrayList<>();
    asked.forEach(
        (name, indexes) -> {
          ReplicaElectionResult result = new ReplicaElectionResult().setTopic(name);
          TopicRecord topic = state.topic(name);
          for (int index : indexes) {
            PartitionRecord partition = topic == null ? null : topic.partition(index);
            result.partitionResult().add(result(index, elect(state, type, partition)));
          }
          results.add(result);
        });
    return results;
  }

  /// As Kafka: of all partitions only those are told of that there is something to tell.
  private List<ReplicaElectionResult> electAll(ElectionType type) {
    MetadataState state = log.metadata();
    List<ReplicaElectionResult> results = new ArrayList<>();
    for (TopicRecord topic : state.topics()) {
      ReplicaElectionResult result = new ReplicaElectionResult().setTopic(topic.name());
      for (PartitionRecord partition : topic.partitions()) {
        ApiError outcome = elect(state, type, partition);
        if (outcome.error() != Errors.ELECTION_NOT_NEEDED) {
          result.partitionResult().add(result(partition.index(), outcome));
        }
      }
      if (!result.partitionResult().isEmpty()) {
        results.add(result);
      }
    }
    return results;
  }

  private static PartitionResult result(int index, ApiError outcome) {
    return new PartitionResult()
        .setPartitionId(index)
        .setErrorCode(outcome.error().code())
        .setErrorMessage(outcome.message());
  }

  private ApiError elect(
      MetadataState state, ElectionType type, @Nullable PartitionRecord partition) {
    if (partition == null) {
      return new ApiError(Errors.UNKNOWN_TOPIC_OR_PARTITION, "there is no such partition");
    }
    if (Topology.leader(log, state, partition) != null) {
      return new ApiError(
          Errors.ELECTION_NOT_NEEDED, "the partition has a leader, and the preferred one");
    }
    return type == ElectionType.PREFERRED
        ? new ApiError(
            Errors.PREFERRED_LEADER_NOT_AVAILABLE,
            "the cluster is finding a new writer by itself, as soon as enough replicas answer")
        : new ApiError(
            Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE,
            "an unclean election is not made by this request: floe doctor says what is missing, and"
                + " floe cluster force-seal gives up what may be lost");
  }

  // ListPartitionReassignments

  /// The response may list every partition, so it is built on a reader thread.
  public void listReassignments(Call<ListPartitionReassignmentsRequest> call) {
    CompletableFuture<List<Reassignment>> ongoing =
        admin.reassignments(call.caller()).toCompletableFuture();
    call.whenComplete(
        ongoing, (_, _) -> call.runOn(readers, () -> answerReassignments(call, ongoing.join())));
  }

  private void answerReassignments(
      Call<ListPartitionReassignmentsRequest> call, List<Reassignment> ongoing) {
    List<ListPartitionReassignmentsTopics> wanted = call.request().data().topics();
    MetadataState state = log.metadata();
    ListPartitionReassignmentsResponseData data = new ListPartitionReassignmentsResponseData();
    Map<String, OngoingTopicReassignment> byTopic = new TreeMap<>();
    for (Reassignment each : ongoing) {
      TopicRecord topic = state.topic(each.partition().topic());
      PartitionRecord partition = state.partition(each.partition());
      if (topic != null && partition != null && isWanted(wanted, topic.name(), partition.index())) {
        byTopic
            .computeIfAbsent(topic.name(), name -> new OngoingTopicReassignment().setName(name))
            .partitions()
            .add(reassignment(partition, each));
      }
    }
    call.answer(
        new ListPartitionReassignmentsResponse(data.setTopics(List.copyOf(byTopic.values()))));
  }

  private static boolean isWanted(
      @Nullable List<ListPartitionReassignmentsTopics> wanted, String topic, int index) {
    return wanted == null
        || wanted.stream()
            .anyMatch(each -> each.name().equals(topic) && each.partitionIndexes().contains(index));
  }

  private static OngoingPartitionReassignment reassignment(
      PartitionRecord partition, Reassignment moves) {
    List<Integer> adding = moves.adding().stream().map(NodeId::value).toList();
    List<Integer> removing = moves.removing().stream().map(NodeId::value).toList();
    List<Integer> replicas = new ArrayList<>(Topology.replicas(partition));
    Set<Integer> listed = new HashSet<>(replicas);
    adding.stream().filter(listed::add).forEach(replicas::add);
    removing.stream().filter(listed::add).forEach(replicas::add);
    return new OngoingPartitionReassignment()
        .setPartitionIndex(partition.index())
        .setReplicas(replicas)
        .setAddingReplicas(adding)
        .setRemovingReplicas(removing);
  }
}
