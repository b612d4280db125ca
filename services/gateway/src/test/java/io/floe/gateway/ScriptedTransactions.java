package io.floe.gateway;

import io.floe.api.Caller;
import io.floe.api.log.MetadataView;
import io.floe.api.transaction.OffsetsParticipant;
import io.floe.api.transaction.TransactionConfig;
import io.floe.api.transaction.TransactionException;
import io.floe.api.transaction.TransactionalWrite;
import io.floe.api.transaction.Transactions;
import io.floe.api.transaction.Verifier;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.Resolution;
import io.floe.model.transaction.TransactionDescription;
import io.floe.model.transaction.TransactionError;
import io.floe.model.transaction.TransactionState;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A coordinator without rules, for tests of a listener: it notes each change that it is asked for,
/// and answers as the test has said. At first it grants everything, and knows the id `tx`.
public final class ScriptedTransactions implements Transactions, Verifier {
  public static final ProducerIdentity PRODUCER = new ProducerIdentity(5, (short) 0);

  /// Each a method's name and its telling arguments.
  public final List<List<Object>> calls = new CopyOnWriteArrayList<>();

  public volatile List<TransactionDescription> descriptions =
      List.of(new TransactionDescription("tx", PRODUCER, TransactionState.EMPTY, 1, -1, List.of()));

  public volatile Resolution resolution = new Resolution.Unknown();

  /// Each verification's answer: the transaction's number.
  public volatile Supplier<CompletionStage<Integer>> number =
      () -> CompletableFuture.completedStage(0);

  /// What every call fails with, or null.
  public volatile @Nullable TransactionError error;

  private final MetadataView log;
  private volatile @Nullable OffsetsParticipant offsets;

  ScriptedTransactions(MetadataView log) {
    this.log = log;
  }

  /// What the group coordinator has provided.
  public @Nullable OffsetsParticipant offsets() {
    return offsets;
  }

  private <T> CompletionStage<T> answer(@Nullable T value, Object... call) {
    if (call.length > 0) {
      calls.add(List.of(call));
    }
    TransactionError refusal = error;
    return refusal == null
        ? CompletableFuture.completedStage(value)
        : CompletableFuture.failedStage(new TransactionException(refusal, "refused by the test"));
  }

  @Override
  public Transactions local() {
    return this;
  }

  @Override
  public CompletionStage<NodeId> findCoordinator(Caller caller, String id) {
    return answer(log.nodeId(), "findCoordinator", id);
  }

  @Override
  public CompletionStage<ProducerIdentity> initProducer(
      Caller caller, String id, int timeoutMillis, @Nullable ProducerIdentity current) {
    return answer(PRODUCER, "initProducer", id, timeoutMillis, Optional.ofNullable(current));
  }

  @Override
  public CompletionStage<Void> addPartitions(
      Caller caller,
      String id,
      ProducerIdentity producer,
      long connection,
      Set<PartitionId> partitions) {
    return answer(null, "addPartitions", id, producer, partitions, connection);
  }

  @Override
  public CompletionStage<Void> addGroup(
      Caller caller, String id, ProducerIdentity producer, long connection, String groupId) {
    return answer(null, "addGroup", id, producer, groupId, connection);
  }

  @Override
  public CompletionStage<ProducerIdentity> end(
      Caller caller,
      String id,
      ProducerIdentity producer,
      long connection,
      boolean isCommit,
      boolean bumpsEpoch) {
    var next =
        new ProducerIdentity(producer.id(), (short) (producer.epoch() + (bumpsEpoch ? 1 : 0)));
    return answer(next, "end", id, producer, isCommit, bumpsEpoch, connection);
  }

  @Override
  public CompletionStage<List<TransactionDescription>> list(Caller caller) {
    return answer(descriptions);
  }

  @Override
  public CompletionStage<Optional<TransactionDescription>> describe(Caller caller, String id) {
    return answer(
        descriptions.stream().filter(each -> each.transactionalId().equals(id)).findAny());
  }

  @Override
  public TransactionConfig config() {
    return new TransactionConfig(1, 1, 900_000, 604_800_000);
  }

  @Override
  public Verifier verifier() {
    return this;
  }

  @Override
  public void provideOffsets(OffsetsParticipant provided) {
    offsets = provided;
  }

  @Override
  public CompletionStage<Integer> verify(
      TransactionalWrite write, ProducerIdentity producer, PartitionId partition) {
    return answer(0, "verify", write, producer, partition).thenCompose(_ -> number.get());
  }

  @Override
  public CompletionStage<Resolution> resolve(long producerId, PartitionId partition) {
    return answer(resolution);
  }
}
