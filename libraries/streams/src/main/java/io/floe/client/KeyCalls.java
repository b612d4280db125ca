package io.floe.client;

import io.floe.api.log.KeyReadException;
import io.floe.model.Backoff;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.keys.KeyLayout;
import io.floe.model.keys.KeyPage;
import io.floe.model.keys.KeyQuery;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The requests behind [Keys], which it repeats until a deadline.
///
/// Thread-safety: any thread; nothing blocks.
final class KeyCalls {
  private static final Duration BACKOFF_MIN = Duration.ofMillis(5);
  private static final Duration BACKOFF_MAX = Duration.ofMillis(50);

  /// A topic with its layout.
  record Target(TopicId id, KeyLayout layout, int batchBytesMax) {
    PartitionId partition(int index) {
      return new PartitionId(id, index);
    }
  }

  private record Known(TopicInfo info, KeyLayout layout) {}

  final LogClient client;
  final String topic;

  private volatile @Nullable Known known;

  KeyCalls(LogClient client, String topic) {
    this.client = client;
    this.topic = topic;
  }

  /// The end of one call of the user.
  final class Deadline {
    private final long nanos;
    private volatile String lastProblem = "no node has answered";
    private int failures;

    Deadline(Duration timeout) {
      nanos = System.nanoTime() + timeout.toNanos();
    }

    /// Notes a failure, and completes after a pause.
    CompletionStage<Void> pause(@Nullable String problem) {
      lastProblem = String.valueOf(problem);
      CompletableFuture<Void> paused = new CompletableFuture<>();
      Duration pause =
          Duration.ofNanos(new Backoff(BACKOFF_MIN, BACKOFF_MAX).pauseNanos(++failures));
      ClientThreads.runAfter(pause, () -> paused.complete(null));
      return paused;
    }

    /// Starts a request unless the time is over, and fails with `UNAVAILABLE` when it is.
    <T> CompletionStage<T> within(Supplier<CompletionStage<T>> request) {
      long leftNanos = nanos - System.nanoTime();
      CompletableFuture<T> result =
          leftNanos <= 0
              ? CompletableFuture.failedFuture(new TimeoutException())
              : request
                  .get()
                  .toCompletableFuture()
                  .copy()
                  .orTimeout(leftNanos, TimeUnit.NANOSECONDS);
      return result.exceptionallyCompose(
          failure ->
              CompletableFuture.failedStage(
                  ClientErrors.unwrap(failure) instanceof TimeoutException
                      ? new KeysException(
                          KeysException.Reason.UNAVAILABLE, topic, "timed out: " + lastProblem)
                      : failure));
    }

    <T> CompletionStage<T> repeat(Supplier<CompletionStage<T>> request) {
      return within(request)
          .exceptionallyCompose(
              failure -> {
                Throwable cause = ClientErrors.unwrap(failure);
                if (!(cause instanceof KeyReadException not)) {
                  return CompletableFuture.failedStage(cause);
                }
                return not.isRetriable()
                    ? pause(not.getMessage()).thenCompose(paused -> repeat(request))
                    : CompletableFuture.failedStage(
                        new KeysException(
                            not.kind() == KeyReadException.Kind.DAMAGED
                                ? KeysException.Reason.DAMAGED
                                : KeysException.Reason.INVALID,
                            topic,
                            not.getMessage()));
              });
    }
  }

  KeysException invalid(@Nullable String message) {
    return new KeysException(KeysException.Reason.INVALID, topic, message);
  }

  /// The topic, as it was described when its id or its number of partitions last changed.
  CompletionStage<Target> target(Deadline deadline) {
    TopicsSnapshot topics = client.topics();
    TopicInfo info = topics.topic(topic);
    Known cached = known;
    return info != null && cached != null && cached.info.equals(info)
        ? CompletableFuture.completedStage(
            new Target(info.id(), cached.layout, topics.batchBytesMax(info.id())))
        : describe(deadline);
  }

  CompletionStage<Target> describe(Deadline deadline) {
    return deadline.repeat(
        () ->
            refreshed()
                .thenCompose(
                    done -> {
                      TopicsSnapshot topics = client.topics();
                      TopicInfo info = topics.topic(topic);
                      if (info == null) {
                        throw invalid("it does not exist");
                      }
                      return client
                          .describeKeys(info.id())
                          .thenApply(
                              layout -> {
                                if (!layout.hasIndex()) {
                                  throw invalid(
                                      "it has no key index; create it with floe.keys=versioned, or set floe.keys=indexed");
                                }
                                known = new Known(info, layout);
                                return new Target(
                                    info.id(), layout, topics.batchBytesMax(info.id()));
                              });
                    }));
  }

  private CompletionStage<Void> refreshed() {
    return client
        .refreshed(List.of(topic))
        .exceptionallyCompose(
            failure ->
                CompletableFuture.failedStage(
                    ClientErrors.refusal(failure) == null
                        ? KeyReadException.from(failure)
                        : failure));
  }

  CompletionStage<KeyPage> read(PartitionId partition, KeyQuery query, Deadline deadline) {
    return deadline.repeat(
        () ->
            isDeleted(partition)
                ? CompletableFuture.failedStage(invalid("it was deleted"))
                : client.readKey(partition, query));
  }

  boolean isDeleted(PartitionId partition) {
    return client.topics().topic(partition.topic()) == null;
  }
}
