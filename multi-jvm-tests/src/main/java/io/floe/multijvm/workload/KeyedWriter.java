package io.floe.multijvm.workload;

import io.floe.multijvm.check.Finding;
import io.floe.multijvm.cluster.Endpoint;
import io.floe.multijvm.history.History;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/// A thread that sets and deletes keys, a few at a time, with or without transactions.
///
/// All writers draw from one small window of keys that moves on. A key therefore gets several
/// records from different producers and is then left alone, so that no later write hides a loss.
///
/// Thread-safety: one thread starts and ends it.
final class KeyedWriter {
  private static final int WINDOW_KEYS = 24;
  private static final int WRITES_PER_KEY = 6;
  private static final int VALUE_BYTES_MAX = 400;

  private final String name;
  private final boolean isTransactional;
  private final Map<String, Object> settings = new HashMap<>();
  private final Shared shared;
  private final Random random;
  private final Thread thread;
  private final AtomicLong acknowledged = new AtomicLong();
  private final AtomicLong aborted = new AtomicLong();
  private final List<Finding> findings = new CopyOnWriteArrayList<>();
  private volatile boolean isStopped;
  private long roundBeganNanos;

  /// @param writes counts those of all writers, and so moves the window
  record Shared(
      Endpoint bootstrap,
      History history,
      List<TopicPartition> partitions,
      long pauseMillis,
      AtomicLong writes) {}

  /// Starts to write.
  KeyedWriter(String codec, boolean isTransactional, Shared shared, long seed) {
    this.name = (isTransactional ? "transactional-" : "idempotent-") + codec;
    this.isTransactional = isTransactional;
    this.shared = shared;
    random = new Random(seed);
    settings.put(ProducerConfig.COMPRESSION_TYPE_CONFIG, codec);
    if (isTransactional) {
      settings.put(ProducerConfig.TRANSACTIONAL_ID_CONFIG, name);
      settings.put(
          ProducerConfig.TRANSACTION_TIMEOUT_CONFIG,
          (int) TransactionWorkload.timeout(shared.bootstrap()).toMillis());
    }
    thread = Thread.ofPlatform().daemon().name(name).start(this::run);
  }

  /// Acknowledged writes, without those of aborted transactions.
  long acknowledged() {
    return acknowledged.get();
  }

  long aborted() {
    return aborted.get();
  }

  /// Makes it end without an open transaction.
  void stop() {
    isStopped = true;
  }

  List<Finding> awaitEnd(Duration limit) throws InterruptedException {
    if (!thread.join(limit)) {
      thread.interrupt();
      findings.add(new Finding("stuck", name, "cannot write " + limit + " after the faults"));
    }
    return List.copyOf(findings);
  }

  private void run() {
    try {
      for (int instance = 0; !runOneProducer(name + "." + instance); instance++) {
        Thread.sleep(shared.pauseMillis());
      }
    } catch (InterruptedException | RuntimeException e) {
      findings.add(new Finding("client failed", name, e.toString()));
    }
  }

  /// Returns whether the writer is done.
  private boolean runOneProducer(String process) throws InterruptedException {
    roundBeganNanos = System.nanoTime();
    try (var producer =
        new KeyedProducer(process, shared.bootstrap(), shared.history(), settings)) {
      if (isTransactional) {
        producer.initTransactions();
      }
      while (!isStopped) {
        round(producer);
        Thread.sleep(random.nextLong(2 * shared.pauseMillis() + 1));
      }
      return true;
    } catch (KafkaException | ExecutionException | IllegalStateException e) {
      if (!isTransactional || Teller.isUnexpected(e, roundBeganNanos, shared.bootstrap())) {
        findings.add(new Finding("fatal error", process, e.toString()));
      }
      return false;
    }
  }

  private void round(KeyedProducer producer) throws ExecutionException, InterruptedException {
    roundBeganNanos = System.nanoTime();
    if (isTransactional) {
      producer.begin();
    }
    List<Future<?>> acks = new ArrayList<>();
    for (int i = random.nextInt(5); i >= 0; i--) {
      acks.add(send(producer));
    }
    for (Future<?> ack : acks) {
      ack.get();
    }
    if (isTransactional) {
      // Open for a while, so that segments roll and passes start inside transactions.
      Thread.sleep(random.nextLong(shared.pauseMillis() + 1));
      if (random.nextInt(3) == 0) {
        producer.abort();
        aborted.incrementAndGet();
        return;
      }
      producer.commit();
    }
    acknowledged.addAndGet(acks.size());
  }

  private Future<?> send(KeyedProducer producer) {
    long oldest = shared.writes().getAndIncrement() / WRITES_PER_KEY;
    // Now and then a key from before the window, whose record is in a rewritten segment.
    long key =
        random.nextInt(50) == 0
            ? random.nextLong(oldest + 1)
            : oldest + random.nextInt(WINDOW_KEYS);
    byte[] value = new byte[random.nextInt(VALUE_BYTES_MAX)];
    random.nextBytes(value);
    return producer.send(
        shared.partitions().get((int) (key % shared.partitions().size())),
        "k" + key,
        random.nextInt(4) == 0 ? null : value);
  }
}
