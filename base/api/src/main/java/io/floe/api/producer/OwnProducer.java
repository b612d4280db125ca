package io.floe.api.producer;

import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.peer.LeaderCalls;
import io.floe.api.peer.Peers;
import io.floe.api.transaction.TransactionException;
import io.floe.api.transaction.Transactions;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.Compression;
import io.floe.model.batch.RecordHeader;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.TransactionError;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A transactional producer inside a node, for features that copy records exactly once. It has the
/// node's rights, so its user checks those of a client.
///
/// Thread-safety: one thread, which blocks.
///
/// Errors: [TransactionException]. After one, the outcome is unknown, and the producer must not be
/// used again; the next producer with its id settles the transaction.
public final class OwnProducer {
  private static final String ID_PREFIX = "__floe_";

  /// Only ids with a topic's id in them, so that applications keep every id that they had.
  private static final Pattern RESERVED_ID =
      Pattern.compile(ID_PREFIX + "[a-z]+-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}-[0-9]+");

  /// Consumers that read committed wait this long for a transaction whose node has died, unless its
  /// id is used again.
  private static final int TIMEOUT_MILLIS = 30_000;

  /// How long one step is repeated. It outlasts a failover.
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);
  private static final int BATCH_BYTES_MAX = 1 << 20;

  /// A record to write.
  public record Entry(
      long timestamp,
      @Nullable ByteBuffer key,
      @Nullable ByteBuffer value,
      List<RecordHeader> headers) {
    /// The bytes of its key, value and headers.
    public int payloadBytes() {
      int size = sizeOf(key) + sizeOf(value);
      for (RecordHeader header : headers) {
        size += header.key().length() + sizeOf(header.value());
      }
      return size;
    }

    private static int sizeOf(@Nullable ByteBuffer bytes) {
      return bytes == null ? 0 : bytes.remaining();
    }
  }

  private final LogService node;
  private final String id;
  private final Map<PartitionId, Integer> sequences = new HashMap<>();
  private ProducerIdentity identity;

  /// Whether a transactional id is a node's, which no client may use on a secured cluster.
  public static boolean isReserved(String transactionalId) {
    return transactionalId.startsWith(ID_PREFIX) && RESERVED_ID.matcher(transactionalId).matches();
  }

  /// Fences the id's earlier producers. When it returns, their transaction has ended in every
  /// partition.
  ///
  /// @param name `purpose-TOPICID-PARTITION`; no other form is reserved
  public OwnProducer(LogService node, String name) {
    this.node = node;
    this.id = ID_PREFIX + name;
    int timeoutMillis = Math.min(TIMEOUT_MILLIS, node.transactions().config().timeoutMillisMax());
    identity = repeat(() -> node.transactions().initProducer(Caller.NODE, id, timeoutMillis, null));
  }

  /// Writes records in the open transaction, or in a new one, and returns when they are replicated.
  ///
  /// @param entries not empty
  /// @return the offset of the last one
  public long send(PartitionId partition, List<Entry> entries) {
    TopicRecord topic = topic(partition);
    int limitBytes = Math.min(BATCH_BYTES_MAX, topic.batchBytesMax());
    BatchBuilder batch = new BatchBuilder(Compression.NONE, limitBytes);
    for (Entry entry : entries) {
      if (!batch.isEmpty() && !batch.hasRoomFor(entry.payloadBytes(), entry.headers().size())) {
        append(partition, batch, limitBytes);
        batch.begin(0);
      }
      if (batch.isEmpty()) {
        batch
            .producer(identity.id(), identity.epoch(), sequences.getOrDefault(partition, 0))
            .transactional();
      }
      batch.append(entry.timestamp(), entry.key(), entry.value(), entry.headers());
    }
    return append(partition, batch, limitBytes) + batch.recordCount() - 1;
  }

  private TopicRecord topic(PartitionId partition) {
    TopicRecord topic = node.log().metadata().topic(partition.topic());
    if (topic == null) {
      throw new TransactionException(TransactionError.INVALID_REQUEST, "the topic was deleted");
    }
    return topic;
  }

  /// Returns the base offset.
  private long append(PartitionId partition, BatchBuilder batch, int limitBytes) {
    // A record above the limit was admitted because its producer had compressed it.
    Compression codec = batch.sizeBytes() > limitBytes ? Compression.GZIP : Compression.NONE;
    OwnAppends.Append request =
        new OwnAppends.Append(
            partition, id, batch.build(codec, topic(partition).compressionLevel(codec)));
    long baseOffset = repeat(() -> attempt(request));
    sequences.merge(partition, batch.recordCount(), Integer::sum);
    return baseOffset;
  }

  /// The sequence makes a second attempt safe.
  private CompletionStage<Long> attempt(OwnAppends.Append request) {
    String name = topic(request.partition()).name() + "-" + request.partition().index();
    NodeId leader = LeaderCalls.leader(node.log(), request.partition());
    CompletableFuture<OwnAppends.Appended> response =
        leader == null
            ? CompletableFuture.completedFuture(
                OwnAppends.Appended.failed("it has no leader", true))
            : Peers.inline(node.peers())
                .call(leader, OwnAppends.APPEND, request)
                .exceptionally(
                    failure ->
                        OwnAppends.Appended.failed(
                            String.valueOf(
                                Objects.requireNonNullElse(failure.getCause(), failure)
                                    .getMessage()),
                            true));
    return response.thenApply(
        appended -> {
          if (!appended.problem().isEmpty()) {
            throw new TransactionException(
                appended.isRetriable()
                    ? TransactionError.UNKNOWN_TOPIC_OR_PARTITION
                    : TransactionError.INVALID_TXN_STATE,
                "an append to " + name + " " + appended.problem());
          }
          return appended.baseOffset();
        });
  }

  /// Commits the transaction, and returns when that decision is replicated.
  public void commit() {
    identity =
        repeat(
            () ->
                node.transactions()
                    .end(Caller.NODE, id, identity, Transactions.NO_CONNECTION, true, true));
    sequences.clear();
  }

  /// Tries once to abort the transaction, so that consumers need not wait for its timeout.
  public void abandon() {
    CompletionStage<?> unused =
        node.transactions().end(Caller.NODE, id, identity, Transactions.NO_CONNECTION, false, true);
  }

  private <T> T repeat(Supplier<CompletionStage<T>> step) {
    long deadlineNanos = System.nanoTime() + RETRY_NANOS;
    for (long pauseNanos = PAUSE_NANOS_MIN;
        ;
        pauseNanos = Math.min(pauseNanos * 2, PAUSE_NANOS_MAX)) {
      TransactionException failure;
      try {
        return step.get().toCompletableFuture().join();
      } catch (CompletionException e) {
        failure =
            e.getCause() instanceof TransactionException known
                ? known
                : new TransactionException(
                    TransactionError.COORDINATOR_NOT_AVAILABLE, String.valueOf(e.getCause()));
      }
      if (!failure.error().isRetriable()
          || node.jobs().isClosed()
          || System.nanoTime() - deadlineNanos >= 0) {
        throw failure;
      }
      LockSupport.parkNanos(pauseNanos);
    }
  }
}
