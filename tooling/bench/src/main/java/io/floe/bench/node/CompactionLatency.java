package io.floe.bench.node;

import io.floe.adminclient.ClusterConnection;
import io.floe.api.admin.PartitionCompaction;
import io.floe.api.admin.PartitionCompaction.RequestState;
import io.floe.api.admin.PartitionCompaction.State;
import io.floe.bench.BenchContext;
import io.floe.bench.BenchException;
import io.floe.bench.OtherLoad;
import io.floe.bench.report.Ratio;
import io.floe.bench.report.RoundLog;
import io.floe.model.SegmentId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/// Produce latency on one node while a pass rewrites the partition, and for as long without a pass.
/// The producer updates keys at a fixed rate. A latency counts from when its record was due, so a
/// stall cannot hide itself by holding back later records.
final class CompactionLatency {
  private static final String WORKLOAD = "produce at 1,000 records/s";
  private static final String WITH = "during a pass";
  private static final String WITHOUT = "without a pass";
  private static final String P99 = "p99 ms";
  private static final double TARGET = 1.5;

  private static final String TOPIC = "table";
  private static final int KEYS = 400_000;
  private static final int VALUE_BYTES = 256;
  private static final long INTERVAL_NANOS = OtherLoad.intervalNanos(1_000);
  private static final int WARM_UP_ROUNDS = 2;
  private static final Duration POLL = Duration.ofMillis(50);
  private static final Duration PASS_LIMIT = Duration.ofMinutes(5);

  /// For the deletion of a pass's inputs, which must not slow the next baseline.
  private static final Duration SETTLE = Duration.ofMillis(500);

  private final BenchContext context;
  private final ClusterConnection connection;
  private final KafkaProducer<byte[], byte[]> producer;
  private final int keys;
  private final Recorder latencies = new Recorder(3);
  private final SplittableRandom random = new SplittableRandom(42);
  private volatile boolean isStopped;
  private volatile @Nullable Exception failure;
  private long passNanos;

  private CompactionLatency(
      BenchContext context, ClusterConnection connection, KafkaProducer<byte[], byte[]> producer) {
    this.context = context;
    this.connection = connection;
    this.producer = producer;
    keys = context.options().isQuick() ? KEYS / 10 : KEYS;
  }

  static String describe() {
    return "one node with the default throttle; %,d keys with values of %d bytes; acks=all"
        .formatted(KEYS, VALUE_BYTES);
  }

