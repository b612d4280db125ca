package io.floe.tables.rows;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.schema.SchemaFormat;
import io.floe.model.table.TableMode;
import io.floe.schemas.SchemaCache;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A value that its column cannot hold is kept in `_json`, and the row keeps its other columns.
///
/// Each case gives a type, a value, the column read back from Parquet, and the field's part of
/// `_json`. A dash stands for nothing, and an equals sign for the value as it was given.
final class OddValuesTest {
  private static final String PROTO2 =
      """
      syntax = 'proto2'; package p;
      message M { optional int32 id = 1; optional string s = 2; optional M m = 3; extensions 10 to 15; }
      message N { optional int32 n = 1; extend M { optional N nested = 12; } }
      extend M { optional string note = 10; repeated sint32 marks = 11; }
      """;

  private TestTable table = new TestTable(TableMode.APPEND);

  @Test
  void keepsOddJson() {
    check(
        """
        {'type':'integer'} | 4.5 | - | =
        {'type':'integer'} | '1' | - | =
        {'type':'integer'} | 9223372036854775808 | - | =
        {'type':'integer'} | 1E+999999999 | - | =
        {'type':'integer'} | 1E-999999999 | - | =
        {'type':'boolean'} | {'a':[1]} | - | =
        {'type':'string'} | 'a\\ud800' | - | =
        {'type':'string','format':'date'} | '2023-02-29' | - | =
        {'type':'array','items':{'type':'integer'}} | 1 | - | =
        {'type':'array','items':{'type':'integer'}} | [1,2.5,3] | [1, null, 3] | [null,2.5,null]
        {'type':'object','additionalProperties':{'type':'integer'}} | {'a':1,'b':'x'} | [a:1, b:null] | {'b':'x'}
        {'type':'object','additionalProperties':{'type':'integer'}} | {'a':1,'\\ud800':2} | - | =
        {'properties':{'a':{'type':'integer'},'b':{'type':'integer'}}} | {'a':1,'b':[],'c':2} | (a=1) | {'c':2,'b':[]}
        {'properties':{'a':{'type':'integer'}}} | 'x' | - | =
        """,
        this::addJson);
  }

  @Test
  void keepsTheDigitsThatADoubleLoses() {
    check(
        """
        1815550012345678901 | 1.8155500123456788E18 | =
        9007199254740993 | 9.007199254740992E15 | =
        0.1234567890123456789 | 0.12345678901234568 | =
        1E-400 | 0.0 | =
        1.23456789E-320 | 1.2347E-320 | =
        1E+999 | - | =
        9007199254740992 | 9.007199254740992E15 | -
        0.30000000000000004 | 0.30000000000000004 | -
        0.10000000000000000000 | 0.1 | -
        1.7976931348623157e308 | 1.7976931348623157E308 | -
        """
            .replaceAll("(?m)^(?=.)", "{'type':'number'} | "),
        this::addJson);
  }

  @Test
  void readsCommonSpellingsOfTimes() {
    check(
        """
        '2026-04-05T10:30:00+0200' | 2026-04-05T08:30:00+00:00 | -
        '2026-04-05 10:30:00.5+02' | 2026-04-05T08:30:00.5+00:00 | -
        '2026-04-05 10:30:00 -0330' | 2026-04-05T14:00:00+00:00 | -
        '2026-04-05 10:30:00,012 UTC' | 2026-04-05T10:30:00.012+00:00 | -
        '2026-04-05t10:30:00.123456789012z' | 2026-04-05T10:30:00.123456+00:00 | =
        '2026-04-05T10:30:00.1234560001-01' | 2026-04-05T11:30:00.123456+00:00 | =
        '2026-04-05T10:30:00.123456000Z' | 2026-04-05T10:30:00.123456+00:00 | -
        '2026-04-05T23:59:00+23:59' | 2026-04-05T00:00:00+00:00 | -
        '2026-04-05T10:30+02:00[Europe/Paris]' | 2026-04-05T08:30:00+00:00 | -
        '1900-01-01T00:19:32+00:19:32' | 1900-01-01T00:00:00+00:00 | -
        '2016-12-31T23:59:60Z' | 2017-01-01T00:00:00+00:00 | -
        '9999-12-31T23:00:00-05:00' | +10000-01-01T04:00:00+00:00 | -
        '2026-04-05T10:30:61Z' | - | =
        '2026-02-30T10:30:00Z' | - | =
        '2026-04-05T10:30:00 CET' | - | =
        '+999999-01-01T00:00:00Z' | - | =
        """
            .replaceAll("(?m)^(?=.)", "{'type':'string','format':'date-time'} | "),
        this::addJson);
  }

