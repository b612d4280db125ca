package io.floe.bench.node;

import io.floe.bench.OtherLoad;
import io.floe.bench.report.Ratio.Direction;
import io.floe.bench.report.RoundLog;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/// Produce latency while the node converts another topic's backlog, and for as long without that. A
/// latency counts from when its record was due.
final class BackfillLatency {
  private static final String WORKLOAD = "produce at 1,000 records/s";
  private static final String WITH = "during a backfill";
  private static final String WITHOUT = "without a backfill";
  private static final String P99 = "p99 ms";
  private static final long INTERVAL_NANOS = OtherLoad.intervalNanos(1_000);
  private static final int POLL_MILLIS = 200;

  /// For the deletion of a table's files, which must not slow the next baseline.
  private static final Duration SETTLE = Duration.ofMillis(500);

  private final Recorder latencies = new Recorder(3);
  private final TableTopic backlog;
  private final TableTopic live;
  private final int rows;
  private volatile boolean isStopped;
  private long backfillNanos;

  private BackfillLatency(TableTopic backlog, TableTopic live, int rows) {
    this.backlog = backlog;
    this.live = live;
    this.rows = rows;
  }

  static void measure(TableRun run, FloeServer node) throws IOException, InterruptedException {
    try (TableTopic backlog = new TableTopic(node, "backlog", Map.of());
        TableTopic live = new TableTopic(node, "live", Map.of("linger.ms", 0))) {
      new BackfillLatency(backlog, live, run.size(400_000)).compare(run);
      backlog.delete();
    }
  }

  private void compare(TableRun run) throws IOException, InterruptedException {
    backlog.write(rows);
    live.write(1);
    Thread sender = Thread.ofPlatform().daemon().name("sender").start(this::sendAtFixedRate);
    try {
      run.interleave(WORKLOAD, 2, List.of(this::during, this::without));
    } finally {
      isStopped = true;
      sender.join();
    }
    run.compare(WORKLOAD, P99, WITH, WITHOUT, Direction.AT_MOST, 1.3);
  }

  private void during(RoundLog results) throws IOException, InterruptedException {
    backlog.set(Map.of("floe.table", "append"));
    backlog.flush();
    long began = System.nanoTime();
    latencies.reset();
    TableTopic.await("the backfill", POLL_MILLIS, () -> backlog.hasRows(rows));
    backfillNanos = System.nanoTime() - began;
    add(results, WITH);
    results.add(WORKLOAD, WITH, "seconds", backfillNanos / 1e9);
    backlog.dropTable();
    Thread.sleep(SETTLE);
  }

  /// Polls as [#during] does.
  private void without(RoundLog results) throws IOException, InterruptedException {
    long end = System.nanoTime() + backfillNanos;
    latencies.reset();
    TableTopic.await(
        "the baseline", POLL_MILLIS, () -> !backlog.hasRows(rows) && System.nanoTime() - end > 0);
    add(results, WITHOUT);
  }

  private void add(RoundLog results, String contender) {
    live.awaitAcknowledged();
    Histogram nanos = latencies.getIntervalHistogram();
    results.add(WORKLOAD, contender, "p50 ms", nanos.getValueAtPercentile(50) / 1e6);
    results.add(WORKLOAD, contender, P99, nanos.getValueAtPercentile(99) / 1e6);
  }

  private void sendAtFixedRate() {
    for (long next = System.nanoTime(); !isStopped; next += INTERVAL_NANOS) {
      long dueNanos = next;
      byte[] value = live.nextValue();
      while (dueNanos - System.nanoTime() > 0) {
        LockSupport.parkNanos(dueNanos - System.nanoTime());
      }
      live.send(null, value, () -> latencies.recordValue(System.nanoTime() - dueNanos));
    }
  }
}
