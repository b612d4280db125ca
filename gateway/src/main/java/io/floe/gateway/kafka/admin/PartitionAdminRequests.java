package io.floe.gateway.kafka.admin;

import io.floe.actors.log.LogService;
import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.placement.NextSegment;
import io.floe.consensus.placement.RepairJob;
import io.floe.consensus.placement.RepairPlan;
import io.floe.consensus.placement.RollWanted;
import io.floe.consensus.placement.SuccessorPlanner;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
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
/// Reassignments are the copies that repairs, drains and rack moves are making or about to make,
/// and those that partitions get as their open segments are rolled for more.
///
/// Thread-safety: stateless.
public final class PartitionAdminRequests {
  /// First version that says which kind of election is wanted, and has an error for all.
  private static final short ELECTION_TYPE_SINCE = 1;

  private final LogService log;
  private final Executor readers;

  public PartitionAdminRequests(LogService log, Executor readers) {
    this.log = log;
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
            "the cluster is finding a new writer by itself, as soon as enough copies answer")
        : new ApiError(
            Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE,
            "an unclean election is not made by this request: floe doctor says what is missing, and"
                + " floe cluster force-seal gives up what may be lost");
  }

  // ListPartitionReassignments

  /// Looks at every segment of the cluster: not on a network thread.
  public void listReassignments(Call<ListPartitionReassignmentsRequest> call) {
    call.runOn(readers, () -> answerReassignments(call));
  }

  private void answerReassignments(Call<ListPartitionReassignmentsRequest> call) {
    List<ListPartitionReassignmentsTopics> wanted = call.request().data().topics();
    MetadataState state = log.metadata();
    ListPartitionReassignmentsResponseData data = new ListPartitionReassignmentsResponseData();
    Map<String, OngoingTopicReassignment> byTopic = new TreeMap<>();
    for (Map.Entry<PartitionId, Moves> each : moves().entrySet()) {
      TopicRecord topic = state.topic(each.getKey().topic());
      PartitionRecord partition = state.partition(each.getKey());
      if (topic != null && partition != null && isWanted(wanted, topic.name(), partition.index())) {
        byTopic
            .computeIfAbsent(topic.name(), name -> new OngoingTopicReassignment().setName(name))
            .partitions()
            .add(reassignment(partition, each.getValue()));
      }
    }
    call.answer(
        new ListPartitionReassignmentsResponse(data.setTopics(List.copyOf(byTopic.values()))));
  }

  /// Nodes that get copies of a partition, and that lose them.
  private record Moves(Set<Integer> adding, Set<Integer> removing) {
    Moves() {
      this(new TreeSet<>(), new TreeSet<>());
    }
  }

  private Map<PartitionId, Moves> moves() {
    Map<PartitionId, Moves> moves = new LinkedHashMap<>();
    LivenessView livenessView = ClusterFacts.livenessView(log);
    RepairPlan plan = RepairPlan.plan(livenessView, RepairPlan.Bounds.NONE, segment -> false);
    for (RepairJob job : plan.copies()) {
      Moves of = moves.computeIfAbsent(job.partition(), _ -> new Moves());
      of.adding().add(job.target().node().value());
      if (job.remove() != null) {
        of.removing().add(job.remove().node().value());
      }
    }
    SuccessorPlanner successors = new SuccessorPlanner(livenessView);
    for (RollWanted roll : plan.rolls()) {
      PartitionRecord partition = livenessView.metadata().partition(roll.partition());
      if (partition != null && roll.why() == RollWanted.Why.MORE_COPIES) {
        List<ReplicaId> now = partition.last().replicas();
        if (successors.onRoll(roll.partition(), now) instanceof NextSegment next) {
          Moves of = moves.computeIfAbsent(roll.partition(), _ -> new Moves());
          next.replicas().stream()
              .filter(replica -> !now.contains(replica))
              .forEach(replica -> of.adding().add(replica.node().value()));
        }
      }
    }
    return moves;
  }

  private static boolean isWanted(
      @Nullable List<ListPartitionReassignmentsTopics> wanted, String topic, int index) {
    return wanted == null
        || wanted.stream()
            .anyMatch(each -> each.name().equals(topic) && each.partitionIndexes().contains(index));
  }

  private static OngoingPartitionReassignment reassignment(PartitionRecord partition, Moves moves) {
    List<Integer> replicas = new ArrayList<>(Topology.replicas(partition));
    Set<Integer> listed = new HashSet<>(replicas);
    moves.adding().stream().filter(listed::add).forEach(replicas::add);
    moves.removing().stream().filter(listed::add).forEach(replicas::add);
    return new OngoingPartitionReassignment()
        .setPartitionIndex(partition.index())
        .setReplicas(replicas)
        .setAddingReplicas(List.copyOf(moves.adding()))
        .setRemovingReplicas(List.copyOf(moves.removing()));
  }
}
