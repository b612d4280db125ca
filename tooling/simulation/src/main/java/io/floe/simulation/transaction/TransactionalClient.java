package io.floe.simulation.transaction;

import io.floe.consensus.transaction.TransactionAnswer;
import io.floe.consensus.transaction.TransactionRequest;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.BatchKind;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.TransactionError;
import io.floe.simulation.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One process of an application with a transactional id. It runs transactions of either protocol
/// until it is fenced or killed. All clients stop when the faults end, so the cluster must finish
/// their transactions alone.
public final class TransactionalClient {
  private static final long BACKOFF_NANOS_MAX = 8 * World.MILLISECOND;
  private static final long EARLY_ABORT_NANOS_MAX = 15 * World.MILLISECOND;
  private static final long STALL_NANOS_MAX = 500 * World.MILLISECOND;
  private static final long STUCK_NANOS_MAX = 150 * World.MILLISECOND;
  private static final int WRITE_ATTEMPTS_MAX = 12;

  private final World<?> world;
  private final Brokers brokers;
  private final TransactionHistory history;
  private final String id;
  private final int timeoutMillis;
  private final boolean isKip890;
  private final String name;
  private final Map<PartitionId, Integer> sequences = new TreeMap<>();

  /// By partition, a stuck write that arrives with the next transaction's writes.
  private final Map<PartitionId, Runnable> stuck = new TreeMap<>();

  private @Nullable ProducerIdentity identity;
  private long connection = 1;
  private boolean isStopped;

  /// Whether a request with the current identity may still be under way.
  private boolean hasAbandonedRequest;

  /// Starts the client.
  public TransactionalClient(
      World<?> world, Brokers brokers, TransactionHistory history, String id, int timeoutMillis) {
    this.world = world;
    this.brokers = brokers;
    this.history = history;
    this.id = id;
    this.timeoutMillis = timeoutMillis;
    isKip890 = world.below(2) == 0;
    name = id + "/" + world.steps() + (isKip890 ? " (KIP-890)" : " (older protocol)");
    world.soon(BACKOFF_NANOS_MAX, this::initialize);
  }

  public void kill() {
    isStopped = true;
  }

  public boolean isStopped() {
    return isStopped || world.isCalm();
  }

  private void initialize() {
    ask(
        () -> new TransactionRequest.Init(id, timeoutMillis, identity),
        () -> true,
        answer -> {
          if (answer instanceof TransactionAnswer.Identity(ProducerIdentity next)) {
            adopt(next);
            new Transaction(next).begin();
          } else {
            history.count(TransactionCase.ZOMBIE_FENCED);
            isStopped = true;
          }
        });
  }

  private void adopt(ProducerIdentity next) {
    if (!next.equals(identity)) {
      history.issued(next, name);
      identity = next;
      sequences.clear();
      hasAbandonedRequest = false;
    }
  }

  /// Sometimes a request is stuck in a connection that the client then closes, and arrives later.
  ///
  /// @param partition null for a request to the coordinator
  private <A> void send(
      @Nullable PartitionId partition,
      Consumer<Consumer<@Nullable A>> call,
      Consumer<@Nullable A> onAnswer) {
    if (world.strikes(partition == null ? 20 : 8)) {
      Runnable arrive = () -> call.accept(_ -> {});
      if (partition == null || world.below(4) == 0) {
        world.soon(STUCK_NANOS_MAX, arrive);
      } else {
        stuck.put(partition, arrive);
      }
      world.soon(BACKOFF_NANOS_MAX, () -> onAnswer.accept(null));
    } else {
      call.accept(onAnswer);
    }
  }

  /// Repeats a request to the coordinator until it has a final answer or is no longer wanted.
  private void ask(
      Supplier<TransactionRequest> request,
      BooleanSupplier isWanted,
      Consumer<TransactionAnswer> onAnswer) {
    if (isStopped() || !isWanted.getAsBoolean()) {
      return;
    }
    TransactionRequest sent = request.get();
    this.<TransactionAnswer>send(
        null,
        reply -> brokers.askCoordinator(sent, reply),
        answer -> {
          TransactionError error =
              answer instanceof TransactionAnswer.Refused refused ? refused.error() : null;
          if (answer == null || (error != null && error.isRetriable())) {
            hasAbandonedRequest |= answer == null;
            connection++;
            world.soon(BACKOFF_NANOS_MAX, () -> ask(request, isWanted, onAnswer));
          } else if (!isStopped() && isWanted.getAsBoolean()) {
            onAnswer.accept(answer);
          }
        });
  }

  private final class Transaction {
    private final ProducerIdentity producer;
    private final Brokers.Writer writer;
    private final ClientTransaction seen;

    /// Partitions in which not every write is acknowledged.
    private int unfinished;

    private boolean isEnding;

    Transaction(ProducerIdentity producer) {
      this.producer = producer;
      writer = new Brokers.Writer(id, producer, isKip890);
      seen = history.begin(name + " with " + producer);
    }

