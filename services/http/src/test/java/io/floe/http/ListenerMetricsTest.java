package io.floe.http;

import static io.floe.api.metrics.Metric.BUFFER_LIMIT_BYTES;
import static io.floe.api.metrics.Metric.BUFFER_USED_BYTES;
import static io.floe.api.metrics.Metric.CONNECTIONS;
import static io.floe.api.metrics.Metric.CONNECTIONS_REJECTED_TOTAL;
import static io.floe.api.metrics.Metric.REQUESTS_TOTAL;
import static io.floe.api.metrics.Metric.REQUEST_DURATION_SECONDS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.node.HostPort;
import io.floe.api.Caller;
import io.floe.api.admin.TopicSpec;
import io.floe.api.metrics.Metric;
import io.floe.api.wire.FrameReader;
import io.floe.api.wire.FrameWriter;
import io.floe.api.wire.Reply;
import io.floe.api.wire.ReplyCodec;
import io.floe.api.wire.Request;
import io.floe.api.wire.RequestCodec;
import io.floe.api.wire.Wire;
import io.floe.http.testing.Eventually;
import io.floe.http.testing.Scrape;
import io.floe.http.testing.TestCluster;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.Compression;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares the metrics of each listener with what its clients have sent. The node is this class's
/// own, because the metrics have no label that would tell tests apart.
@Tag("full")
class ListenerMetricsTest {
  private static final int KAFKA_CONNECTIONS_MAX = 8;

  private static TestCluster cluster;
  private static PartitionId partition;

  @BeforeAll
  static void start() {
    cluster =
        TestCluster.start(
            1,
            """
            floe.gateway.connections-per-address-max = %d
            floe.gateway.listeners.outside { listen-host = "127.0.0.1", listen-port = 0 }
            floe.native.connections-max = 1
            floe.walrus { listen = "127.0.0.1:0", connections-max = 1 }
            """
                .formatted(KAFKA_CONNECTIONS_MAX));
    TopicSpec topic = TopicSpec.of("t", 1, 1, Map.of());
    cluster.node(1).admin().createTopic(Caller.NODE, topic, false).toCompletableFuture().join();
    partition = new PartitionId(topic.id(), 0);
    cluster
        .client(1)
        .send("POST", "/v1/topics/t/records", "{\"records\":[{\"value\":1}]}")
        .json(200);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static double value(Metric metric, String... labels) {
    return Scrape.of(cluster).sum(metric, labels);
  }

  private static double requests(String listener, String api, String error) {
    return value(REQUESTS_TOTAL, "listener", listener, "api", api, "error", error);
  }

  private static void awaitConnections(String listener, int count) {
    Eventually.holds(() -> assertThat(value(CONNECTIONS, "listener", listener)).isEqualTo(count));
  }

  private static SocketChannel connect(HostPort address) throws IOException {
    return SocketChannel.open(new InetSocketAddress(address.host(), address.port()));
  }

  private static void assertRejects(HostPort address, String listener, String reason)
      throws IOException {
    assertThat(
            Scrape.of(cluster)
                .samples(CONNECTIONS_REJECTED_TOTAL, "listener", listener, "reason", reason))
        .extracting(Scrape.Sample::value)
        .containsExactly(0.0);
    try (SocketChannel extra = connect(address)) {
      assertThat(extra.read(ByteBuffer.allocate(1))).isEqualTo(-1);
    }
    assertThat(value(CONNECTIONS_REJECTED_TOTAL, "listener", listener, "reason", reason))
        .isEqualTo(1);
  }

  private static void produce(HostPort address, String acks, int requests) {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            address.toString(),
            "acks",
            acks,
            "retries",
            0,
            "enable.idempotence",
            false);
    try (KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      for (int i = 0; i < requests; i++) {
        var _ = producer.send(new ProducerRecord<>("t", new byte[10]));
        producer.flush();
      }
    }
  }

