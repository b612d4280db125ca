package io.floe.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// The kinds of JSON values. They do not overlap, so `number` is two of them.
enum JsonType {
  NULL,
  BOOLEAN,
  OBJECT,
  ARRAY,
  STRING,
  INTEGER,
  FRACTION;

  /// What a schema's own `type` allows.
  static Set<JsonType> allowedBy(Place schema) {
    JsonNode type = schema.get("type");
    Set<JsonType> types = EnumSet.noneOf(JsonType.class);
    List<String> names =
        type.isArray() ? type.valueStream().map(JsonNode::asText).toList() : List.of(type.asText());
    for (JsonType each : values()) {
      if (type.isMissingNode()
          || names.contains(each.word())
          || (each == INTEGER && names.contains("number"))) {
        types.add(each);
      }
    }
    return schema.isFalse() ? EnumSet.noneOf(JsonType.class) : types;
  }

  String word() {
    return this == FRACTION ? "number" : name().toLowerCase(Locale.ROOT);
  }
}
