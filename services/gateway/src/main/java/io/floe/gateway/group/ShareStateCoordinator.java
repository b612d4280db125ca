package io.floe.gateway.group;

import io.floe.actors.log.LogService;
import io.floe.api.transaction.Verifier;
import io.floe.gateway.share.ShareKey;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.transaction.Marker;
import java.nio.ByteBuffer;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.DeleteShareGroupStateResponseData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateResponseData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.WriteShareGroupStateResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordSerde;
import org.apache.kafka.coordinator.share.ShareCoordinatorService;
import org.apache.kafka.coordinator.share.generated.ShareSnapshotKey;
import org.apache.kafka.coordinator.share.generated.ShareSnapshotValue;
import org.apache.kafka.coordinator.share.metrics.ShareCoordinatorMetrics;
import org.apache.kafka.server.share.SharePartitionKey;
import org.apache.kafka.server.util.timer.SystemTimer;
import org.apache.kafka.server.util.timer.SystemTimerReaper;
import org.jspecify.annotations.Nullable;

/// Kafka's share coordinator, on the partitions of `__share_group_state` that this node writes. It
/// stores the state of share partitions, and fences their writers by leader epoch and state epoch.
///
/// A node has one only once that topic exists. Each request names share partitions of one partition
/// of the topic.
///
/// Thread-safety: any thread, but [#follow] belongs to the [CoordinatorThread].
final class ShareStateCoordinator implements AutoCloseable {
  private final ShareCoordinatorService service;
  private final OffsetsLog states;
  private final Elections elections;
  private final MetadataImages images = new MetadataImages();
  private final ShareCoordinatorRecordSerde serde = new ShareCoordinatorRecordSerde();
  private final Metrics metrics = new Metrics();
  private final int partitionCount;

  /// Share partitions that were initialized and not read since. A group that is deleted and created
  /// again counts its state epochs from the start, so the epoch alone would not fence a leader that
  /// still has the old group's state.
  private final Set<ShareKey> unread = ConcurrentHashMap.newKeySet();

  ShareStateCoordinator(
      LogService node,
      GroupSettings settings,
      TopicRecord topic,
      Executor loaders,
      CoordinatorThread thread) {
    partitionCount = topic.partitions().size();
    states =
        new OffsetsLog(
            node.log(),
            node.admin(),
            this::replayed,
            loaders,
            settings.checkpointBytes(),
            settings.skipsDamage(),
            new NoTransactions(),
            this::onTrouble);
    service =
        new ShareCoordinatorService.Builder(
                node.log().nodeId().value(), ShareSettings.coordinator(settings.kafka()))
            .withWriter(states)
            .withLoader(states)
            .withTime(Time.SYSTEM)
            .withTimer(
                new SystemTimerReaper(
                    "floe-share-state-timer-reaper",
                    new EssentialTimer(new SystemTimer("floe-share-state-timer"))))
            .withCoordinatorRuntimeMetrics(new NoRuntimeMetrics())
            .withCoordinatorMetrics(new ShareCoordinatorMetrics(metrics))
            .build();
    service.startup(() -> partitionCount);
    elections =
        new Elections(
            node.log(),
            topic.name(),
            thread,
            new Elections.Coordinator(
                states,
                service::onElection,
                partition -> service.onResignation(partition, OptionalInt.empty())));
  }

  /// The topic's records are never part of a transaction.
  private static final class NoTransactions implements OpenTransactions.Node {
    @Override
    public Verifier verifier() {
      throw new IllegalStateException("share state is not written in transactions");
    }

    @Override
    public CompletableFuture<Void> complete(PartitionId partition, Marker marker) {
      throw new IllegalStateException("share state is not written in transactions");
    }

    @Override
    public void schedule(Runnable task, long delayMillis) {
      throw new IllegalStateException("share state is not written in transactions");
    }
  }

  /// Decodes a record for a load, and notes the states that were created and not written since.
  private CoordinatorRecord replayed(ByteBuffer key, @Nullable ByteBuffer value) {
    CoordinatorRecord record = serde.deserialize(key, value);
    if (record.key() instanceof ShareSnapshotKey name) {
      ShareKey partition = key(name.groupId(), name.topicId(), name.partition());
      if (record.value() != null
          && record.value().message() instanceof ShareSnapshotValue snapshot
          && snapshot.snapshotEpoch() == 0) {
        unread.add(partition);
      } else {
        unread.remove(partition);
      }
    }
    return record;
  }

  private void onTrouble(OffsetsLog.Elected as, String why) {
    elections.onTrouble(as, why);
  }

  /// The partition of the topic that keeps a share partition's state, as Kafka's service finds it.
  static int partitionOf(String groupId, Uuid topicId, int partition, int partitionCount) {
    String key = SharePartitionKey.asCoordinatorKey(groupId, topicId, partition);
    return Utils.abs(key.hashCode()) % partitionCount;
  }

