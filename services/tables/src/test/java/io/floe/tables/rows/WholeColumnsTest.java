package io.floe.tables.rows;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.schema.SchemaFormat;
import io.floe.model.table.TableMode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A field of a registered schema keeps one column when its name or its numeric type changes.
final class WholeColumnsTest {
  private final TestTable table = new TestTable(TableMode.APPEND);

  private int ticket(String fields) {
    return table.proto("message Ticket { " + fields + " }");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aProtobufNumberKeepsItsColumnUnderItsLatestName(boolean isNewFirst) {
    int old = ticket("string owner = 1; message P { int32 x = 1; } repeated P at = 2;");
    int renamed = ticket("string team = 1; message P { int32 y = 1; } repeated P at = 2;");
    for (int i = 0; i < 4; i++) {
      if ((i % 2 == 0) == isNewFirst) {
        table.add(renamed, "{'team':'t','at':[{'y':1}]}");
      } else {
        table.add(old, "{'owner':'t','at':[{'x':1}]}");
      }
      table.nextRound();
    }

    assertThat(table.columns()).containsExactly("team string", "at list<struct<y int>>");
    assertThat(table.rows()).hasSize(4).containsOnly("(team=t at=[(y=1)])");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anAvroAliasKeepsItsColumn(boolean isNewFirst) {
    int old = table.avro("owner string");
    int renamed = table.avro("team 'string','aliases':['owner']");
    int reused = table.avro("team string", "owner string");
    if (isNewFirst) {
      table.add(renamed, "{'team':'t'}");
    }
    table.add(old, "{'owner':'t'}");
    table.add(renamed, "{'team':'t'}");
    table.nextRound();
    table.add(reused, "{'team':'t','owner':'me'}");
    table.add(old, "{'owner':'t'}");

    assertThat(table.rows()).containsOnly("(team=t)", "(team=t owner=me)");
  }

  @Test
  void anAliasDoesNotTakeTheColumnOfAnotherField() {
    table.add(table.avro("owner string"), "{'owner':'a'}");
    table.add(
        table.avro("team 'string','aliases':['owner']", "owner string"),
        "{'team':'t','owner':'b'}");

    assertThat(table.rows()).containsExactly("(owner=a)", "(owner=b team=t)");
  }

  /// Connect's Protobuf converter numbers the fields by position.
  @Test
  void aNameCountsMoreThanANumber() {
    table.add(ticket("string a = 1; string b = 2;"), "{'a':'a','b':'b'}");
    table.add(ticket("string b = 1;"), "{'b':'b'}");
    table.add(ticket("string c = 1; string b = 2;"), "{'c':'c','b':'b'}");

    assertThat(table.rows()).containsExactly("(a=a b=b)", "(b=b)", "(b=b c=c)");
  }

  @Test
  void aNumberOfAnotherMessageOrTypeIsAnotherField() {
    table.add(ticket("string owner = 1;"), "{'owner':'a'}");
    table.add(table.proto("message Refund { string reason = 1; }"), "{'reason':'b'}");
    table.add(ticket("bool isOpen = 1;"), "{'isOpen':true}");

    assertThat(table.rows()).containsExactly("(owner=a)", "(reason=b)", "(isOpen=true)");
  }

  @Test
  void aColumnOfTwoMessagesKeepsItsName() {
    table.add(ticket("string owner = 1;"), "{'owner':'a'}");
    table.add(table.proto("message Refund { string owner = 4; }"), "{'owner':'b'}");
    table.add(ticket("string team = 1;"), "{'team':'c'}");

    assertThat(table.rows()).containsExactly("(owner=a)", "(owner=b)", "(owner=c)");
  }

  private static String decimal(String type) {
    String[] parts = type.split("\\.", -1);
    return parts.length == 1
        ? type
        : "{'type':'bytes','logicalType':'decimal','precision':%s,'scale':%s}"
            .formatted(parts[0], parts[1]);
  }

  @ParameterizedTest
  @CsvSource({
    "int, double, double, 1.0",
    "double, int, double, 1.0",
    "long, float, double, 1.0",
    "float, long, double, 1.0",
    "8.2, 8.4, 'decimal(10, 4)', 1.0000",
    "8.2, 12.0, 'decimal(14, 2)', 1.00",
    "int, 5.2, 'decimal(12, 2)', 1.00"
  })
  void numbersOfTwoTypesShareTheColumnThatHoldsBoth(
      String first, String second, String type, String value) {
    List<Integer> ids =
        List.of(table.avro("n " + decimal(first)), table.avro("n " + decimal(second)));
    ids.forEach(id -> table.add(id, "{'n':1}"));
    table.nextRound(table.converter.columns().converted().schema(), 100);

    assertThat(table.columns()).hasSize(2).contains("n " + type);
    for (int id : ids) {
      assertThat(table.get(table.add(id, "{'n':1}"), "n")).hasToString(value);
    }
  }

  @Test
  void convertsNumbersInListsAndNestedStructs() {
    String properties =
        "'l':{'type':'array','items':{'type':'X'}},'s':{'type':'array','items':{'type':'object','properties':{'n':{'type':'X'}}}}";
    int old = table.json(properties.replace("X", "integer"));
    table.add(old, "{}");
    table.add(table.json(properties.replace("X", "number")), "{}");
    table.nextRound(table.converter.columns().converted().schema(), 100);
    table.add(old, "{'l':[1,null],'s':[{'n':2}]}");

    assertThat(table.rows())
        .last()
        .isEqualTo("(l__list=[1, null] s=[(n__long=2 n=2.0)] l=[1.0, null])");
  }

  @Test
  void aLongThatADoubleRoundsMakesAnInexactRow() {
    table.add(table.avro("n double"), "{'n':0.5}");
    int id = table.avro("n long");

    assertThat(table.add(id, "{'n':9007199254740992}").hasMisfit()).isFalse();
    assertThat(table.add(id, "{'n':9007199254740993}").hasMisfit()).isTrue();
    assertThat(table.rows()).last().asString().contains("n__long=9007199254740993");
  }

  @Test
  void namesTheColumnsOfAFieldWhoseTypesHaveNothingInCommon() {
    table.add(table.avro("n int", "m int"), "{'n':1,'m':1}");
    table.add(table.avro("n string", "m double"), "{'n':'two','m':2}");

    assertThat(table.converter.columns().replaced().splitNames()).containsExactly("n__string");
  }

  /// Tables store this text.
  @Test
  void theHistoryKeepsItsFormat() {
    TestTable source = new TestTable(TableMode.DEBEZIUM);
    for (String fields :
        List.of("int32 a = 1; int32 z = 2; int32 y = 3;", "string b = 1; int32 z = 2;")) {
      int id =
          source.register(
              TestTable.SUBJECT,
              SchemaFormat.PROTOBUF,
              "syntax = 'proto3'; message E { V after = 1; string op = 2; message V { %s } }"
                  .formatted(fields));
      source.add(id, "{'after':{},'op':'c'}");
    }
    table.add(ticket("string owner = 1;"), "{}");

    assertThat(source.converter.columns().historyText())
        .isEqualTo(
            TestTable.quoted(
"""
{'formerNames':[{'column':12,'owner':'','name':'a','until':NOW}],'numbers':[],\
'replacements':[{'column':12,'by':15,'at':NOW}],'source':{'versions':[\
{'signature':-1210802552881989810,'since':NOW,'source':'..'},\
{'signature':-6668429076302187812,'since':NOW,'source':'..'}],\
'columns':[{'column':12,'since':NOW,'impliesValue':false},\
{'column':13,'since':NOW,'impliesValue':false}],\
'dropped':[{'column':14,'at':NOW}],'readUntil':NOW}}\
"""
                    .replace("NOW", "{'major':1000,'minor':1000000}")));
    assertThat(table.converter.columns().historyText())
        .contains(
            TestTable.quoted("'numbers':[{'column':12,'owner':'Ticket','number':1,'schemaId':1}]"));
  }
}
