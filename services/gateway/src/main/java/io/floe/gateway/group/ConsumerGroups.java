package io.floe.gateway.group;

import io.floe.actors.log.LogService;
import io.floe.api.admin.TopicSpec;
import io.floe.api.group.GroupPartition;
import io.floe.api.jobs.Jobs;
import io.floe.api.log.Log;
import io.floe.api.security.Access;
import io.floe.api.transaction.Verifier;
import io.floe.gateway.lag.LogRangeServer;
import io.floe.gateway.share.SharePartitions;
import io.floe.gateway.walrus.GroupCursorStore;
import io.floe.gateway.walrus.WriterRequestHandler;
import io.floe.model.ClusterClock;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.transaction.Marker;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.OffsetCommitResponse;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.GroupCoordinatorService;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorMetrics;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.common.TransactionVersion;
import org.apache.kafka.server.util.timer.SystemTimer;
import org.apache.kafka.server.util.timer.SystemTimerReaper;
import org.jspecify.annotations.Nullable;

/// The group coordinator of a node: Kafka's own state machine on the partitions of the internal
/// topic `__consumer_offsets` that this node writes.
///
/// Whoever writes a partition of that topic is the coordinator of its groups, fenced by the same
/// epochs as any other writer. This class follows the metadata, tells Kafka's runtime when the node
/// becomes the coordinator on a partition and when it ceases to be, and what topics there are.
///
/// The cursors of Walrus topics are offsets of a reserved group. So each node that has groups also
/// looks after those of the topics that it writes ([#cursors()]).
///
/// Thread-safety: any thread; nothing but [#close()] blocks.
public final class ConsumerGroups implements AutoCloseable {
  private static final int LOADERS = 2;

  /// A load or an export of a partition has one task at a time. One that is rejected fails, and is
  /// repeated.
  private static final int LOADS_WAITING_MAX = 10_000;

  private final LogService node;
  private final Log log;
  private final ClusterClock clock;
  private final GroupSettings settings;
  private final GroupCoordinatorService service;
  private final OffsetsLog offsets;
  private final Executor loaders;
  private final CoordinatorThread thread;
  private final Metrics metrics = new Metrics();
  private final AtomicBoolean isDue = new AtomicBoolean();
  private final AtomicBoolean isClosed = new AtomicBoolean();
  private final NodeGroups groups;
  private final TransactionalOffsets transactional;
  private final CommitProgress progress = new CommitProgress(System.nanoTime());
  private final GroupConfigs configs;
  private final WriterRequestHandler cursors;
  private final CursorMoves cursorMoves;
  private final CursorCommits cursorCommits;
  private final MirroredCommits mirroredCommits;
  private final HeartbeatPace pace;
  private final GroupLimits limits;
  private final LogRangeServer logRanges;

  private final InternalTopic offsetsTopic;
  private final InternalTopic stateTopic;
  private final ShareStates shareStates;
  private final SharePartitions sharePartitions;
  private volatile @Nullable ShareStateCoordinator shareCoordinator;

  // The following belong to `thread`.
  private final MetadataImages images = new MetadataImages();
  private final Elections elections;
  private volatile boolean isStarted;

