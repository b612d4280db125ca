package io.floe.gateway.group;

import io.floe.api.log.MetadataView;
import io.floe.api.peer.LeaderCalls;
import io.floe.api.peer.PeerRpc;
import io.floe.api.peer.PeerService;
import io.floe.api.share.ShareError;
import io.floe.api.share.ShareException;
import io.floe.gateway.share.ShareKey;
import io.floe.gateway.share.StateStore;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.metadata.OffsetGaps;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.share.RecordState;
import io.floe.model.share.ShareState;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Message;
import org.jspecify.annotations.Nullable;

/// Reaches the [ShareStateCoordinator] of a share partition, on whichever node it runs, and stores
/// the states of this node's share partitions there.
///
/// Thread-safety: any thread; nothing blocks.
final class ShareStates implements StateStore {
  private static final Duration TIMEOUT = Duration.ofSeconds(6);

  // Kafka's codes of record states.
  private static final byte AVAILABLE = 0;
  private static final byte ARCHIVING = 3;
  static final byte ARCHIVED = 4;

  /// Where ranges overlap, the coordinator keeps the highest delivery count. With this one,
  /// finished ranges win, and merge with each other.
  private static final short FINISHED_COUNT = Short.MAX_VALUE;

  private final MetadataView log;
  private final PeerRpc peers;
  private final ConsumerGroups groups;

  ShareStates(MetadataView log, PeerRpc peers, ConsumerGroups groups) {
    this.log = log;
    this.peers = peers;
    this.groups = groups;
  }

  /// The partition of the state topic for a share partition; null while there is no such topic.
  @Nullable PartitionId partitionOf(String groupId, Uuid topicId, int partition) {
    TopicRecord topic = log.metadata().topic(TopicId.SHARE_GROUP_STATE);
    return topic == null
        ? null
        : new PartitionId(
            topic.id(),
            ShareStateCoordinator.partitionOf(
                groupId, topicId, partition, topic.partitions().size()));
  }

  /// Sends a request once.
  <Q extends Message> CompletableFuture<Message> ask(
      PartitionId statePartition, GroupRpc.Kind<Q> kind, Q request) {
    return CompletableFuture.completedFuture(statePartition)
        .thenCompose(
            partition ->
                LeaderCalls.forward(
                    log,
                    partition,
                    () ->
                        Errors.COORDINATOR_NOT_AVAILABLE.exception(
                            "partition %d of %s has no leader"
                                .formatted(partition.index(), TopicNames.SHARE_GROUP_STATE)),
                    () -> kind.ask(groups, request),
                    leader ->
                        peers
                            .call(leader, PeerService.GROUPS, kind.encode(request), TIMEOUT)
                            .thenApply(kind::decodeAnswer)))
        .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private <Q extends Message> CompletableFuture<Message> ask(
      ShareKey key, GroupRpc.Kind<Q> kind, Q request) {
    PartitionId statePartition = partitionOf(key.groupId(), topicId(key), key.partition().index());
    return statePartition == null
        ? CompletableFuture.failedFuture(notInitialized())
        : ask(statePartition, kind, request);
  }

  private static Uuid topicId(ShareKey key) {
    return MetadataImages.uuid(key.partition().topic());
  }

  @Override
  public CompletionStage<Stored> read(ShareKey key, int leaderEpoch) {
    var partition =
        new ReadShareGroupStateRequestData.PartitionData()
            .setPartition(key.partition().index())
            .setLeaderEpoch(leaderEpoch);
    var topic =
        new ReadShareGroupStateRequestData.ReadStateData()
            .setTopicId(topicId(key))
            .setPartitions(List.of(partition));
    var request =
        new ReadShareGroupStateRequestData().setGroupId(key.groupId()).setTopics(List.of(topic));
    return ask(key, ShareRpc.READ, request)
        .thenApply(
            response -> {
              var found =
                  ((ReadShareGroupStateResponseData) response)
                      .results()
                      .getFirst()
                      .partitions()
                      .getFirst();
              check(found.errorCode(), found.errorMessage());
              List<ShareState.Range> ranges =
                  found.stateBatches().stream().map(ShareStates::range).toList();
              return new Stored(new ShareState(found.startOffset(), ranges), found.stateEpoch());
            });
  }

  private static ShareState.Range range(ReadShareGroupStateResponseData.StateBatch batch) {
    RecordState state =
        switch (batch.deliveryState()) {
          case AVAILABLE -> RecordState.AVAILABLE;
          case ARCHIVING -> RecordState.ARCHIVING;
          case ARCHIVED -> RecordState.FINISHED;
          default ->
              throw new IllegalStateException("a record has the state " + batch.deliveryState());
        };
    int deliveryCount = state == RecordState.FINISHED ? 0 : batch.deliveryCount();
    return new ShareState.Range(batch.firstOffset(), batch.lastOffset(), state, deliveryCount);
  }

  @Override
  public CompletionStage<Void> write(
      ShareKey key, int leaderEpoch, int stateEpoch, ShareState state) {
    var partition =
        new WriteShareGroupStateRequestData.PartitionData()
            .setPartition(key.partition().index())
            .setLeaderEpoch(leaderEpoch)
            .setStateEpoch(stateEpoch)
            .setStartOffset(state.startOffset())
            .setDeliveryCompleteCount(
                state.finishedCount(OffsetGaps.of(log.metadata().partition(key.partition()))))
            .setStateBatches(state.ranges().stream().map(ShareStates::batch).toList());
    var topic =
        new WriteShareGroupStateRequestData.WriteStateData()
            .setTopicId(topicId(key))
            .setPartitions(List.of(partition));
    var request =
        new WriteShareGroupStateRequestData().setGroupId(key.groupId()).setTopics(List.of(topic));
    return ask(key, ShareRpc.WRITE, request)
        .thenAccept(
            response -> {
              var result =
                  ((WriteShareGroupStateResponseData) response)
                      .results()
                      .getFirst()
                      .partitions()
                      .getFirst();
              check(result.errorCode(), result.errorMessage());
            });
  }

  private static WriteShareGroupStateRequestData.StateBatch batch(ShareState.Range range) {
    boolean isFinished = range.state() == RecordState.FINISHED;
    byte unfinished = range.state() == RecordState.ARCHIVING ? ARCHIVING : AVAILABLE;
    return new WriteShareGroupStateRequestData.StateBatch()
        .setFirstOffset(range.firstOffset())
        .setLastOffset(range.lastOffset())
        .setDeliveryState(isFinished ? ARCHIVED : unfinished)
        .setDeliveryCount(isFinished ? FINISHED_COUNT : (short) range.deliveryCount());
  }

  private static void check(short code, @Nullable String message) {
    switch (Errors.forCode(code)) {
      case NONE -> {}
      case FENCED_LEADER_EPOCH ->
          throw new ShareException(ShareError.NOT_LEADER, "the partition has a newer leader");
      case FENCED_STATE_EPOCH ->
          throw new ShareException(ShareError.NOT_LEADER, "the share group was reset");
      // The requests are well-formed, so this is Kafka's error for a state that does not exist.
      case INVALID_REQUEST -> throw notInitialized();
      case Errors error -> throw error.exception(message);
    }
  }

  private static ShareException notInitialized() {
    return new ShareException(
        ShareError.NOT_INITIALIZED,
        "the share group has no state for the partition: join the group first, or set its offset"
            + " with 'floe group reset --share'");
  }
}
