package io.floe.multijvm;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.floe.multijvm.ColumnChanges.Change;
import io.floe.multijvm.cluster.Pyiceberg;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Debezium captures a table whose rows and columns change at random, while nodes are killed. After
/// each round, the `debezium` table equals the database, value by value.
///
/// The connector has its default settings, except that it sends truncations. The seed
/// (`-Dfloe.test.seed`) repeats the order of the `ALTER`s, not the number of changes in a round.
@Tag("full")
final class DebeziumTableMultiJvmTest {
  private static final int ROUNDS = 3;

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();
  @TempDir Path directory;

  private final long seed = Long.getLong("floe.test.seed", 1);
  private final Random random = new Random(seed);

  @BeforeEach
  void requireReader() {
    assumeTrue(Pyiceberg.isInstalled(), Pyiceberg.MISSING);
    System.out.println("changes with -Dfloe.test.seed=" + seed);
  }

  @Test
  void theTableEqualsPostgres() throws Exception {
    try (Postgres postgres = new Postgres(directory)) {
      followThroughAllChanges(postgres, new PostgresDialect());
    }
  }

  @Test
  void theTableEqualsMySql() throws Exception {
    try (MySql mysql = new MySql(directory)) {
      followThroughAllChanges(mysql, new MySqlDialect());
    }
  }

  /// A compacted topic refuses truncations, so the connector skips them, as it does by default.
  @Test
  void theTableOfACompactedTopicEqualsPostgres() throws Exception {
    try (Postgres postgres = new Postgres(directory);
        URLClassLoader drivers = Debezium.drivers();
        Connection connection = postgres.connect(drivers)) {
      var dialect = new PostgresDialect();
      var source =
          new SourceTable(connection, dialect, new ColumnChanges(dialect, random).initialColumns());
      var rows = new RowChanges(source, random);
      rows.insertAllValues();
      try (var table = new CapturedTable(fixture, source, "compact")) {
        table.capture(postgres, "t");
        Change addition = each -> each.add("coupon", SqlDialect.VARCHAR);
        changeUnderKill(source, rows, List.of(addition), table.cluster(), table.cluster().worker());
        table.awaitEqual();
        table.verify();
      }
    }
  }

  private void followThroughAllChanges(SourceDatabase database, SqlDialect dialect)
      throws Exception {
    var columns = new ColumnChanges(dialect, random);
    List<Change> followed = columns.followed();
    List<Change> ambiguous = columns.ambiguous();
    List<Change> warnedOf = columns.warnedOf();
    int truncatedRound = random.nextInt(1, ROUNDS);
    try (URLClassLoader drivers = Debezium.drivers();
        Connection connection = database.connect(drivers)) {
      var source = new SourceTable(connection, dialect, columns.initialColumns());
      var rows = new RowChanges(source, random);
      rows.insertAllValues();
      try (var table = new CapturedTable(fixture, source, "delete")) {
        TableCluster cluster = table.cluster();
        table.capture(database, "none");
        table.awaitEqual();

        rows.changeOneKey();
        for (int round = 0; round < ROUNDS; round++) {
          if (round == truncatedRound) {
            rows.truncate();
          }
          rows.insertAllValues();
          List<Change> changes =
              followed.subList(
                  round * followed.size() / ROUNDS, (round + 1) * followed.size() / ROUNDS);
          int victim = round == 1 ? cluster.worker() % 3 + 1 : cluster.worker();
          changeUnderKill(source, rows, changes, cluster, victim);
          table.awaitEqual();
        }

        for (Change change : ambiguous) {
          change.apply(source);
          rows.insertOne();
          table.awaitWarning();
          table.awaitSameRows();
          rows.updateAll();
          table.awaitEqual();
        }
        for (Change change : warnedOf) {
          change.apply(source);
          rows.insertOne();
          table.awaitWarning();
          rows.updateAll();
          table.awaitEqual();
        }
        table.verify();
      }
    }
  }

  /// Changes rows while a node is killed and started again, and alters the table in between.
  private void changeUnderKill(
      SourceTable source, RowChanges rows, List<Change> changes, TableCluster cluster, int victim)
      throws Exception {
    Queue<Change> pending = new ArrayDeque<>(changes);
    Repeating.Step alter =
        () -> {
          pending.remove().apply(source);
          rows.insertOne();
        };
    try (var _ =
        new Repeating(
            () -> {
              rows.changeAtRandom();
              if (!pending.isEmpty() && random.nextInt(20) == 0) {
                alter.run();
              }
            })) {
      cluster.probe().awaitProgress();
      cluster.outlive(victim);
    }
    while (!pending.isEmpty()) {
      alter.run();
    }
  }
}
