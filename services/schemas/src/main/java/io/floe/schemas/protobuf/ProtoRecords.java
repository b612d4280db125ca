package io.floe.schemas.protobuf;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UninitializedMessageException;
import com.google.protobuf.util.JsonFormat;
import io.floe.schemas.format.BoundedText;
import io.floe.schemas.format.FormatLimits;
import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.JsonText;
import io.floe.schemas.format.Messages;
import io.floe.schemas.format.SchemaBody;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Converts the records of one schema from and to Protobuf's JSON, with the fields' own names.
///
/// A record begins with the path to its message: a count, and an index for each level of nesting,
/// all as zigzag varints. A count of 0 means the first message.
final class ProtoRecords {
  private final FileDescriptor file;
  private final JsonFormat.TypeRegistry types;

  ProtoRecords(FileDescriptor file) {
    this.file = file;
    this.types = JsonFormat.TypeRegistry.newBuilder().add(file.getMessageTypes()).build();
  }

  void decode(byte[] payload, JsonGenerator out) throws IOException {
    BoundedText json = new BoundedText(FormatLimits.decodedCharsMax(payload.length));
    try {
      CodedInputStream in = CodedInputStream.newInstance(payload);
      Descriptor type = readMessageIndexes(in);
      ByteString body = ByteString.copyFrom(payload).substring(in.getTotalBytesRead());
      new ProtoScan(types).check(type, body);
      JsonFormat.printer()
          .usingTypeRegistry(types)
          .preservingProtoFieldNames()
          .alwaysPrintFieldsWithNoPresence()
          .omittingInsignificantWhitespace()
          .appendTo(DynamicMessage.parseFrom(type, body), json);
    } catch (IOException | RuntimeException e) {
      throw new InvalidValue(Messages.of(e));
    }
    // Protobuf's printer escapes characters such as '<', which a search would then miss.
    JsonText.copy(json.toString(), out);
  }

  /// A message of the schema or of its imports, by its full name.
  @Nullable Descriptor named(String name) {
    return types.find(name);
  }

  /// The extensions that the schema and its imports declare.
  List<FieldDescriptor> extensions() {
    List<FieldDescriptor> all = new ArrayList<>();
    for (FileDescriptor each : ProtoImports.closure(file)) {
      all.addAll(each.getExtensions());
      ProtoImports.messages(each).forEach(message -> all.addAll(message.getExtensions()));
    }
    return all;
  }

  Descriptor readMessageIndexes(CodedInputStream in) throws IOException {
    int count = in.readSInt32();
    if (count < 0 || count > FormatLimits.PROTOBUF_DEPTH_MAX) {
      throw new InvalidValue("it claims " + count + " message indexes");
    }
    Descriptor type = pick(file.getMessageTypes(), count == 0 ? 0 : in.readSInt32());
    for (int level = 1; level < count; level++) {
      type = pick(type.getNestedTypes(), in.readSInt32());
    }
    return type;
  }

  /// Serializers differ in whether they count the entries of maps, which no record can be.
  private static Descriptor pick(List<Descriptor> all, int index) {
    boolean isEntry = index >= 0 && index < all.size() && all.get(index).getOptions().getMapEntry();
    List<Descriptor> counted =
        isEntry ? all.stream().filter(each -> !each.getOptions().getMapEntry()).toList() : all;
    if (index < 0 || index >= counted.size()) {
      throw new InvalidValue("the schema has no message with index " + index);
    }
    return counted.get(index);
  }

  SchemaBody.Encoder encoder(@Nullable String name) {
    Descriptor type = find(name);
    JsonFormat.Parser parser = JsonFormat.parser().usingTypeRegistry(types);
    return value -> {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      CodedOutputStream out = CodedOutputStream.newInstance(bytes);
      writeMessageIndexes(type, out);
      try {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        parser.merge(value.toString(), message);
        message.build().writeTo(out);
      } catch (InvalidProtocolBufferException | UninitializedMessageException e) {
        throw new InvalidValue(faultyField(parser, type, value) + Messages.of(e));
      }
      out.flush();
      return bytes.toByteArray();
    };
  }

  /// The parser names a wrong value, but not its field.
  private static String faultyField(JsonFormat.Parser parser, Descriptor type, JsonNode value) {
    for (Map.Entry<String, JsonNode> field : value.properties()) {
      try {
        JsonNode alone =
            JsonNodeFactory.instance.objectNode().set(field.getKey(), field.getValue());
        parser.merge(alone.toString(), DynamicMessage.newBuilder(type));
      } catch (InvalidProtocolBufferException _) {
        return "field " + Messages.brief(field.getKey()) + ": ";
      }
    }
    return "";
  }

  Descriptor find(@Nullable String name) {
    List<Descriptor> all =
        ProtoImports.messages(file).stream()
            .filter(each -> !each.getOptions().getMapEntry())
            .toList();
    return all.stream()
        .filter(
            each ->
                name == null
                    || each.getFullName().equals(name)
                    || each.getFullName().equals(file.getPackage() + "." + name))
        .findFirst()
        .orElseThrow(
            () ->
                new InvalidValue(
                    all.isEmpty()
                        ? "the schema has no message"
                        : "the schema's messages are "
                            + all.stream().map(Descriptor::getFullName).toList()));
  }

  private static void writeMessageIndexes(Descriptor type, CodedOutputStream out)
      throws IOException {
    List<Integer> indexes = new ArrayList<>();
    for (Descriptor level = type; level != null; level = level.getContainingType()) {
      indexes.addFirst(level.getIndex());
    }
    if (indexes.equals(List.of(0))) {
      indexes.clear();
    }
    out.writeSInt32NoTag(indexes.size());
    for (int index : indexes) {
      out.writeSInt32NoTag(index);
    }
  }
}
