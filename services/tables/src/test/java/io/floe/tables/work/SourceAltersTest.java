package io.floe.tables.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.table.TableStatus;
import io.floe.model.batch.RecordHeader;
import io.floe.tables.files.ParquetFiles;
import io.floe.tables.host.TableHost;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.iceberg.SnapshotUpdate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// After an `ALTER`, a `debezium` table has its source's rows, or its status says how it differs.
final class SourceAltersTest {
  private static final String UNCHANGED = "__debezium_unavailable_value";

  private MemoryTopic topic;
  private MemorySource source;

  @BeforeEach
  void create(@TempDir Path directory) {
    topic = new MemoryTopic(directory, 3, "floe.table=debezium");
    source = new MemorySource(topic);
  }

  private List<String> warnings() {
    return topic.worker.committed().contents().warnings();
  }

  private List<String> columns() {
    return topic.worker.committed().contents().columns().stream()
        .map(TableStatus.Column::name)
        .filter(name -> !name.startsWith("_"))
        .toList();
  }

  private void assertRows(String columns, String... rows) {
    topic.drain();
    assertThat(topic.rows(("id " + columns).split(" ", -1))).containsExactlyInAnyOrder(rows);
    assertThat(topic.verify()).isEmpty();
  }

  private void assertEqual(String columns, String... rows) {
    assertRows(columns, rows);
    assertThat(warnings()).isEmpty();
  }

  private void assertWarns(String text) {
    topic.drain();
    assertThat(warnings()).singleElement().asString().contains(text);
  }

  private record RawValue(String json) {
    @Override
    public String toString() {
      return json;
    }
  }

