package io.floe.http.registry;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.http.rest.JsonBody;
import io.floe.model.schema.SchemaRefusal;
import io.floe.schemas.SchemaDefinition;
import io.floe.schemas.format.JsonText;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Recognizes JSON that is not the schema which it is given as. Any object is a valid JSON Schema,
/// and one without keywords allows every value.
public final class SchemaGuess {
  /// Of a registry's request or response for one version.
  private static final Set<String> WRAPPER_FIELDS =
      words("schema schemaType references subject version id guid metadata ruleSet ts deleted");

  private static final Set<String> KEYWORDS =
      words(
          "$schema $ref $defs definitions enum const properties patternProperties required items"
              + " additionalProperties prefixItems allOf anyOf oneOf not if pattern minimum maximum"
              + " minLength maxLength");

  private static final Set<String> JSON_TYPES =
      words("object array string number integer boolean null");
  private static final Set<String> AVRO_TYPES = words("record enum fixed map");

  private SchemaGuess() {}

  private static Set<String> words(String text) {
    return Set.of(text.split(" ", -1));
  }

  /// The schema in what `floe schema get --json` or a registry prints; null for any other text.
  /// Errors: `SchemaRefusal`.
  public static @Nullable SchemaDefinition unwrap(String text) {
    JsonNode json = parse(text);
    if (json == null
        || !json.path("schema").isTextual()
        || !json.propertyStream().allMatch(field -> WRAPPER_FIELDS.contains(field.getKey()))) {
      return null;
    }
    return SchemaJson.definition(
        JsonBody.lenient(json.toString().getBytes(StandardCharsets.UTF_8)));
  }

  private static @Nullable JsonNode parse(String text) {
    try {
      return JsonText.parseSchema(text.replaceFirst("^\ufeff", ""));
    } catch (SchemaRefusal _) {
      return null;
    }
  }

  /// Why the text is probably not meant as a JSON Schema, or null.
  public static @Nullable String doubtAsJsonSchema(String text, String avroAdvice) {
    JsonNode json = parse(text);
    if (json == null || !json.isObject() || json.isEmpty()) {
      return null;
    }
    JsonNode type = json.path("type");
    if (AVRO_TYPES.contains(type.asText())) {
      return "looks like an Avro schema; " + avroAdvice;
    }
    return type.isArray()
            || JSON_TYPES.contains(type.asText())
            || json.propertyStream().anyMatch(field -> KEYWORDS.contains(field.getKey()))
        ? null
        : "has none of JSON Schema's usual keywords, and may allow every value; for a sample record, use 'floe schema infer'";
  }
}
