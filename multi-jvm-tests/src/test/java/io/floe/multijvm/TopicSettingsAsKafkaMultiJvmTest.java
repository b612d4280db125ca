package io.floe.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.testsupport.Waits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Sends the same batches to topics with the same settings on Floe and on a real Kafka broker, and
/// requires the same responses and the same stored batches.
@Tag("full")
final class TopicSettingsAsKafkaMultiJvmTest {
  private static final long HOUR = Duration.ofHours(1).toMillis();
  private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");

  @RegisterExtension final Nodes nodes = new Nodes();
  @TempDir Path directory;

  /// Producers' timestamps are relative to this, and so far from the clock that none of them can be
  /// taken for a log append time.
  private final long then = System.currentTimeMillis() - 10 * HOUR;

  @Test
  void floeAnswersAndStoresWhatKafkaDoes() throws Exception {
    nodes.start(directory.resolve("floe"));
    try (SourceKafka kafka = SourceKafka.reference(directory.resolve("kafka"), "", "");
        Session onKafka = new Session(kafka.bootstrap());
        Session onFloe = new Session(nodes.bootstrap())) {
      List<String> expected = run(onKafka);
      assertThat(String.join("\n", expected))
          .contains("LogAppendTime", "INVALID_TIMESTAMP", "MESSAGE_TOO_LARGE", "INVALID_RECORD");
      assertThat(run(onFloe)).containsExactlyElementsOf(expected);
    }
  }

  private List<String> run(Session session) throws Exception {
    for (String type : List.of("producer", "uncompressed", "gzip", "snappy", "lz4", "zstd")) {
      for (String time : List.of("CreateTime", "LogAppendTime")) {
        session.topic("compression.type=" + type, "message.timestamp.type=" + time);
        for (int i = 0; i < CODECS.size(); i++) {
          session.produce(batch(CODECS.get(i), 3 * i, 100, then, then + 2, then + 1));
        }
        session.repeat(batch("gzip", 3, 100, then, then + 2, then + 1));
        session.fetch();
      }
    }

    session.topic("message.timestamp.type=LogAppendTime", "message.timestamp.before.max.ms=0");
    session.produce(batch("none", 0, 1, then, -1, then + 20 * HOUR));
    session.lookUp(OffsetSpec.forTimestamp(then + 1));
    session.lookUp(OffsetSpec.forTimestamp(then + 19 * HOUR));
    session.lookUp(OffsetSpec.maxTimestamp());

    for (String codec : List.of("none", "lz4")) {
      session.topic(
          "message.timestamp.before.max.ms=" + 11 * HOUR,
          "message.timestamp.after.max.ms=" + 5 * HOUR);
      session.produce(batch(codec, 0, 1, then - 2 * HOUR, then, then + 16 * HOUR));
      session.produce(batch(codec, 0, 1, then, -1, then + 14 * HOUR));
      session.fetch();
      session.topic("cleanup.policy=compact", "message.timestamp.before.max.ms=" + 11 * HOUR);
      session.produce(batch(codec, 0, 1, then, then - 2 * HOUR));
      session.produce(batch(codec, 0, 1, then - 2 * HOUR, then));
    }

    for (String type : List.of("uncompressed", "gzip")) {
      session.topic("compression.type=" + type, "max.message.bytes=2000");
      session.produce(batch("none", 0, 5_000, then));
      session.produce(batch("zstd", 0, 5_000, then));
      session.topic("compression.type=" + type, "max.decompressed.message.bytes=60");
      for (int valueBytes = 45; valueBytes < 52; valueBytes++) {
        session.produce(batch("lz4", -1, valueBytes, then));
      }
      session.produce(batch("none", -1, 100, then));
    }

    session.topic("min.insync.replicas=2");
    session.produce(batch("none", 0, 1, then));
    return session.seen;
  }

  /// Only the first record has a key.
  ///
  /// @param sequence -1 for a producer that is not idempotent
  private static MemoryRecords batch(
      String codec, int sequence, int valueBytes, long... timestamps) {
    SimpleRecord[] records = new SimpleRecord[timestamps.length];
    for (int i = 0; i < records.length; i++) {
      Header[] headers = {new RecordHeader("h", new byte[] {(byte) i})};
      byte[] key = i == 0 ? "k".getBytes(UTF_8) : null;
      records[i] = new SimpleRecord(timestamps[i], key, new byte[valueBytes], headers);
    }
    Compression compression = Compression.of(CompressionType.forName(codec)).build();
    return sequence < 0
        ? MemoryRecords.withRecords(compression, records)
        : MemoryRecords.withIdempotentRecords(compression, 77, (short) 1, sequence, records);
  }

