package io.floe.gateway.kafka.admin;

import io.floe.api.admin.Admin;
import io.floe.api.log.MetadataView;
import io.floe.gateway.kafka.protocol.AuthorizedOperations;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.protocol.LeaderWaits;
import io.floe.gateway.kafka.protocol.NearbyLeaders;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.gateway.kafka.protocol.Vacancy;
import io.floe.gateway.kafka.silence.SilentNodes;
import io.floe.gateway.settings.GatewaySettings;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.metadata.KafkaEndpoint;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeClusterRequest;
import org.apache.kafka.common.requests.DescribeClusterResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.jspecify.annotations.Nullable;

/// Metadata and DescribeCluster: who is there, and who writes what.
///
/// A client whose leader has died learns of the next one only from Metadata, so that response waits
/// while a requested partition is between leaders.
///
/// Thread-safety: stateless.
public final class MetadataRequests {
  private static final byte ENDPOINT_BROKERS = 1;

  /// First version of DescribeCluster that tells of nodes that are down.
  private static final short FENCED_SINCE = 2;

  /// First version of Metadata that tells a leader without the client's listener from no leader.
  private static final short LISTENER_NOT_FOUND_SINCE = 6;

  /// First version in which a topic may be asked for by its id, and a name may be null.
  private static final short BY_ID_SINCE = 12;

  private final MetadataView log;
  private final LeaderWaits leaderWaits;
  private final NearbyLeaders nearbyLeaders;
  private final SilentNodes silentNodes;
  private final Admin admin;
  private final GatewaySettings settings;
  private final TopicRequests topics;

  public MetadataRequests(
      MetadataView log,
      LeaderWaits leaderWaits,
      NearbyLeaders nearbyLeaders,
      SilentNodes silentNodes,
      Admin admin,
      GatewaySettings settings,
      TopicRequests topics) {
    this.log = log;
    this.leaderWaits = leaderWaits;
    this.nearbyLeaders = nearbyLeaders;
    this.silentNodes = silentNodes;
    this.admin = admin;
    this.settings = settings;
    this.topics = topics;
  }

  public void metadata(Call<MetadataRequest> call) {
    String problem = problem(call);
    if (problem != null) {
      call.refuse(Errors.INVALID_REQUEST.exception(problem));
      return;
    }
    Set<String> uncreatable = new HashSet<>();
    List<CompletableFuture<?>> awaited = new ArrayList<>();
    for (String name : toCreate(call)) {
      if (!call.rights().mayCreateTopic(name)) {
        uncreatable.add(name);
      } else if (topics.refuseLongName(call.caller(), name) == null && isUsableName(name)) {
        awaited.add(topics.createByUse(call.caller(), name));
      }
    }
    awaited.add(leaderWaits.await(vacancies(call)));
    // A failed creation shows as a topic that is still unknown, which clients ask for again.
    call.whenComplete(
        CompletableFuture.allOf(awaited.toArray(CompletableFuture[]::new)),
        (_, _) -> call.answerInTurn(() -> response(call, uncreatable)));
  }

  /// The partitions without a leader among those that the response will describe.
  private List<Vacancy> vacancies(Call<MetadataRequest> call) {
    MetadataState state = log.metadata();
    List<Vacancy> vacancies = new ArrayList<>();
    Set<TopicId> seen = new HashSet<>();
    if (call.request().isAllTopics()) {
      for (TopicRecord topic : state.topics()) {
        if (call.rights().seesTopic(topic.name())) {
          addVacancies(state, topic, vacancies);
        }
      }
      return vacancies;
    }
    for (MetadataRequestTopic wanted : call.request().data().topics()) {
      TopicRecord topic =
          isById(wanted)
              ? state.topic(Topology.topicId(wanted.topicId()))
              : state.topic(wanted.name());
      if (topic != null && seen.add(topic.id()) && call.rights().mayUseTopic(topic.name())) {
        addVacancies(state, topic, vacancies);
      }
    }
    return vacancies;
  }

