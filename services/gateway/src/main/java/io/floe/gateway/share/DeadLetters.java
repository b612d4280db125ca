package io.floe.gateway.share;

import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.TopicSpec;
import io.floe.api.log.Admission;
import io.floe.api.log.AppendResult;
import io.floe.api.log.PartitionLog;
import io.floe.api.peer.LeaderCalls;
import io.floe.api.peer.PeerRpc;
import io.floe.api.peer.PeerService;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.share.DeadLetter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// Appends dead letters, on the leader of their partition.
///
/// ```
///   request:   topic id 16 | partition 4 | one record batch
///   response:  nothing if the batch is committed, or else the reason in UTF-8
/// ```
///
/// Thread-safety: any thread; nothing blocks.
final class DeadLetters {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// Below the limit of a message between nodes.
  private static final int BATCH_BYTES_MAX = 16 << 20;

  private final LogService node;
  private final QueueSettings settings;
  private final Executor readers;
  private final Admission admission = new Admission();

  DeadLetters(LogService node, QueueSettings settings, Executor readers) {
    this.node = node;
    this.settings = settings;
    this.readers = readers;
  }

  /// Writes the first letters, as many as fit into one batch.
  ///
  /// @return those that are committed; fails if none is known to be
  CompletableFuture<List<DeadLetter>> write(
      ShareKey key,
      String topic,
      ShareReader reader,
      QueueConfig config,
      List<DeadLetter> letters) {
    return CompletableFuture.supplyAsync(
        () -> {
          TopicRecord target = target(Objects.requireNonNull(config.deadLetterTopic()));
          long recordBytesMax = target.number(TopicConfigs.MAX_DECOMPRESSED_MESSAGE_BYTES);
          int bytesMax =
              (int) Math.min(Math.min(target.batchBytesMax(), BATCH_BYTES_MAX), recordBytesMax);
          DeadLetterBatch batch =
              new DeadLetterBatch(key, topic, letters, bytesMax, System.currentTimeMillis());
          long end =
              config.copiesRecords()
                  ? reader.forEach(
                      letters.stream().map(DeadLetter::offset).toList(), batch::addCopy)
                  : Long.MAX_VALUE;
          var _ = batch.addWithoutCopies(end);
          send(target, key.partition().index() % target.partitions().size(), batch.build());
          return batch.added();
        },
        Thread::startVirtualThread);
  }

  private TopicRecord target(String name) {
    if (!name.startsWith(settings.deadLetterPrefix())) {
      throw refused(name, "does not start with '" + settings.deadLetterPrefix() + "'");
    }
    String enable = TopicConfigs.DEAD_LETTER_ENABLE.name();
    if (settings.createsDeadLetterTopics() && node.log().metadata().topic(name) == null) {
      TopicSpec spec = TopicSpec.of(name, 1, settings.replicationFactor(), Map.of(enable, "true"));
      AdminResult result =
          node.admin().createTopic(Caller.NODE, spec, false).toCompletableFuture().join();
      if (result instanceof AdminResult.Refused refused
          && refused.reason() != AdminResult.Reason.TOPIC_EXISTS) {
        throw refused(name, "cannot be created: " + refused.message());
      }
    }
    TopicRecord topic = node.log().metadata().topic(name);
    if (topic == null) {
      throw refused(name, "does not exist");
    }
    if (!Boolean.parseBoolean(topic.config(TopicConfigs.DEAD_LETTER_ENABLE))) {
      throw refused(name, "lacks " + enable + "=true");
    }
    if (topic.isSyncedLater()) {
      throw refused(name, "has floe.durability=written, which could lose a dead letter");
    }
    return topic;
  }

  private void send(TopicRecord target, int index, ByteBuffer batch) {
    NodeId leader = LeaderCalls.leader(node.log(), new PartitionId(target.id(), index));
    if (leader == null) {
      throw refused(target.name(), "has no leader for partition " + index);
    }
    UUID id = target.id().value();
    ByteBuffer request =
        ByteBuffer.allocate(2 * Long.BYTES + Integer.BYTES + batch.remaining())
            .putLong(id.getMostSignificantBits())
            .putLong(id.getLeastSignificantBits())
            .putInt(index)
            .put(batch)
            .flip();
    String refusal =
        node.peers()
            .call(leader, PeerService.DEAD_LETTERS, request, TIMEOUT)
            .handle(
                (response, failure) ->
                    failure == null
                        ? StandardCharsets.UTF_8.decode(response).toString()
                        : Problem.describe(failure))
            .toCompletableFuture()
            .join();
    if (!refusal.isEmpty()) {
      throw refused(target.name(), "did not confirm the append: " + refusal);
    }
  }

  private static RuntimeException refused(String topic, String reason) {
    return new IllegalStateException("the dead-letter topic " + topic + " " + reason);
  }

  /// Handles the request of a share partition's leader.
  void onRequest(ByteBuffer request, PeerRpc.Reply reply) {
    ByteBuffer copy = ByteBuffer.allocate(request.remaining()).put(request).flip();
    var _ =
        CompletableFuture.completedFuture(copy)
            .thenComposeAsync(this::append, readers)
            .exceptionally(Problem::describe)
            .thenAccept(reason -> reply.send(StandardCharsets.UTF_8.encode(reason)));
  }

  /// Completes with the response's text.
  private CompletableFuture<String> append(ByteBuffer request) {
    TopicId topicId = new TopicId(new UUID(request.getLong(), request.getLong()));
    PartitionLog log =
        node.log().partition(Caller.NODE, new PartitionId(topicId, request.getInt()));
    TopicRecord topic = node.log().metadata().topic(topicId);
    if (log == null || topic == null) {
      return CompletableFuture.completedFuture("its leader has changed");
    }
    CompletableFuture<String> response = new CompletableFuture<>();
    switch (admission.check(topic, request.slice())) {
      case Admission.Refused refused -> response.complete("refused: " + refused.message());
      case Admission.Admitted admitted ->
          admitted.appendTo(log, result -> response.complete(describe(result)));
    }
    return response;
  }

  private static String describe(AppendResult result) {
    return switch (result) {
      case AppendResult.Acked _ -> "";
      case AppendResult.Refused refused -> "refused: " + refused.message();
      case AppendResult.Unknown unknown -> "unknown outcome: " + unknown.message();
    };
  }
}
