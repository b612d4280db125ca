package io.floe.schemas.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.StructProto;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WrappersProto;
import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.Messages;
import io.floe.schemas.format.Misfit;
import io.floe.schemas.format.Shape;
import io.floe.schemas.format.Shape.Scalar;
import io.floe.schemas.format.ShapeReader;
import io.floe.schemas.format.Shaped;
import io.floe.schemas.format.ValueBudget;
import io.floe.schemas.shape.Conversions;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Derives the shapes of a schema's messages, whose values [ProtoValues] decodes.
final class ProtoShapes implements ShapeReader {
  private static final Shape UINT64 = new Shape.Decimal(20, 0);

  private static final Shape UNCHECKED_TEXT =
      new Shape.Encoded(
          Scalar.STRING,
          (value, _) -> {
            if (value instanceof ByteBuffer) {
              throw new Misfit("its text is not UTF-8", new Shaped(Scalar.BYTES, value));
            }
            return value;
          });

  /// The numbers of the option `confluent.field_meta` and of its map `params`.
  private static final int FIELD_META = 1088;

  private static final int PARAMS = 2;

  private final ProtoRecords records;
  private final Map<Descriptor, Shape> messages = new HashMap<>();

  /// The shapes within an extension or an `Any`. Validation does not look there, so a malformed
  /// message is a [Misfit], not a bad record. Null if this instance derives those shapes.
  private final @Nullable ProtoShapes opaque;

  private @Nullable Map<Extension, FieldDescriptor> declared;
  private final Map<FieldDescriptor, Shape> extensions = new HashMap<>();

  private record Extension(Descriptor extended, int number) {}

  ProtoShapes(ProtoRecords records) {
    this(records, new ProtoShapes(records, null));
  }

  private ProtoShapes(ProtoRecords records, @Nullable ProtoShapes opaque) {
    this.records = records;
    this.opaque = opaque;
  }

  @Override
  public Shaped read(byte[] payload, ValueBudget budget) {
    try {
      CodedInputStream in = CodedInputStream.newInstance(payload);
      Shape shape = message(records.readMessageIndexes(in));
      int from = in.getTotalBytesRead();
      return new Shaped(
          shape, UnsafeByteOperations.unsafeWrap(payload, from, payload.length - from));
    } catch (IOException e) {
      throw new InvalidValue(Messages.of(e));
    }
  }

  private Shape field(FieldDescriptor field) {
    if (ProtoValues.isMap(field)) {
      List<FieldDescriptor> pair = field.getMessageType().getFields();
      return new Shape.MapOf(single(pair.getFirst()), single(pair.getLast()));
    }
    return field.isRepeated() ? new Shape.ListOf(single(field)) : single(field);
  }

  private Shape single(FieldDescriptor field) {
    return switch (field.getType()) {
      case BOOL -> Scalar.BOOLEAN;
      case INT32, SINT32, SFIXED32 -> Scalar.INT;
      case UINT32, FIXED32, INT64, SINT64, SFIXED64 -> Scalar.LONG;
      case UINT64, FIXED64 -> UINT64;
      case FLOAT -> Scalar.FLOAT;
      case DOUBLE -> Scalar.DOUBLE;
      case STRING -> field.needsUtf8Check() ? Scalar.STRING : UNCHECKED_TEXT;
      case ENUM -> Scalar.STRING;
      case BYTES -> Scalar.BYTES;
      case MESSAGE, GROUP ->
          signature(field.getMessageType()).equals("confluent.type.Decimal(BYTES,UINT32,INT32)")
              ? decimal(field)
              : message(field.getMessageType());
    };
  }

  private Shape message(Descriptor type) {
    Shape shape = messages.get(type);
    if (shape == null) {
      Shape struct =
          new Shape.Struct(
              () ->
                  type.getFields().stream()
                      .map(
                          each ->
                              new Shape.Field(
                                  each.getName(),
                                  field(each),
                                  new Shape.Declaration(
                                      type.getFullName(), each.getNumber(), List.of(), false)))
                      .toList());
      shape = wellKnown(type, new Shape.Encoded(struct, decoder(type)));
      messages.put(type, shape);
    }
    return shape;
  }

