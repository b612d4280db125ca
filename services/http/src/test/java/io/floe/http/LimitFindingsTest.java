package io.floe.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.actors.node.HostPort;
import io.floe.api.Caller;
import io.floe.api.admin.TopicSpec;
import io.floe.api.limits.Limit;
import io.floe.api.wire.FrameWriter;
import io.floe.api.wire.Request;
import io.floe.api.wire.RequestCodec;
import io.floe.api.wire.Wire;
import io.floe.http.testing.ClassOrder;
import io.floe.http.testing.Eventually;
import io.floe.http.testing.TestCluster;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.Compression;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Clients exceed limits, at the second node where they can choose, and the first node's health
/// names each limit.
@Order(ClassOrder.OWN_NODES)
final class LimitFindingsTest {
  private static final int KAFKA_CONNECTIONS_MAX = 50;

  private static TestCluster cluster;

  @BeforeAll
  static void start() {
    cluster =
        TestCluster.start(
            2,
            """
            floe.gateway {
              connections-per-address-max = %d
              batch-bytes-max = 64KiB
              other-request-bytes-max = 64KiB
              topic-name-length-max = 30
            }
            floe.native { connections-max = 2, frame-bytes-max = 2MiB, batch-bytes-max = 32KiB }
            floe.walrus { listen = "127.0.0.1:0", connections-max = 2 }
            floe.http.body-bytes-max = 16KiB
            # The listeners then reach the node through its guards.
            floe.security.authorization { mode = enforce, super-users = ["User:ANONYMOUS"] }
            floe.transactions { partitions = 1, max-id-size = 20, max-partitions = 1 }
            floe.groups.partitions = 1
            floe.groups.kafka.group.consumer.max.size = 1
            """
                .formatted(KAFKA_CONNECTIONS_MAX));
    create("wide", 2, Map.of());
    create("small", 1, Map.of("max.message.bytes", "1000"));
    create(
        "strict",
        1,
        Map.of(
            "max.decompressed.message.bytes",
            "1000",
            "message.timestamp.before.max.ms",
            "3600000"));
  }

