package io.floe.bench.node;

import io.floe.adminclient.LoadGenerator;
import io.floe.adminclient.LoadResult;
import io.floe.adminclient.ProduceLoad;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/// What runs beside a quiet topic: 100 MB/s of bulk writes, and a reader of old records.
///
/// Thread-safety: none.
final class MixedLoad {
  private static final ProduceLoad BULK = ServerWorkload.BULK.load;
  private static final int PARTITIONS = ServerWorkload.BULK.partitions;
  private static final long RECORDS_PER_SECOND = 100_000;
  private static final int FETCH_BYTES = 1 << 20;

  /// At that rate it gives the reader three times what Floe's tail cache holds.
  private static final Duration FILLING = Duration.ofSeconds(4);

  /// The writes start this much earlier than the quiet topic, and end as much later.
  private static final Duration LEAD = Duration.ofMillis(500);

  /// Creates a topic.
  @FunctionalInterface
  interface Topics {
    LoadGenerator create(String name, int partitions) throws IOException, InterruptedException;
  }

  private record Writer(LoadGenerator generator, long recordsPerSecond) {}

  private final LoadGenerator old;
  private final List<Writer> writers;

  /// @param isSkewed whether one partition takes 90% of the writes
  MixedLoad(Topics topics, boolean isSkewed) throws IOException, InterruptedException {
    old = topics.create("old", PARTITIONS);
    var _ = old.produce(BULK.atRate(RECORDS_PER_SECOND), FILLING, _ -> {});
    writers =
        isSkewed
            ? List.of(
                new Writer(topics.create("hot", 1), RECORDS_PER_SECOND * 9 / 10),
                new Writer(topics.create("rest", PARTITIONS - 1), RECORDS_PER_SECOND / 10))
            : List.of(new Writer(topics.create("even", PARTITIONS), RECORDS_PER_SECOND));
  }

  /// Returns the result of `quiet`, which must take `duration`.
  LoadResult beside(Supplier<LoadResult> quiet, Duration duration) {
    Duration whole = duration.plus(LEAD.multipliedBy(2));
    AtomicBoolean isOver = new AtomicBoolean();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<CompletableFuture<?>> background = new ArrayList<>();
      for (Writer writer : writers) {
        ProduceLoad load = BULK.atRate(writer.recordsPerSecond);
        background.add(
            CompletableFuture.supplyAsync(
                () -> writer.generator.produce(load, whole, _ -> {}), threads));
      }
      background.add(CompletableFuture.runAsync(() -> readUntil(isOver, whole), threads));
      LoadResult result;
      try {
        result =
            CompletableFuture.supplyAsync(
                    quiet,
                    CompletableFuture.delayedExecutor(
                        LEAD.toMillis(), TimeUnit.MILLISECONDS, threads))
                .join();
      } finally {
        isOver.set(true);
      }
      background.forEach(CompletableFuture::join);
      return result;
    }
  }

  private void readUntil(AtomicBoolean isOver, Duration limit) {
    while (!isOver.get()) {
      var _ = old.consume(1, FETCH_BYTES, limit, _ -> {});
    }
  }
}
