package io.floe.multijvm;

import static io.floe.multijvm.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.Pyiceberg;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Debezium, with its default settings, captures a PostgreSQL table into a `debezium` table while
/// nodes are killed. The table changes all the time.
@Tag("full")
final class DebeziumTableMultiJvmTest {
  private static final String TOPIC = "shop.public.orders";
  private static final int SNAPSHOT_ROWS = 100;

  private static final String CREATE =
      """
      CREATE TABLE orders (
        id int PRIMARY KEY, revision smallint NOT NULL, customer text, paid boolean,
        price numeric(24, 4), ratio numeric, weight float8, placed timestamp, shipped timestamptz,
        due date, token uuid, details json, extras jsonb, receipt bytea, sizes int[], tags text[])
      """;

  /// Negative numbers and times before 1970 are among the values.
  private static final String INSERT =
      """
      INSERT INTO orders SELECT
        n, 0, 'Zoë "' || n || '" 🧊', n % 2 = 0,
        (n - 50) * 123456789012345.6789, (n - 50) / 7.0, n + 0.25,
        timestamp '1969-12-01' + n * interval '1 day 1.000001 second', clock_timestamp(),
        date '1969-12-01' + n, md5(n::text)::uuid, json_build_object('n', n),
        jsonb_build_array(n, 'x'), decode('00ff' || md5(n::text), 'hex'),
        ARRAY[n, NULL, -n], ARRAY['a,b', n::text]
      FROM generate_series(FIRST, LAST) n
      """;

  /// PostgreSQL's own rendering of its rows, in the form of `read_table.py`. A `numeric` without a
  /// scale has no Iceberg type, and is text.
  private static final String SELECT =
      """
      SELECT jsonb_strip_nulls(to_jsonb(orders) || jsonb_build_object(
        'placed', to_char(placed, 'YYYY-MM-DD"T"HH24:MI:SS.US'),
        'shipped', to_char(shipped AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"'),
        'ratio', trim_scale(ratio)::text, 'details', details::text, 'extras', extras::text,
        'receipt', encode(receipt, 'base64')))
      FROM orders ORDER BY id
      """;

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();
  @TempDir Path directory;

  private String query = SELECT;
  private volatile boolean hasCoupons;
  private int lastId = SNAPSHOT_ROWS;

  @Test
  void pyicebergReadsExactlyTheRowsOfPostgresAfterKillsAndAnAddedColumn() throws Exception {
    assumeTrue(Pyiceberg.isInstalled(), Pyiceberg.MISSING);
    try (URLClassLoader driver = Debezium.driver();
        Postgres postgres = new Postgres(directory);
        Connection database = postgres.connect(driver)) {
      execute(database, CREATE);
      insert(database, 1, SNAPSHOT_ROWS);
      Path lake = Files.createDirectory(fixture.directory().resolve("lake"));
      var cluster =
          new TableCluster(
              fixture, ClusterOptions.of(3).with("floe.tables.url", "file://" + lake), TOPIC);
      cluster.floe(
          "topic create "
              + TOPIC
              + " --partitions 3 -c cleanup.policy=compact"
              + " -c floe.table=debezium -c floe.table.interval.ms=1000");
      try (var debezium =
          new Debezium(fixture.directory(), cluster.bootstrap(), Debezium.Delivery.AT_LEAST_ONCE)) {
        debezium.capture(postgres);
        cluster
            .probe()
            .await(table -> table.contents() != null && table.contents().rows() == SNAPSHOT_ROWS);
        assertSameRows(database, cluster);

        changeUnderKills(database, cluster);

        eventually(() -> assertSameRows(database, cluster));
      }
      List<JsonNode> rows = select(database);
      assertThat(rows)
          .hasSizeBetween(SNAPSHOT_ROWS, lastId - 1)
          .anyMatch(row -> row.get("id").asInt() < 0)
          .anyMatch(row -> row.get("revision").asInt() > 1)
          .anyMatch(row -> row.has("coupon"));
      assertThat(cluster.probe().awaitCurrent().errorRows()).isZero();
      assertThat(cluster.verify()).isGreaterThanOrEqualTo(rows.size());
      assertThat(cluster.nodes().deaths()).isNull();
      System.out.printf(
          "RESULT the table has PostgreSQL's %d rows, of %d inserted%n", rows.size(), lastId);
    }
  }

