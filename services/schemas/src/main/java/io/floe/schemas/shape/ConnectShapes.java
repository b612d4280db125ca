package io.floe.schemas.shape;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.Messages;
import io.floe.schemas.format.Shape;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The shapes of Kafka Connect's values in JSON.
public final class ConnectShapes {
  public static final String DECIMAL = "org.apache.kafka.connect.data.Decimal";

  /// The parameter of a [#DECIMAL] that may declare its precision.
  public static final String PRECISION = "connect.decimal.precision";

  private ConnectShapes() {}

  /// Reads the `schema` that Connect's `JsonConverter` puts beside a `payload`.
  ///
  /// Errors: [InvalidValue] if it is no such schema.
  public static Shape of(JsonNode schema) {
    String type = schema.path("type").asText();
    Shape base =
        switch (type) {
          case "struct" -> struct(schema.path("fields"));
          case "array" -> JsonValues.list(of(schema.path("items")));
          case "map" ->
              schema.path("keys").path("type").asText().equals("string")
                  ? JsonValues.map(of(schema.path("values")))
                  : JsonValues.list(
                      JsonValues.pair(of(schema.path("keys")), of(schema.path("values"))));
          default -> primitive(type);
        };
    if (base == null) {
      throw new InvalidValue("Connect has no type " + Messages.brief(type));
    }
    return named(schema.path("name").asText(), schema.path("parameters"), base);
  }

  /// Null if Connect has no such primitive type.
  public static @Nullable Shape primitive(String type) {
    return switch (type) {
      case "boolean" -> JsonValues.BOOLEAN;
      case "int8", "int16", "int32" -> JsonValues.INT;
      case "int64" -> JsonValues.LONG;
      case "float", "float32" -> JsonValues.FLOAT;
      case "double", "float64" -> JsonValues.DOUBLE;
      case "string" -> JsonValues.STRING;
      case "bytes" -> JsonValues.BYTES;
      default -> null;
    };
  }

  /// Applies the logical type that a schema's name stands for, if any.
  public static Shape named(String name, JsonNode parameters, Shape base) {
    if (name.equals(DECIMAL) && parameters.has("scale")) {
      return JsonValues.decimal(
          parameters.path(PRECISION).asInt(Conversions.PRECISION_MAX),
          parameters.path("scale").asInt());
    }
    // A title such as "date" is no logical type.
    return name.contains(".") ? Conversions.named(name, base) : base;
  }

  private static Shape struct(JsonNode declared) {
    Map<String, Shape.Field> fields = new LinkedHashMap<>();
    for (JsonNode field : declared) {
      String name = field.path("field").textValue();
      var declaration =
          new Shape.Declaration(
              "", 0, List.of(), !field.path("optional").asBoolean() || field.hasNonNull("default"));
      if (name == null || fields.put(name, new Shape.Field(name, of(field), declaration)) != null) {
        throw new InvalidValue("a field lacks a name of its own");
      }
    }
    return JsonValues.struct(() -> List.copyOf(fields.values()));
  }
}
