package io.floe.gateway.kafka;

import io.floe.actors.log.LogService;
import io.floe.api.admin.Admin;
import io.floe.api.jobs.Jobs;
import io.floe.api.limits.Limit;
import io.floe.api.log.Log;
import io.floe.api.metrics.RequestMetrics;
import io.floe.api.security.Access;
import io.floe.api.security.AccessDeniedException;
import io.floe.api.transaction.Transactions;
import io.floe.gateway.group.ConsumerGroups;
import io.floe.gateway.kafka.access.Rights;
import io.floe.gateway.kafka.admin.AclRequests;
import io.floe.gateway.kafka.admin.BrokerConfigs;
import io.floe.gateway.kafka.admin.ClusterRequests;
import io.floe.gateway.kafka.admin.ConfigRequests;
import io.floe.gateway.kafka.admin.ConfigResourceRequests;
import io.floe.gateway.kafka.admin.DeleteRecordsRequests;
import io.floe.gateway.kafka.admin.LogDirsRequests;
import io.floe.gateway.kafka.admin.LoggerRequests;
import io.floe.gateway.kafka.admin.MetadataRequests;
import io.floe.gateway.kafka.admin.PartitionAdminRequests;
import io.floe.gateway.kafka.admin.QuotaRequests;
import io.floe.gateway.kafka.admin.ReplaceConfigsRequests;
import io.floe.gateway.kafka.admin.RouteTunnel;
import io.floe.gateway.kafka.admin.ScramRequests;
import io.floe.gateway.kafka.admin.TopicPartitionsRequests;
import io.floe.gateway.kafka.admin.TopicRequests;
import io.floe.gateway.kafka.fetch.FetchRequests;
import io.floe.gateway.kafka.fetch.OffsetRequests;
import io.floe.gateway.kafka.group.CoordinatorRequests;
import io.floe.gateway.kafka.group.GroupAdminRequests;
import io.floe.gateway.kafka.group.GroupOffsetRequests;
import io.floe.gateway.kafka.group.GroupRequests;
import io.floe.gateway.kafka.produce.ProduceRequests;
import io.floe.gateway.kafka.produce.ProducerIdRequests;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.protocol.KafkaErrors;
import io.floe.gateway.kafka.protocol.LeaderWaits;
import io.floe.gateway.kafka.protocol.NearbyLeaders;
import io.floe.gateway.kafka.protocol.RequestContexts;
import io.floe.gateway.kafka.protocol.RequestTime;
import io.floe.gateway.kafka.share.ShareFetchRequests;
import io.floe.gateway.kafka.share.ShareOffsetRequests;
import io.floe.gateway.kafka.silence.SilentNodes;
import io.floe.gateway.kafka.transaction.PartitionProducerRequests;
import io.floe.gateway.kafka.transaction.TransactionAdminRequests;
import io.floe.gateway.kafka.transaction.TransactionRequests;
import io.floe.gateway.network.Answer;
import io.floe.gateway.network.Exchange;
import io.floe.gateway.network.NetworkSettings;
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
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AddOffsetsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.AddRaftVoterRequest;
import org.apache.kafka.common.requests.AlterClientQuotasRequest;
import org.apache.kafka.common.requests.AlterConfigsRequest;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.AlterUserScramCredentialsRequest;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ConsumerGroupDescribeRequest;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.CreatePartitionsRequest;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.requests.DeleteGroupsRequest;
import org.apache.kafka.common.requests.DeleteRecordsRequest;
import org.apache.kafka.common.requests.DeleteShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DeleteTopicsRequest;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;
import org.apache.kafka.common.requests.DescribeClusterRequest;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;
import org.apache.kafka.common.requests.DescribeProducersRequest;
import org.apache.kafka.common.requests.DescribeQuorumRequest;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DescribeTopicPartitionsRequest;
import org.apache.kafka.common.requests.DescribeTransactionsRequest;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsRequest;
import org.apache.kafka.common.requests.ElectLeadersRequest;
import org.apache.kafka.common.requests.EndTxnRequest;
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
import org.apache.kafka.common.requests.ListTransactionsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetDeleteRequest;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.ShareAcknowledgeRequest;
import org.apache.kafka.common.requests.ShareFetchRequest;
import org.apache.kafka.common.requests.ShareGroupDescribeRequest;
import org.apache.kafka.common.requests.ShareGroupHeartbeatRequest;
import org.apache.kafka.common.requests.StreamsGroupDescribeRequest;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.apache.kafka.common.requests.SyncGroupRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.common.requests.UnregisterBrokerRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;

