package io.floe.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Compares the schemas of two versions of a document, in OpenAPI's dialect of JSON Schema.
///
/// What a user sends may be accepted more widely than before. What a user receives may have more
/// fields and enumeration values, but may not lose a field or become optional or null.
final class Schemas {
  private static final List<String> LOWER_BOUNDS = List.of("minimum", "minLength", "minItems");
  private static final List<String> UPPER_BOUNDS = List.of("maximum", "maxLength", "maxItems");

  /// Who produces the values that a schema describes.
  enum Direction {
    FROM_USER,
    TO_USER
  }

  private final JsonNode oldDocument;
  private final JsonNode newDocument;
  private final List<String> breaks = new ArrayList<>();

  Schemas(JsonNode oldDocument, JsonNode newDocument) {
    this.oldDocument = oldDocument;
    this.newDocument = newDocument;
  }

  List<String> breaks() {
    return breaks;
  }

  void report(String place, String change) {
    breaks.add(place + " " + change);
  }

  /// Follows `$ref`.
  static JsonNode resolve(JsonNode document, JsonNode node) {
    return node.has("$ref")
        ? resolve(document, document.at(node.get("$ref").asText().substring(1)))
        : node;
  }

  void compare(String place, JsonNode oldSchema, JsonNode newSchema, Direction direction) {
    JsonNode before = resolve(oldDocument, oldSchema);
    JsonNode after = resolve(newDocument, newSchema);
    if (before.isMissingNode()) {
      return;
    }
    if (after.isMissingNode()) {
      report(place, "is gone");
      return;
    }
    if (!before.path("type").equals(after.path("type"))) {
      report(place, "has another type");
    }
    for (JsonNode value : before.path("enum")) {
      if (after.has("enum") && !contains(after.path("enum"), value)) {
        report(place, "lost the value " + value.asText());
      }
    }
    if (direction == Direction.FROM_USER) {
      compareAccepted(place, before, after);
    } else {
      comparePromised(place, before, after);
    }
    for (Map.Entry<String, JsonNode> field : before.path("properties").properties()) {
      JsonNode today = after.path("properties").path(field.getKey());
      compare(place + "." + field.getKey(), field.getValue(), today, direction);
    }
    compare(place + "[]", before.path("items"), after.path("items"), direction);
    if (before.path("additionalProperties").isObject()) {
      compare(
          place + ".*",
          before.path("additionalProperties"),
          after.path("additionalProperties"),
          direction);
    }
  }

  private void compareAccepted(String place, JsonNode before, JsonNode after) {
    for (JsonNode field : after.path("required")) {
      if (!contains(before.path("required"), field)) {
        report(place + "." + field.asText(), "is now required");
      }
    }
    if (before.path("nullable").asBoolean() && !after.path("nullable").asBoolean()) {
      report(place, "may no longer be null");
    }
    for (String bound : LOWER_BOUNDS) {
      if (after.path(bound).asLong(Long.MIN_VALUE) > before.path(bound).asLong(Long.MIN_VALUE)) {
        report(place, "has a higher " + bound);
      }
    }
    for (String bound : UPPER_BOUNDS) {
      if (after.path(bound).asLong(Long.MAX_VALUE) < before.path(bound).asLong(Long.MAX_VALUE)) {
        report(place, "has a lower " + bound);
      }
    }
  }

  private void comparePromised(String place, JsonNode before, JsonNode after) {
    for (JsonNode field : before.path("required")) {
      if (!contains(after.path("required"), field)) {
        report(place + "." + field.asText(), "may now be absent");
      }
    }
    if (after.path("nullable").asBoolean() && !before.path("nullable").asBoolean()) {
      report(place, "may now be null");
    }
  }

  private static boolean contains(JsonNode array, JsonNode value) {
    return array.valueStream().anyMatch(value::equals);
  }
}
