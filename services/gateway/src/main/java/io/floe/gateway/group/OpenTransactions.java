package io.floe.gateway.group;

import io.floe.api.transaction.TransactionException;
import io.floe.api.transaction.TransactionalWrite;
import io.floe.api.transaction.Verifier;
import io.floe.model.Backoff;
import io.floe.model.PartitionId;
import io.floe.model.group.OffsetsGate;
import io.floe.model.group.OffsetsGate.Question;
import io.floe.model.transaction.Marker;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.Resolution;
import io.floe.model.transaction.TransactionError;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The shell of the [OffsetsGate] of one [CoordinatorLeadership]: it asks the transaction
/// coordinators, and keeps a timer while a transaction is open.
///
/// Commits and markers are admitted when Kafka's runtime appends them. It has applied them by then,
/// and reverts its state if the append throws.
///
/// Thread-safety: any thread. Nothing is called under the lock but the gate and the timer.
final class OpenTransactions {
  private static final Logger LOG = LoggerFactory.getLogger(OpenTransactions.class);
  private static final long TICK_MILLIS = 200;

  /// How long a verification waits for the markers of the producer's previous transaction. That
  /// usually takes milliseconds, and a client would back off for a hundred.
  private static final long VERIFY_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final Backoff VERIFY_RETRY = Backoff.ofMillis(1, 50);

  /// What the shell needs of its node.
  interface Node {
    Verifier verifier();

    /// Has Kafka's runtime apply and append a marker. Completes when the marker is committed.
    CompletableFuture<Void> complete(PartitionId partition, Marker marker);

    default long nanoTime() {
      return System.nanoTime();
    }

    /// A node that stops may drop the task.
    void schedule(Runnable task, long delayMillis);
  }

  private record Verified(Question question, short epoch, int number) {}

  private final PartitionId partition;
  private final Node node;
  private final OffsetsGate gate;

  /// Weak, because the runtime drops the guard of a commit that the group refuses.
  private final Map<VerificationGuard, Verified> verified = new WeakHashMap<>();

  /// Of the verifications that wait for their next attempt.
  private final List<CompletableFuture<Boolean>> pauses = new ArrayList<>();

  private boolean isTicking;
  private boolean isClosed;

  OpenTransactions(PartitionId partition, Collection<ProducerIdentity> inherited, Node node) {
    this.partition = partition;
    this.node = node;
    gate = new OffsetsGate(inherited, node.nanoTime());
  }

  /// Begins to resolve the inherited transactions.
  synchronized void start() {
    tickLater();
  }

  /// Ends the timer, and fails the verifications that wait for their next attempt.
  void close() {
    List<CompletableFuture<Boolean>> ended;
    synchronized (this) {
      isClosed = true;
      ended = List.copyOf(pauses);
    }
    ended.forEach(pause -> pause.complete(false));
  }

  /// Fails with [TransactionException].
  CompletableFuture<VerificationGuard> verify(TransactionalWrite write, ProducerIdentity producer) {
    return verify(write, producer, node.nanoTime() + VERIFY_WAIT_NANOS, 1);
  }

  private CompletableFuture<VerificationGuard> verify(
      TransactionalWrite write, ProducerIdentity producer, long deadlineNanos, int attempt) {
    Question question;
    synchronized (this) {
      question = gate.question(producer.id());
    }
    return node.verifier()
        .verify(write, producer, partition)
        .thenApply(number -> guard(new Verified(question, producer.epoch(), number)))
        .toCompletableFuture()
        .exceptionallyCompose(
            failure -> {
              // Without KIP-890 the epoch stays, so a later answer may be about the next
              // transaction.
              if (!write.addsPartition()
                  || !isConcurrent(failure)
                  || node.nanoTime() - deadlineNanos > 0) {
                return CompletableFuture.failedFuture(failure);
              }
              return pause(VERIFY_RETRY.pauseMillis(attempt))
                  .thenCompose(
                      isOpen ->
                          isOpen
                              ? verify(write, producer, deadlineNanos, attempt + 1)
                              : CompletableFuture.failedFuture(failure));
            });
  }

