package io.floe.cli.tiering;

import static com.typesafe.config.ConfigFactory.parseString;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.node.ClusterRestore;
import io.floe.actors.node.ConfiguredStore;
import io.floe.actors.node.NodeConfig;
import io.floe.actors.node.RecoveryException;
import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.ClusterHealth;
import io.floe.api.admin.ObjectVerification;
import io.floe.api.admin.TieringAdmin;
import io.floe.api.admin.TieringStatus;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.PartitionTiers;
import io.floe.model.metadata.RecoveryReport;
import io.floe.model.metadata.SegmentRecord;
import io.floe.testcluster.InProcessCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;

/// One node with a directory as its object store, and Kafka's clients for it. A topic has one
/// partition, and each batch fills a segment.
final class TieredNode extends InProcessCluster {
  static final String FILLER = "x".repeat(1_100);

  final Path store;

  TieredNode(Path store) {
    this(store, 1, Settings.parse(""));
  }

  /// @param more settings that take precedence; a node reads them at each start
  TieredNode(Path store, int size, Settings more) {
    super(size, (id, files) -> more.of(id, files).withFallback(parseString(settings(store))));
    this.store = store;
  }

  /// Node 1 with a peer, both running.
  static TieredNode withPeer(Path store) {
    TieredNode nodes = new TieredNode(store, 2, Settings.parse(""));
    nodes.form();
    return nodes;
  }

  static String settings(Path store) {
    return """
        floe.store { tail-cache-bytes = 16MiB, hot-file-bytes = 1MiB, pool-files-max = 0 }
        floe.groups.partitions = 2
        floe.transactions.partitions = 1
        floe.retention.check-interval = 200ms
        floe.compaction { check-interval = 200ms, delete-delay = 0s }
        floe.tiering { url = "file://%s", interval = 1s, points-kept = 2, sweep-interval = 1s }
        """
        .formatted(store);
  }

  static ConfiguredStore tiering(Path store) {
    return ConfiguredStore.of(NodeConfig.of(parseString(settings(store))));
  }

  static RecoveryReport restore(
      Path store, Path dataDir, String clusterId, boolean isDryRun, boolean isOpenAllowed)
      throws RecoveryException {
    return ClusterRestore.run(
        new ClusterRestore.Request(
            tiering(store), dataDir, 1, clusterId, null, isDryRun, isOpenAllowed),
        _ -> Map.of(),
        _ -> {});
  }

  TieringStatus status() {
    return node(1).admin().tiering().status(Caller.NODE).toCompletableFuture().join();
  }

