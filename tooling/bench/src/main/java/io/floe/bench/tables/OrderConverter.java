package io.floe.bench.tables;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors;
import com.google.protobuf.DynamicMessage;
import java.io.IOException;
import java.util.Map;
import org.apache.avro.Schema.Parser;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.util.Utf8;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.storage.Converter;

/// Decodes orders in the Connect worker, in the format that ends their topic's name.
///
/// Confluent's converters are not on Maven Central. This one only decodes a generic record and
/// copies it into a `Struct`. It looks up and translates no schema, which favours the sink.
public final class OrderConverter implements Converter {
  private final GenericDatumReader<GenericRecord> avro =
      new GenericDatumReader<>(new Parser().parse(OrderFormat.AVRO.schema(OrderFormat.ALL_FIELDS)));
  private final Descriptors.Descriptor protobuf;
  private final Schema schema;

  public OrderConverter() throws Descriptors.DescriptorValidationException {
    SchemaBuilder struct = SchemaBuilder.struct();
    FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder().setSyntax("proto3");
    var message = file.addMessageTypeBuilder().setName("Order");
    for (OrderFormat.Field field : OrderFormat.FIELDS) {
      struct.field(
          field.name(),
          switch (field.kind()) {
            case LONG -> Schema.INT64_SCHEMA;
            case DOUBLE -> Schema.FLOAT64_SCHEMA;
            case STRING -> Schema.STRING_SCHEMA;
          });
      message
          .addFieldBuilder()
          .setName(field.name())
          .setNumber(message.getFieldCount())
          .setType(
              switch (field.kind()) {
                case LONG -> FieldDescriptorProto.Type.TYPE_INT64;
                case DOUBLE -> FieldDescriptorProto.Type.TYPE_DOUBLE;
                case STRING -> FieldDescriptorProto.Type.TYPE_STRING;
              });
    }
    schema = struct.build();
    protobuf =
        Descriptors.FileDescriptor.buildFrom(file.build(), new Descriptors.FileDescriptor[0])
            .getMessageTypes()
            .getFirst();
  }

  @Override
  public SchemaAndValue toConnectData(String topic, byte[] value) {
    try {
      return new SchemaAndValue(
          schema, topic.endsWith(OrderFormat.AVRO.name()) ? fromAvro(value) : fromProtobuf(value));
    } catch (IOException e) {
      throw new DataException(e);
    }
  }

  private Struct fromAvro(byte[] bytes) throws IOException {
    int start = OrderFormat.AVRO.frameBytes;
    GenericRecord order =
        avro.read(
            null, DecoderFactory.get().binaryDecoder(bytes, start, bytes.length - start, null));
    Struct struct = new Struct(schema);
    for (Field field : schema.fields()) {
      Object value = order.get(field.index());
      struct.put(field, value instanceof Utf8 text ? text.toString() : value);
    }
    return struct;
  }

  private Struct fromProtobuf(byte[] bytes) throws IOException {
    int start = OrderFormat.PROTOBUF.frameBytes;
    DynamicMessage order =
        DynamicMessage.parseFrom(
            protobuf, CodedInputStream.newInstance(bytes, start, bytes.length - start));
    Struct struct = new Struct(schema);
    for (Field field : schema.fields()) {
      struct.put(field, order.getField(protobuf.getField(field.index())));
    }
    return struct;
  }

  @Override
  public byte[] fromConnectData(String topic, Schema schema, Object value) {
    throw new DataException("this converter is only for sinks");
  }

  @Override
  public void configure(Map<String, ?> configs, boolean isKey) {}
}