  private ConsumerGroups(LogService node, GroupSettings settings, ClusterClock clock) {
    this.log = node.log();
    this.clock = clock;
    this.node = node;
    this.settings = settings;
    loaders = jobs().pool("groups-load", LOADERS, LOADS_WAITING_MAX);
    thread = new CoordinatorThread(jobs());
    offsetsTopic =
        new InternalTopic(
            log,
            node.admin(),
            TopicNames.GROUP_OFFSETS,
            () ->
                TopicSpec.of(
                    TopicNames.GROUP_OFFSETS,
                    settings.partitions(),
                    settings.replicationFactor(),
                    InternalTopic.CONFIGS));
    stateTopic =
        new InternalTopic(
            log,
            node.admin(),
            TopicNames.SHARE_GROUP_STATE,
            () -> ShareSettings.stateTopic(settings));
    shareStates = new ShareStates(log, node.peers(), this);
    CoordinatorTime time = new CoordinatorTime(clock);
    GroupCoordinatorRecordSerde serde = new GroupCoordinatorRecordSerde();
    offsets =
        new OffsetsLog(
            log,
            node.admin(),
            (key, value) -> time.withoutFutureTimes(serde.deserialize(key, value)),
            loaders,
            settings.checkpointBytes(),
            settings.skipsDamage(),
            new TransactionAccess(node),
            this::onTrouble);
    GroupCoordinatorConfig coordinator = settings.coordinator();
    configs = new GroupConfigs(log, coordinator, settings.kafka());
    limits = new GroupLimits(log.refusals(), coordinator);
    service = service(log.nodeId().value(), coordinator, time, node.security().access());
    elections =
        new Elections(
            log,
            TopicNames.GROUP_OFFSETS,
            thread,
            new Elections.Coordinator(
                offsets,
                service::onElection,
                partition -> service.onResignation(partition, OptionalInt.empty())));
    sharePartitions =
        new SharePartitions(
            node, ShareSettings.queues(settings, coordinator), shareStates, configs::queue);
    groups = new NodeGroups(node, this);
    transactional = new TransactionalOffsets(log, this, offsets);
    cursors =
        WriterRequestHandler.start(log, node.peers(), jobs(), new GroupCursorStore(log, groups));
    cursorMoves = new CursorMoves(log, cursors, jobs());
    cursorCommits = new CursorCommits(service);
    mirroredCommits = new MirroredCommits(log, service);
    pace = new HeartbeatPace(settings.rebalanceHeartbeatInterval(), System.nanoTime());
    logRanges = LogRangeServer.start(node);
  }

  private GroupCoordinatorService service(
      int nodeId, GroupCoordinatorConfig config, CoordinatorTime time, Access access) {
    return new GroupCoordinatorService.Builder(nodeId, config)
        .withWriter(offsets)
        .withLoader(offsets)
        .withTime(time)
        .withTimer(
            new SystemTimerReaper(
                "floe-groups-timer-reaper",
                new EssentialTimer(new SystemTimer("floe-groups-timer"))))
        .withCoordinatorRuntimeMetrics(new NoRuntimeMetrics())
        .withGroupCoordinatorMetrics(
            new GroupCoordinatorMetrics(new com.yammer.metrics.core.MetricsRegistry(), metrics))
        .withGroupConfigManager(configs.manager())
        .withPersister(persister())
        .withAuthorizerPlugin(
            access.isOn() ? Optional.of(RegexAuthorizer.plugin(access, metrics)) : Optional.empty())
        .withPartitionMetadataClient(new EndOffsets(node))
        .build();
  }

  private final class TransactionAccess implements OpenTransactions.Node {
    private final LogService node;

    TransactionAccess(LogService node) {
      this.node = node;
    }

    @Override
    public Verifier verifier() {
      return node.transactions().verifier();
    }

    @Override
    public CompletableFuture<Void> complete(PartitionId partition, Marker marker) {
      return service.completeTransaction(
          new TopicPartition(TopicNames.GROUP_OFFSETS, partition.index()),
          marker.producer().id(),
          marker.producer().epoch(),
          marker.number(),
          TransactionResult.forId(marker.isCommit()),
          TransactionVersion.TV_UNKNOWN);
    }

    @Override
    public void schedule(Runnable task, long delayMillis) {
      var _ = jobs().after("groups-transactions", Duration.ofMillis(delayMillis), task);
    }
  }

  /// Starts the coordinator of a node that serves, and makes it the node's [LogService#groups()].
  public static ConsumerGroups start(LogService node, GroupSettings settings) {
    return start(node, settings, node.log().clock());
  }

  static ConsumerGroups start(LogService node, GroupSettings settings, ClusterClock clock) {
    ConsumerGroups groups = new ConsumerGroups(node, settings, clock);
    groups.groups.serve();
    node.provideGroups(groups.groups);
    node.transactions().provideOffsets(groups.transactional);
    GroupMetrics metrics = new GroupMetrics(groups.groups.admin().listings(), groups.metrics);
    node.metrics().register(metrics);
    node.metrics().refreshWith(node.jobs(), "group-lag", metrics::refresh);
    node.log().onMetadataChange(groups::followSoon);
    groups.followSoon();
    return groups;
  }

