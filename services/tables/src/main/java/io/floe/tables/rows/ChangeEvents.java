package io.floe.tables.rows;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.Messages;
import io.floe.schemas.format.Shape;
import io.floe.schemas.format.Shape.Scalar;
import io.floe.schemas.format.Shaped;
import io.floe.schemas.format.ValueBudget;
import io.floe.schemas.shape.JsonValues;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Unwraps Debezium's change events.
final class ChangeEvents {
  private ChangeEvents() {}

  /// @param after the row after the change; null unless the kind is `VALUE`
  /// @param micros see [Row#eventMicros]
  record Event(Row.Kind kind, @Nullable Shaped after, long micros) {}

  /// Errors: [InvalidValue].
  static Event read(Shaped event, ValueBudget budget) {
    Shape shape = event.shape().decoded();
    Object value = event.shape().decode(event.value(), budget);
    Shaped op = field(shape, value, "op");
    Object code = op.shape().decode(op.value(), budget);
    Object text = code instanceof JsonNode node ? node.textValue() : code;
    if (text == null) {
      throw new InvalidValue("it is not a Debezium change event, because it has no op");
    }
    String operation = text.toString();
    Object time = field(shape, value, "ts_us").value();
    long micros =
        time instanceof JsonNode node ? node.asLong() : time instanceof Long number ? number : 0;
    return switch (operation) {
      case "c", "r", "u" -> {
        Shaped after = field(shape, value, "after");
        if (after.value() == null) {
          throw new InvalidValue("its op is " + operation + ", but it has no after");
        }
        yield new Event(Row.Kind.VALUE, after, micros);
      }
      case "d" -> new Event(Row.Kind.DELETE, null, micros);
      case "t" -> new Event(Row.Kind.TRUNCATE, null, micros);
      default ->
          throw new InvalidValue("its op " + Messages.brief(operation) + " is not c, r, u, d or t");
    };
  }

  private static Shaped field(Shape shape, @Nullable Object value, String name) {
    Object json = value instanceof JsonNode node ? node.get(name) : null;
    if (shape instanceof Shape.Struct struct && value instanceof Object[] values) {
      List<Shape.Field> fields = struct.fields();
      for (int i = 0; i < fields.size(); i++) {
        if (fields.get(i).name().equals(name)) {
          return new Shaped(fields.get(i).shape(), values[i]);
        }
      }
      if (values.length > fields.size() && values[fields.size()] instanceof Map<?, ?> undeclared) {
        json = undeclared.get(name);
      }
    }
    return new Shaped(Scalar.JSON, json instanceof JsonNode node ? JsonValues.orNull(node) : null);
  }
}
