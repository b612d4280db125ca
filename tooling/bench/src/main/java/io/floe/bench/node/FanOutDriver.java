package io.floe.bench.node;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// Several consumer groups of one member each read the same topic at the same time, from its
/// beginning to its end. Fails when one of them misses a record or gets one twice. Runs in a JVM of
/// its own.
///
/// They begin together when all have their partitions: joining takes seconds by Kafka's settings.
public final class FanOutDriver {
  static final String RESULT = "FANNED_OUT ";
  private static final Duration POLL = Duration.ofMillis(500);
  private static final long SILENCE_NANOS = 30_000_000_000L;

  private final String bootstrap;
  private final String topic;
  private final CyclicBarrier haveAllPartitions;
  private volatile long beganNanos;

  private FanOutDriver(String bootstrap, String topic, int groups) {
    this.bootstrap = bootstrap;
    this.topic = topic;
    this.haveAllPartitions = new CyclicBarrier(groups, () -> beganNanos = System.nanoTime());
  }

  /// Arguments: bootstrap, topic, groups.
  public static void main(String[] arguments) throws InterruptedException, ExecutionException {
    int groups = Integer.parseInt(arguments[2]);
    FanOutDriver driver = new FanOutDriver(arguments[0], arguments[1], groups);
    long bytes = 0;
    // Daemons: when one group fails, the others wait for it.
    try (ExecutorService threads =
        Executors.newFixedThreadPool(
            groups, task -> Thread.ofPlatform().daemon().unstarted(task))) {
      List<Callable<Long>> readers = new ArrayList<>();
      for (int i = 0; i < groups; i++) {
        String group = driver.topic + "-" + i;
        readers.add(() -> driver.read(group));
      }
      List<Future<Long>> ended = readers.stream().map(threads::submit).toList();
      for (Future<Long> each : ended) {
        try {
          bytes += each.get();
        } catch (ExecutionException e) {
          e.printStackTrace();
          Runtime.getRuntime().halt(1);
        }
      }
    }
    System.out.println(RESULT + bytes + " " + (System.nanoTime() - driver.beganNanos));
  }

  /// Bytes of all values.
  private long read(String group) throws InterruptedException, BrokenBarrierException {
    try (KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(
            Map.of(
                ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG,
                bootstrap,
                ConsumerConfig.GROUP_ID_CONFIG,
                group,
                ConsumerConfig.AUTO_OFFSET_RESET_CONFIG,
                "earliest"),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer())) {
      consumer.subscribe(List.of(topic), new PausedAtFirst(consumer));
      while (consumer.assignment().isEmpty()) {
        consumer.poll(POLL);
      }
      Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
      haveAllPartitions.await();
      consumer.resume(consumer.assignment());
      return read(consumer, group, ends);
    }
  }

  private static long read(
      KafkaConsumer<byte[], byte[]> consumer, String group, Map<TopicPartition, Long> ends) {
    long left = ends.values().stream().mapToLong(Long::longValue).sum();
    long[] next = new long[ends.size()];
    long bytes = 0;
    long heardNanos = System.nanoTime();
    while (left > 0) {
      for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
        if (record.offset() != next[record.partition()]++) {
          throw new IllegalStateException(
              group + " was to get " + (next[record.partition()] - 1) + ", not " + record);
        }
        bytes += record.value().length;
        left--;
        heardNanos = System.nanoTime();
      }
      if (System.nanoTime() - heardNanos > SILENCE_NANOS) {
        throw new IllegalStateException(left + " records never came to " + group);
      }
    }
    return bytes;
  }

  private record PausedAtFirst(KafkaConsumer<byte[], byte[]> consumer)
      implements ConsumerRebalanceListener {
    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
      consumer.pause(partitions);
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}
  }
}
