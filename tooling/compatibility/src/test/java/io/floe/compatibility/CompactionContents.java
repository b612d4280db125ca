package io.floe.compatibility;

import static io.floe.compatibility.Fixture.utf8;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

/// A compacted topic of a cluster at feature level 5, as the `record` lines of a [Fixture]. It has
/// rewritten segments, missing offsets and a tombstone, whose age the metadata records.
final class CompactionContents {
  private static final int SEGMENT_RECORDS = 4;

  /// The tombstone must not expire before the fixture is opened.
  static final Map<String, String> CONFIGS =
      Map.of(
          "cleanup.policy",
          "compact",
          "min.cleanable.dirty.ratio",
          "0",
          "delete.retention.ms",
          Long.toString(Long.MAX_VALUE),
          "floe.segment.records",
          Integer.toString(SEGMENT_RECORDS));

  private CompactionContents() {}

  /// Fills the first partition of a new topic, and waits until only each key's latest record is
  /// left. The last record has a key of its own, so that the open segment supersedes nothing.
  static List<String> write(KafkaClients kafka, String topic) throws Exception {
    TopicPartition partition = new TopicPartition(topic, 0);
    Map<String, String> latest = new LinkedHashMap<>();
    int last = 4 * SEGMENT_RECORDS;
    try (KafkaProducer<byte[], byte[]> producer =
        kafka.producer(Map.of("compression.type", "lz4", "linger.ms", 0))) {
      for (int n = 0; n <= last; n++) {
        String key = n == 1 || n == last ? "only " + n : "key " + n % 3;
        byte[] value = n == last - 2 ? null : utf8("value " + n);
        var record = new ProducerRecord<>(topic, 0, utf8(key), value);
        record.headers().add("n", utf8(Integer.toString(n)));
        RecordMetadata ack = Await.result(producer.send(record));
        latest.remove(key);
        latest.put(
            key,
            ClusterContents.recordLine(
                partition, ack.offset(), ack.timestamp(), record.key(), value, record.headers()));
      }
    }
    List<String> survivors = new ArrayList<>(latest.values());
    await(kafka, partition, survivors);
    return survivors;
  }

  /// The partition's `record` lines.
  static List<String> read(KafkaClients kafka, TopicPartition partition) throws Exception {
    return ClusterContents.records(kafka, List.of(partition)).stream()
        .filter(line -> line.startsWith("record "))
        .toList();
  }

  static void await(KafkaClients kafka, TopicPartition partition, List<String> survivors)
      throws Exception {
    Await.until(partition + " to be compacted", () -> read(kafka, partition), survivors::equals);
  }
}