  // ---- what requests need

  /// Kafka's coordinator. It answers *coordinator not available* until the internal topic exists,
  /// and *not coordinator* for groups of other nodes.
  public GroupCoordinator service() {
    return service;
  }

  /// Sets the start offsets of a share group. Kafka's coordinator follows the metadata on another
  /// thread, and would refuse a topic that has just been created, so it catches up first.
  public CompletableFuture<AlterShareGroupOffsetsResponseData> alterShareOffsets(
      AuthorizableRequestContext context, AlterShareGroupOffsetsRequestData request) {
    return CompletableFuture.runAsync(this::follow, task -> thread.run(task, 0))
        .thenCompose(_ -> service.alterShareGroupOffsets(context, request.groupId(), request));
  }

  public TransactionalOffsets transactional() {
    return transactional;
  }

  public GroupLimits limits() {
    return limits;
  }

  /// The share partitions that this node leads.
  public SharePartitions sharePartitions() {
    return sharePartitions;
  }

  ClusterClock clock() {
    return clock;
  }

  Jobs jobs() {
    return node.jobs();
  }

  MirroredCommits mirroredCommits() {
    return mirroredCommits;
  }

  SharePersister persister() {
    return new SharePersister(shareStates, stateTopic, jobs());
  }

  GroupConfigChanges configChanges() {
    return new GroupConfigChanges(log, node.admin(), configs);
  }

  /// Null until the topic of the share groups' state exists.
  @Nullable ShareStateCoordinator shareCoordinator() {
    return shareCoordinator;
  }

  /// The configs of single groups.
  public GroupConfigs configs() {
    return configs;
  }

  /// What this node does for Walrus clients of all nodes.
  public WriterRequestHandler cursors() {
    return cursors;
  }

  /// Whether any group can exist yet.
  public boolean hasTopic() {
    return log.metadata().topic(TopicNames.GROUP_OFFSETS) != null;
  }

  /// Which partition of the internal topic a group's state is in; the topic must exist.
  static int partitionOf(String groupId, TopicRecord topic) {
    return Utils.abs(groupId.hashCode()) % topic.partitions().size();
  }

  /// Null unless this node is the coordinator of that partition of the internal topic.
  OffsetsLog.@Nullable Elected election(int partition) {
    return offsets.elected(partition);
  }

  CompletionStage<byte[]> exportOffsets(PartitionId partition) {
    if (!partition.topic().equals(TopicId.SHARE_GROUP_STATE)) {
      return offsets.export(
          partition.index(), values -> ExportedOffsets.of(values, clock.now().latestMillis()));
    }
    ShareStateCoordinator coordinator = shareCoordinator;
    return coordinator == null
        ? CompletableFuture.failedStage(Errors.NOT_COORDINATOR.exception())
        : coordinator.export(partition.index());
  }

  /// The node to ask about a group, or null while there is none: the topic does not exist, or its
  /// partition's writer is being replaced.
  public @Nullable NodeRecord coordinatorOf(String groupId) {
    MetadataState state = log.metadata();
    TopicRecord topic = state.topic(TopicNames.GROUP_OFFSETS);
    if (topic == null) {
      return null;
    }
    PartitionRecord partition = topic.partition(partitionOf(groupId, topic));
    return partition == null ? null : log.leader(state, partition);
  }

  /// Creates the internal topic if it does not exist. Completes when it is there, or cannot be made
  /// now; never fails.
  public CompletableFuture<Void> ensureTopic() {
    return offsetsTopic.ensure();
  }

  /// A heartbeat of KIP-848. Members of a group that rebalances are told to come back early.
  public CompletableFuture<ConsumerGroupHeartbeatResponseData> heartbeat(
      RequestContext context, ConsumerGroupHeartbeatRequestData request) {
    return service
        .consumerGroupHeartbeat(context, request)
        .thenApply(
            answer -> {
              limits.consumerHeartbeat(request.groupId(), answer.errorCode());
              return answer.setHeartbeatIntervalMs(
                  pace.intervalMillis(request, answer, System.nanoTime()));
            });
  }