  private Shape.Decoder decoder(Descriptor type) {
    ProtoValues fields = new ProtoValues(type);
    int count = type.getFields().size();
    Shape.Decoder decoder =
        !type.isExtendable()
            ? fields
            : (message, budget) -> {
              @Nullable Object[] values = fields.decode(message, budget);
              if (values.length > count && values[count] instanceof Map<?, ?> byNumber) {
                values[count] = opaque().extensions(type, byNumber);
              }
              return values;
            };
    return opaque == null ? orBytes(decoder) : decoder;
  }

  private ProtoShapes opaque() {
    return opaque == null ? this : opaque;
  }

  private static Shape.Decoder orBytes(Shape.Decoder decoder) {
    return (message, budget) -> {
      try {
        return decoder.decode(message, budget);
      } catch (InvalidValue e) {
        budget.requireNotExceeded();
        throw new Misfit(e.reason(), bytes((ByteString) message));
      }
    };
  }

  private static Shaped bytes(ByteString bytes) {
    return new Shaped(Scalar.BYTES, ByteBuffer.wrap(bytes.toByteArray()));
  }

  /// A declared extension is named as in Protobuf's JSON. Any other keeps its number and bytes.
  private Map<String, Shaped> extensions(Descriptor type, Map<?, ?> byNumber) {
    if (declared == null) {
      declared =
          records.extensions().stream()
              .collect(
                  Collectors.toMap(
                      each -> new Extension(each.getContainingType(), each.getNumber()),
                      each -> each,
                      (first, _) -> first));
    }
    Map<String, Shaped> named = new LinkedHashMap<>();
    for (Map.Entry<?, ?> entry : byNumber.entrySet()) {
      ByteString bytes = (ByteString) entry.getValue();
      FieldDescriptor field = declared.get(new Extension(type, (Integer) entry.getKey()));
      if (field == null) {
        named.put(entry.getKey().toString(), bytes(bytes));
      } else {
        named.put(
            "[" + field.getFullName() + "]",
            new Shaped(extensions.computeIfAbsent(field, this::extension), bytes));
      }
    }
    return named;
  }

  private Shape extension(FieldDescriptor field) {
    ProtoValues values = new ProtoValues(field);
    Shape shape = field(field);
    return new Shape.Encoded(
        Scalar.JSON,
        orBytes((bytes, budget) -> new Shaped(shape, values.decode(bytes, budget)[0])));
  }

  private Shape wellKnown(Descriptor type, Shape struct) {
    if (type.getFile().equals(WrappersProto.getDescriptor())) {
      return convert(struct, single(type.getFields().getFirst()), parts -> parts[0]);
    }
    if (type.getFile().equals(StructProto.getDescriptor())) {
      return new Shape.Encoded(
          Scalar.JSON, (value, budget) -> dynamic(type, struct, value, budget));
    }
    String signature = signature(type);
    if (("." + signature).endsWith(".VariableScaleDecimal(INT32,BYTES)")) {
      // Connect's converter drops the package of a nested type.
      return Conversions.named("io.debezium.data.VariableScaleDecimal", struct);
    }
    return switch (signature) {
      case "google.protobuf.Any(STRING,BYTES)" -> any(struct);
      case "google.protobuf.Timestamp(INT64,INT32)" ->
          convert(
              struct,
              Scalar.TIMESTAMP,
              parts -> Conversions.micros((long) parts[0], (int) parts[1]));
      case "google.type.Date(INT32,INT32,INT32)" -> convert(struct, Scalar.DATE, ProtoShapes::date);
      case "google.type.TimeOfDay(INT32,INT32,INT32,INT32)" ->
          convert(
              struct,
              Scalar.STRING,
              parts ->
                  Conversions.timeOfNanos(
                      LocalTime.of((int) parts[0], (int) parts[1], (int) parts[2], (int) parts[3])
                          .toNanoOfDay()));
      default -> struct;
    };
  }

  /// Any part may be 0 for "none", which `LocalDate` refuses except as a year.
  private static int date(Object[] parts) {
    if ((int) parts[0] == 0) {
      throw new InvalidValue("the date has no year");
    }
    return Conversions.date(
        LocalDate.of((int) parts[0], (int) parts[1], (int) parts[2]).toEpochDay());
  }