  @Test
  void keepsOddValuesOfConnect() {
    check(
        """
        'string','name':'io.debezium.time.ZonedTimestamp' | 'infinity' | - | =
        'string','name':'io.debezium.time.IsoDate' | '-infinity' | - | =
        'int64','name':'io.debezium.time.Timestamp' | 9223372036825200000 | - | =
        'int64','name':'io.debezium.time.MicroTimestamp' | 9223372036825200000 | - | =
        'int64','name':'io.debezium.time.MicroTimestamp' | -9223372036832400000 | - | =
        'int64','name':'io.debezium.time.MicroTimestamp' | 9000000000000000000 | - | =
        'int64','name':'io.debezium.time.NanoTimestamp' | 9223372036825200000 | - | =
        'int32','name':'io.debezium.time.Date' | -2147472692 | - | =
        'int32','name':'io.debezium.time.Date' | 2147483647 | - | =
        'int32','name':'io.debezium.time.Date' | 2932896 | 9999-12-31 | -
        'int32' | 2147483648 | - | =
        'float' | 16777217 | 1.6777216E7 | =
        'bytes' | '?' | - | =
        'bytes','name':'org.apache.kafka.connect.data.Decimal','parameters':{'scale':'1'} | 'NaN' | - | =
        'bytes','name':'org.apache.kafka.connect.data.Decimal','parameters':{'scale':'1'} | 0.25 | - | =
        'bytes','name':'org.apache.kafka.connect.data.Decimal','parameters':{'scale':'1'} | 1E+999999999 | - | =
        'struct','name':'io.debezium.data.VariableScaleDecimal','fields':[{'field':'scale','type':'int32'},{'field':'value','type':'bytes'}] | {'scale':'x','value':'AQ=='} | - | =
        """,
        (type, value) ->
            table.add(
                "{'schema':{'type':'struct','fields':[{'field':'id','type':'int32'},{'field':'f','type':%s}]},'payload':%s}"
                    .formatted(type, value)));
  }

  @Test
  void keepsOddAvro() {
    check(
        """
        {'type':'long','logicalType':'timestamp-millis'} | 9223372036854775807 | - | =
        {'type':'long','logicalType':'timestamp-micros'} | -9223372036854775808 | - | =
        {'type':'array','items':{'type':'int','logicalType':'date'}} | [1,2147483647] | [1970-01-02, null] | [null,2147483647]
        """,
        (type, value) -> table.add(table.avro("id int", "f " + type), value));

    table = new TestTable(TableMode.APPEND);
    int id = table.avro("id int", "f {'type':'bytes','logicalType':'decimal','precision':2}");
    table.addHex(id, "02 0264");
    table.addHex(id, "02 00");
    assertThat(table.rows()).containsExactly("(_json={'f':100} id=1)", "(_json={'f':''} id=1)");
  }

  @Test
  void keepsNanoseconds() {
    check(
        """
        {'type':'long','logicalType':'timestamp-nanos'} | -1 | 1969-12-31T23:59:59.999999+00:00 | '1969-12-31T23:59:59.999999999Z'
        {'type':'long','logicalType':'local-timestamp-nanos'} | 1999 | 1970-01-01T00:00:00.000001 | '1970-01-01T00:00:00.000001999'
        {'type':'long','connect.name':'io.debezium.time.NanoTime'} | 1009 | 00:00:00.000001 | '00:00:00.000001009'
        {'type':'long','connect.name':'io.debezium.time.NanoTime'} | -1 | -00:00:00.000001 | '-00:00:00.000000001'
        {'type':'string','connect.name':'io.debezium.time.IsoTime'} | '01:02:03.0000045' | 01:02:03.000004 | '01:02:03.000004500'
        """,
        (type, value) -> table.add(table.avro("id int", "f " + type), value));
    check(
        """
        google.protobuf.Timestamp | '2026-04-05T10:30:00.123456789Z' | 2026-04-05T10:30:00.123456+00:00 | =
        google.type.TimeOfDay | {'hours':1,'nanos':1} | 01:00:00.000000 | '01:00:00.000000001'
        message N { N n = 1; google.protobuf.Timestamp t = 2; } N | {'n':{'t':'2026-04-05T10:30:00.123456789Z'}} | (n={'t':'2026-04-05T10:30:00.123456789Z'}) | -
        """,
        (type, value) ->
            table.add(
                table.proto(
                    "import 'google/protobuf/timestamp.proto'; import 'google/type/timeofday.proto';"
                        + "message M { int32 id = 1; "
                        + type
                        + " f = 2; }"),
                value));
  }

  @Test
  void keepsTheSignOfZero() {
    check(
        """
        {'type':'number'} | -0.0 | -0.0 | -
        {'type':'number'} | -0 | -0.0 | -
        {'type':'number'} | 0.0 | 0.0 | -
        {'type':'number','connect.type':'float32'} | -0e3 | -0.0 | -
        {'type':'integer'} | -0.0 | 0 | -
        {'type':'integer'} | -0 | 0 | -
        {'type':'integer'} | NaN | - | 'NaN'
        {'type':'boolean'} | [-0.0] | - | =
        """,
        this::addJson);
  }

