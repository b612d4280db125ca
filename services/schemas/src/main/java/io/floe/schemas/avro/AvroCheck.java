package io.floe.schemas.avro;

import com.google.protobuf.UnsafeByteOperations;
import io.floe.schemas.format.FieldPath;
import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.PayloadCheck;
import io.floe.schemas.format.Progress;
import java.nio.charset.StandardCharsets;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;

/// Walks over an Avro value without building it.
///
/// Source: Avro specification, "Binary Encoding".
public final class AvroCheck implements PayloadCheck {
  private final Schema root;
  private final FieldPath path = new FieldPath();

  public AvroCheck(AvroBody body) {
    this.root = body.schema();
  }

  @Override
  public void check(byte[] payload, Progress progress) {
    if (BareBytes.isBare(root, payload)) {
      return;
    }
    path.clear();
    Walk walk = new Walk(payload, progress);
    try {
      walk.value(root);
    } catch (InvalidValue e) {
      throw path.broken(e.reason());
    }
    if (walk.at < payload.length) {
      throw new InvalidValue((payload.length - walk.at) + " of its bytes are left over");
    }
  }

  private final class Walk {
    private final byte[] bytes;
    private final Progress progress;
    private int at;

    Walk(byte[] bytes, Progress progress) {
      this.bytes = bytes;
      this.progress = progress;
    }

    void value(Schema schema) {
      progress.step();
      switch (schema.getType()) {
        case NULL -> {}
        case BOOLEAN -> choice(bytes[take(1)], 2, "boolean");
        case INT -> varint(Integer.SIZE);
        case LONG -> varint(Long.SIZE);
        case FLOAT -> take(Float.BYTES);
        case DOUBLE -> take(Double.BYTES);
        case FIXED -> take(schema.getFixedSize());
        case STRING -> text();
        case BYTES -> {
          long length = varint(Long.SIZE);
          take(length);
          if (length == 0 && schema.getLogicalType() instanceof LogicalTypes.Decimal) {
            throw new InvalidValue("a decimal has 0 bytes");
          }
        }
        case ENUM -> choice(varint(Integer.SIZE), schema.getEnumSymbols().size(), "enum symbol");
        case UNION -> {
          int branch = choice(varint(Integer.SIZE), schema.getTypes().size(), "union branch");
          value(schema.getTypes().get(branch));
        }
        case RECORD -> {
          for (Schema.Field field : schema.getFields()) {
            path.enter(field.name());
            value(field.schema());
            path.leave();
          }
        }
        case ARRAY, MAP -> blocks(schema);
      }
    }

    private void blocks(Schema schema) {
      long index = 0;
      for (long count = varint(Long.SIZE); count != 0; count = varint(Long.SIZE)) {
        // A negative count is followed by the block's size, by which readers skip it.
        long size = count < 0 ? varint(Long.SIZE) : 0;
        int start = at;
        for (long left = count; left != 0; left -= Long.signum(count)) {
          element(schema, index++);
        }
        if (count < 0 && size != at - start) {
          throw new InvalidValue("a block claims " + size + " bytes, but has " + (at - start));
        }
      }
    }

    private void element(Schema schema, long index) {
      if (schema.getType() == Schema.Type.MAP) {
        int start = text();
        path.enter(new String(bytes, start, at - start, StandardCharsets.UTF_8));
        value(schema.getValueType());
      } else {
        path.enter(index);
        value(schema.getElementType());
      }
      path.leave();
    }

    /// Returns where the text begins.
    private int text() {
      int start = take(varint(Long.SIZE));
      // The JDK validates UTF-8 only by decoding it.
      if (!UnsafeByteOperations.unsafeWrap(bytes, start, at - start).isValidUtf8()) {
        throw new InvalidValue("its text is not UTF-8");
      }
      return start;
    }

    /// Returns where the bytes begin.
    private int take(long length) {
      if (length < 0) {
        throw new InvalidValue("its length is " + length);
      }
      if (length > bytes.length - at) {
        throw new InvalidValue("the value ends before this field does");
      }
      at += (int) length;
      return at - (int) length;
    }

    private long varint(int bits) {
      long encoded = 0;
      for (int shift = 0; ; shift += 7) {
        int next = bytes[take(1)] & 0xFF;
        if (bits - shift < 7 && next >> (bits - shift) != 0) {
          throw new InvalidValue("a number has more than " + bits + " bits");
        }
        encoded |= (next & 0x7FL) << shift;
        if (next < 0x80) {
          return (encoded >>> 1) ^ -(encoded & 1);
        }
      }
    }
  }

  private static int choice(long index, int count, String what) {
    if (index < 0 || index >= count) {
      throw new InvalidValue(index + " is no " + what + " of the schema");
    }
    return (int) index;
  }
}
