package io.floe.tables.rows;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.table.TableMode;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

/// Each case gives a source type, a value, the column's type and the value read back from Parquet.
/// The record is then damaged at random, and must still become a row that can be written.
final class ColumnTypesTest {
  private static final int DAMAGED = Boolean.getBoolean("floe.test.full") ? 2_000 : 60;

  private final long seed = Long.getLong("floe.seed", 1);
  private final TestTable table = new TestTable(TableMode.APPEND);

  @Test
  void mapsAvro() {
    check(
        """
        boolean | true | boolean | true
        int | -2147483648 | int | -2147483648
        long | 9223372036854775807 | long | 9223372036854775807
        float | 'NaN' | float | NaN
        double | '-Infinity' | double | -Infinity
        string | 'é😀' | string | é😀
        bytes | 'AQI=' | binary | AQI=
        {'type':'fixed','name':'F','size':2} | 'AQI=' | binary | AQI=
        {'type':'enum','name':'E','symbols':['A','B']} | 'B' | string | B
        {'type':'fixed','name':'U','size':16,'logicalType':'uuid'} | 'AAECAwQFBgcICQoLDA0ODw==' | string | 00010203-0405-0607-0809-0a0b0c0d0e0f
        {'type':'int','logicalType':'date'} | -1 | date | 1969-12-31
        {'type':'int','logicalType':'time-millis'} | 1001 | string | 00:00:01.001000
        {'type':'long','logicalType':'time-micros'} | 1 | string | 00:00:00.000001
        {'type':'long','logicalType':'timestamp-millis'} | 1 | timestamptz | 1970-01-01T00:00:00.001+00:00
        {'type':'long','logicalType':'timestamp-micros'} | 1 | timestamptz | 1970-01-01T00:00:00.000001+00:00
        {'type':'long','logicalType':'timestamp-nanos'} | -1000 | timestamptz | 1969-12-31T23:59:59.999999+00:00
        {'type':'long','logicalType':'local-timestamp-millis'} | 1 | timestamp | 1970-01-01T00:00:00.001
        {'type':'long','connect.name':'io.debezium.time.MicroTimestamp'} | 1 | timestamp | 1970-01-01T00:00:00.000001
        {'type':'bytes','logicalType':'decimal','precision':4,'scale':2} | -12.50 | decimal(4, 2) | -12.50
        {'type':'bytes','logicalType':'decimal','precision':39,'scale':2} | 12.50 | string | 12.50
        {'type':'record','name':'io.debezium.data.VariableScaleDecimal','fields':[{'name':'scale','type':'int'},{'name':'value','type':'bytes'}]} | {'scale':1,'value':'AQI='} | string | 25.8
        {'type':'array','items':['null','int']} | [1,null] | list<int> | [1, null]
        {'type':'map','values':{'type':'int','logicalType':'date'}} | {'a':1} | map<string, date> | [a:1970-01-02]
        ['int','null','string'] | {'string':'x'} | struct<int int, string string> | (string=x)
        {'type':'record','name':'Empty','fields':[]} | {} | string | {}
        {'type':'record','name':'N','fields':[{'name':'b','type':'bytes'},{'name':'next','type':['null','N']}]} | {'b':'AQ==','next':{'b':'Ag==','next':null}} | struct<b binary, next string> | (b=AQ== next={'b':'Ag=='})
        """,
        (type, value) -> table.encode(table.avro("f " + type), value));
  }