  @Test
  void canWriteTimesAndZerosAsEarlierReleasesDid() {
    String record =
        "{'schema':{'type':'struct','fields':[{'field':'t','type':'int64','name':'io.debezium.time.NanoTime'},"
            + "{'field':'z','type':'double'}]},'payload':{'t':1999,'z':-0.0}}";
    table.converter.reader().assumeCoarse(true);
    table.add(record);
    table.converter.reader().assumeCoarse(false);
    table.add(record);

    assertThat(table.rows())
        .containsExactly(
            "(t=00:00:00.000001 z=0.0)",
            "(_json={'t':'00:00:00.000001999'} t=00:00:00.000001 z=-0.0)");
  }

  @Test
  void aKeyWithNanosecondsOutlastsItsSchemasVersion() {
    KeyReader keys = new KeyReader(TableMode.UPSERT, "orders", table, new SchemaCache());
    List<RowKey> identities = new ArrayList<>();
    for (String more : List.of("", "int32 n = 2;")) {
      int id =
          table.register(
              "orders-key",
              SchemaFormat.PROTOBUF,
              "syntax = 'proto3'; import 'google/protobuf/timestamp.proto';"
                  + "message K { google.protobuf.Timestamp t = 1; "
                  + more
                  + "}");
      byte[] key = table.encode(id, "{'t':'2026-04-05T10:30:00.123456789Z'}");
      identities.add(keys.ofRow(ByteBuffer.wrap(key), List.of()));
    }

    assertThat(identities.getFirst()).isEqualTo(identities.getLast());
  }

  @Test
  void keepsPartialDatesOfProtobuf() {
    check(
        """
        google.type.Date | {'year':2030,'month':6,'day':0} | - | =
        google.type.Date | {'year':0,'month':6,'day':1} | - | =
        message N { N n = 1; google.type.Date d = 2; } N | {'n':{'d':{'year':1}}} | (n={'d':{'year':1,'month':0,'day':0}}) | -
        """,
        (type, value) ->
            table.add(
                table.proto(
                    "import 'google/type/date.proto'; message M { int32 id = 1; "
                        + type
                        + " f = 2; }"),
                value));
  }

  @Test
  void keepsExtensionsAndBytesInStringsOfProto2() {
    int id = table.register(TestTable.SUBJECT, SchemaFormat.PROTOBUF, PROTO2);
    Stream.of(
            "520178 5801 5a020406 62020807",
            "6805 6806 73 0801 74",
            "5005 620108",
            "1a03 520178",
            "1201ff")
        .forEach(fields -> table.addHex(id, "00 0801" + fields));
    assertThat(table.rows())
        .containsExactly(
            "(_json={'[p.note]':'x','[p.marks]':[-1,2,3],'[p.N.nested]':{'n':7}} id=1)",
            "(_json={'13':'aAVoBg==','14':'cwgBdA=='} id=1)",
            "(_json={'[p.note]':'UAU=','[p.N.nested]':'CA=='} id=1)",
            "(id=1 m={'[p.note]':'x'})",
            "(_json={'s':'/w=='} id=1)");
    assertThat(table.error(table.addHex(id, "00 1a01 08"))).contains("field m");
    assertThat(table.error(table.addHex(id, "00 5a c0843d" + "00".repeat(1_000_000))))
        .contains("values");
  }

  @Test
  void aMalformedMessageInAnAnyKeepsItsBytes() {
    int id =
        table.proto(
            "import 'google/protobuf/any.proto'; message M { google.protobuf.Any a = 1; M m = 2; }");
    table.addHex(id, "00 0a06 0a014d 120108");
    table.addHex(id, "00 0a08 0a014d 1203 120108");
    assertThat(table.rows())
        .containsExactly("(a={'@type':'M','value':'CA=='})", "(a={'@type':'M','m':'CA=='})");
  }

  @Test
  void aMapEntryWithoutItsValueLacksNoRequiredField() {
    table.addHex(
        table.register(
            TestTable.SUBJECT,
            SchemaFormat.PROTOBUF,
            "syntax = 'proto2'; message M { map<string, N> m = 1; } message N { required int32 n = 1; }"),
        "00 0a03 0a0178");
    assertThat(table.rows()).containsExactly("(m=[x:null])");
  }

  @Test
  void aValueThatIsNoObjectIsKeptWhole() {
    table.add(table.json("'a':{'type':'integer'}"), "[1]");
    assertThat(table.rows()).containsExactly("(_json=[1])");
  }

  private void addJson(String type, String value) {
    table.add(table.json("'id':{'type':'integer'},'f':" + type), value);
  }

  private void check(String cases, BiConsumer<String, String> add) {
    for (String line : cases.lines().toList()) {
      String[] parts = line.split(" \\| ", -1);
      table = new TestTable(TableMode.APPEND);
      add.accept(parts[0], "{'id':1,'f':" + parts[1] + "}");
      String rest = parts[3].equals("=") ? parts[1] : parts[3];
      assertThat(table.rows())
          .as(line)
          .containsExactly(
              (rest.equals("-") ? "(" : "(_json={'f':" + rest + "} ")
                  + (parts[2].equals("-") ? "id=1)" : "id=1 f=" + parts[2] + ")"));
    }
  }
}
