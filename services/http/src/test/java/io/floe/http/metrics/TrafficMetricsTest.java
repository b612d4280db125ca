package io.floe.http.metrics;

import static io.floe.api.metrics.Metric.APPENDS_REFUSED_TOTAL;
import static io.floe.api.metrics.Metric.APPEND_DURATION_SECONDS;
import static io.floe.api.metrics.Metric.PEER_SENT_BYTES_TOTAL;
import static io.floe.api.metrics.Metric.STORE_QUEUE_DURATION_SECONDS;
import static io.floe.api.metrics.Metric.STORE_SYNC_DURATION_SECONDS;
import static io.floe.api.metrics.Metric.STORE_WRITE_DURATION_SECONDS;
import static io.floe.api.metrics.Metric.STORE_WRITTEN_BYTES_TOTAL;
import static io.floe.api.metrics.Metric.TOPIC_IN_BYTES_TOTAL;
import static io.floe.api.metrics.Metric.TOPIC_IN_RECORDS_TOTAL;
import static io.floe.api.metrics.Metric.TOPIC_OUT_BYTES_TOTAL;
import static io.floe.api.metrics.Metric.TOPIC_SIZE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.api.Caller;
import io.floe.api.wire.Frame;
import io.floe.api.wire.FrameReader;
import io.floe.api.wire.Reply;
import io.floe.api.wire.ReplyCodec;
import io.floe.api.wire.Request;
import io.floe.api.wire.RequestCodec;
import io.floe.api.wire.Wire;
import io.floe.http.testing.Client;
import io.floe.http.testing.Eventually;
import io.floe.http.testing.Scrape;
import io.floe.http.testing.TestCluster;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.Compression;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.junit.jupiter.api.Test;

/// The counters of topics, in `/metrics` and `/v1/statistics`, against what clients sent and read.
class TrafficMetricsTest {
  private final TestCluster cluster = TestCluster.shared();

  @Test
  void countsExactlyWhatKafkaClientsSentAndRead() throws Exception {
    Traffic traffic = Traffic.create(cluster, "metrics-kafka", 6, Map.of());
    awaitCountersAtZero(traffic);
    Scrape before = Scrape.of(cluster);

    double sentBytes = traffic.produce(100, 100) + traffic.produce(2, 40_000);
    Scrape produced = Scrape.of(cluster);
    assertThat(produced.sum(TOPIC_IN_RECORDS_TOTAL, "topic", traffic.topic())).isEqualTo(612);
    assertThat(produced.sum(TOPIC_IN_BYTES_TOTAL, "topic", traffic.topic())).isEqualTo(sentBytes);
    assertThat(produced.count(APPEND_DURATION_SECONDS) - before.count(APPEND_DURATION_SECONDS))
        .isGreaterThanOrEqualTo(12);
    Eventually.holds(
        () -> {
          Scrape now = Scrape.of(cluster);
          assertThat(
                  now.sum(PEER_SENT_BYTES_TOTAL, "lane", "data")
                      - before.sum(PEER_SENT_BYTES_TOTAL, "lane", "data"))
              .isGreaterThan(sentBytes);
          assertThat(now.sum(STORE_WRITTEN_BYTES_TOTAL) - before.sum(STORE_WRITTEN_BYTES_TOTAL))
              .isGreaterThan(2 * sentBytes);
          for (var phase :
              List.of(
                  STORE_QUEUE_DURATION_SECONDS,
                  STORE_WRITE_DURATION_SECONDS,
                  STORE_SYNC_DURATION_SECONDS)) {
            assertThat(now.count(phase)).as("%s", phase).isGreaterThan(before.count(phase));
          }
          assertThat(now.sum(TOPIC_SIZE_BYTES, "topic", traffic.topic()))
              .isGreaterThanOrEqualTo(3 * sentBytes);
        });
    assertThat(Scrape.of(cluster).sum(TOPIC_OUT_BYTES_TOTAL, "topic", traffic.topic()))
        .as("replication is not counted")
        .isZero();

    // A response has room for one large batch, so the node reads others that it cannot send.
    try (var consumer = traffic.consumer(Map.of("fetch.max.bytes", 100_000))) {
      Traffic.read(consumer, 612);
    }
    Eventually.holds(
        () ->
            assertThat(Scrape.of(cluster).sum(TOPIC_OUT_BYTES_TOTAL, "topic", traffic.topic()))
                .isEqualTo(sentBytes));

    JsonNode nodes = statistics("?topics=absent," + traffic.topic());
    assertThat(nodes.findValues("available")).hasSize(3).allMatch(JsonNode::booleanValue);
    assertThat(nodes.findValuesAsText("name")).containsOnly(traffic.topic());
    assertThat(sumOfTopics(nodes, "inRecords")).isEqualTo(612);
    assertThat(sumOfTopics(nodes, "inBytes")).isEqualTo(sentBytes);
    assertThat(sumOfTopics(nodes, "outBytes")).isEqualTo(sentBytes);
    assertThat(sumOfTopics(nodes, "sizeBytes")).isGreaterThan(sentBytes);
  }

