package io.floe.schemas;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.schema.SchemaFormat;
import io.floe.model.schema.SchemaRefusal;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Whatever is done with a damaged schema ends in a result or a `SchemaRefusal`. The HTTP API would
/// answer any other exception with status 500.
final class SchemaFuzzTest {
  private static final int SCHEMAS = Boolean.getBoolean("floe.test.full") ? 20_000 : 400;
  private static final Pattern TOKEN = Pattern.compile("'[^']*'|[\\w.]+");
  private static final Map<SchemaFormat, String> REPLACEMENTS =
      Map.of(
          SchemaFormat.AVRO,
              "null 1 [] {} '' 'a' 'R0' 'a-b' 'error' 'fixed' 'aliases' 'default' 'int','aliases':['a','b'] 'int','default':{} 'bytes','logicalType':'decimal'",
          SchemaFormat.PROTOBUF,
              "0 -1 A M E f1 map<A,A> map<string,M> oneof reserved extensions option optional 1[default=X] 1[packed=true] 1[(a).b=1] 0;option~map_entry=true 1;option~map_entry=true",
          SchemaFormat.JSON,
              "null 0 -1 1e99 [] {} [[]] true '' '(' '#' '#/a~' '$ref' '$id' 'oneOf' 'multipleOf' 'dependencies' 'if' 'enum' 'items'");

  private final long seed = Long.getLong("floe.seed", 1);
  private final Random random = new Random(seed);

  @ParameterizedTest
  @EnumSource
  void aDamagedSchemaIsUsedOrRefused(SchemaFormat format) {
    int used = 0;
    for (int i = 0; i < SCHEMAS; i++) {
      List<String> texts = Generated.pair(format, random);
      String text = damaged(format, texts.getFirst());
      try {
        use(parse(format, text), parse(format, texts.getLast()));
        used++;
      } catch (SchemaRefusal refusal) {
        assertThat(refusal.kind()).isEqualTo(SchemaRefusal.Cause.INVALID_SCHEMA);
      } catch (RuntimeException | StackOverflowError e) {
        throw new AssertionError("-Dfloe.seed=" + seed + ": " + text, e);
      }
    }
    assertThat(used).isBetween(SCHEMAS / 100, SCHEMAS - SCHEMAS / 100);
  }

  private static ParsedSchema parse(SchemaFormat format, String text) {
    return ParsedSchema.parse(
        new SchemaDefinition(format, Examples.quoted(text), List.of()), _ -> null);
  }

  /// Validation comes last, because an import skips it.
  private static void use(ParsedSchema schema, ParsedSchema other) {
    Examples.problems(schema, other);
    Examples.problems(other, schema);
    assertThat(schema.serialized() + schema.resolved() + schema.shape(false)).isNotEmpty();
    Examples.decode(schema, "00");
    assertThat(schema.normalizedWithoutEntries().shape(true)).isEqualTo(schema.shape(true));
    schema.validateLeniently();
    schema.validate();
  }

  private String damaged(SchemaFormat format, String text) {
    List<MatchResult> tokens = TOKEN.matcher(text).results().toList();
    if (tokens.isEmpty()) {
      return text;
    }
    MatchResult token = tokens.get(random.nextInt(tokens.size()));
    String[] choices = REPLACEMENTS.get(format).split(" ", -1);
    return text.substring(0, token.start())
        + choices[random.nextInt(choices.length)].replace("n~", "n ")
        + text.substring(token.end());
  }
}
