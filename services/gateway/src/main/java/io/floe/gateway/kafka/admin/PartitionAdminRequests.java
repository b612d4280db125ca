package io.floe.gateway.kafka.admin;

import io.floe.api.admin.Admin;
import io.floe.api.admin.Reassignment;
import io.floe.api.jobs.Jobs;
import io.floe.api.log.MetadataView;
import io.floe.gateway.kafka.protocol.AdminTimeouts;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaAssignment;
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
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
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
/// The preferred leader of a partition is its first replica: the first node of its assignment or,
/// with automatic placement, always its writer. A partition without a writer is not elected for,
/// because the cluster is already about to find one. An unclean election is never made on request:
/// what could be lost by it needs an operator's word about one segment (`floe cluster force-seal`).
///
/// Reassignments are those that users started, the replicas that repairs, drains and rack moves are
/// making or about to make, and those that partitions get as their open segments are rolled for
/// more.
///
/// Thread-safety: stateless.
public final class PartitionAdminRequests {
  /// First version that says which kind of election is wanted, and has an error for all.
  private static final short ELECTION_TYPE_SINCE = 1;

  /// Below the 30 s after which most clients give up on a request.
  private static final int ELECTION_MILLIS_MAX = 20_000;

  private static final long ELECTION_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final MetadataView log;
  private final Admin admin;
  private final Executor readers;
  private final Jobs jobs;

  public PartitionAdminRequests(MetadataView log, Admin admin, Executor readers, Jobs jobs) {
    this.log = log;
    this.admin = admin;
    this.readers = readers;
    this.jobs = jobs;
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
    MetadataState state = log.metadata();
    List<CompletableFuture<ReplicaElectionResult>> results = new ArrayList<>();
    (wanted == null ? all(state) : asked(wanted))
        .forEach((name, indexes) -> results.add(elect(call, type, state, name, indexes)));
    call.answerWhenAll(
        results,
        all ->
            new ElectLeadersResponse(
                0, Errors.NONE.code(), wanted == null ? needed(all) : all, call.version()));
  }

  private static Map<String, Set<Integer>> all(MetadataState state) {
    Map<String, Set<Integer>> all = new LinkedHashMap<>();
    for (TopicRecord topic : state.topics()) {
      Set<Integer> indexes = new TreeSet<>();
      topic.partitions().forEach(partition -> indexes.add(partition.index()));
      all.put(topic.name(), indexes);
    }
    return all;
  }

  /// As in Kafka, a request for all partitions does not list those that needed no election.
  private static List<ReplicaElectionResult> needed(List<ReplicaElectionResult> results) {
    for (ReplicaElectionResult topic : results) {
      topic
          .partitionResult()
          .removeIf(each -> each.errorCode() == Errors.ELECTION_NOT_NEEDED.code());
    }
    return results.stream().filter(topic -> !topic.partitionResult().isEmpty()).toList();
  }

  /// Each partition once, in the order of the request.
  private static Map<String, Set<Integer>> asked(TopicPartitionsCollection wanted) {
    Map<String, Set<Integer>> asked = new LinkedHashMap<>();
    for (TopicPartitions topic : wanted) {
      asked.computeIfAbsent(topic.topic(), _ -> new TreeSet<>()).addAll(topic.partitions());
    }
    return asked;
  }

  private CompletableFuture<ReplicaElectionResult> elect(
      Call<ElectLeadersRequest> call,
      ElectionType type,
      MetadataState state,
      String name,
      Set<Integer> indexes) {
    TopicRecord topic = state.topic(name);
    ReplicaElectionResult result = new ReplicaElectionResult().setTopic(name);
    Set<Integer> due = new TreeSet<>();
    for (int index : indexes) {
      ApiError problem = problem(state, type, topic == null ? null : topic.partition(index));
      if (problem == null) {
        due.add(index);
      } else {
        result.partitionResult().add(result(index, problem));
      }
    }
    if (topic == null || due.isEmpty()) {
      return CompletableFuture.completedFuture(result);
    }
    int waitMillis =
        Math.min(AdminTimeouts.waitMillis(call.request().data().timeoutMs()), ELECTION_MILLIS_MAX);
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillis);
    return Outcomes.await(
            waitMillis, () -> admin.electPreferredLeaders(call.caller(), topic.id(), due, false))
        .thenCompose(
            stored ->
                stored.isFailure()
                    ? CompletableFuture.completedFuture(stored)
                    : awaitElected(topic.id(), due, deadlineNanos))
        .thenApply(
            failure -> {
              for (int index : due) {
                boolean isElected = isElected(new PartitionId(topic.id(), index));
                result.partitionResult().add(result(index, isElected ? ApiError.NONE : failure));
              }
              return result;
            });
  }

  /// Completes with the error for partitions whose preferred leader has not taken over by then.
  private CompletableFuture<ApiError> awaitElected(
      TopicId topic, Set<Integer> due, long deadlineNanos) {
    return jobs.run(
        "kafka-elect-leaders",
        () -> {
          while (System.nanoTime() - deadlineNanos < 0
              && !jobs.isClosed()
              && !due.stream().allMatch(index -> isElected(new PartitionId(topic, index)))) {
            LockSupport.parkNanos(ELECTION_POLL_NANOS);
          }
          return new ApiError(
              Errors.PREFERRED_LEADER_NOT_AVAILABLE,
              "the preferred leader has not caught up yet; it takes over as soon as it has");
        });
  }

  private boolean isElected(PartitionId id) {
    PartitionRecord partition = log.metadata().partition(id);
    return partition != null && partition.assignment().rank(partition.last().writer().node()) == 0;
  }

  private static PartitionResult result(int index, ApiError outcome) {
    return new PartitionResult()
        .setPartitionId(index)
        .setErrorCode(outcome.error().code())
        .setErrorMessage(outcome.message());
  }

  /// Says why no election is held, or returns null.
  private @Nullable ApiError problem(
      MetadataState state, ElectionType type, @Nullable PartitionRecord partition) {
    if (partition == null) {
      return new ApiError(Errors.UNKNOWN_TOPIC_OR_PARTITION, "there is no such partition");
    }
    NodeRecord leader = Topology.leader(log, state, partition);
    if (leader != null) {
      ReplicaAssignment assignment = partition.assignment();
      if (type == ElectionType.UNCLEAN
          || assignment.isAutomatic()
          || assignment.rank(leader.id()) == 0) {
        return new ApiError(Errors.ELECTION_NOT_NEEDED, "the partition needs no other leader");
      }
      NodeId first = assignment.preferred().getFirst();
      NodeRecord node = state.node(first);
      return node != null && !node.isDraining() && log.isLive(first)
          ? null
          : new ApiError(
              Errors.PREFERRED_LEADER_NOT_AVAILABLE, "node " + first + " is down or draining");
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
            .add(reassignment(state, partition, each));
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
      MetadataState state, PartitionRecord partition, Reassignment moves) {
    List<Integer> adding = moves.adding().stream().map(NodeId::value).toList();
    List<Integer> removing = moves.removing().stream().map(NodeId::value).toList();
    List<Integer> replicas = new ArrayList<>(Topology.assignedReplicas(state, partition));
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
