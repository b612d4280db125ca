package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.floe.cli.process.NodeProcess;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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

  /// Each change as `OPERATION ID AMOUNT`.
  private final List<String> made = new ArrayList<>();

  private final List<String> captured = new ArrayList<>();
  private int rows;

  @Test
  void capturesEachChangeOnceAndInOrderThroughAKillOfTheNode() throws Exception {
    try (URLClassLoader driver = Debezium.drivers();
        Postgres postgres = new Postgres(directory);
        Connection database = postgres.connect(driver);
        Statement sql = database.createStatement()) {
      sql.execute("CREATE TABLE orders (id int PRIMARY KEY, amount int NOT NULL)");
      for (; rows < SNAPSHOT_ROWS; rows++) {
        sql.execute("INSERT INTO orders VALUES (%d, 1)".formatted(rows));
        made.add("r " + rows + " 1");
      }
      NodeProcess node = nodes.start(directory.resolve("data"));
      try (Debezium worker =
              new Debezium(directory, nodes.bootstrap(), Debezium.Delivery.EXACTLY_ONCE);
          KafkaConsumer<String, String> changes = consumer()) {
        worker.capture(postgres);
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
        worker.restartTask();
        awaitProgress(sql, worker, changes);
        awaitAll(worker, changes);

        assertThat(captured).isEqualTo(made);
        System.out.printf(
            "RESULT Debezium captured %d changes once, %d before the kill%n",
            made.size(), capturedAtKill);
      }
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
  private void awaitProgress(Statement sql, Debezium worker, KafkaConsumer<String, String> changes)
      throws Exception {
    long deadlineNanos = System.nanoTime() + LIMIT.toNanos();
    int wanted = made.size() + PROGRESS;
    while (captured.size() < wanted) {
      change(sql);
      poll(worker, changes, deadlineNanos);
    }
  }

  private void awaitAll(Debezium worker, KafkaConsumer<String, String> changes) throws IOException {
    long deadlineNanos = System.nanoTime() + LIMIT.toNanos();
    while (captured.size() < made.size()) {
      poll(worker, changes, deadlineNanos);
    }
  }

  private void poll(Debezium worker, KafkaConsumer<String, String> changes, long deadlineNanos)
      throws IOException {
    for (ConsumerRecord<String, String> record : changes.poll(Duration.ofMillis(20))) {
      captured.add(describe(record));
    }
    worker.requireAlive();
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
}