  /// The images have no `share.version`, so Kafka's periodic snapshots and pruning never start.
  void follow(MetadataState state, TopicRecord topic) {
    MetadataImages.Change change = images.follow(state);
    if (change != null) {
      service.onMetadataUpdate(change.delta(), change.image());
      unread.removeIf(key -> state.topic(key.partition().topic()) == null);
    }
    elections.follow(topic);
  }

  private static ShareKey key(String groupId, Uuid topicId, int partition) {
    return new ShareKey(groupId, new PartitionId(MetadataImages.topicId(topicId), partition));
  }

  private static RequestContext context(ApiKeys api) {
    return GroupRpc.context(api, api.latestVersion());
  }

  CompletableFuture<InitializeShareGroupStateResponseData> initialize(
      InitializeShareGroupStateRequestData request) {
    for (var topic : request.topics()) {
      for (var partition : topic.partitions()) {
        if (isElected(request.groupId(), topic.topicId(), partition.partition())) {
          unread.add(key(request.groupId(), topic.topicId(), partition.partition()));
        }
      }
    }
    return service.initializeState(context(ApiKeys.INITIALIZE_SHARE_GROUP_STATE), request);
  }

  CompletableFuture<DeleteShareGroupStateResponseData> delete(
      DeleteShareGroupStateRequestData request) {
    for (var topic : request.topics()) {
      for (var partition : topic.partitions()) {
        unread.remove(key(request.groupId(), topic.topicId(), partition.partition()));
      }
    }
    return service.deleteState(context(ApiKeys.DELETE_SHARE_GROUP_STATE), request);
  }

  /// Reads one share partition.
  CompletableFuture<ReadShareGroupStateResponseData> read(ReadShareGroupStateRequestData request) {
    var topic = request.topics().getFirst();
    int partition = topic.partitions().getFirst().partition();
    return confirmed(
            elected(request.groupId(), topic.topicId(), partition),
            () -> service.readState(context(ApiKeys.READ_SHARE_GROUP_STATE), request))
        .thenApply(
            response -> {
              if (response.results().getFirst().partitions().getFirst().errorCode() == 0) {
                unread.remove(key(request.groupId(), topic.topicId(), partition));
              }
              return response;
            });
  }

  /// Writes one share partition.
  CompletableFuture<WriteShareGroupStateResponseData> write(
      WriteShareGroupStateRequestData request) {
    var topic = request.topics().getFirst();
    int partition = topic.partitions().getFirst().partition();
    Errors refusal = writeRefusal(request.groupId(), topic.topicId(), partition);
    if (refusal != Errors.NONE) {
      return CompletableFuture.completedFuture(
          WriteShareGroupStateResponse.toErrorResponseData(
              topic.topicId(), partition, refusal, refusal.message()));
    }
    return service.writeState(context(ApiKeys.WRITE_SHARE_GROUP_STATE), request);
  }

  /// [#unread] is complete only after the load. Kafka's own check comes too late: the load could
  /// end while the write waits in its queue.
  private Errors writeRefusal(String groupId, Uuid topicId, int partition) {
    if (!states.isLoaded(partitionOf(groupId, topicId, partition, partitionCount))) {
      return isElected(groupId, topicId, partition)
          ? Errors.COORDINATOR_LOAD_IN_PROGRESS
          : Errors.NOT_COORDINATOR;
    }
    return unread.contains(key(groupId, topicId, partition))
        ? Errors.FENCED_STATE_EPOCH
        : Errors.NONE;
  }

  CompletableFuture<ReadShareGroupStateSummaryResponseData> summarize(
      ReadShareGroupStateSummaryRequestData request) {
    var topic = request.topics().getFirst();
    return confirmed(
        elected(request.groupId(), topic.topicId(), topic.partitions().getFirst().partition()),
        () -> service.readStateSummary(context(ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY), request));
  }

  /// The states in a partition of the topic, for a restore point.
  CompletionStage<byte[]> export(int partition) {
    return states.export(partition, ExportedOffsets::ofShareStates);
  }

  private boolean isElected(String groupId, Uuid topicId, int partition) {
    return elected(groupId, topicId, partition) != null;
  }

  private OffsetsLog.@Nullable Elected elected(String groupId, Uuid topicId, int partition) {
    return states.elected(partitionOf(groupId, topicId, partition, partitionCount));
  }

  /// A read that appends nothing would succeed on a coordinator that has been replaced, and return
  /// records that were accepted since.
  private static <T> CompletableFuture<T> confirmed(
      OffsetsLog.@Nullable Elected election, Supplier<CompletableFuture<T>> read) {
    if (election == null) {
      return CompletableFuture.failedFuture(Errors.NOT_COORDINATOR.exception());
    }
    CompletionStage<Boolean> leadership = election.log().confirmLeadership();
    return read.get()
        .thenCombine(
            leadership,
            (response, isLeader) -> {
              if (!isLeader) {
                throw Errors.NOT_COORDINATOR.exception();
              }
              return response;
            });
  }

  @Override
  public void close() {
    service.shutdown();
    states.close();
    metrics.close();
  }
}
