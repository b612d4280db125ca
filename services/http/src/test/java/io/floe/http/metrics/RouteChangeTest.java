package io.floe.http.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.floe.http.testing.ClassOrder;
import io.floe.http.testing.Eventually;
import io.floe.http.testing.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Java's producer leaves its relay, node 1, while a batch waits there. Its next batch reaches the
/// leader, node 2, first. The refusal waits behind a slower request on that connection, and so
/// arrives after the first batch's acknowledgement.
@Order(ClassOrder.OWN_NODES)
class RouteChangeTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final int RELAY = 1;
  private static final int LEADER = 2;

  /// Has no replica in the producer's rack, and so waits for a parcel of node 2.
  private static final String SLOW = "slow";

  @TempDir static Path objects;
  private static TestCluster cluster;
  private static Admin admin;

  private final List<Future<RecordMetadata>> sent = new ArrayList<>();
  private Traffic traffic;
  private KafkaProducer<String, String> producer;

  @BeforeAll
  static void start() {
    cluster =
        TestCluster.start(
            3,
            (id, _) ->
                ConfigFactory.parseString(
                    """
                    floe.node.rack = rack-%d
                    floe.tiering { url = "file://%s", transit.linger = %d s }
                    """
                        .formatted(id, objects, id)));
    admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()));
    NewTopic slow = new NewTopic(SLOW, Map.of(0, List.of(LEADER, 3))).configs(ThreeRacks.STORE);
    assertThat(admin.createTopics(List.of(slow)).all()).succeedsWithin(PATIENCE);
  }

  @AfterAll
  static void stop() {
    admin.close();
    cluster.close();
  }

  @AfterEach
  void closeProducer() {
    producer.close();
  }

  @Test
  void anIdempotentProducerKeepsItsEpoch() throws Exception {
    create("idempotent", Map.of());
    overtake();

    checkOffsets();
    TopicPartition partition = new TopicPartition(traffic.topic(), 1);
    assertThat(
            admin
                .describeProducers(List.of(partition))
                .partitionResult(partition)
                .get()
                .activeProducers())
        .singleElement()
        .matches(state -> state.producerEpoch() == 0, "has epoch 0");
  }

  @Test
  void aTransactionCommits() {
    create("transactional", Map.of("transactional.id", "changing"));
    producer.initTransactions();
    producer.beginTransaction();
    overtake();

    checkOffsets();
    producer.commitTransaction();
  }

  private void create(String topic, Map<String, Object> more) {
    traffic = Traffic.create(cluster, topic, 3, Map.of());
    Map<String, Object> settings = new HashMap<>(more);
    settings.put("bootstrap.servers", cluster.bootstrap());
    settings.put("client.id", "app,floe.rack=rack-1");
    settings.put("metadata.max.age.ms", 50);
    settings.put("linger.ms", 0);
    producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  /// A busy machine can miss the moment, so this ends when a batch has had to be repeated.
  private void overtake() {
    // Gives the producer an idle connection to node 3 for its metadata requests.
    assertThat(producer.send(record(traffic.topic(), 2))).succeedsWithin(PATIENCE);
    send();
    producer.flush();
    double before = retries();
    Eventually.holds(
        () -> {
          route("store", RELAY);
          Future<RecordMetadata> slow = producer.send(record(SLOW, 0));
          send();
          route("direct", LEADER);
          send();
          assertThat(slow).succeedsWithin(PATIENCE);
          producer.flush();
          assertThat(retries() > before || sent.getLast().state() == Future.State.FAILED)
              .as("a batch was refused")
              .isTrue();
        });
  }

  private static ProducerRecord<String, String> record(String topic, int partition) {
    return new ProducerRecord<>(topic, partition, null, "value");
  }

  private void send() {
    sent.add(producer.send(record(traffic.topic(), 1)));
  }

  private void route(String transit, int node) {
    var topic = new ConfigResource(ConfigResource.Type.TOPIC, traffic.topic());
    var set = new AlterConfigOp(new ConfigEntry("floe.transit", transit), AlterConfigOp.OpType.SET);
    assertThat(admin.incrementalAlterConfigs(Map.of(topic, List.of(set))).all())
        .succeedsWithin(PATIENCE);
    Eventually.holds(
        () ->
            assertThat(producer.partitionsFor(traffic.topic()))
                .anyMatch(each -> each.partition() == 1 && each.leader().id() == node));
  }

  private double retries() {
    return producer.metrics().entrySet().stream()
        .filter(metric -> metric.getKey().name().equals("record-retry-total"))
        .filter(metric -> traffic.topic().equals(metric.getKey().tags().get("topic")))
        .mapToDouble(metric -> (double) metric.getValue().metricValue())
        .sum();
  }

  /// Transaction markers come only after the last record.
  private void checkOffsets() {
    for (int i = 0; i < sent.size(); i++) {
      assertThat(sent.get(i))
          .succeedsWithin(PATIENCE)
          .extracting(RecordMetadata::offset)
          .isEqualTo((long) i);
    }
  }
}
