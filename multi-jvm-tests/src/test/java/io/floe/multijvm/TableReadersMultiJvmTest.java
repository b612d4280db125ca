package io.floe.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.floe.actors.node.FreePorts;
import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.Profile;
import io.floe.cli.http.ApiClient;
import io.floe.cli.process.Launcher;
import io.floe.model.security.Acl;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import io.floe.multijvm.cluster.Pyiceberg;
import io.floe.multijvm.cluster.TableProbe;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// pyiceberg, Spark, DuckDB and ClickHouse read one node's tables from a directory, through its
/// catalog.
@Tag("full")
final class TableReadersMultiJvmTest {
  private static final Path CLIENTS = Launcher.home().resolve("target/kafka-clients/python");
  private static final List<String> FORMATS = List.of("avro", "protobuf", "json");
  private static final String PLAIN = "plain.page-views";
  private static final String UPSERTS = "stock";
  private static final String PASSWORD = "a password of alice";

  @RegisterExtension final Nodes nodes = new Nodes();
  @TempDir Path directory;

  private final String http = "127.0.0.1:" + FreePorts.next();
  private Profile profile = Profile.NONE;
  private Spark spark;

  @BeforeEach
  void findReaders() throws IOException {
    assumeTrue(Pyiceberg.isInstalled(), Pyiceberg.MISSING);
    spark = new Spark(directory);
  }

  @Test
  void allReadTheValuesOfEveryFormatAndOfAMergedUpsertTable() throws Exception {
    assumeTrue(Files.exists(CLIENTS), "the Python clients are not installed");
    assumeTrue(QueryEngine.areInstalled(), QueryEngine.MISSING);
    start();
    ObjectNode expected;
    try (InputStream rows = getClass().getResourceAsStream("/table-rows.json")) {
      expected = (ObjectNode) Pyiceberg.JSON.readTree(rows);
    }
    create("empty", Map.of("floe.table", "append"));
    probe("empty").awaitCurrent();
    writeWithSerializers();
    try (var producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", nodes.bootstrap()),
            new StringSerializer(),
            new StringSerializer())) {
      writePlainJson(producer);
      writeOrders(producer);
      expected.putArray(UPSERTS).addAll(upsertAcrossMerges(producer));
    }

    Map<String, String> catalog = Map.of("uri", "http://" + http + "/iceberg");
    Map<String, List<JsonNode>> tables = inOffsetOrder(new Pyiceberg(directory, catalog).tables());
    Map<String, List<JsonNode>> ofSpark = inOffsetOrder(spark.tables(catalog));