  @Test
  void mapsProtobuf() {
    String imports =
        Stream.of(
                "google/protobuf/any",
                "google/protobuf/struct",
                "google/protobuf/timestamp",
                "google/protobuf/wrappers",
                "google/type/date",
                "google/type/timeofday",
                "confluent/meta",
                "confluent/type/decimal")
            .map(path -> "import '" + path + ".proto';")
            .collect(Collectors.joining());
    check(
        """
        bool f = 1 | false | boolean | false
        string f = 1 | '' | string |\s
        sint32 f = 1 | -1 | int | -1
        uint32 f = 1 | 4294967295 | long | 4294967295
        uint64 f = 1 | '18446744073709551615' | decimal(20, 0) | 18446744073709551615
        fixed64 f = 1 | 0 | decimal(20, 0) | 0
        double f = 1 | 'NaN' | double | NaN
        enum E { A = 0; } E f = 1 | 'A' | string | A
        enum E { A = 0; B = 1; } repeated E f = 1 | ['B',7] | list<string> | [B, 7]
        repeated int32 f = 1 | [] | list<int> | []
        map<uint64, bytes> f = 1 | {'0':'AQ=='} | map<decimal(20, 0), binary> | [0:AQ==]
        message N { oneof o { int32 a = 1; string b = 2; } optional int32 c = 3; } N f = 1 | {'a':0} | struct<a int, b string, c int> | (a=0)
        M f = 1 | {'f':{}} | string | {'f':{}}
        google.protobuf.Timestamp f = 1 | '1969-12-31T23:59:59.5Z' | timestamptz | 1969-12-31T23:59:59.5+00:00
        google.protobuf.Int64Value f = 1 | 0 | long | 0
        google.protobuf.Struct f = 1 | {'a':[1.5,null,{'b':true}]} | string | {'a':[1.5,null,{'b':true}]}
        message N { int32 a = 1; } google.protobuf.Any f = 1 | {'@type':'t/M.N','a':1} | string | {'@type':'t/M.N','a':1}
        google.type.Date f = 1 | {'year':2024,'month':2,'day':29} | date | 2024-02-29
        google.type.TimeOfDay f = 1 | {'hours':23,'seconds':1} | string | 23:00:01.000000
        confluent.type.Decimal f = 1 | {'value':'AQI=','scale':1} | string | 25.8
        confluent.type.Decimal f = 1 [(confluent.field_meta) = {params: [{key: 'precision', value: '5'}, {key: 'scale', value: '2'}]}] | {'value':'AQI=','scale':1} | decimal(5, 2) | 25.80
        message VariableScaleDecimal { int32 scale = 1; bytes value = 2; } VariableScaleDecimal f = 1 | {'value':'AQI='} | string | 258
        """,
        (type, value) -> table.encode(table.proto(imports + "message M { " + type + "; }"), value));
  }

  @Test
  void mapsJsonSchema() {
    check(
        """
        {'type':'boolean'} | true | boolean | true
        {'type':'integer'} | 1.0e2 | long | 100
        {'type':'array','items':{'type':'number'}} | [1,0.1,NaN,'Infinity',null] | list<double> | [1.0, 0.1, NaN, Infinity, null]
        {'type':['string','null']} | 'a' | string | a
        {'enum':['a','b']} | 'a' | string | a
        {'type':'string','title':'date'} | 'soon' | string | soon
        {'type':'string','format':'date'} | '2024-02-29' | date | 2024-02-29
        {'type':'string','format':'date-time'} | '2024-02-29T01:00:00.123456000+01:00' | timestamptz | 2024-02-29T00:00:00.123456+00:00
        {'type':['string'],'format':'date-time'} | '2024-02-29 01:00:00' | timestamptz | 2024-02-29T01:00:00+00:00
        {'anyOf':[{'type':'string'},{'type':'integer'}]} | 'a\\ud800' | string | 'a\\ud800'
        {'type':'object'} | {'a':0.10} | string | {'a':0.10}
        {'type':'object','additionalProperties':{'type':'integer'}} | {'a':1} | map<string, long> | [a:1]
        {'allOf':[{'properties':{'a':{'type':'integer'}}},{'properties':{'b':{'type':'string'}}}]} | {'b':'x','a':1} | struct<a long, b string> | (a=1 b=x)
        {'$ref':'#'} | {'f':{'x':1}} | string | {'f':{'x':1}}
        {'type':'array','items':[{'type':'integer'}]} | [1,'a'] | list<string> | [1, 'a']
        {'type':'array','items':{'$ref':'#/properties/f'}} | [[[]]] | list<list<string>> | [[[]]]
        {'oneOf':[{'type':'null'},{'type':'integer','title':'io.debezium.time.Date','connect.type':'int32'}]} | 1 | date | 1970-01-02
        {'type':'number','title':'org.apache.kafka.connect.data.Decimal','connect.type':'bytes','connect.parameters':{'scale':'2'}} | 1.5 | decimal(38, 2) | 1.50
        {'type':'object','title':'io.debezium.data.VariableScaleDecimal','properties':{'value':{'type':'string','connect.type':'bytes','connect.index':1},'scale':{'type':'integer','connect.type':'int32','connect.index':0}}} | {'scale':1,'value':'AQI='} | string | 25.8
        """,
        (type, value) -> table.encode(table.json("'f':" + type), value));
  }

