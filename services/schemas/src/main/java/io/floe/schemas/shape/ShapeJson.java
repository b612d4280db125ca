package io.floe.schemas.shape;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import io.floe.schemas.format.BoundedText;
import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.JsonText;
import io.floe.schemas.format.Messages;
import io.floe.schemas.format.Misfit;
import io.floe.schemas.format.Shape;
import io.floe.schemas.format.Shape.Scalar;
import io.floe.schemas.format.Shaped;
import io.floe.schemas.format.ValueBudget;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Prints a typed value as JSON. Bytes are base64, times are ISO 8601, and null fields are left
/// out. Objects and arrays that came as JSON keep their content, and so does a [Misfit].
public final class ShapeJson {
  private final JsonGenerator out;
  private final ValueBudget budget;

  private ShapeJson(JsonGenerator out, ValueBudget budget) {
    this.out = out;
    this.budget = budget;
  }

  /// Errors: [InvalidValue].
  public static String print(Shape shape, Object value, ValueBudget budget) {
    BoundedText text = new BoundedText(budget.charsLeft());
    try (JsonGenerator out = JsonText.generator(text)) {
      new ShapeJson(out, budget).write(shape, value, 1);
    } catch (IOException e) {
      throw new InvalidValue(Messages.of(e));
    }
    return budget.counted(escapeSurrogates(text.toString()));
  }

  private void write(Shape shape, @Nullable Object value, int depth) throws IOException {
    ValueBudget.requireDepth(depth);
    if (value == null) {
      out.writeNull();
      return;
    }
    switch (shape) {
      case Shape.Encoded _ when value instanceof JsonNode node && node.isContainerNode() ->
          out.writeTree(node);
      case Shape.Encoded _ -> encoded(shape, value, depth);
      case Shape.Retyped retyped -> write(retyped.former(), value, depth);
      case Shape.Decimal _ -> out.writeNumber((BigDecimal) value);
      case Scalar scalar -> scalar(scalar, value, depth);
      case Shape.ListOf list -> {
        out.writeStartArray();
        for (Object element : (List<?>) value) {
          write(list.element(), element, depth + 1);
        }
        out.writeEndArray();
      }
      case Shape.MapOf map -> {
        out.writeStartObject();
        entries(map.value(), (Map<?, ?>) value, depth);
        out.writeEndObject();
      }
      case Shape.Struct struct -> {
        out.writeStartObject();
        Object[] values = (Object[]) value;
        int position = 0;
        for (Shape.Field field : struct.fields()) {
          Object each = values[position++];
          if (each != null) {
            out.writeFieldName(field.name());
            write(field.shape(), each, depth + 1);
          }
        }
        if (values.length > position && values[position] instanceof Map<?, ?> others) {
          entries(Scalar.JSON, others, depth);
        }
        out.writeEndObject();
      }
    }
  }

  private void encoded(Shape shape, Object value, int depth) throws IOException {
    Object decoded;
    try {
      decoded = shape.decode(value, budget);
    } catch (Misfit misfit) {
      write(misfit.original().shape(), misfit.original().value(), depth);
      return;
    }
    write(shape.decoded(), decoded, depth);
  }

  private void entries(Shape values, Map<?, ?> map, int depth) throws IOException {
    for (Map.Entry<?, ?> entry : map.entrySet()) {
      out.writeFieldName(String.valueOf(entry.getKey()));
      write(values, entry.getValue(), depth + 1);
    }
  }

  private void scalar(Scalar type, Object value, int depth) throws IOException {
    switch (type) {
      case BOOLEAN -> out.writeBoolean((boolean) value);
      case INT, LONG -> out.writeNumber(((Number) value).longValue());
      case FLOAT -> out.writeNumber((float) value);
      case DOUBLE -> out.writeNumber((double) value);
      case STRING -> out.writeString((String) value);
      case BYTES -> out.writeObject(value);
      case DATE -> out.writeString(LocalDate.ofEpochDay((int) value).toString());
      case LOCAL_TIMESTAMP, TIMESTAMP ->
          out.writeString(timestamp(type, Instant.EPOCH.plus((long) value, ChronoUnit.MICROS)));
      case JSON, NULL -> {
        switch (value) {
          case Shaped shaped -> write(shaped.shape(), shaped.value(), depth);
          case List<?> _ -> write(new Shape.ListOf(type), value, depth);
          case Map<?, ?> _ -> write(new Shape.MapOf(Scalar.STRING, type), value, depth);
          default -> out.writeTree((JsonNode) value);
        }
      }
    }
  }

  static String timestamp(Scalar type, Instant time) {
    return type == Scalar.TIMESTAMP
        ? DateTimeFormatter.ISO_INSTANT.format(time)
        : DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(time.atOffset(ZoneOffset.UTC));
  }

  /// UTF-8 cannot hold an unpaired surrogate, but JSON's escape can.
  private static String escapeSurrogates(String json) {
    StringBuilder escaped = new StringBuilder();
    int from = 0;
    for (int at = unpairedSurrogate(json, 0); at >= 0; at = unpairedSurrogate(json, from)) {
      escaped.append(json, from, at).append("\\u").append(Integer.toHexString(json.charAt(at)));
      from = at + 1;
    }
    return from == 0 ? json : escaped.append(json, from, json.length()).toString();
  }

  /// The index of the next one, or -1.
  static int unpairedSurrogate(String text, int from) {
    int at = from;
    while (at < text.length()) {
      int point = text.codePointAt(at);
      if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
        return at;
      }
      at += Character.charCount(point);
    }
    return -1;
  }
}
