package io.floe.tables.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.batch.RecordHeader;
import io.floe.tables.host.TableHost;
import io.floe.tables.rows.Columns;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A `debezium` table has the rows of its source table. Single quotes stand for double ones.
final class ChangeEventsTest {
  private static final String UNCHANGED = "'__debezium_unavailable_value'";

  private MemoryTopic topic;
  private String key = "{'field':'id','type':'int32'}";
  private String columns = "{'field':'a','type':'string'},{'field':'b','type':'string'}";
  private long millis = 1;
  private long eventMicros;

  @BeforeEach
  void create(@TempDir Path directory) {
    topic = new MemoryTopic(directory, 3, "floe.table=debezium");
  }

  private static ByteBuffer json(String text) {
    return MemoryTopic.bytes(text.replace('\'', '"'));
  }

  private static ByteBuffer envelope(String fields, String payload) {
    return json(
        "{'schema':{'type':'struct','fields':[%s]},'payload':%s}".formatted(fields, payload));
  }

  private void send(
      int partition, String keyValue, String op, String after, RecordHeader... headers) {
    String fields =
        "{'field':'after','type':'struct','fields':[%s]},{'field':'op','type':'string'},{'field':'ts_us','type':'int64'}"
            .formatted(columns);
    String event = "{'after':%s,'op':'%s','ts_us':%d}".formatted(after, op, ++eventMicros);
    ByteBuffer value = columns == null ? json(event) : envelope(fields, event);
    topic
        .log(partition)
        .add(
            topic
                .batch(partition)
                .append(
                    millis,
                    keyValue == null ? null : envelope(key, keyValue),
                    value,
                    List.of(headers))
                .build());
  }

  private void change(int id, String op, String a, String b, RecordHeader... headers) {
    send(id % 3, "{'id':" + id + "}", op, "{'a':" + a + ",'b':" + b + "}", headers);
  }

  private void truncate(int partition) {
    send(partition, null, "t", "null");
  }

  private void assertRows(String... rows) {
    topic.drain();
    assertThat(topic.rows("a", "b")).containsExactlyInAnyOrder(rows);
    assertThat(topic.verify()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'field':'id','type':'int64'}              | {'id':%d}
          {'field':'number','type':'int32'}          | {'number':%d}
          {'field':'id','type':'int32','default':0}  | {'id':%d}
          {'field':'id','type':'string'}             | {'id':'%d'}
          {'field':'id','type':'bytes','name':'org.apache.kafka.connect.data.Decimal','parameters':{'scale':'2'}} | {'id':%d.00}
          """)
  void rowsKeepTheirIdentityWhenTheKeyColumnIsAltered(String altered, String value) {
    change(1, "c", "'open'", "'x'");
    change(2, "c", "'open'", "'y'");
    topic.drain();
    key = altered;
    millis++;

    // Other bytes lead to another partition.
    send(0, value.formatted(1), "u", "{'a':'paid','b':" + UNCHANGED + "}");
    send(0, value.formatted(2), "d", "null");

    assertRows("paid@x");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'type':'string' | 'long' | '__debezium_unavailable_value'
          'type':'string' | '{}'   | '{\\'__debezium_unavailable_value\\':\\'__debezium_unavailable_value\\'}'
          'type':'bytes'  | 'bG9uZw==' | 'X19kZWJleml1bV91bmF2YWlsYWJsZV92YWx1ZQ=='
          'type':'array','items':{'type':'string'} | ['x',null] | ['__debezium_unavailable_value']
          'type':'array','items':{'type':'string'} | ['x'] | ['b68a35a7-17ad-35b3-af2a-ae46edb4545a']
          'type':'array','items':{'type':'int64'}  | [1,2] | [95,95,100,101,98,101,122,105,117,109,95,117,110,97,118,97,105,108,97,98,108,101,95,118,97,108,117,101]
          'type':'map','keys':{'type':'string'},'values':{'type':'string'} | {'k':'v'} | {'__debezium_unavailable_value':'__debezium_unavailable_value'}
          """)
  void anUpdateKeepsALargeValueOfAnyType(String type, String value, String placeholder) {
    columns = "{'field':'a','type':'int32'},{'field':'b'," + type + "}";
    change(1, "c", "1", value);
    topic.drain();
    String stored = topic.rows("b").getFirst();

    change(1, "u", "2", placeholder);

    assertRows("2@" + stored);
  }

  @Test
  void anUpdateWithoutASchemaKeepsALargeValue() {
    columns = null;
    change(1, "c", "1", "'long'");
    change(1, "u", "2", UNCHANGED);

    topic.drain();

    assertThat(topic.rows(Columns.JSON)).containsExactly("{\"a\":2,\"b\":\"long\"}");
  }

