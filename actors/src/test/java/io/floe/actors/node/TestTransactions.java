package io.floe.actors.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.Caller;
import io.floe.api.log.AppendResult;
import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.api.transaction.TransactionException;
import io.floe.api.transaction.TransactionalWrite;
import io.floe.api.transaction.Transactions;
import io.floe.model.LogSlice;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.BatchKind;
import io.floe.model.batch.Compression;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.TransactionDescription;
import io.floe.model.transaction.TransactionError;
import io.floe.model.transaction.TransactionState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What tests of whole nodes do with transactions.
final class TestTransactions {
  private TestTransactions() {}

  /// The result of an operation, which is repeated as a client would while it fails retriably.
  static <T> T retried(Supplier<CompletionStage<T>> operation) {
    return ThreeNodes.eventually(
            () -> {
              try {
                return new AtomicReference<>(operation.get().toCompletableFuture().join());
              } catch (CompletionException e) {
                TransactionException refusal = (TransactionException) e.getCause();
                if (refusal.error().isRetriable()) {
                  return null;
                }
                throw refusal;
              }
            })
        .get();
  }

  static void assertRefused(
      Supplier<CompletionStage<?>> operation, TransactionError error, String message) {
    assertThatThrownBy(() -> retried(() -> operation.get().thenAccept(_ -> {})))
        .hasMessageContaining(message)
        .isInstanceOfSatisfying(
            TransactionException.class, e -> assertThat(e.error()).isEqualTo(error));
  }

  static ProducerIdentity init(FloeNode node, String id, int timeoutMillis) {
    return retried(
        () -> node.log().transactions().initProducer(Caller.NODE, id, timeoutMillis, null));
  }

  /// Writes the first batch of a KIP-890 transaction to a partition.
  static void write(
      Supplier<@Nullable PartitionLog> leader, String id, ProducerIdentity producer, String value) {
    ThreeNodes.eventually(
        () -> {
          ByteBuffer batch =
              new BatchBuilder(Compression.NONE, 1 << 10)
                  .begin(0)
                  .producer(producer.id(), producer.epoch(), 0)
                  .transactional()
                  .append(System.currentTimeMillis(), null, StandardCharsets.UTF_8.encode(value))
                  .build();
          CompletableFuture<AppendResult> result = new CompletableFuture<>();
          ThreeNodes.eventually(leader)
              .appendTransactional(
                  batch,
                  BatchInfo.of(batch, 0),
                  new TransactionalWrite(id, true),
                  0,
                  () -> {},
                  result::complete);
          return result.join() instanceof AppendResult.Acked acked ? acked : null;
        });
  }

  static ProducerIdentity end(
      FloeNode node, String id, ProducerIdentity producer, boolean isCommit) {
    return retried(
        () ->
            node.log()
                .transactions()
                .end(Caller.NODE, id, producer, Transactions.NO_CONNECTION, isCommit, true));
  }

  static TransactionDescription describe(FloeNode node, String id) {
    return retried(() -> node.log().transactions().describe(Caller.NODE, id)).orElseThrow();
  }

  static void awaitState(FloeNode node, String id, TransactionState state) {
    await(() -> describe(node, id).state() == state);
  }

  static void await(BooleanSupplier condition) {
    ThreeNodes.eventually(() -> condition.getAsBoolean() ? true : null);
  }

  /// The kinds of a partition's committed batches.
  static List<BatchKind> kinds(PartitionLog partition) throws IOException {
    List<BatchKind> kinds = new ArrayList<>();
    for (long offset = 0; offset < partition.highWatermark(); ) {
      long wanted = offset;
      LogRead.Batches read =
          ThreeNodes.eventually(
              () ->
                  partition.read(wanted, 1).join() instanceof LogRead.Batches found ? found : null);
      try (LogSlice slice = read.slice()) {
        ByteBuffer batch = slice.asBuffer();
        kinds.add(BatchInfo.of(batch, batch.position()).kind());
      }
      offset = read.nextOffset();
    }
    return kinds;
  }
}
