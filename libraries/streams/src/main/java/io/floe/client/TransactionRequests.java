package io.floe.client;

import io.floe.api.group.CommitResult;
import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupError;
import io.floe.api.group.GroupException;
import io.floe.api.group.OffsetCommit;
import io.floe.api.transaction.TransactionException;
import io.floe.client.TransactionalException.Reason;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.TransactionError;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One transactional producer's requests to its coordinator and to the group's. Each is retried
/// through failovers, which KIP-890's epochs make safe.
///
/// Thread-safety: any thread; nothing blocks. Futures fail with the offered exceptions.
final class TransactionRequests {
  /// After this the transaction's timeout, or the next run's start, aborts it.
  private static final Duration ABORT_TIMEOUT = Duration.ofSeconds(5);

  private final LogClient log;
  private final String transactionalId;
  private final ProducerSettings<?, ?> settings;
  private volatile boolean isStopped;

  TransactionRequests(LogClient log, String transactionalId, ProducerSettings<?, ?> settings) {
    this.log = log;
    this.transactionalId = transactionalId;
    this.settings = settings;
  }

  CompletionStage<ProducerIdentity> init(Duration timeout) {
    int millis = Math.toIntExact(timeout.toMillis());
    return log.refreshed()
        .thenCompose(done -> retried("start", () -> log.initTransactions(transactionalId, millis)));
  }

  /// Adds the offsets to the transaction and commits it. All its records must be acknowledged.
  CompletionStage<ProducerIdentity> commit(
      ProducerIdentity producer,
      TransactionalOffsets source,
      Map<OwnedPartition, CommittedOffset> offsets) {
    return retried("commit offsets", () -> addOffsets(producer, source.request(offsets)))
        .thenCompose(
            added -> retried("commit", () -> log.endTransaction(transactionalId, producer, true)));
  }

  private CompletionStage<CommitResult> addOffsets(
      ProducerIdentity producer, @Nullable OffsetCommit commit) {
    if (commit == null) {
      return CompletableFuture.failedStage(partitionsLost(null));
    }
    return log.groups()
        .commitInTransaction(LogClient.CALLER, transactionalId, producer, commit)
        .thenApply(
            result -> {
              // Output without its offset would be written again after a restart.
              if (!result.refused().isEmpty()) {
                throw new GroupException(
                    result.refused().values().iterator().next(),
                    "the commit was refused for " + result);
              }
              return result;
            });
  }

  /// Ends the retries of all other requests.
  void stop() {
    isStopped = true;
  }

  /// Completes normally, even if the transaction was not aborted. A commit that is in flight may
  /// still win.
  CompletionStage<?> abort(ProducerIdentity producer) {
    CompletableFuture<ProducerIdentity> result = new CompletableFuture<>();
    attempt(
        () -> log.endTransaction(transactionalId, producer, false),
        failure -> isRetriable(failure) && !result.isDone(),
        result);
    return result
        .orTimeout(ABORT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .handle((next, failure) -> true);
  }

  private <T> CompletionStage<T> retried(String action, Supplier<CompletionStage<T>> request) {
    long deadlineNanos = System.nanoTime() + settings.deliveryTimeout().toNanos();
    CompletableFuture<T> result = new CompletableFuture<>();
    attempt(
        // A stopped flow must not fence its successor, nor commit what it is aborting.
        () ->
            isStopped
                ? CompletableFuture.failedStage(new IllegalStateException("the flow has ended"))
                : request.get(),
        failure -> isRetriable(failure) && System.nanoTime() - deadlineNanos < 0,
        result);
    return result.exceptionallyCompose(
        failure -> CompletableFuture.failedStage(translate(action, ClientErrors.unwrap(failure))));
  }

  private <T> void attempt(
      Supplier<CompletionStage<T>> request,
      Predicate<Throwable> mayRetry,
      CompletableFuture<T> result) {
    CompletableFuture.completedStage(request)
        .thenCompose(Supplier::get)
        .whenComplete(
            (value, failure) -> {
              if (failure == null) {
                result.complete(value);
              } else if (mayRetry.test(ClientErrors.unwrap(failure))) {
                ClientThreads.runAfter(
                    settings.retryBackoff(), () -> attempt(request, mayRetry, result));
              } else {
                result.completeExceptionally(failure);
              }
            });
  }

  /// The group's coordinator may not know a new topic yet. If the topic was deleted, the source
  /// fails.
  private static boolean isRetriable(Throwable failure) {
    return (failure instanceof TransactionException transaction
            && transaction.error().isRetriable())
        || (failure instanceof GroupException group
            && (group.error().isRetriable() || group.error() == GroupError.UNKNOWN_PARTITION));
  }

  private Throwable translate(String action, Throwable failure) {
    if (isRetriable(failure)) {
      return failure(
          Reason.UNAVAILABLE,
          "could not "
              + action
              + " within "
              + settings.deliveryTimeout()
              + ": "
              + failure.getMessage(),
          failure);
    } else if (failure instanceof TransactionException refused) {
      return refused(refused.error(), String.valueOf(refused.getMessage()));
    } else if (failure instanceof GroupException refused
        && (refused.error() == GroupError.UNKNOWN_MEMBER
            || refused.error() == GroupError.FENCED_EPOCH
            || refused.error() == GroupError.GROUP_NOT_FOUND)) {
      return partitionsLost(refused);
    }
    return failure;
  }

  TransactionalException refused(TransactionError error, String message) {
    return switch (error) {
      case PRODUCER_FENCED ->
          failure(
              Reason.FENCED,
              "fenced: another instance has started with this id, or the transaction timed out ("
                  + message
                  + ")",
              null);
      case UNSUPPORTED_VERSION -> failure(Reason.UNSUPPORTED, message, null);
      default -> failure(Reason.REFUSED, error + ": " + message, null);
    };
  }

  TransactionalException partitionsLost(@Nullable Throwable cause) {
    return failure(
        Reason.PARTITIONS_LOST,
        "the source lost partitions before their records were committed; their next owner processes those records",
        cause);
  }

  private TransactionalException failure(Reason reason, String message, @Nullable Throwable cause) {
    return new TransactionalException(reason, transactionalId, message, cause);
  }
}
