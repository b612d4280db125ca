package io.floe.gateway.group;

import io.floe.api.group.GroupPartition;
import io.floe.api.log.MetadataView;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.mirror.CopiedOffsets;
import io.floe.model.mirror.Mirror;
import io.floe.model.mirror.MirrorState;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetCommitResponse;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.coordinator.group.GroupCoordinator;

/// Commits the offsets that a mirror copies, without ever replacing one that was committed here.
///
/// A copied offset is stored with the leader epoch [CopiedOffsets#MARK], which clients see as -1. A
/// copy reads what is stored, and then commits. The coordinator executes commits in the order in
/// which it gets them, so it is enough that no local commit was under way in between.
///
/// A copy is an OffsetCommit whose member id is the mirror's name, and whose instance id is the
/// mirror's version.
///
/// Thread-safety: any thread; nothing blocks.
final class MirroredCommits {
  /// The error of a partition that a copy has left alone.
  static final Errors COMMITTED_HERE = Errors.DUPLICATE_RESOURCE;

  private static final int STRIPES = 1 << 10;

  private final MetadataView log;
  private final GroupCoordinator coordinator;

  // Local commits in mirrored topics, by the hash of the group. Sharing one only delays a copy.
  private final long[] begun = new long[STRIPES];
  private final long[] ended = new long[STRIPES];

  MirroredCommits(MetadataView log, GroupCoordinator coordinator) {
    this.log = log;
    this.coordinator = coordinator;
  }

  static OffsetCommitRequestData asCopy(
      OffsetCommitRequestData plain, String mirror, long version) {
    return plain.setMemberId(mirror).setGroupInstanceId(Long.toString(version));
  }

  /// A client's epoch as it is stored, and a stored one as clients see it.
  static int ordinary(int leaderEpoch) {
    return Math.max(-1, leaderEpoch);
  }

  static OffsetFetchResponseGroup withoutMarks(OffsetFetchResponseGroup found) {
    for (var topic : found.topics()) {
      topic
          .partitions()
          .forEach(each -> each.setCommittedLeaderEpoch(ordinary(each.committedLeaderEpoch())));
    }
    return found;
  }

  /// Runs a client's commit.
  <T> CompletableFuture<T> local(
      String groupId, Supplier<Stream<Uuid>> topics, Supplier<CompletableFuture<T>> commit) {
    MirrorState mirrors = log.metadata().mirrors();
    // Promoted topics count too, since a copy may have passed its check just before the promotion.
    if (mirrors.topics().isEmpty()
        || topics.get().map(MetadataImages::topicId).noneMatch(mirrors.topics()::containsKey)) {
      return commit.get();
    }
    int stripe = stripe(groupId);
    synchronized (this) {
      CompletableFuture<T> result = commit.get();
      begun[stripe]++;
      return result.whenComplete((_, _) -> end(stripe));
    }
  }

  private synchronized void end(int stripe) {
    ended[stripe]++;
  }

  private static int stripe(String groupId) {
    return groupId.hashCode() & (STRIPES - 1);
  }

  CompletableFuture<OffsetCommitResponseData> copy(OffsetCommitRequestData request) {
    long endedBefore;
    synchronized (this) {
      endedBefore = ended[stripe(request.groupId())];
    }
    OffsetFetchRequestGroup all =
        new OffsetFetchRequestGroup().setGroupId(request.groupId()).setTopics(null);
    return coordinator
        .fetchOffsets(GroupRpc.context(ApiKeys.OFFSET_FETCH, (short) 9), all, true)
        .thenCompose(stored -> commit(request, stored, endedBefore));
  }

  private synchronized CompletableFuture<OffsetCommitResponseData> commit(
      OffsetCommitRequestData request, OffsetFetchResponseGroup stored, long endedBefore) {
    MetadataState state = log.metadata();
    Mirror mirror = state.mirrors().mirrors().get(request.memberId());
    if (stored.errorCode() != Errors.NONE.code()
        || begun[stripe(request.groupId())] != endedBefore
        || mirror == null
        || !Long.toString(mirror.version()).equals(request.groupInstanceId())) {
      return refused(request, Errors.COORDINATOR_LOAD_IN_PROGRESS);
    }
    Set<GroupPartition> local = localOffsets(stored);
    OffsetCommitResponse.Builder response = OffsetCommitResponse.newBuilder(false);
    OffsetCommitRequestData copy = new OffsetCommitRequestData().setGroupId(request.groupId());
    for (OffsetCommitRequestTopic topic : request.topics()) {
      TopicRecord record = state.topic(topic.name());
      if (record == null || !state.mirrors().isMirrored(record.id())) {
        return refused(request, Errors.COORDINATOR_LOAD_IN_PROGRESS);
      }
      OffsetCommitRequestTopic kept =
          new OffsetCommitRequestTopic()
              .setName(topic.name())
              .setTopicId(MetadataImages.uuid(record.id()));
      for (var partition : topic.partitions()) {
        if (!local.contains(new GroupPartition(topic.name(), partition.partitionIndex()))) {
          kept.partitions().add(partition.setCommittedLeaderEpoch(CopiedOffsets.MARK));
        } else {
          response.addPartition(
              topic.topicId(), topic.name(), partition.partitionIndex(), COMMITTED_HERE);
        }
      }
      if (!kept.partitions().isEmpty()) {
        copy.topics().add(kept);
      }
    }
    return copy.topics().isEmpty()
        ? CompletableFuture.completedFuture(response.build().data())
        : coordinator
            .commitOffsets(
                GroupRpc.context(ApiKeys.OFFSET_COMMIT, (short) 9), copy, BufferSupplier.NO_CACHING)
            .thenApply(committed -> response.merge(committed).build().data());
  }

  /// The partitions that a copy must leave alone, including those that a transaction holds.
  private static Set<GroupPartition> localOffsets(OffsetFetchResponseGroup stored) {
    Set<GroupPartition> local = new HashSet<>();
    for (var topic : stored.topics()) {
      for (var partition : topic.partitions()) {
        if (partition.errorCode() != Errors.NONE.code()
            || !CopiedOffsets.mayReplace(
                partition.committedOffset(), partition.committedLeaderEpoch())) {
          local.add(new GroupPartition(topic.name(), partition.partitionIndex()));
        }
      }
    }
    return local;
  }

  private static CompletableFuture<OffsetCommitResponseData> refused(
      OffsetCommitRequestData request, Errors error) {
    return CompletableFuture.completedFuture(OffsetCommitRequest.getErrorResponse(request, error));
  }
}
