package io.floe.gateway.group;

import io.floe.gateway.walrus.GroupCursorStore;
import io.floe.model.metadata.MetadataState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.coordinator.group.GroupCoordinator;

/// What the writers of Walrus topics commit: where their cursors stand, with the epoch under which
/// each writes its topic.
///
/// A node that has not heard yet that it lost a topic would set the cursor back. So nobody commits
/// after somebody with a newer epoch.
///
/// Thread-safety: any thread; nothing blocks.
final class CursorCommits {
  private final GroupCoordinator coordinator;

  /// Newest epoch that has committed here, by topic: the coordinator shows a commit only when a
  /// quorum has it, and the next one may come before that.
  private final Map<Uuid, Integer> newest = new HashMap<>();

  CursorCommits(GroupCoordinator coordinator) {
    this.coordinator = coordinator;
  }

  /// Whether a commit that is no order ([CursorMoves#isMove]) is one of a writer.
  static boolean isOne(OffsetCommitRequestData request) {
    return request.groupId().equals(GroupCursorStore.GROUP)
        && request.generationIdOrMemberEpoch() < 0;
  }

  /// Lets go of topics that do not exist any more.
  ///
  /// @param metadata asked under the lock: an older state may lack a topic that has just committed
  synchronized void follow(Supplier<MetadataState> metadata) {
    Set<Uuid> existing = new HashSet<>();
    metadata.get().topics().forEach(topic -> existing.add(MetadataImages.uuid(topic.id())));
    newest.keySet().retainAll(existing);
  }

  CompletableFuture<OffsetCommitResponseData> commit(
      RequestContext context, OffsetCommitRequestData request) {
    OffsetFetchRequestGroup query = new OffsetFetchRequestGroup().setGroupId(request.groupId());
    for (var topic : request.topics()) {
      query
          .topics()
          .add(
              new OffsetFetchRequestTopics()
                  .setName(topic.name())
                  .setTopicId(topic.topicId())
                  .setPartitionIndexes(
                      topic.partitions().stream().map(each -> each.partitionIndex()).toList()));
    }
    return coordinator
        .fetchOffsets(context, query, false)
        .exceptionally(
            failure ->
                new OffsetFetchResponseGroup().setErrorCode(Errors.forException(failure).code()))
        .thenCompose(saved -> commit(context, request, saved));
  }

  /// One at a time: the coordinator carries commits out in the order in which they were checked.
  private synchronized CompletableFuture<OffsetCommitResponseData> commit(
      RequestContext context, OffsetCommitRequestData request, OffsetFetchResponseGroup saved) {
    Errors error = Errors.forCode(saved.errorCode());
    for (var topic : saved.topics()) {
      for (var partition : topic.partitions()) {
        newest.merge(topic.topicId(), partition.committedLeaderEpoch(), Math::max);
      }
    }
    for (var topic : request.topics()) {
      for (var partition : topic.partitions()) {
        int epoch = partition.committedLeaderEpoch();
        if (newest.merge(topic.topicId(), epoch, Math::max) > epoch) {
          error = Errors.FENCED_LEADER_EPOCH;
        }
      }
    }
    return error == Errors.NONE
        ? coordinator.commitOffsets(context, request, BufferSupplier.NO_CACHING)
        : CompletableFuture.completedFuture(OffsetCommitRequest.getErrorResponse(request, error));
  }
}
