package io.floe.schemas.shape;

import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.Shape;
import io.floe.schemas.format.UnpairedSurrogates;
import io.floe.schemas.format.ValueBudget;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The two parts of what Connect's `JsonConverter` writes with `schemas.enable=true`, as JSON text.
public record ConnectEnvelope(String schema, String payload) {
  private static final String BEFORE_SCHEMA = "{\"schema\":";
  private static final String BEFORE_PAYLOAD = ",\"payload\":";

  /// Null unless the text is an object with exactly these properties. Errors: [InvalidValue].
  public static @Nullable ConnectEnvelope split(String json) {
    String text = UnpairedSurrogates.unescape(json);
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
        ? new ConnectEnvelope(schema, payload)
        : null;
  }

  /// Like [#split], but does not parse the schema if it is the expected one. A schema is usually
  /// several times as long as its payload.
  public static @Nullable ConnectEnvelope split(String text, String expected) {
    int schemaEnd = BEFORE_SCHEMA.length() + expected.length();
    if (text.startsWith(BEFORE_SCHEMA)
        && text.startsWith(BEFORE_PAYLOAD, schemaEnd)
        && text.startsWith(expected, BEFORE_SCHEMA.length())
        && text.endsWith("}")) {
      try {
        return new ConnectEnvelope(
            expected,
            JsonTrees.checked(
                text.substring(schemaEnd + BEFORE_PAYLOAD.length(), text.length() - 1)));
      } catch (InvalidValue _) {
        // More properties may follow.
      }
    }
    return split(text);
  }

  /// Null if the schema is not one of Connect, which makes the whole object ordinary JSON.
  public @Nullable Shape shape() {
    try {
      return schema.equals("null")
          ? Shape.Scalar.JSON
          : ConnectShapes.of(JsonTrees.parse(schema, new ValueBudget(schema.length())));
    } catch (InvalidValue _) {
      return null;
    }
  }
}
