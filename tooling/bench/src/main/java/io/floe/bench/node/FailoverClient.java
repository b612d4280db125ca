package io.floe.bench.node;

import io.floe.bench.BenchException;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/// A running Kafka client that makes steady progress in every partition of a topic. It keeps the
/// longest pause in any partition.
///
/// Thread-safety: one thread, beside the client's own.
final class FailoverClient implements AutoCloseable {
  static final String TRANSACTIONAL = "Java transactional producer";

  private static final Duration STEP = Duration.ofMillis(100);

  private final String name;
  private final AtomicLongArray progressNanos;
  private final AtomicLongArray longestNanos;
  private final Thread thread;
  private @Nullable Process process;
  private volatile @Nullable Exception failure;
  private volatile boolean isClosed;

  @FunctionalInterface
  private interface Work {
    void run(FailoverClient client) throws IOException, InterruptedException;
  }

  private FailoverClient(String name, FailoverTopic topic, Work work) {
    this.name = name;
    progressNanos = new AtomicLongArray(topic.partitions());
    longestNanos = new AtomicLongArray(topic.partitions());
    long nowNanos = System.nanoTime();
    topic.all().forEach(partition -> progressNanos.set(partition, nowNanos));
    thread = Thread.ofPlatform().daemon().name(name).start(() -> run(work));
  }

  /// Kafka's Java consumer with its defaults, as the only member of its group.
  static FailoverClient consumer(
      String bootstrap, FailoverTopic topic, String protocol, String group) {
    Map<String, Object> settings =
        Map.of(
            ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap,
            ConsumerConfig.GROUP_PROTOCOL_CONFIG, protocol,
            ConsumerConfig.GROUP_ID_CONFIG, group);
    return new FailoverClient(
        "Java consumer, group.protocol=" + protocol,
        topic,
        client -> {
          try (var consumer =
              new KafkaConsumer<>(
                  settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(topic.name()));
            while (!client.isClosed) {
              consumer.poll(STEP).partitions().forEach(each -> client.progress(each.partition()));
            }
          }
        });
  }

  /// Kafka's Java producer, which commits one transaction over all partitions after the other.
  static FailoverClient transactions(String bootstrap, FailoverTopic topic, String id) {
    Map<String, Object> settings =
        Map.of(
            ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap,
            ProducerConfig.TRANSACTIONAL_ID_CONFIG, id);
    return new FailoverClient(
        TRANSACTIONAL,
        topic,
        client -> {
          try (var producer =
              new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.initTransactions();
            while (!client.isClosed) {
              producer.beginTransaction();
              for (int partition : topic.all()) {
                var _ =
                    producer.send(new ProducerRecord<>(topic.name(), partition, null, new byte[1]));
              }
              producer.commitTransaction();
              topic.all().forEach(client::progress);
              Thread.sleep(STEP);
            }
          }
        });
  }

  /// A program that prints the partition of each record, and ends with its input.
  static FailoverClient program(String name, FailoverTopic topic, ProcessBuilder program, Path log)
      throws IOException {
    Process process = program.redirectError(log.toFile()).start();
    FailoverClient started =
        new FailoverClient(
            name,
            topic,
            client -> {
              try (BufferedReader lines = process.inputReader()) {
                lines.lines().forEach(line -> client.progress(Integer.parseInt(line)));
              }
              throw new IOException(
                  "exit code " + process.waitFor() + ": " + Files.readString(log));
            });
    started.process = process;
    return started;
  }

  private void run(Work work) {
    try {
      work.run(this);
    } catch (IOException | InterruptedException | RuntimeException e) {
      failure = e;
    }
  }

  private void progress(int partition) {
    long nowNanos = System.nanoTime();
    longestNanos.accumulateAndGet(partition, nowNanos - progressNanos.get(partition), Math::max);
    progressNanos.set(partition, nowNanos);
  }

  String name() {
    return name;
  }

  /// Waits for progress in every partition after this call.
  ///
  /// @throws BenchException if the client has failed, or the limit has passed
  void awaitProgress(Duration limit) throws InterruptedException {
    long beganNanos = System.nanoTime();
    while (partitions().anyMatch(each -> progressNanos.get(each) - beganNanos <= 0)) {
      Exception failed = failure;
      if (failed != null) {
        throw new BenchException(name + " failed: " + failed, failed);
      }
      if (System.nanoTime() - beganNanos > limit.toNanos()) {
        throw new BenchException(name + " made no progress in " + limit.toSeconds() + " s");
      }
      Thread.sleep(10);
    }
  }

  /// The longest pause that has ended since the previous call.
  double takeLongestSeconds() {
    return partitions().mapToLong(each -> longestNanos.getAndSet(each, 0)).max().orElse(0) / 1e9;
  }

  private IntStream partitions() {
    return IntStream.range(0, progressNanos.length());
  }

  /// Does not wait: a consumer's last commit may be on its way to a silent coordinator.
  @Override
  public void close() {
    isClosed = true;
    thread.interrupt();
    if (process != null) {
      process.destroyForcibly();
    }
  }
}
