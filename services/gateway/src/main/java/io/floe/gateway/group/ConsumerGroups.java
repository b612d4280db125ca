package io.floe.gateway.group;

import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.TopicSpec;
import io.floe.api.log.Log;
import io.floe.api.log.PartitionLog;
import io.floe.api.security.Access;
import io.floe.api.transaction.Verifier;
import io.floe.gateway.lag.LogRangeServer;
import io.floe.gateway.walrus.GroupCursorStore;
import io.floe.gateway.walrus.WriterSide;
import io.floe.model.PartitionId;
import io.floe.model.ScheduledTasks;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.transaction.Marker;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetCommitResponse;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.GroupCoordinatorService;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorMetrics;
import org.apache.kafka.server.common.TransactionVersion;
import org.apache.kafka.server.share.persister.NoOpStatePersister;
import org.apache.kafka.server.util.PartitionMetadataClient;
import org.apache.kafka.server.util.timer.SystemTimer;
import org.apache.kafka.server.util.timer.SystemTimerReaper;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
  private static final Logger LOG = LoggerFactory.getLogger(ConsumerGroups.class);
  private static final int LOADERS = 2;
  private static final long RETRY_MILLIS = 500;

  /// Nothing may go by age or size: checkpoints say what is not needed any more. Only whole
  /// segments free bytes, so they are small: a few checkpoints long.
  private static final Map<String, String> TOPIC_CONFIGS =
      Map.of(
          "cleanup.policy",
          "compact",
          "retention.ms",
          "-1",
          "retention.bytes",
          "-1",
          "segment.bytes",
          Integer.toString(16 << 20));

  private final Log log;
  private final Admin admin;
  private final GroupSettings settings;
  private final GroupCoordinatorService service;
  private final OffsetsLog offsets;
  private final ThreadPoolExecutor loaders;
  private final ScheduledThreadPoolExecutor thread;
  private final Metrics metrics = new Metrics();
  private final AtomicBoolean isDue = new AtomicBoolean();
  private final AtomicBoolean isClosed = new AtomicBoolean();
  private final NodeGroups groups;
  private final TransactionalOffsets transactional;
  private final GroupConfigs configs;
  private final WriterSide cursors;
  private final CursorMoves cursorMoves;
  private final CursorCommits cursorCommits;
  private final HeartbeatPace pace;
  private final GroupLimits limits;
  private final LogRangeServer logRanges;

  /// The creation of the topic that is under way.
  private @Nullable CompletableFuture<@Nullable TopicRecord> creation;

  // The following belong to `thread`.

  private final MetadataImages images = new MetadataImages();

  /// Tenures that ended and may still have appends on their way to the log.
  private final Map<Integer, CoordinatorLeadership> unsettled = new HashMap<>();

  private boolean isRetryDue;

  private volatile boolean isStarted;
  private @Nullable TopicId topicId;

  private ConsumerGroups(LogService node, GroupSettings settings, LongSupplier clockMillis) {
    this.log = node.log();
    this.admin = node.admin();
    this.settings = settings;
    loaders =
        new ThreadPoolExecutor(
            LOADERS,
            LOADERS,
            30,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            daemons("floe-groups-load-"));
    loaders.allowCoreThreadTimeOut(true);
    thread = new ScheduledThreadPoolExecutor(1, daemons("floe-groups-"));
    offsets =
        new OffsetsLog(
            log,
            node.admin(),
            loaders,
            settings.checkpointBytes(),
            settings.skipsDamage(),
            new TransactionAccess(node),
            this::onTrouble);
    GroupCoordinatorConfig coordinator = settings.coordinator();
    configs = new GroupConfigs(coordinator, settings.kafka());
    limits = new GroupLimits(log.refusals(), coordinator);
    service =
        service(
            log.nodeId().value(),
            coordinator,
            new CoordinatorTime(clockMillis),
            node.security().access());
    groups = new NodeGroups(log, node.peers(), this);
    transactional = new TransactionalOffsets(log, this, offsets);
    cursors = WriterSide.start(log, node.peers(), new GroupCursorStore(log, groups));
    cursorMoves = new CursorMoves(log, cursors);
    cursorCommits = new CursorCommits(service);
    pace = new HeartbeatPace(settings.rebalanceHeartbeatInterval(), System.nanoTime());
    logRanges = LogRangeServer.start(log, node.peers());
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
        .withPersister(new NoOpStatePersister())
        .withAuthorizerPlugin(
            access.isOn() ? Optional.of(RegexAuthorizer.plugin(access, metrics)) : Optional.empty())
        .withPartitionMetadataClient(new NoShareGroups())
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
  }

  /// Only share groups ask, and there are none.
  private static final class NoShareGroups implements PartitionMetadataClient {
    @Override
    public Map<TopicPartition, CompletableFuture<OffsetResponse>> listLatestOffsets(
        java.util.Set<TopicPartition> partitions) {
      return Map.of();
    }

    @Override
    public void close() {}
  }

  /// Starts the coordinator of a node that serves, and makes it the node's [LogService#groups()].
  public static ConsumerGroups start(LogService node, GroupSettings settings) {
    return start(node, settings, System::currentTimeMillis);
  }

  /// @param clockMillis time of day, since 1970
  static ConsumerGroups start(LogService node, GroupSettings settings, LongSupplier clockMillis) {
    ConsumerGroups groups = new ConsumerGroups(node, settings, clockMillis);
    groups.groups.serve();
    node.provideGroups(groups.groups);
    node.transactions().provideOffsets(groups.transactional);
    GroupMetrics metrics = new GroupMetrics(groups.groups.admin().listings(), groups.metrics);
    node.metrics().register(metrics);
    node.metrics().refreshInBackground("group-lag", metrics::refresh);
    node.log().onMetadataChange(groups::followSoon);
    groups.followSoon();
    return groups;
  }

  private static ThreadFactory daemons(String prefix) {
    AtomicInteger next = new AtomicInteger();
    return task -> {
      Thread made = new Thread(task, prefix + next.getAndIncrement());
      made.setDaemon(true);
      return made;
    };
  }

  // ---- what requests need

  /// Kafka's coordinator. It answers *coordinator not available* until the internal topic exists,
  /// and *not coordinator* for groups of other nodes.
  public GroupCoordinator service() {
    return service;
  }

  public TransactionalOffsets transactional() {
    return transactional;
  }

  public GroupLimits limits() {
    return limits;
  }

  /// The configs of single groups.
  public GroupConfigs configs() {
    return configs;
  }

  /// What this node does for Walrus clients of all nodes.
  public WriterSide cursors() {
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

  CompletionStage<byte[]> exportOffsets(int partition) {
    return offsets.export(partition);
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
    if (hasTopic()) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<@Nullable TopicRecord> mine;
    synchronized (this) {
      if (creation != null) {
        return creation.thenAccept(made -> {});
      }
      mine = new CompletableFuture<>();
      creation = mine;
    }
    // Composed, so that an exception from the call itself also ends this creation.
    var _ =
        CompletableFuture.completedFuture(
                TopicSpec.of(
                    TopicNames.GROUP_OFFSETS,
                    settings.partitions(),
                    settings.replicationFactor(),
                    TOPIC_CONFIGS))
            .thenCompose(topic -> admin.createTopic(Caller.NODE, topic, false))
            .whenComplete(
                (result, failure) -> {
                  if (failure != null || result instanceof AdminResult.Refused) {
                    // Another node may have been quicker: look before complaining.
                    TopicRecord others = log.metadata().topic(TopicNames.GROUP_OFFSETS);
                    if (others == null) {
                      LOG.atWarn()
                          .addKeyValue("topic", TopicNames.GROUP_OFFSETS)
                          .addKeyValue("cause", failure == null ? result : failure)
                          .log("the offsets topic was not created");
                    }
                  }
                  synchronized (this) {
                    creation = null;
                  }
                  mine.complete(log.metadata().topic(TopicNames.GROUP_OFFSETS));
                });
    return mine.thenAccept(made -> {});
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
          kept.partitions().add(partition);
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
            : service.commitOffsets(context, known, BufferSupplier.NO_CACHING))
        .thenApply(
            committed -> {
              limits.committed(request.groupId(), committed);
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
                    ? found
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
      run(this::follow, 0);
    }
  }

  private void run(Runnable task, long delayMillis) {
    try {
      var _ =
          thread.schedule(
              ScheduledTasks.reportingFailures(
                  () -> {
                    try {
                      task.run();
                    } catch (RuntimeException e) {
                      LOG.atError()
                          .setCause(e)
                          .log("the group coordinator could not apply a metadata change");
                    }
                  }),
              delayMillis,
              TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      // Closed.
    }
  }

  /// Once, however many partitions ask for it.
  private void followLater() {
    if (!isRetryDue) {
      isRetryDue = true;
      run(
          () -> {
            isRetryDue = false;
            follow();
          },
          RETRY_MILLIS);
    }
  }

  private void follow() {
    isDue.set(false);
    MetadataState state = log.metadata();
    configs.follow(state);
    TopicRecord topic = state.topic(TopicNames.GROUP_OFFSETS);
    if (topic == null) {
      return;
    }
    if (!isStarted) {
      int count = topic.partitions().size();
      topicId = topic.id();
      service.startup(() -> count);
      isStarted = true;
    }
    MetadataImages.Change change = images.follow(state);
    if (change != null) {
      service.onMetadataUpdate(change.delta(), change.image());
      cursorCommits.follow(log::metadata);
    }
    if (!topic.id().equals(topicId)) {
      LOG.atError()
          .addKeyValue("topic", topic.name())
          .log("the offsets topic was replaced; restart the node");
      return;
    }
    for (PartitionRecord partition : topic.partitions()) {
      follow(topic, partition);
    }
  }

  private void follow(TopicRecord topic, PartitionRecord partition) {
    int index = partition.index();
    PartitionLog served = log.partition(Caller.NODE, new PartitionId(topic.id(), index));
    int epoch = partition.last().epoch();
    boolean isWriter =
        served != null
            && partition.last().state() instanceof SegmentState.Open
            && partition.last().writer().node().equals(log.nodeId());
    OffsetsLog.Elected now = offsets.elected(index);
    if (now != null && !(isWriter && now.epoch() == epoch && now.log().equals(served))) {
      resign(index, "another node leads the partition");
      now = null;
    }
    if (now == null && isWriter && served != null) {
      CoordinatorLeadership before = unsettled.get(index);
      if (before != null && !before.isSettled()) {
        // What it still has in the log's hands could come behind what is loaded now.
        followLater();
        return;
      }
      unsettled.remove(index);
      offsets.elect(index, new OffsetsLog.Elected(served, epoch));
      service.onElection(index, epoch);
    }
  }

  private void resign(int index, String why) {
    CoordinatorLeadership ended = offsets.resign(index);
    if (ended != null) {
      unsettled.put(index, ended);
    }
    LOG.atInfo()
        .addKeyValue("partition", index)
        .addKeyValue("cause", why)
        .log("no longer the group coordinator");
    service.onResignation(index, OptionalInt.empty());
  }

  /// On any thread: a load failed or a tenure ended by itself. Both are mended by another load.
  private void onTrouble(OffsetsLog.Elected as, String why) {
    int index = as.log().id().index();
    LOG.atWarn()
        .addKeyValue("partition", index)
        .addKeyValue("cause", why)
        .log("reloading the groups of an offsets partition");
    run(
        () -> {
          // Elected again since, the trouble is over.
          if (as.equals(offsets.elected(index))) {
            resign(index, why);
          }
        },
        0);
    run(this::followLater, 0);
  }

  /// Stops: hands nothing over, answers what is open as *not coordinator*. Idempotent.
  @Override
  public void close() {
    if (isClosed.getAndSet(true)) {
      return;
    }
    cursors.close();
    logRanges.close();
    thread.shutdownNow();
    if (!isStarted) {
      // Kafka's threads end only with a service that was started.
      service.startup(() -> 1);
    }
    service.shutdown();
    offsets.close();
    loaders.shutdownNow();
    metrics.close();
  }
}
