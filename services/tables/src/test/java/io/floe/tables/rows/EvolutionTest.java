package io.floe.tables.rows;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.table.TableMode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.iceberg.Schema;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.junit.jupiter.api.Test;

final class EvolutionTest {
  private final TestTable table = new TestTable(TableMode.APPEND);

  @Test
  void addsKeepsAndWidensColumns() {
    String decimal = "d {'type':'bytes','logicalType':'decimal','scale':1,'precision':";
    int first =
        table.avro(
            "a int",
            "b {'type':'array','items':'float'}",
            decimal + "3}",
            "s " + TestTable.record("S", "x int"));
    int second =
        table.avro(
            "s " + TestTable.record("S", "y int"),
            "a long",
            "b {'type':'array','items':'double'}",
            decimal + "30}");
    String old = "{'a':1,'b':[0.5],'d':1.5,'s':{'x':1}}";
    table.add(first, old);
    table.add(second, "{'a':5000000000,'b':[0.1],'d':1000.5,'s':{'y':2}}");
    Schema evolved = table.converter.schema();
    table.add(first, old);

    assertThat(table.converter.schema()).isSameAs(evolved);
    assertThat(table.columns())
        .containsExactly("a long", "b list<double>", "d decimal(30, 1)", "s struct<x int, y int>");
    assertThat(table.rows())
        .containsExactly(
            "(a=1 b=[0.5] d=1.5 s=(x=1))",
            "(a=5000000000 b=[0.1] d=1000.5 s=(y=2))",
            "(a=1 b=[0.5] d=1.5 s=(x=1))");
  }

  /// As Confluent's Avro converter writes a decimal of Connect.
  private static String connectDecimal(int precision, String parameters) {
    return ("{'type':'bytes','logicalType':'decimal','scale':2,'precision':%d,"
            + "'connect.name':'org.apache.kafka.connect.data.Decimal',"
            + "'connect.parameters':{'scale':'2'%s}}")
        .formatted(precision, parameters);
  }

  private int prices(String type) {
    return table.avro("one ['null'," + type + "]", "many {'type':'array','items':" + type + "}");
  }

  @Test
  void aDecimalOfConnectHasThePrecision38UnlessItDeclaresOne() {
    table.add(prices(connectDecimal(64, "")), "{'one':1.5,'many':[2]}");
    table.add(
        table.avro(
            "wide " + connectDecimal(64, ",'connect.decimal.precision':'64'"),
            "own {'type':'bytes','logicalType':'decimal','scale':2,'precision':64}"),
        "{'wide':3,'own':4}");

    assertThat(table.columns())
        .containsExactly(
            "one decimal(38, 2)", "many list<decimal(38, 2)>", "wide string", "own string");
    assertThat(table.rows()).containsExactly("(one=1.50 many=[2.00])", "(wide=3.00 own=4.00)");
  }

  /// Release 0.4.0 gave such a decimal a string column.
  @Test
  void aDecimalOfConnectContinuesItsStringColumn() {
    table.add(prices("'string'"), "{'one':'1.50','many':['2.00']}");
    table.nextRound();
    String large = "9".repeat(50) + ".00";
    table.add(prices(connectDecimal(64, "")), "{'one':" + large + ",'many':[3]}");

    assertThat(table.columns()).containsExactly("one string", "many list<string>");
    assertThat(table.rows()).last().isEqualTo("(one=" + large + " many=[3.00])");
  }

  @Test
  void aDecimalOfConnectWidensAColumnOnlyIfItHasNoOther() {
    String narrow = connectDecimal(9, ",'connect.decimal.precision':'9'");
    table.add(prices(narrow), "{'one':1,'many':[1]}");
    table.add(table.avro("one string"), "{'one':'2.00'}");
    table.add(prices(connectDecimal(64, "")), "{'one':3,'many':[3]}");

    assertThat(table.columns())
        .containsExactly("one decimal(9, 2)", "many list<decimal(38, 2)>", "one__string string");
    assertThat(table.rows()).last().isEqualTo("(many=[3.00] one__string=3.00)");
  }