  /// Adds the rounds to the log, and returns the ratio of the two p99 latencies.
  static Ratio measure(BenchContext context, RoundLog log)
      throws IOException, InterruptedException {
    context.progress().step("starting Floe");
    try (FloeServer floe =
            FloeServer.start(
                context.home(),
                context.scratch().directory("latency"),
                context.options().nodeFlags(FloeServer.FLAGS),
                1,
                List.of("--set", "floe.compaction.delete-delay=0s"));
        ClusterConnection connection = ClusterConnection.connect(floe.bootstrap());
        var producer =
            new KafkaProducer<>(
                Map.of(
                    ProducerConfig.BOOTSTRAP_SERVERS_CONFIG,
                    floe.bootstrap(),
                    ProducerConfig.LINGER_MS_CONFIG,
                    0),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
      new CompactionLatency(context, connection, producer).run(log);
    }
    return Ratio.of(
        log.get(WORKLOAD, WITH, P99),
        log.get(WORKLOAD, WITHOUT, P99),
        Ratio.Direction.AT_MOST,
        TARGET);
  }

  private void run(RoundLog log) throws IOException, InterruptedException {
    // With this ratio, only a request starts a pass.
    var _ =
        connection
            .topics()
            .create(
                TOPIC, 1, 1, Map.of("cleanup.policy", "compact", "min.cleanable.dirty.ratio", "1"));
    for (int key = 0; key < keys; key++) {
      send(key, System.nanoTime());
    }
    // The first pass needs something to drop too.
    send(0, System.nanoTime());
    producer.flush();
    Thread sender = Thread.ofPlatform().daemon().name("sender").start(this::sendAtFixedRate);
    try {
      for (int i = context.options().isQuick() ? 1 : WARM_UP_ROUNDS; i > 0; i--) {
        context.progress().step("latency: warm-up");
        var _ = duringPass();
      }
      for (int round = 0; round < context.options().rounds(); round++) {
        context.progress().step("latency: round " + (round + 1));
        List<String> order = round % 2 == 0 ? List.of(WITHOUT, WITH) : List.of(WITH, WITHOUT);
        context
            .quietRounds()
            .run(
                log,
                WORKLOAD,
                () -> {
                  OtherLoad others = OtherLoad.begin();
                  for (String name : order) {
                    add(log, name, name.equals(WITH) ? duringPass() : withoutPass());
                  }
                  log.add(WORKLOAD, WITH, "seconds", passNanos / 1e9);
                  return others.percentSinceBegin();
                });
      }
    } finally {
      isStopped = true;
      sender.join();
    }
  }

  private void add(RoundLog log, String name, Histogram nanos) {
    Exception failed = failure;
    if (failed != null) {
      throw new BenchException("a record was not acknowledged: " + failed, failed);
    }
    if (nanos.getTotalCount() == 0) {
      throw new BenchException("no record was acknowledged " + name);
    }
    log.add(WORKLOAD, name, "p50 ms", nanos.getValueAtPercentile(50) / 1e6);
    log.add(WORKLOAD, name, P99, nanos.getValueAtPercentile(99) / 1e6);
  }

  /// Counts only between two polls that both found the pass running.
  private Histogram duringPass() throws InterruptedException {
    SegmentId input = firstSegment();
    long request = PartitionCompaction.Request.newId();
    long deadline = System.nanoTime() + PASS_LIMIT.toNanos();
    connection.compaction().start(TOPIC, Set.of(), request);
    Histogram counted = new Histogram(3);
    passNanos = 0;
    PartitionCompaction status = status();
    while (status.stateOf(request) == RequestState.PENDING && System.nanoTime() - deadline < 0) {
      boolean wasRunning = isRunning(status);
      long fromNanos = System.nanoTime();
      Thread.sleep(POLL);
      status = status();
      Histogram interval = latencies.getIntervalHistogram();
      if (wasRunning && isRunning(status)) {
        counted.add(interval);
        passNanos += System.nanoTime() - fromNanos;
      }
    }
    if (status.stateOf(request) != RequestState.ENDED
        || status.cleanBytes() < (long) keys * VALUE_BYTES
        || connection.segments().list(TOPIC).segments().stream()
            .anyMatch(segment -> segment.id().equals(input))) {
      throw new BenchException("the pass did not rewrite the partition: " + status);
    }
    Thread.sleep(SETTLE);
    return counted;
  }

  /// Polls as [#duringPass] does, for as long as the last pass took.
  private Histogram withoutPass() throws InterruptedException {
    latencies.reset();
    for (long end = System.nanoTime() + passNanos; System.nanoTime() - end < 0; ) {
      Thread.sleep(POLL);
      PartitionCompaction status = status();
      if (status.state() != State.IDLE) {
        throw new BenchException("compaction is not idle during the baseline: " + status);
      }
    }
    return latencies.getIntervalHistogram();
  }

  private static boolean isRunning(PartitionCompaction status) {
    return status.state() == State.SCANNING || status.state() == State.REWRITING;
  }

  private PartitionCompaction status() {
    return connection.compaction().report(TOPIC).partitions().getFirst();
  }

  private SegmentId firstSegment() {
    return connection.segments().list(TOPIC).segments().getFirst().id();
  }

  private void sendAtFixedRate() {
    for (long dueNanos = System.nanoTime(); !isStopped; dueNanos += INTERVAL_NANOS) {
      while (dueNanos - System.nanoTime() > 0) {
        LockSupport.parkNanos(dueNanos - System.nanoTime());
      }
      send(random.nextInt(keys), dueNanos);
    }
  }

  private void send(int key, long dueNanos) {
    byte[] value = new byte[VALUE_BYTES];
    random.nextBytes(value);
    var _ =
        producer.send(
            new ProducerRecord<>(
                TOPIC, 0, ByteBuffer.allocate(Integer.BYTES).putInt(key).array(), value),
            (_, problem) -> {
              if (problem == null) {
                latencies.recordValue(System.nanoTime() - dueNanos);
              } else {
                failure = problem;
              }
            });
  }
}
