package io.floe.bench.node;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerConfig;

/// What the workers of one share group do in `floe bench queues`, and their settings.
///
/// @param work how long a worker sleeps for each record
/// @param hasFailingKey whether workers release the records of one key
record QueueLoad(
    int workers,
    Duration work,
    boolean hasFailingKey,
    Map<String, String> clientSettings,
    Map<String, String> groupConfigs) {

  /// How long a released record is delayed.
  static final Duration DELAY = Duration.ofMinutes(1);

  /// So that the batches of 64 workers fit into a partition's 2,000 locks.
  static final int SLOW_BATCH_RECORDS = 20;

  private static final Map<String, String> EXPLICIT =
      Map.of(ConsumerConfig.SHARE_ACKNOWLEDGEMENT_MODE_CONFIG, "explicit");

  private static final Map<String, String> KEY_ORDER =
      Map.of(
          "floe.share.order",
          "key",
          "floe.share.retry.backoff.ms",
          Long.toString(DELAY.toMillis()));

  static final QueueLoad PLAIN = new QueueLoad(8, Duration.ZERO, false, EXPLICIT, Map.of());
  static final QueueLoad ORDERED = new QueueLoad(8, Duration.ZERO, false, EXPLICIT, KEY_ORDER);
  static final QueueLoad FAILING = new QueueLoad(8, Duration.ZERO, true, EXPLICIT, KEY_ORDER);

  static final QueueLoad SLOW =
      new QueueLoad(
          64,
          Duration.ofMillis(10),
          false,
          Map.of(
              ConsumerConfig.SHARE_ACKNOWLEDGEMENT_MODE_CONFIG,
              "explicit",
              ConsumerConfig.SHARE_ACQUIRE_MODE_CONFIG,
              "record_limit",
              ConsumerConfig.MAX_POLL_RECORDS_CONFIG,
              Integer.toString(SLOW_BATCH_RECORDS)),
          Map.of());

  /// The name of the workload in the report.
  String title() {
    return workers + " workers" + (work.isZero() ? "" : " at " + work.toMillis() + " ms a record");
  }

  /// How long a worker is busy with the records of one poll.
  Duration batchTime() {
    return work.multipliedBy(SLOW_BATCH_RECORDS);
  }

  /// Records a second, if workers never waited for the broker.
  double idealRate() {
    return workers * 1e9 / work.toNanos();
  }

  String describe() {
    return "client %s, group %s"
        .formatted(new TreeMap<>(clientSettings), new TreeMap<>(groupConfigs));
  }
}
