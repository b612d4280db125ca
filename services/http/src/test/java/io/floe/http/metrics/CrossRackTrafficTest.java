package io.floe.http.metrics;

import static io.floe.api.metrics.Metric.CROSS_RACK_SENT_BYTES_TOTAL;
import static io.floe.api.metrics.Metric.TOPIC_IN_BYTES_TOTAL;
import static io.floe.api.metrics.Metric.TOPIC_OUT_BYTES_TOTAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.Caller;
import io.floe.api.metrics.Metric;
import io.floe.http.testing.ClassOrder;
import io.floe.http.testing.Eventually;
import io.floe.http.testing.Scrape;
import io.floe.http.testing.TestCluster;
import io.floe.model.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/// How often a produced byte crosses between racks, for Kafka clients in the rack of node 1. The
/// `RESULT` lines of the full suite are the figures of `docs/operating/sizing.md`.
@Order(ClassOrder.OWN_NODES)
class CrossRackTrafficTest {
  private static final int RECORDS = Boolean.getBoolean("floe.test.full") ? 20_000 : 4_000;
  private static final int PARTITIONS = 6;
  private static TestCluster cluster;

  /// For each produced byte.
  private record Crossings(double produce, double replication, double fetch, double countedFetch) {}

  @BeforeAll
  static void start() {
    cluster = TestCluster.start(3, "floe.node.rack = \"rack-{id}\"");
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void withRackAwareClientsOnlyReplicationCrosses() {
    Crossings crossings =
        measure(
            "aware",
            Map.of("client.rack", "rack-1", "partitioner.rack.aware", true),
            Map.of("client.rack", "rack-1"));

    assertThat(crossings.produce()).isZero();
    assertThat(crossings.replication()).isGreaterThanOrEqualTo(2);
    assertThat(crossings.fetch()).isZero();
    assertThat(crossings.countedFetch()).isZero();
  }

  @Test
  void aConsumerReadsNearbyWhatAProducerSentToOtherRacks() {
    Crossings crossings = measure("nearby", Map.of(), Map.of("client.rack", "rack-1"));

    assertThat(crossings.produce()).isPositive();
    assertThat(crossings.fetch()).isZero();
    assertThat(crossings.countedFetch()).isZero();
  }

  @Test
  void aConsumerWithoutARackIsNotCounted() {
    Crossings crossings = measure("plain", Map.of(), Map.of());

    assertThat(crossings.fetch()).isPositive();
    assertThat(crossings.countedFetch()).isZero();
  }

  @Test
  void aConsumerInARackWithoutAReplicaIsCounted() {
    assertThat(measure("far", Map.of(), Map.of("client.rack", "rack-4")).countedFetch())
        .isGreaterThanOrEqualTo(1);
  }

  private static Crossings measure(
      String topic, Map<String, Object> producer, Map<String, Object> consumer) {
    Traffic traffic = Traffic.create(cluster, topic, PARTITIONS, Map.of());
    double replicatedBefore = counted("replication");
    double fetchedBefore = counted("fetch");
    produce(topic, producer);
    awaitReplicas(traffic);
    try (var reader = traffic.consumer(consumer)) {
      Traffic.read(reader, RECORDS);
    }
    double bytes = Scrape.of(cluster).sum(TOPIC_IN_BYTES_TOTAL, "topic", topic);
    Crossings crossings =
        new Crossings(
            inOtherRacks(TOPIC_IN_BYTES_TOTAL, topic) / bytes,
            (counted("replication") - replicatedBefore) / bytes,
            inOtherRacks(TOPIC_OUT_BYTES_TOTAL, topic) / bytes,
            (counted("fetch") - fetchedBefore) / bytes);
    System.out.println("RESULT " + topic + ": " + crossings);
    return crossings;
  }

  private static void produce(String topic, Map<String, Object> more) {
    Map<String, Object> settings = new HashMap<>(more);
    settings.put("bootstrap.servers", cluster.bootstrap());
    try (var producer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      for (int i = 0; i < RECORDS; i++) {
        var _ = producer.send(new ProducerRecord<>(topic, new byte[1024]));
      }
    }
  }

  /// A leader sends a consumer only to a follower that has the records.
  private static void awaitReplicas(Traffic traffic) {
    for (int index = 0; index < PARTITIONS; index++) {
      int leader = traffic.leader(index);
      var log = cluster.node(leader).log().partition(Caller.NODE, traffic.partition(index));
      List<NodeId> followers =
          cluster.running().stream().filter(id -> id != leader).map(NodeId::new).toList();
      if (log.highWatermark() > 0) {
        Eventually.holds(
            () -> assertThat(log.holders(log.highWatermark() - 1)).containsAll(followers));
      }
    }
  }

  private static double counted(String traffic) {
    return Scrape.of(cluster).sum(CROSS_RACK_SENT_BYTES_TOTAL, "traffic", traffic);
  }

  private static double inOtherRacks(Metric metric, String topic) {
    return Scrape.of(cluster.client(2)).sum(metric, "topic", topic)
        + Scrape.of(cluster.client(3)).sum(metric, "topic", topic);
  }
}
