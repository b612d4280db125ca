package io.floe.schemas.avro;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.Messages;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.EncoderFactory;

/// Writes JSON as an Avro value: the reverse of [AvroDecoder]. A union's value may always be plain
/// or wrapped, a missing field gets its default, and a time may be a number.
final class AvroEncoder {
  private static final Set<String> NON_FINITE = Set.of("NaN", "Infinity", "-Infinity");

  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final BinaryEncoder out = EncoderFactory.get().directBinaryEncoder(bytes, null);

  private AvroEncoder() {}

  static byte[] encode(Schema schema, JsonNode value) throws IOException {
    return encode(schema, value, "");
  }

  private static byte[] encode(Schema schema, JsonNode value, String path) throws IOException {
    AvroEncoder encoder = new AvroEncoder();
    encoder.write(schema, value, path);
    return encoder.bytes.toByteArray();
  }

  private void write(Schema schema, JsonNode value, String path) throws IOException {
    switch (schema.getType()) {
      case NULL -> require(value.isNull(), "null", value, path);
      case BOOLEAN -> {
        require(value.isBoolean(), "true or false", value, path);
        out.writeBoolean(value.booleanValue());
      }
      case INT, LONG -> out.writeLong(whole(schema, value, path));
      case FLOAT -> out.writeFloat((float) real(schema, value, path));
      case DOUBLE -> out.writeDouble(real(schema, value, path));
      case STRING -> {
        require(value.isTextual(), "a string", value, path);
        string(value.textValue(), path);
      }
      case BYTES -> out.writeBytes(binary(schema, value, path));
      case FIXED -> {
        byte[] fixed = binary(schema, value, path);
        require(
            fixed.length == schema.getFixedSize(), schema.getFixedSize() + " bytes", value, path);
        out.writeFixed(fixed);
      }
      case ENUM -> {
        if (!value.isTextual() || !schema.hasEnumSymbol(value.textValue())) {
          throw unexpected("one of " + Messages.brief(schema.getEnumSymbols()), value, path);
        }
        out.writeEnum(schema.getEnumOrdinal(value.textValue()));
      }
      case UNION -> union(schema, value, path);
      case RECORD -> record(schema, value, path);
      case ARRAY -> {
        require(value.isArray(), "an array", value, path);
        out.setItemCount(value.size());
        for (int i = 0; i < value.size(); i++) {
          write(schema.getElementType(), value.get(i), path + "[" + i + "]");
        }
        out.writeArrayEnd();
      }
      case MAP -> {
        require(value.isObject(), "an object", value, path);
        out.setItemCount(value.size());
        for (Map.Entry<String, JsonNode> entry : value.properties()) {
          string(entry.getKey(), path);
          write(schema.getValueType(), entry.getValue(), within(path, entry.getKey()));
        }
        out.writeMapEnd();
      }
    }
  }

  private void string(String text, String path) throws IOException {
    if (text.codePoints().anyMatch(c -> Character.getType(c) == Character.SURROGATE)) {
      throw invalid(path, "it has an unpaired surrogate, which is not valid Unicode");
    }
    out.writeString(text);
  }

  private void record(Schema schema, JsonNode value, String path) throws IOException {
    require(value.isObject(), "an object", value, path);
    for (Map.Entry<String, JsonNode> entry : value.properties()) {
      if (schema.getField(entry.getKey()) == null) {
        throw invalid(
            within(path, entry.getKey()), "record " + schema.getName() + " has no such field");
      }
    }
    for (Schema.Field field : schema.getFields()) {
      if (value.has(field.name())) {
        write(field.schema(), value.get(field.name()), within(path, field.name()));
      } else if (field.hasDefaultValue()) {
        writeDefault(field, within(path, field.name()));
      } else {
        throw invalid(within(path, field.name()), "it is missing, and has no default");
      }
    }
  }

  private void writeDefault(Schema.Field field, String path) throws IOException {
    try {
      new GenericDatumWriter<>(field.schema()).write(GenericData.get().getDefaultValue(field), out);
    } catch (RuntimeException e) {
      throw invalid(path, "it is missing, and its default is invalid: " + Messages.of(e));
    }
  }

