package io.floe.tables.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.batch.RecordHeader;
import io.floe.model.schema.SchemaFormat;
import io.floe.model.schema.SchemaState;
import io.floe.model.table.TableMode;
import io.floe.schemas.RecordDecoder;
import io.floe.schemas.SchemaGuids;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class RowConverterTest {
  private final TestTable table = new TestTable(TableMode.APPEND);

  @Test
  void keepsTheRecordsOwnFields() {
    table.add(
        1,
        new byte[] {1},
        TestTable.bytes("[1, 2.50]"),
        List.of(
            new RecordHeader("h", ByteBuffer.wrap(new byte[] {2})), new RecordHeader("h", null)));
    table.add(-1, null, null, List.of());
    table.add(253_402_300_800_000L, null, null, List.of());
    String place = "(" + Columns.PARTITION + "=3 _offset=42 ";
    assertThat(table.read(Columns.INITIAL))
        .containsExactly(
            place
                + "_timestamp=1970-01-01T00:00:00.001+00:00 _key=AQ== _headers=[(key=h value=Ag==), (key=h)] _json=[1, 2.50])",
            place + "_headers=[])",
            place + "_headers=[])");
  }

  @Test
  void readsIdsAndGuidsInPrefixesAndHeaders() {
    int id = table.proto("message A { int32 a = 1; } message B { int32 b = 1; }");
    UUID guid = SchemaGuids.of(table.state, id);
    byte[] byGuid =
        ByteBuffer.allocate(20)
            .put((byte) 1)
            .putLong(guid.getMostSignificantBits())
            .putLong(guid.getLeastSignificantBits())
            .put(new byte[] {0, 8, 7})
            .array();
    table.add(byGuid);
    withHeader(Arrays.copyOf(byGuid, 17), new byte[] {8, 1});
    withHeader(TestTable.framed(id, new byte[] {2, 2}), new byte[0]);
    assertThat(table.rows()).containsExactly("(a=7)", "(a=1)", "(b=0)");
    assertThat(table.error(withHeader(new byte[] {9}, TestTable.bytes("{}"))))
        .contains("schema header");
  }

  private Row withHeader(byte[] header, byte[] value) {
    return table.add(
        0,
        null,
        value,
        List.of(new RecordHeader(RecordDecoder.VALUE_HEADER, ByteBuffer.wrap(header))));
  }

  @Test
  void onlyTheQuorumSaysThatAnIdIsUnknown() {
    int id = table.avro("a int");
    table.applied = _ -> SchemaState.EMPTY;
    RuntimeException outage = new IllegalStateException("no quorum");
    table.quorum =
        _ -> {
          throw outage;
        };
    assertThatThrownBy(() -> table.addHex(id, "02")).isSameAs(outage);
    assertThatThrownBy(() -> table.add("{}")).isSameAs(outage);

    table.quorum = state -> state;
    assertThat(table.get(table.addHex(id, "02"), "a")).isEqualTo(1);
    for (int unknown = 2; unknown < 2_200; unknown++) {
      assertThat(table.error(table.addHex(unknown, "02")))
          .isEqualTo("there is no schema with id " + unknown);
    }
    assertThat(table.get(table.addHex(id, "04"), "a")).isEqualTo(2);
  }

  @Test
  void usesSharedSubjectsButNotThoseOfOtherTopics() {
    int foreign =
        table.register("salaries-value", SchemaFormat.AVRO, TestTable.record("R", "secret int"));
    assertThat(table.error(table.addHex(foreign, "02")))
        .contains("floe.schema.subjects")
        .doesNotContain("salaries");
    table.addHex(
        table.register("com.example.R", SchemaFormat.AVRO, TestTable.record("R", "a int")), "02");
    assertThat(table.columns()).containsExactly("a int");
  }

  @Test
  void jsonUsesItsEnvelopeOrElseTheLatestSchema() {
    table.json("'old':{'type':'integer'}");
    table.json("'a':{'type':'integer'}");
    table.add("{'a':1,'old':2}");
    table.add(" { 'payload' : 5 , 'schema' : {'type':'int32'} } ");
    table.add("{'schema':{'type':'int32'},'payload':6}");
    table.add("{'schema':{'type':'int32'},'payload':7,'a':8}");
    table.add("{'schema':{'type':'string'},'payload':'x'}");
    table.add("{'schema':'v1','payload':9}");
    table.add("{'schema':null,'payload':[1]}");
    assertThat(table.rows())
        .containsExactly(
            "(_json={'old':2} a=1)",
            "(value=5)",
            "(value=6)",
            "(_json={'schema':{'type':'int32'},'payload':7} a=8)",
            "(value__string=x)",
            "(_json={'schema':'v1','payload':9})",
            "(_json=[1])");
  }

  @Test
  void valuesNeedNotBeRecords() {
    table.add(
        table.register(TestTable.SUBJECT, SchemaFormat.AVRO, "{'type':'array','items':'int'}"),
        "[1]");
    int union =
        table.register(
            TestTable.SUBJECT,
            SchemaFormat.AVRO,
            "['null',"
                + TestTable.record("A", "x int")
                + ","
                + TestTable.record("B", "y int")
                + "]");
    table.add(union, "{'B':{'y':2}}");
    assertThat(table.add(union, "null").kind()).isEqualTo(Row.Kind.VALUE);
    assertThat(table.rows()).containsExactly("(value=[1])", "(B=(y=2))", "()");
  }

  @Test
  void badJsonSaysWhy() {
    refused(table.add(""), "empty");
    refused(table.add("{'a':"), "not valid JSON");
    refused(table.add("{} {}"), "more follows");
    refused(table.add("[".repeat(10_000)), "levels");
    refused(table.add(new byte[] {'"', -1, '"'}), "not UTF-8");
    table.json("'a':{'type':'integer'}");
    table.nextRound();
    refused(table.add("{'a':1,'a':2}"), "twice (schema 1)");
  }

  @Test
  void badAvroSaysWhy() {
    int text = table.avro("s string");
    refused(table.addHex(text, "feffffff0f"), "ends before");
    refused(table.addHex(text, "0000"), "left over");
    refused(table.addHex(text, "02ff"), "not UTF-8");
    refused(table.addHex(table.avro("next ['null','R']"), "02".repeat(100_000)), "nested");
  }

  @Test
  void badProtobufSaysWhy() {
    int id =
        table.register(
            TestTable.SUBJECT,
            SchemaFormat.PROTOBUF,
            "syntax = 'proto2'; message M { required int32 a = 1; }");
    refused(table.addHex(id, "00"), "required field M.a");
    refused(table.addHex(id, "00 0801 1001"), "no field 2");
    refused(table.addHex(id, "00 0a0101"), "wire type");
    refused(table.addHex(id, "0202"), "no message with index 1");
  }

  @Test
  void anAnyOfAnUnknownTypeKeepsItsBytes() {
    table.addHex(
        table.proto("import 'google/protobuf/any.proto'; message M { google.protobuf.Any a = 1; }"),
        "00 0a06 0a0178 120101");
    assertThat(table.rows()).containsExactly("(a={'@type':'x','value':'AQ=='})");
  }

  @Test
  void aWellKnownNameWithOtherFieldsIsAStruct() {
    table.add(
        table.proto(
            "package google.type; message M { Date d = 1; } message Date { string text = 1; }"),
        "{'d':{'text':'x'}}");
    assertThat(table.rows()).containsExactly("(d=(text=x))");
  }

  @Test
  void oneRecordTakesBoundedMemory() {
    refused(table.addHex(table.avro("a {'type':'array','items':'null'}"), "80897a 00"), "values");
    refused(
        table.addHex(
            table.avro(
                "a {'type':'array','items':{'type':'enum','name':'E','symbols':['"
                    + "A".repeat(40_000)
                    + "']}}"),
            "7e" + "00".repeat(64)),
        "characters");
    refused(
        table.addHex(
            table.proto("message M { repeated int32 a = 1; }"),
            "00 0a c0843d" + "00".repeat(1_000_000)),
        "values");
    refused(table.add(table.json("'a':{}"), "{'a':[" + "0,".repeat(500_000) + "0]}"), "values");
    refused(
        table.add(0, null, null, Collections.nCopies(100_001, new RecordHeader("", null))),
        "headers");
  }

  @Test
  void convertsSixteenMebibytes() {
    String text = "x".repeat(16 << 20);
    Row row = table.add(table.json("'a':{'type':'integer'}"), "{'a':1,'s':'" + text + "'}");
    assertThat(((String) table.get(row, Columns.JSON)).length()).isEqualTo(text.length() + 8);
  }

  private void refused(Row row, String reason) {
    assertThat(table.error(row)).contains(reason);
  }
}