  private static Object value(String text) {
    return text.startsWith("'") ? text.replace("'", "") : new RawValue(text);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          8.2            | 1.25    | 10.4           | 3.0001  | 1.2500      | 3.0001      | false
          int32          | 7       | 12.2           | 0.5     | 7.00        | 0.50        | false
          int32          | 7       | double         | 0.5     | 7.0         | 0.5         | false
          int64          | -7      | string         | 'x'     | -7          | x           | false
          8.2            | 1.50    | string         | 'x'     | 1.50        | x           | false
          Date           | 1       | MicroTimestamp | 5       | 86400000000 | 5           | false
          10.4           | 1.2350  | 8.2            | 3       | 1.24        | 3.00        | true
          string         | ' 042'  | int32          | 3       | 42          | 3           | true
          string         | 'many'  | int32          | 3       | null        | 3           | true
          int32          | 1       | boolean        | false   | true        | false       | true
          MicroTimestamp | 5       | ZonedTimestamp | '1970-01-01T00:00:01Z' | 5 | 1000000 | true
          """)
  void aColumnKeepsItsNameAndItsValuesWhenItsTypeChanges(
      String from,
      String old,
      String to,
      String added,
      String first,
      String second,
      boolean warns) {
    source.columns("price " + from);
    source.put(1, value(old));
    topic.drain();
    String stored = topic.rows("price").getFirst();
    source.columns("price " + to);
    source.put(2, value(added));

    assertRows("price", "1@" + first, "2@" + second);
    assertThat(topic.rows(columns().get(1))).containsExactlyInAnyOrder(stored, "null");
    assertThat(warnings()).hasSize(warns ? 1 : 0);
    assertThat(topic.worker.committed().contents().inexactRows())
        .isEqualTo(first.equals("null") ? 1 : 0);

    source.put(1, value(added));
    assertEqual("price", "1@" + second, "2@" + second);
  }

  @Test
  void aTypeThatReturnsHasTheValuesThatTheOtherOneRounded() {
    source.columns("price 10.4");
    source.put(1, 1.2345);
    source.columns("price 8.2");
    source.put(2, 2.5);
    source.columns("price 10.4");
    source.put(3, 3.0001);

    assertRows("price", "1@1.2300", "2@2.5000", "3@3.0001");
  }

  private void changeTheTypeOfManyFiles() {
    source.columns("price int32");
    for (int id = 0; id < 4; id++) {
      source.put(id, id);
      topic.drain();
    }
    topic.limit(1 << 20, 100, 1, 10);
    source.columns("price string");
    source.put(4, "new");
  }

  @Test
  void aLargeTableKeepsItsOldColumnUntilEveryFileIsConverted() {
    changeTheTypeOfManyFiles();
    int waiting = 0;
    while (topic.worker.convert().hasBacklog() && !warnings().isEmpty()) {
      assertThat(warnings()).singleElement().asString().contains("converted: price");
      assertThat(topic.rows("price")).contains("0", "1", "2", "3").doesNotContain("new");
      waiting += topic.rows("id").contains("4") ? 1 : 0;
      assertThat(topic.verify()).isEmpty();
    }

    assertThat(waiting).isPositive();
    assertEqual("price", "0@0", "1@1", "2@2", "3@3", "4@new");
  }

  @Test
  void aMergeAndAnUpdateConvertTheRowsThatTheyRead() {
    source.columns("a int32", "text string");
    source.put(0, 0, "large");
    topic.drain();
    source.put(3, 3, "x");
    topic.drain();
    source.columns("a string", "text bytes");
    source.put(0, "zero", "X19kZWJleml1bV91bmF2YWlsYWJsZV92YWx1ZQ==");
    topic.worker.convert();
    try (TableVersion table = topic.load()) {
      Round.read(table, topic.ends(topic.state.topic(MemoryTopic.NAME)), 1 << 20, 0).commit();
    }
    topic.limit(1 << 20, 100, 1 << 20, 2);
    topic.maintain();

    assertRows("a text", "0@zero@large", "3@3@x");
  }

  /// As a worker of release 0.4.0 commits a merge.
  @Test
  void convertsAFileThatAnOlderWorkerHasWrittenSince() {
    source.columns("price int32");
    source.put(1, 1);
    source.columns("price string");
    source.put(2, "two");
    topic.drain();
    try (TableVersion table = topic.load()) {
      var writer = table.parquet.create(table.base.schema(), null, 0);
      var rewrite = table.updates().newRewrite();
      for (var file : table.files()) {
        table.parquet.scanLive(
            file,
            table.base.schema(),
            row -> {
              int last = row.size() - 1;
              row.set(last, row.get(last - 1, Object.class) == null ? "two" : null);
              writer.write(row);
            });
        rewrite.deleteFile(file.data());
      }
      SnapshotUpdate<?> update = rewrite.addFile(ParquetFiles.finish(writer));
      table.commit(update, table.checkpoint.converted(0));
    }
    assertThat(topic.rows("price")).contains("null");

    assertEqual("price", "1@1", "2@two");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aColumnThatIsAddedAgainIsNullInOlderRows(boolean isLive) {
    Runnable step = isLive ? topic::drain : () -> {};
    source.columns("note string");
    source.put(2, "dropped");
    step.run();
    source.columns();
    source.put(1);
    step.run();
    source.columns("note int32");
    source.put(0, 7);
    step.run();
    source.columns();
    source.put(3);
    source.columns("note string");
    source.put(4, "new");

    assertEqual(
        "note note__dropped note__dropped2",
        "2@null@dropped@null",
        "1@null@null@null",
        "0@null@null@7",
        "3@null@null@null",
        "4@new@null@null");
  }

  @Test
  void eventsThatTheConnectorRepeatsAlterNothing() {
    Runnable events =
        () -> {
          source.sourceMillis = 1_000;
          source.columns("a int32", "z string");
          source.put(1, 1, "x");
          source.columns("b 12.2", "z string");
          source.put(2, 2.5, "y");
          source.columns("b 12.2", "z string", "c string");
          source.put(3, 3, "z", "kept");
        };
    events.run();
    topic.drain();
    List<String> before = columns();
    events.run();

    assertEqual("b c", "1@1.00@null", "2@2.50@null", "3@3.00@kept");
    assertThat(columns()).isEqualTo(before);
  }

  @Test
  void aPartitionThatWasUnreadableBringsOldEventsToTheirColumns() {
    source.columns("a int32", "note string");
    source.put(0, 0, "dropped");
    source.put(1, 1, "late");
    topic.obstacles.put(1, new TableHost.Unavailable("down"));
    source.columns("a string");
    source.put(3, "three");
    source.columns("a string", "note string");
    source.put(6, "six", "new");
    topic.drain();
    topic.obstacles.clear();

    assertEqual("a note", "0@0@null", "1@1@null", "3@three@null", "6@six@new");
  }

  @Test
  void warnsOfADropThatItLearnsOfTooLate() {
    source.put(2);
    topic.drain();
    source.columns("note string");
    source.put(0, "dropped");
    source.columns();
    source.put(1);
    source.columns("note string");
    source.put(3, "new");
    topic.obstacles.put(1, new TableHost.Unavailable("down"));
    topic.drain();
    topic.obstacles.clear();

    assertWarns("column note may have been dropped and added again");
  }

  @Test
  void shardsThatAreAlteredOneByOneKeepTheirValues() {
    for (int id = 0; id < 6; id++) {
      boolean isAltered = id == 2 || id >= 4;
      source.table = "orders_" + id % 2;
      source.columns(isAltered ? new String[] {"note string"} : new String[0]);
      source.put(id, isAltered ? new Object[] {"n" + id} : new Object[0]);
    }

    assertEqual("note", "0@null", "1@null", "2@n2", "3@null", "4@n4", "5@n5");
  }

  @ParameterizedTest
  @ValueSource(strings = {"postgresql", "mysql"})
  void aRenamedColumnKeepsItsValues(String connector) {
    source.connector = connector;
    source.columns("owner string", "z string");
    source.put(1, "red", "large");
    source.put(2, "tan", "large");
    source.columns("Owner string", "z string");
    source.put(2, UNCHANGED, "small");
    source.columns("team string", "z string", "owner string");
    source.put(3, "ash", "x", "me");
    source.columns("crew string", "z string", "owner string");
    source.put(4, "oak", "x", "me");

    assertRows("crew owner", "1@red@null", "2@tan@null", "3@ash@me", "4@oak@me");
    assertThat(columns()).containsExactly("id", "crew", "z", "owner");
    // MySQL can add a column at any position.
    assertThat(warnings().isEmpty()).isEqualTo(connector.equals("postgresql"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a int32,b int32,c int32=5 | column c was added with a default
          a int32,b int32,c int32!  | column c was added with a default or as NOT NULL
          a int32,c int32           | column b was renamed to c or replaced by it
          b int32,a int32           | column a may have been dropped and added again
          """)
  void warnsUntilTheSourceHasSentEveryOlderRowAgain(String altered, String warning) {
    source.columns("a int32", "b int32");
    IntStream.range(0, 4).forEach(id -> source.put(id, 1, 2));
    topic.drain();
    source.columns(altered.split(",", -1));
    for (int id = 0; id < 3; id++) {
      source.put(id, 1, 2);
      assertWarns(warning);
      topic.maintain();
    }

    source.send(0, List.of(3), "d", "null");
    topic.drain();

    assertThat(warnings()).isEmpty();
  }

