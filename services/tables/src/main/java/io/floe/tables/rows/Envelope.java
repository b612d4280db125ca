package io.floe.tables.rows;

import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.shape.JsonTrees;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The two parts of what Connect's `JsonConverter` writes with `schemas.enable=true`, as JSON text.
record Envelope(String schema, String payload) {
  private static final String BEFORE_SCHEMA = "{\"schema\":";
  private static final String BEFORE_PAYLOAD = ",\"payload\":";

  /// Null unless the text is an object with exactly these properties. Errors: [InvalidValue].
  static @Nullable Envelope split(String text) {
    Map<String, String> parts = new HashMap<>();
    boolean hasNothingElse =
        JsonTrees.scan(
            text,
            in -> {
              for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
                if (parts.containsKey(name) || !(name.equals("schema") || name.equals("payload"))) {
                  return false;
                }
                in.nextToken();
                int from = (int) in.currentTokenLocation().getCharOffset();
                in.skipChildren().finishToken();
                parts.put(name, text.substring(from, (int) in.currentLocation().getCharOffset()));
              }
              return in.nextToken() == null;
            });
    String schema = parts.get("schema");
    String payload = parts.get("payload");
    return hasNothingElse && schema != null && payload != null
        ? new Envelope(schema, payload)
        : null;
  }

  /// Like [#split], but does not parse the schema if it is the expected one. A schema is usually
  /// several times as long as its payload.
  static @Nullable Envelope split(String text, String expected) {
    int schemaEnd = BEFORE_SCHEMA.length() + expected.length();
    if (text.startsWith(BEFORE_SCHEMA)
        && text.startsWith(BEFORE_PAYLOAD, schemaEnd)
        && text.startsWith(expected, BEFORE_SCHEMA.length())
        && text.endsWith("}")) {
      try {
        return new Envelope(
            expected,
            JsonTrees.checked(
                text.substring(schemaEnd + BEFORE_PAYLOAD.length(), text.length() - 1)));
      } catch (InvalidValue _) {
        // More properties may follow.
      }
    }
    return split(text);
  }
}
