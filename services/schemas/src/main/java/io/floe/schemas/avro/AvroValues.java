package io.floe.schemas.avro;

import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.ValueBudget;
import io.floe.schemas.shape.Conversions;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/// Reads an Avro value in the form that [AvroShapes] describes. Unlike Avro's own reader, it
/// allocates nothing for a length that the bytes only claim.
final class AvroValues {
  private final byte[] payload;
  private final ByteBuffer in;
  private final ValueBudget budget;

  private AvroValues(byte[] payload, ValueBudget budget) {
    this.payload = payload;
    this.in = ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN);
    this.budget = budget;
  }

  static @Nullable Object read(Schema schema, byte[] payload, ValueBudget budget) {
    AvroValues reader = new AvroValues(payload, budget);
    try {
      Object value =
          BareBytes.isBare(schema, payload)
              ? reader.bytes(payload.length)
              : reader.value(schema, 1);
      if (reader.in.hasRemaining()) {
        throw new InvalidValue(reader.in.remaining() + " of its bytes are left over");
      }
      return value;
    } catch (BufferUnderflowException _) {
      throw new InvalidValue("it ends before its last field");
    } catch (ArithmeticException _) {
      throw new InvalidValue("a number is too large for its type");
    }
  }

  private @Nullable Object value(Schema schema, int depth) {
    ValueBudget.requireDepth(depth);
    return switch (schema.getType()) {
      case NULL -> null;
      case BOOLEAN -> index(in.get(), 2, "boolean") == 1;
      case INT -> Math.toIntExact(number());
      case LONG -> number();
      case FLOAT -> in.getFloat();
      case DOUBLE -> in.getDouble();
      case STRING -> string();
      case BYTES -> bytes(number());
      case FIXED -> bytes(schema.getFixedSize());
      case ENUM ->
          budget.counted(
              schema
                  .getEnumSymbols()
                  .get(index(number(), schema.getEnumSymbols().size(), "enum symbol")));
      case UNION -> union(schema, depth + 1);
      case RECORD -> record(schema.getFields(), depth + 1);
      case ARRAY -> array(schema.getElementType(), depth + 1);
      case MAP -> map(schema.getValueType(), depth + 1);
    };
  }

  private Object record(List<Schema.Field> fields, int depth) {
    budget.countValues(fields.size());
    @Nullable Object[] values = new Object[fields.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = value(fields.get(i).schema(), depth);
    }
    return values;
  }

  private @Nullable Object union(Schema union, int depth) {
    List<Schema> branches = union.getTypes();
    int index = index(number(), branches.size(), "union branch");
    Object value = value(branches.get(index), depth);
    Integer nullIndex = union.getIndexNamed("null");
    int fields = branches.size() - (nullIndex == null ? 0 : 1);
    if (value == null || fields == 1) {
      return value;
    }
    budget.countValues(fields);
    Object[] values = new Object[fields];
    values[nullIndex != null && nullIndex < index ? index - 1 : index] = value;
    return values;
  }

  private Object array(Schema element, int depth) {
    List<@Nullable Object> elements = new ArrayList<>();
    for (int left = block(); left > 0; left = left > 1 ? left - 1 : block()) {
      elements.add(value(element, depth));
    }
    return elements;
  }

  private Object map(Schema values, int depth) {
    Map<String, @Nullable Object> entries = new LinkedHashMap<>();
    for (int left = block(); left > 0; left = left > 1 ? left - 1 : block()) {
      entries.put(string(), value(values, depth));
    }
    return entries;
  }

  /// A negative count is followed by the block's size in bytes.
  private int block() {
    int count = Math.toIntExact(number());
    if (count < 0) {
      count = Math.negateExact(count);
      var _ = number();
    }
    budget.countValues(count);
    return count;
  }

  private long number() {
    long zigzag = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      byte next = in.get();
      zigzag |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return (zigzag >>> 1) ^ -(zigzag & 1);
      }
    }
    throw new ArithmeticException();
  }

  private String string() {
    int from = skip(number());
    return Conversions.utf8(payload, from, in.position() - from);
  }

  private ByteBuffer bytes(long length) {
    int from = skip(length);
    return ByteBuffer.wrap(Arrays.copyOfRange(payload, from, in.position()));
  }

  /// Returns where the skipped bytes begin.
  private int skip(long length) {
    if (length < 0 || length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    int from = in.position();
    in.position(from + (int) length);
    return from;
  }

  private static int index(long index, int choices, String what) {
    if (index < 0 || index >= choices) {
      throw new InvalidValue(index + " is no " + what + " of the schema");
    }
    return (int) index;
  }
}