  /// Completes with false if this is closed first.
  private synchronized CompletableFuture<Boolean> pause(long millis) {
    if (isClosed) {
      return CompletableFuture.completedFuture(false);
    }
    CompletableFuture<Boolean> pause = new CompletableFuture<>();
    pauses.removeIf(CompletableFuture::isDone);
    pauses.add(pause);
    node.schedule(() -> pause.complete(true), millis);
    return pause;
  }

  private static boolean isConcurrent(Throwable failure) {
    return Errors.maybeUnwrapException(failure) instanceof TransactionException refusal
        && refusal.error() == TransactionError.CONCURRENT_TRANSACTIONS;
  }

  private synchronized VerificationGuard guard(Verified answer) {
    if (gate.isOvertaken(answer.question())) {
      throw new TransactionException(
          TransactionError.CONCURRENT_TRANSACTIONS, "a marker overtook the verification");
    }
    VerificationGuard guard = new VerificationGuard();
    verified.put(guard, answer);
    return guard;
  }

  /// False also for a guard of another leadership.
  synchronized boolean admitCommit(VerificationGuard guard) {
    Verified answer = verified.remove(guard);
    if (answer == null
        || !gate.admitCommit(answer.question(), answer.epoch(), answer.number(), node.nanoTime())) {
      return false;
    }
    tickLater();
    return true;
  }

  synchronized boolean admitMarker(long producerId, int number) {
    return gate.admitMarker(producerId, number);
  }

  /// Completes when a coordinator's marker is committed. One that does not fit the open transaction
  /// waits while the coordinator is asked about that.
  CompletableFuture<Void> writeMarker(Marker marker) {
    Question question = questionBefore(marker);
    if (question == null) {
      return node.complete(partition, marker);
    }
    return resolve(question)
        .thenCompose(
            _ ->
                questionBefore(marker) == null
                    ? node.complete(partition, marker)
                    : CompletableFuture.failedFuture(
                        new TransactionException(
                            TransactionError.INVALID_TXN_STATE,
                            "producer %d has another transaction than number %d open in %s"
                                .formatted(marker.producer().id(), marker.number(), partition))));
  }

  /// Null if the marker fits.
  private synchronized @Nullable Question questionBefore(Marker marker) {
    long producerId = marker.producer().id();
    return gate.fitsMarker(producerId, marker.number()) ? null : gate.resolve(producerId);
  }

  private void tickLater() {
    if (!isTicking && !isClosed && gate.openCount() > 0) {
      isTicking = true;
      node.schedule(this::tick, TICK_MILLIS);
    }
  }

  private void tick() {
    List<Question> due;
    synchronized (this) {
      isTicking = false;
      due = isClosed ? List.of() : gate.due(node.nanoTime());
      tickLater();
    }
    // After a failure the question comes due again.
    for (Question question : due) {
      var _ = resolve(question);
    }
  }

  private CompletableFuture<Void> resolve(Question question) {
    return node.verifier()
        .resolve(question.producerId(), partition)
        .thenCompose(answer -> apply(question, answer))
        .toCompletableFuture();
  }

  private CompletableFuture<Void> apply(Question question, Resolution answer) {
    Marker marker;
    synchronized (this) {
      marker = isClosed ? null : gate.resolved(question, answer, node.nanoTime());
    }
    if (marker == null) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> committed = node.complete(partition, marker);
    // Only after the commit: a former leader also hears that its transactions are unknown.
    return marker.number() != OffsetsGate.ORPHAN
        ? committed
        : committed.thenRun(
            () ->
                LOG.atWarn()
                    .addKeyValue("partition", partition)
                    .addKeyValue("producer", question.producerId())
                    .log(
                        "aborted the offsets of a transaction that its coordinator does not know"));
  }
}