  @Test
  void mapsConnectsEnvelope() {
    check(
        """
        'int16' | 1 | int | 1
        'float' | 0.1 | float | 0.1
        'double' | 'NaN' | double | NaN
        'bytes' | 'AQI=' | binary | AQI=
        'array','items':{'type':'string'} | ['a',null] | list<string> | [a, null]
        'map','keys':{'type':'string'},'values':{'type':'int64'} | {'a':null} | map<string, long> | [a:null]
        'map','keys':{'type':'int32'},'values':{'type':'boolean'} | [[null,true]] | list<struct<key int, value boolean>> | [(value=true)]
        'bytes','name':'org.apache.kafka.connect.data.Decimal','parameters':{'scale':'2','connect.decimal.precision':'3'} | 'AQI=' | decimal(3, 2) | 2.58
        'bytes','name':'org.apache.kafka.connect.data.Decimal','parameters':{'scale':'-2'} | 'AQI=' | string | 25800
        'int32','name':'org.apache.kafka.connect.data.Date' | 1 | date | 1970-01-02
        'int32','name':'org.apache.kafka.connect.data.Time' | 1 | string | 00:00:00.001000
        'int64','name':'org.apache.kafka.connect.data.Timestamp' | 1 | timestamptz | 1970-01-01T00:00:00.001+00:00
        'int32','name':'io.debezium.time.Time' | 1 | string | 00:00:00.001000
        'int64','name':'io.debezium.time.MicroTime' | -3020399000001 | string | -838:59:59.000001
        'int64','name':'io.debezium.time.NanoTime' | 1000 | string | 00:00:00.000001
        'int64','name':'io.debezium.time.Timestamp' | 1 | timestamp | 1970-01-01T00:00:00.001
        'int64','name':'io.debezium.time.NanoTimestamp' | 1000 | timestamp | 1970-01-01T00:00:00.000001
        'string','name':'io.debezium.time.ZonedTimestamp' | '2024-02-29T01:02:03.000004Z' | timestamptz | 2024-02-29T01:02:03.000004+00:00
        'string','name':'io.debezium.time.IsoDate' | '2024-02-29Z' | date | 2024-02-29
        'string','name':'io.debezium.time.IsoTime' | '01:02:03Z' | string | 01:02:03.000000
        'string','name':'io.debezium.time.IsoTimestamp' | '2024-02-29T01:02:03Z' | timestamp | 2024-02-29T01:02:03
        'string','name':'io.debezium.data.Json' | '[1]' | string | [1]
        """,
        (type, value) ->
            TestTable.bytes(
                "{'schema':{'type':'struct','fields':[{'field':'f','type':"
                    + type
                    + "}]},'payload':"
                    + value
                    + "}"));
  }

  private void check(String cases, BiFunction<String, String, byte[]> encoder) {
    Random random = new Random(seed);
    for (String line : cases.lines().toList()) {
      String[] parts = line.split(" \\| ", -1);
      byte[] record = encoder.apply(parts[0], "{'f':" + parts[1] + "}");
      TestTable fresh = new TestTable(TableMode.APPEND);
      fresh.state = table.state;
      assertThat(fresh.get(fresh.add(record), Columns.ERROR)).as(line).isNull();
      assertThat(fresh.columns()).as(line).containsExactly("f " + parts[2]);
      List<String> rows =
          Assertions.assertDoesNotThrow(
              () -> {
                for (int i = 0; i < DAMAGED; i++) {
                  fresh.add(damaged(record, random));
                }
                return fresh.rows();
              },
              line + " with -Dfloe.seed=" + seed);
      assertThat(rows).as(line).hasSize(1 + DAMAGED);
      assertThat(rows.getFirst()).as(line).isEqualTo("(f=" + parts[3] + ")");
    }
  }

  private static byte[] damaged(byte[] record, Random random) {
    byte[] bytes =
        Arrays.copyOf(record, record.length + (random.nextBoolean() ? 0 : random.nextInt(-3, 4)));
    for (int left = random.nextInt(3); left > 0; left--) {
      int at = bytes.length - 1 - random.nextInt(1 + random.nextInt(bytes.length));
      bytes[at] =
          random.nextBoolean() ? (byte) random.nextInt() : record[random.nextInt(record.length)];
    }
    return bytes;
  }
}
