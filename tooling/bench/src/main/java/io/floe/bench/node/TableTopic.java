package io.floe.bench.node;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.actors.node.HostPort;
import io.floe.adminclient.ClusterConnection;
import io.floe.api.table.TableStatus;
import io.floe.bench.BenchException;
import io.floe.bench.tables.OrderFormat;
import io.floe.cli.http.ApiClient;
import io.floe.http.v1.admin.TableView;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/// A topic of orders with their schema, a producer, and the topic's table once it is enabled.
///
/// Thread-safety: none.
final class TableTopic implements AutoCloseable {
  private static final int PARTITIONS = 4;
  private static final Duration LIMIT = Duration.ofMinutes(5);

  @FunctionalInterface
  interface Condition {
    boolean holds() throws IOException, InterruptedException;
  }

  private final String name;
  private final ApiClient api;
  private final ClusterConnection connection;
  private final Supplier<byte[]> values;
  private final KafkaProducer<byte[], byte[]> producer;
  private volatile @Nullable Exception failure;

  TableTopic(FloeServer node, String name, Map<String, Object> producerSettings) {
    this(
        node.bootstrap(),
        node.http(),
        name,
        OrderFormat.AVRO,
        OrderFormat.ALL_FIELDS,
        producerSettings);
  }

  /// Creates the topic, with a replica on each node of `bootstrap`.
  TableTopic(
      String bootstrap,
      String http,
      String name,
      OrderFormat format,
      int fields,
      Map<String, Object> producerSettings) {
    this.name = name;
    api = new ApiClient(HostPort.parse(http));
    connection = ClusterConnection.connect(bootstrap);
    var _ = connection.topics().create(name, PARTITIONS, bootstrap.split(",", -1).length, Map.of());
    JsonNode registered =
        api.send(
            "POST",
            "/registry/subjects/" + name + "-value/versions",
            Map.of("schemaType", format.name(), "schema", format.schema(fields)));
    values = format.values(registered.required("id").asInt(), fields);
    Map<String, Object> settings =
        new HashMap<>(Map.of("bootstrap.servers", bootstrap, "batch.size", 128 << 10));
    settings.putAll(producerSettings);
    producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
  }

  KafkaProducer<byte[], byte[]> producer() {
    return producer;
  }

  byte[] nextValue() {
    return values.get();
  }

  void send(byte @Nullable [] key, byte[] value, Runnable onAcknowledged) {
    var _ =
        producer.send(
            new ProducerRecord<>(name, key, value),
            (_, problem) -> {
              if (problem == null) {
                onAcknowledged.run();
              } else {
                failure = problem;
              }
            });
  }

  void awaitAcknowledged() {
    producer.flush();
    Exception failed = failure;
    if (failed != null) {
      throw new BenchException("a record of " + name + " was refused: " + failed, failed);
    }
  }

  /// Writes orders without keys, and waits for their acknowledgements.
  void write(int records) {
    for (int i = 0; i < records; i++) {
      send(null, nextValue(), () -> {});
    }
    awaitAcknowledged();
  }

  void set(Map<String, String> configs) {
    connection.topics().alter(name, -1, configs, List.of());
  }

  /// Starts a round of the table.
  void flush() {
    var _ = api.send("POST", "/v1/tables/" + name + "/flush", null);
  }

  /// Null if there is no table.
  private @Nullable TableView status() {
    return api.get("/v1/tables")
        .path("items")
        .valueStream()
        .map(each -> api.read(each, TableView.class))
        .filter(each -> each.name().equals(name))
        .findAny()
        .orElse(null);
  }

  /// Whether the table has caught up, with exactly so many rows.
  ///
  /// @throws BenchException if it has a problem or error rows, which would spoil a measurement
  boolean hasRows(long rows) {
    TableView table = status();
    if (table == null) {
      return false;
    }
    TableStatus.Contents contents = table.contents();
    if (table.problem() != null || (contents != null && contents.errorRows() > 0)) {
      throw new BenchException("the table does not work: " + table);
    }
    return contents != null && contents.rows() == rows && table.lagRecords() == 0;
  }

  /// Its data and delete files.
  long files() {
    return api.get("/v1/tables/" + name).requiredAt("/contents/files").asLong();
  }

  /// Returns when the table's files are deleted.
  void dropTable() throws IOException, InterruptedException {
    set(Map.of("floe.table", "off"));
    var _ = api.send("DELETE", "/v1/tables/" + name, null);
    await("the drop of " + name, 50, () -> status() == null);
  }

  void delete() {
    connection.topics().delete(name);
  }

  static void await(String what, int pollMillis, Condition isDone)
      throws IOException, InterruptedException {
    for (long began = System.nanoTime(); !isDone.holds(); Thread.sleep(pollMillis)) {
      if (System.nanoTime() - began > LIMIT.toNanos()) {
        throw new BenchException(what + " took more than " + LIMIT.toMinutes() + " minutes");
      }
    }
  }

  /// The rows of the current snapshot of an append table, from its Iceberg metadata.
  static long rowsOf(JsonNode metadata) {
    return metadata
        .path("snapshots")
        .valueStream()
        .filter(each -> each.path("snapshot-id").equals(metadata.path("current-snapshot-id")))
        .mapToLong(each -> each.at("/summary/total-records").asLong())
        .sum();
  }

  @Override
  public void close() {
    producer.close(Duration.ZERO);
    connection.close();
    api.close();
  }
}
