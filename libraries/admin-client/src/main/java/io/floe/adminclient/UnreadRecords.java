package io.floe.adminclient;

import io.floe.model.transaction.Isolation;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// Finds the first record that a group has still to read in each partition. Markers and aborted
/// records do not count, and the records of an open transaction do.
///
/// A partition is left out of both results if it takes too long, or if the user may not read it.
final class UnreadRecords {
  private static final Duration TIMEOUT = Duration.ofSeconds(8);
  private static final Duration POLL = Duration.ofMillis(100);
  private static final int ONE_BATCH = 1;
  private static final int SCAN_BYTES = 1 << 20;

  private final Map<String, Object> common;
  private final Map<TopicPartition, Long> ends;
  private final long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
  private final Map<TopicPartition, Long> positions;
  private final Map<TopicPartition, Long> timestamps = new HashMap<>();
  private final Set<TopicPartition> finished = new HashSet<>();

  private UnreadRecords(
      Map<String, Object> common,
      Map<TopicPartition, Long> positions,
      Map<TopicPartition, Long> ends) {
    this.common = common;
    this.positions = new HashMap<>(positions);
    this.ends = ends;
  }

  /// Looks between each position and its end.
  static UnreadRecords find(
      Map<String, Object> common,
      Map<TopicPartition, Long> positions,
      Map<TopicPartition, Long> ends) {
    UnreadRecords unread = new UnreadRecords(common, positions, ends);
    try {
      // Without transactions the first pass answers everything.
      unread.pass(Isolation.READ_COMMITTED, ONE_BATCH, true);
      unread.pass(Isolation.READ_COMMITTED, SCAN_BYTES, false);
      unread.pass(Isolation.READ_UNCOMMITTED, ONE_BATCH, false);
    } catch (AuthorizationException | TimeoutException _) {
      // Describing a group needs neither the right to read its topics nor all their leaders.
    }
    return unread;
  }

  /// The timestamp of the first unread record, where there is one.
  Map<TopicPartition, Long> timestamps() {
    return timestamps;
  }

  /// The partitions without an unread record.
  Set<TopicPartition> finished() {
    return finished;
  }

  /// Reads each undecided partition until it is decided, or has reached the last stable offset.
  ///
  /// @param isOneFetch whether a partition also leaves the pass when its position has advanced
  private void pass(Isolation isolation, int fetchBytes, boolean isOneFetch) {
    if (positions.isEmpty() || isLate()) {
      return;
    }
    try (KafkaConsumer<byte[], byte[]> consumer = consumer(isolation, fetchBytes)) {
      Set<TopicPartition> left = new HashSet<>(positions.keySet());
      consumer.assign(left);
      positions.forEach(consumer::seek);
      while (!left.isEmpty() && !isLate()) {
        ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
        for (TopicPartition partition : List.copyOf(left)) {
          if (take(partition, records)
              || (isOneFetch && records.nextOffsets().containsKey(partition))
              || (records.nextOffsets().isEmpty()
                  && consumer.currentLag(partition).orElse(1) <= 0)) {
            left.remove(partition);
            consumer.pause(List.of(partition));
          }
        }
      }
    }
  }

  /// Whether the partition is decided.
  private boolean take(TopicPartition partition, ConsumerRecords<byte[], byte[]> polled) {
    var next = polled.nextOffsets().get(partition);
    if (next == null) {
      return false;
    }
    List<ConsumerRecord<byte[], byte[]>> records = polled.records(partition);
    long position = records.isEmpty() ? next.offset() : records.getFirst().offset();
    if (position >= ends.getOrDefault(partition, 0L)) {
      finished.add(partition);
    } else if (records.isEmpty()) {
      positions.put(partition, position);
      return false;
    } else {
      timestamps.put(partition, records.getFirst().timestamp());
    }
    positions.remove(partition);
    return true;
  }

  private boolean isLate() {
    return System.nanoTime() - deadlineNanos >= 0;
  }

  private KafkaConsumer<byte[], byte[]> consumer(Isolation isolation, int fetchBytes) {
    Map<String, Object> settings = new HashMap<>(common);
    settings.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
    settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
    settings.put(ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG, fetchBytes);
    settings.put(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, (int) POLL.toMillis());
    settings.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, ConsumeOptions.settingOf(isolation));
    return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }
}
