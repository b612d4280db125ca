package io.floe.multijvm.workload;

import io.floe.multijvm.check.Finding;
import io.floe.multijvm.check.LogCheck;
import io.floe.multijvm.cluster.Endpoint;
import io.floe.multijvm.history.History;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/// Kafka's consumer, which reads all partitions from the beginning and goes on at their ends.
///
/// Thread-safety: one thread starts and ends it.
final class LogReader {
  private final String process;
  private final Endpoint bootstrap;
  private final History history;
  private final List<TopicPartition> partitions;
  private final Set<Finding> findings = new HashSet<>();
  private final Thread thread;
  private volatile boolean isStopped;

  LogReader(String process, Endpoint bootstrap, History history, List<TopicPartition> partitions) {
    this.process = process;
    this.bootstrap = bootstrap;
    this.history = history;
    this.partitions = List.copyOf(partitions);
    thread = Thread.ofPlatform().daemon().name(process).unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  /// Settings of a consumer that notices soon when a node is away, and back.
  static Map<String, Object> settings(Endpoint bootstrap, String process) {
    Map<String, Object> settings = bootstrap.settingsForFaults();
    settings.put(ConsumerConfig.CLIENT_ID_CONFIG, process);
    settings.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
    settings.put(ConsumerConfig.REQUEST_TIMEOUT_MS_CONFIG, 4_000);
    settings.put(ConsumerConfig.METADATA_MAX_AGE_CONFIG, 5_000);
    settings.put(ConsumerConfig.RETRY_BACKOFF_MAX_MS_CONFIG, 100);
    return settings;
  }

  private static KafkaConsumer<byte[], byte[]> consumer(Endpoint bootstrap, String process) {
    Map<String, Object> settings = settings(bootstrap, process);
    // An offset that was there and is answered "out of range" must be seen.
    settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
    return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  private void run() {
    try (KafkaConsumer<byte[], byte[]> consumer = consumer(bootstrap, process)) {
      consumer.assign(partitions);
      for (TopicPartition partition : partitions) {
        consumer.seek(partition, 0);
        long operation = history.invoke(process, 0, LogCheck.SEEK, partition.toString(), "");
        history.ok(operation, "0");
      }
      while (!isStopped) {
        try {
          record(consumer.poll(Duration.ofMillis(200)));
        } catch (OffsetOutOfRangeException e) {
          found(e.offsetOutOfRangePartitions());
          e.offsetOutOfRangePartitions().forEach(consumer::seek);
          Thread.sleep(200);
        } catch (InterruptException e) {
          throw e;
        } catch (KafkaException e) {
          // A log that is damaged or foreign shows itself so; what is away for a while does not.
          synchronized (findings) {
            findings.add(new Finding("reader failed", process, e.toString()));
          }
          Thread.sleep(200);
        }
      }
    } catch (InterruptedException | InterruptException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private void found(Map<TopicPartition, Long> outOfRange) {
    synchronized (findings) {
      outOfRange.forEach(
          (partition, offset) ->
              findings.add(
                  new Finding(
                      "out of range",
                      partition.toString(),
                      process + " was told so of offset " + offset + ", which it had got to")));
    }
  }

  private void record(ConsumerRecords<byte[], byte[]> polled) {
    for (TopicPartition partition : polled.partitions()) {
      List<ConsumerRecord<byte[], byte[]>> records = polled.records(partition);
      long operation = history.invoke(process, 0, LogCheck.POLL, partition.toString(), "");
      history.ok(operation, text(records));
    }
  }

  List<Finding> close() throws InterruptedException {
    isStopped = true;
    thread.join();
    synchronized (findings) {
      return List.copyOf(findings);
    }
  }

  /// What was read as [LogCheck] wants it.
  static String text(List<ConsumerRecord<byte[], byte[]>> records) {
    StringBuilder text = new StringBuilder();
    for (ConsumerRecord<byte[], byte[]> record : records) {
      append(text, record.offset(), record.key(), record.value());
    }
    return text.toString();
  }

  /// One record more of a text. One with another key than it was sent with is none that was sent,
  /// and is named so.
  static void append(StringBuilder text, long offset, byte @Nullable [] key, byte[] value) {
    text.append(text.isEmpty() ? "" : " ").append(offset).append('=');
    int end = 0;
    while (end < value.length && value[end] != ' ') {
      end++;
    }
    String name = new String(value, 0, end, StandardCharsets.US_ASCII);
    text.append(Arrays.equals(key, LogProducer.key(name)) ? "" : "other-key/").append(name);
  }

  /// Reads everything into the history, one event for each partition.
  ///
  /// @param limit for a read that stands still; the whole read takes longer after a longer run
  /// @throws IOException if no record arrives within the limit before the ends are reached
  static void readAll(
      String process,
      Endpoint bootstrap,
      History history,
      List<TopicPartition> partitions,
      Duration limit)
      throws IOException {
    long end = System.nanoTime() + limit.toNanos();
    // Begun before the ends are asked for: what was read until now has to be there.
    Map<TopicPartition, Long> operations = new HashMap<>();
    for (TopicPartition partition : partitions) {
      operations.put(
          partition, history.invoke(process, 0, LogCheck.FINAL, partition.toString(), ""));
    }
    Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> all = new HashMap<>();
    Map<TopicPartition, Long> ends = new TreeMap<>(Comparator.comparing(Object::toString));
    try (KafkaConsumer<byte[], byte[]> consumer = consumer(bootstrap, process)) {
      consumer.assign(partitions);
      partitions.forEach(partition -> consumer.seek(partition, 0));
      ends.putAll(consumer.endOffsets(partitions, limit));
      while (partitions.stream().anyMatch(p -> consumer.position(p) < ends.getOrDefault(p, 0L))) {
        if (System.nanoTime() > end) {
          List<String> positions =
              partitions.stream().map(p -> p + "=" + consumer.position(p)).toList();
          throw new IOException("reading back stalled at " + positions + "; the ends are " + ends);
        }
        ConsumerRecords<byte[], byte[]> polled = consumer.poll(Duration.ofMillis(500));
        for (TopicPartition partition : polled.partitions()) {
          all.computeIfAbsent(partition, any -> new ArrayList<>())
              .addAll(polled.records(partition));
          if (polled.records(partition).getFirst().offset() < ends.getOrDefault(partition, 0L)) {
            end = System.nanoTime() + limit.toNanos();
          }
        }
      }
    } catch (KafkaException e) {
      throw new IOException("reading back: " + e, e);
    }
    operations.forEach(
        (partition, operation) ->
            history.ok(operation, text(all.getOrDefault(partition, List.of()))));
  }
}