  private void addVacancies(MetadataState state, TopicRecord topic, List<Vacancy> vacancies) {
    for (PartitionRecord partition : topic.partitions()) {
      if (log.leader(state, partition) == null) {
        PartitionId id = new PartitionId(topic.id(), partition.index());
        vacancies.add(new Vacancy(id, partition.last().epoch()));
      }
    }
  }

  private static @Nullable String problem(Call<MetadataRequest> call) {
    if (call.request().isAllTopics()) {
      return null;
    }
    for (MetadataRequestTopic topic : call.request().data().topics()) {
      boolean isById = isById(topic);
      if (call.version() < BY_ID_SINCE && (isById || topic.name() == null)) {
        return "topics cannot be asked for by id before version " + BY_ID_SINCE;
      }
      if (!isById && topic.name() == null) {
        return "a topic has neither a name nor an id";
      }
    }
    return null;
  }

  /// The name of a topic that is asked for by id is empty, or null, and means nothing.
  private static boolean isById(MetadataRequestTopic topic) {
    return !topic.topicId().equals(Uuid.ZERO_UUID);
  }

  private SortedSet<String> toCreate(Call<MetadataRequest> call) {
    SortedSet<String> missing = new TreeSet<>();
    if (settings.isAutoCreateTopics()
        && call.request().allowAutoTopicCreation()
        && !call.request().isAllTopics()) {
      MetadataState state = log.metadata();
      for (MetadataRequestTopic topic : call.request().data().topics()) {
        if (!isById(topic)
            && call.rights().mayUseTopic(topic.name())
            && state.topic(topic.name()) == null) {
          missing.add(topic.name());
        }
      }
    }
    return missing;
  }

  private boolean isUsableName(String name) {
    return name.length() <= settings.topicNameLengthMax() && TopicNames.problem(name) == null;
  }

  /// @param uncreatable the missing topics that the caller may not create
  private MetadataResponse response(Call<MetadataRequest> call, Set<String> uncreatable) {
    MetadataState state = log.metadata();
    MetadataResponseData data = new MetadataResponseData();
    for (NodeRecord node : Topology.brokers(log, state)) {
      KafkaEndpoint endpoint = node.kafkaEndpoint(call.listener());
      if (endpoint == null) {
        continue;
      }
      data.brokers()
          .add(
              new MetadataResponseBroker()
                  .setNodeId(node.id().value())
                  .setHost(endpoint.host())
                  .setPort(endpoint.port())
                  .setRack(node.rack()));
    }
    data.setClusterId(state.clusterId());
    data.setControllerId(log.nodeId().value());
    if (call.request().data().includeClusterAuthorizedOperations()) {
      data.setClusterAuthorizedOperations(AuthorizedOperations.onCluster(call.rights()));
    }
    if (call.request().isAllTopics()) {
      for (TopicRecord topic : state.topics()) {
        if (call.rights().seesTopic(topic.name())) {
          data.topics().add(describe(call, state, topic));
        }
      }
    } else {
      // Each once: a small request that names a large topic often would have an answer without end.
      Set<Object> answered = new HashSet<>();
      for (MetadataRequestTopic wanted : call.request().data().topics()) {
        if (answered.add(isById(wanted) ? wanted.topicId() : wanted.name())) {
          data.topics()
              .add(
                  isById(wanted)
                      ? byId(call, state, wanted.topicId())
                      : byName(call, state, wanted, uncreatable));
        }
      }
    }
    if (call.request().data().includeTopicAuthorizedOperations()) {
      for (MetadataResponseTopic topic : data.topics()) {
        if (topic.errorCode() == Errors.NONE.code()) {
          topic.setTopicAuthorizedOperations(
              AuthorizedOperations.onTopic(call.rights(), topic.name()));
        }
      }
    }
    if (silentNodes.signals(call)) {
      // The rest stays complete: with metadata.recovery.strategy=none, a client ignores the error.
      data.setErrorCode(Errors.REBOOTSTRAP_REQUIRED.code());
    }
    return new MetadataResponse(data, call.version());
  }

