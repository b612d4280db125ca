package io.floe.gateway.kafka;

import io.floe.actors.log.LogService;
import io.floe.api.admin.Admin;
import io.floe.api.log.Log;
import io.floe.api.metrics.RequestMetrics;
import io.floe.gateway.group.ConsumerGroups;
import io.floe.gateway.kafka.admin.BrokerConfigs;
import io.floe.gateway.kafka.admin.ClusterRequests;
import io.floe.gateway.kafka.admin.ConfigRequests;
import io.floe.gateway.kafka.admin.ConfigResourceRequests;
import io.floe.gateway.kafka.admin.DeleteRecordsRequests;
import io.floe.gateway.kafka.admin.LogDirsRequests;
import io.floe.gateway.kafka.admin.MetadataRequests;
import io.floe.gateway.kafka.admin.PartitionAdminRequests;
import io.floe.gateway.kafka.admin.ReplaceConfigsRequests;
import io.floe.gateway.kafka.admin.SecurityRequests;
import io.floe.gateway.kafka.admin.TopicPartitionsRequests;
import io.floe.gateway.kafka.admin.TopicRequests;
import io.floe.gateway.kafka.fetch.FetchRequests;
import io.floe.gateway.kafka.fetch.OffsetRequests;
import io.floe.gateway.kafka.group.CoordinatorRequests;
import io.floe.gateway.kafka.group.GroupRequests;
import io.floe.gateway.kafka.produce.ProduceRequests;
import io.floe.gateway.kafka.produce.ProducerIdRequests;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.protocol.RequestContexts;
import io.floe.gateway.network.Answer;
import io.floe.gateway.network.Exchange;
import io.floe.gateway.network.RequestHandler;
import io.floe.gateway.network.ResponseMemory;
import io.floe.gateway.network.SocketServer;
import io.floe.gateway.settings.GatewaySettings;
import io.floe.model.batch.SharedReaders;
import java.nio.BufferUnderflowException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AddRaftVoterRequest;
import org.apache.kafka.common.requests.AlterClientQuotasRequest;
import org.apache.kafka.common.requests.AlterConfigsRequest;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ConsumerGroupDescribeRequest;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.CreatePartitionsRequest;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.requests.DeleteGroupsRequest;
import org.apache.kafka.common.requests.DeleteRecordsRequest;
import org.apache.kafka.common.requests.DeleteTopicsRequest;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;
import org.apache.kafka.common.requests.DescribeClusterRequest;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;
import org.apache.kafka.common.requests.DescribeQuorumRequest;
import org.apache.kafka.common.requests.DescribeTopicPartitionsRequest;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsRequest;
import org.apache.kafka.common.requests.ElectLeadersRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.HeartbeatRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.LeaveGroupRequest;
import org.apache.kafka.common.requests.ListConfigResourcesRequest;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetDeleteRequest;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.StreamsGroupDescribeRequest;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.apache.kafka.common.requests.SyncGroupRequest;
import org.apache.kafka.common.requests.UnregisterBrokerRequest;

/// Parses requests and gives each to the class that knows its kind.
///
/// Requests are handled on the network threads; what may wait for the disk goes to the read
/// threads, each request as one task, so that their queue is bounded by the requests in flight.
///
/// Thread-safety: any thread.
public final class KafkaRequests implements RequestHandler, AutoCloseable {
  private final Map<String, RequestMetrics> metricsByListener = new HashMap<>();
  private final int otherRequestBytesMax;
  private final ThreadPoolExecutor readers;
  private final ExecutorService validators =
      Executors.newFixedThreadPool(SharedReaders.CONCURRENCY, daemons("floe-kafka-validate-"));
  private final ExecutorService compressors =
      Executors.newFixedThreadPool(SharedReaders.CONCURRENCY, daemons("floe-kafka-compress-"));
  private final ScheduledThreadPoolExecutor timer;
  private final ProduceRequests produce;
  private final ProducerIdRequests producerIds;
  private final FetchRequests fetch;
  private final OffsetRequests offsets;
  private final MetadataRequests metadata;
  private final TopicPartitionsRequests topicPartitions;
  private final TopicRequests topics;
  private final ConfigRequests configs;
  private final ReplaceConfigsRequests replacedConfigs;
  private final DeleteRecordsRequests deleteRecords;
  private final ClusterRequests cluster;
  private final LogDirsRequests logDirs;
  private final PartitionAdminRequests partitionAdmin;
  private final ConfigResourceRequests configResources;

  private final ConsumerGroups coordinator;
  private final CoordinatorRequests coordinators;
  private final GroupRequests groups;

