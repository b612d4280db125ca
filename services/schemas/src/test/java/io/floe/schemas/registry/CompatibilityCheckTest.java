package io.floe.schemas.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.model.schema.SchemaFormat;
import io.floe.model.schema.SchemaRefusal;
import io.floe.schemas.format.JsonText;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// What a check costs, when it stops, and how it words its result.
final class CompatibilityCheckTest {
  private final AtomicInteger polls = new AtomicInteger();

  private static String join(int count, IntFunction<String> item) {
    return IntStream.range(0, count).mapToObj(item).collect(Collectors.joining(","));
  }

  /// Schemas of 2 to 14 KB. In the old version, `@` is 1, and in the new one 2.
  enum Shape {
    /// Records that refer to their ancestors, each of which gets a field without a default.
    AVRO_CYCLES(SchemaFormat.AVRO, cycles(0), "READER_FIELD_MISSING_DEFAULT_VALUE"),
    SYNTAX_TREE(
        SchemaFormat.JSON,
        "{'$ref':'#/definitions/n','definitions':{'n':{'oneOf':[%s]},%s}}"
            .formatted(
                join(55, i -> "{'$ref':'#/definitions/t" + i + "'}"),
                join(
                    55,
                    i ->
                        "'t%d':{'type':'object','required':['k'],'properties':{'k':{'const':'k%1$d'},'next':{'$ref':'#/definitions/n'},'x':{'maxLength':%s}}}"
                            .formatted(i, i == 54 ? "@" : "1"))),
        null),
    OVERLAPPING_BRANCHES(
        SchemaFormat.JSON,
        "{'oneOf':[%s]}"
            .formatted(
                join(
                    150,
                    i ->
                        "{'type':'object','properties':{'p%d':{'maxLength':@}},'required':['p%1$d']}"
                            .formatted(i))),
        "COMBINED_TYPE_SUBSCHEMAS_CHANGED"),
    INDEPENDENT_UNIONS(
        SchemaFormat.JSON,
        "{'properties':{'z':{'maxLength':@}},'allOf':[%s]}"
            .formatted(
                join(
                    40,
                    i -> "{'anyOf':[{'required':['a%d']},{'required':['b%1$d']}]}".formatted(i))),
        null),
    INDEPENDENT_UNIONS_NARROWED(
        SchemaFormat.JSON,
        INDEPENDENT_UNIONS.text.replace("maxLength", "minLength"),
        "MIN_LENGTH_INCREASED");

    final SchemaFormat format;
    final String text;
    final String errorType;

    Shape(SchemaFormat format, String text, String errorType) {
      this.format = format;
      this.text = text;
      this.errorType = errorType;
    }

    private static String cycles(int level) {
      return "{'type':'record','name':'R%d','fields':[{'name':'next','type':['null',%s]},{'name':'x@','type':'int'},%s]}"
          .formatted(
              level,
              level == 44 ? "'int'" : cycles(level + 1),
              join(
                  Math.min(level + 1, 6),
                  i -> "{'name':'b%d','type':['null','R%d']}".formatted(i, level - i)));
    }
  }

  private List<String> check(SchemaFormat format, String old, String next, int pollsUntilGone) {
    MemoryRegistry node = new MemoryRegistry(format);
    node.register("s", old);
    node.hasClientLeft = () -> polls.incrementAndGet() > pollsUntilGone;
    return node.registry.check(node.submission("s", next, false), 0);
  }

  private List<String> check(Shape shape, int pollsUntilGone) {
    return check(
        shape.format, shape.text.replace('@', '1'), shape.text.replace('@', '2'), pollsUntilGone);
  }

  /// A poll follows each 1,024 steps, so it measures the work on any machine.
  @ParameterizedTest
  @EnumSource
  void anOrdinarySchemaGetsItsVerdictInFewSteps(Shape shape) {
    List<String> messages = check(shape, 500);

    if (shape.errorType == null) {
      assertThat(messages).isEmpty();
    } else {
      assertThat(messages.getFirst()).startsWith("{errorType:\"" + shape.errorType);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"AVRO_CYCLES", "SYNTAX_TREE"})
  void stopsWithoutAVerdictWhenItsClientHasGone(Shape shape) {
    assertThatThrownBy(() -> check(shape, 0))
        .isInstanceOf(SchemaRefusal.class)
        .hasMessageContaining("closed its connection");
    assertThat(polls).as("one within the comparison, and one after it").hasValue(2);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      AVRO     | 'long'                                   | 'int'                                    | TYPE_MISMATCH
      AVRO     | 'long'                                   | ['null','string']                        | MISSING_UNION_BRANCH
      PROTOBUF | message A {} message B {}                | message A {}                             | MESSAGE_REMOVED
      PROTOBUF | message A { optional int32 a = 1; }      | message A { optional string a = 1; }     | FIELD_SCALAR_KIND_CHANGED
      PROTOBUF | message A { optional int32 a = 1; }      | message A { optional A a = 1; }          | FIELD_KIND_CHANGED
      PROTOBUF | message A {}                             | message A { required int32 a = 1; }      | REQUIRED_FIELD_ADDED
      JSON     | {}                                       | {'properties':{'a':{'type':'null'}}}     | PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL
      JSON     | {'type':'null'}                          | {'enum':['a:b }','c']}                   | ENUM_ARRAY_NARROWED
      JSON     | {'type':'string'}                        | {'type':'integer'}                       | TYPE_CHANGED
      JSON     | {}                                       | {'exclusiveMaximum':3}                   | EXCLUSIVE_MAXIMUM_ADDED
      JSON     | {}                                       | {'required':['urn:a']}                   | REQUIRED_ATTRIBUTE_ADDED
      """)
  void aMessageBecomesJsonWhenItsKeysAreQuoted(
      SchemaFormat format, String old, String next, String errorType) {
    List<String> messages = check(format, old, next, Integer.MAX_VALUE);

    JsonNode parsed = JsonText.parseValue(messages.getFirst().replaceAll("(\\w+):", "\"$1\":"));
    assertThat(parsed.path("errorType").asText()).isEqualTo(errorType);
    assertThat(parsed.path("description").asText()).endsWith("and version 1 writes)");
    assertThat(messages)
        .endsWith("{oldSchemaVersion: 1}", "{validateFields: 'false', compatibility: 'BACKWARD'}");
  }

  @Test
  void aPersonGetsTheDescriptions() {
    List<String> messages =
        check(SchemaFormat.JSON, "{}", "{'required':['urn:a']}", Integer.MAX_VALUE);
    String plain =
        "field urn:a: the reader requires it, but the writer may leave it out (BACKWARD: the new schema reads, and version 1 writes)";

    assertThat(ConfluentMessages.descriptions(messages)).containsExactly(plain);
    assertThat(ConfluentMessages.descriptions(List.of(plain))).containsExactly(plain);
    assertThat(ConfluentMessages.plain(ConfluentMessages.refusal("s", messages)))
        .isEqualTo("the schema is incompatible with subject 's': " + plain);
  }
}