  private MetadataResponseTopic byId(Call<MetadataRequest> call, MetadataState state, Uuid id) {
    TopicRecord topic = state.topic(Topology.topicId(id));
    if (topic != null && call.rights().mayUseTopic(topic.name())) {
      return describe(call, state, topic);
    }
    Errors error = topic == null ? Errors.UNKNOWN_TOPIC_ID : Errors.TOPIC_AUTHORIZATION_FAILED;
    return new MetadataResponseTopic().setErrorCode(error.code()).setName(null).setTopicId(id);
  }

  private MetadataResponseTopic byName(
      Call<MetadataRequest> call,
      MetadataState state,
      MetadataRequestTopic wanted,
      Set<String> uncreatable) {
    if (!call.rights().mayUseTopic(wanted.name()) || uncreatable.contains(wanted.name())) {
      return new MetadataResponseTopic()
          .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
          .setName(wanted.name());
    }
    TopicRecord topic = state.topic(wanted.name());
    if (topic != null) {
      return describe(call, state, topic);
    }
    Errors error =
        isUsableName(wanted.name())
            ? Errors.UNKNOWN_TOPIC_OR_PARTITION
            : Errors.INVALID_TOPIC_EXCEPTION;
    return new MetadataResponseTopic().setErrorCode(error.code()).setName(wanted.name());
  }

  private MetadataResponseTopic describe(
      Call<MetadataRequest> call, MetadataState state, TopicRecord topic) {
    MetadataResponseTopic described =
        new MetadataResponseTopic()
            .setName(topic.name())
            .setTopicId(Topology.uuid(topic.id()))
            .setIsInternal(topic.isInternal());
    for (PartitionRecord partition : topic.partitions()) {
      NodeRecord leader = Topology.leader(log, state, partition);
      Errors error = leader == null ? Errors.LEADER_NOT_AVAILABLE : Errors.NONE;
      if (leader != null) {
        leader = nearbyLeaders.of(call, state, topic, partition, leader);
      }
      if (leader != null && !leader.hasListener(call.listener())) {
        leader = null;
        error =
            call.version() >= LISTENER_NOT_FOUND_SINCE
                ? Errors.LISTENER_NOT_FOUND
                : Errors.LEADER_NOT_AVAILABLE;
      }
      Topology.Replicas replicas =
          Topology.Replicas.of(call.caller(), log, admin, state, topic, partition)
              .through(call.listener(), state);
      described
          .partitions()
          .add(
              new MetadataResponsePartition()
                  .setErrorCode(error.code())
                  .setPartitionIndex(partition.index())
                  .setLeaderId(leader == null ? Topology.NO_LEADER : leader.id().value())
                  .setLeaderEpoch(partition.last().epoch())
                  .setReplicaNodes(replicas.all())
                  .setIsrNodes(replicas.inSync())
                  .setOfflineReplicas(replicas.offline()));
    }
    return described;
  }

  public void describeCluster(Call<DescribeClusterRequest> call) {
    byte endpointType = call.request().data().endpointType();
    if (endpointType != ENDPOINT_BROKERS) {
      call.refuse(
          Errors.UNSUPPORTED_ENDPOINT_TYPE.exception(
              "endpoint type " + endpointType + " is not served, only brokers (1)"));
      return;
    }
    MetadataState state = log.metadata();
    DescribeClusterResponseData data =
        new DescribeClusterResponseData()
            .setClusterId(state.clusterId())
            .setControllerId(log.nodeId().value());
    if (call.request().data().includeClusterAuthorizedOperations()) {
      data.setClusterAuthorizedOperations(AuthorizedOperations.onCluster(call.rights()));
    }
    boolean isAllWanted = call.request().data().includeFencedBrokers();
    for (NodeRecord node : isAllWanted ? Topology.listeners(state) : Topology.brokers(log, state)) {
      KafkaEndpoint endpoint = node.kafkaEndpoint(call.listener());
      if (endpoint == null) {
        continue;
      }
      DescribeClusterBroker broker =
          new DescribeClusterBroker()
              .setBrokerId(node.id().value())
              .setHost(endpoint.host())
              .setPort(endpoint.port())
              .setRack(node.rack());
      if (call.version() >= FENCED_SINCE) {
        broker.setIsFenced(!log.isServing(node.id()));
      }
      data.brokers().add(broker);
    }
    call.answer(new DescribeClusterResponse(data));
  }
}