  /// Prefers the reading that [AvroDecoder] would have written.
  private void union(Schema union, JsonNode value, String path) throws IOException {
    Integer named =
        value.isObject() && value.size() == 1
            ? union.getIndexNamed(value.fieldNames().next())
            : null;
    if (named != null && AvroDecoder.isWrapped(union)) {
      branch(union, named, value.elements().next(), path);
      return;
    }
    List<InvalidValue> failures = new ArrayList<>();
    for (int index = 0; index < union.getTypes().size(); index++) {
      if (value.isNull() == (union.getTypes().get(index).getType() == Schema.Type.NULL)) {
        try {
          branch(union, index, value, path);
          return;
        } catch (InvalidValue failure) {
          failures.add(failure);
        }
      }
    }
    if (named != null) {
      branch(union, named, value.elements().next(), path);
    } else if (failures.size() == 1) {
      throw failures.getFirst();
    } else {
      throw unexpected(
          "one of " + Messages.brief(union.getTypes().stream().map(Schema::getFullName).toList()),
          value,
          path);
    }
  }

  private void branch(Schema union, int index, JsonNode value, String path) throws IOException {
    byte[] encoded = encode(union.getTypes().get(index), value, path);
    out.writeIndex(index);
    out.writeFixed(encoded);
  }

  private static long whole(Schema schema, JsonNode value, String path) {
    AvroTimes times = value.isTextual() ? AvroTimes.of(schema) : null;
    long number;
    if (times == null) {
      require(
          value.isIntegralNumber() && value.canConvertToLong(),
          "a whole number (" + schema.getName() + ")",
          value,
          path);
      number = value.longValue();
    } else {
      try {
        number = times.parse(value.textValue());
      } catch (InvalidValue e) {
        throw invalid(path, e.reason());
      }
    }
    require(
        schema.getType() == Schema.Type.LONG || number == (int) number,
        "a number of 32 bits",
        value,
        path);
    return number;
  }

  private static double real(Schema schema, JsonNode value, String path) {
    if (NON_FINITE.contains(value.asText())) {
      return Double.parseDouble(value.asText());
    }
    double number = value.doubleValue();
    boolean fits =
        schema.getType() == Schema.Type.DOUBLE
            ? Double.isFinite(number)
            : Float.isFinite((float) number);
    require(value.isNumber() && fits, "a number (" + schema.getName() + ")", value, path);
    return number;
  }

  private static byte[] binary(Schema schema, JsonNode value, String path) {
    if (schema.getLogicalType() instanceof LogicalTypes.Decimal decimal) {
      return decimal(schema, decimal, value, path);
    }
    require(value.isTextual(), "a base64 string", value, path);
    try {
      return Base64.getDecoder().decode(value.textValue());
    } catch (IllegalArgumentException _) {
      throw unexpected("a base64 string", value, path);
    }
  }

  private static byte[] decimal(
      Schema schema, LogicalTypes.Decimal type, JsonNode value, String path) {
    String expected =
        "a number of %d digits, %d of them after the point"
            .formatted(type.getPrecision(), type.getScale());
    require(
        value.isNumber() && value.decimalValue().stripTrailingZeros().scale() <= type.getScale(),
        expected,
        value,
        path);
    BigDecimal number = value.decimalValue().setScale(type.getScale());
    require(number.precision() <= type.getPrecision(), expected, value, path);
    byte[] unscaled = number.unscaledValue().toByteArray();
    if (schema.getType() == Schema.Type.BYTES) {
      return unscaled;
    }
    byte[] fixed = new byte[schema.getFixedSize()];
    Arrays.fill(fixed, (byte) (number.signum() < 0 ? -1 : 0));
    System.arraycopy(unscaled, 0, fixed, fixed.length - unscaled.length, unscaled.length);
    return fixed;
  }

  private static String within(String path, String name) {
    return path.isEmpty() ? name : path + "." + name;
  }

  private static void require(boolean isRight, String expected, JsonNode value, String path) {
    if (!isRight) {
      throw unexpected(expected, value, path);
    }
  }

  private static InvalidValue unexpected(String expected, JsonNode value, String path) {
    return invalid(path, "expected " + expected + ", not " + Messages.brief(value));
  }

  private static InvalidValue invalid(String path, String problem) {
    return new InvalidValue(path.isEmpty() ? problem : "field " + path + ": " + problem);
  }
}
