package io.floe.actors.keys;

import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.jobs.Jobs;
import io.floe.api.log.KeyReadException;
import io.floe.api.log.Log;
import io.floe.api.log.LogScan;
import io.floe.api.log.PartitionLog;
import io.floe.model.PartitionId;
import io.floe.model.keys.KeyLayout;
import io.floe.model.keys.KeyPage;
import io.floe.model.keys.KeyQuery;
import io.floe.model.metadata.KeyConfigs;
import io.floe.model.metadata.TopicRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Answers reads by key on a partition's leader.
///
/// A read confirms the leadership, notes the high watermark, and brings the index there. It thus
/// sees every append that was acknowledged before it began. A read that must wait holds no thread.
///
/// Thread-safety: any thread; nothing blocks. Source: invariant K2 in `docs/internals/keys.md`.
final class KeyReads {
  private static final int THREADS = 16;
  private static final int OPEN_MAX = 4_096;

  /// Shorter than the timeouts of clients, so that they get the reason.
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final Duration PAUSE = Duration.ofMillis(10);

  private final Log node;
  private final Jobs jobs;
  private final Function<PartitionId, @Nullable PartitionIndex> indexes;
  private final Executor threads;
  private final Semaphore open = new Semaphore(OPEN_MAX);

  KeyReads(LogService service, Function<PartitionId, @Nullable PartitionIndex> indexes) {
    node = service.log();
    jobs = service.jobs();
    this.indexes = indexes;
    threads = jobs.pool("key-read", THREADS, OPEN_MAX);
  }

  CompletionStage<KeyPage> read(PartitionId id, KeyQuery query) {
    PartitionLog log = node.partition(Caller.NODE, id);
    TopicRecord topic = node.metadata().topic(id.topic());
    if (log == null || topic == null) {
      return CompletableFuture.failedStage(KeyReadException.notLeader());
    }
    String problem =
        !KeyConfigs.hasIndex(topic)
            ? KeyLayout.noIndex(topic.name())
            : query.fromVersion() > 0 && !KeyConfigs.isVersioned(topic)
                ? "topic " + topic.name() + " is not versioned"
                : null;
    if (problem != null) {
      return CompletableFuture.failedStage(
          new KeyReadException(KeyReadException.Kind.INVALID, problem));
    }
    if (!open.tryAcquire()) {
      return CompletableFuture.failedStage(
          KeyReadException.unavailable(OPEN_MAX + " reads by key are running"));
    }
    long deadlineNanos = System.nanoTime() + TIMEOUT_NANOS;
    return log.confirmLeadership()
        .thenCompose(
            isConfirmed ->
                isConfirmed
                    ? attempts(log, query, log.highWatermark(), deadlineNanos)
                    : CompletableFuture.failedFuture(KeyReadException.notLeader()))
        .whenComplete((_, _) -> open.release());
  }

  private CompletableFuture<KeyPage> attempts(
      PartitionLog log, KeyQuery query, long end, long deadlineNanos) {
    return CompletableFuture.supplyAsync(() -> attempt(log, query, end), threads)
        .exceptionallyCompose(
            failure -> {
              KeyReadException cause = KeyReadException.from(failure);
              return cause.kind() == KeyReadException.Kind.UNAVAILABLE
                      && System.nanoTime() - deadlineNanos < 0
                  ? jobs.after("key-read", PAUSE)
                      .thenCompose(_ -> attempts(log, query, end, deadlineNanos))
                  : CompletableFuture.failedFuture(cause);
            });
  }

  private KeyPage attempt(PartitionLog log, KeyQuery query, long end) {
    PartitionIndex index = indexes.apply(log.id());
    if (!log.equals(node.partition(Caller.NODE, log.id()))) {
      throw KeyReadException.notLeader();
    }
    if (index == null) {
      throw KeyReadException.unavailable("the key index is opening");
    }
    try {
      return new KeyRead(log, index, query).answer(end);
    } catch (LogScan.Damaged e) {
      throw new KeyReadException(KeyReadException.Kind.DAMAGED, String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw KeyReadException.unavailable(String.valueOf(e.getMessage()));
    }
  }
}