    void begin() {
      List<PartitionId> partitions = new ArrayList<>(brokers.dataPartitions());
      partitions.add(brokers.offsetsPartition());
      for (int omitted = world.below(partitions.size()); omitted > 0; omitted--) {
        partitions.remove(world.below(partitions.size()));
      }
      unfinished = partitions.size();
      noteLateRequests();
      partitions.forEach(this::join);
      if (world.strikes(10)) {
        world.soon(EARLY_ABORT_NANOS_MAX, this::abort);
      }
    }

    private boolean isWriting() {
      return !isEnding && !isStopped();
    }

    private void noteLateRequests() {
      seen.mayMeetALateRequest |= !isKip890 && hasAbandonedRequest;
    }

    private void join(PartitionId partition) {
      if (isKip890) {
        write(partition);
        return;
      }
      ask(
          () -> new TransactionRequest.Add(id, producer, connection, List.of(partition)),
          this::isWriting,
          answer -> {
            if (answer instanceof TransactionAnswer.Included) {
              write(partition);
            } else {
              abort();
            }
          });
    }

    private void write(PartitionId partition) {
      Runnable late = stuck.remove(partition);
      if (late != null) {
        late.run();
      }
      if (partition.equals(brokers.offsetsPartition())) {
        commitOffset(nextWrite(), 1);
        return;
      }
      List<Brokers.Batch> batches = new ArrayList<>();
      for (int count = 1 + world.below(2); count > 0; count--) {
        int records = 1 + world.below(3);
        int sequence = sequences.merge(partition, records, Integer::sum) - records;
        BatchInfo info =
            new BatchInfo(
                BatchHeader.SIZE_BYTES + 100 * records,
                records,
                world.nowNanos() / World.MILLISECOND,
                producer.id(),
                producer.epoch(),
                sequence,
                BatchKind.TRANSACTIONAL);
        batches.add(new Brokers.Batch(nextWrite(), info));
      }
      produce(partition, batches, 1);
    }

    private long nextWrite() {
      seen.writes.add(brokers.nextContent());
      return seen.writes.getLast();
    }

    private void produce(PartitionId partition, List<Brokers.Batch> batches, int attempt) {
      TransactionalClient.this.<Brokers.Written>send(
          partition,
          reply -> brokers.produce(writer, partition, batches, reply),
          answer -> {
            int acknowledged = answer == null ? 0 : answer.acknowledged();
            List<Brokers.Batch> rest = batches.subList(acknowledged, batches.size());
            answered(answer, rest.isEmpty(), attempt, () -> produce(partition, rest, attempt + 1));
          });
    }

    private void commitOffset(long content, int attempt) {
      TransactionalClient.this.<Brokers.Written>send(
          brokers.offsetsPartition(),
          reply -> brokers.commitOffset(writer, content, reply),
          answer ->
              answered(
                  answer,
                  answer != null && answer.acknowledged() > 0,
                  attempt,
                  () -> commitOffset(content, attempt + 1)));
    }

    private void answered(
        Brokers.@Nullable Written answer, boolean isComplete, int attempt, Runnable retry) {
      if (!isWriting()) {
        return;
      }
      hasAbandonedRequest |= answer == null;
      if (isComplete) {
        if (--unfinished == 0) {
          world.soon(world.strikes(25) ? STALL_NANOS_MAX : BACKOFF_NANOS_MAX, this::decide);
        }
      } else if (attempt == WRITE_ATTEMPTS_MAX
          || (answer == null ? world.strikes(3) : answer.isRefused())) {
        abort();
      } else {
        world.soon(
            BACKOFF_NANOS_MAX,
            () -> {
              if (isWriting()) {
                retry.run();
              }
            });
      }
    }

    private void decide() {
      if (isWriting()) {
        end(world.below(6) > 0);
      }
    }

    private void abort() {
      if (isWriting()) {
        hasAbandonedRequest |= unfinished > 0;
        end(false);
      }
    }

    private void end(boolean isCommit) {
      isEnding = true;
      seen.isCommitRequested |= isCommit;
      ask(
          () -> {
            noteLateRequests();
            return new TransactionRequest.End(id, producer, connection, isCommit, isKip890);
          },
          () -> true,
          answer -> {
            if (answer instanceof TransactionAnswer.Identity(ProducerIdentity next)) {
              ended(isCommit, next);
            } else if (isCommit && isKip890) {
              end(false);
            } else {
              initialize();
            }
          });
    }

    private void ended(boolean isCommit, ProducerIdentity next) {
      world.tell(() -> seen.name + (isCommit ? ": committed " : ": aborted ") + seen.writes);
      seen.isCommitAcknowledged = isCommit;
      seen.isAbortAcknowledged = !isCommit;
      if (isCommit) {
        history.count(
            isKip890
                ? TransactionCase.COMMITTED_WITH_KIP_890
                : TransactionCase.COMMITTED_WITH_THE_OLDER_PROTOCOL);
      }
      adopt(next);
      // After a failed write only some clients of the older protocol take a new epoch (KIP-360).
      if (!isKip890 && unfinished > 0 && world.below(3) == 0) {
        initialize();
      } else {
        new Transaction(next).begin();
      }
    }
  }
}
