package io.floe.http.metrics;

import static io.floe.api.metrics.Metric.CROSS_RACK_SENT_BYTES_TOTAL;
import static io.floe.api.metrics.Metric.TRANSIT_BYTES_TOTAL;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.ConfigUpdate;
import io.floe.api.admin.TopicChange;
import io.floe.http.testing.Eventually;
import io.floe.http.testing.Scrape;
import io.floe.http.testing.TestCluster;
import io.floe.model.TopicId;
import io.floe.testsupport.Waits;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes in three racks that replicate through a directory. A busy machine can make any
/// request late, so a test writes until enough bytes have taken the route that it is about.
abstract class ThreeRacks {
  static final int PARTITIONS = 3;
  static final int RECORD_BYTES = 10_000;
  static final int ROUND_RECORDS = 150;
  static final Map<String, String> STORE = Map.of("floe.transit", "store");

  @TempDir static Path objects;
  @TempDir static Path links;
  static TestCluster cluster;

  Traffic traffic;
  KafkaProducer<byte[], byte[]> producer;
  final List<Future<RecordMetadata>> sent = new ArrayList<>();

  @BeforeAll
  static void start() {
    cluster =
        TestCluster.start(
            3,
            (id, _) ->
                ConfigFactory.parseString(
                    """
                    floe.node.rack = rack-%d
                    floe.tiering { url = "file://%s", interval = 2 s, sweep-interval = 2 s }
                    floe.tiering { points-kept = 2, transit.linger = 100 ms }
                    """
                        .formatted(id, mount(id, objects))));
  }

  /// Each node reaches the store through its own link, so that it can lose it alone.
  static Path mount(int node, Path target) throws IOException {
    Path link = Files.createSymbolicLink(links.resolve("next-" + node), target);
    return Files.move(link, links.resolve("store-" + node), StandardCopyOption.ATOMIC_MOVE);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @AfterEach
  void closeProducer() {
    if (producer != null) {
      producer.close();
    }
  }

  void create(String topic, Map<String, String> configs, Map<String, Object> more) {
    traffic = Traffic.create(cluster, topic, PARTITIONS, configs);
    Map<String, Object> settings = new HashMap<>(more);
    settings.put("bootstrap.servers", cluster.bootstrap());
    settings.put("batch.size", 256 << 10);
    producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
  }

  static byte[] value(int number) {
    byte[] value = new byte[RECORD_BYTES];
    new Random(number).nextBytes(value);
    return value;
  }

  void sendRound() {
    for (int i = 0; i < ROUND_RECORDS; i++) {
      int number = sent.size();
      sent.add(
          producer.send(
              new ProducerRecord<>(traffic.topic(), number % PARTITIONS, null, value(number))));
    }
  }

  void abortAndCommitRounds() {
    int committed = sent.size();
    producer.beginTransaction();
    sendRound();
    producer.flush();
    producer.abortTransaction();
    sent.subList(committed, sent.size()).clear();
    producer.beginTransaction();
    sendRound();
    producer.commitTransaction();
  }

  void writeUntil(String label, String value, Runnable round) {
    double before = transit(label, value);
    Eventually.holds(
        () -> {
          round.run();
          producer.flush();
          assertThat(transit(label, value) - before)
              .isGreaterThan(2.0 * ROUND_RECORDS * RECORD_BYTES);
        });
  }

  static double transit(String label, String value) {
    return Scrape.of(cluster).sum(TRANSIT_BYTES_TOTAL, label, value);
  }

  static double replicated() {
    return Scrape.of(cluster).sum(CROSS_RACK_SENT_BYTES_TOTAL, "traffic", "replication");
  }

  /// Each record must be there once, in order, for a consumer in each rack.
  void checkEveryReplica() {
    assertThat(sent).allSatisfy(each -> assertThat(each).succeedsWithin(Duration.ofMinutes(2)));
    for (int rack = 1; rack <= 3; rack++) {
      check(rack);
    }
  }

  void check(int rack) {
    int[] read = new int[PARTITIONS];
    try (var consumer =
        traffic.consumer(
            Map.of("client.rack", "rack-" + rack, "isolation.level", "read_committed"))) {
      Waits.await()
          .pollInSameThread()
          .until(
              () -> {
                for (var record : consumer.poll(Duration.ofSeconds(1))) {
                  int number = read[record.partition()]++ * PARTITIONS + record.partition();
                  assertThat(Arrays.equals(record.value(), value(number)))
                      .as("%d", number)
                      .isTrue();
                }
                return Arrays.stream(read).sum() == sent.size();
              });
    }
  }

  AdminResult alter(TopicId topic, String transit) {
    return alter(topic, "floe.transit", transit);
  }

  AdminResult alter(TopicId topic, String key, String value) {
    var update = List.of(new ConfigUpdate(key, value));
    return cluster
        .node(1)
        .admin()
        .alterTopic(
            Caller.NODE, new TopicChange(topic, TopicChange.ANY_VERSION, update, null), false)
        .toCompletableFuture()
        .join();
  }

  static List<Path> parcels() {
    Path folder =
        objects.resolve(cluster.node(1).log().metadata().clusterId() + "/" + TopicId.PARCELS);
    List<Path> files = new ArrayList<>();
    for (int node = 1; node <= 3; node++) {
      File[] listed = folder.resolve(Integer.toString(node)).toFile().listFiles();
      Stream.ofNullable(listed).flatMap(Arrays::stream).map(File::toPath).forEach(files::add);
    }
    return files;
  }
}
