package io.floe.schemas;

import static io.floe.schemas.Examples.decode;
import static io.floe.schemas.Examples.parse;
import static io.floe.schemas.Examples.quoted;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.floe.model.schema.SchemaFormat;
import io.floe.schemas.format.JsonText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.util.RandomData;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// For each generated pair that is judged compatible, the format's own library writes values with
/// one schema and reads them with the other.
final class CompatibleValuesTest {
  private static final int PAIRS = Boolean.getBoolean("floe.test.full") ? 20_000 : 600;
  private static final int VALUES = 10;

  private final long seed = Long.getLong("floe.seed", 1);
  private final Random random = new Random(seed);
  private final List<JsonNode> documents =
      IntStream.range(0, 300)
          .mapToObj(i -> JsonText.parseValue(quoted(Generated.jsonValue(random, i % 3))))
          .toList();

  @ParameterizedTest
  @EnumSource
  void theReaderReadsWhatTheWriterWrites(SchemaFormat format) {
    int compatible = 0;
    int incompatible = 0;
    for (int i = 0; i < PAIRS; i++) {
      List<String> texts = Generated.pair(format, random);
      ParsedSchema reader = parse(format, texts.getFirst());
      ParsedSchema writer = parse(format, texts.getLast());
      boolean isCompatible = Examples.problems(reader, writer).isEmpty();
      if (format == SchemaFormat.AVRO) {
        assertThat(isCompatible)
            .as("Avro's own verdict on %s", texts)
            .isEqualTo(avroAccepts(reader, writer));
      }
      if (!isCompatible) {
        incompatible++;
      } else if (!reader.fingerprint().equals(writer.fingerprint())) {
        compatible++;
        try {
          switch (format) {
            case AVRO -> readAvro(reader, writer);
            case PROTOBUF -> readProtobuf(reader, writer);
            case JSON -> readJson(reader, writer);
          }
        } catch (Exception | AssertionError e) {
          throw new AssertionError(
              "-Dfloe.seed=" + seed + ": reader and writer " + texts + ": " + e.getMessage(), e);
        }
      }
    }
    assertThat(List.of(compatible, incompatible)).allMatch(count -> count > PAIRS / 20);
  }

  private static boolean avroAccepts(ParsedSchema reader, ParsedSchema writer) {
    return SchemaCompatibility.checkReaderWriterCompatibility(
            new Schema.Parser().parse(reader.resolved()),
            new Schema.Parser().parse(writer.resolved()))
        .getResult()
        .getIncompatibilities()
        .isEmpty();
  }

  private void readAvro(ParsedSchema reader, ParsedSchema writer) throws IOException {
    Schema written = new Schema.Parser().parse(writer.resolved());
    var reading = new GenericDatumReader<>(written, new Schema.Parser().parse(reader.resolved()));
    for (Object value : new RandomData(written, VALUES, random.nextLong())) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      new GenericDatumWriter<>(written)
          .write(value, EncoderFactory.get().directBinaryEncoder(bytes, null));
      // Avro 1.12.2 expects room for an array's items at the size of the reader's type.
      byte[] padded = Arrays.copyOf(bytes.toByteArray(), 8 * bytes.size());
      assertThat(reading.read(null, DecoderFactory.get().binaryDecoder(padded, null))).isNotNull();
      assertThat(decode(writer, HexFormat.of().formatHex(bytes.toByteArray()))).startsWith("{");
    }
  }

  private void readProtobuf(ParsedSchema reader, ParsedSchema writer) throws Exception {
    Descriptor reading = firstMessage(reader);
    for (int i = 0; i < VALUES; i++) {
      DynamicMessage written = message(firstMessage(writer));
      DynamicMessage read = DynamicMessage.parseFrom(reading, written.toByteString());
      for (FieldDescriptor field : written.getAllFields().keySet()) {
        FieldDescriptor known = reading.findFieldByNumber(field.getNumber());
        // An enum keeps a number that it does not know among the unknown fields.
        if (known != null && known.getType() != FieldDescriptor.Type.ENUM) {
          assertThat(read.getAllFields()).containsKey(known);
        }
      }
    }
  }

  private static Descriptor firstMessage(ParsedSchema schema) throws Exception {
    FileDescriptorProto proto =
        FileDescriptorProto.parseFrom(Base64.getDecoder().decode(schema.serialized()));
    return FileDescriptor.buildFrom(proto, new FileDescriptor[0]).getMessageTypes().getFirst();
  }

  private DynamicMessage message(Descriptor type) {
    DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
    for (FieldDescriptor field : type.getFields()) {
      if (field.isRequired() || random.nextBoolean()) {
        message.setField(
            field, field.isRepeated() ? List.of(value(field), value(field)) : value(field));
      }
    }
    return message.build();
  }

  private Object value(FieldDescriptor field) {
    return switch (field.getJavaType()) {
      case INT -> random.nextInt();
      case LONG -> random.nextLong();
      case FLOAT -> random.nextFloat();
      case DOUBLE -> random.nextDouble();
      case BOOLEAN -> random.nextBoolean();
      case STRING -> "ö";
      case BYTE_STRING -> ByteString.copyFrom(new byte[] {-1});
      case ENUM -> field.getEnumType().getValues().getLast();
      case MESSAGE -> message(field.getMessageType());
    };
  }

  /// The validator would apply `uniqueItems` to the values of an object too.
  private static String forValidator(ParsedSchema schema) {
    return schema
        .resolved()
        .replace(
            quoted("'uniqueItems':true"),
            quoted("'if':{'type':'array'},'then':{'uniqueItems':true}"));
  }

  private void readJson(ParsedSchema reader, ParsedSchema writer) {
    SchemaRegistry validators = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_7);
    var reading = validators.getSchema(forValidator(reader));
    var writing = validators.getSchema(forValidator(writer));
    for (JsonNode document : documents) {
      if (writing.validate(document).isEmpty()) {
        assertThat(reading.validate(document)).as("%s", document).isEmpty();
      }
    }
  }
}
