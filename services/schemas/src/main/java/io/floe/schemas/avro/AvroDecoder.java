package io.floe.schemas.avro;

import com.fasterxml.jackson.core.JsonGenerator;
import io.floe.schemas.format.FormatLimits;
import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.JsonText;
import io.floe.schemas.format.Messages;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;

/// Writes an Avro value as JSON while it reads it. Avro's own reader would first allocate whatever
/// length the bytes claim.
///
/// A union's value stands alone, unless the union has several branches besides null. Then it is
/// wrapped as in Avro's JSON encoding. Bytes are base64.
final class AvroDecoder {
  /// Printing a decimal takes more than linear time.
  private static final int DECIMAL_BYTES_MAX = 400;

  private final ByteArrayInputStream bytes;
  private final BinaryDecoder in;
  private final JsonGenerator out;

  private AvroDecoder(byte[] payload, JsonGenerator out) {
    this.bytes = new ByteArrayInputStream(payload);
    this.in = DecoderFactory.get().directBinaryDecoder(bytes, null);
    this.out = out;
  }

  static void decode(Schema schema, byte[] payload, JsonGenerator out) throws IOException {
    if (BareBytes.isBare(schema, payload)) {
      out.writeBinary(payload);
      return;
    }
    AvroDecoder decoder = new AvroDecoder(payload, out);
    try {
      decoder.read(schema, 1);
    } catch (EOFException _) {
      throw new InvalidValue("it ends before its last field");
    } catch (IOException | AvroRuntimeException | UnsupportedOperationException e) {
      throw new InvalidValue(Messages.of(e));
    }
    if (decoder.bytes.available() > 0) {
      throw new InvalidValue(decoder.bytes.available() + " of its bytes are left over");
    }
  }

  static boolean isWrapped(Schema union) {
    return union.getTypes().size() > (union.isNullable() ? 2 : 1);
  }

  private void read(Schema schema, int depth) throws IOException {
    if (depth > FormatLimits.DEPTH_MAX) {
      throw new InvalidValue("it is nested more than " + FormatLimits.DEPTH_MAX + " deep");
    }
    switch (schema.getType()) {
      case NULL -> out.writeNull();
      case BOOLEAN -> out.writeBoolean(pick(List.of(false, true), take(1)[0], "boolean"));
      case INT -> number(schema, in.readInt());
      case LONG -> number(schema, in.readLong());
      case FLOAT -> out.writeNumber(in.readFloat());
      case DOUBLE -> out.writeNumber(in.readDouble());
      case STRING -> out.writeString(JsonText.utf8(take(in.readLong())));
      case BYTES -> binary(schema, take(in.readLong()));
      case FIXED -> binary(schema, take(schema.getFixedSize()));
      case ENUM -> out.writeString(pick(schema.getEnumSymbols(), in.readEnum(), "enum symbol"));
      case UNION -> union(schema, depth);
      case RECORD -> {
        out.writeStartObject();
        for (Schema.Field field : schema.getFields()) {
          out.writeFieldName(field.name());
          read(field.schema(), depth + 1);
        }
        out.writeEndObject();
      }
      case ARRAY -> {
        out.writeStartArray();
        for (long left = in.readArrayStart();
            left > 0;
            left = left > 1 ? left - 1 : in.arrayNext()) {
          read(schema.getElementType(), depth + 1);
        }
        out.writeEndArray();
      }
      case MAP -> {
        out.writeStartObject();
        for (long left = in.readMapStart(); left > 0; left = left > 1 ? left - 1 : in.mapNext()) {
          out.writeFieldName(JsonText.utf8(take(in.readLong())));
          read(schema.getValueType(), depth + 1);
        }
        out.writeEndObject();
      }
    }
  }

  private void union(Schema union, int depth) throws IOException {
    Schema branch = pick(union.getTypes(), in.readIndex(), "union branch");
    if (branch.getType() == Schema.Type.NULL || !isWrapped(union)) {
      read(branch, depth + 1);
      return;
    }
    out.writeStartObject();
    out.writeFieldName(branch.getFullName());
    read(branch, depth + 1);
    out.writeEndObject();
  }

  private void number(Schema schema, long value) throws IOException {
    AvroTimes times = AvroTimes.of(schema);
    String text = times == null ? null : times.format(value);
    if (text == null) {
      out.writeNumber(value);
    } else {
      out.writeString(text);
    }
  }

  private void binary(Schema schema, byte[] value) throws IOException {
    if (!(schema.getLogicalType() instanceof LogicalTypes.Decimal decimal)) {
      out.writeBinary(value);
    } else if (value.length == 0 || value.length > DECIMAL_BYTES_MAX) {
      throw new InvalidValue("a decimal has " + value.length + " bytes");
    } else {
      out.writeNumber(new BigDecimal(new BigInteger(value), decimal.getScale()));
    }
  }

  private byte[] take(long length) throws IOException {
    if (length < 0 || length > bytes.available()) {
      throw new EOFException();
    }
    return bytes.readNBytes((int) length);
  }

  private static <T> T pick(List<T> choices, int index, String what) {
    if (index < 0 || index >= choices.size()) {
      throw new InvalidValue(index + " is no " + what + " of the schema");
    }
    return choices.get(index);
  }
}
