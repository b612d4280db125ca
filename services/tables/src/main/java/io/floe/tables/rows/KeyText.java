package io.floe.tables.rows;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.Misfit;
import io.floe.schemas.format.Shape;
import io.floe.schemas.format.Shape.Scalar;
import io.floe.schemas.format.Shaped;
import io.floe.schemas.format.ValueBudget;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Writes a key's value as text that does not depend on its format or on the width of its types.
/// The text is never stored.
///
/// It avoids the conversions of columns, which round times and numbers and would merge keys.
final class KeyText {
  private static final int PLAIN_SCALE_MAX = 1_000;

  /// @param columns null unless it is a primary key
  record Result(String text, @Nullable KeyColumns columns) {}

  private final boolean isPrimaryKey;
  private final ValueBudget budget;
  private final StringBuilder out = new StringBuilder();
  private @Nullable KeyColumns columns;

  private KeyText(boolean isPrimaryKey, ValueBudget budget) {
    this.isPrimaryKey = isPrimaryKey;
    this.budget = budget;
  }

  /// Errors: `InvalidValue`.
  ///
  /// @param isPrimaryKey whether the fields are a database's columns. These keep their identity
  ///   when they are renamed, or change from a number to text
  static Result of(Shaped key, boolean isPrimaryKey, ValueBudget budget) {
    KeyText text = new KeyText(isPrimaryKey, budget);
    text.write(key.shape(), key.value(), 1);
    return new Result(text.out.toString(), text.columns);
  }

  private void write(Shape shape, @Nullable Object value, int depth) {
    ValueBudget.requireDepth(depth);
    Shape decoded = shape.decoded();
    boolean isExact =
        decoded instanceof Scalar
            && (value instanceof Number
                || value instanceof String
                || (value instanceof JsonNode node
                    && !(node.isObject() && decoded == Scalar.STRING)));
    switch (isExact ? value : shape.decode(value, budget)) {
      case null -> out.append('-');
      case Shaped inner -> write(inner.shape(), inner.value(), depth + 1);
      case JsonNode node -> json(node, depth);
      case Object[] values when decoded instanceof Shape.Struct struct ->
          fields(fields(struct.fields(), values), depth);
      case Map<?, ?> map -> {
        Shape values = decoded instanceof Shape.MapOf of ? of.value() : Scalar.JSON;
        Map<String, Shaped> entries = new TreeMap<>();
        map.forEach((name, each) -> entries.put(String.valueOf(name), new Shaped(values, each)));
        named(entries, depth);
      }
      case List<?> list -> {
        Shape element = decoded instanceof Shape.ListOf of ? of.element() : Scalar.JSON;
        out.append('[');
        list.forEach(each -> write(element, each, depth + 1));
        out.append(']');
      }
      case ByteBuffer bytes ->
          text('s', StandardCharsets.ISO_8859_1.decode(Base64.getEncoder().encode(bytes.slice())));
      case Number number -> number(number);
      case Boolean flag -> text('b', flag.toString());
      case Object other -> text('s', other.toString());
    }
  }

  private static Map<String, Shaped> fields(List<Shape.Field> declared, @Nullable Object[] values) {
    Map<String, Shaped> fields = new LinkedHashMap<>();
    for (int i = 0; i < declared.size(); i++) {
      fields.put(declared.get(i).name(), new Shaped(declared.get(i).shape(), values[i]));
    }
    if (values.length > declared.size() && values[declared.size()] instanceof Map<?, ?> more) {
      more.forEach((name, each) -> fields.put((String) name, new Shaped(Scalar.JSON, each)));
    }
    return fields;
  }

  private void json(JsonNode node, int depth) {
    if (node.isObject()) {
      Map<String, Shaped> fields = new LinkedHashMap<>();
      node.forEachEntry(
          (name, each) -> fields.put(name, new Shaped(Scalar.JSON, each.isNull() ? null : each)));
      fields(fields, depth);
    } else if (node.isArray()) {
      List<JsonNode> elements = new ArrayList<>();
      node.forEach(elements::add);
      write(Scalar.JSON, elements, depth);
    } else if (node.isNumber()) {
      number(node.numberValue());
    } else if (node.isNull()) {
      out.append('-');
    } else {
      text(node.isBoolean() ? 'b' : 's', node.asText());
    }
  }

  /// An optional field that a later schema adds is null in the old keys, and so does not count.
  private void fields(Map<String, Shaped> fields, int depth) {
    if (isPrimaryKey && depth == 1) {
      StringBuilder kinds = new StringBuilder();
      fields.values().forEach(each -> kinds.append(column(each, depth + 1)));
      columns = new KeyColumns(List.copyOf(fields.keySet()), kinds.toString());
    } else {
      Map<String, Shaped> sorted = new TreeMap<>(fields);
      sorted.values().removeIf(each -> each.value() == null);
      named(sorted, depth);
    }
  }

  /// Writes a column of a primary key, and returns its kind. A date or timestamp is written in
  /// microseconds if that is exact, because its unit changes with its precision.
  private char column(Shaped column, int depth) {
    Shape type = column.shape().decoded();
    boolean isTime =
        type == Scalar.DATE || type == Scalar.LOCAL_TIMESTAMP || type == Scalar.TIMESTAMP;
    String time = isTime ? exactTime(column) : null;
    if (time == null) {
      write(column.shape(), column.value(), depth);
    } else {
      text('t', time);
    }
    return type == Scalar.TIMESTAMP ? 'z' : isTime ? 't' : 'v';
  }

  private static @Nullable String exactTime(Shaped time) {
    try {
      // The budget of a key rounds nanoseconds.
      return switch (time.shape().decode(time.value(), new ValueBudget(0))) {
        case Integer days ->
            Long.toString(Math.multiplyExact(days.longValue(), TimeUnit.DAYS.toMicros(1)));
        case Long micros -> micros.toString();
        case null, default -> null;
      };
    } catch (Misfit misfit) {
      return misfit.isRoundedTime() ? String.valueOf(misfit.original().value()) : null;
    } catch (InvalidValue | ArithmeticException _) {
      return null;
    }
  }

  private void named(Map<String, Shaped> sorted, int depth) {
    out.append('{');
    sorted.forEach(
        (name, each) -> {
          text('s', name);
          write(each.shape(), each.value(), depth + 1);
        });
    out.append('}');
  }

  private void number(Number number) {
    String digits = number.toString();
    if (!(number instanceof Long || number instanceof Integer)
        && (number instanceof BigDecimal || Double.isFinite(number.doubleValue()))) {
      BigDecimal exact = new BigDecimal(digits).stripTrailingZeros();
      digits =
          Math.abs((long) exact.scale()) <= PLAIN_SCALE_MAX
              ? exact.toPlainString()
              : exact.toString();
    }
    text(isPrimaryKey ? 's' : 'n', digits);
  }

  private void text(char type, CharSequence text) {
    out.append(type).append(text.length()).append(':').append(budget.counted(text.toString()));
  }
}
