package io.floe.gateway.kafka.admin;

import static io.floe.gateway.kafka.admin.Outcomes.refused;

import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.ClusterChange;
import io.floe.api.admin.ClusterView;
import io.floe.api.log.MetadataView;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.protocol.KafkaErrors;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.model.NodeId;
import io.floe.model.metadata.KafkaEndpoint;
import io.floe.model.metadata.NodeRecord;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AddRaftVoterResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Listener;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Node;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.message.DescribeQuorumResponseData.TopicData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AddRaftVoterRequest;
import org.apache.kafka.common.requests.AddRaftVoterResponse;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DescribeQuorumRequest;
import org.apache.kafka.common.requests.DescribeQuorumResponse;
import org.apache.kafka.common.requests.UnregisterBrokerRequest;
import org.apache.kafka.common.requests.UnregisterBrokerResponse;
import org.jspecify.annotations.Nullable;

/// The metadata quorum, by the names that Kafka's own tools use for theirs: its log is partition 0
/// of `__cluster_metadata`.
///
/// | Kafka | here |
/// |---|---|
/// | DescribeQuorum | who leads, votes and observes |
/// | AddRaftVoter | an observer becomes a voter; the directory id does not count |
/// | UnregisterBroker | a node leaves for good |
/// | AlterPartitionReassignments of `__cluster_metadata`-0 | the first replica becomes the leader; of topics: [ReassignmentRequests] |
///
/// Thread-safety: any thread.
public final class ClusterRequests {
  private static final String METADATA_TOPIC = "__cluster_metadata";
  private static final int PARTITION = 0;
  private static final long UNKNOWN = -1;

  private final MetadataView log;
  private final Admin admin;
  private final ReplicationFactorRequests factors;
  private final ReassignmentRequests reassignments;

  public ClusterRequests(MetadataView log, Admin admin) {
    this.log = log;
    this.admin = admin;
    factors = new ReplicationFactorRequests(log, admin);
    reassignments = new ReassignmentRequests(log, admin);
  }

  public void describe(Call<DescribeQuorumRequest> call) {
    DescribeQuorumRequestData asked = call.request().data();
    boolean isOne =
        asked.topics().size() == 1
            && asked.topics().getFirst().topicName().equals(METADATA_TOPIC)
            && asked.topics().getFirst().partitions().size() == 1
            && asked.topics().getFirst().partitions().getFirst().partitionIndex() == PARTITION;
    if (!isOne) {
      call.refuse(
          Errors.UNKNOWN_TOPIC_OR_PARTITION.exception(
              "only partition 0 of " + METADATA_TOPIC + " has a quorum"));
      return;
    }
    call.whenComplete(
        admin.cluster(call.caller()),
        (view, failure) -> {
          if (view == null) {
            call.refuse(
                KafkaErrors.denialOr(
                        failure, new ApiError(Errors.REQUEST_TIMED_OUT, "the node is busy"))
                    .exception());
          } else {
            call.answer(new DescribeQuorumResponse(described(view, call)));
          }
        });
  }

  private DescribeQuorumResponseData described(ClusterView view, Call<DescribeQuorumRequest> call) {
    short version = call.request().version();
    PartitionData partition =
        new PartitionData()
            .setPartitionIndex(PARTITION)
            .setErrorCode(Errors.NONE.code())
            .setLeaderId(view.leader() == null ? Topology.NO_LEADER : view.leader().value())
            .setLeaderEpoch((int) view.term())
            .setHighWatermark(view.commitIndex())
            .setCurrentVoters(states(view, true, version))
            .setObservers(states(view, false, version));
    DescribeQuorumResponseData data =
        new DescribeQuorumResponseData()
            .setTopics(
                List.of(
                    new TopicData()
                        .setTopicName(METADATA_TOPIC)
                        .setPartitions(List.of(partition))));
    if (version >= 2) {
      for (NodeRecord node : Topology.brokers(log, log.metadata())) {
        Node listed = new Node().setNodeId(node.id().value());
        for (KafkaEndpoint endpoint : node.kafkaEndpoints()) {
          listed
              .listeners()
              .add(
                  new Listener()
                      .setName(endpoint.listener())
                      .setHost(endpoint.host())
                      .setPort(endpoint.port()));
        }
        data.nodes().add(listed);
      }
    }
    return data;
  }

