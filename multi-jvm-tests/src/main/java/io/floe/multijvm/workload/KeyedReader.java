package io.floe.multijvm.workload;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.floe.multijvm.check.CompactionCheck;
import io.floe.multijvm.check.Finding;
import io.floe.multijvm.check.KeyedRecord;
import io.floe.multijvm.cluster.Endpoint;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.history.History;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;

/// Kafka's consumer, which reads partitions of keyed records from their start, again and again, and
/// records what it gets for [CompactionCheck].
///
/// Thread-safety: one thread starts and ends it.
public final class KeyedReader {

  /// A few records, so that reading a partition takes many fetches and spans swaps.
  private static final int FETCH_BYTES = 2_048;

  private static final Duration POLL = Duration.ofMillis(100);
  private static final Duration FINAL_LIMIT = Duration.ofMinutes(2);

  private final String process;
  private final History history;
  private final List<TopicPartition> partitions;
  private final Duration interval;
  private final List<Finding> findings = new CopyOnWriteArrayList<>();
  private final AtomicLong records = new AtomicLong();
  private final Thread thread;
  private volatile boolean isStopped;

  /// Starts to read with `read_committed`.
  ///
  /// @param node whose replicas it prefers, by [CompactionWorkload#configure]; 0 for the leaders
  /// @param interval how long it reads on before it rewinds
  public KeyedReader(
      Endpoint bootstrap,
      History history,
      List<TopicPartition> partitions,
      int node,
      Duration interval) {
    this(bootstrap, history, partitions, node, interval, IsolationLevel.READ_COMMITTED);
  }

  KeyedReader(
      Endpoint bootstrap,
      History history,
      List<TopicPartition> partitions,
      int node,
      Duration interval,
      IsolationLevel isolation) {
    this.process = process(node);
    this.history = history;
    this.partitions = List.copyOf(partitions);
    this.interval = interval;
    thread =
        Thread.ofPlatform()
            .daemon()
            .name(process)
            .start(() -> run(consumer(bootstrap, process, node, isolation, fetchWait(interval))));
  }

  /// A rewind waits for the fetch in flight. Where rewinds are rare, longer waits save requests.
  private static Duration fetchWait(Duration interval) {
    return interval.toSeconds() < 10 ? POLL : Duration.ofMillis(500);
  }

  /// Its name in the history.
  static String process(int node) {
    return "reader-" + node;
  }

  private static KafkaConsumer<String, byte[]> consumer(
      Endpoint bootstrap, String process, int node, IsolationLevel isolation, Duration fetchWait) {
    Map<String, Object> settings = LogReader.settings(bootstrap, process);
    settings.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, isolation.toString());
    settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
    settings.put(
        ConsumerConfig.CLIENT_RACK_CONFIG, node == 0 ? "" : TransactionWorkload.RACK + node);
    settings.put(ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG, FETCH_BYTES);
    settings.put(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, (int) fetchWait.toMillis());
    return new KafkaConsumer<>(settings, new StringDeserializer(), new ByteArrayDeserializer());
  }

  private void run(KafkaConsumer<String, byte[]> consumer) {
    try (consumer) {
      consumer.assign(partitions);
      while (!isStopped) {
        try {
          readFromStart(consumer);
        } catch (KafkaException e) {
          if (!RecentRot.explains(e, history.events())) {
            throw e;
          }
        }
      }
    } catch (RuntimeException e) {
      findings.add(new Finding("reader failed", process, e.toString()));
    }
  }

  private void readFromStart(KafkaConsumer<String, byte[]> consumer) {
    for (TopicPartition partition : partitions) {
      history.ok(history.invoke(process, 0, CompactionCheck.REWIND, partition.toString(), ""), "");
      consumer.seek(partition, 0);
    }
    long rewindNanos = System.nanoTime() + interval.toNanos();
    while (!isStopped && System.nanoTime() - rewindNanos < 0) {
      ConsumerRecords<String, byte[]> polled = consumer.poll(POLL);
      for (TopicPartition partition : polled.partitions()) {
        long read = history.invoke(process, 0, CompactionCheck.READ, partition.toString(), "");
        history.ok(read, text(polled.records(partition)));
      }
      records.addAndGet(polled.count());
    }
  }

  /// How many records it has read so far.
  long records() {
    return records.get();
  }

  /// Stops it, and returns its errors.
  public List<Finding> stop() throws InterruptedException {
    isStopped = true;
    thread.join();
    return List.copyOf(findings);
  }

  /// Records the final reads: one from each running node, and one from the leaders with
  /// `read_uncommitted`, which also shows aborted records that were kept.
  public static List<Finding> readFinal(
      TestCluster cluster, History history, List<TopicPartition> partitions) {
    List<Finding> findings = new ArrayList<>();
    List<Integer> nodes = new ArrayList<>(cluster.ids());
    nodes.addFirst(0);
    for (int node : nodes) {
      String process = "final-" + node;
      IsolationLevel isolation =
          node == 0 ? IsolationLevel.READ_UNCOMMITTED : IsolationLevel.READ_COMMITTED;
      findings.addAll(readFinal(cluster.endpoint(), process, node, isolation, history, partitions));
    }
    return findings;
  }

  /// Records one final read.
  static List<Finding> readFinal(
      Endpoint bootstrap,
      String process,
      int node,
      IsolationLevel isolation,
      History history,
      List<TopicPartition> partitions) {
    try (var consumer = consumer(bootstrap, process, node, isolation, POLL)) {
      readAll(consumer, process, history, partitions);
      return List.of();
    } catch (KafkaException e) {
      return List.of(new Finding("unreadable", process, e.toString()));
    }
  }

  private static void readAll(
      KafkaConsumer<String, byte[]> consumer,
      String process,
      History history,
      List<TopicPartition> partitions) {
    Map<TopicPartition, Long> operations = new HashMap<>();
    Map<TopicPartition, List<ConsumerRecord<String, byte[]>>> all = new HashMap<>();
    consumer.assign(partitions);
    for (TopicPartition partition : partitions) {
      operations.put(
          partition, history.invoke(process, 0, CompactionCheck.FINAL, partition.toString(), ""));
      all.put(partition, new ArrayList<>());
      consumer.seek(partition, 0);
    }
    long deadline = System.nanoTime() + FINAL_LIMIT.toNanos();
    Map<TopicPartition, Long> ends = consumer.endOffsets(partitions, FINAL_LIMIT);
    while (ends.entrySet().stream()
        .anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
      if (System.nanoTime() - deadline > 0) {
        throw new KafkaException("did not reach the ends " + ends + " in " + FINAL_LIMIT);
      }
      ConsumerRecords<String, byte[]> polled = consumer.poll(POLL);
      all.forEach((partition, earlier) -> earlier.addAll(polled.records(partition)));
    }
    operations.forEach(
        (partition, operation) ->
            history.ok(operation, text(all.getOrDefault(partition, List.of()))));
  }

  private static String text(List<ConsumerRecord<String, byte[]>> records) {
    return records.stream()
        .filter(record -> !KeyedProducer.FILLER_KEY.equals(record.key()))
        .map(KeyedReader::text)
        .collect(Collectors.joining(" "));
  }

  private static String text(ConsumerRecord<String, byte[]> record) {
    Header header = record.headers().lastHeader(KeyedProducer.ID_HEADER);
    String id = header == null ? "" : new String(header.value(), US_ASCII);
    return record.offset()
        + "="
        + KeyedRecord.of(id, record.key(), record.value(), record.timestamp());
  }
}
