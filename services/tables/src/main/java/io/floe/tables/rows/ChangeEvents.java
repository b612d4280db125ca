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

  /// The row after the change, or null if it was deleted. Errors: [InvalidValue].
  static @Nullable Shaped after(Shaped event, ValueBudget budget) {
    Shape shape = event.shape().decoded();
    Object value = event.shape().decode(event.value(), budget);
    Shaped op = field(shape, value, "op");
    Object code = op.shape().decode(op.value(), budget);
    Object text = code instanceof JsonNode node ? node.textValue() : code;
    if (text == null) {
      throw new InvalidValue("it is not a Debezium change event, because it has no op");
    }
    String operation = text.toString();
    return switch (operation) {
      case "c", "r", "u" -> {
        Shaped after = field(shape, value, "after");
        if (after.value() == null) {
          throw new InvalidValue("its op is " + operation + ", but it has no after");
        }
        yield after;
      }
      case "d" -> null;
      case "t" ->
          throw new InvalidValue(
              "the source table was truncated (op t), which removes no rows from this table");
      default ->
          throw new InvalidValue("its op " + Messages.brief(operation) + " is not c, r, u or d");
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