  /// Handles requests to a node.
  ///
  /// @param coordinator closed with the requests
  public KafkaRequests(
      LogService node,
      GatewaySettings settings,
      ConsumerGroups coordinator,
      ResponseMemory responseMemory,
      Set<String> listeners) {
    for (String listener : listeners) {
      RequestMetrics metrics =
          new RequestMetrics(
              SocketServer.metricLabel(listener), ApiKeys.PRODUCE.name, ApiKeys.FETCH.name);
      metricsByListener.put(listener, metrics);
      node.metrics().register(metrics);
    }
    Log log = node.log();
    Admin admin = node.admin();
    this.coordinator = coordinator;
    otherRequestBytesMax = settings.otherRequestBytesMax();
    readers =
        new ThreadPoolExecutor(
            settings.readThreads(),
            settings.readThreads(),
            30,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            daemons("floe-kafka-read-"));
    readers.allowCoreThreadTimeOut(true);
    timer = new ScheduledThreadPoolExecutor(1, daemons("floe-kafka-timer-"));
    // Nearly every fetch cancels its timeout: kept until they expire they would pile up.
    timer.setRemoveOnCancelPolicy(true);
    produce = new ProduceRequests(log, settings, validators, compressors);
    producerIds = new ProducerIdRequests(log);
    fetch = new FetchRequests(log, settings, responseMemory, readers, timer);
    offsets = new OffsetRequests(log, readers);
    topics = new TopicRequests(log, admin, settings, coordinator, node.security().quotas());
    metadata = new MetadataRequests(log, admin, settings, topics);
    coordinators = new CoordinatorRequests(coordinator);
    groups = new GroupRequests(log, coordinator, topics);
    topicPartitions = new TopicPartitionsRequests(log, admin);
    cluster = new ClusterRequests(log, admin);
    logDirs = new LogDirsRequests(log, admin, readers);
    partitionAdmin = new PartitionAdminRequests(log, admin, readers);
    configResources = new ConfigResourceRequests(log);
    configs =
        new ConfigRequests(log, admin, new BrokerConfigs(log, settings), coordinator.configs());
    replacedConfigs = new ReplaceConfigsRequests(configs, coordinator.configs());
    deleteRecords = new DeleteRecordsRequests(log, admin);
  }

  private static ThreadFactory daemons(String prefix) {
    AtomicInteger next = new AtomicInteger();
    return task -> {
      Thread thread = new Thread(task, prefix + next.getAndIncrement());
      thread.setDaemon(true);
      return thread;
    };
  }

  /// Answers fetches that wait for data and members that wait for a rebalance, and lets none wait
  /// any more.
  public void beginShutdown() {
    fetch.beginShutdown();
    coordinator.close();
  }

  @Override
  public void close() {
    timer.shutdownNow();
    readers.shutdown();
    validators.shutdown();
    compressors.shutdown();
  }

  @Override
  public void handle(Exchange exchange) {
    RequestHeader header;
    RequestContext context;
    AbstractRequest request;
    RequestMetrics metrics = Objects.requireNonNull(metricsByListener.get(exchange.listener()));
    exchange.countAs(metrics, RequestMetrics.UNKNOWN_API);
    try {
      header = RequestHeader.parse(exchange.request());
      exchange.countAs(metrics, header.apiKey().name);
      context = RequestContexts.identify(exchange, header);
      if (isUnparsable(header)) {
        exchange.answer(
            new Answer.Hangup(
                Errors.UNSUPPORTED_VERSION.name(),
                header.apiKey() + " version " + header.apiVersion() + " does not exist here"));
        return;
      }
      int bytes = exchange.request().limit();
      if (header.apiKey() != ApiKeys.PRODUCE && bytes > otherRequestBytesMax) {
        exchange.answer(
            new Answer.Hangup(
                Errors.INVALID_REQUEST.name(),
                header.apiKey()
                    + " request of "
                    + bytes
                    + " bytes, at most "
                    + otherRequestBytesMax
                    + " are taken (floe.gateway.other-request-bytes-max)"));
        return;
      }
      RequestItems.check(header.apiKey(), header.apiVersion(), exchange.request());
      request = context.parseRequest(exchange.request()).request;
    } catch (KafkaException
        | IllegalArgumentException
        | IllegalStateException
        | BufferUnderflowException e) {
      exchange.answer(
          new Answer.Hangup(Errors.INVALID_REQUEST.name(), "not a request: " + e.getMessage()));
      return;
    }
    Call<AbstractRequest> call = new Call<>(exchange, context, request);
    if (header.apiKey() != ApiKeys.API_VERSIONS
        && !SupportedApis.isServed(header.apiKey(), header.apiVersion())) {
      // Told in the request's own answer, so that even a client that did not ask which requests
      // there are fails at once and knows why.
      call.refuse(
          Errors.UNSUPPORTED_VERSION.exception(
              header.apiKey() + " version " + header.apiVersion() + " is not supported"));
      return;
    }
    call.run(() -> dispatch(exchange, context, request));
  }

  private static boolean isUnparsable(RequestHeader header) {
    return header.apiKey() != ApiKeys.API_VERSIONS && !header.isApiVersionSupported();
  }