  /// Talks to one broker and writes down what it sees, without what differs from run to run.
  private static final class Session implements AutoCloseable {
    final List<String> seen = new ArrayList<>();
    private final Admin admin;
    private final KafkaConnection connection;

    /// The log append time that the broker has reported, by base offset.
    private final Map<Long, Long> appendTimes = new HashMap<>();

    private int topics;

    Session(String bootstrap) throws IOException {
      connection = new KafkaConnection(bootstrap);
      admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
    }

    private String name() {
      return "topic-" + topics;
    }

    void topic(String... settings) throws Exception {
      topics++;
      appendTimes.clear();
      seen.add(String.join(" ", settings));
      Map<String, String> configs = new HashMap<>();
      for (String setting : settings) {
        String[] parts = setting.split("=", 2);
        configs.put(parts[0], parts[1]);
      }
      admin.createTopics(List.of(new NewTopic(name(), 1, (short) 1).configs(configs))).all().get();
      // Kafka creates the partition after it has answered.
      Waits.await().alias(name() + " is served").until(() -> read().errorCode() == 0);
    }

    void produce(MemoryRecords batch) throws IOException {
      long before = System.currentTimeMillis();
      PartitionProduceResponse response = send(batch);
      long time = response.logAppendTimeMs();
      if (time != -1) {
        assertThat(time).isBetween(before, System.currentTimeMillis());
        appendTimes.put(response.baseOffset(), time);
      }
      seen.add(
          "%s at %d, has a time: %s, records %s"
              .formatted(
                  Errors.forCode(response.errorCode()),
                  response.baseOffset(),
                  time != -1,
                  response.recordErrors().stream().map(error -> error.batchIndex()).toList()));
    }

    /// For a `CreateTime` duplicate Kafka reports the largest timestamp, and Floe reports none.
    void repeat(MemoryRecords batch) throws IOException {
      PartitionProduceResponse response = send(batch);
      seen.add(Errors.forCode(response.errorCode()) + " again at " + response.baseOffset());
      if (!appendTimes.isEmpty()) {
        assertThat(response.logAppendTimeMs()).isEqualTo(appendTimes.get(response.baseOffset()));
      }
    }

    void fetch() throws IOException {
      for (RecordBatch batch : ((MemoryRecords) read().records()).batches()) {
        batch.ensureValid();
        seen.add(
            "%s %s producer %d/%d from %d, newest %s"
                .formatted(
                    batch.compressionType(),
                    batch.timestampType(),
                    batch.producerId(),
                    batch.producerEpoch(),
                    batch.baseSequence(),
                    time(batch.baseOffset(), batch.maxTimestamp())));
        for (Record record : batch) {
          seen.add(
              "%d %s key %d value %d %s"
                  .formatted(
                      record.offset(),
                      time(batch.baseOffset(), record.timestamp()),
                      record.keySize(),
                      record.valueSize(),
                      List.of(record.headers())));
        }
      }
    }

    void lookUp(OffsetSpec spec) throws Exception {
      TopicPartition partition = new TopicPartition(name(), 0);
      var found = admin.listOffsets(Map.of(partition, spec)).partitionResult(partition).get();
      seen.add("found " + found.offset() + " " + time(0, found.timestamp()));
    }

    private String time(long baseOffset, long timestamp) {
      return Long.valueOf(timestamp).equals(appendTimes.get(baseOffset))
          ? "as acknowledged"
          : Long.toString(timestamp);
    }

    private PartitionProduceResponse send(MemoryRecords batch) throws IOException {
      ProduceRequestData request =
          new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
      var part = new ProduceRequestData.PartitionProduceData().setRecords(batch);
      request
          .topicData()
          .add(
              new ProduceRequestData.TopicProduceData()
                  .setName(name())
                  .setPartitionData(List.of(part)));
      var response = (ProduceResponseData) connection.call(request, 12);
      return response.responses().iterator().next().partitionResponses().getFirst();
    }

    private FetchResponseData.PartitionData read() throws IOException {
      var part = new FetchRequestData.FetchPartition().setPartitionMaxBytes(1 << 20);
      var topic = new FetchRequestData.FetchTopic().setTopic(name()).setPartitions(List.of(part));
      var response =
          (FetchResponseData) connection.call(new FetchRequestData().setTopics(List.of(topic)), 12);
      return response.responses().getFirst().partitions().getFirst();
    }

    /// In version 12, the last one in which Produce and Fetch name their topics.
    @Override
    public void close() throws IOException {
      admin.close();
      connection.close();
    }
  }
}
