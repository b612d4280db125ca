package io.floe.actors.node;

import static io.floe.actors.node.ThreeNodes.eventually;

import io.floe.api.Caller;
import io.floe.api.log.AppendResult;
import io.floe.api.log.PartitionLog;
import io.floe.api.transaction.TransactionException;
import io.floe.api.transaction.TransactionalWrite;
import io.floe.api.transaction.Transactions;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.Compression;
import io.floe.model.transaction.ProducerIdentity;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A producer of KIP-890's protocol that writes one partition, and retries as a client does.
final class TransactionalProducer {
  private static final int TIMEOUT_MILLIS = 600_000;

  private final ThreeNodes cluster;
  private final PartitionId partition;
  private final String id = UUID.randomUUID().toString();
  private ProducerIdentity identity;
  private int sequence;

  TransactionalProducer(ThreeNodes cluster, PartitionId partition) {
    this.cluster = cluster;
    this.partition = partition;
    identity = call(all -> all.initProducer(Caller.ANONYMOUS, id, TIMEOUT_MILLIS, null));
  }

  /// Returns the record's offset.
  long send(String value) {
    return send(null, value);
  }

  long send(@Nullable String key, String value) {
    long offset =
        eventually(() -> trySend(key, value) instanceof AppendResult.Acked acked ? acked : null)
            .baseOffset();
    sequence++;
    return offset;
  }

  private AppendResult trySend(@Nullable String key, String value) {
    ByteBuffer batch =
        new BatchBuilder(Compression.NONE, 1 << 10)
            .begin(0)
            .producer(identity.id(), identity.epoch(), sequence)
            .transactional()
            .append(
                System.currentTimeMillis(),
                key == null ? null : StandardCharsets.UTF_8.encode(key),
                StandardCharsets.UTF_8.encode(value))
            .build();
    CompletableFuture<AppendResult> result = new CompletableFuture<>();
    PartitionLog leader = eventually(() -> cluster.leader(partition));
    leader.appendTransactional(
        batch,
        BatchInfo.of(batch, 0),
        new TransactionalWrite(id, true),
        0,
        () -> {},
        result::complete);
    return result.join();
  }

  void commit() {
    end(true);
  }

  void abort() {
    end(false);
  }

  /// Returns when the marker is committed, so that a read sees the outcome.
  private void end(boolean isCommit) {
    identity =
        call(
            all ->
                all.end(
                    Caller.ANONYMOUS, id, identity, Transactions.NO_CONNECTION, isCommit, true));
    sequence = 0;
    eventually(
        () ->
            call(all -> all.describe(Caller.ANONYMOUS, id))
                .filter(found -> !found.state().isOpen())
                .orElse(null));
  }

  private <T> T call(Function<Transactions, CompletionStage<T>> request) {
    return eventually(
        () -> {
          try {
            return request.apply(cluster.any().log().transactions()).toCompletableFuture().join();
          } catch (CompletionException e) {
            if (e.getCause() instanceof TransactionException refused
                && refused.error().isRetriable()) {
              return null;
            }
            throw e;
          }
        });
  }
}