  private void dispatch(Exchange exchange, RequestContext context, AbstractRequest request) {
    switch (request) {
      case ProduceRequest r -> produce.produce(new Call<>(exchange, context, r));
      case FetchRequest r -> fetch.fetch(new Call<>(exchange, context, r));
      case MetadataRequest r -> metadata.metadata(new Call<>(exchange, context, r));
      case ApiVersionsRequest r -> SupportedApis.handle(new Call<>(exchange, context, r));
      case ListOffsetsRequest r -> offsets.listOffsets(new Call<>(exchange, context, r));
      case OffsetsForLeaderEpochRequest r ->
          offsets.offsetsForLeaderEpoch(new Call<>(exchange, context, r));
      case InitProducerIdRequest r -> producerIds.init(new Call<>(exchange, context, r));
      case CreateTopicsRequest r -> topics.create(new Call<>(exchange, context, r));
      case DeleteTopicsRequest r -> topics.delete(new Call<>(exchange, context, r));
      case CreatePartitionsRequest r -> topics.createPartitions(new Call<>(exchange, context, r));
      case DescribeClusterRequest r -> metadata.describeCluster(new Call<>(exchange, context, r));
      case DescribeQuorumRequest r -> cluster.describe(new Call<>(exchange, context, r));
      case AddRaftVoterRequest r -> cluster.addVoter(new Call<>(exchange, context, r));
      case UnregisterBrokerRequest r -> cluster.removeNode(new Call<>(exchange, context, r));
      case AlterPartitionReassignmentsRequest r ->
          cluster.reassign(new Call<>(exchange, context, r));
      case DescribeTopicPartitionsRequest r ->
          topicPartitions.describe(new Call<>(exchange, context, r));
      case DescribeConfigsRequest r -> configs.describe(new Call<>(exchange, context, r));
      case AlterConfigsRequest r -> replacedConfigs.replace(new Call<>(exchange, context, r));
      case DeleteRecordsRequest r -> deleteRecords.delete(new Call<>(exchange, context, r));
      case IncrementalAlterConfigsRequest r -> configs.alter(new Call<>(exchange, context, r));
      case DescribeLogDirsRequest r -> logDirs.describe(new Call<>(exchange, context, r));
      case ElectLeadersRequest r -> partitionAdmin.electLeaders(new Call<>(exchange, context, r));
      case ListPartitionReassignmentsRequest r ->
          partitionAdmin.listReassignments(new Call<>(exchange, context, r));
      case ListConfigResourcesRequest r -> configResources.list(new Call<>(exchange, context, r));
      case DescribeAclsRequest r -> SecurityRequests.describeAcls(new Call<>(exchange, context, r));
      case CreateAclsRequest r -> SecurityRequests.createAcls(new Call<>(exchange, context, r));
      case DeleteAclsRequest r -> SecurityRequests.deleteAcls(new Call<>(exchange, context, r));
      case DescribeClientQuotasRequest r ->
          SecurityRequests.describeQuotas(new Call<>(exchange, context, r));
      case AlterClientQuotasRequest r ->
          SecurityRequests.alterQuotas(new Call<>(exchange, context, r));
      case DescribeUserScramCredentialsRequest r ->
          SecurityRequests.describeScram(new Call<>(exchange, context, r));
      case FindCoordinatorRequest r -> coordinators.find(new Call<>(exchange, context, r));
      case OffsetCommitRequest r -> groups.commit(new Call<>(exchange, context, r));
      case OffsetFetchRequest r -> groups.fetch(new Call<>(exchange, context, r));
      case OffsetDeleteRequest r -> groups.deleteOffsets(new Call<>(exchange, context, r));
      case JoinGroupRequest r -> groups.join(new Call<>(exchange, context, r));
      case SyncGroupRequest r -> groups.sync(new Call<>(exchange, context, r));
      case HeartbeatRequest r -> groups.heartbeat(new Call<>(exchange, context, r));
      case LeaveGroupRequest r -> groups.leave(new Call<>(exchange, context, r));
      case ConsumerGroupHeartbeatRequest r ->
          groups.consumerHeartbeat(new Call<>(exchange, context, r));
      case StreamsGroupHeartbeatRequest r ->
          groups.streamsHeartbeat(new Call<>(exchange, context, r));
      case ListGroupsRequest r -> groups.list(new Call<>(exchange, context, r));
      case DescribeGroupsRequest r -> groups.describe(new Call<>(exchange, context, r));
      case ConsumerGroupDescribeRequest r ->
          groups.consumerDescribe(new Call<>(exchange, context, r));
      case StreamsGroupDescribeRequest r ->
          groups.streamsDescribe(new Call<>(exchange, context, r));
      case DeleteGroupsRequest r -> groups.delete(new Call<>(exchange, context, r));
      default -> throw new IllegalStateException(context.header.apiKey() + " has no handler");
    }
  }
}
