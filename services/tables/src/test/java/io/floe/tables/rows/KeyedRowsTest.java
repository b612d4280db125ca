package io.floe.tables.rows;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.table.TableMode;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

final class KeyedRowsTest {
  private final TestTable table = new TestTable(TableMode.DEBEZIUM);

  @Test
  void anUpsertNeedsAKeyAndATombstoneDeletes() {
    TestTable upserts = new TestTable(TableMode.UPSERT);
    byte[] value = upserts.encode(upserts.avro("a int"), "{'a':1}");
    assertThat(upserts.error(upserts.add(0, null, value, List.of()))).contains("no key");
    assertThat(upserts.error(upserts.add(0, null, null, List.of()))).contains("no key");
    assertThat(upserts.add(0, new byte[0], value, List.of()).kind()).isEqualTo(Row.Kind.VALUE);
    assertThat(upserts.add((byte[]) null).kind()).isEqualTo(Row.Kind.DELETE);
    assertThat(upserts.add("{'schema':null,'payload':null}").kind()).isEqualTo(Row.Kind.DELETE);
    assertThat(upserts.get(upserts.add("bad"), Columns.KEY))
        .isEqualTo(ByteBuffer.wrap(TestTable.bytes("k")));
  }

  @Test
  void unwrapsAvro() {
    int id =
        table.avro(
            "before ['null'," + TestTable.record("Value", "id int") + "]",
            "after ['null','Value']",
            "op string");
    check(event -> table.encode(id, event), "(id=1)");
  }

  @Test
  void unwrapsProtobuf() {
    int id =
        table.proto(
            "message Envelope { Value before = 1; Value after = 2; string op = 3; message Value { int32 id = 1; } }");
    check(event -> table.encode(id, event), "(id=1)");
  }

  @Test
  void unwrapsJsonWithARegisteredSchema() {
    int id =
        table.json(
            "'after':{'oneOf':[{'type':'null'},{'type':'object','properties':{'id':{'type':'integer'}}}]}");
    check(event -> table.encode(id, event), "(id=1)");
  }

  @Test
  void unwrapsConnectsEnvelope() {
    String row =
        "{'type':'struct','fields':[{'type':'int32','optional':false,'field':'id'}],'optional':true,'name':'db.public.t.Value','field':";
    check(
        event ->
            TestTable.bytes(
                "{'schema':{'type':'struct','fields':["
                    + row
                    + "'before'},"
                    + row
                    + "'after'},{'type':'string','field':'op'}]},'payload':"
                    + event
                    + "}"),
        "(id=1)");
  }

  @Test
  void unwrapsJsonWithoutASchema() {
    check(TestTable::bytes, "(_json={'id':1})");
    assertThat(table.error(table.add("{'id':1}"))).contains("not a Debezium change event");
  }

  @Test
  void aBadOldValueDoesNotSpoilAChange() {
    int id =
        table.avro(
            "before "
                + TestTable.record(
                    "Value", "t {'type':'long','connect.name':'io.debezium.time.Timestamp'}"),
            "after ['null','Value']",
            "op string");
    assertThat(
            table.get(
                table.add(id, "{'before':{'t':9223372036825200000},'after':{'t':1},'op':'u'}"),
                "t"))
        .isEqualTo(1_000L);
    assertThat(table.add(id, "{'before':{'t':9223372036825200000},'after':null,'op':'d'}").kind())
        .isEqualTo(Row.Kind.DELETE);
  }

  private void check(Function<String, byte[]> encoder, String row) {
    for (String op : List.of("c", "r", "u")) {
      table.add(encoder.apply("{'before':{'id':2},'after':{'id':1},'op':'" + op + "'}"));
    }
    assertThat(table.rows()).containsExactly(row, row, row);
    Function<String, byte[]> empty =
        op -> encoder.apply("{'before':null,'after':null,'op':'" + op + "'}");
    assertThat(table.add(empty.apply("d")).kind()).isEqualTo(Row.Kind.DELETE);
    assertThat(table.add((byte[]) null).kind()).isEqualTo(Row.Kind.DELETE);
    assertThat(table.error(table.add(empty.apply("u")))).contains("no after");
    assertThat(table.error(table.add(empty.apply("m")))).contains("op m");
    assertThat(table.add(0, null, empty.apply("t"), List.of()).kind()).isEqualTo(Row.Kind.TRUNCATE);
  }
}
