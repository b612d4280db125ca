package io.floe.multijvm;

import static io.floe.multijvm.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Follows `docs/guides/mirror-maker.md` with a Kafka broker, MirrorMaker 2 and three nodes.
@Tag("full")
final class MirrorMakerMultiJvmTest {
  private static final Path GUIDE =
      Path.of(System.getProperty("floe.root"), "docs/guides/mirror-maker.md");
  private static final TopicPartition ORDERS_0 = new TopicPartition("orders", 0);
  private static final TopicPartition ORDERS_1 = new TopicPartition("orders", 1);
  private static final int RECORDS = 100;

  /// Deleted from the front of one partition on Kafka, so that its offsets differ on Floe.
  private static final int DELETED = 40;

  private static final Map<String, String> ORDERS_CONFIGS =
      Map.of(
          "compression.type", "zstd",
          "segment.index.bytes", "1048576",
          "index.interval.bytes", "8192",
          "preallocate", "false",
          "retention.ms", "2592000000",
          "retention.bytes", "1073741824",
          "max.message.bytes", "2000000",
          "min.insync.replicas", "2");
  private static final Map<String, String> AUDIT_CONFIGS =
      Map.of("message.timestamp.type", "LogAppendTime", "compression.type", "gzip");
  private static final Map<String, String> PROFILES_CONFIGS =
      Map.of("cleanup.policy", "compact", "min.compaction.lag.ms", "3600000");

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  private final long beganMillis = System.currentTimeMillis();
  private String kafkaAddress = "";
  private String floeAddress = "";

  @Test
  void movesTopicsSettingsAndGroupsFromKafka() throws Exception {
    Path jars = Applications.jars("mirror-maker");
    TestCluster cluster = fixture.onLoopback(ClusterOptions.of(3));
    try (SourceKafka broker = startKafka()) {
      kafkaAddress = broker.bootstrap();
      cluster.form(3);
      floeAddress = cluster.kafka(1);
      try (Admin kafka = Admin.create(Map.of("bootstrap.servers", kafkaAddress));
          Admin floe = Admin.create(Map.of("bootstrap.servers", floeAddress))) {
        fill(kafka);
        try (KafkaProgram mirror =
            KafkaProgram.mirrorMaker(jars, fixture.directory(), properties())) {
          topicsArrive(floe);
          recordsArrive();
          changesFollow(kafka, floe);
          offsetsAreTranslated(kafka, floe);
          assertThat(mirror.log()).doesNotContain("Could not", " ERROR ");
          mirror.stop();
        }
        consumersContinue();
        deleteTopicsOfMirrorMaker();
        assertThat(floe.listTopics().names().get())
            .containsOnly("orders", "audit", "profiles", "later");
        assertThat(kafka.listTopics().names().get())
            .containsOnly("orders", "audit", "profiles", "later");
      }
    }
    assertThat(cluster.deaths()).isNull();
  }

  @Test
  void copiesRecordsAndGroupsBackToKafka() throws Exception {
    Path jars = Applications.jars("mirror-maker");
    TestCluster cluster = fixture.onLoopback(ClusterOptions.of(1));
    try (SourceKafka broker = startKafka()) {
      kafkaAddress = broker.bootstrap();
      cluster.form(1);
      floeAddress = cluster.kafka(1);
      String back =
          fromGuide("```properties\n(.*?)```")
              .replace("kafka->floe", "floe->kafka")
              .replace("floe.plugin", "kafka.plugin")
              .replace("floe.offset", "kafka.offset")
              .replace("kafka.consumer", "floe.consumer")
              .replace(
                  "properties.exclude = ",
                  "properties.exclude = " + fromGuide("Add `(.*?)` to") + ", ")
              .replace("replication.factor = 3", "replication.factor = 1")
              .replace("kafka-1:9092", kafkaAddress)
              .replace("floe-1:9092", floeAddress);
      // The broker is alone.
      for (String topics :
          List.of(
              "checkpoints.topic",
              "offset-syncs.topic",
              "heartbeats.topic",
              "offset.storage",
              "status.storage",
              "config.storage")) {
        back += topics + ".replication.factor = 1\n";
      }
      try (Admin kafka = Admin.create(Map.of("bootstrap.servers", kafkaAddress));
          Admin floe = Admin.create(Map.of("bootstrap.servers", floeAddress))) {
        Map<String, String> configs = Map.of("floe.durability", "synced", "retention.ms", "-1");
        floe.createTopics(List.of(new NewTopic("orders", 2, (short) 1).configs(configs)))
            .all()
            .get();
        produce(floeAddress, ORDERS_0, 0, RECORDS);
        produce(floeAddress, ORDERS_1, 0, RECORDS);
        commit(floe, "billing", RECORDS, RECORDS);
        try (KafkaProgram _ = KafkaProgram.mirrorMaker(jars, fixture.directory(), back)) {
          eventually(
              () -> assertThat(offsets(kafka, "billing")).isEqualTo(offsets(floe, "billing")));
          assertSameRecords(ORDERS_0, RECORDS);
          assertSameRecords(ORDERS_1, RECORDS);
        }
      }
    }
  }

