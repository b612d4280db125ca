package io.floe.gateway.group;

import io.floe.api.log.MetadataView;
import io.floe.api.transaction.OffsetsParticipant;
import io.floe.api.transaction.TransactionException;
import io.floe.gateway.walrus.GroupCursorStore;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.transaction.Marker;
import io.floe.model.transaction.TransactionError;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitResponse;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/// The entry to this node's group coordinator for transactions: their offset commits and their
/// markers.
///
/// Thread-safety: any thread; nothing blocks.
public final class TransactionalOffsets implements OffsetsParticipant {
  /// The one version of TxnOffsetCommit that knows `TRANSACTION_ABORTABLE` and is only verified.
  private static final int ABORTABLE_VERSION = 4;

  private final MetadataView log;
  private final ConsumerGroups groups;
  private final OffsetsLog offsets;

  TransactionalOffsets(MetadataView log, ConsumerGroups groups, OffsetsLog offsets) {
    this.log = log;
    this.groups = groups;
    this.offsets = offsets;
  }

  /// Commits offsets in a transaction. Partitions that do not exist are refused one by one.
  public CompletableFuture<TxnOffsetCommitResponseData> commit(
      RequestContext context, TxnOffsetCommitRequestData request) {
    if (request.groupId().equals(GroupCursorStore.GROUP)) {
      // Each leader keeps its cursors in memory, and would not see the transaction end.
      return CompletableFuture.completedFuture(
          TxnOffsetCommitRequest.getErrorResponse(request, Errors.INVALID_GROUP_ID));
    }
    MetadataState state = log.metadata();
    TxnOffsetCommitResponse.Builder response = TxnOffsetCommitResponse.newBuilder(false);
    TxnOffsetCommitRequestData known = request.duplicate();
    known.topics().clear();
    for (TxnOffsetCommitRequestTopic topic : request.topics()) {
      TopicRecord record = state.topic(topic.name());
      TxnOffsetCommitRequestTopic kept = new TxnOffsetCommitRequestTopic().setName(topic.name());
      if (record != null) {
        // Stored with the offset, so that it does not apply to a later topic of the same name.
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
    if (known.topics().isEmpty()) {
      return CompletableFuture.completedFuture(response.build().data());
    }
    return groups
        .mirroredCommits()
        .local(
            known.groupId(),
            () -> known.topics().stream().map(topic -> topic.topicId()),
            () ->
                groups
                    .service()
                    .commitTransactionalOffsets(context, known, BufferSupplier.NO_CACHING))
        .thenApply(
            committed -> {
              groups.limits().committed(request.groupId(), committed);
              long nowNanos = System.nanoTime();
              known
                  .topics()
                  .forEach(
                      topic ->
                          topic
                              .partitions()
                              .forEach(
                                  each ->
                                      groups
                                          .progress()
                                          .committed(
                                              known.groupId(),
                                              topic.name(),
                                              each.partitionIndex(),
                                              each.committedOffset(),
                                              nowNanos)));
              return response.merge(committed).build().data();
            });
  }

  /// What a client of that version of TxnOffsetCommit is told after a failed verification.
  static ApiException refusal(TransactionException refused, int version) {
    Errors error =
        switch (refused.error()) {
          // The one error that all clients retry without looking for the group's coordinator again.
          case COORDINATOR_NOT_AVAILABLE,
              COORDINATOR_LOAD_IN_PROGRESS,
              NOT_COORDINATOR,
              CONCURRENT_TRANSACTIONS,
              UNKNOWN_TOPIC_OR_PARTITION,
              STALE_CONNECTION ->
              Errors.COORDINATOR_LOAD_IN_PROGRESS;
          case PRODUCER_FENCED -> Errors.INVALID_PRODUCER_EPOCH;
          case INVALID_PRODUCER_ID_MAPPING -> Errors.INVALID_PRODUCER_ID_MAPPING;
          case INVALID_TXN_STATE ->
              version == ABORTABLE_VERSION
                  ? Errors.TRANSACTION_ABORTABLE
                  : Errors.INVALID_TXN_STATE;
          case INVALID_TRANSACTION_TIMEOUT, INVALID_REQUEST -> Errors.INVALID_REQUEST;
          case POLICY_VIOLATION -> Errors.POLICY_VIOLATION;
          case UNSUPPORTED_VERSION -> Errors.UNSUPPORTED_VERSION;
        };
    return error.exception(refused.getMessage());
  }

  @Override
  public CompletionStage<PartitionId> partitionOf(String groupId) {
    return groups
        .ensureTopic()
        .thenApply(
            _ -> {
              TopicRecord topic = log.metadata().topic(TopicNames.GROUP_OFFSETS);
              if (topic == null) {
                throw new TransactionException(
                    TransactionError.COORDINATOR_NOT_AVAILABLE,
                    TopicNames.GROUP_OFFSETS + " cannot be created now");
              }
              return new PartitionId(topic.id(), ConsumerGroups.partitionOf(groupId, topic));
            });
  }

  @Override
  public CompletionStage<Void> writeMarker(PartitionId partition, Marker marker) {
    OpenTransactions open = offsets.transactions(partition.index());
    return open == null
        ? CompletableFuture.failedFuture(
            new TransactionException(
                TransactionError.NOT_COORDINATOR,
                "this node is not the group coordinator of " + partition + " now"))
        : open.writeMarker(marker);
  }
}
