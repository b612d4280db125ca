package io.floe.gateway.lag;

import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.log.Log;
import io.floe.api.log.PartitionLog;
import io.floe.api.peer.Peers;
import io.floe.model.PartitionId;
import io.floe.model.metadata.PartitionRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Answers [Leaders] about the partitions that this node leads.
///
/// Starts and ends come from memory. Lookups read the disk on two threads, and those that do not
/// end within the request's budget are left out of the response.
///
/// Thread-safety: any thread.
public final class LogRangeServer implements AutoCloseable {
  private static final int READERS = 2;
  private static final int WAITING_LOOKUPS_MAX = 100_000;

  private final Log log;
  private final RecordTimestamps timestamps = new RecordTimestamps();
  private final Executor readers;
  private volatile boolean isClosed;

  private LogRangeServer(LogService node) {
    log = node.log();
    readers = node.jobs().pool("lag-reader", READERS, WAITING_LOOKUPS_MAX);
  }

  public static LogRangeServer start(LogService node) {
    LogRangeServer server = new LogRangeServer(node);
    new Peers(node.peers(), node.jobs().run("lag-call"))
        .serve(LogRangeCodec.CALL.handler(request -> server.new Answer(request).await()));
    return server;
  }

  /// The work on one request.
  private final class Answer {
    private final LogRangeCodec.Request request;
    private final long deadlineNanos;
    private final List<CompletableFuture<?>> lookups = new ArrayList<>();

    Answer(LogRangeCodec.Request request) {
      this.request = request;
      deadlineNanos = System.nanoTime() + request.budget().toNanos();
    }

    Map<PartitionId, LogRange> await() {
      Map<PartitionId, LogRange> ranges = new HashMap<>();
      for (PartitionLog partition : ledPartitions()) {
        // In this order, so that the start is not beyond the end.
        long start = partition.logStartOffset();
        long end = Math.max(start, partition.highWatermark());
        LogRange range = new LogRange(start, end, new ConcurrentHashMap<>());
        ranges.put(partition.id(), range);
        for (long key : request.keys().getOrDefault(partition.id(), Set.of())) {
          switch (request.lookup()) {
            case TIMESTAMP_AT_OFFSET -> findTimestamp(partition, range, key);
            case OFFSET_AT_TIMESTAMP -> findOffset(partition, range, key);
          }
        }
      }
      CompletableFuture.allOf(lookups.toArray(CompletableFuture[]::new))
          .exceptionally(_ -> null)
          .completeOnTimeout(null, deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)
          .join();
      // Late lookups must not change what is being encoded.
      ranges.replaceAll(
          (_, range) ->
              new LogRange(range.startOffset(), range.endOffset(), new HashMap<>(range.found())));
      return ranges;
    }

    private List<PartitionLog> ledPartitions() {
      List<PartitionLog> led = new ArrayList<>();
      for (PartitionId id : request.keys().keySet()) {
        PartitionLog partition = log.partition(Caller.NODE, id);
        if (partition != null) {
          led.add(partition);
        }
      }
      if (request.lookup() == Lookup.TIMESTAMP_AT_OFFSET) {
        return led;
      }
      List<CompletableFuture<Boolean>> confirmations =
          led.stream().map(each -> each.confirmLeadership().toCompletableFuture()).toList();
      List<PartitionLog> confirmed = new ArrayList<>();
      for (int i = 0; i < led.size(); i++) {
        if (confirmations.get(i).exceptionally(_ -> false).join()) {
          confirmed.add(led.get(i));
        }
      }
      return confirmed;
    }

    private void findTimestamp(PartitionLog partition, LogRange range, long key) {
      long offset = range.clamp(key);
      if (offset == range.endOffset()) {
        return;
      }
      PartitionRecord record = log.metadata().partition(partition.id());
      long generation = record == null ? 0 : record.compaction().generation();
      Long cached = timestamps.cached(partition, generation, offset, range.endOffset());
      if (cached != null) {
        range.found().put(key, cached);
      } else {
        read(range, key, () -> timestamps.read(partition, generation, offset, range.endOffset()));
      }
    }

    private void findOffset(PartitionLog partition, LogRange range, long timestamp) {
      read(
          range,
          timestamp,
          () ->
              partition
                  .firstAtOrAfter(timestamp)
                  .orTimeout(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)
                  .join()
                  .map(PartitionLog.RecordPosition::offset)
                  .orElse(range.endOffset()));
    }

    private void read(LogRange range, long key, Supplier<@Nullable Long> lookup) {
      Runnable read =
          () -> {
            Long result = !isClosed && System.nanoTime() - deadlineNanos < 0 ? lookup.get() : null;
            if (result != null) {
              range.found().put(key, result);
            }
          };
      try {
        lookups.add(CompletableFuture.runAsync(read, readers));
      } catch (RejectedExecutionException _) {
        // The response omits the key, as if its lookup were late.
      }
    }
  }

  /// Skips the lookups that have not begun.
  @Override
  public void close() {
    isClosed = true;
  }
}
