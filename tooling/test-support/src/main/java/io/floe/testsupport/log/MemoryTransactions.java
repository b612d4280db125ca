package io.floe.testsupport.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.Caller;
import io.floe.api.transaction.OffsetsParticipant;
import io.floe.api.transaction.TransactionConfig;
import io.floe.api.transaction.TransactionException;
import io.floe.api.transaction.Transactions;
import io.floe.api.transaction.Verifier;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.batch.MarkerBatch;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.TransactionDescription;
import io.floe.model.transaction.TransactionError;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A transaction coordinator in memory for KIP-890's protocol, which writes its markers at once.
///
/// Its lock is taken before that of a partition or the group.
public final class MemoryTransactions implements Transactions {
  /// What happens to one init or end.
  public enum Fate {
    DONE,
    UNAVAILABLE,
    DONE_BUT_UNANSWERED
  }

  private static final class State {
    final Set<MemoryPartition> partitions = new HashSet<>();
    ProducerIdentity producer;

    /// The last end, to recognize its retry.
    @Nullable Ended ended;

    State(long producerId) {
      producer = new ProducerIdentity(producerId, (short) 0);
    }
  }

  private record Ended(ProducerIdentity producer, boolean isCommit) {}

  private final MemoryGroups groups;
  private final Map<String, State> ids = new HashMap<>();

  public final AtomicInteger inits = new AtomicInteger();
  public final AtomicInteger commits = new AtomicInteger();
  public volatile Supplier<Fate> fates = () -> Fate.DONE;
  public volatile int timeoutMillis;

  MemoryTransactions(MemoryGroups groups) {
    this.groups = groups;
  }

  /// Runs a write of a transaction, unless its producer is fenced.
  ///
  /// @param partition null for offsets
  synchronized <T> T write(
      String id,
      ProducerIdentity producer,
      @Nullable MemoryPartition partition,
      Supplier<T> write) {
    State state = current(id, producer);
    if (partition != null) {
      state.partitions.add(partition);
    }
    return write.get();
  }

  private State current(String id, ProducerIdentity producer) {
    State state = ids.get(id);
    if (state == null || !state.producer.equals(producer)) {
      throw new TransactionException(TransactionError.PRODUCER_FENCED, "a newer epoch exists");
    }
    return state;
  }

  private ProducerIdentity finish(State state, boolean isCommit) {
    ProducerIdentity next =
        new ProducerIdentity(state.producer.id(), (short) (state.producer.epoch() + 1));
    ByteBuffer marker =
        MarkerBatch.build(next.id(), next.epoch(), isCommit, 0, System.currentTimeMillis());
    state.partitions.forEach(partition -> partition.load(marker));
    state.partitions.clear();
    groups.endTransaction(next.id(), isCommit);
    state.producer = next;
    return next;
  }

  private CompletionStage<ProducerIdentity> call(Supplier<ProducerIdentity> operation) {
    Fate fate = fates.get();
    try {
      if (fate != Fate.UNAVAILABLE) {
        ProducerIdentity result;
        synchronized (this) {
          result = operation.get();
        }
        if (fate == Fate.DONE) {
          return CompletableFuture.completedStage(result);
        }
      }
      throw new TransactionException(TransactionError.COORDINATOR_NOT_AVAILABLE, "injected");
    } catch (TransactionException e) {
      return CompletableFuture.failedStage(e);
    }
  }

  @Override
  public CompletionStage<ProducerIdentity> initProducer(
      Caller caller, String id, int timeoutMillis, @Nullable ProducerIdentity current) {
    return call(
        () -> {
          this.timeoutMillis = timeoutMillis;
          State state = ids.computeIfAbsent(id, _ -> new State(5_000L + ids.size()));
          state.ended = null;
          inits.incrementAndGet();
          return finish(state, false);
        });
  }

  @Override
  public CompletionStage<ProducerIdentity> end(
      Caller caller,
      String id,
      ProducerIdentity producer,
      long connection,
      boolean isCommit,
      boolean bumpsEpoch) {
    assertThat(bumpsEpoch).isTrue();
    Ended ended = new Ended(producer, isCommit);
    return call(
        () -> {
          State known = ids.get(id);
          if (known != null && ended.equals(known.ended)) {
            return known.producer;
          }
          State state = current(id, producer);
          state.ended = ended;
          commits.addAndGet(isCommit ? 1 : 0);
          return finish(state, isCommit);
        });
  }

  @Override
  public Transactions local() {
    throw new AssertionError("not used by the client");
  }

  @Override
  public CompletionStage<NodeId> findCoordinator(Caller caller, String id) {
    throw new AssertionError("not used by the client");
  }

  @Override
  public CompletionStage<Void> addPartitions(
      Caller caller, String id, ProducerIdentity producer, long connection, Set<PartitionId> ids) {
    throw new AssertionError("not used by the client");
  }

  @Override
  public CompletionStage<Void> addGroup(
      Caller caller, String id, ProducerIdentity producer, long connection, String groupId) {
    throw new AssertionError("not used by the client");
  }

  @Override
  public CompletionStage<List<TransactionDescription>> list(Caller caller) {
    throw new AssertionError("not used by the client");
  }

  @Override
  public CompletionStage<Optional<TransactionDescription>> describe(Caller caller, String id) {
    throw new AssertionError("not used by the client");
  }

  @Override
  public TransactionConfig config() {
    throw new UnsupportedOperationException();
  }

  @Override
  public Verifier verifier() {
    throw new AssertionError("not used by the client");
  }

  @Override
  public void provideOffsets(OffsetsParticipant offsets) {
    throw new AssertionError("not used by the client");
  }
}