  @Test
  void aDecimalOfConnectReturnsToItsColumnAfterARollback() {
    int id = table.avro("one " + connectDecimal(64, ""));
    table.add(id, "{'one':1}");
    table.add(table.avro("one string"), "{'one':'2.00'}");
    table.add(id, "{'one':3}");

    assertThat(table.rows()).containsExactly("(one=1.00)", "(one__string=2.00)", "(one=3.00)");
  }

  @Test
  void anotherTypeGetsAnotherColumn() {
    addInBothOrders(
        List.of(
            table.encode(table.avro("price int"), "{'price':1}"),
            table.encode(table.avro("price__string string"), "{'price__string':'own'}"),
            table.encode(table.avro("price string"), "{'price':'two'}"),
            table.encode(
                table.proto("message M { map<int32, int32> price = 1; }"), "{'price':{'1':3}}"),
            table.encode(
                table.proto("message M { map<int64, int32> price = 1; }"), "{'price':{'1':4}}")),
        List.of(
            "(price=1)",
            "(price__string__8dec8d=own)",
            "(price__string=two)",
            "(price__map=[1:3])",
            "(price__map2=[1:4])"));
  }

  @Test
  void everyNameHasItsOwnColumn() {
    Map<String, String> columns = new LinkedHashMap<>();
    columns.put("id", "id");
    columns.put("ID", "ID__beecda");
    columns.put("ID__beecda", "ID__beecda__00da57");
    columns.put("_offset", "_offset__745e7d");
    columns.put("_Key", "_Key__59ef3c");
    columns.put("_file", "_file__302da1");
    columns.put("_timestamp_day", "_timestamp_day__2903e6");
    columns.put("a b", "a b");
    columns.put("a_x20b", "a_x20b__d5917e");
    columns.put("a.b", "a_b__ff94c0");
    columns.put("a\\nb", "a_b__bb7afc");
    columns.put("a\\ud800", "a___b0311c");
    columns.put("1é😀", "1é😀");
    columns.put("", "__000000");
    addInBothOrders(
        columns.keySet().stream()
            .map(
                name ->
                    TestTable.bytes(
                        "{'schema':{'type':'struct','fields':[{'type':'int64','field':'%s'}]},'payload':{'%s':1}}"
                            .formatted(name, name)))
            .toList(),
        columns.values().stream().map(name -> "(" + name + "=1)").toList());
  }

  private void addInBothOrders(List<byte[]> records, List<String> rows) {
    records.forEach(table::add);
    table.nextRound(
        new Schema(table.converter.schema().columns().reversed()),
        table.converter.columns().lastColumnId());
    Schema before = table.converter.schema();
    records.reversed().forEach(table::add);
    assertThat(table.converter.schema()).isSameAs(before);
    assertThat(table.rows())
        .isEqualTo(Stream.concat(rows.stream(), rows.reversed().stream()).toList());
  }

  @Test
  void followsAnotherEnginesChanges() {
    List<NestedField> columns = new ArrayList<>(Columns.INITIAL.columns().reversed());
    columns.addFirst(NestedField.required(20, "note", Types.UUIDType.get()));
    columns.add(NestedField.optional(21, "a", Types.LongType.get(), "a comment"));
    columns.add(NestedField.optional(22, "s.x", Types.LongType.get()));
    table.nextRound(new Schema(columns), 50);
    table.add(
        table.avro("a int", "b int", "s " + TestTable.record("S", "x int")),
        "{'a':1,'b':2,'s':{'x':3}}");

    assertThat(table.rows()).containsExactly("(a=1 b=2 s__d53279=(x=3))");
    assertThat(table.converter.schema().findField("a").doc()).isEqualTo("a comment");
    assertThat(table.converter.schema().findField("b").fieldId()).isEqualTo(51);
    assertThat(table.converter.columns().lastColumnId()).isEqualTo(53);
  }