  @Test
  void duplicatesAndRefusedBatchesAreNotRecordsIn() throws Exception {
    Traffic traffic =
        Traffic.create(cluster, "metrics-native", 1, Map.of("max.message.bytes", "500"));
    int port = cluster.server(traffic.leader(0)).listeners().nativeClients().port();
    long producer = cluster.node(1).log().nextProducerId(Caller.NODE).toCompletableFuture().join();
    int sizeBytes = batch(producer, 0, 10).remaining();
    Scrape before = Scrape.of(cluster);

    try (Connection node = new Connection(port)) {
      node.ask(new Request.Hello(Wire.VERSION_MIN, Wire.VERSION_MAX, "test"));
      for (boolean isDuplicate : new boolean[] {false, true}) {
        assertThat(node.ask(new Request.Produce(traffic.partition(0), batch(producer, 0, 10))))
            .isInstanceOfSatisfying(
                Reply.Appended.class,
                reply -> assertThat(reply.isDuplicate()).isEqualTo(isDuplicate));
      }
      node.ask(new Request.Produce(traffic.partition(0), batch(producer, 9, 10)));
      node.ask(new Request.Produce(traffic.partition(0), batch(producer, 2, 1_000)));
      // The followers may have acknowledged before the leader's own disk.
      Eventually.holds(
          () ->
              assertThat(node.ask(new Request.Fetch(traffic.partition(0), 0, -1, 1 << 20)))
                  .isInstanceOf(Reply.Batches.class));
    }
    assertThatThrownBy(() -> traffic.produce(1, 1_000))
        .hasCauseInstanceOf(RecordTooLargeException.class);

    Scrape after = Scrape.of(cluster);
    assertThat(after.sum(TOPIC_IN_RECORDS_TOTAL, "topic", traffic.topic())).isEqualTo(2);
    assertThat(after.sum(TOPIC_IN_BYTES_TOTAL, "topic", traffic.topic())).isEqualTo(sizeBytes);
    assertThat(after.sum(TOPIC_OUT_BYTES_TOTAL, "topic", traffic.topic())).isEqualTo(sizeBytes);
    Map.of("out_of_order_sequence", 1, "invalid", 2)
        .forEach(
            (reason, count) ->
                assertThat(after.sum(APPENDS_REFUSED_TOTAL, "reason", reason))
                    .as(reason)
                    .isGreaterThanOrEqualTo(
                        before.sum(APPENDS_REFUSED_TOTAL, "reason", reason) + count));
  }

