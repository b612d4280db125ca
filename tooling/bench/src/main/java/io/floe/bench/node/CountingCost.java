package io.floe.bench.node;

import io.floe.actors.metrics.TopicTraffic;
import io.floe.actors.metrics.TrafficMetrics;
import io.floe.api.log.AppendResult;
import io.floe.api.metrics.RequestMetrics;
import io.floe.model.TopicId;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.UUID;
import java.util.stream.IntStream;

/// Times what a node does to count one appended batch: two readings of the clock, the topic's
/// counters and the latency histogram, and its share of counting the request.
final class CountingCost {
  private static final int BATCHES = 2_000_000;

  /// They count for the same topic without a pause, which is the worst case for contention.
  private static final int THREADS = 2;

  private CountingCost() {}

  static double nanosPerBatch(int batchesPerRequest) {
    RequestMetrics requests = new RequestMetrics("kafka");
    TrafficMetrics metrics = new TrafficMetrics();
    TopicId id = new TopicId(UUID.randomUUID());
    metrics.created(id, "load");
    TopicTraffic topic = metrics.of(id);
    return IntStream.range(0, THREADS)
        .parallel()
        .mapToDouble(_ -> count(topic, requests, batchesPerRequest))
        .average()
        .orElseThrow();
  }

  private static double count(TopicTraffic topic, RequestMetrics requests, int batchesPerRequest) {
    AppendResult acked = new AppendResult.Acked(0, 0, false);
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long beganNanos = threads.getCurrentThreadCpuTime();
    for (int i = 0; i < BATCHES; i++) {
      long acceptedNanos = System.nanoTime();
      // A real append takes about a millisecond, which selects the histogram's bucket.
      topic.appendAnswered(acked, 170, 1, System.nanoTime() - acceptedNanos + 1_000_000);
      if (i % batchesPerRequest == 0) {
        requests.record("Produce", RequestMetrics.NO_ERROR, System.nanoTime() - 1_000_000);
      }
    }
    return (double) (threads.getCurrentThreadCpuTime() - beganNanos) / BATCHES;
  }
}
