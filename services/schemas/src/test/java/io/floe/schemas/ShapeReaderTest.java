package io.floe.schemas;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.floe.schemas.format.Shape;
import io.floe.schemas.format.ShapeReader;
import io.floe.schemas.format.Shaped;
import io.floe.schemas.format.ValueBudget;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericFixed;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.io.Encoder;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.util.RandomData;
import org.junit.jupiter.api.Test;

/// Compares typed values with those of the formats' own libraries.
final class ShapeReaderTest {
  private static final int VALUES = Boolean.getBoolean("floe.test.full") ? 20_000 : 300;

  private final long seed = Long.getLong("floe.seed", 1);
  private final Random random = new Random(seed);

  @Test
  void readsWhatAvroWrites() throws IOException {
    ParsedSchema parsed =
        Examples.avro(
            """
        {'name':'a','type':{'type':'array','items':['int','long','null','float','double','boolean','bytes']}},
        {'name':'m','type':{'type':'map','values':['string','null']}},
        {'name':'e','type':{'type':'enum','name':'E','symbols':['A','B','C']}},
        {'name':'u','type':[{'type':'fixed','name':'F','size':3},{'type':'record','name':'S','fields':[{'name':'x','type':['long']}]}]}
        """);
    Schema schema = new Schema.Parser().parse(parsed.resolved());
    ShapeReader reader = parsed.shapeReader();
    EncoderFactory encoders = new EncoderFactory().configureBlockSize(64);
    for (Object value : new RandomData(schema, VALUES, seed)) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      Encoder out =
          random.nextBoolean()
              ? encoders.binaryEncoder(bytes, null)
              : encoders.blockingBinaryEncoder(bytes, null);
      new GenericDatumWriter<>(schema).write(value, out);
      out.flush();
      assertThat(read(reader, bytes.toByteArray()))
          .as("-Dfloe.seed=" + seed)
          .isEqualTo(ofAvro(schema, value));
    }
  }

  /// Concatenated messages merge, which repeats fields, map keys and the members of a oneof.
  @Test
  void readsWhatProtobufReads() throws Exception {
    StringBuilder fields = new StringBuilder();
    int number = 90;
    for (String type :
        "bool int32 sint32 sfixed32 uint32 fixed32 int64 sint64 sfixed64 uint64 fixed64 float double string bytes E"
            .split(" ", -1)) {
      for (String label : List.of("", "optional", "repeated")) {
        number--;
        fields.append("%s %s f%s = %s;".formatted(label, type, number, number));
      }
    }
    ParsedSchema parsed =
        Examples.proto(
            "message M { M m = 1; oneof o { M a = 2; int32 b = 3; } map<bool, M> p = 4; repeated int32 u = 5 [packed = false];"
                + fields
                + "} enum E { A = 0; B = 1; }");
    Descriptor type =
        FileDescriptor.buildFrom(
                FileDescriptorProto.parseFrom(Base64.getDecoder().decode(parsed.serialized())),
                new FileDescriptor[0])
            .getMessageTypes()
            .getFirst();
    ShapeReader reader = parsed.shapeReader();
    for (int i = 0; i < VALUES; i++) {
      ByteString bytes = message(type, 2).toByteString().concat(message(type, 2).toByteString());
      assertThat(read(reader, ByteString.copyFrom(new byte[1]).concat(bytes).toByteArray()))
          .as("-Dfloe.seed=" + seed)
          .isEqualTo(ofMessage(DynamicMessage.parseFrom(type, bytes)));
    }
  }

  private Message message(Descriptor type, int depth) {
    Message.Builder message = DynamicMessage.newBuilder(type);
    for (FieldDescriptor field : type.getFields()) {
      while (depth > 0 && random.nextInt(3) == 0) {
        Object value =
            switch (field.getJavaType()) {
              case BOOLEAN -> random.nextBoolean();
              case INT -> random.nextInt() >> random.nextInt(32);
              case LONG -> random.nextLong() >> random.nextInt(64);
              case FLOAT -> Float.intBitsToFloat(random.nextInt());
              case DOUBLE -> Double.longBitsToDouble(random.nextLong());
              case STRING -> "é" + random.nextInt();
              case BYTE_STRING -> ByteString.copyFromUtf8("b" + random.nextInt());
              case ENUM -> field.getEnumType().findValueByNumber(random.nextInt(2));
              case MESSAGE -> message(field.getMessageType(), depth - 1);
            };
        message =
            field.isRepeated()
                ? message.addRepeatedField(field, value)
                : message.setField(field, value);
      }
    }
    return message.build();
  }

  private static Object read(ShapeReader reader, byte[] payload) {
    ValueBudget budget = new ValueBudget(payload.length);
    Shaped shaped = reader.read(payload, budget);
    return plain(shaped.shape(), shaped.value(), budget);
  }

  /// Structs become maps without their null fields.
  private static Object plain(Shape shape, Object encoded, ValueBudget budget) {
    Object value = shape.decode(encoded, budget);
    Map<Object, Object> map = new HashMap<>();
    switch (value) {
      case Object[] values -> {
        for (int i = 0; i < values.length; i++) {
          Shape.Field field = ((Shape.Struct) shape.decoded()).fields().get(i);
          if (values[i] != null) {
            map.put(field.name(), plain(field.shape(), values[i], budget));
          }
        }
      }
      case Map<?, ?> entries ->
          entries.forEach(
              (key, each) -> map.put(key, plain(((Shape.MapOf) shape).value(), each, budget)));
      case List<?> list -> {
        return list.stream()
            .map(each -> plain(((Shape.ListOf) shape).element(), each, budget))
            .toList();
      }
      case null, default -> {
        return value;
      }
    }
    return map;
  }

  private static Object ofAvro(Schema schema, Object value) {
    return switch (schema.getType()) {
      case RECORD ->
          schema.getFields().stream()
              .collect(
                  Collectors.toMap(
                      Schema.Field::name,
                      field -> ofAvro(field.schema(), ((GenericRecord) value).get(field.pos()))));
      case ARRAY ->
          ((List<?>) value).stream().map(each -> ofAvro(schema.getElementType(), each)).toList();
      case MAP -> {
        Map<String, Object> map = new HashMap<>();
        ((Map<?, ?>) value)
            .forEach((key, each) -> map.put(key.toString(), ofAvro(schema.getValueType(), each)));
        yield map;
      }
      case UNION -> {
        Schema branch = schema.getTypes().get(GenericData.get().resolveUnion(schema, value));
        boolean isStruct =
            value != null && schema.getTypes().size() > (schema.isNullable() ? 2 : 1);
        yield isStruct ? Map.of(branch.getName(), ofAvro(branch, value)) : ofAvro(branch, value);
      }
      case STRING, ENUM -> value.toString();
      case FIXED -> ByteBuffer.wrap(((GenericFixed) value).bytes());
      default -> value;
    };
  }

  private static Map<String, Object> ofMessage(Message message) {
    Map<String, Object> fields = new HashMap<>();
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      if (field.isMapField()) {
        Map<Object, Object> map = new HashMap<>();
        for (Object each : (List<?>) message.getField(field)) {
          Map<String, Object> entry = ofMessage((Message) each);
          map.put(entry.get("key"), entry.get("value"));
        }
        fields.put(field.getName(), map);
      } else if (!field.hasPresence() || message.hasField(field)) {
        fields.put(field.getName(), ofField(field, message.getField(field)));
      }
    }
    return fields;
  }

  private static Object ofField(FieldDescriptor field, Object value) {
    if (value instanceof List<?> list) {
      return list.stream().map(each -> ofField(field, each)).toList();
    }
    return switch (field.getType()) {
      case UINT32, FIXED32 -> Integer.toUnsignedLong((int) value);
      case UINT64, FIXED64 -> new BigDecimal(Long.toUnsignedString((long) value));
      case BYTES -> ((ByteString) value).asReadOnlyByteBuffer();
      case ENUM -> ((EnumValueDescriptor) value).getName();
      case MESSAGE -> ofMessage((Message) value);
      default -> value;
    };
  }
}
