package io.floe.gateway.kafka.fetch;

import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.gateway.kafka.session.FetchPart;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/// The reads of one fetch that wait for the object store. They run side by side, and the fetch
/// returns what is ready. A load that outlives the fetch leaves its block in the node's cache for
/// the next one.
///
/// Thread-safety: one thread at a time.
final class RemoteReads {
  /// Further partitions wait for a later fetch, so that one client cannot flush the cache.
  private static final int READS_MAX = 16;

  /// Kafka's `remote.fetch.max.wait.ms`.
  private static final long WAIT_MILLIS = 500;

  record Read(FetchPart part, PartitionLog log, CompletableFuture<LogRead> result) {}

  private final List<Read> reads = new ArrayList<>();

  boolean isEmpty() {
    return reads.isEmpty();
  }

  boolean isFull() {
    return reads.size() >= READS_MAX;
  }

  void add(Read read) {
    reads.add(read);
  }

  /// Completes when the first read has ended, or the fetch has waited enough. Never fails.
  CompletableFuture<Boolean> first() {
    return CompletableFuture.anyOf(
            reads.stream().map(Read::result).toArray(CompletableFuture<?>[]::new))
        .handle((_, _) -> true)
        .completeOnTimeout(false, WAIT_MILLIS, TimeUnit.MILLISECONDS);
  }

  /// Gives each result to `sink`; that of an unfinished read is an empty one.
  void drain(BiConsumer<Read, LogRead> sink) {
    while (!reads.isEmpty()) {
      Read read = reads.removeFirst();
      if (read.result().isDone()) {
        sink.accept(read, read.result().join());
      } else {
        var _ = read.result().thenAccept(LogRead::discard);
        sink.accept(read, new LogRead.AtEnd(read.part().offset()));
      }
    }
  }

  void discard() {
    reads.forEach(
        read -> {
          var _ = read.result().thenAccept(LogRead::discard);
        });
    reads.clear();
  }
}
