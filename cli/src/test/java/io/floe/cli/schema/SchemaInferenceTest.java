package io.floe.cli.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.model.schema.SchemaFormat;
import io.floe.schemas.ParsedSchema;
import io.floe.schemas.RecordEncoder;
import io.floe.schemas.SchemaDefinition;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Each proposal is also parsed as the registry does, and checked against its whole sample.
final class SchemaInferenceTest {
  private static final List<String> SCALARS =
      List.of(
          "null",
          "true",
          "1",
          "1.0",
          "-2.5",
          "1e400",
          "99999999999999999999",
          "'a'",
          "'2026-01-02'",
          "'2026-01-02T03:04:05Z'");

  @Test
  void mergesTheTypesOfAField() {
    assertThat(field("1", "2")).isEqualTo("{'type':'integer'}");
    assertThat(field("1", "2.5", "null")).isEqualTo("{'type':['number','null']}");
    assertThat(field("'a'", "true")).isEqualTo("{'type':['boolean','string']}");
    assertThat(field("[]", "[1]")).isEqualTo("{'type':'array','items':{'type':'integer'}}");
    assertThat(field("{'a': 1}", "{}"))
        .isEqualTo(
            "{'type':'object','properties':{'a':{'type':'integer'}},'additionalProperties':false}");
  }

  @Test
  void aNumberThatNoColumnHoldsGetsNoType() {
    assertThat(field("1", "9223372036854775808")).isEqualTo("{}");
    assertThat(field("1e400")).isEqualTo("{}");
  }

  @Test
  void aFormatNeedsEveryValueToHaveIt() {
    String time = "'2026-01-02T03:04:05Z'";
    assertThat(field(time, "'2026-01-02T03:04:05.5-08:00'", "null")).contains("'date-time'");
    assertThat(field("'2026-01-02'")).contains("'date'");
    for (String other :
        List.of(
            "''",
            "1",
            "'2026-01-02'",
            "'2026-02-30T03:04:05Z'",
            "'2026-01-02T03:04:05'",
            "'2026-01-02T03:04Z'")) {
      assertThat(field(time, other)).doesNotContain("format");
    }
  }

  @Test
  void anObjectWhoseKeysAreDataIsAMap() {
    String map = "{'type':'object','additionalProperties':{'type':'integer'}}";
    assertThat(field("{'17': 1, '2026-01-02': 2, 'a@b.c': 3}")).isEqualTo(map);
    assertThat(field("{'f47ac10b-58cc-4372-a567-0e02b2c3d479': 1}")).isEqualTo(map);
    assertThat(field(many(30, "{'sku-%s': 1}"::formatted))).isEqualTo(map);

    assertThat(field("{'@type': 1}")).contains("'@type'");
    assertThat(field(many(30, "{'id': 1, 'f%s': 1}"::formatted))).contains("'id'");
    assertThat(field(many(30, i -> "{'f%s': %s}".formatted(i, i == 0 ? "true" : "1"))))
        .contains("'f29'");
    assertThat(field(wide(100), "{}")).contains("'f99'");
  }

  @Test
  void keepsTheMostFrequentFieldsWithinItsLimits() {
    SchemaInference.Proposal proposal = infer(wide(2_000), "{'f1999': 1}");
    assertThat(proposal.isComplete()).isFalse();
    assertThat(proposal.schema().get("properties")).hasSize(SchemaInference.FIELDS_MAX);
    assertThat(proposal.schema().get("properties").has("f1999")).isTrue();
    assertThat(infer(wide(SchemaInference.FIELDS_MAX)).isComplete()).isTrue();
    assertThat(infer("{'a':".repeat(200) + "1" + "}".repeat(200)).isComplete()).isFalse();
    assertThat(infer("{'a':" + "[".repeat(200) + "]".repeat(200) + "}").isComplete()).isFalse();
    assertThat(infer("{'" + "x".repeat(10_000) + "': 1}").isComplete()).isFalse();
  }