  private static void create(String name, int partitions, Map<String, String> configs) {
    TopicSpec topic = TopicSpec.of(name, partitions, 2, configs);
    cluster.node(1).admin().createTopic(Caller.NODE, topic, false).toCompletableFuture().join();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  /// Returns the text of one of the limit's findings.
  private static String awaitFinding(Limit limit) {
    List<String> found = new ArrayList<>();
    Eventually.holds(
        () -> {
          JsonNode health = cluster.client(1).get("/v1/health").json(200);
          for (JsonNode finding : health.get("findings")) {
            if (finding.get("what").asText().startsWith(limit.title() + " refused ")) {
              assertThat(finding.get("kind").asText()).isEqualTo("LIMIT_REACHED");
              assertThat(finding.get("severity").asText()).isEqualTo("INFO");
              found.add(finding.get("what").asText());
            }
          }
          assertThat(found).as("%s in %s", limit, health).isNotEmpty();
        });
    return found.getFirst();
  }

  private static Map<String, Object> client(Object... keysAndValues) {
    Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", cluster.bootstrap()));
    for (int i = 0; i < keysAndValues.length; i += 2) {
      settings.put((String) keysAndValues[i], keysAndValues[i + 1]);
    }
    return settings;
  }

  private static KafkaProducer<byte[], byte[]> producer(Object... settings) {
    return new KafkaProducer<>(
        client(settings), new ByteArraySerializer(), new ByteArraySerializer());
  }

  private static KafkaConsumer<byte[], byte[]> consumer(Object... settings) {
    return new KafkaConsumer<>(
        client(settings), new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  private static Socket connect(HostPort address) throws IOException {
    return new Socket(address.host(), address.port());
  }

  /// Sends bytes that make the node close the connection.
  private static void send(HostPort address, ByteBuffer bytes) throws IOException {
    try (Socket socket = connect(address)) {
      Channels.newChannel(socket.getOutputStream()).write(bytes.clear());
      var _ = socket.getInputStream().read();
    }
  }

  private static void exceedConnections(HostPort address, int max, Limit limit) throws IOException {
    List<Socket> open = new ArrayList<>();
    try {
      for (int i = 0; i <= max; i++) {
        open.add(connect(address));
      }
      assertThat(awaitFinding(limit)).contains("(" + max + " connections").endsWith(" on node 2");
    } finally {
      for (Socket socket : open) {
        socket.close();
      }
    }
  }

  @Test
  void namesTheLimitsOfTransactionsButNoTransactionalId() throws Exception {
    // One hour is the default of Flink's sink.
    try (var slow = producer("transactional.id", "secret", "transaction.timeout.ms", 3_600_000);
        var verbose = producer("transactional.id", "secret".repeat(4));
        var wide = producer("transactional.id", "secret-wide")) {
      assertThatThrownBy(slow::initTransactions).isInstanceOf(KafkaException.class);
      assertThatThrownBy(verbose::initTransactions).isInstanceOf(KafkaException.class);
      wide.initTransactions();
      wide.beginTransaction();
      wide.send(new ProducerRecord<>("wide", 0, null, new byte[1])).get();
      assertThatThrownBy(wide.send(new ProducerRecord<>("wide", 1, null, new byte[1]))::get);
      wide.abortTransaction();
    }

    assertThat(awaitFinding(Limit.TRANSACTION_TIMEOUT))
        .contains("floe.transactions.max-timeout", "3600000 ms", "900000 ms")
        .doesNotContain("secret");
    assertThat(awaitFinding(Limit.TRANSACTIONAL_ID_BYTES)).contains("24 bytes");
    assertThat(awaitFinding(Limit.TRANSACTION_PARTITIONS)).contains("2 partitions");
  }

  @Test
  @Tag("full")
  void namesTheLimitOfAPatternOfTransactionalIds() {
    try (Admin admin = Admin.create(client())) {
      var options = new ListTransactionsOptions().filterOnTransactionalIdPattern("x".repeat(1_001));
      assertThatThrownBy(admin.listTransactions(options).all()::get);
    }

    assertThat(awaitFinding(Limit.TRANSACTION_PATTERN)).contains("too long");
  }

  @Test
  @Tag("full")
  void tellsTheLimitsOfATopicFromThatOfTheListener() {
    try (var plain = producer("batch.size", 0);
        var gzip = producer("compression.type", "gzip")) {
      assertThatThrownBy(plain.send(new ProducerRecord<>("small", new byte[2_000]))::get);
      assertThatThrownBy(plain.send(new ProducerRecord<>("wide", new byte[70_000]))::get);
      assertThatThrownBy(plain.send(new ProducerRecord<>("strict", 0, 1L, null, new byte[1]))::get);
      assertThatThrownBy(gzip.send(new ProducerRecord<>("strict", new byte[2_000]))::get);
    }

    assertThat(awaitFinding(Limit.MESSAGE_BYTES)).contains("topic small", "1000 bytes");
    assertThat(awaitFinding(Limit.KAFKA_BATCH_BYTES)).contains("topic wide", "65536 bytes");
    assertThat(awaitFinding(Limit.TIMESTAMP)).contains("topic strict");
    assertThat(awaitFinding(Limit.DECOMPRESSED_RECORD_BYTES)).contains("topic strict");
  }

  @Test
  @Tag("full")
  void namesTheLimitsOfNewTopics() {
    try (Admin admin = Admin.create(client())) {
      List<NewTopic> topics =
          List.of(
              new NewTopic("n".repeat(31), 1, (short) 1), new NewTopic("huge", 10_001, (short) 1));
      assertThatThrownBy(admin.createTopics(topics).all()::get);
    }

    assertThat(awaitFinding(Limit.KAFKA_TOPIC_NAME)).contains("31 characters");
    assertThat(awaitFinding(Limit.TOPIC_PARTITIONS)).contains("10001");
  }

  @Test
  @Tag("full")
  void namesTheLimitsOfGroups() {
    try (var hasty =
            consumer("group.id", "a", "session.timeout.ms", 100, "heartbeat.interval.ms", 10);
        var committer = consumer("group.id", "b");
        var first = consumer("group.id", "c", "group.protocol", "consumer");
        var second = consumer("group.id", "c", "group.protocol", "consumer")) {
      hasty.subscribe(List.of("wide"));
      assertThatThrownBy(() -> hasty.poll(Duration.ofMinutes(1)))
          .isInstanceOf(KafkaException.class);
      var offset = new OffsetAndMetadata(0, "m".repeat(5_000));
      assertThatThrownBy(() -> committer.commitSync(Map.of(new TopicPartition("wide", 0), offset)));
      first.subscribe(List.of("wide"));
      second.subscribe(List.of("wide"));
      Eventually.holds(
          () ->
              assertThatThrownBy(
                  () -> {
                    first.poll(Duration.ofMillis(10));
                    second.poll(Duration.ofMillis(10));
                  }));
    }

    assertThat(awaitFinding(Limit.SESSION_TIMEOUT_MIN)).contains("100 ms", "6000");
    assertThat(awaitFinding(Limit.OFFSET_METADATA_BYTES)).contains("4096");
    assertThat(awaitFinding(Limit.CONSUMER_GROUP_SIZE)).contains("size of 1");
  }

  @Test
  @Tag("full")
  void namesTheLimitsThatCloseAKafkaConnection() throws IOException {
    HostPort kafka = cluster.server(2).listeners().kafka();
    send(kafka, ByteBuffer.allocate(4).putInt(40 << 20));
    // A Metadata request of version 1.
    send(kafka, ByteBuffer.allocate(70_004).putInt(70_000).putShort((short) 3).putShort((short) 1));

    assertThat(awaitFinding(Limit.KAFKA_REQUEST_BYTES))
        .contains("refused a request", "41943040 bytes");
    assertThat(awaitFinding(Limit.KAFKA_OTHER_REQUEST_BYTES)).contains("70000 bytes");
    exceedConnections(kafka, KAFKA_CONNECTIONS_MAX, Limit.KAFKA_CONNECTIONS_PER_ADDRESS);
  }

  @Test
  void namesTheLimitsOfTheNativeAndWalrusListeners() throws IOException {
    HostPort nativeClients = cluster.server(2).listeners().nativeClients();
    HostPort walrus = cluster.server(2).listeners().walrus();
    send(nativeClients, ByteBuffer.allocate(4).putInt(1 << 20));
    send(walrus, ByteBuffer.allocate(4).putInt(Integer.reverseBytes(20 << 20)));

    assertThat(awaitFinding(Limit.LOGIN_FRAME_BYTES)).contains("1048576 bytes");
    assertThat(awaitFinding(Limit.WALRUS_REQUEST_BYTES)).contains("65536");
    exceedConnections(nativeClients, 2, Limit.NATIVE_CONNECTIONS);
    exceedConnections(walrus, 2, Limit.WALRUS_CONNECTIONS);
  }

  @Test
  void namesTheLimitsOfANativeProducer() throws IOException {
    HostPort address = cluster.server(1).listeners().nativeClients();
    var partition = new PartitionId(cluster.node(1).log().metadata().topic("wide").id(), 0);
    ByteBuffer batch =
        new BatchBuilder(Compression.NONE, 100)
            .append(0, null, ByteBuffer.allocate(40_000))
            .build();
    try (var channel = SocketChannel.open(new InetSocketAddress(address.host(), address.port()))) {
      FrameWriter out = new FrameWriter(channel);
      out.put(RequestCodec.encode(1, new Request.Hello(Wire.VERSION_MIN, Wire.VERSION_MAX, "")));
      out.put(RequestCodec.encode(2, new Request.Produce(partition, batch)));
      out.flush();
      channel.write(ByteBuffer.allocate(4).putInt(0, 3 << 20));

      assertThat(awaitFinding(Limit.NATIVE_BATCH_BYTES)).contains("32768 bytes");
      assertThat(awaitFinding(Limit.NATIVE_FRAME_BYTES)).contains("3145728 bytes");
    }
  }

  @Test
  @Tag("full")
  void namesAQuotaThatRefuses() {
    String quota = "{\"clientId\": \"eager\", \"limits\": {\"controller_mutation_rate\": 0.001}}";
    cluster.client(1).send("PATCH", "/v1/quotas", quota).json(200);
    try (Admin admin = Admin.create(client("client.id", "eager"))) {
      List<NewTopic> topics =
          List.of(new NewTopic("one", 1, (short) 1), new NewTopic("two", 1, (short) 1));
      var once = new CreateTopicsOptions().retryOnQuotaViolation(false);
      assertThatThrownBy(admin.createTopics(topics, once).all()::get);
    }

    assertThat(awaitFinding(Limit.PARTITION_MUTATION_RATE)).contains("controller_mutation_rate");
  }

  @Test
  void namesTheLimitsOfTheHttpListener() {
    var http = cluster.client(2);
    http.send("POST", "/v1/topics/wide/records", "\"" + "x".repeat(20_000) + "\"").json(413);
    assertThat(http.with("X-Filler", "x".repeat(40_000)).get("/livez").status()).isEqualTo(431);
    http.get("/v1/topics/wide/records?search=" + "x".repeat(300)).json(400);

    assertThat(awaitFinding(Limit.HTTP_BODY_BYTES)).contains("16384 bytes").endsWith(" on node 2");
    assertThat(awaitFinding(Limit.HTTP_HEADER_BYTES)).contains("32768 bytes");
    assertThat(awaitFinding(Limit.HTTP_REQUEST_PARTS)).contains("search");
  }

  @Test
  void everyLimitIsDocumentedAndNamesSettingsThatExist() throws IOException {
    String page =
        Files.readString(Path.of(System.getProperty("floe.root"), "docs/operating/limits.md"))
            .replace("`", "");
    Config reference = ConfigFactory.defaultReference();
    // Kafka's own names stand below floe.groups.kafka.
    Pattern setting = Pattern.compile("floe\\.(groups\\.kafka|[a-z.-]+)");
    for (Limit limit : Limit.values()) {
      assertThat(page).contains("| " + limit.key() + " |");
      assertThat(setting.matcher(limit.key()).results().map(MatchResult::group))
          .allMatch(reference::hasPath);
    }
  }
}
