package io.floe.gateway.group;

import io.floe.api.jobs.Jobs;
import io.floe.api.log.MetadataView;
import io.floe.gateway.walrus.GroupCursorStore;
import io.floe.gateway.walrus.WriterRequestHandler;
import io.floe.model.metadata.TopicRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetCommitResponse;

/// What others commit to the group in which the cursors of Walrus topics are kept: a tool that
/// resets it, most likely.
///
/// The node that writes a topic has its cursor in memory and commits where it stands with each
/// receipt, over whatever was committed there. So an offset of somebody else is no commit but an
/// order to that node, which commits it itself.
///
/// Thread-safety: any thread; nothing blocks.
final class CursorMoves {
  /// Less than a question between two nodes may take.
  private static final Duration TIMEOUT = Duration.ofSeconds(8);

  private final MetadataView log;
  private final WriterRequestHandler cursors;
  private final Jobs jobs;

  CursorMoves(MetadataView log, WriterRequestHandler cursors, Jobs jobs) {
    this.log = log;
    this.cursors = cursors;
    this.jobs = jobs;
  }

  /// Whether a commit is such an order. Those of members are not: Kafka's rules decide about them.
  static boolean isMove(OffsetCommitRequestData request) {
    return request.groupId().equals(GroupCursorStore.GROUP)
        && request.generationIdOrMemberEpoch() < 0
        && request.topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .noneMatch(partition -> GroupCursorStore.isOwn(partition.committedMetadata()));
  }

  private record Move(
      OffsetCommitRequestTopic topic, int partition, CompletableFuture<Errors> outcome) {}

  /// Moves the cursors, all at the same time: the answer must come before the asker loses patience
  /// and asks for all of them again.
  CompletableFuture<OffsetCommitResponseData> carryOut(OffsetCommitRequestData request) {
    long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
    List<Move> moves = new ArrayList<>();
    for (OffsetCommitRequestTopic topic : request.topics()) {
      for (OffsetCommitRequestPartition partition : topic.partitions()) {
        moves.add(
            new Move(
                topic,
                partition.partitionIndex(),
                jobs.run(
                    "walrus-cursor-move", () -> move(topic.name(), partition, deadlineNanos))));
      }
    }
    return CompletableFuture.allOf(
            moves.stream().map(Move::outcome).toArray(CompletableFuture[]::new))
        .thenApply(_ -> response(moves));
  }

  private static OffsetCommitResponseData response(List<Move> moves) {
    OffsetCommitResponse.Builder response = OffsetCommitResponse.newBuilder(false);
    for (Move each : moves) {
      response.addPartition(
          each.topic().topicId(), each.topic().name(), each.partition(), each.outcome().join());
    }
    return response.build().data();
  }

  private Errors move(String name, OffsetCommitRequestPartition partition, long deadlineNanos) {
    TopicRecord topic = log.metadata().topic(name);
    if (topic == null || partition.partitionIndex() != 0) {
      return Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }
    if (partition.committedOffset() < 0) {
      return Errors.INVALID_REQUEST;
    }
    // Whoever hears the latter asks again.
    return cursors.move(topic.id(), partition.committedOffset(), deadlineNanos)
        ? Errors.NONE
        : Errors.COORDINATOR_NOT_AVAILABLE;
  }
}
