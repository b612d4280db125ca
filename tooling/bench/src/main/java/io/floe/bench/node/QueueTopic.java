package io.floe.bench.node;

import io.floe.bench.BenchException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// The backlog of `floe bench queues`: one partition, which each measurement reads with a new share
/// group.
///
/// ```
///   offset 0            HEAD                                    HEAD + records
///          | FAILING_KEY | keys drawn at random, FAILING_KEY too |
/// ```
///
/// A group normally starts at [#HEAD]. One that starts earlier finds as many records of the failing
/// key as would have piled up behind a delayed one.
///
/// Thread-safety: none.
final class QueueTopic implements AutoCloseable {

  static final String NAME = "jobs";
  static final int RECORD_BYTES = 1024;
  static final int BATCH_BYTES = 128 << 10;
  static final int KEYS = 10_000;

  /// The default of `share.partition.max.record.locks`: no more records can pile up.
  static final int HEAD = 2_000;

  private static final byte[] FAILING_KEY = key(0);
  private static final int CALL_SECONDS = 60;

  private final Server server;
  private final int records;
  private final Admin admin;
  private int groups;

  QueueTopic(Server server, int records) {
    this.server = server;
    this.records = records;
    admin = Admin.create(Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, server.bootstrap()));
  }

  Server server() {
    return server;
  }

  int endOffset() {
    return HEAD + records;
  }

  static boolean isFailing(byte[] key) {
    return Arrays.equals(key, FAILING_KEY);
  }

  private static byte[] key(int number) {
    return ("key-" + number).getBytes(StandardCharsets.US_ASCII);
  }

  /// Creates the topic and writes its records, the same ones on every server.
  void fill() throws InterruptedException {
    new Target(server.name(), server, Map.of()).createTopic(NAME, 1);
    Random random = new Random(1);
    byte[] value = new byte[RECORD_BYTES];
    random.nextBytes(value);
    try (KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(
            Map.of(
                ProducerConfig.BOOTSTRAP_SERVERS_CONFIG,
                server.bootstrap(),
                ProducerConfig.BATCH_SIZE_CONFIG,
                BATCH_BYTES),
            new ByteArraySerializer(),
            new ByteArraySerializer())) {
      // A new partition may refuse a first batch and take the second, which stalls the producer.
      var _ = get(producer.send(new ProducerRecord<>(NAME, FAILING_KEY, value)));
      for (int offset = 1; offset < endOffset() - 1; offset++) {
        byte[] key = offset < HEAD ? FAILING_KEY : key(random.nextInt(KEYS));
        var _ = producer.send(new ProducerRecord<>(NAME, key, value));
      }
      long written = get(producer.send(new ProducerRecord<>(NAME, key(1), value))).offset() + 1;
      if (written != endOffset()) {
        throw new BenchException(
            "%s stored %d records of %d".formatted(server.name(), written, endOffset()));
      }
    }
  }

  /// Creates a share group, and returns its id.
  String newGroup(Map<String, String> configs, long startOffset) throws InterruptedException {
    String group = "workers-" + ++groups;
    List<AlterConfigOp> changes = new ArrayList<>();
    configs.forEach(
        (key, value) ->
            changes.add(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET)));
    if (!changes.isEmpty()) {
      ConfigResource resource = new ConfigResource(ConfigResource.Type.GROUP, group);
      var _ = get(admin.incrementalAlterConfigs(Map.of(resource, changes)).all());
    }
    var _ =
        get(
            admin
                .alterShareGroupOffsets(group, Map.of(new TopicPartition(NAME, 0), startOffset))
                .all());
    return group;
  }

  private <T> T get(Future<T> future) throws InterruptedException {
    try {
      return future.get(CALL_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new BenchException(server.name() + ": " + e, e);
    }
  }

  @Override
  public void close() {
    admin.close();
  }
}
