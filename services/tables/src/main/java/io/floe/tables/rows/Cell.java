package io.floe.tables.rows;

import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.Messages;
import io.floe.schemas.format.Misfit;
import io.floe.schemas.format.Shape;
import io.floe.schemas.format.Shaped;
import io.floe.schemas.format.ValueBudget;
import io.floe.schemas.shape.ShapeJson;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Converts the values of one shape to those of one column.
@FunctionalInterface
interface Cell {
  Cell SAME = (value, _) -> value;

  /// Consumes the value. Errors: [InvalidValue].
  @Nullable Object convert(Object value, Context context);

  /// The state of one record's conversion.
  final class Context {
    final ValueBudget budget;

    /// The parts of the value just converted that no column holds, as a value of [Scalar#JSON].
    private @Nullable Object rest;

    /// Whether a column lacks a value, or has it rounded.
    boolean hasMisfit;

    Context(ValueBudget budget) {
      this.budget = budget;
    }

    @Nullable Object takeRest() {
      Object taken = rest;
      rest = null;
      return taken;
    }

    /// Moves the rest, if any, into a map that is made on demand.
    private @Nullable Map<Object, Object> moveRest(Object key, @Nullable Map<Object, Object> map) {
      Object taken = rest;
      if (taken == null) {
        return map;
      }
      rest = null;
      Map<Object, Object> target = map == null ? new LinkedHashMap<>() : map;
      target.put(key, taken);
      return target;
    }
  }

  /// A [Misfit] leaves its original to `_json`, and null or its nearest value to the column.
  static Cell decoding(Shape shape, Cell next) {
    if (!(shape instanceof Shape.Encoded encoded)) {
      return next;
    }
    return (value, context) -> {
      Object decoded;
      try {
        decoded = encoded.decode(value, context.budget);
      } catch (Misfit misfit) {
        Object nearest = misfit.nearest();
        Object stored = nearest == null ? null : next.convert(nearest, context);
        context.rest = misfit.original();
        context.hasMisfit |= !misfit.isRoundedTime();
        return stored;
      }
      return decoded == null ? null : next.convert(decoded, context);
    };
  }

  static Cell text(Shape shape) {
    return (value, context) -> ShapeJson.print(shape, value, context.budget);
  }

  /// Leaves the whole value to `_json`.
  static Cell withoutColumn(Shape shape) {
    return (value, context) -> {
      context.rest = new Shaped(shape, value);
      return null;
    };
  }

  static Cell list(Cell element) {
    return element.equals(SAME)
        ? SAME
        : (value, context) -> {
          @Nullable Object[] elements = ((List<?>) value).toArray();
          Object[] rests = null;
          for (int i = 0; i < elements.length; i++) {
            Object each = elements[i];
            elements[i] = each == null ? null : element.convert(each, context);
            Object rest = context.takeRest();
            if (rest != null) {
              rests = rests == null ? new Object[elements.length] : rests;
              rests[i] = rest;
            }
          }
          context.rest = rests == null ? null : Arrays.asList(rests);
          return Arrays.asList(elements);
        };
  }

  @SuppressWarnings("unchecked")
  static Cell map(Cell values) {
    return values.equals(SAME)
        ? SAME
        : (value, context) -> {
          Map<Object, Object> rests = null;
          for (Map.Entry<Object, @Nullable Object> entry :
              ((Map<Object, @Nullable Object>) value).entrySet()) {
            Object each = entry.getValue();
            entry.setValue(each == null ? null : values.convert(each, context));
            rests = context.moveRest(entry.getKey(), rests);
          }
          context.rest = rests;
          return value;
        };
  }

  /// Converts a struct's fields in place.
  ///
  /// @param cells for the first fields; the others have no column
  /// @param indexes for each column, the index of its field, or -1
  @SuppressWarnings({"unchecked", "ReferenceEquality"})
  static Cell struct(List<Shape.Field> fields, Cell[] cells, int[] indexes) {
    int count = fields.size();
    return (value, context) -> {
      @Nullable Object[] values = (Object[]) value;
      Map<Object, Object> rests =
          values.length > count ? (Map<Object, Object>) values[count] : null;
      for (int i = 0; i < count; i++) {
        Object each = values[i];
        Cell cell = i < cells.length ? cells[i] : withoutColumn(fields.get(i).shape());
        if (each != null && cell != SAME) {
          String name = fields.get(i).name();
          try {
            values[i] = cell.convert(each, context);
          } catch (InvalidValue e) {
            throw new InvalidValue("field " + Messages.brief(name) + ": " + e.reason());
          }
          rests = context.moveRest(name, rests);
        }
      }
      context.rest = rests;
      return new Struct(values, indexes);
    };
  }
}