  @Test
  void countsEachKafkaListenerByItself() throws IOException {
    HostPort inside = cluster.server(1).listeners().kafka();
    HostPort outside = cluster.server(1).listeners().kafkaListeners().getLast().bound();
    produce(inside, "all", 7);
    assertThat(requests("kafka", "Produce", "none")).isEqualTo(7);
    assertThat(
            Scrape.of(cluster)
                .count(REQUEST_DURATION_SECONDS, "listener", "kafka", "api", "Produce"))
        .isEqualTo(7);
    // This producer disconnects while its last appends are in progress.
    produce(outside, "0", 5);
    Eventually.holds(() -> assertThat(requests("kafka:OUTSIDE", "Produce", "none")).isEqualTo(5));
    assertThat(requests("kafka", "Produce", "none")).isEqualTo(7);
    awaitConnections("kafka", 0);
    awaitConnections("kafka:OUTSIDE", 0);

    List<SocketChannel> open = new ArrayList<>();
    for (int i = 0; i < KAFKA_CONNECTIONS_MAX; i++) {
      open.add(connect(inside));
    }
    awaitConnections("kafka", KAFKA_CONNECTIONS_MAX);
    assertRejects(outside, "kafka:OUTSIDE", "connections-per-address-max");
    open.getFirst().write(ByteBuffer.allocate(8).putInt(0, 1 << 20));
    Eventually.holds(
        () ->
            assertThat(value(BUFFER_USED_BYTES, "pool", "kafka-requests"))
                .isGreaterThanOrEqualTo(1 << 20));
    for (SocketChannel channel : open) {
      channel.close();
    }
    Eventually.holds(() -> assertThat(value(BUFFER_USED_BYTES, "pool", "kafka-requests")).isZero());
    assertThat(value(BUFFER_LIMIT_BYTES, "pool", "kafka-requests")).isEqualTo(128 << 20);
    assertThat(value(BUFFER_LIMIT_BYTES, "pool", "kafka-responses")).isEqualTo(256 << 20);
  }

  @Test
  void countsNativeRequests() throws IOException {
    HostPort address = cluster.server(1).listeners().nativeClients();
    ByteBuffer batch =
        new BatchBuilder(Compression.NONE, 100)
            .append(System.currentTimeMillis(), null, null)
            .build();
    try (SocketChannel channel = connect(address)) {
      FrameWriter out = new FrameWriter(channel);
      FrameReader in = new FrameReader(channel::read, Wire.FRAME_BYTES_MAX_DEFAULT, _ -> {});
      for (Request request :
          List.of(
              new Request.Hello(Wire.VERSION_MIN, Wire.VERSION_MAX, "test"),
              new Request.Produce(partition, batch.duplicate()),
              new Request.Produce(partition, batch.duplicate()),
              new Request.Produce(partition, batch.slice(0, 10)),
              new Request.Fetch(partition, 0, -1, 1),
              new Request.Fetch(partition, 1_000, -1, 1),
              new Request.Locate(partition, Request.Position.LATEST, 0),
              new Request.Await(partition, 0))) {
        out.put(RequestCodec.encode(1, request));
        out.flush();
        assertThat(ReplyCodec.decode(in.next()).reply()).isNotInstanceOf(Reply.Failed.class);
      }
      assertThat(requests("native", "Produce", "none")).isEqualTo(2);
      assertThat(requests("native", "Produce", "INVALID")).isEqualTo(1);
      assertThat(requests("native", "Fetch", "none")).isEqualTo(1);
      assertThat(requests("native", "Fetch", "OUT_OF_RANGE")).isEqualTo(1);
      assertThat(value(REQUESTS_TOTAL, "listener", "native")).isEqualTo(8);
      awaitConnections("native", 1);
      assertRejects(address, "native", "connections-max");
      channel.write(ByteBuffer.allocate(8).putInt(0, 1 << 20));
      Eventually.holds(
          () -> assertThat(value(BUFFER_USED_BYTES, "pool", "native-requests")).isEqualTo(1 << 20));
    }
    awaitConnections("native", 0);
    assertThat(value(BUFFER_LIMIT_BYTES, "pool", "native-requests")).isEqualTo(128 << 20);
  }

  @Test
  void countsWalrusCommands() throws IOException {
    HostPort address = cluster.server(1).listeners().walrus();
    try (SocketChannel channel = connect(address)) {
      DataInputStream in = new DataInputStream(channel.socket().getInputStream());
      for (String command : List.of("REGISTER w", "PUT w a", "PUT w b", "STATE none", "HELLO")) {
        ByteBuffer frame = ByteBuffer.allocate(4 + command.length()).order(ByteOrder.LITTLE_ENDIAN);
        channel.write(frame.putInt(command.length()).put(command.getBytes(UTF_8)).flip());
        in.skipNBytes(Integer.reverseBytes(in.readInt()));
      }
      assertThat(requests("walrus", "PUT", "none")).isEqualTo(2);
      assertThat(requests("walrus", "STATE", "ERR")).isEqualTo(1);
      assertThat(requests("walrus", "unknown", "ERR")).isEqualTo(1);
      assertThat(value(REQUESTS_TOTAL, "listener", "walrus")).isEqualTo(5);
      awaitConnections("walrus", 1);
      assertRejects(address, "walrus", "connections-max");
    }
    awaitConnections("walrus", 0);
  }
}
