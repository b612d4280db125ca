package io.floe.bench.node;

import io.floe.bench.BenchException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Kafka's transactional producers, each on a thread, and a consumer that reads what they wrote.
final class TransactionLoad implements AutoCloseable {
  static final int PARTITIONS = 6;
  static final int RECORDS = 100;
  static final int RECORD_BYTES = 1024;

  /// In a topic that is filled for reading, one transaction of so many is aborted.
  static final int ABORT_EVERY = 10;

  private static final Duration POLL = Duration.ofMillis(100);
  private static final Duration READ_LIMIT = Duration.ofMinutes(2);

  private final Server server;
  private final List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
  private final byte[] value = new byte[RECORD_BYTES];

  TransactionLoad(Server server, int producerCount) {
    this.server = server;
    new Random(1).nextBytes(value);
    for (int i = 0; i < producerCount; i++) {
      producers.add(
          new KafkaProducer<>(
              Map.of(
                  ProducerConfig.BOOTSTRAP_SERVERS_CONFIG,
                  server.bootstrap(),
                  ProducerConfig.TRANSACTIONAL_ID_CONFIG,
                  "bench-" + i,
                  ProducerConfig.BATCH_SIZE_CONFIG,
                  128 << 10),
              new ByteArraySerializer(),
              new ByteArraySerializer()));
      producers.getLast().initTransactions();
    }
  }

  /// Commits one transaction after another with `count` producers.
  ///
  /// @return the duration of each transaction that ended in the counted time, in nanoseconds
  Histogram commit(String topic, int count, Duration lead, Duration counted)
      throws InterruptedException {
    long fromNanos = System.nanoTime() + lead.toNanos();
    List<Callable<Histogram>> turns = new ArrayList<>();
    for (KafkaProducer<byte[], byte[]> producer : producers.subList(0, count)) {
      turns.add(() -> commit(producer, topic, fromNanos, fromNanos + counted.toNanos()));
    }
    Histogram latencies = new Histogram(3);
    try (ExecutorService threads = Executors.newFixedThreadPool(count)) {
      for (Future<Histogram> turn : threads.invokeAll(turns)) {
        latencies.add(turn.get());
      }
    } catch (ExecutionException e) {
      throw new BenchException("transactions failed: " + e.getCause(), e);
    }
    return latencies;
  }

  private Histogram commit(
      KafkaProducer<byte[], byte[]> producer, String topic, long fromNanos, long untilNanos) {
    Histogram latencies = new Histogram(3);
    while (true) {
      long beforeNanos = System.nanoTime();
      write(producer, topic);
      producer.commitTransaction();
      long afterNanos = System.nanoTime();
      if (afterNanos - untilNanos > 0) {
        return latencies;
      }
      if (afterNanos - fromNanos > 0) {
        latencies.recordValue(afterNanos - beforeNanos);
      }
    }
  }

  /// Writes transactions, of which every [#ABORT_EVERY]th is aborted after its records are stored.
  void fill(String topic, int transactions) {
    KafkaProducer<byte[], byte[]> producer = producers.getFirst();
    for (int i = 0; i < transactions; i++) {
      write(producer, topic);
      if (i % ABORT_EVERY == 0) {
        producer.abortTransaction();
      } else {
        producer.commitTransaction();
      }
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // A failed send fails the commit.
  private void write(KafkaProducer<byte[], byte[]> producer, String topic) {
    producer.beginTransaction();
    for (int i = 0; i < RECORDS; i++) {
      producer.send(new ProducerRecord<>(topic, i % PARTITIONS, null, value));
    }
    // Without this, Kafka's producer now and then sends the commit before the records.
    producer.flush();
  }

  /// Reads a topic that [#fill] wrote from its start, again and again. The first pass does not
  /// count.
  ///
  /// @return the topic's transactions, aborted ones included, that were passed in a second
  double read(String topic, int transactions, IsolationLevel isolation, Duration counted) {
    int visible =
        isolation == IsolationLevel.READ_COMMITTED
            ? transactions - Math.ceilDiv(transactions, ABORT_EVERY)
            : transactions;
    try (KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(
            Map.of(
                ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG,
                server.bootstrap(),
                ConsumerConfig.ISOLATION_LEVEL_CONFIG,
                isolation.toString(),
                ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG,
                1),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer())) {
      consumer.assign(
          IntStream.range(0, PARTITIONS)
              .mapToObj(index -> new TopicPartition(topic, index))
              .toList());
      readAll(consumer, (long) visible * RECORDS);
      long beganNanos = System.nanoTime();
      int passes = 0;
      do {
        readAll(consumer, (long) visible * RECORDS);
        passes++;
      } while (System.nanoTime() - beganNanos < counted.toNanos());
      return (double) passes * transactions / ((System.nanoTime() - beganNanos) / 1e9);
    }
  }

  private static void readAll(KafkaConsumer<byte[], byte[]> consumer, long expected) {
    consumer.seekToBeginning(consumer.assignment());
    long beganNanos = System.nanoTime();
    long read = 0;
    while (read < expected && System.nanoTime() - beganNanos < READ_LIMIT.toNanos()) {
      read += consumer.poll(POLL).count();
    }
    if (read != expected) {
      throw new BenchException(read + " records were read, not " + expected);
    }
  }

  @Override
  public void close() {
    producers.forEach(KafkaProducer::close);
  }
}
