package io.floe.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/// A topic that a node has compacted into every shape that readers can meet, and a model of what
/// survives. All partitions are alike, so that each client can have an emptied tail of its own.
///
/// | Segment | Holds |
/// |---|---|
/// | 1 | a leading gap, inner gaps, every codec, two epochs, and former transactions |
/// | 2 and 3 | nothing |
/// | 4 | a few records, and an emptied tail |
final class CompactedTopic {

  static final String NAME = "keyed";

  /// The key of the last record that [#appendLater] writes.
  static final String END = "end";

  private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

  /// A record as it was written.
  record Entry(long offset, long timestamp, String key, @Nullable String value, String headers) {

    static Entry of(ConsumerRecord<String, String> record) {
      return new Entry(
          record.offset(),
          record.timestamp(),
          record.key(),
          record.value(),
          StreamSupport.stream(record.headers().spliterator(), false)
              .map(header -> header.key() + "=" + new String(header.value(), UTF_8))
              .collect(Collectors.joining(",")));
    }

    /// As the programs of all clients print it.
    String line() {
      return "%d %d %s %s [%s]"
          .formatted(offset, timestamp, key, value == null ? "NULL" : value, headers);
    }
  }

  private final CompactedNode node;
  private final int partitions;
  private final List<Entry> committed = new ArrayList<>();
  private long clock = System.currentTimeMillis() - 10 * DAY_MILLIS;

  /// Removed records.
  final Entry inGap;

  final Entry inEmptiedSegment;
  final Entry inTail;
  final long endOffset;
  final List<Entry> survivors;

  CompactedTopic(CompactedNode node, int partitions) throws Exception {
    this.node = node;
    this.partitions = partitions;
    // With `delete`, segments whose records are more than `segment.ms` apart are not merged. A
    // marker dates its segment today.
    node.createTopic(
        NAME,
        partitions,
        Map.of(
            "cleanup.policy", "compact,delete",
            "retention.ms", "-1",
            "segment.ms", "3600000",
            "delete.retention.ms", "0"));
    write("none", "hot", "hot", "hot");
    write("gzip", "a", "hot", "hot", "b", "hot");
    inGap = write("snappy", "c", "hot", "hot", "d", "deleted").get(1);
    transaction(false, "b", "aborted");
    node.restart();
    write("lz4", "hot", "e", "hot", "f");
    write("zstd", "g", "hot", "h", "hot");
    transaction(true, "i", "hot", "j");
    transaction(false, "a", "aborted");
    write("none", "k", "l");
    endDay();
    inEmptiedSegment = write("lz4", "hot", "hot", "hot").get(1);
    endDay();
    write("none", "hot");
    endDay();
    transaction(true, "hot", "m");
    inTail = write("gzip", "deleted", "deleted", "-deleted").get(1);
    // The marker is the last offset.
    endOffset = transaction(false, "c").getLast().offset() + 2;
    // A tombstone goes only in a pass after the one that first reached it.
    endDay();
    node.compact(NAME);
    Map<String, Entry> latest = new HashMap<>();
    committed.forEach(entry -> latest.put(entry.key(), entry));
    survivors =
        committed.stream()
            .filter(entry -> entry.value() != null && entry.equals(latest.get(entry.key())))
            .toList();
  }

  private void endDay() throws Exception {
    node.compact(NAME);
    clock += DAY_MILLIS;
  }

  /// Writes a tombstone and the record [#END] to one partition.
  List<Entry> appendLater(int partition) throws Exception {
    try (var producer = producer(Map.of())) {
      return send(producer, List.of(partition), "-a", END);
    }
  }

  private List<Entry> write(String codec, String... keys) throws Exception {
    try (var producer = producer(Map.of("compression.type", codec))) {
      List<Entry> written = send(producer, all(), keys);
      committed.addAll(written);
      return written;
    }
  }

  private List<Entry> transaction(boolean isCommit, String... keys) throws Exception {
    try (var producer = producer(Map.of("transactional.id", "writer"))) {
      producer.initTransactions();
      producer.beginTransaction();
      List<Entry> written = send(producer, all(), keys);
      if (isCommit) {
        producer.commitTransaction();
        committed.addAll(written);
      } else {
        producer.abortTransaction();
      }
      // Returns only when the markers are written.
      try (var next = producer(Map.of("transactional.id", "writer"))) {
        next.initTransactions();
      }
      return written;
    }
  }

  private List<Integer> all() {
    return IntStream.range(0, partitions).boxed().toList();
  }

  /// Sends one batch to each partition. A key that begins with `-` gets a tombstone.
  private List<Entry> send(KafkaProducer<String, String> producer, List<Integer> to, String... keys)
      throws Exception {
    List<ProducerRecord<String, String>> records = new ArrayList<>();
    List<Future<RecordMetadata>> results = new ArrayList<>();
    for (String key : keys) {
      clock += 10;
      for (int partition : to) {
        String value = key.startsWith("-") ? null : (key + clock).repeat(3);
        var record = new ProducerRecord<>(NAME, partition, clock, key.replace("-", ""), value);
        record.headers().add("at", Long.toString(clock).getBytes(UTF_8));
        records.add(record);
        results.add(producer.send(record));
      }
    }
    producer.flush();
    List<Entry> entries = new ArrayList<>();
    for (int i = 0; i < records.size(); i++) {
      var record = records.get(i);
      long offset = results.get(i).get().offset();
      if (i % to.size() == 0) {
        long time = record.timestamp();
        entries.add(new Entry(offset, time, record.key(), record.value(), "at=" + time));
      }
    }
    return entries;
  }

  private KafkaProducer<String, String> producer(Map<String, Object> more) {
    Map<String, Object> settings = new HashMap<>(more);
    settings.putAll(Map.of("bootstrap.servers", node.kafka(), "linger.ms", 60_000));
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }
}