  /// The name and the field types, since a schema can define another type with a well-known name.
  private static String signature(Descriptor type) {
    return type.getFields().stream()
        .limit(5)
        .map(each -> each.isRepeated() || each.hasPresence() ? "?" : each.getType().name())
        .collect(Collectors.joining(",", type.getFullName() + "(", ")"));
  }

  private static Shape convert(Shape struct, Shape target, Function<Object[], Object> conversion) {
    return struct.as(target, parts -> conversion.apply((Object[]) parts));
  }

  /// `Struct`, `ListValue` and `Value` stand for the one field that they have set.
  private static @Nullable Shaped dynamic(
      Descriptor type, Shape struct, Object value, ValueBudget budget) {
    Object[] parts = (Object[]) Objects.requireNonNull(struct.decode(value, budget));
    for (int i = 0; i < parts.length; i++) {
      if (parts[i] != null && type.getFields().get(i).getType() != FieldDescriptor.Type.ENUM) {
        return new Shaped(((Shape.Struct) struct.decoded()).fields().get(i).shape(), parts[i]);
      }
    }
    return null;
  }

  /// The packed message's fields beside `@type`, or its bytes if the schema cannot decode them.
  private Shape any(Shape struct) {
    return new Shape.Encoded(
        Scalar.JSON,
        (value, budget) -> {
          Object[] parts = (Object[]) Objects.requireNonNull(struct.decode(value, budget));
          String url = (String) parts[0];
          ByteBuffer bytes = (ByteBuffer) parts[1];
          // Each level of Any copies what it holds.
          budget.countValues(bytes.remaining() / 64);
          Map<String, Shaped> json = new LinkedHashMap<>();
          json.put("@type", new Shaped(Scalar.STRING, url));
          Descriptor type = records.named(url.substring(url.lastIndexOf('/') + 1));
          Shaped packed =
              type == null
                  ? new Shaped(Scalar.BYTES, bytes)
                  : new Shaped(opaque().message(type), UnsafeByteOperations.unsafeWrap(bytes));
          try {
            if (packed.shape().decoded() instanceof Shape.Struct inner
                && packed.shape().decode(packed.value(), budget) instanceof Object[] values) {
              putFields(inner.fields(), values, json);
            } else {
              json.put("value", packed);
            }
          } catch (Misfit misfit) {
            json.put("value", misfit.original());
          }
          return json;
        });
  }

  private static void putFields(
      List<Shape.Field> fields, Object[] values, Map<String, Shaped> json) {
    for (int i = 0; i < fields.size(); i++) {
      if (values[i] != null) {
        json.put(fields.get(i).name(), new Shaped(fields.get(i).shape(), values[i]));
      }
    }
    if (values.length > fields.size() && values[fields.size()] instanceof Map<?, ?> extensions) {
      extensions.forEach((name, value) -> json.put((String) name, (Shaped) value));
    }
  }

  private Shape decimal(FieldDescriptor field) {
    return convert(
        message(field.getMessageType()),
        Conversions.decimal(
            parameter(field, "precision", Conversions.PRECISION_MAX),
            parameter(field, "scale", -1)),
        parts ->
            parts[0] instanceof ByteBuffer bytes && bytes.hasRemaining()
                ? Conversions.unscaled(bytes, (int) parts[2])
                : BigDecimal.ZERO);
  }

  /// -1 if the parameter is not a number.
  private static int parameter(FieldDescriptor field, String name, int absent) {
    try {
      for (ByteString meta : parts(field.getOptions().toByteString(), FIELD_META)) {
        for (ByteString entry : parts(meta, PARAMS)) {
          if (parts(entry, 1).contains(ByteString.copyFromUtf8(name))) {
            return Integer.parseInt(ByteString.copyFrom(parts(entry, 2)).toStringUtf8());
          }
        }
      }
      return absent;
    } catch (IOException | NumberFormatException _) {
      return -1;
    }
  }

  private static List<ByteString> parts(ByteString message, int number) throws IOException {
    return UnknownFieldSet.parseFrom(message).getField(number).getLengthDelimitedList();
  }
}
