package io.floe.multijvm;

import static io.floe.multijvm.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.floe.actors.node.FreePorts;
import io.floe.cli.process.NodeProcess;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.ServiceLoader;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Debezium captures a table of PostgreSQL, in a Kafka Connect worker with exactly-once support,
/// while the node is killed. The table changes all the time.
@Tag("full")
final class DebeziumMultiJvmTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final TopicPartition CHANGES = new TopicPartition("shop.public.orders", 0);
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final int SNAPSHOT_ROWS = 100;
  private static final int PROGRESS = 200;

  @RegisterExtension final Nodes nodes = new Nodes();
  @TempDir Path directory;

  private final String rest = "127.0.0.1:" + FreePorts.next();

  /// Each change as `OPERATION ID AMOUNT`.
  private final List<String> made = new ArrayList<>();

  private final List<String> captured = new ArrayList<>();
  private int rows;

  @Test
  void capturesEachChangeOnceAndInOrderThroughAKillOfTheNode() throws Exception {
    Path plugin = Applications.jars("debezium");
    try (Postgres postgres = new Postgres(directory);
        URLClassLoader driver = driver(plugin);
        Connection database = connect(driver, postgres);
        Statement sql = database.createStatement()) {
      sql.execute("CREATE TABLE orders (id int PRIMARY KEY, amount int NOT NULL)");
      for (; rows < SNAPSHOT_ROWS; rows++) {
        sql.execute("INSERT INTO orders VALUES (%d, 1)".formatted(rows));
        made.add("r " + rows + " 1");
      }
      NodeProcess node = nodes.start(directory.resolve("data"));
      try (KafkaProgram worker = worker(plugin);
          KafkaConsumer<String, String> changes = consumer()) {
        createConnector(worker, postgres);
        awaitAll(worker, changes);
        awaitProgress(sql, worker, changes);

        change(sql);
        node.kill();
        int capturedAtKill = captured.size();
        assertThat(capturedAtKill).isBetween(SNAPSHOT_ROWS + PROGRESS, made.size() - 1);
        for (int i = 0; i < PROGRESS; i++) {
          change(sql);
        }
        var _ = nodes.start(directory.resolve("data"));
        awaitProgress(sql, worker, changes);

        // A new task resumes at the position that the old one committed with its records.
        String restart = "/connectors/orders/tasks/0/restart";
        eventually(() -> assertThat(request("POST", restart, "").statusCode()).isEqualTo(204));
        awaitProgress(sql, worker, changes);
        awaitAll(worker, changes);

        assertThat(captured).isEqualTo(made);
        System.out.printf(
            "RESULT Debezium captured %d changes once, %d before the kill%n",
            made.size(), capturedAtKill);
      }
    }
  }

  /// The plugin's own JDBC driver.
  private static URLClassLoader driver(Path plugin) throws IOException {
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(plugin, "postgresql-*.jar")) {
      return new URLClassLoader(new URL[] {jars.iterator().next().toUri().toURL()});
    }
  }

  private static Connection connect(ClassLoader driver, Postgres postgres) throws SQLException {
    String url =
        "jdbc:postgresql://127.0.0.1:%d/postgres?user=postgres&password=%s"
            .formatted(postgres.port(), postgres.password());
    return ServiceLoader.load(Driver.class, driver)
        .findFirst()
        .orElseThrow()
        .connect(url, new Properties());
  }

  private KafkaProgram worker(Path plugin) throws IOException {
    Path plugins = Files.createDirectory(directory.resolve("plugins"));
    Files.createSymbolicLink(plugins.resolve("debezium"), plugin);
    String properties =
        """
        bootstrap.servers=%s
        listeners=http://%s
        plugin.path=%s
        plugin.discovery=service_load
        group.id=connect
        exactly.once.source.support=enabled
        config.storage.topic=connect-configs
        offset.storage.topic=connect-offsets
        status.storage.topic=connect-status
        key.converter=org.apache.kafka.connect.json.JsonConverter
        value.converter=org.apache.kafka.connect.json.JsonConverter
        """
            .formatted(nodes.bootstrap(), rest, plugins);
    Path config = Files.writeString(directory.resolve("worker.properties"), properties);
    return KafkaProgram.application(
        directory, "connect", "org.apache.kafka.connect.cli.ConnectDistributed", config.toString());
  }

  private void createConnector(KafkaProgram worker, Postgres postgres) throws Exception {
    String config =
        """
        {"connector.class": "io.debezium.connector.postgresql.PostgresConnector",
         "database.hostname": "127.0.0.1", "database.port": "%d", "database.user": "postgres",
         "database.dbname": "postgres", "plugin.name": "pgoutput", "topic.prefix": "shop",
         "database.password": "%s", "exactly.once.support": "required"}
        """
            .formatted(postgres.port(), postgres.password());
    eventually(
        () -> {
          requireAlive(worker);
          HttpResponse<String> response = request("PUT", "/connectors/orders/config", config);
          assertThat(response.statusCode()).as(response.body()).isIn(200, 201);
        });
  }

  private HttpResponse<String> request(String method, String path, String body)
      throws InterruptedException {
    try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      return client.send(
          HttpRequest.newBuilder(URI.create("http://" + rest + path))
              .header("Content-Type", "application/json")
              .method(method, HttpRequest.BodyPublishers.ofString(body))
              .build(),
          HttpResponse.BodyHandlers.ofString());
    } catch (IOException e) {
      throw new AssertionError("the worker does not answer", e);
    }
  }

  private KafkaConsumer<String, String> consumer() {
    var consumer =
        new KafkaConsumer<>(
            Map.<String, Object>of(
                "bootstrap.servers",
                nodes.bootstrap(),
                "isolation.level",
                "read_committed",
                "allow.auto.create.topics",
                false,
                "auto.offset.reset",
                "none"),
            new StringDeserializer(),
            new StringDeserializer());
    consumer.assign(List.of(CHANGES));
    consumer.seek(CHANGES, 0);
    return consumer;
  }

  /// Inserts and updates a row in one transaction, and deletes every third row again.
  private void change(Statement sql) throws SQLException {
    int id = rows++;
    sql.execute(
        "INSERT INTO orders VALUES (%1$d, 1); UPDATE orders SET amount = 2 WHERE id = %1$d"
            .formatted(id));
    made.addAll(List.of("c " + id + " 1", "u " + id + " 2"));
    if (id % 3 == 0) {
      sql.execute("DELETE FROM orders WHERE id = " + id);
      made.addAll(List.of("d " + id + " ", "tombstone " + id + " "));
    }
  }

  /// Changes the table until some changes that were made after this call began are captured.
  private void awaitProgress(
      Statement sql, KafkaProgram worker, KafkaConsumer<String, String> changes) throws Exception {
    long deadlineNanos = System.nanoTime() + LIMIT.toNanos();
    int wanted = made.size() + PROGRESS;
    while (captured.size() < wanted) {
      change(sql);
      poll(worker, changes, deadlineNanos);
    }
  }

  private void awaitAll(KafkaProgram worker, KafkaConsumer<String, String> changes)
      throws IOException {
    long deadlineNanos = System.nanoTime() + LIMIT.toNanos();
    while (captured.size() < made.size()) {
      poll(worker, changes, deadlineNanos);
    }
  }

  private void poll(KafkaProgram worker, KafkaConsumer<String, String> changes, long deadlineNanos)
      throws IOException {
    for (ConsumerRecord<String, String> record : changes.poll(Duration.ofMillis(20))) {
      captured.add(describe(record));
    }
    requireAlive(worker);
    if (System.nanoTime() - deadlineNanos > 0) {
      throw new AssertionError(
          "captured %d of %d changes:%n%s".formatted(captured.size(), made.size(), worker.log()));
    }
  }

  private static String describe(ConsumerRecord<String, String> record) throws IOException {
    String id = JSON.readTree(record.key()).at("/payload/id").asText();
    if (record.value() == null) {
      return "tombstone " + id + " ";
    }
    JsonNode change = JSON.readTree(record.value()).get("payload");
    return change.get("op").asText() + " " + id + " " + change.at("/after/amount").asText();
  }

  private static void requireAlive(KafkaProgram worker) throws IOException {
    if (!worker.isAlive()) {
      throw new IllegalStateException("the worker has ended:\n" + worker.log());
    }
  }
}