  /// A heartbeat of a share group's member.
  public CompletableFuture<ShareGroupHeartbeatResponseData> shareHeartbeat(
      RequestContext context, ShareGroupHeartbeatRequestData request) {
    ApiError refusal = ShareGroupRules.refusal(log.metadata(), request.subscribedTopicNames());
    if (refusal != null) {
      return CompletableFuture.completedFuture(
          new ShareGroupHeartbeatResponseData()
              .setErrorCode(refusal.error().code())
              .setErrorMessage(refusal.message()));
    }
    return service
        .shareGroupHeartbeat(context, request)
        .thenApply(
            answer -> {
              limits.shareHeartbeat(request.groupId(), answer.errorCode());
              return answer.setHeartbeatIntervalMs(
                  pace.intervalMillis(request, answer, System.nanoTime()));
            });
  }

  /// Commits; topics by name. Partitions that do not exist are refused one by one, as Kafka's
  /// broker does before it asks its coordinator.
  public CompletableFuture<OffsetCommitResponseData> commit(
      RequestContext context, OffsetCommitRequestData request) {
    if (CursorMoves.isMove(request)) {
      return cursorMoves.carryOut(request);
    }
    MetadataState state = log.metadata();
    OffsetCommitResponse.Builder response = OffsetCommitResponse.newBuilder(false);
    OffsetCommitRequestData known = request.duplicate();
    known.topics().clear();
    for (OffsetCommitRequestData.OffsetCommitRequestTopic topic : request.topics()) {
      TopicRecord record = state.topic(topic.name());
      OffsetCommitRequestData.OffsetCommitRequestTopic kept = topic.duplicate();
      kept.partitions().clear();
      if (record != null) {
        // Stored with the offset: it belongs to this topic and to no later one of the same name.
        kept.setTopicId(MetadataImages.uuid(record.id()));
      }
      for (var partition : topic.partitions()) {
        if (record != null && record.partition(partition.partitionIndex()) != null) {
          kept.partitions()
              .add(
                  partition.setCommittedLeaderEpoch(
                      MirroredCommits.ordinary(partition.committedLeaderEpoch())));
        } else {
          response.addPartition(
              topic.topicId(),
              topic.name(),
              partition.partitionIndex(),
              Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
      }
      if (!kept.partitions().isEmpty()) {
        known.topics().add(kept);
      }
    }
    if (known.topics().isEmpty() && !request.topics().isEmpty()) {
      return CompletableFuture.completedFuture(response.build().data());
    }
    return (CursorCommits.isOne(known)
            ? cursorCommits.commit(context, known)
            : mirroredCommits.local(
                known.groupId(),
                () -> known.topics().stream().map(topic -> topic.topicId()),
                () -> service.commitOffsets(context, known, BufferSupplier.NO_CACHING)))
        .thenApply(
            committed -> {
              limits.committed(request.groupId(), committed);
              long nowNanos = System.nanoTime();
              known
                  .topics()
                  .forEach(
                      topic ->
                          topic
                              .partitions()
                              .forEach(
                                  each ->
                                      progress.committed(
                                          known.groupId(),
                                          topic.name(),
                                          each.partitionIndex(),
                                          each.committedOffset(),
                                          nowNanos)));
              return response.merge(committed).build().data();
            });
  }

  /// Committed offsets of a group; topics by name, null for all. Answered only if this node was
  /// still the one that writes the group's partition after the question came: another one may have
  /// taken later commits.
  public CompletableFuture<OffsetFetchResponseGroup> fetch(
      RequestContext context, OffsetFetchRequestGroup group, boolean requireStable) {
    MetadataState state = log.metadata();
    TopicRecord topic = state.topic(TopicNames.GROUP_OFFSETS);
    if (topic == null || !isStarted) {
      // Never "not available", which ends consumers that are older than Kafka 3.9.
      return CompletableFuture.completedFuture(error(group, Errors.NOT_COORDINATOR));
    }
    int index = partitionOf(group.groupId(), topic);
    // Of the log that the state was loaded from: the node may have lost the partition since, and
    // got it back.
    OffsetsLog.Elected loaded = offsets.elected(index);
    if (loaded == null) {
      return CompletableFuture.completedFuture(error(group, Errors.NOT_COORDINATOR));
    }
    CompletionStage<Boolean> leadership = loaded.log().confirmLeadership();
    return service
        .fetchOffsets(context, withIds(group, state), requireStable)
        .thenCombine(
            leadership,
            (found, isHeld) ->
                isHeld && found.errorCode() != Errors.COORDINATOR_NOT_AVAILABLE.code()
                    ? MirroredCommits.withoutMarks(found)
                    : error(group, Errors.NOT_COORDINATOR));
  }

  /// With the ids of the topics as they are now: what was committed for a deleted one of the same
  /// name is not found, even while it waits for its removal. A question for all offsets has no
  /// names.
  private static OffsetFetchRequestGroup withIds(
      OffsetFetchRequestGroup group, MetadataState state) {
    if (OffsetFetchRequest.requestAllOffsets(group)) {
      return group;
    }
    OffsetFetchRequestGroup exact = group.duplicate();
    for (OffsetFetchRequestTopics topic : exact.topics()) {
      TopicRecord record = state.topic(topic.name());
      if (record != null) {
        topic.setTopicId(MetadataImages.uuid(record.id()));
      }
    }
    return exact;
  }

  private static OffsetFetchResponseGroup error(OffsetFetchRequestGroup group, Errors error) {
    return new OffsetFetchResponseGroup().setGroupId(group.groupId()).setErrorCode(error.code());
  }

  // ---- following the metadata

  private void followSoon() {
    if (!isDue.getAndSet(true)) {
      thread.run(this::follow, 0);
    }
  }

  private void follow() {
    isDue.set(false);
    MetadataState state = log.metadata();
    configs.follow(state);
    followShareState(state);
    TopicRecord topic = state.topic(TopicNames.GROUP_OFFSETS);
    if (topic == null) {
      return;
    }
    if (!isStarted) {
      int count = topic.partitions().size();
      service.startup(() -> count);
      isStarted = true;
    }
    MetadataImages.Change change = images.follow(state);
    if (change != null) {
      service.onMetadataUpdate(change.delta(), change.image());
      cursorCommits.follow(log::metadata);
    }
    elections.follow(topic);
  }

  private void followShareState(MetadataState state) {
    TopicRecord topic = stateTopic.in(state);
    if (topic == null) {
      return;
    }
    synchronized (this) {
      if (shareCoordinator == null && !isClosed.get()) {
        shareCoordinator = new ShareStateCoordinator(node, settings, topic, loaders, thread);
      }
    }
    ShareStateCoordinator coordinator = shareCoordinator;
    if (coordinator != null) {
      coordinator.follow(state, topic);
    }
  }

  private void onTrouble(OffsetsLog.Elected as, String why) {
    elections.onTrouble(as, why);
  }

  /// Stops: hands nothing over, answers what is open as *not coordinator*. Idempotent.
  @Override
  public void close() {
    if (isClosed.getAndSet(true)) {
      return;
    }
    cursors.close();
    logRanges.close();
    sharePartitions.close();
    thread.close();
    synchronized (this) {
      if (shareCoordinator != null) {
        shareCoordinator.close();
      }
    }
    if (!isStarted) {
      // Kafka's threads end only with a service that was started.
      service.startup(() -> 1);
    }
    service.shutdown();
    offsets.close();
    metrics.close();
  }

  CommitProgress progress() {
    return progress;
  }

  /// See [CommitProgress#isStalled].
  boolean isStalled(String groupId, GroupPartition partition) {
    TopicRecord topic = log.metadata().topic(TopicNames.GROUP_OFFSETS);
    OffsetsLog.Elected elected =
        topic == null ? null : offsets.elected(partitionOf(groupId, topic));
    return elected != null
        && progress.isStalled(groupId, partition, elected.sinceNanos, System.nanoTime());
  }
}
