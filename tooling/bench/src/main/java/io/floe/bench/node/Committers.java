package io.floe.bench.node;

import io.floe.bench.BenchException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// Consumers of one server that commit an offset each, again and again, each in a group of its own,
/// and wait for the answer. They stay connected between their turns.
///
/// Thread-safety: none.
final class Committers implements AutoCloseable {
  private final TopicPartition partition;
  private final List<Committer> all = new ArrayList<>();

  Committers(Server server, String topic, int count) {
    partition = new TopicPartition(topic, 0);
    for (int i = 0; i < count; i++) {
      all.add(new Committer(server, topic + "-" + i));
    }
  }

  /// One turn of the first `count` consumers.
  ///
  /// @return nanoseconds of each commit that ended within `counted`, which follows `lead`
  Histogram commit(int count, Duration lead, Duration counted) throws InterruptedException {
    long fromNanos = System.nanoTime() + lead.toNanos();
    List<Callable<Histogram>> turns = new ArrayList<>();
    for (Committer committer : all.subList(0, count)) {
      turns.add(() -> committer.commit(fromNanos, fromNanos + counted.toNanos()));
    }
    Histogram latencies = new Histogram(3);
    try (ExecutorService threads = Executors.newFixedThreadPool(count)) {
      for (Future<Histogram> turn : threads.invokeAll(turns)) {
        latencies.add(turn.get());
      }
    } catch (ExecutionException e) {
      throw new BenchException("commits failed: " + e.getCause(), e);
    }
    return latencies;
  }

  /// Fails unless the server has the last offset of each group.
  void verify() {
    for (Committer committer : all) {
      OffsetAndMetadata found = committer.consumer.committed(Set.of(partition)).get(partition);
      if (found == null || found.offset() != committer.offset) {
        throw new BenchException("offset " + committer.offset + " was committed, not " + found);
      }
    }
  }

  @Override
  public void close() {
    all.forEach(committer -> committer.consumer.close());
  }

  private final class Committer {
    private final KafkaConsumer<byte[], byte[]> consumer;
    private long offset;

    Committer(Server server, String group) {
      consumer =
          new KafkaConsumer<>(
              Map.of(
                  ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG,
                  server.bootstrap(),
                  ConsumerConfig.GROUP_ID_CONFIG,
                  group,
                  ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG,
                  false),
              new ByteArrayDeserializer(),
              new ByteArrayDeserializer());
      consumer.assign(List.of(partition));
    }

    Histogram commit(long fromNanos, long untilNanos) {
      Histogram latencies = new Histogram(3);
      long beforeNanos = System.nanoTime();
      while (true) {
        consumer.commitSync(Map.of(partition, new OffsetAndMetadata(++offset)));
        long afterNanos = System.nanoTime();
        if (afterNanos - untilNanos > 0) {
          return latencies;
        }
        if (afterNanos - fromNanos > 0) {
          latencies.recordValue(afterNanos - beforeNanos);
        }
        beforeNanos = afterNanos;
      }
    }
  }
}