  @Test
  void aLaterProposalWithMoreFieldsAndTypesIsBackwardCompatible() {
    String first = "{'id': 1, 'n': 1, 'none': null, 'list': [], 'in': {}, 'at': '2026-01-02'}";
    String later =
        "{'id': null, 'n': 1.5, 'none': '2026-01-02', 'list': [{'a': 1}], 'in': {'b': 1}, 'new': 1}";
    assertThat(parsed(infer(first, later)).problemsReading(parsed(infer(first)), () -> false))
        .isEmpty();
  }

  @Test
  void namesStayText() {
    JsonNode schema =
        infer("{'$ref': 'x', '$id': 1, '': 1, 'größe\\u001b\\u009b\\u202e\\n': 1}").schema();
    assertThat(SchemaInferCommand.text(schema)).contains("größe\\u001B\\u009b\\u202e\\n");
  }

  @Test
  void everyRecordOfARandomSampleMatches() {
    for (int seed = 0; seed < 100; seed++) {
      Random random = new Random(seed);
      String[] values = many(1 + random.nextInt(6), _ -> randomValue(random, 4));
      assertThatCode(() -> field(values)).as("seed %s", seed).doesNotThrowAnyException();
    }
  }

  @Test
  void saysWhyAValueIsNotSampled() {
    assertThatThrownBy(() -> value("\0\0\0\0\1{}")).hasMessageContaining("schema id");
    assertThatThrownBy(() -> JsonSample.parse("{}".getBytes(UTF_8), true))
        .hasMessageContaining("schema id");
    assertThatThrownBy(() -> value("{'schema': {'type': 'int8'}, 'payload': 1}"))
        .hasMessageContaining("Connect");
    assertThatThrownBy(() -> value("7")).hasMessageContaining("not a JSON object");
    assertThatThrownBy(() -> value("{} {}")).hasMessageContaining("not valid JSON");
    assertThatThrownBy(() -> value("[".repeat(5_000))).hasMessageContaining("levels");
    assertThatThrownBy(() -> value("{}" + " ".repeat(1 << 20))).hasMessageContaining("1 MiB");
  }

  private static String randomValue(Random random, int depth) {
    return switch (depth == 0 ? 0 : random.nextInt(3)) {
      case 0 -> SCALARS.get(random.nextInt(SCALARS.size()));
      case 1 -> List.of(many(random.nextInt(3), _ -> randomValue(random, depth - 1))).toString();
      default ->
          Stream.of("a", "type", "7")
              .filter(_ -> random.nextBoolean())
              .map(key -> "'" + key + "': " + randomValue(random, depth - 1))
              .collect(Collectors.joining(",", "{", "}"));
    };
  }

  private static String wide(int fields) {
    return "{" + String.join(",", many(fields, "'f%s': 1"::formatted)) + "}";
  }

  private static String[] many(int count, IntFunction<String> each) {
    return IntStream.range(0, count).mapToObj(each).toArray(String[]::new);
  }

  /// The schema of a field that has these values.
  private static String field(String... values) {
    JsonNode schema = infer(many(values.length, i -> "{'f': " + values[i] + "}")).schema();
    return schema.at("/properties/f").toString().replace('"', '\'');
  }

  private static SchemaInference.Proposal infer(String... records) {
    List<JsonNode> sample = Stream.of(records).map(SchemaInferenceTest::value).toList();
    SchemaInference.Proposal proposal = SchemaInference.of(sample);
    RecordEncoder validating = new RecordEncoder(1, parsed(proposal), null);
    sample.forEach(each -> validating.encode(each.toString()));
    return proposal;
  }

  private static ParsedSchema parsed(SchemaInference.Proposal proposal) {
    String text = SchemaInferCommand.text(proposal.schema());
    ParsedSchema schema =
        ParsedSchema.parse(new SchemaDefinition(SchemaFormat.JSON, text, List.of()), _ -> null);
    schema.validate();
    return schema;
  }

  private static JsonNode value(String text) {
    return JsonSample.parse(text.replace('\'', '"').getBytes(UTF_8), false);
  }
}
