package io.floe.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.floe.testsupport.objects.FakeS3;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// A node with a table of each mode and a topic with schema validation. Iceberg's files hold
/// absolute URLs, so the tables are in an S3 bucket, which is stored as a directory.
///
/// Its contents are lines `row TABLE OFFSET KEY QUANTITY`, with `error` for a bad record's
/// quantity.
final class TableFixture implements AutoCloseable {
  static final String APPEND = "orders";
  static final String UPSERT = "stock";
  static final String DEBEZIUM = "items";
  static final String ALTERED = "altered";
  static final String CHECKED = "checked";
  static final String BUCKET = "s3://lake/";

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String SCHEMA =
      "{\"type\":\"record\",\"name\":\"Item\",\"fields\":[{\"name\":\"quantity\",\"type\":\"int\"}]}";

  final FakeS3 store = new FakeS3();
  private final HttpClient http = HttpClient.newHttpClient();
  private final Path bucket;
  private final Path keys;
  private final FloeProcess node;

  TableFixture(Path directory) throws IOException {
    bucket = Files.createDirectories(directory.resolve("bucket"));
    try (Stream<Path> files = Files.walk(bucket)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        store.objects.put(bucket.relativize(file).toString(), Files.readAllBytes(file));
      }
    }
    keys =
        Files.writeString(
            Files.createTempFile(directory, "keys", ""),
            "[default]\naws_access_key_id=test\naws_secret_access_key=test\n");
    List<String> start =
        new ArrayList<>(List.of("start", "--data-dir", directory.resolve("node").toString()));
    for (String listener : List.of("--cluster", "--kafka", "--http")) {
      start.addAll(List.of(listener, "127.0.0.1:0"));
    }
    for (String setting :
        List.of(
            "floe.metadata.snapshot-entries=10",
            "floe.tables.url=" + BUCKET + "tables",
            "floe.tables.s3.endpoint=" + store.endpoint(),
            "floe.tables.s3.region=us-east-1",
            "floe.tables.s3.path-style=true",
            "floe.tables.s3.credentials-file=" + keys)) {
      start.addAll(List.of("--set", setting));
    }
    node = FloeProcess.floe(start);
  }

  /// Format version 14 has the same feature level, but no tables.
  static boolean isSupported() {
    return ClassLoader.getSystemResource("io/floe/model/table/TableRecord.class") != null;
  }

  KafkaClients kafka() throws Exception {
    return new KafkaClients(node.awaitReady().path("kafka").asText());
  }

  JsonNode call(String method, String path, String body) throws Exception {
    String address = node.awaitReady().path("http").asText();
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + address + path))
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    HttpResponse<String> response =
        Await.result(http.sendAsync(request, HttpResponse.BodyHandlers.ofString()));
    if (response.statusCode() >= 300) {
      throw new AssertionError(path + ": " + response.body());
    }
    return JSON.readTree(response.body());
  }

  /// Waits until a table has this many records of its topic, counted over all partitions.
  JsonNode flush(String table, long records) throws Exception {
    var _ = call("POST", "/v1/tables/" + table + "/flush", "");
    return Await.until(
        "table " + table,
        () -> call("GET", "/v1/tables/" + table, ""),
        status -> status.hasNonNull("contents") && sumOfOffsets(status) == records);
  }

  private static long sumOfOffsets(JsonNode status) {
    return status.path("partitions").valueStream().mapToLong(p -> p.path("offset").asLong()).sum();
  }

  /// An Avro record of schema 1, for a quantity below 64.
  static byte[] item(int quantity) {
    return new byte[] {0, 0, 0, 0, 1, (byte) (2 * quantity)};
  }

  static byte[] truncatedItem() {
    return Arrays.copyOf(item(0), 5);
  }

  /// Returns the record's offset.
  static long send(
      KafkaProducer<byte[], byte[]> producer, String topic, String key, byte @Nullable [] value)
      throws Exception {
    return Await.result(producer.send(new ProducerRecord<>(topic, Fixture.utf8(key), value)))
        .offset();
  }

  /// Returns the line of the record's row.
  static String sendItem(
      KafkaProducer<byte[], byte[]> producer, String topic, String key, int quantity)
      throws Exception {
    return Fixture.line("row", topic, send(producer, topic, key, item(quantity)), key, quantity);
  }

  static void write(Path directory, Path zip) throws Exception {
    List<String> rows = new ArrayList<>();
    try (TableFixture tables = new TableFixture(directory)) {
      try (KafkaClients kafka = tables.kafka();
          var producer = kafka.producer(Map.of())) {
        var _ =
            tables.call(
                "POST",
                "/registry/subjects/items/versions",
                JSON.writeValueAsString(Map.of("schema", SCHEMA)));
        create(kafka, APPEND, 1, "floe.table", "append");
        create(kafka, UPSERT, 1, "floe.table", "upsert");
        create(kafka, CHECKED, 1, "floe.schema.validation", "full");
        for (int i = 0; i < 10; i++) {
          rows.add(sendItem(producer, APPEND, "k" + i, i));
          String row = sendItem(producer, UPSERT, "k" + i, i);
          if (i >= 2) {
            rows.add(row);
          }
        }
        tables.flush(APPEND, 10);
        tables.flush(UPSERT, 10);
        rows.add(
            Fixture.line(
                "row", APPEND, send(producer, APPEND, "bad", truncatedItem()), "bad", "error"));
        // Too few deletions for a rewrite, so the table keeps a file of position deletes.
        rows.add(sendItem(producer, UPSERT, "k0", 20));
        send(producer, UPSERT, "k1", null);
        tables.flush(APPEND, 11);
        tables.flush(UPSERT, 12);
        trim(kafka, APPEND, 5);
        rows.addAll(writeChanges(tables, kafka, producer));
        if (followsAlters()) {
          rows.addAll(writeAlters(tables, kafka, producer));
        }
      }
      tables.stop();
    }
    Fixture.pack(directory, rows, zip);
  }

  /// Inserts the ids 0 to 19 in one commit. The next commit updates id 0 and deletes id 1.
  private static List<String> writeChanges(
      TableFixture tables, KafkaClients kafka, KafkaProducer<byte[], byte[]> producer)
      throws Exception {
    create(kafka, DEBEZIUM, ChangeEvents.PARTITIONS, "floe.table", "debezium");
    ChangeEvents changes = new ChangeEvents(producer, DEBEZIUM);
    List<String> rows = new ArrayList<>();
    for (int id = 0; id < 20; id++) {
      String row = changes.write("c", id, id);
      if (id >= 2) {
        rows.add(row);
      }
    }
    tables.flush(DEBEZIUM, 20);
    rows.add(changes.write("u", 0, 40));
    changes.delete(1);
    tables.flush(DEBEZIUM, 23);
    trim(kafka, DEBEZIUM, 5);
    return rows;
  }

  /// From format version 17 on.
  private static boolean followsAlters() {
    return ClassLoader.getSystemResource("io/floe/tables/rows/ColumnHistory.class") != null;
  }

  /// Leaves the ids 0, 2 and 4, a truncation, a replaced column, a dropped one and a warning.
  private static List<String> writeAlters(
      TableFixture tables, KafkaClients kafka, KafkaProducer<byte[], byte[]> producer)
      throws Exception {
    create(kafka, ALTERED, ChangeEvents.PARTITIONS, "floe.table", "debezium");
    ChangeEvents changes = new ChangeEvents(producer, ALTERED);
    var _ = changes.write("c", 6, 6);
    changes.truncate();
    List<String> rows =
        List.of(
            changes.write("c", 0, 10),
            changes.altered(true).write("c", 2, 12),
            changes.altered(false).write("c", 4, 14));
    tables.flush(ALTERED, 5);
    return rows;
  }

  /// Deletes the first records of partition 0, so that the table cannot be rebuilt from the log.
  private static void trim(KafkaClients kafka, String topic, long offset) throws Exception {
    var before = Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(offset));
    Await.result(kafka.admin().deleteRecords(before).all());
  }

  private static void create(
      KafkaClients kafka, String topic, int partitions, String setting, String value)
      throws Exception {
    Map<String, String> configs =
        Map.of("retention.ms", "-1", "floe.schema.subjects", "items", setting, value);
    Await.result(
        kafka
            .admin()
            .createTopics(List.of(new NewTopic(topic, partitions, (short) 1).configs(configs)))
            .all());
  }

  private void stop() throws Exception {
    node.terminate();
    if (node.awaitExit() != 0) {
      throw new AssertionError(node.errors());
    }
    for (var object : store.objects.entrySet()) {
      Path file = bucket.resolve(object.getKey());
      Files.createDirectories(file.getParent());
      Files.write(file, object.getValue());
    }
  }

  @Override
  public void close() throws IOException {
    node.close();
    http.close();
    store.close();
    Files.delete(keys);
  }
}