  private SourceKafka startKafka() throws Exception {
    return SourceKafka.start(
        fixture.directory().resolve("kafka"), KafkaProgram.selectedJars(), 1, "", "");
  }

  private static String fromGuide(String regex) throws IOException {
    return Pattern.compile(regex, Pattern.DOTALL)
        .matcher(Files.readString(GUIDE))
        .results()
        .findFirst()
        .orElseThrow()
        .group(1);
  }

  private String properties() throws IOException {
    return fromGuide("```properties\n(.*?)```")
        .replace("kafka-1:9092", kafkaAddress)
        .replace("floe-1:9092", floeAddress);
  }

  private void fill(Admin kafka) throws Exception {
    kafka
        .createTopics(
            List.of(
                new NewTopic("orders", 2, (short) 1).configs(ORDERS_CONFIGS),
                new NewTopic("audit", 1, (short) 1).configs(AUDIT_CONFIGS),
                new NewTopic("profiles", 1, (short) 1).configs(PROFILES_CONFIGS)))
        .all()
        .get();
    produce(kafkaAddress, ORDERS_0, 0, RECORDS);
    produce(kafkaAddress, ORDERS_1, 0, RECORDS);
    produce(kafkaAddress, new TopicPartition("audit", 0), 0, 5);
    kafka.deleteRecords(Map.of(ORDERS_0, RecordsToDelete.beforeOffset(DELETED))).all().get();
    // The records are older than this, so Floe would reject them if it had the same limit.
    alter(kafka, "orders", OpType.SET, "message.timestamp.before.max.ms", "1000");
    try (KafkaProducer<String, String> producer =
        producer(kafkaAddress, Map.of("transactional.id", "t"))) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("profiles", "ann", "aborted")).get();
      producer.abortTransaction();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("profiles", "ann", "committed")).get();
      producer.send(new ProducerRecord<>("profiles", "bob", null)).get();
      producer.commitTransaction();
    }
    commit(kafka, "billing", DELETED + 10, 10);
    commit(kafka, "behind", DELETED + 30, 50);
  }

  private static void topicsArrive(Admin floe) throws Exception {
    eventually(
        () -> {
          assertTopic(floe, "orders", 2, ORDERS_CONFIGS);
          assertTopic(floe, "audit", 1, AUDIT_CONFIGS);
          assertTopic(floe, "profiles", 1, PROFILES_CONFIGS);
        });
  }

  private void recordsArrive() throws Exception {
    assertSameRecords(ORDERS_0, RECORDS - DELETED);
    assertSameRecords(ORDERS_1, RECORDS);
    assertThat(read(floeAddress, new TopicPartition("profiles", 0), 2))
        .extracting(ConsumerRecord::value)
        .containsExactly("committed", null);
    assertThat(read(floeAddress, new TopicPartition("audit", 0), 5))
        .allMatch(record -> record.timestampType() == TimestampType.LOG_APPEND_TIME)
        .allMatch(record -> record.timestamp() >= beganMillis);
  }

  private void changesFollow(Admin kafka, Admin floe) throws Exception {
    alter(kafka, "orders", OpType.SET, "compression.type", "lz4");
    alter(kafka, "orders", OpType.SET, "segment.jitter.ms", "1000");
    alter(kafka, "orders", OpType.DELETE, "retention.bytes", "");
    kafka.createPartitions(Map.of("audit", NewPartitions.increaseTo(3))).all().get();
    kafka.createTopics(List.of(new NewTopic("later", 4, (short) 1))).all().get();
    produce(kafkaAddress, new TopicPartition("later", 3), 0, 5);
    Map<String, String> changed = new HashMap<>(ORDERS_CONFIGS);
    changed.putAll(Map.of("compression.type", "lz4", "segment.jitter.ms", "1000"));
    changed.remove("retention.bytes");
    eventually(
        () -> {
          assertTopic(floe, "orders", 2, changed);
          assertTopic(floe, "audit", 3, AUDIT_CONFIGS);
          assertTopic(floe, "later", 4, Map.of());
        });
    assertSameRecords(new TopicPartition("later", 3), 5);
  }

  private void offsetsAreTranslated(Admin kafka, Admin floe) throws Exception {
    commit(kafka, "billing", RECORDS, RECORDS);
    eventually(
        () -> {
          assertThat(offsets(floe, "billing"))
              .isEqualTo(Map.of(ORDERS_0, (long) RECORDS - DELETED, ORDERS_1, (long) RECORDS));
          assertThat(offsets(floe, "behind")).containsOnlyKeys(ORDERS_0, ORDERS_1);
        });
    assertThat(offsets(floe, "behind").get(ORDERS_0)).isBetween(1L, 30L);
    assertThat(offsets(floe, "behind").get(ORDERS_1)).isBetween(1L, 50L);
    assertThat(
            Commands.floe("", "group", "describe", "billing", "--bootstrap", floeAddress)
                .ok()
                .out())
        .containsPattern("orders +0 +60 +60 +0");
  }

  private void consumersContinue() throws Exception {
    produce(floeAddress, ORDERS_0, RECORDS, RECORDS + 1);
    produce(floeAddress, ORDERS_1, RECORDS, RECORDS + 1);
    try (KafkaConsumer<String, String> consumer =
        consumer(floeAddress, Map.of("group.id", "billing"))) {
      consumer.subscribe(List.of("orders"));
      assertThat(poll(consumer, 2))
          .extracting(ConsumerRecord::value)
          .containsExactlyInAnyOrder("orders-0 #100", "orders-1 #100");
    }
  }

  private void deleteTopicsOfMirrorMaker() throws Exception {
    String arguments = fromGuide("floe (topic delete .*?)```").replace("floe-1:9092", floeAddress);
    Commands.shell("\"$FLOE\" " + arguments).ok();
  }

  private static void assertTopic(
      Admin floe, String topic, int partitions, Map<String, String> configs) throws Exception {
    assertThat(floe.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions())
        .hasSize(partitions)
        .allMatch(partition -> partition.replicas().size() == 3);
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    Map<String, String> set = new TreeMap<>();
    for (ConfigEntry entry :
        floe.describeConfigs(List.of(resource)).all().get().get(resource).entries()) {
      if (!entry.isDefault()) {
        set.put(entry.name(), entry.value());
      }
    }
    // Kafka 4 stores this default for the whole cluster, and MirrorMaker copies it to each topic.
    set.remove("min.insync.replicas", "1");
    assertThat(set).as("settings of " + topic).isEqualTo(configs);
  }

  private void assertSameRecords(TopicPartition partition, int count) throws Exception {
    assertThat(read(floeAddress, partition, count).stream().map(MirrorMakerMultiJvmTest::content))
        .containsExactlyElementsOf(
            read(kafkaAddress, partition, count).stream()
                .map(MirrorMakerMultiJvmTest::content)
                .toList());
  }

  private static List<Object> content(ConsumerRecord<String, String> record) {
    return Arrays.asList(
        record.key(), record.value(), record.timestamp(), List.of(record.headers().toArray()));
  }

  private static void alter(Admin admin, String topic, OpType type, String name, String value)
      throws Exception {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    AlterConfigOp change = new AlterConfigOp(new ConfigEntry(name, value), type);
    admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
  }

  private static void commit(Admin admin, String group, long first, long second) throws Exception {
    var offsets =
        Map.of(ORDERS_0, new OffsetAndMetadata(first), ORDERS_1, new OffsetAndMetadata(second));
    admin.alterConsumerGroupOffsets(group, offsets).all().get();
  }

  private static Map<TopicPartition, Long> offsets(Admin admin, String group) throws Exception {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    admin
        .listConsumerGroupOffsets(group)
        .partitionsToOffsetAndMetadata()
        .get()
        .forEach((partition, offset) -> offsets.put(partition, offset.offset()));
    return offsets;
  }

  /// Records that are an hour old, some without a key.
  private void produce(String address, TopicPartition partition, int from, int to)
      throws Exception {
    // Kafka 3 refuses acks=all if min.insync.replicas exceeds the replication factor.
    try (KafkaProducer<String, String> producer =
        producer(address, Map.of("acks", "1", "max.in.flight.requests.per.connection", 1))) {
      List<Future<?>> sent = new ArrayList<>();
      for (int i = from; i < to; i++) {
        long timestamp = beganMillis - Duration.ofHours(1).toMillis() + i;
        String key = i % 10 == 0 ? null : "key-" + i;
        var record =
            new ProducerRecord<>(
                partition.topic(), partition.partition(), timestamp, key, partition + " #" + i);
        record.headers().add("trace", ("t" + i).getBytes(UTF_8)).add("empty", null);
        sent.add(producer.send(record));
      }
      for (Future<?> each : sent) {
        each.get();
      }
    }
  }

  private static List<ConsumerRecord<String, String>> read(
      String address, TopicPartition partition, int count) throws Exception {
    try (KafkaConsumer<String, String> consumer = consumer(address, Map.of())) {
      consumer.assign(List.of(partition));
      return poll(consumer, count);
    }
  }

  private static List<ConsumerRecord<String, String>> poll(
      KafkaConsumer<String, String> consumer, int count) throws Exception {
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    eventually(
        () -> {
          consumer.poll(Duration.ofSeconds(1)).forEach(records::add);
          assertThat(records).hasSizeGreaterThanOrEqualTo(count);
        });
    return records;
  }

  private static KafkaProducer<String, String> producer(String address, Map<String, Object> more) {
    Map<String, Object> settings = new HashMap<>(more);
    settings.put("bootstrap.servers", address);
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  private static KafkaConsumer<String, String> consumer(String address, Map<String, Object> more) {
    Map<String, Object> settings = new HashMap<>(more);
    settings.putAll(Map.of("bootstrap.servers", address, "auto.offset.reset", "earliest"));
    return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }
}
