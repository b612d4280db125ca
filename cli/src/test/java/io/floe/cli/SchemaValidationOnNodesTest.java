package io.floe.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.floe.actors.node.HostPort;
import io.floe.adminclient.ClusterConnection;
import io.floe.api.Caller;
import io.floe.cli.http.ApiClient;
import io.floe.client.ClientLog;
import io.floe.client.ClientSettings;
import io.floe.client.Producer;
import io.floe.client.ProducerSettings;
import io.floe.client.Serializer;
import io.floe.model.security.Acl;
import io.floe.model.security.AclOperation;
import io.floe.model.security.PatternType;
import io.floe.model.security.Permission;
import io.floe.model.security.ResourceType;
import io.floe.schemas.SchemaGuids;
import io.floe.testsupport.Waits;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `floe.schema.validation` on every way to produce. Of the two nodes, one leads a topic and the
/// other forwards.
@SuppressWarnings("NullAway.Init")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class SchemaValidationOnNodesTest {
  private static final String RULE = "at /n: must have a minimum value of 1";

  @TempDir static Path dir;
  private static RoutedCluster nodes;
  private static ClusterConnection cluster;

  private String topic;
  private int id;

  private interface Way {
    void write(String value) throws Exception;
  }

  @BeforeAll
  static void startNodes() {
    nodes =
        RoutedCluster.of(
            2, "floe.walrus.listen = \"127.0.0.1:0\", floe.security.authorization.mode = enforce");
    addAcl(ResourceType.TOPIC, "*", Permission.ALLOW);
    addAcl(ResourceType.TRANSACTIONAL_ID, "*", Permission.ALLOW);
    cluster = ClusterConnection.connect(nodes.bootstrap());
  }

  @AfterAll
  static void stopNodes() {
    cluster.close();
    nodes.close();
  }

  private static void addAcl(ResourceType type, String name, Permission permission) {
    Acl acl =
        new Acl(type, PatternType.LITERAL, name, Acl.ANY_USER, "*", AclOperation.ALL, permission);
    nodes
        .node(1)
        .admin()
        .security()
        .createAcls(Caller.NODE, List.of(acl), false)
        .toCompletableFuture()
        .join();
  }

  private void create(String name, Map<String, String> configs) {
    topic = name;
    cluster.topics().create(name, 1, 1, configs);
    id = register(name + "-value");
  }

  private static int register(String subject) {
    try (ApiClient http = nodes.client(2)) {
      String schema = "{\"title\":\"" + subject + "\",\"properties\":{\"n\":{\"minimum\":1}}}";
      var body = Map.of("schemaType", "JSON", "schema", schema);
      return http.send("POST", "/registry/subjects/" + subject + "/versions", body)
          .get("id")
          .asInt();
    }
  }

  /// Small ids are valid UTF-8, which Walrus needs.
  private static String value(int id, int n) {
    return "\0\0\0\0" + (char) id + "{\"n\":" + n + "}";
  }

  @ParameterizedTest
  @ValueSource(strings = {"id", "full"})
  void everyWayToProduceIsValidated(String mode) throws Exception {
    create(mode, Map.of("floe.schema.validation", mode, "message.timestamp.type", "LogAppendTime"));
    int foreign = register("foreign");
    List<String> accepted = new ArrayList<>();
    List<Way> ways = listeners();
    for (int node : nodes.running()) {
      ways.add(
          value -> {
            try (ClientLog log = ClientLog.of(nodes.node(node))) {
              stream(log, value);
            }
          });
    }
    for (Way way : ways) {
      assertThatThrownBy(() -> way.write("plain")).hasMessageContaining("names no schema");
      assertThatThrownBy(() -> way.write(value(foreign, 1)))
          .hasMessageContaining("is not registered under subject " + topic + "-value");
      if (mode.equals("full")) {
        assertThatThrownBy(() -> way.write(value(id, 0))).hasMessageContaining(RULE);
        assertThatThrownBy(() -> way.write("{\"n\":0}")).hasMessageContaining(RULE);
      }
      accepted.add(value(id, mode.equals("full") ? 1 : 0));
      way.write(accepted.getLast());
    }
    assertThat(stored()).isEqualTo(accepted);
  }

  @ParameterizedTest
  @CsvSource({"none,producer", "gzip,producer", "snappy,producer", "lz4,zstd", "zstd,producer"})
  void anIdempotentProducerLearnsWhichRecordIsBadAndContinues(String codec, String stored)
      throws Exception {
    create(codec, Map.of("floe.schema.validation", "full", "compression.type", stored));
    try (var producer = producer(Map.of("compression.type", codec, "linger.ms", 60_000))) {
      for (int round = 0; round < 2; round++) {
        var innocent = send(producer, value(id, 1));
        var guilty = send(producer, value(id, 0));
        producer.flush();
        assertThatThrownBy(guilty::get)
            .hasCauseInstanceOf(InvalidRecordException.class)
            .hasMessageContaining(RULE);
        assertThatThrownBy(innocent::get).hasMessageContaining("part of a batch");
        var next = send(producer, value(id, 2));
        producer.flush();
        assertThat(next.get().offset()).isEqualTo(round);
      }
    }
  }

  @Test
  void batchesInFlightBehindARefusedOneAreWrittenOnceAndInOrder() {
    create("pipelined", Map.of("floe.schema.validation", "full"));
    List<String> valid = new ArrayList<>();
    try (var producer = producer(Map.of("batch.size", 0))) {
      for (int n = 0; n < 40; n++) {
        var _ = send(producer, value(n % 13 == 0 ? 127 : id, n));
        if (n % 13 != 0) {
          valid.add(value(id, n));
        }
      }
      producer.flush();
    }
    assertThat(stored()).isEqualTo(valid);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aTransactionWithARefusedRecordCanOnlyAbort(boolean flushesFirst) throws Exception {
    create("transactional-" + flushesFirst, Map.of("floe.schema.validation", "full"));
    try (var producer = producer(Map.of("transactional.id", topic))) {
      producer.initTransactions();
      producer.beginTransaction();
      send(producer, value(id, 1)).get();
      var refused = send(producer, value(id, 0));
      if (flushesFirst) {
        producer.flush();
      }
      // The client wraps the error only if its transaction manager has seen it before the commit.
      // That is a race even after a flush, since the record's future completes first.
      assertThatThrownBy(producer::commitTransaction)
          .extracting(e -> e.getCause() == null ? e : e.getCause())
          .isInstanceOf(InvalidRecordException.class);
      assertThatThrownBy(refused::get).hasMessageContaining(RULE);
      producer.abortTransaction();
      producer.beginTransaction();
      send(producer, value(id, 2)).get();
      producer.commitTransaction();
    }
    Waits.await().until(this::stored, List.of(value(id, 2))::equals);
  }

  @Test
  void changedSettingsAndAGuidInAHeaderApply() throws Exception {
    create("changed", Map.of());
    try (var producer = producer(Map.of())) {
      send(producer, "plain").get();
      alter("floe.schema.validation", "full");
      alter("floe.schema.subjects", "a, shop.Order");
      assertThatThrownBy(send(producer, value(id, 1))::get).hasMessageContaining("a or shop.Order");

      int order = register("shop.Order");
      UUID guid = SchemaGuids.of(nodes.node(2).log().metadata().schemas(), order);
      var record = new ProducerRecord<String, String>(topic, "{}");
      record
          .headers()
          .add(
              "__value_schema_id",
              HexFormat.of().parseHex("01" + guid.toString().replace("-", "")));
      producer.send(record).get();
      send(producer, "{\"n\":1}").get();
      send(producer, null).get();

      alter("floe.schema.validation", "off");
      assertThat(send(producer, "plain").get().offset()).isEqualTo(4);
    }
  }

  private void alter(String name, String value) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", nodes.bootstrap()))) {
      var change = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
      admin
          .incrementalAlterConfigs(
              Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(change)))
          .all()
          .get();
    }
  }

  @Test
  void floeProducePrintsTheRuleAlsoIfAValidLineComesFirst() throws Exception {
    create("command", Map.of("floe.schema.validation", "full"));
    String lines =
        Stream.of(1, 1, 1, 0)
            .map(n -> JsonNodeFactory.instance.objectNode().put("value", value(id, n)) + "\n")
            .collect(Collectors.joining());
    CommandRun run =
        CommandRun.withInput(
            lines, dir, "produce", topic, "--from-json", "--bootstrap", nodes.bootstrap());
    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.err()).contains(RULE, "line 4");
  }

  @Test
  void noListenerShowsASubjectOrItsFieldsToAProducerWithoutRights() {
    create("hidden", Map.of("floe.schema.validation", "full", "floe.schema.subjects", "secret"));
    int secret = register("secret");
    addAcl(ResourceType.TOPIC, "secret", Permission.DENY);
    for (Way way : listeners()) {
      assertThatThrownBy(() -> way.write(value(secret, 0)))
          .hasMessageContaining("does not match")
          .hasMessageNotContaining("minimum");
      assertThatThrownBy(() -> way.write(value(id, 1)))
          .hasMessageContaining("is not registered")
          .hasMessageNotContaining("secret");
    }
  }

  @Test
  @Tag("full")
  @Order(Integer.MAX_VALUE)
  void withoutAQuorumKnownSchemasPassAndOthersAreRetried() throws Exception {
    create("outage", Map.of("floe.schema.validation", "full"));
    int leader =
        nodes.node(1).log().metadata().topic(topic).partition(0).last().writer().node().value();
    try (var producer = producer(Map.of());
        ApiClient http = nodes.client(leader)) {
      send(producer, value(id, 1)).get();
      nodes.stop(3 - leader);
      send(producer, value(id, 2)).get();
      var unknown = send(producer, value(127, 1));
      var body = Map.of("records", List.of(Map.of("value", value(127, 1))));
      assertThatThrownBy(() -> http.send("POST", "/v1/topics/outage/records", body))
          .hasMessageContaining("quorum does not answer");
      assertThat(unknown).isNotDone();
      nodes.start(3 - leader);
      assertThatThrownBy(unknown::get).hasMessageContaining("is not registered");
    }
  }

  private List<Way> listeners() {
    List<Way> ways = new ArrayList<>();
    ways.add(
        value -> {
          try (var producer = producer(Map.of("enable.idempotence", false))) {
            send(producer, value).get();
          }
        });
    ways.add(
        value -> {
          try (ClientLog log = ClientSettings.connect(nodes.nativeBootstrap())) {
            stream(log, value);
          }
        });
    for (int node : nodes.running()) {
      ways.add(value -> walrus(nodes.server(node).listeners().walrus(), value));
      ways.add(
          value -> {
            try (ApiClient http = nodes.client(node)) {
              http.send(
                  "POST",
                  "/v1/topics/" + topic + "/records",
                  Map.of("records", List.of(Map.of("value", value))));
            }
          });
    }
    return ways;
  }

  private static KafkaProducer<String, String> producer(Map<String, Object> own) {
    Map<String, Object> settings = new HashMap<>(own);
    settings.put("bootstrap.servers", nodes.bootstrap());
    settings.put("retry.backoff.ms", 10);
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  private Future<RecordMetadata> send(KafkaProducer<String, String> producer, String value) {
    return producer.send(new ProducerRecord<>(topic, value));
  }

  private void stream(ClientLog log, String value) throws Exception {
    var system = nodes.server(1).node().system();
    var settings = ProducerSettings.create(system, log, Serializer.string(), Serializer.string());
    Source.single(io.floe.client.ProducerRecord.<String, String>of(topic, value))
        .runWith(Producer.plainSink(settings), system)
        .toCompletableFuture()
        .get();
  }

  private void walrus(HostPort address, String value) throws IOException {
    try (Socket socket = new Socket(address.host(), address.port())) {
      byte[] command = ("PUT " + topic + " " + value).getBytes(UTF_8);
      DataOutputStream out = new DataOutputStream(socket.getOutputStream());
      out.writeInt(Integer.reverseBytes(command.length));
      out.write(command);
      DataInputStream in = new DataInputStream(socket.getInputStream());
      String reply = new String(in.readNBytes(Integer.reverseBytes(in.readInt())), UTF_8);
      if (!reply.equals("OK")) {
        throw new IOException(reply);
      }
    }
  }

  /// The topic's committed values.
  private List<String> stored() {
    try (ApiClient http = nodes.client(1)) {
      return http.get("/v1/topics/" + topic + "/records?from=earliest")
          .get("items")
          .valueStream()
          .map(SchemaValidationOnNodesTest::text)
          .toList();
    }
  }

  private static String text(JsonNode record) {
    String value = record.get("value").asText();
    return record.path("valueEncoding").asText().equals("base64")
        ? new String(Base64.getDecoder().decode(value), UTF_8)
        : value;
  }
}