    SoftAssertions softly = new SoftAssertions();
    softly.assertThat(tables).hasSize(expected.size()).containsOnlyKeys(ofSpark.keySet());
    tables.forEach(
        (name, rows) -> {
          softly
              .assertThat(values(rows))
              .as("%s in pyiceberg", name)
              .isEqualTo(expected.get(name).valueStream().toList());
          softly.assertThat(ofSpark.get(name)).as("%s in Spark", name).isEqualTo(rows);
        });
    for (QueryEngine engine : QueryEngine.values()) {
      QueryEngine.Results results = engine.read(directory, http, tables.keySet());
      softly.assertThat(results.example()).as("%s", engine).isEqualTo(expected.get("orders"));
      inOffsetOrder(results.tables())
          .forEach(
              (name, rows) ->
                  softly
                      .assertThat(rows)
                      .as("%s in %s", name, engine)
                      .usingElementComparator(
                          (found, row) ->
                              (engine == QueryEngine.CLICKHOUSE
                                      ? isClickHouseForm(found, row)
                                      : found.equals(row))
                                  ? 0
                                  : 1)
                      .containsExactlyElementsOf(tables.get(name)));
    }
    softly.assertAll();
    assertThat(tables.values().stream().flatMap(List::stream).filter(row -> row.has("_error")))
        .containsExactly(tables.get(PLAIN).get(2))
        .allSatisfy(row -> assertThat(row.get("_error").asText()).contains("JSON"));
    for (String format : FORMATS) {
      assertThat(tables.get(format))
          .map(row -> row.at("/_headers/0/key").asText())
          .containsExactly("", "__value_schema_id", "", "__value_schema_id");
    }
  }

  /// ClickHouse has no null list, map or struct, does not tell bytes from text, and gives every
  /// timestamp a zone.
  private static boolean isClickHouseForm(JsonNode found, JsonNode expected) {
    if (expected.isMissingNode()) {
      return found.isObject()
          ? found.valueStream().allMatch(each -> isClickHouseForm(each, expected))
          : found.isArray() && found.isEmpty();
    }
    if (found.isObject()) {
      return expected.isObject()
          && expected.propertyStream().allMatch(each -> found.has(each.getKey()))
          && found
              .propertyStream()
              .allMatch(each -> isClickHouseForm(each.getValue(), expected.path(each.getKey())));
    }
    if (found.isArray()) {
      return expected.isArray()
          && found.size() == expected.size()
          && IntStream.range(0, found.size())
              .allMatch(i -> isClickHouseForm(found.get(i), expected.get(i)));
    }
    return found.equals(expected)
        || found.asText().equals(expected.asText() + "Z")
        || (found.isTextual()
            && Base64.getEncoder()
                .encodeToString(found.asText().getBytes(UTF_8))
                .equals(expected.asText()));
  }

  /// The table that the guide's examples query.
  private void writeOrders(KafkaProducer<String, String> producer) throws Exception {
    create("orders", Map.of());
    send(producer, "orders", null, "{'item':'tea','price':4.5}");
    Path schema = Files.writeString(directory.resolve("orders.json"), floe("schema infer orders"));
    floe("schema register orders-value --format json " + schema);
    floe("topic alter orders -c floe.table=append");
    probe("orders").awaitCurrent();
  }

  /// Each schema version gets its own commit, so that readers meet files with the older columns.
  private void writeWithSerializers() throws InterruptedException {
    FORMATS.forEach(
        topic -> create(topic, Map.of("floe.table", "append", "floe.schema.validation", "full")));
    Path script = Launcher.home().resolve("multi-jvm-tests/src/test/python/table_producer.py");
    for (int version = 1; version <= 2; version++) {
      List<String> command = new ArrayList<>(Pyiceberg.isolated(directory));
      command.addAll(List.of("PYTHONPATH=" + CLIENTS, CLIENTS + "/python3", script.toString()));
      command.addAll(
          List.of(nodes.bootstrap(), "http://" + http + "/registry", Integer.toString(version)));
      List<String> outcomes = new ArrayList<>();
      for (String topic : FORMATS) {
        for (int offset = 2 * version - 2; offset < 2 * version; offset++) {
          outcomes.addAll(List.of(topic + " INVALID_RECORD", topic + " " + offset));
        }
      }
      assertThat(Commands.run("", command, Duration.ofMinutes(3)).ok().lines()).isEqualTo(outcomes);
      FORMATS.forEach(topic -> probe(topic).awaitCurrent());
    }
  }

  private void writePlainJson(KafkaProducer<String, String> producer) throws Exception {
    create(PLAIN, Map.of());
    send(producer, PLAIN, null, "{'page':'/','millis':12,'user':{'name':'Zoë'}}");
    send(producer, PLAIN, null, "{'page':'/cart','millis':7,'score':0.5}");
    Path schema = Files.writeString(directory.resolve("views.json"), floe("schema infer " + PLAIN));
    floe("schema register " + PLAIN + "-value --format json " + schema);
    send(producer, PLAIN, null, "{'page':");
    send(producer, PLAIN, null, "{'page':'/pay','millis':9,'late':true}");
    floe("topic alter " + PLAIN + " -c floe.table=append");
    floe("table flush " + PLAIN);
  }

  /// Ends with a merge in the table's history and deletes in its current snapshot. Returns its
  /// rows.
  private Collection<JsonNode> upsertAcrossMerges(KafkaProducer<String, String> producer)
      throws Exception {
    create(UPSERTS, Map.of("floe.table", "upsert", "cleanup.policy", "compact"));
    Map<Integer, JsonNode> latest = new LinkedHashMap<>();
    for (int round = 0; round < 12 || !hasDeletesAfterAMerge(); round++) {
      assertThat(round).as("rounds without a merge").isLessThan(40);
      int first = 10 * round;
      for (int key :
          IntStream.concat(IntStream.range(first, first + 10), IntStream.of(first, first / 2))
              .toArray()) {
        String value = "{\"key\":%d,\"round\":%d}".formatted(key, round);
        send(producer, UPSERTS, "k" + key, value);
        latest.remove(key);
        latest.put(key, Pyiceberg.JSON.createObjectNode().put("_json", value));
      }
      send(producer, UPSERTS, "k" + first / 3, null);
      latest.remove(first / 3);
      probe(UPSERTS).awaitCurrent();
    }
    return latest.values();
  }

  private boolean hasDeletesAfterAMerge() throws IOException {
    List<JsonNode> summaries =
        HttpProbe.get(http + "/iceberg/v1/namespaces/floe/tables/" + UPSERTS)
            .json()
            .findValues("summary");
    return summaries.getLast().path("total-position-deletes").asInt() > 0
        && summaries.stream()
            .anyMatch(
                each ->
                    each.get("operation").asText().equals("replace")
                        && each.path("deleted-data-files").asInt() > 1);
  }

  @Test
  void pyicebergAndSparkLogInToASecuredNodeAndSeeOnlyTheirUsersTables() throws Exception {
    start("--secure");
    Path admin = directory.resolve("data/security/admin.properties");
    profile = Profile.load(admin);
    try (ClusterConnection cluster = ClusterConnection.connect(nodes.bootstrap(), profile)) {
      cluster.users().create("alice", PASSWORD);
      cluster
          .acls()
          .add(List.of(Acl.allow("User:alice", AclOperation.READ, Resource.topic("orders"))));
    }
    for (String topic : List.of("orders", "salaries")) {
      create(topic, Map.of("floe.table", "append"));
      floe("produce " + topic + " --profile " + admin + " <<<'{\"id\":1}'");
      probe(topic).awaitCurrent();
    }

    JsonNode tables = alice(PASSWORD).tables();
    assertThat(tables.fieldNames()).toIterable().containsExactly("orders");
    assertThat(tables.findValuesAsText("_json")).containsExactly("{\"id\":1}");
    assertThatThrownBy(() -> alice(PASSWORD).rows("salaries"))
        .hasMessageContaining("ForbiddenError");
    assertThatThrownBy(() -> alice("wrong").rows("orders"))
        .hasMessageContaining("UnauthorizedError");
    Map<String, String> login =
        Map.of(
            "uri",
            "https://" + http + "/iceberg",
            "rest.auth.type",
            "basic",
            "rest.auth.basic.username",
            "alice",
            "rest.auth.basic.password",
            PASSWORD);
    assertThat(spark.tables(login, "-Djavax.net.ssl.trustStore=" + trustStore())).isEqualTo(tables);
  }

  private Pyiceberg alice(String password) {
    return new Pyiceberg(
        directory,
        Map.of(
            "uri", "https://" + http + "/iceberg",
            "ssl", Map.of("cabundle", authority().toString()),
            "auth",
                Map.of(
                    "type", "basic", "basic", Map.of("username", "alice", "password", password))));
  }

  private Path authority() {
    return directory.resolve("data/security/ca.pem");
  }

  private Path trustStore() throws InterruptedException {
    Path store = directory.resolve("trust.jks");
    Path keytool = Path.of(System.getProperty("java.home"), "bin", "keytool");
    Commands.shell(
            "'%s' -importcert -noprompt -file %s -keystore %s -storetype JKS -storepass changeit"
                .formatted(keytool, authority(), store))
        .ok();
    return store;
  }

  private void start(String... more) throws IOException, InterruptedException {
    Path lake = Files.createDirectory(directory.resolve("lake"));
    List<String> arguments = new ArrayList<>(List.of(more));
    arguments.addAll(List.of("--http", http, "--set=floe.tables.url=file://" + lake));
    nodes.start(directory.resolve("data"), arguments.toArray(String[]::new));
  }

  private ApiClient api() {
    return ApiClient.overKafka(nodes.bootstrap(), profile);
  }

  private void create(String topic, Map<String, String> settings) {
    Map<String, String> configs = new HashMap<>(settings);
    configs.put("floe.table.interval.ms", "1000");
    try (ApiClient api = api()) {
      api.send("POST", "/v1/topics", Map.of("name", topic, "partitions", 1, "configs", configs));
    }
  }

  private TableProbe probe(String table) {
    return new TableProbe(this::api, table);
  }

  private String floe(String line) throws InterruptedException {
    return Commands.shell("$FLOE " + line + " -b " + nodes.bootstrap()).ok().out();
  }

  /// @param json may have single quotes for double ones; null for a tombstone
  private static void send(
      KafkaProducer<String, String> producer,
      String topic,
      @Nullable String key,
      @Nullable String json)
      throws Exception {
    producer
        .send(new ProducerRecord<>(topic, key, json == null ? null : json.replace('\'', '"')))
        .get();
  }

  private static Map<String, List<JsonNode>> inOffsetOrder(JsonNode tables) {
    Comparator<JsonNode> order = Comparator.comparingLong(row -> row.get("_offset").asLong());
    Map<String, List<JsonNode>> sorted = new TreeMap<>();
    tables.forEachEntry(
        (name, rows) -> sorted.put(name, rows.valueStream().sorted(order).toList()));
    return sorted;
  }

  /// Only the columns that have the records' values.
  private static List<ObjectNode> values(List<JsonNode> rows) {
    List<String> others =
        List.of("_partition_id", "_offset", "_timestamp", "_key", "_headers", "_error");
    return rows.stream().map(row -> ((ObjectNode) row).deepCopy().remove(others)).toList();
  }
}
