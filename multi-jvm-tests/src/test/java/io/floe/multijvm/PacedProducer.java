package io.floe.multijvm;

import io.floe.multijvm.cluster.TestCluster;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Sends random records at a fixed rate, and measures from when each was due.
final class PacedProducer implements AutoCloseable {
  /// @param failed records that got an error
  record Result(double medianMillis, double p99Millis, double maxMillis, int failed, long bytes) {
    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "median %.1f ms, p99 %.1f ms, longest %.0f ms, %d failed",
          medianMillis,
          p99Millis,
          maxMillis,
          failed);
    }
  }

  private final List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
  private final String topic;
  private final byte[] value;

  /// The settings of some clients, which take turns.
  record Clients(int count, int recordBytes, Map<String, Object> settings) {
    Clients with(String key, Object value) {
      Map<String, Object> more = new HashMap<>(settings);
      more.put(key, value);
      return new Clients(count, recordBytes, more);
    }

    Clients inRack(String rack) {
      return with("client.id", "paced,floe.rack=" + rack);
    }
  }

  PacedProducer(TestCluster cluster, String topic, Clients clients) {
    Map<String, Object> settings = new HashMap<>(cluster.endpoint().settings());
    settings.putAll(clients.settings());
    while (producers.size() < clients.count()) {
      settings.computeIfPresent("client.id", (_, id) -> producers.size() + "-" + id);
      producers.add(
          new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer()));
    }
    this.topic = topic;
    value = new byte[clients.recordBytes()];
    new Random(1).nextBytes(value);
  }

  private ProducerRecord<byte[], byte[]> record(int number) {
    return new ProducerRecord<>(topic, ByteBuffer.allocate(4).putInt(number).array(), value);
  }

  Result run(long bytesPerSecond, int seconds) {
    long[] latencies = new long[(int) (bytesPerSecond * seconds / value.length)];
    AtomicInteger failed = new AtomicInteger();
    long began = System.nanoTime();
    for (int i = 0; i < latencies.length; i++) {
      int index = i;
      long due = began + TimeUnit.SECONDS.toNanos(seconds) * i / latencies.length;
      LockSupport.parkNanos(due - System.nanoTime());
      var _ =
          producers
              .get(i % producers.size())
              .send(
                  record(i),
                  (_, failure) -> {
                    latencies[index] = System.nanoTime() - due;
                    failed.addAndGet(failure == null ? 0 : 1);
                  });
    }
    producers.forEach(KafkaProducer::flush);
    Arrays.sort(latencies);
    return new Result(
        latencies[latencies.length / 2] / 1e6,
        latencies[(int) (latencies.length * 99L / 100)] / 1e6,
        latencies[latencies.length - 1] / 1e6,
        failed.get(),
        (long) latencies.length * value.length);
  }

  /// The acknowledged MiB a second, without pacing. Drops the records that are left.
  double highestRate(int seconds) {
    AtomicLong acked = new AtomicLong();
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    for (int i = 0; System.nanoTime() < end; i++) {
      var _ =
          producers
              .get(i % producers.size())
              .send(
                  record(i),
                  (_, failure) ->
                      acked.addAndGet(failure == null && System.nanoTime() < end ? 1 : 0));
    }
    producers.forEach(each -> each.close(Duration.ZERO));
    return (double) (acked.get() * value.length) / seconds / (1 << 20);
  }

  @Override
  public void close() {
    producers.forEach(KafkaProducer::close);
  }
}