  @Test
  void aRowThatWaitsForItsValueFollowsALaterSchemaOfItsRound() {
    columns = "{'field':'a','type':'int32'},{'field':'b','type':'string'}";
    change(1, "c", "1", "'long'");
    change(1, "u", "2", UNCHANGED);
    columns =
        "{'field':'a','type':'int64'},{'field':'b','type':'string'},{'field':'c','type':'int32'}";
    change(4, "c", "5000000000", "'x'");

    assertRows("2@long", "5000000000@x");
  }

  @Test
  void aRowKeepsALargeValueWhenItGetsANewPrimaryKey() {
    change(2, "c", "'old'", "'long'");
    topic.drain();
    change(2, "u", "'new'", UNCHANGED);
    send(2, "{'id':2}", "d", "null");

    change(3, "c", UNCHANGED, UNCHANGED, new RecordHeader("__debezium.oldkey", json("{'id':2}")));

    assertRows("new@long");
  }

  @Test
  void aNewPrimaryKeyFindsItsValueInAFileThatAnEarlierRoundRemoved() {
    change(2, "c", "'a'", "'long'");
    topic.drain();
    send(2, "{'id':2}", "d", "null");
    assertRows();

    change(3, "c", "'a'", UNCHANGED, new RecordHeader("__debezium.oldkey", json("{'id':2}")));

    assertRows("a@long");
  }

  @Test
  void aNewPrimaryKeyWaitsForThePartitionOfTheOldOne() {
    change(2, "c", "'a'", "'stale'");
    topic.drain();
    change(2, "u", "'a'", "'long'");
    send(2, "{'id':2}", "d", "null");
    change(3, "c", "'a'", UNCHANGED, new RecordHeader("__debezium.oldkey", json("{'id':2}")));
    topic.obstacles.put(2, new TableHost.Unavailable("no leader"));
    topic.drain();
    assertThat(topic.rows("a", "b")).containsExactly("a@stale");

    topic.obstacles.clear();

    assertRows("a@long");
  }

  @Test
  void aValueThatTheTableNeverHadIsNullAndReportedUntilItIsSent() {
    change(1, "u", "'x'", UNCHANGED);
    topic.drain();
    change(1, "u", "'y'", UNCHANGED);
    assertRows("y@null");
    assertThat(topic.rows(Columns.ERROR)).singleElement().asString().contains("value of b,");
    assertThat(topic.worker.committed().contents().errorRows()).isEqualTo(2);

    change(1, "u", "'z'", "'sent'");

    assertRows("z@sent");
    assertThat(topic.rows(Columns.ERROR)).containsExactly("null");
  }

  @Test
  void aTruncationThatArrivesLateRemovesOnlyTheRowsBeforeIt() {
    change(1, "c", "'before'", "'x'");
    truncate(0);
    change(4, "c", "'after'", "'x'");
    topic.obstacles.put(0, new TableHost.Unavailable("no leader"));
    topic.drain();
    topic.obstacles.clear();

    assertRows("after@x");
  }

  @Test
  void aRowThatArrivesAfterItsTruncationIsLeftOut() {
    change(1, "c", "'before'", "'x'");
    truncate(0);
    change(4, "c", "'after'", "'x'");
    topic.obstacles.put(1, new TableHost.Unavailable("no leader"));
    topic.drain();
    topic.obstacles.clear();

    assertRows("after@x");
  }

  @Test
  void randomChangesEqualTheSourceTable() {
    topic.limit(1 << 20, 4, 128 << 20, 3);
    Random random = new Random(3);
    Map<Integer, List<String>> source = new HashMap<>();
    for (int step = 1; step <= 150; step++) {
      millis += random.nextInt(2);
      int id = random.nextInt(7);
      int choice = random.nextInt(25);
      List<String> old = source.get(id);
      if (choice == 0) {
        truncate(random.nextInt(3));
        source.clear();
      } else if (choice < 4) {
        send(id % 3, "{'id':" + id + "}", "d", "null");
        source.remove(id);
      } else {
        boolean keepsA = old != null && random.nextBoolean();
        boolean keepsB = old != null && random.nextInt(4) > 0;
        List<String> row =
            List.of(keepsA ? old.get(0) : "a" + step, keepsB ? old.get(1) : "b" + step);
        change(
            id,
            old == null ? "c" : "u",
            keepsA ? UNCHANGED : "'" + row.get(0) + "'",
            keepsB ? UNCHANGED : "'" + row.get(1) + "'");
        source.put(id, row);
      }
      if (step % 15 == 0) {
        assertRows(
            source.values().stream().map(row -> String.join("@", row)).toArray(String[]::new));
        topic.maintain();
      }
    }
  }
}