  /// PostgreSQL stores the large values out of line, and leaves them out of most updates.
  @Test
  void theTableEqualsPostgresAfterRandomChangesTruncationsAndAWiderKey() throws Exception {
    assumeTrue(Pyiceberg.isInstalled(), Pyiceberg.MISSING);
    query = "SELECT jsonb_strip_nulls(to_jsonb(orders)) FROM orders";
    try (URLClassLoader driver = Debezium.driver();
        Postgres postgres = new Postgres(directory);
        Connection database = postgres.connect(driver)) {
      execute(database, "CREATE TABLE orders (id int PRIMARY KEY, n int, body text, sizes int[])");
      var changes = new RandomChanges(Long.getLong("floe.test.seed", 1));
      execute(database, changes.insert(0));
      Path lake = Files.createDirectory(fixture.directory().resolve("lake"));
      var cluster =
          new TableCluster(
              fixture, ClusterOptions.of(3).with("floe.tables.url", "file://" + lake), TOPIC);
      cluster.floe(
          "topic create "
              + TOPIC
              + " --partitions 3 -c floe.table=debezium -c floe.table.interval.ms=1000");
      try (var debezium =
          new Debezium(fixture.directory(), cluster.bootstrap(), Debezium.Delivery.AT_LEAST_ONCE)) {
        debezium.capture(postgres, "none");
        cluster.probe().await(table -> table.contents() != null && table.contents().rows() == 1);
        for (String statement :
            List.of(
                "UPDATE orders SET id = -1 WHERE id = 0",
                "ALTER TABLE orders ALTER id TYPE bigint",
                "TRUNCATE orders; " + changes.insert(1) + "; " + changes.insert(2))) {
          execute(database, statement);
          try (var _ = new Repeating(() -> execute(database, changes.next()))) {
            cluster.probe().awaitProgress();
            cluster.outlive(cluster.worker());
          }
          eventually(() -> assertSameRows(database, cluster));
        }
      }
      assertThat(cluster.probe().awaitCurrent().errorRows()).isZero();
      assertThat(cluster.verify()).isGreaterThanOrEqualTo(select(database).size());
    }
  }

  /// Statements on 30 keys. Their values are too large and too random to stay in the row.
  private static final class RandomChanges {
    private final Random random;

    RandomChanges(long seed) {
      random = new Random(seed);
    }

    String next() {
      int id = random.nextInt(30);
      return switch (random.nextInt(8)) {
        case 0 -> "DELETE FROM orders WHERE id = " + id;
        case 1 -> "UPDATE orders SET body = %s WHERE id = %d".formatted(body(), id);
        case 2, 3, 4 -> "UPDATE orders SET n = n + 1 WHERE id %% 10 = %d".formatted(id % 10);
        default -> insert(id);
      };
    }

    String insert(int id) {
      return "INSERT INTO orders VALUES (%d, 0, %s, ARRAY%s) ON CONFLICT DO NOTHING"
          .formatted(id, body(), random.ints(1_500).boxed().toList());
    }

    private String body() {
      byte[] bytes = new byte[4_000];
      random.nextBytes(bytes);
      return "'" + HexFormat.of().formatHex(bytes) + "'";
    }
  }

  private void changeUnderKills(Connection database, TableCluster cluster) throws Exception {
    try (var _ = new Repeating(() -> change(database))) {
      cluster.probe().awaitProgress();
      cluster.outlive(cluster.worker() % 3 + 1);
      execute(database, "ALTER TABLE orders ADD COLUMN coupon varchar(20)");
      hasCoupons = true;
      cluster.outlive(cluster.worker());
    }
  }

  /// Changes a new row, which its round may still hold, and old ones, which are in merged files.
  private void change(Connection database) throws SQLException {
    int id = ++lastId;
    insert(database, id, id);
    execute(
        database,
        "UPDATE orders SET revision = revision + 1, price = price + 0.0001%s WHERE id IN (%d, %d)"
            .formatted(hasCoupons ? ", coupon = 'C' || id" : "", id, id / 2));
    execute(
        database,
        switch (id % 4) {
          case 0 -> "DELETE FROM orders WHERE id IN (%d, %d)".formatted(id, id / 3);
          case 1 -> "UPDATE orders SET id = -id WHERE id = " + (id - 50);
          case 2 -> "UPDATE orders SET customer = NULL, due = NULL, sizes = NULL WHERE id = " + id;
          default -> "UPDATE orders SET customer = '', receipt = '', tags = '{}' WHERE id = " + id;
        });
  }

  private void assertSameRows(Connection database, TableCluster cluster) throws Exception {
    List<JsonNode> rows = new Pyiceberg(directory, Map.of("uri", cluster.catalogUri())).rows(TOPIC);
    List<String> ofTheRecord =
        List.of("_partition_id", "_offset", "_timestamp", "_key", "_headers");
    rows.forEach(row -> ((ObjectNode) row).remove(ofTheRecord));
    assertThat(rows).containsExactlyInAnyOrderElementsOf(select(database));
  }

  private List<JsonNode> select(Connection database) throws SQLException, IOException {
    List<JsonNode> rows = new ArrayList<>();
    try (Statement sql = database.createStatement();
        ResultSet result = sql.executeQuery(query)) {
      while (result.next()) {
        rows.add(Pyiceberg.JSON.readTree(result.getString(1)));
      }
    }
    return rows;
  }

  private static void insert(Connection database, int first, int last) throws SQLException {
    execute(database, INSERT.replace("FIRST, LAST", first + ", " + last));
  }

  private static void execute(Connection database, String statement) throws SQLException {
    try (Statement sql = database.createStatement()) {
      sql.execute(statement);
    }
  }
}
