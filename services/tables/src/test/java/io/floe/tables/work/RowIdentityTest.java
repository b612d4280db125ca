package io.floe.tables.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.batch.RecordHeader;
import io.floe.model.schema.SchemaFormat;
import io.floe.model.schema.SchemaState;
import io.floe.model.schema.StoredSchema;
import io.floe.model.schema.Subject;
import io.floe.schemas.RecordDecoder;
import io.floe.schemas.SchemaDefinition;
import io.floe.tables.host.TableHost;
import io.floe.tables.rows.Columns;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A row's identity is its key's value, whatever its bytes, schema or partition.
final class RowIdentityTest {
  private final SchemaState.Draft registry = new SchemaState.Draft();
  private MemoryTopic topic;
  private int lastId;

  @BeforeEach
  void create(@TempDir Path directory) {
    topic = new MemoryTopic(directory, 3, "floe.table=upsert");
  }

  private void register(String subject, SchemaFormat format, String text) {
    var definition = new SchemaDefinition(format, text.replace('\'', '"'), List.of());
    StoredSchema schema = topic.context.schemas().parse(topic.state.schemas(), definition).stored();
    lastId++;
    registry.putId(lastId, schema.fingerprint());
    registry.putSchema(lastId, schema);
    registry.putVersion(subject, lastId, new Subject.Version(lastId, lastId, false));
    topic.edit(draft -> draft.schemas = registry.done());
  }

  private void avro(String subject, String name, String fields) {
    register(
        subject,
        SchemaFormat.AVRO,
        "{'type':'record','name':'%s','fields':[%s]}".formatted(name, fields));
  }

  private static ByteBuffer hex(String digits) {
    return ByteBuffer.wrap(HexFormat.of().parseHex(digits.replace(" ", "")));
  }

  private void commit(String key, RecordHeader... headers) {
    topic
        .log(0)
        .add(topic.batch(0).append(1, hex(key), MemoryTopic.bytes("{}"), List.of(headers)).build());
    topic.drain();
  }

  private void assertOffsets(String... offsets) {
    assertThat(topic.rows(Columns.OFFSET)).containsExactly(offsets);
    assertThat(topic.verify()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'a':1,'b':'x'}              | { 'b' : '\\u0078', 'a' : 1.0 }  | 1
          {'a':1}                      | {'a':1,'b':null}               | 1
          {'a':1}                      | {'schema':{'type':'struct','fields':[{'field':'a','type':'int64'}]},'payload':{'a':1}} | 1
          {'a':1}                      | {'b':1}                        | 2
          {'a':1}                      | {'a':'1'}                      | 2
          {'a':1815550012345678901}    | {'a':1815550012345678902}      | 2
          {'a':0.10000000000000000001} | {'a':0.1}                      | 2
          {'a':['x','y']}              | {'a':['xs1:y']}                | 2
          {'a':'\\ud800'}               | {'a':'\\ud801'}                 | 2
          {'a':1e999999999}            | {'a':10e999999998}             | 1
          {broken                      | {broken                        | 1
          1                            | 1.0                            | 2
          """)
  void jsonKeysAreEqualIfTheirValuesAre(String first, String second, int rows) {
    topic.commitEach(first.replace('\'', '"'), second.replace('\'', '"'));

    assertThat(topic.rows()).hasSize(rows);
    assertThat(topic.verify()).isEmpty();
  }

  @Test
  void anAvroKeyKeepsItsRowUnderAWiderSchemaAndWithItsIdInAHeader() {
    avro("t-key", "K", "{'name':'id','type':'int'}");
    avro("t-key", "K", "{'name':'id','type':'long'},{'name':'zone','type':['null','string']}");
    commit("00 00000001 02");
    commit("00 00000001 04");
    commit("02", new RecordHeader(RecordDecoder.KEY_HEADER, hex("00 00000001")));
    assertOffsets("1", "2");

    commit("00 00000002 02 00");
    commit("00 00000002 04 02 02 61");

    assertOffsets("1", "3", "4");
  }

  @Test
  void aProtobufKeyKeepsItsRowWhenItsSchemaGainsAField() {
    register("t-key", SchemaFormat.PROTOBUF, "syntax = 'proto3'; message K { int32 id = 1; }");
    register(
        "t-key",
        SchemaFormat.PROTOBUF,
        "syntax = 'proto3'; message K { int64 n = 1; string s = 2; }");
    commit("00 00000001 00 0801");
    commit("00 00000002 00 0801");
    commit("00 00000002 00 0802");

    assertOffsets("1", "2");
  }

  @Test
  void keysOfTwoRecordTypesAndBinaryKeysStayApart() {
    avro("shop.Order", "Order", "{'name':'id','type':'int'}");
    avro("shop.Customer", "Customer", "{'name':'id','type':'int'}");
    commit("00 00000001 02");
    commit("00 00000002 02");
    commit("00 00000009 02");
    commit("00 00000001 0200");

    assertOffsets("0", "1", "2", "3");
  }

  @Test
  void aRecordThatArrivesLateFromAKeysOldPartitionChangesNothing() {
    topic.append(1, 20, "kept", "{}");
    topic.append(1, 20, "deleted", null);
    topic.append(2, 10, "kept", "{}");
    topic.append(2, 10, "deleted", "{}");
    topic.obstacles.put(2, new TableHost.Unavailable("no leader"));
    topic.drain();
    topic.commitEach("other");
    topic.obstacles.clear();

    topic.drain();

    assertThat(topic.rows(Columns.KEY, Columns.PARTITION)).containsExactly("kept@1", "other@0");
    assertThat(topic.verify()).isEmpty();
    assertThat(topic.load().checkpoint.order()).isEqualTo(ChangeOrder.NONE);
  }

  @Test
  void aBackfillOfKeysThatMoveBetweenPartitionsEqualsAMap() {
    topic.limit(1 << 20, 5, 128 << 20, 3);
    Random random = new Random(7);
    Map<String, String> expected = new HashMap<>();
    for (int time = 0; time < 90; time++) {
      String key = "k" + random.nextInt(25);
      int partition = Math.min(2, random.nextInt(8));
      String value = random.nextInt(3) == 0 ? null : Integer.toString(time);
      topic.append(partition, time, key, value);
      expected.compute(key, (_, _) -> value == null ? null : key + "@" + value);
    }

    assertThat(topic.drain()).isGreaterThan(10);

    assertThat(topic.rows(Columns.KEY, Columns.JSON))
        .containsExactlyInAnyOrderElementsOf(expected.values());
    assertThat(topic.verify()).isEmpty();
  }
}