  private static List<ReplicaState> states(ClusterView view, boolean isVoter, short version) {
    return view.members().stream()
        .filter(member -> member.isVoter() == isVoter)
        .map(
            member -> {
              ReplicaState state =
                  new ReplicaState()
                      .setReplicaId(member.node().value())
                      .setLogEndOffset(member.lastIndex() < 0 ? UNKNOWN : member.lastIndex() + 1);
              return version >= 2
                  ? state.setReplicaDirectoryId(new Uuid(0, member.store().value()))
                  : state;
            })
        .toList();
  }

  public void addVoter(Call<AddRaftVoterRequest> call) {
    NodeId node = node(call.request().data().voterId());
    call.answerWhen(
        change(call.caller(), ClusterChange.ADD_VOTER, node),
        reply ->
            new AddRaftVoterResponse(
                new AddRaftVoterResponseData()
                    .setErrorCode(reply.error().code())
                    .setErrorMessage(reply.message())));
  }

  public void removeNode(Call<UnregisterBrokerRequest> call) {
    NodeId node = node(call.request().data().brokerId());
    call.answerWhen(
        change(call.caller(), ClusterChange.REMOVE_NODE, node),
        reply ->
            new UnregisterBrokerResponse(
                new UnregisterBrokerResponseData()
                    .setErrorCode(reply.error().code())
                    .setErrorMessage(reply.message())));
  }

  public void reassign(Call<AlterPartitionReassignmentsRequest> call) {
    List<ReassignableTopic> topics = call.request().data().topics();
    ReassignablePartition metadata = null;
    for (ReassignableTopic topic : topics) {
      for (ReassignablePartition partition : topic.partitions()) {
        if (topics.size() == 1
            && topic.partitions().size() == 1
            && topic.name().equals(METADATA_TOPIC)
            && partition.partitionIndex() == PARTITION
            && partition.replicas() != null
            && !partition.replicas().isEmpty()) {
          metadata = partition;
        }
      }
    }
    if (metadata == null) {
      if (ManualAssignments.levelProblem(log.metadata()) == null) {
        reassignments.alter(call);
      } else {
        factors.alter(call);
      }
      return;
    }
    NodeId target = node(metadata.replicas().getFirst());
    call.answerWhen(
        change(call.caller(), ClusterChange.TRANSFER_LEADERSHIP, target),
        reply -> answered(topics, reply.error(), reply.message()));
  }

  private static AlterPartitionReassignmentsResponse answered(
      List<ReassignableTopic> topics, Errors error, @Nullable String message) {
    AlterPartitionReassignmentsResponseData data = new AlterPartitionReassignmentsResponseData();
    ApiError outcome = error == Errors.NONE ? ApiError.NONE : new ApiError(error, message);
    topics.forEach(
        topic -> data.responses().add(ReplicationFactorRequests.response(topic, outcome)));
    return new AlterPartitionReassignmentsResponse(data);
  }

  /// The result has a message for the operator even if the change succeeds.
  private CompletionStage<ApiError> change(
      Caller caller, ClusterChange change, @Nullable NodeId node) {
    if (node == null) {
      return refused(Errors.INVALID_REQUEST, "a node id is 0 or more");
    }
    return admin
        .changeCluster(caller, change, node, false)
        .handle(
            (result, failure) ->
                switch (result) {
                  case null ->
                      KafkaErrors.denialOr(
                          failure,
                          new ApiError(
                              Errors.INVALID_REQUEST,
                              "no answer in time; it may still happen: check the cluster status"));
                  case AdminResult.Done done -> new ApiError(Errors.NONE, done.message());
                  case AdminResult.Refused refused ->
                      new ApiError(KafkaErrors.of(refused.reason()), refused.message());
                });
  }

  private static @Nullable NodeId node(int id) {
    return id < 0 ? null : new NodeId(id);
  }
}