  @Test
  void fieldsMayHaveTheNamesOfIcebergsPaths() {
    String inner =
        TestTable.record(
            "S", "x int", "element " + TestTable.record("T", "x int"), "key int", "value T");
    String value = "{'x':1,'element':{'x':2},'key':3,'value':{'x':4}}";
    table.add(
        table.avro("l {'type':'array','items':" + inner + "}", "m {'type':'map','values':'S'}"),
        "{'l':[" + value + "],'m':{'k':" + value + "}}");
    assertThat(table.rows())
        .containsExactly(
            "(l=[(x=1 element=(x=2) key=3 value=(x=4))] m=[k:(x=1 element=(x=2) key=3 value=(x=4))])");
  }

  @Test
  void undeclaredPropertiesKeepTheirPlaceInJson() {
    table.json(
        "'n':{'type':'null'},'e':{'type':'array','items':false},'l':{'type':'array','items':{'properties':{'a':{'type':'integer'}},'additionalProperties':false}},'m':{'type':'object','additionalProperties':{'$ref':'#/properties/l/items'}}");
    table.add("{'x':null,'n':1,'e':[2],'l':[{'a':1},{'a':2,'b':3}],'m':{'k':{'a':4,'c':5}}}");
    assertThat(table.rows())
        .containsExactly(
            "(_json={'x':null,'n':1,'e':[2],'l':[null,{'b':3}],'m':{'k':{'c':5}}} l=[(a=1), (a=2)] m=[k:(a=4)])");
  }

  @Test
  void fieldsBeyondAThousandColumnsGoToJson() {
    table.add(table.avro("s " + TestTable.record("S", "x int")), "{'s':{'x':1}}");
    int wide =
        table.proto(
            "message M {"
                + TestTable.repeat(1_200, i -> "optional int32 f" + i + " = " + (i + 1) + ";", "")
                + "}");
    table.add(wide, "{'f989':1,'f990':2}");
    table.nextRound();
    table.add(
        table.avro(
            "s "
                + TestTable.record(
                    "S", "x long", "y {'type':'long','logicalType':'timestamp-millis'}"),
            "f0 string"),
        "{'s':{'x':1,'y':2},'f0':'a'}");
    assertThat(table.read(table.converter.schema().select(Columns.JSON, "s", "f989")))
        .containsExactly(
            "(s=(x=1))",
            "(_json={'f990':2} f989=1)",
            "(_json={'s':{'y':'1970-01-01T00:00:00.002Z'},'f0':'a'} s=(x=1))");
  }

  @Test
  void typesThatExpandExponentiallyAreText() {
    int proto =
        table.proto(
            "message M { T0 big = 1; int64 last = 2; } message T40 {}"
                + TestTable.repeat(
                    40,
                    i ->
                        "message T"
                            + i
                            + " {"
                            + TestTable.repeat(
                                9, k -> "T%s f%s = %s;".formatted(i + 1, k, k + 1), "")
                            + "}",
                    ""));
    int json =
        table.json(
            "'big':{'$ref':'#/$defs/T0'},'last':{'type':'integer'}},'$defs':{'T40':{},"
                + TestTable.repeat(
                    40,
                    i ->
                        "'T"
                            + i
                            + "':{'properties':{"
                            + TestTable.repeat(
                                9, k -> "'f%s':{'$ref':'#/$defs/T%s'}".formatted(k, i + 1), ",")
                            + "}}",
                    ","));
    String value = "{'big':{'f1':{'f2':{}}},'last':1}";
    addInBothOrders(
        List.of(table.encode(proto, value), table.encode(json, value)),
        Collections.nCopies(2, "(last=1 big={'f1':{'f2':{}}})"));
  }

  @Test
  void levelsBeyondSixteenAreText() {
    table.add(
        table.json("'a':{'properties':{".repeat(17) + "'a':{'type':'integer'}" + "}}".repeat(17)),
        "{'a':".repeat(18) + "1" + "}".repeat(18));
    assertThat(table.rows()).containsExactly("(a=".repeat(17) + "{'a':1}" + ")".repeat(17));
  }
}