  static void eventually(String what, Callable<Boolean> condition) {
    Awaitility.await(what)
        .dontCatchUncaughtExceptions()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(50))
        .atMost(Duration.ofMinutes(1))
        .until(condition);
  }

  MetadataState metadata() {
    return node(1).log().metadata();
  }

  PartitionRecord partition(String topic) {
    return metadata().topic(topic).partition(0);
  }

  Admin admin() {
    return Admin.create(Map.of("bootstrap.servers", bootstrap()));
  }

  /// A tiered topic that keeps its records for ever, and none on the disk.
  void create(String topic, String... settings) throws Exception {
    Map<String, String> configs =
        new HashMap<>(
            Map.of(
                "remote.storage.enable",
                "true",
                "segment.bytes",
                "1024",
                "retention.ms",
                "-1",
                "local.retention.bytes",
                "0"));
    for (int i = 0; i < settings.length; i += 2) {
      configs.put(settings[i], settings[i + 1]);
    }
    try (Admin admin = admin()) {
      admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(configs))).all().get();
    }
  }

  void alter(String topic, String... settings) throws Exception {
    List<AlterConfigOp> changes = new ArrayList<>();
    for (int i = 0; i < settings.length; i += 2) {
      changes.add(
          new AlterConfigOp(
              new ConfigEntry(settings[i], settings[i + 1]), AlterConfigOp.OpType.SET));
    }
    try (Admin admin = admin()) {
      admin
          .incrementalAlterConfigs(
              Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), changes))
          .all()
          .get();
    }
  }

  KafkaProducer<String, String> producer(Map<String, Object> more) {
    Map<String, Object> settings = new HashMap<>(more);
    settings.put("bootstrap.servers", bootstrap());
    settings.putIfAbsent("linger.ms", 0);
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  /// Writes the numbers as keys. Each record's timestamp is ten times its number.
  void write(String topic, int from, int to) throws Exception {
    try (KafkaProducer<String, String> producer = producer(Map.of())) {
      for (int i = from; i < to; i++) {
        producer.send(record(topic, i)).get();
      }
    }
  }

  /// As [#write], in one batch.
  void writeBatch(String topic, int from, int to) throws Exception {
    try (KafkaProducer<String, String> producer = producer(Map.of("linger.ms", 60_000))) {
      var sent = IntStream.range(from, to).mapToObj(i -> producer.send(record(topic, i))).toList();
      producer.flush();
      for (var result : sent) {
        result.get();
      }
    }
  }

  private static ProducerRecord<String, String> record(String topic, int number) {
    return new ProducerRecord<>(topic, 0, 10L * number, Integer.toString(number), FILLER);
  }

  static List<String> numbers(int from, int to) {
    return IntStream.range(from, to).mapToObj(Integer::toString).toList();
  }

  KafkaConsumer<String, String> consumer(String... topics) {
    KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers",
                bootstrap(),
                "isolation.level",
                "read_committed",
                "auto.offset.reset",
                "none",
                "fetch.max.wait.ms",
                50),
            new StringDeserializer(),
            new StringDeserializer());
    consumer.assign(Stream.of(topics).map(topic -> new TopicPartition(topic, 0)).toList());
    consumer.seekToBeginning(consumer.assignment());
    return consumer;
  }

  List<ConsumerRecord<String, String>> records(String topic) {
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    TopicPartition partition = new TopicPartition(topic, 0);
    try (KafkaConsumer<String, String> consumer = consumer(topic)) {
      long end = consumer.endOffsets(List.of(partition)).get(partition);
      eventually(
          "the end of " + topic,
          () -> {
            consumer.poll(Duration.ofMillis(20)).forEach(records::add);
            for (var more = consumer.poll(Duration.ofMillis(20));
                !more.isEmpty();
                more = consumer.poll(Duration.ofMillis(20))) {
              more.forEach(records::add);
            }
            return consumer.position(partition) >= end;
          });
    }
    return records;
  }

  List<String> keys(String topic) {
    return records(topic).stream().map(ConsumerRecord::key).toList();
  }

  long offset(String topic, OffsetSpec spec) throws Exception {
    TopicPartition partition = new TopicPartition(topic, 0);
    try (Admin admin = admin()) {
      return admin.listOffsets(Map.of(partition, spec)).partitionResult(partition).get().offset();
    }
  }

  /// Waits until all is uploaded, and only the newest sealed segment has a replica.
  void awaitEvicted(String topic) throws Exception {
    long end = offset(topic, OffsetSpec.latest());
    eventually(
        "the eviction of " + topic,
        () -> {
          List<SegmentRecord> chain = partition(topic).chain();
          return PartitionTiers.of(partition(topic)).uploadedEndOffset() >= end
              && chain.stream().filter(each -> !each.isEvicted()).count() <= 2;
        });
  }

  /// Waits for a point that began after the call.
  void awaitPoint() {
    long begun = metadata().tiering().begunPoint();
    eventually("a restore point", () -> metadata().tiering().committedPoint() > begun);
  }

  Path fileOf(SegmentRecord segment) {
    return store.resolve(segment.remote().key().toString());
  }

  /// The files of a topic's objects and pages, of any cluster.
  List<Path> objects(TopicId topic) {
    while (true) {
      try (Stream<Path> files = Files.walk(store)) {
        return files
            .filter(file -> file.toString().contains(topic.toString()) && Files.isRegularFile(file))
            .toList();
      } catch (IOException | UncheckedIOException e) {
        // A sweep has removed a directory meanwhile.
        assertThat(store).exists();
      }
    }
  }

  List<String> findings() {
    return node(1).admin().health(Caller.NODE).toCompletableFuture().join().findings().stream()
        .map(ClusterHealth.Finding::kind)
        .toList();
  }

  ObjectVerification verify(boolean isDeep) {
    TieringAdmin tiering = node(1).admin().tiering();
    assertThat(tiering.startVerification(Caller.NODE, isDeep, false).toCompletableFuture().join())
        .isEqualTo(AdminResult.DONE);
    Supplier<ObjectVerification> run =
        () -> tiering.verification(Caller.NODE).toCompletableFuture().join().orElseThrow();
    eventually("the verification", () -> !run.get().running());
    assertThat(run.get().problem()).isNull();
    return run.get();
  }

  /// Empties the caches.
  void restart() {
    stop(1);
    start(1);
  }
}