/// Parses requests and gives each to the class that knows its kind.
///
/// Requests are handled on the network threads; what may wait for the disk goes to the read
/// threads, each request as one task, so that their queue is bounded by the requests in flight.
///
/// Thread-safety: any thread.
public final class KafkaRequests implements RequestHandler, AutoCloseable {
  private final Map<String, RequestMetrics> metricsByListener = new HashMap<>();
  private final int otherRequestBytesMax;
  private final Log log;
  private final Access access;

  /// Not a job: every waiting fetch sets a timeout, and a share fetch repeats its attempts here.
  /// [Jobs#after] would start a thread for each of those. The first waiting fetch starts it.
  private final ScheduledThreadPoolExecutor timer =
      new ScheduledThreadPoolExecutor(
          1, Thread.ofPlatform().daemon().name("floe-kafka-timer").factory());

  private final LeaderWaits leaderWaits;
  private final SilentNodes silentNodes;
  private final NearbyLeaders nearbyLeaders;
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
  private final RouteTunnel routes;

  private final AclRequests acls;
  private final ScramRequests users;
  private final QuotaRequests quotas;
  private final ConsumerGroups coordinator;
  private final CoordinatorRequests coordinators;
  private final GroupRequests groups;
  private final GroupOffsetRequests groupOffsets;
  private final GroupAdminRequests groupAdmin;
  private final ShareFetchRequests shareFetch;
  private final ShareOffsetRequests shareOffsets;
  private final TransactionRequests transactions;
  private final TransactionAdminRequests transactionAdmin;
  private final PartitionProducerRequests partitionProducers;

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
    log = node.log();
    Admin admin = node.admin();
    access = node.security().access();
    this.coordinator = coordinator;
    otherRequestBytesMax = settings.otherRequestBytesMax();
    Jobs jobs = node.jobs();
    // Room for a task of every request in flight, and as many again of closed connections.
    NetworkSettings network = settings.network();
    int queueMax =
        Math.clamp(
            2L * network.connectionsMax() * network.inFlightRequestsMax(), 1, Integer.MAX_VALUE);
    Executor readers = jobs.pool("kafka-read", settings.readThreads(), queueMax);
    Executor validators = jobs.pool("kafka-validate", SharedReaders.CONCURRENCY, queueMax);
    Executor compressors = jobs.pool("kafka-compress", SharedReaders.CONCURRENCY, queueMax);
    // Nearly every fetch cancels its timeout: kept until they expire they would pile up.
    timer.setRemoveOnCancelPolicy(true);
    leaderWaits = new LeaderWaits(log, settings.leaderWaitMax(), jobs, System::nanoTime);
    silentNodes = new SilentNodes(log, settings.listeners(), jobs);
    nearbyLeaders = new NearbyLeaders(log, admin);
    node.findings().register(nearbyLeaders);
    produce =
        new ProduceRequests(
            log, access, leaderWaits, nearbyLeaders, settings, validators, compressors);
    producerIds = new ProducerIdRequests(log);
    fetch =
        new FetchRequests(
            log, leaderWaits, silentNodes, access, settings, responseMemory, readers, timer, jobs);
    node.metrics().register(fetch);
    offsets = new OffsetRequests(log, readers);
    topics = new TopicRequests(log, admin, settings, coordinator, node.security().quotas());
    metadata =
        new MetadataRequests(log, leaderWaits, nearbyLeaders, silentNodes, admin, settings, topics);
    Transactions local = node.transactions().local();
    transactions = new TransactionRequests(log, local);
    transactionAdmin = new TransactionAdminRequests(log, local, readers);
    partitionProducers = new PartitionProducerRequests(log, local);
    coordinators = new CoordinatorRequests(log, coordinator, local);
    groups = new GroupRequests(coordinator, topics);
    groupOffsets = new GroupOffsetRequests(log, coordinator, node.security().audit());
    groupAdmin = new GroupAdminRequests(coordinator, node.security().audit());
    shareFetch = new ShareFetchRequests(node, settings, responseMemory, timer);
    shareOffsets = new ShareOffsetRequests(log, coordinator, node.security().audit());
    topicPartitions = new TopicPartitionsRequests(log, admin);
    cluster = new ClusterRequests(log, admin);
    logDirs = new LogDirsRequests(log, admin, readers);
    partitionAdmin = new PartitionAdminRequests(log, admin, readers, jobs);
    configResources = new ConfigResourceRequests(log);
    routes = new RouteTunnel(node, otherRequestBytesMax);
    configs =
        new ConfigRequests(
            log,
            admin,
            new BrokerConfigs(log, settings, node.transactions().config()),
            coordinator.configs(),
            new LoggerRequests(node));
    replacedConfigs = new ReplaceConfigsRequests(configs, coordinator.configs());
    acls = new AclRequests(log, admin);
    users = new ScramRequests(log, admin);
    quotas = new QuotaRequests(admin);
    deleteRecords = new DeleteRecordsRequests(log, admin);
  }

  /// Answers the requests that wait for a leader, for data or for a rebalance, and lets none wait
  /// any more.
  public void beginShutdown() {
    leaderWaits.close();
    silentNodes.close();
    fetch.beginShutdown();
    shareFetch.beginShutdown();
    coordinator.close();
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }

  @Override
  public void handle(Exchange exchange) {
    RequestHeader header;
    RequestContext context;
    AbstractRequest request;
    RequestMetrics metrics = Objects.requireNonNull(metricsByListener.get(exchange.listener()));
    if (RouteTunnel.takes(exchange.request())) {
      routes.handle(exchange, metrics);
      return;
    }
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
        String cause =
            "%s request of %d bytes, at most %d are taken (floe.gateway.other-request-bytes-max)"
                .formatted(header.apiKey(), bytes, otherRequestBytesMax);
        log.refusals().record(Limit.KAFKA_OTHER_REQUEST_BYTES, cause, exchange.caller());
        exchange.answer(new Answer.Hangup(Errors.INVALID_REQUEST.name(), cause));
        return;
      }
      RequestItems.check(header.apiKey(), header.apiVersion(), exchange.request());
      request = context.parseRequest(exchange.request()).request;
    } catch (KafkaException
        | IllegalArgumentException
        | IllegalStateException
        | BufferUnderflowException e) {
      if (e instanceof RequestItems.TooMany) {
        log.refusals()
            .record(Limit.KAFKA_REQUEST_ITEMS, String.valueOf(e.getMessage()), exchange.caller());
      }
      exchange.answer(
          new Answer.Hangup(Errors.INVALID_REQUEST.name(), "not a request: " + e.getMessage()));
      return;
    }
    Call<AbstractRequest> call =
        new Call<>(
            exchange,
            context,
            request,
            Rights.of(access, exchange.caller(), request),
            RequestTime.of(exchange));
    if (header.apiKey() != ApiKeys.API_VERSIONS
        && !SupportedApis.isServed(header.apiKey(), header.apiVersion())) {
      // Told in the request's own answer, so that even a client that did not ask which requests
      // there are fails at once and knows why.
      call.refuse(
          Errors.UNSUPPORTED_VERSION.exception(
              header.apiKey() + " version " + header.apiVersion() + " is not supported"));
      return;
    }
    call.run(() -> dispatch(call));
  }

  private static boolean isUnparsable(RequestHeader header) {
    return header.apiKey() != ApiKeys.API_VERSIONS && !header.isApiVersionSupported();
  }

  private void dispatch(Call<AbstractRequest> call) {
    silentNodes.observe(call);
    nearbyLeaders.observe(call);
    AccessDeniedException denial = call.rights().denial();
    if (denial != null) {
      call.refuse(KafkaErrors.of(denial).exception());
      return;
    }
    switch (call.request()) {
      case ProduceRequest r when silentNodes.promptsProducer(call.as(r)) ->
          call.refuse(Errors.NOT_LEADER_OR_FOLLOWER.exception());
      case ProduceRequest r -> produce.produce(call.as(r));
      case FetchRequest r -> fetch.fetch(call.as(r));
      case MetadataRequest r -> metadata.metadata(call.as(r));
      case ApiVersionsRequest r -> SupportedApis.handle(call.as(r), log.metadata().featureLevel());
      case ListOffsetsRequest r -> offsets.listOffsets(call.as(r));
      case OffsetsForLeaderEpochRequest r -> offsets.offsetsForLeaderEpoch(call.as(r));
      case InitProducerIdRequest r when r.data().transactionalId() == null ->
          producerIds.init(call.as(r));
      case InitProducerIdRequest r -> transactions.initProducer(call.as(r));
      case AddPartitionsToTxnRequest r -> transactions.addPartitions(call.as(r));
      case AddOffsetsToTxnRequest r -> transactions.addOffsets(call.as(r));
      case EndTxnRequest r -> transactions.end(call.as(r));
      case ListTransactionsRequest r -> transactionAdmin.list(call.as(r));
      case DescribeTransactionsRequest r -> transactionAdmin.describe(call.as(r));
      case DescribeProducersRequest r -> partitionProducers.describe(call.as(r));
      case WriteTxnMarkersRequest r -> partitionProducers.writeMarkers(call.as(r));
      case CreateTopicsRequest r -> topics.create(call.as(r));
      case DeleteTopicsRequest r -> topics.delete(call.as(r));
      case CreatePartitionsRequest r -> topics.createPartitions(call.as(r));
      case DescribeClusterRequest r -> metadata.describeCluster(call.as(r));
      case DescribeQuorumRequest r -> cluster.describe(call.as(r));
      case AddRaftVoterRequest r -> cluster.addVoter(call.as(r));
      case UnregisterBrokerRequest r -> cluster.removeNode(call.as(r));
      case AlterPartitionReassignmentsRequest r -> cluster.reassign(call.as(r));
      case DescribeTopicPartitionsRequest r -> topicPartitions.describe(call.as(r));
      case DescribeConfigsRequest r -> configs.describe(call.as(r));
      case AlterConfigsRequest r -> replacedConfigs.replace(call.as(r));
      case DeleteRecordsRequest r -> deleteRecords.delete(call.as(r));
      case IncrementalAlterConfigsRequest r -> configs.alter(call.as(r));
      case DescribeLogDirsRequest r -> logDirs.describe(call.as(r));
      case ElectLeadersRequest r -> partitionAdmin.electLeaders(call.as(r));
      case ListPartitionReassignmentsRequest r -> partitionAdmin.listReassignments(call.as(r));
      case ListConfigResourcesRequest r -> configResources.list(call.as(r));
      case DescribeAclsRequest r -> acls.describe(call.as(r));
      case CreateAclsRequest r -> acls.create(call.as(r));
      case DeleteAclsRequest r -> acls.delete(call.as(r));
      case DescribeClientQuotasRequest r -> quotas.describe(call.as(r));
      case AlterClientQuotasRequest r -> quotas.alter(call.as(r));
      case DescribeUserScramCredentialsRequest r -> users.describe(call.as(r));
      case AlterUserScramCredentialsRequest r -> users.alter(call.as(r));
      case FindCoordinatorRequest r -> coordinators.find(call.as(r));
      case OffsetCommitRequest r -> groupOffsets.commit(call.as(r));
      case TxnOffsetCommitRequest r -> groupOffsets.commitInTransaction(call.as(r));
      case OffsetFetchRequest r -> groupOffsets.fetch(call.as(r));
      case OffsetDeleteRequest r -> groupOffsets.deleteOffsets(call.as(r));
      case JoinGroupRequest r -> groups.join(call.as(r));
      case SyncGroupRequest r -> groups.sync(call.as(r));
      case HeartbeatRequest r -> groups.heartbeat(call.as(r));
      case LeaveGroupRequest r -> groups.leave(call.as(r));
      case ConsumerGroupHeartbeatRequest r -> groups.consumerHeartbeat(call.as(r));
      case StreamsGroupHeartbeatRequest r -> groups.streamsHeartbeat(call.as(r));
      case ListGroupsRequest r -> groupAdmin.list(call.as(r));
      case DescribeGroupsRequest r -> groupAdmin.describe(call.as(r));
      case ConsumerGroupDescribeRequest r -> groupAdmin.consumerDescribe(call.as(r));
      case StreamsGroupDescribeRequest r -> groupAdmin.streamsDescribe(call.as(r));
      case DeleteGroupsRequest r -> groupAdmin.delete(call.as(r));
      case ShareGroupHeartbeatRequest r -> groups.shareHeartbeat(call.as(r));
      case ShareGroupDescribeRequest r -> groupAdmin.shareDescribe(call.as(r));
      case ShareFetchRequest r -> shareFetch.fetch(call.as(r));
      case ShareAcknowledgeRequest r -> shareFetch.acknowledge(call.as(r));
      case DescribeShareGroupOffsetsRequest r -> shareOffsets.describe(call.as(r));
      case AlterShareGroupOffsetsRequest r -> shareOffsets.alter(call.as(r));
      case DeleteShareGroupOffsetsRequest r -> shareOffsets.delete(call.as(r));
      default -> throw new IllegalStateException(call.request().apiKey() + " has no handler");
    }
  }
}
