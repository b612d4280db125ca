package io.floe.schemas;

import static io.floe.schemas.Examples.avro;
import static io.floe.schemas.Examples.decode;
import static io.floe.schemas.Examples.encode;
import static io.floe.schemas.Examples.parse;
import static io.floe.schemas.Examples.problems;
import static io.floe.schemas.Examples.refusal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.schema.SchemaFormat;
import io.floe.schemas.format.InvalidValue;
import java.util.HexFormat;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AvroTest {
  private static ParsedSchema field(String type) {
    return avro("{'name':'a','type':" + type + "}");
  }

  @Test
  void spellingDoesNotCountButDefaultsAndDocumentationDo() {
    ParsedSchema plain = avro("{'name':'a','type':'int','default':1}");
    assertThat(avro("{'default':1, /* c */ 'type':{'type':'int'},'name':'a'}").fingerprint())
        .isEqualTo(plain.fingerprint());
    assertThat(avro("{'name':'a','type':'int','default':2}").fingerprint())
        .isNotEqualTo(plain.fingerprint());
    assertThat(avro("{'name':'a','type':'int','default':1,'doc':'d'}").fingerprint())
        .isNotEqualTo(plain.fingerprint());
  }

  @Test
  void normalizationSortsProperties() {
    ParsedSchema one = field("'int','x':1,'y':2");
    ParsedSchema other = field("'int','y':2,'x':1");
    assertThat(one.fingerprint()).isNotEqualTo(other.fingerprint());
    assertThat(one.normalized().fingerprint()).isEqualTo(other.normalized().fingerprint());
  }

  @Test
  void usesReferencedTypesByName() {
    ParsedSchema money =
        parse(
            SchemaFormat.AVRO,
            "{'type':'record','name':'m.Money','fields':[{'name':'cents','type':'long'}]}");
    ParsedSchema price =
        parse(
            SchemaFormat.AVRO,
            "{'type':'record','name':'Price','fields':[{'name':'net','type':'m.Money'}]}",
            "m.Money",
            money);
    ParsedSchema order =
        avro(
            "{'name':'p','type':'Price'},{'name':'tax','type':'m.Money'}",
            "Price",
            price,
            "m.Money",
            money);

    assertThat(order.stored().text().text()).doesNotContain("cents");
    assertThat(order.resolved()).contains("cents");
    String value = "{'p':{'net':{'cents':1}},'tax':{'cents':2}}";
    assertThat(decode(order, encode(order, value))).isEqualTo(value);
  }

  @Test
  void namesThePlaceOfAMistake() {
    assertThat(refusal(() -> avro("\n{'name' 'a'}"))).contains("line 2, column 9");
    assertThat(refusal(() -> field("['null','strng']"))).contains("field Order.a", "strng");
    assertThat(refusal(() -> field("'int','default':'x'"))).contains("default", "field a");
    assertThat(refusal(() -> avro("{'name':'a-b','type':'int'}"))).contains("a-b");
    assertThat(refusal(() -> field("'Order','default':{}"))).startsWith("invalid schema");
  }

  @Test
  void boundsTypesThatGrowThroughTheirNames() {
    assertThat(
            refusal(
                () ->
                    chain(
                        60,
                        "{'name':'a','type':'R%1$d','default':{}},{'name':'b','type':'R%1$d','default':{}}")))
        .contains("more than 200000 types");
    assertThat(refusal(() -> chain(100, "{'name':'a','type':'R%d'}")))
        .contains("more than 100 deep");
    assertThat(refusal(() -> chain(3_000, "{'name':'a','type':'R%d'}")))
        .contains("reach more than 500000 fields");
  }

  private static ParsedSchema chain(int length, String fields) {
    return parse(
        SchemaFormat.AVRO,
        IntStream.range(0, length)
            .mapToObj(
                i ->
                    "{'type':'record','name':'R"
                        + i
                        + "','fields':["
                        + (i == 0 ? "" : fields.formatted(i - 1))
                        + "]}")
            .collect(Collectors.joining(",", "[", "]")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      'long'                                        | 'int'                                             |
      'int'                                         | 'long'                                            | field Order.a: the writer's long cannot be read as int
      'int'                                         | ['null','int']                                    | field Order.a: the writer's null cannot be read as int
      ['null','int']                                | 'string'                                          | field Order.a: no branch of the reader's union reads the writer's string
      {'type':'enum','name':'E','symbols':['A']}    | {'type':'enum','name':'E','symbols':['A','B']}    | field Order.a: the reader's enum has no default, and lacks the symbols [B]
      {'type':'fixed','name':'F','size':1}          | {'type':'fixed','name':'F','size':2}              | field Order.a: the reader has 1 bytes and the writer 2
      {'type':'fixed','name':'F','size':1}          | {'type':'fixed','name':'G','size':1}              | field Order.a: the reader's type F has no alias for the writer's G
      'int'},{'name':'b','type':'int'               | 'int'                                             | field Order.b: the writer lacks it, and the reader has no default for it
      ['null',{'type':'record','name':'R','fields':[{'name':'zip','type':'int'}]}] | ['null',{'type':'record','name':'R','fields':[]}] | field Order.a.zip: the writer lacks it, and the reader has no default for it
      'int','aliases':['b']                         | 'int'},{'name':'b','type':'int'                   | field Order.a: its name and aliases match several fields of the writer, [a, b]
      'int'},{'name':'c','type':'long','aliases':['b','c'] | 'int'},{'name':'b','type':'int'            |
      """)
  void namesTheFieldAndTheRule(String reader, String writer, String problem) {
    assertThat(problems(field(reader), field(writer)))
        .isEqualTo(Stream.ofNullable(problem).toList());
  }

  /// The bytes follow Avro's specification.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      'long'                                                         | -64                          | 7f
      'string'                                                       | 'ö'                          | 04c3b6
      'bytes'                                                        | '/wA='                       | 04ff00
      'float'                                                        | 'NaN'                        | 0000c07f
      'double'                                                       | 1.5                          | 000000000000f83f
      ['null','boolean']                                             | true                         | 0201
      ['null','int','long']                                          | {'long':1}                   | 0402
      ['null','int','long']                                          | null                         | 00
      {'type':'array','items':'int'}                                 | [1,2]                        | 04020400
      {'type':'map','values':'null'}                                 | {}                           | 00
      {'type':'map','values':'int'}                                  | {'k':1}                      | 02026b0200
      {'type':'enum','name':'E','symbols':['A','B']}                 | 'B'                          | 02
      {'type':'int','logicalType':'date'}                            | '1969-12-31'                 | 01
      {'type':'int','logicalType':'time-millis'}                     | '00:00:00.001'               | 02
      {'type':'int','logicalType':'time-millis'}                     | -1                           | 01
      {'type':'long','logicalType':'timestamp-micros'}               | '1970-01-01T00:00:00.000002Z' | 04
      {'type':'long','logicalType':'local-timestamp-millis'}         | '1970-01-01T00:00:00'        | 00
      {'type':'bytes','logicalType':'decimal','precision':4,'scale':2} | 1.50                       | 040096
      {'type':'fixed','name':'F','size':3,'logicalType':'decimal','precision':4,'scale':2} | -0.01  | ffffff
      """)
  void convertsBothWays(String type, String value, String bytes) {
    assertThat(HexFormat.of().formatHex(encode(field(type), "{'a':" + value + "}")))
        .isEqualTo("0000000007" + bytes);
    assertThat(decode(field(type), bytes)).isEqualTo("{'a':" + value + "}");
  }

  @Test
  void acceptsPlainAndWrappedUnionsAndFillsInDefaults() {
    ParsedSchema schema =
        avro(
            "{'name':'a','type':['null','string']},{'name':'b','type':['int','string'],'default':3}");
    assertThat(decode(schema, encode(schema, "{'a':{'string':'x'}}")))
        .isEqualTo("{'a':'x','b':{'int':3}}");
    assertThat(decode(schema, encode(schema, "{'a':'x','b':'y'}")))
        .isEqualTo("{'a':'x','b':{'string':'y'}}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      'int'                                            | {}                   | field a: it is missing
      'int'                                            | {'a':1,'b':1}        | field b: record Order has no such field
      'int'                                            | {'a':1,'a':2}        | Duplicate field
      'int'                                            | {'a':2147483648}     | field a: expected a number of 32 bits
      'long'                                           | {'a':1.5}            | field a: expected a whole number
      'float'                                          | {'a':1e39}           | field a: expected a number (float)
      {'type':'array','items':['null','int']}          | {'a':[1,'2']}        | field a[1]: expected a whole number
      {'type':'long','logicalType':'timestamp-millis'} | {'a':'1970-01-01T00:00:00.0001Z'} | in whole millis
      {'type':'bytes','logicalType':'decimal','precision':4,'scale':2} | {'a':1.001} | 2 of them after the point
      """)
  void refusesAValueThatWouldChange(String type, String value, String problem) {
    assertThatThrownBy(() -> encode(field(type), value))
        .isInstanceOf(InvalidValue.class)
        .hasMessageContaining(problem);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      'int'                            | 0200                  | 1 of its bytes are left over
      'string'                         | feffffff0f            | ends before its last field
      'string'                         | 02ff                  | not UTF-8
      'boolean'                        | 02                    | 2 is no boolean
      ['null','int']                   | 04                    | 2 is no union branch
      {'type':'array','items':'null'}  | 80a8d6b907            | its JSON would have more than
      'Order'                          | ``                    | nested more than 100 deep
      """)
  void saysWhyBytesAreNoValue(String type, String bytes, String problem) {
    assertThat(decode(field(type), bytes))
        .startsWith("it does not fit schema 7: ")
        .contains(problem);
  }
}
