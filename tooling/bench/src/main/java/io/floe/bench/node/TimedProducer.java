package io.floe.bench.node;

import io.floe.bench.BenchException;
import io.floe.bench.OtherLoad;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/// Kafka's Java producer with its default settings. It keeps each partition's longest wait for an
/// acknowledgement. A wait counts from the time at which the record was due, so it includes any
/// time for which `send` blocked.
///
/// Thread-safety: one thread.
final class TimedProducer implements AutoCloseable {
  private static final int RECORD_BYTES = 1024;
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(5);

  private final String topic;
  private final KafkaProducer<byte[], byte[]> producer;
  private final byte[] value = new byte[RECORD_BYTES];
  private final AtomicLongArray longestNanos;
  private final AtomicLong sent = new AtomicLong();

  /// The numbers of the records without a result.
  private final ConcurrentSkipListSet<Long> open = new ConcurrentSkipListSet<>();

  private volatile @Nullable Exception failure;
  private volatile boolean isClosed;

  TimedProducer(String bootstrap, String topic, int partitions) {
    this.topic = topic;
    longestNanos = new AtomicLongArray(partitions);
    producer =
        new KafkaProducer<>(
            Map.of(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap),
            new ByteArraySerializer(),
            new ByteArraySerializer());
  }

  /// Sends records to the partitions in turn, until the producer is closed.
  void startLoad(int recordsPerSecond) {
    Thread.ofPlatform().daemon().name("load").start(() -> load(recordsPerSecond));
  }

  private void load(int recordsPerSecond) {
    long beganNanos = System.nanoTime();
    try {
      for (long i = 0; !isClosed; i++) {
        long dueNanos = beganNanos + i * OtherLoad.intervalNanos(recordsPerSecond);
        LockSupport.parkNanos(dueNanos - System.nanoTime());
        send((int) (i % longestNanos.length()), dueNanos);
      }
    } catch (RuntimeException e) {
      failure = e;
    }
  }

  /// Sends one record to each partition, whose wait counts from `sinceNanos`.
  void sendToEach(Collection<Integer> partitions, long sinceNanos) {
    partitions.forEach(partition -> send(partition, sinceNanos));
  }

  private void send(int partition, long dueNanos) {
    long number = sent.getAndIncrement();
    open.add(number);
    var _ =
        producer.send(
            new ProducerRecord<>(topic, partition, null, value),
            (_, error) -> {
              if (error != null) {
                failure = error;
              }
              longestNanos.accumulateAndGet(partition, System.nanoTime() - dueNanos, Math::max);
              open.remove(number);
            });
  }

  /// Waits until every record that was sent before this call is acknowledged.
  ///
  /// @throws BenchException if any record has failed, or the limit has passed
  void awaitAcknowledged(Duration limit) throws InterruptedException {
    long end = sent.get();
    long deadlineNanos = System.nanoTime() + limit.toNanos();
    while (open.lower(end) != null && failure == null) {
      if (System.nanoTime() - deadlineNanos > 0) {
        throw new BenchException("records were not acknowledged in " + limit.toSeconds() + " s");
      }
      Thread.sleep(10);
    }
    Exception failed = failure;
    if (failed != null) {
      throw new BenchException("the producer failed: " + failed, failed);
    }
  }

  /// The longest wait in these partitions since the previous call for them.
  double takeLongestSeconds(Collection<Integer> partitions) {
    long longest = 0;
    for (int partition : partitions) {
      longest = Math.max(longest, longestNanos.getAndSet(partition, 0));
    }
    return longest / 1e9;
  }

  @Override
  public void close() {
    isClosed = true;
    producer.close(CLOSE_LIMIT);
  }
}