  @Test
  void warnsOfAColumnThatReturnsFromBeforeItsHistory() {
    source.columns("note string");
    source.put(1, "dropped");
    topic.drain();
    forgetHistory("");
    source.columns();
    source.put(2);
    source.columns("note string");
    source.put(3, "new");

    assertWarns("column note may have been dropped and added again");
  }

  private void forgetHistory(String text) {
    try (TableVersion table = topic.load()) {
      table.updates().updateProperties().set(TableContext.COLUMN_HISTORY, text).commit();
      table.commit(table.updates().newAppend(), table.checkpoint);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"{}", "null", "text"})
  void stopsIfAnotherEngineChangesTheHistory(String text) {
    source.put(1);
    topic.drain();
    forgetHistory(text);

    assertThatThrownBy(topic::drain).hasMessageContaining("its floe.* properties were changed");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void warnsOfAPrimaryKeyWithOtherColumns(boolean isLive) {
    source.columns("code int32");
    for (Map.Entry<String, List<?>> key :
        List.<Map.Entry<String, List<?>>>of(
            Map.entry("id int32,code int32", List.of(1, 7)), Map.entry("code int32", List.of(7)))) {
      source.key = "id int32";
      source.put(1, 7);
      if (isLive) {
        topic.drain();
      }
      source.key = key.getKey();
      source.putWithKey(2, key.getValue(), 1, 7);

      topic.drain();
      assertThat(warnings())
          .anyMatch(each -> each.contains("the primary key has changed from (id) to"));
      source.send(0, key.getValue(), "t", "null");
      assertEqual("code");
    }
  }

  @Test
  void aKeyKeepsItsIdentityWhenItsTimeGetsMoreDigits() {
    source.columns("a int32");
    source.key = "at Date";
    source.putWithKey(0, List.of(1), 1, 1);
    source.key = "at Timestamp";
    source.putWithKey(1, List.of(86_400_000), 1, 2);
    topic.drain();
    source.key = "at MicroTimestamp";
    source.putWithKey(2, List.of(86_400_000_000L), 1, 3);
    source.putWithKey(2, List.of(86_400_000_001L), 2, 4);
    source.key = "at NanoTimestamp";
    source.putWithKey(0, List.of(86_400_000_001_000L), 2, 5);
    source.putWithKey(0, List.of(86_400_000_001_001L), 3, 6);

    assertEqual("a", "1@3", "2@5", "3@6");
  }

  @Test
  void warnsOfANewPrimaryKeyThatOvertakesAnUpdate() {
    source.columns("text string");
    source.put(0, "old");
    topic.drain();
    source.put(0, "new");
    source.send(0, List.of(0), "d", "null", header("__debezium.newkey", 1));
    var delayed = List.copyOf(topic.log(0).subList(1, 3));
    topic.log(0).removeAll(delayed);
    source.send(1, List.of(1), "c", source.row(1, UNCHANGED), header("__debezium.oldkey", 0));
    topic.drain();
    topic.log(0).addAll(delayed);

    assertWarns("arrived before an update of its row");
  }

  private RecordHeader header(String name, int id) {
    return new RecordHeader(name, source.key(List.of(id)));
  }
}
