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
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Unwraps Debezium's change events.
final class ChangeEvents {
  private static final int SOURCE_CHARS_MAX = 255;

  private ChangeEvents() {}

  /// @param after the row after the change; null unless the kind is `VALUE`
  /// @param micros see [Row#eventMicros]
  /// @param source its block of that name, decoded
  record Event(Row.Kind kind, @Nullable Shaped after, long micros, Shaped source) {
    /// @param timestamp that of the record, which stands for a time that the event lacks
    Moment moment(long timestamp) {
      long millis = number(sourceField("ts_ms"));
      return new Moment(millis > 0 ? millis : timestamp, micros > 0 ? micros : timestamp * 1_000);
    }

    Source origin(ValueBudget budget) {
      String table =
          Stream.of("db", "schema", "table")
              .map(name -> Objects.toString(text(sourceField(name), budget), ""))
              .collect(Collectors.joining("."));
      return new Source(
          table.substring(0, Math.min(table.length(), SOURCE_CHARS_MAX)),
          "postgresql".equals(text(sourceField("connector"), budget)));
    }

    private Shaped sourceField(String name) {
      return field(source.shape(), source.value(), name);
    }
  }

  /// Where an event comes from.
  record Source(String table, boolean isPostgres) {}

  /// Errors: [InvalidValue].
  static Event read(Shaped event, ValueBudget budget) {
    Shape shape = event.shape().decoded();
    Object value = event.shape().decode(event.value(), budget);
    String operation = text(field(shape, value, "op"), budget);
    if (operation == null) {
      throw new InvalidValue("it is not a Debezium change event, because it has no op");
    }
    long micros = number(field(shape, value, "ts_us"));
    Shaped source = decoded(field(shape, value, "source"), budget);
    return switch (operation) {
      case "c", "r", "u" -> {
        Shaped after = field(shape, value, "after");
        if (after.value() == null) {
          throw new InvalidValue("its op is " + operation + ", but it has no after");
        }
        yield new Event(Row.Kind.VALUE, after, micros, source);
      }
      case "d" -> new Event(Row.Kind.DELETE, null, micros, source);
      case "t" -> new Event(Row.Kind.TRUNCATE, null, micros, source);
      default ->
          throw new InvalidValue("its op " + Messages.brief(operation) + " is not c, r, u, d or t");
    };
  }

  /// A part that no column holds cannot make the event a bad one.
  private static Shaped decoded(Shaped part, ValueBudget budget) {
    try {
      return new Shaped(part.shape().decoded(), part.shape().decode(part.value(), budget));
    } catch (InvalidValue _) {
      return new Shaped(Scalar.JSON, null);
    }
  }

  private static @Nullable String text(Shaped part, ValueBudget budget) {
    Object value = decoded(part, budget).value();
    return value instanceof JsonNode node ? node.textValue() : Objects.toString(value, null);
  }

  private static long number(Shaped part) {
    return part.value() instanceof JsonNode node
        ? node.asLong()
        : part.value() instanceof Long number ? number : 0;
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
