package io.floe.schemas.format;

import java.time.DateTimeException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The type of a value, independent of its format. Every value can be null.
///
/// Shapes form a graph: all uses of a named type share one [Struct], which can contain itself. Code
/// that expands the graph to a tree must bound its work.
///
/// Thread-safety: none.
public sealed interface Shape {
  enum Scalar implements Shape {
    BOOLEAN,
    INT,
    LONG,
    FLOAT,
    DOUBLE,
    /// A `String` without unpaired surrogates.
    STRING,
    /// A `ByteBuffer` that wraps a whole array.
    BYTES,
    /// An `Integer` of days since 1970.
    DATE,

    /// A `Long` of microseconds since 1970, in an unknown time zone.
    LOCAL_TIMESTAMP,
    /// A `Long` of microseconds since 1970 in UTC.
    TIMESTAMP,
    /// Any JSON: a `JsonNode`, a [Shaped], or a `List` or `Map` of these.
    JSON,
    /// The schema allows only null. A value that disregards this is like one of [#JSON].
    NULL
  }

  /// A `BigDecimal` with this scale and at most this precision.
  record Decimal(int precision, int scale) implements Shape {}

  /// A `List`.
  record ListOf(Shape element) implements Shape {}

  /// A `Map` whose keys are scalars or decimals, and never null.
  record MapOf(Shape key, Shape value) implements Shape {}

  record Field(String name, Shape shape, Declaration declaration) {
    public Field(String name, Shape shape) {
      this(name, shape, Declaration.NONE);
    }
  }

  /// What relates a field to the other versions of its schema.
  ///
  /// @param owner the full name of its Avro record or Protobuf message; otherwise empty
  /// @param number its Protobuf field number; otherwise 0
  /// @param aliases its former names
  /// @param impliesValue whether it is required, or has a default other than null
  record Declaration(String owner, int number, List<String> aliases, boolean impliesValue) {
    public static final Declaration NONE = new Declaration("", 0, List.of(), false);
  }

  /// An `Object[]` with an element for each field. If it has one more, that is null or a `Map` of
  /// the JSON properties that the schema does not declare, or of a Protobuf message's extensions.
  final class Struct implements Shape {
    private final Supplier<List<Field>> source;
    private @Nullable List<Field> fields;

    /// @param source is called on first use, and must not fail
    public Struct(Supplier<List<Field>> source) {
      this.source = source;
    }

    public List<Field> fields() {
      if (fields == null) {
        fields = source.get();
      }
      return fields;
    }
  }

  /// A value that has yet to be decoded, so that a part which nobody reads cannot fail.
  ///
  /// @param decoded is not itself encoded
  record Encoded(Shape decoded, Decoder decoder) implements Shape {
    @Override
    public @Nullable Object decode(@Nullable Object value, ValueBudget budget) {
      return value == null ? null : decoder.decode(value, budget);
    }
  }

  /// A primitive value that release 0.4.0 stored with another type. A table that has a column of
  /// that type continues it, and so does JSON text.
  record Retyped(Shape current, Shape former) implements Shape {
    @Override
    public Shape decoded() {
      return current.decoded();
    }

    @Override
    public @Nullable Object decode(@Nullable Object value, ValueBudget budget) {
      return current.decode(value, budget);
    }
  }

  @FunctionalInterface
  interface Decoder {
    /// Errors: [InvalidValue], which is a [Misfit] if the value can be kept in another shape.
    @Nullable Object decode(Object value, ValueBudget budget);
  }

  /// The shape of what [#decode] returns.
  default Shape decoded() {
    return this;
  }

  /// Decodes the outermost level of a value. Errors: those of [Decoder#decode].
  default @Nullable Object decode(@Nullable Object value, ValueBudget budget) {
    return value;
  }

  /// The shape whose values are decoded like these, and then converted to values of `target`. A
  /// value that the conversion refuses is a [Misfit].
  default Shape as(Shape target, Function<Object, @Nullable Object> conversion) {
    return new Encoded(
        target.decoded(),
        (value, budget) -> {
          Object decoded = decode(value, budget);
          if (decoded == null) {
            return null;
          }
          Object converted;
          try {
            converted = conversion.apply(decoded);
          } catch (Misfit misfit) {
            if (misfit.isRoundedTime()) {
              if (budget.isCoarse()) {
                return misfit.nearest();
              }
              throw misfit;
            }
            throw new Misfit(misfit.reason(), new Shaped(this, value), misfit.nearest());
          } catch (InvalidValue e) {
            throw new Misfit(e.reason(), new Shaped(this, value));
          } catch (ArithmeticException | DateTimeException _) {
            throw new Misfit(
                Messages.brief(decoded instanceof Object[] parts ? Arrays.toString(parts) : decoded)
                    + " is invalid or out of range for its type",
                new Shaped(this, value));
          }
          return target.decode(converted, budget);
        });
  }
}
