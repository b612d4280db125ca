package io.floe.gateway.share;

import static io.floe.model.bytes.Formats.record;
import static io.floe.model.bytes.MessageFormats.REST;
import static io.floe.model.bytes.MessageFormats.REST_BUFFER;
import static io.floe.model.metadata.IdFormats.PARTITION;

import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.TopicSpec;
import io.floe.api.log.Admission;
import io.floe.api.log.AppendResult;
import io.floe.api.log.CopyRules;
import io.floe.api.log.PartitionLog;
import io.floe.api.peer.LeaderCalls;
import io.floe.api.peer.PeerCall;
import io.floe.api.peer.PeerService;
import io.floe.api.peer.Peers;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.bytes.Format;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.share.DeadLetter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Appends dead letters, on the leader of their partition.
///
/// Thread-safety: any thread; nothing blocks.
final class DeadLetters {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  record Append(PartitionId partition, ByteBuffer batch) {}

  private static final Format<String> REASON =
      REST.as(
          String.class,
          bytes -> new String(bytes, StandardCharsets.UTF_8),
          reason -> reason.getBytes(StandardCharsets.UTF_8));

  /// Its response is empty if the batch is committed, or else says why it may not be.
  static final PeerCall<Append, String> APPEND =
      PeerCall.of(
              PeerService.DEAD_LETTERS,
              record(Append.class, PARTITION, REST_BUFFER),
              REASON,
              TIMEOUT)
          .onFailure(cause -> REASON.encode(reason(cause)));

  private final LogService node;
  private final QueueSettings settings;
  private final Executor readers;
  private final Admission admission;

  /// A record may take 64 MiB once it is decompressed, and its letter holds it several times.
  private final Semaphore largeCopies = new Semaphore(1, true);

  DeadLetters(LogService node, QueueSettings settings, Executor readers) {
    this.node = node;
    this.settings = settings;
    this.readers = readers;
    admission = new Admission(node.log().clock());
  }

  /// The outcome of a write.
  ///
  /// @param letters those that are committed
  /// @param unreadable set if the record of the next letter could not be read for its copy
  record Written(List<DeadLetter> letters, ShareReader.@Nullable Unreadable unreadable) {}

  /// Writes the first letters, as many as fit into one batch. Fails if the topic takes none.
  CompletableFuture<Written> write(
      ShareKey key,
      String topic,
      ShareReader reader,
      QueueConfig config,
      List<DeadLetter> letters) {
    return node.jobs().run("dead-letters", () -> writeBatch(key, topic, reader, config, letters));
  }

  private Written writeBatch(
      ShareKey key,
      String topic,
      ShareReader reader,
      QueueConfig config,
      List<DeadLetter> letters) {
    DeadLetterTarget target =
        new DeadLetterTarget(
            target(Objects.requireNonNull(config.deadLetterTopic())),
            admission,
            node.log().metadata().featureLevel().isAtLeast(FeatureLevel.RELEASE_0_4));
    long nowMillis = node.log().clock().now().latestMillis();
    DeadLetterBatch batch = new DeadLetterBatch(key, topic, letters, target, nowMillis, false);
    ShareReader.Unreadable unreadable = null;
    if (config.copiesRecords()) {
      unreadable = addCopies(batch, reader, letters);
    } else {
      batch.addWithoutCopies(Long.MAX_VALUE);
    }
    DeadLetterBatch.Built built = batch.isEmpty() ? null : batch.build();
    if (built == null && unreadable == null) {
      largeCopies.acquireUninterruptibly();
      try {
        List<DeadLetter> first = letters.subList(0, 1);
        batch = new DeadLetterBatch(key, topic, first, target, nowMillis, true);
        unreadable = addCopies(batch, reader, first);
        built = batch.isEmpty() ? null : batch.build();
      } finally {
        largeCopies.release();
      }
    }
    if (built == null) {
      return new Written(List.of(), unreadable);
    }
    int index = key.partition().index() % target.topic().partitions().size();
    send(target.topic(), index, built.batch());
    // Letters that did not fit come before the unreadable record, and must not be passed over.
    return new Written(built.letters(), built.isWhole() ? unreadable : null);
  }

  /// Returns what ended the reading early, or null.
  private static ShareReader.@Nullable Unreadable addCopies(
      DeadLetterBatch batch, ShareReader reader, List<DeadLetter> letters) {
    try {
      List<Long> offsets = letters.stream().map(DeadLetter::offset).toList();
      batch.addWithoutCopies(reader.forEach(offsets, batch::addCopy));
      return null;
    } catch (ShareReader.Unreadable e) {
      batch.addWithoutCopies(e.offset());
      return e;
    }
  }

  private TopicRecord target(String name) {
    if (!name.startsWith(settings.deadLetterPrefix())) {
      throw refused(name, "does not start with '" + settings.deadLetterPrefix() + "'");
    }
    String enable = TopicConfigs.DEAD_LETTER_ENABLE.name();
    if (settings.createsDeadLetterTopics() && node.log().metadata().topic(name) == null) {
      TopicSpec spec = TopicSpec.of(name, 1, settings.replicationFactor(), Map.of(enable, "true"));
      AdminResult result =
          node.admin()
              .createTopic(Caller.NODE, spec, false)
              .toCompletableFuture()
              .copy()
              .completeOnTimeout(
                  new AdminResult.Refused(AdminResult.Reason.CONFLICT, "the request timed out"),
                  TIMEOUT.toMillis(),
                  TimeUnit.MILLISECONDS)
              .join();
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
    PartitionId partition = new PartitionId(target.id(), index);
    NodeId leader = LeaderCalls.leader(node.log(), partition);
    if (leader == null) {
      throw refused(target.name(), "has no leader for partition " + index);
    }
    String refusal =
        Peers.inline(node.peers())
            .call(leader, APPEND, new Append(partition, batch))
            .exceptionally(DeadLetters::reason)
            .join();
    if (!refusal.isEmpty()) {
      throw refused(target.name(), "did not confirm the append: " + refusal);
    }
  }

  static RuntimeException refused(String topic, String reason) {
    return new IllegalStateException("the dead-letter topic " + topic + " " + reason);
  }

  /// Never empty, because that would confirm the append.
  private static String reason(Throwable failure) {
    String reason = Problem.describe(failure);
    return reason.isEmpty() ? Problem.cause(failure).toString() : reason;
  }

  /// Takes dead letters from now on. The readers bound how many batches are decompressed at a time.
  void serve() {
    new Peers(node.peers(), readers).serve(APPEND.asyncHandler((_, request) -> append(request)));
  }

  private CompletableFuture<String> append(Append request) {
    PartitionLog log = node.log().partition(Caller.NODE, request.partition());
    TopicRecord topic = node.log().metadata().topic(request.partition().topic());
    if (log == null || topic == null) {
      return CompletableFuture.completedFuture("its leader has changed");
    }
    CompletableFuture<String> response = new CompletableFuture<>();
    switch (admission.check(CopyRules.withoutSizeLimits(topic), request.batch())) {
      case Admission.Unconfirmed _ ->
          throw new IllegalStateException("a dead letter was validated");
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
