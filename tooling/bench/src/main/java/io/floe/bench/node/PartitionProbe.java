package io.floe.bench.node;

import io.floe.bench.BenchException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// A steady load on all partitions of a topic by one idempotent producer.
///
/// Thread-safety: one thread.
final class PartitionProbe implements AutoCloseable {
  private static final int RECORD_BYTES = 1024;
  private static final long PAUSE_MILLIS = 5;

  /// Of each partition: one that is away must not use up the producer's memory.
  private static final int IN_FLIGHT_MAX = 50;

  private static final long CLOSE_SECONDS = 5;

  private final String topic;
  private final List<Semaphore> room = new ArrayList<>();
  private final KafkaProducer<byte[], byte[]> producer;
  private final AtomicLong acknowledged = new AtomicLong();
  private final byte[] value = new byte[RECORD_BYTES];
  private final Thread load;
  private volatile boolean isStopped;

  PartitionProbe(String bootstrap, String topic, int partitions) {
    this.topic = topic;
    for (int i = 0; i < partitions; i++) {
      room.add(new Semaphore(IN_FLIGHT_MAX));
    }
    producer =
        new KafkaProducer<>(
            Map.of(
                ProducerConfig.BOOTSTRAP_SERVERS_CONFIG,
                bootstrap,
                ProducerConfig.ACKS_CONFIG,
                "all",
                // The time of the servers is measured: a client that sleeps would add its own.
                ProducerConfig.RETRY_BACKOFF_MS_CONFIG,
                20,
                ProducerConfig.RETRY_BACKOFF_MAX_MS_CONFIG,
                100,
                ProducerConfig.RECONNECT_BACKOFF_MS_CONFIG,
                20,
                ProducerConfig.RECONNECT_BACKOFF_MAX_MS_CONFIG,
                100),
            new ByteArraySerializer(),
            new ByteArraySerializer());
    load = Thread.ofPlatform().daemon().name("load").start(this::run);
  }

  private void run() {
    try {
      while (!isStopped) {
        for (int partition = 0; partition < room.size(); partition++) {
          Semaphore permits = room.get(partition);
          if (permits.tryAcquire()) {
            send(partition, permits);
          }
        }
        Thread.sleep(PAUSE_MILLIS);
      }
    } catch (InterruptedException | InterruptException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private void send(int partition, Semaphore permits) {
    var _ =
        producer.send(
            new ProducerRecord<>(topic, partition, null, value),
            (place, failure) -> {
              if (failure == null) {
                acknowledged.incrementAndGet();
              }
              permits.release();
            });
  }

  /// Waits until so many more records were acknowledged.
  void awaitAcknowledged(long more, Duration limit) throws InterruptedException {
    long wanted = acknowledged.get() + more;
    long end = System.nanoTime() + limit.toNanos();
    while (acknowledged.get() < wanted) {
      if (System.nanoTime() > end) {
        throw new BenchException("no " + more + " acknowledgements in " + limit.toSeconds() + " s");
      }
      Thread.sleep(10);
    }
  }

  @Override
  public void close() {
    isStopped = true;
    load.interrupt();
    producer.close(Duration.ofSeconds(CLOSE_SECONDS));
  }
}
