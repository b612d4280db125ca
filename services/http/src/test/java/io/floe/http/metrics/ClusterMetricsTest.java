package io.floe.http.metrics;

import static io.floe.api.metrics.Metric.DOCTOR_FINDINGS;
import static io.floe.api.metrics.Metric.DOCTOR_PARTITIONS;
import static io.floe.api.metrics.Metric.METADATA_IS_LEADER;
import static io.floe.api.metrics.Metric.METADATA_TERM;
import static io.floe.api.metrics.Metric.PEER_CONNECTED;
import static io.floe.api.metrics.Metric.PEER_RTT_SECONDS;
import static io.floe.api.metrics.Metric.TOPIC_IN_BYTES_TOTAL;
import static io.floe.api.metrics.Metric.TOPIC_IN_RECORDS_TOTAL;
import static io.floe.api.metrics.Metric.TOPIC_OUT_BYTES_TOTAL;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.admin.TopicSpec;
import io.floe.api.log.PartitionLog;
import io.floe.http.testing.Client;
import io.floe.http.testing.Eventually;
import io.floe.http.testing.Scrape;
import io.floe.http.testing.TestCluster;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// Metrics that need racks, a Walrus listener, many topics, or a node that stops.
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ClusterMetricsTest {
  private static TestCluster cluster;

  @BeforeAll
  static void start() {
    cluster =
        TestCluster.start(
            3,
            """
            floe.metrics.refresh-interval = 250 ms
            floe.node.rack = "rack-{id}"
            floe.walrus.listen = "127.0.0.1:0"
            """);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  @Order(1)
  void aFollowerCountsWhatItDelivers() throws Exception {
    Traffic traffic = Traffic.create(cluster, "nearby", 1, Map.of());
    double sentBytes = traffic.produce(10, 10_000);
    // The leader sends the consumer only to a follower that has the records.
    Eventually.holds(
        () ->
            assertThat(
                    cluster.node(1).log().partition(Caller.NODE, traffic.partition(0)).holders(0))
                .contains(new NodeId(2)));
    try (var consumer = traffic.consumer(Map.of("client.rack", "rack-2"))) {
      Traffic.read(consumer, 10);
    }
    assertThat(Scrape.of(cluster).samples(TOPIC_OUT_BYTES_TOTAL, "topic", traffic.topic()))
        .extracting(Scrape.Sample::value)
        .containsExactly(0.0, sentBytes, 0.0);
  }

  @Test
  @Order(2)
  void countsTheRecordsOfWalrusClients() throws IOException {
    Traffic.create(cluster, "walrus", 1, Map.of());
    int port = cluster.server(2).listeners().walrus().port();
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      assertThat(ask(socket, "PUT walrus hello")).isEqualTo("OK");
      Eventually.holds(() -> assertThat(ask(socket, "GET walrus")).isEqualTo("OK hello"));
    }
    Scrape leader = Scrape.of(cluster.client(1));
    assertThat(leader.sum(TOPIC_IN_RECORDS_TOTAL, "topic", "walrus")).isEqualTo(1);
    assertThat(leader.sum(TOPIC_OUT_BYTES_TOTAL, "topic", "walrus"))
        .isPositive()
        .isEqualTo(leader.sum(TOPIC_IN_BYTES_TOTAL, "topic", "walrus"));
  }

  @Test
  @Order(3)
  void showsTheLossAndReturnOfTheMetadataLeader() {
    Traffic.create(cluster, "lost", 3, Map.of());
    int lost =
        cluster.running().stream()
            .filter(id -> Scrape.of(cluster.client(id)).sum(METADATA_IS_LEADER) == 1)
            .findFirst()
            .orElseThrow();
    String peer = Integer.toString(lost);
    Client survivor = cluster.client(lost % 3 + 1);
    double term = Scrape.of(survivor).sum(METADATA_TERM);
    long startTime = statistics(cluster.client(lost), lost).get("startTime").longValue();

    cluster.stop(lost);
    Eventually.holds(
        () -> {
          Scrape scrape = Scrape.of(survivor);
          assertThat(scrape.samples(PEER_CONNECTED, "peer", peer))
              .extracting(Scrape.Sample::value)
              .containsExactly(0.0);
          assertThat(scrape.has(PEER_RTT_SECONDS, "peer", peer)).isFalse();
          assertThat(scrape.sum(DOCTOR_FINDINGS, "kind", "NODE_DOWN", "severity", "WARN")).isOne();
          assertThat(scrape.sum(DOCTOR_PARTITIONS, "kind", "UNDER_REPLICATED"))
              .isGreaterThanOrEqualTo(3);
          assertThat(scrape.sum(METADATA_TERM)).isGreaterThan(term);
          assertThat(Scrape.of(cluster).sum(METADATA_IS_LEADER)).isOne();
          assertThat(survivor.get("/v1/statistics").json(200).findValues("available"))
              .extracting(JsonNode::booleanValue)
              .containsExactly(lost != 1, lost != 2, lost != 3);
        });

    cluster.start(lost);
    Eventually.holds(
        () -> {
          Scrape scrape = Scrape.of(survivor);
          assertThat(scrape.sum(PEER_CONNECTED, "peer", peer)).isOne();
          assertThat(scrape.sum(PEER_RTT_SECONDS, "peer", peer)).isPositive();
          assertThat(scrape.samples(DOCTOR_FINDINGS, "kind", "NODE_DOWN"))
              .extracting(Scrape.Sample::value)
              .containsExactly(0.0);
          assertThat(statistics(survivor, lost).get("startTime").asLong()).isGreaterThan(startTime);
        });
  }

  @Test
  @Order(4)
  void statisticsAreExactForATopicInTheOverflowSeries() throws Exception {
    LogService node = cluster.node(1);
    List<TopicSpec> many =
        IntStream.range(0, LimitedMetrics.SERIES_MAX)
            .mapToObj(
                i ->
                    TopicSpec.of("many-" + i, 1, 1, Map.of())
                        .withAssignment(List.of(List.of(new NodeId(1)))))
            .toList();
    many.stream()
        .map(topic -> node.admin().createTopic(Caller.NODE, topic, false).toCompletableFuture())
        .toList()
        .forEach(CompletableFuture::join);
    for (TopicSpec topic : many) {
      Eventually.holds(
          () -> {
            PartitionLog log = node.log().partition(Caller.NODE, new PartitionId(topic.id(), 0));
            assertThat(log).isNotNull();
            log.countDelivered(1);
          });
    }
    assertThat(Scrape.of(cluster.client(1)).samples(TOPIC_IN_RECORDS_TOTAL)).hasSize(1_001);

    Traffic.create(cluster, "late", 1, Map.of()).produce(5, 10);
    Scrape scrape = Scrape.of(cluster.client(1));
    assertThat(scrape.has(TOPIC_IN_RECORDS_TOTAL, "topic", "late")).isFalse();
    assertThat(scrape.sum(TOPIC_IN_RECORDS_TOTAL, "topic", "(other)")).isEqualTo(5);
    JsonNode statistics = cluster.client(1).get("/v1/statistics?node=1&topics=late").json(200);
    assertThat(statistics.at("/nodes/0/topics/0/inRecords").asInt()).isEqualTo(5);
  }

  private static JsonNode statistics(Client client, int node) {
    return client.get("/v1/statistics?node=" + node).json(200).get("nodes").get(0);
  }

  private static String ask(Socket socket, String command) {
    byte[] request = command.getBytes(StandardCharsets.UTF_8);
    ByteBuffer length = ByteBuffer.allocate(4).order(ByteOrder.LITTLE_ENDIAN);
    try {
      socket.getOutputStream().write(length.putInt(0, request.length).array());
      socket.getOutputStream().write(request);
      length.put(0, socket.getInputStream().readNBytes(4));
      return new String(
          socket.getInputStream().readNBytes(length.getInt(0)), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
