package io.floe.multijvm.workload;

import io.floe.multijvm.check.Finding;
import io.floe.multijvm.check.LogCheck;
import io.floe.multijvm.cluster.Endpoint;
import io.floe.multijvm.history.History;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Kafka's own idempotent producer, which sends to some partitions in turn and never gives up.
///
/// Thread-safety: one thread starts and ends it; the numbers from any thread.
final class LogProducer {
  private static final int IN_FLIGHT_MAX = 100;

  /// Half of what a producer keeps in memory by default.
  private static final int IN_FLIGHT_BYTES_MAX = 16 << 20;

  private static final int KEYS = 16;

  private final String process;
  private final History history;
  private final List<TopicPartition> partitions;
  private final long pauseMillis;
  private final int fillerBytesMax;
  private final int inFlightMax;
  private final Random random;
  private final KafkaProducer<byte[], byte[]> producer;
  private final Thread thread;
  private final Map<TopicPartition, AtomicInteger> inFlight = new HashMap<>();
  private final Map<TopicPartition, Long> numbers = new HashMap<>();
  private final Map<TopicPartition, Long> lastAcknowledgedNanos = new ConcurrentHashMap<>();
  private final AtomicLong acknowledged = new AtomicLong();
  private final Semaphore rounds = new Semaphore(0);
  private final List<Finding> findings = new ArrayList<>();
  private volatile boolean isStopped;

  LogProducer(
      String process,
      Endpoint bootstrap,
      History history,
      List<TopicPartition> partitions,
      long pauseMillis,
      int fillerBytesMax,
      long seed) {
    this.fillerBytesMax = fillerBytesMax;
    this.inFlightMax =
        Math.clamp(
            (long) IN_FLIGHT_BYTES_MAX / partitions.size() / fillerBytesMax, 1, IN_FLIGHT_MAX);
    this.process = process;
    this.history = history;
    this.partitions = List.copyOf(partitions);
    this.pauseMillis = pauseMillis;
    random = new Random(seed);
    Map<String, Object> settings = bootstrap.settingsForFaults();
    settings.put(ProducerConfig.CLIENT_ID_CONFIG, bootstrap.producerId(process));
    settings.put(ProducerConfig.ACKS_CONFIG, "all");
    settings.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, true);
    settings.put(ProducerConfig.LINGER_MS_CONFIG, 0);
    // What is given up leaves a gap that the producer has to explain to the broker: not this test.
    settings.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, 900_000);
    settings.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, 900_000);
    settings.put(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, 4_000);
    settings.put(ProducerConfig.METADATA_MAX_AGE_CONFIG, 5_000);
    settings.put(ProducerConfig.RECONNECT_BACKOFF_MS_CONFIG, 20);
    settings.put(ProducerConfig.RETRY_BACKOFF_MS_CONFIG, 20);
    settings.put(ProducerConfig.RETRY_BACKOFF_MAX_MS_CONFIG, 100);
    producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    partitions.forEach(partition -> inFlight.put(partition, new AtomicInteger()));
    thread = Thread.ofPlatform().daemon().name(process).unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  private void run() {
    try {
      while (!isStopped) {
        for (TopicPartition partition : partitions) {
          // A partition that is away must not use up the memory for the others.
          if (count(partition).get() < inFlightMax) {
            send(partition);
          }
        }
        var _ = rounds.tryAcquire(random.nextLong(2 * pauseMillis + 1), TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException | InterruptException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private AtomicInteger count(TopicPartition partition) {
    return Objects.requireNonNull(inFlight.get(partition));
  }

  private void send(TopicPartition partition) {
    long number = numbers.merge(partition, 1L, Long::sum) - 1;
    String record = process + "." + number;
    byte[] head = (record + " ").getBytes(StandardCharsets.US_ASCII);
    byte[] value = Arrays.copyOf(head, head.length + random.nextInt(fillerBytesMax));
    long sentNanos = System.nanoTime();
    long operation = history.invoke(process, 0, LogCheck.SEND, partition.toString(), record);
    count(partition).incrementAndGet();
    var _ =
        producer.send(
            new ProducerRecord<>(partition.topic(), partition.partition(), key(record), value),
            (place, failure) -> {
              if (failure == null) {
                history.ok(operation, Long.toString(place.offset()));
                acknowledged.incrementAndGet();
                lastAcknowledgedNanos.merge(partition, sentNanos, Math::max);
              } else {
                history.info(operation, failure.toString());
                found(partition, record + ": " + failure);
              }
              count(partition).decrementAndGet();
            });
  }

  /// Key of the record of that name: one of a few, so that each comes again and again.
  static byte[] key(String record) {
    return ("key-" + Math.floorMod(record.hashCode(), KEYS)).getBytes(StandardCharsets.US_ASCII);
  }

  private void found(TopicPartition partition, String details) {
    // Those that are given up at the end have no outcome; they are told of as a whole.
    if (isStopped) {
      return;
    }
    synchronized (findings) {
      if (findings.size() < 5) {
        findings.add(new Finding("producer failed", partition.toString(), details));
      }
    }
  }

  /// Ends the pause between two rounds; a round that is under way is followed by another at once.
  void sendNow() {
    rounds.release();
  }

  long acknowledged() {
    return acknowledged.get();
  }

  /// Whether a record of a partition was acknowledged that was sent after a moment.
  boolean isAcknowledgedSince(TopicPartition partition, long nanos) {
    Long last = lastAcknowledgedNanos.get(partition);
    return last != null && last - nanos > 0;
  }

  /// Sends nothing more.
  void stop() throws InterruptedException {
    isStopped = true;
    thread.join();
  }

  /// Waits for all outcomes, and forgets those that do not come.
  List<Finding> close(Duration limit) throws InterruptedException {
    long end = System.nanoTime() + limit.toNanos();
    while (waiting() > 0 && System.nanoTime() < end) {
      Thread.sleep(20);
    }
    synchronized (findings) {
      for (TopicPartition partition : partitions) {
        int left = count(partition).get();
        if (left > 0) {
          findings.add(
              new Finding(
                  "never answered",
                  partition.toString(),
                  left + " records of " + process + " after " + limit.toSeconds() + " s"));
        }
      }
    }
    producer.close(Duration.ZERO);
    synchronized (findings) {
      return List.copyOf(findings);
    }
  }

  private int waiting() {
    return inFlight.values().stream().mapToInt(AtomicInteger::get).sum();
  }
}