  @Test
  void countsRecordsThatComeAndGoOverHttp() {
    Traffic traffic = Traffic.create(cluster, "metrics-http", 1, Map.of());
    String records = "/v1/topics/" + traffic.topic() + "/records";
    Client follower = cluster.client(2);
    follower.send("POST", records, "{\"records\": [{\"value\": 1}, {\"value\": 2}]}").json(200);
    Eventually.holds(
        () -> assertThat(follower.get(records).json(200).findValues("value")).hasSize(2));

    Scrape leader = Scrape.of(cluster.client(traffic.leader(0)));
    assertThat(leader.sum(TOPIC_IN_RECORDS_TOTAL, "topic", traffic.topic())).isEqualTo(2);
    assertThat(leader.sum(TOPIC_OUT_BYTES_TOTAL, "topic", traffic.topic()))
        .isPositive()
        .isEqualTo(leader.sum(TOPIC_IN_BYTES_TOTAL, "topic", traffic.topic()));
  }

  @Test
  void deletionRemovesTheSeriesOfATopicButNotItsShareOfTheTotals() throws Exception {
    Traffic first = Traffic.create(cluster, "metrics-again", 1, Map.of());
    first.produce(5, 10);
    String leader = "?node=" + first.leader(0);
    long total = statistics(leader).get(0).get("inRecords").longValue();
    assertThat(total).isGreaterThanOrEqualTo(5);

    cluster
        .node(1)
        .admin()
        .deleteTopic(Caller.NODE, first.id(), false)
        .toCompletableFuture()
        .join();
    Eventually.holds(
        () ->
            assertThat(Scrape.of(cluster).all())
                .noneMatch(each -> each.labels().containsValue(first.topic())));
    assertThat(statistics(leader).get(0).get("inRecords").longValue())
        .isGreaterThanOrEqualTo(total);

    Traffic second = Traffic.create(cluster, first.topic(), 1, Map.of());
    awaitCountersAtZero(second);
  }

  @Test
  void statisticsRefuseTooManyTopicsAndUnknownNodes() {
    String names = IntStream.range(0, 101).mapToObj(i -> "t" + i).collect(Collectors.joining(","));
    JsonNode problem = cluster.client(1).get("/v1/statistics?topics=" + names).json(400);
    assertThat(problem.get("field").asText()).isEqualTo("topics");
    assertThat(problem.get("limit").asInt()).isEqualTo(100);
    assertThat(cluster.client(1).get("/v1/statistics?node=77").status()).isEqualTo(404);
  }

  private void awaitCountersAtZero(Traffic traffic) {
    Eventually.holds(
        () ->
            assertThat(Scrape.of(cluster).samples(TOPIC_IN_RECORDS_TOTAL, "topic", traffic.topic()))
                .extracting(Scrape.Sample::value)
                .containsExactly(0.0, 0.0, 0.0));
  }

  /// A busy machine can make a node miss the short timeout.
  private JsonNode statistics(String query) {
    JsonNode[] nodes = new JsonNode[1];
    Eventually.holds(
        () -> {
          nodes[0] = cluster.client(2).get("/v1/statistics" + query).json(200).get("nodes");
          assertThat(nodes[0].findValues("available")).allMatch(JsonNode::booleanValue);
        });
    return nodes[0];
  }

  private static double sumOfTopics(JsonNode nodes, String field) {
    return nodes.findValues("topics").stream()
        .mapToDouble(topics -> topics.get(0).get(field).doubleValue())
        .sum();
  }

  /// Two records.
  private static ByteBuffer batch(long producer, int sequence, int valueBytes) {
    long now = System.currentTimeMillis();
    return new BatchBuilder(Compression.NONE, 1 << 16)
        .begin(0)
        .producer(producer, (short) 0, sequence)
        .append(now, null, ByteBuffer.allocate(valueBytes))
        .append(now, null, ByteBuffer.allocate(valueBytes))
        .build();
  }

  /// A connection of the native protocol.
  private static final class Connection implements AutoCloseable {
    private final SocketChannel channel;
    private final FrameReader replies;

    Connection(int port) throws IOException {
      channel = SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      replies = new FrameReader(channel::read, 1 << 20, _ -> {});
    }

    Reply ask(Request request) {
      Frame frame = RequestCodec.encode(0, request);
      try {
        channel.write(frame.head());
        channel.write(frame.payload());
        return ReplyCodec.decode(replies.next()).reply();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
