package io.floe.schemas.protobuf;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import com.google.protobuf.util.JsonFormat;
import io.floe.schemas.format.FormatLimits;
import io.floe.schemas.format.InvalidValue;
import java.io.IOException;

/// Checks a record before it is parsed. Parsing would hide fields that the schema lacks, and takes
/// a hundred bytes of memory for an empty message of two.
final class ProtoScan {
  private static final String ANY = "google.protobuf.Any";

  /// A parsed message has a slot for each oneof of its type, of which this many take as much memory
  /// as one value.
  private static final int ONEOFS_PER_VALUE = 32;

  private final JsonFormat.TypeRegistry types;
  private long values;

  ProtoScan(JsonFormat.TypeRegistry types) {
    this.types = types;
  }

  /// Errors: [InvalidValue].
  void check(Descriptor type, ByteString message) throws IOException {
    scan(type, message, 1);
  }

  private void scan(Descriptor type, ByteString message, int depth) throws IOException {
    if (depth > FormatLimits.DEPTH_MAX) {
      throw new InvalidValue("it is nested more than " + FormatLimits.DEPTH_MAX + " deep");
    }
    count(type.toProto().getOneofDeclCount() / ONEOFS_PER_VALUE);
    CodedInputStream in = message.newCodedInput();
    in.enableAliasing(true);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      int wireType = WireFormat.getTagWireType(tag);
      count(1);
      if (field == null) {
        throw new InvalidValue(
            "message " + type.getFullName() + " has no field " + WireFormat.getTagFieldNumber(tag));
      } else if (field.isPackable() && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        count(in.readBytes().size() / bytesPerValue(field));
      } else if (wireType != field.getLiteType().getWireType()) {
        throw new InvalidValue("field " + field.getFullName() + " has the wrong wire type");
      } else if (field.getType() == FieldDescriptor.Type.MESSAGE) {
        scan(field.getMessageType(), in.readBytes(), depth + 1);
      } else if (field.getType() == FieldDescriptor.Type.ENUM) {
        requireKnown(field, in.readEnum());
      } else {
        in.skipField(tag);
      }
    }
    if (type.getFullName().equals(ANY)) {
      Any any = Any.parseFrom(message);
      Descriptor packed =
          types.find(any.getTypeUrl().substring(any.getTypeUrl().lastIndexOf('/') + 1));
      if (packed != null) {
        // Each level of Any copies what it holds.
        count(any.getValue().size() / 100);
        scan(packed, any.getValue(), depth + 1);
      }
    }
  }

  private static int bytesPerValue(FieldDescriptor field) {
    return switch (field.getLiteType().getWireType()) {
      case WireFormat.WIRETYPE_FIXED64 -> Long.BYTES;
      case WireFormat.WIRETYPE_FIXED32 -> Integer.BYTES;
      default -> 1;
    };
  }

  private static void requireKnown(FieldDescriptor field, int number) {
    if (field.legacyEnumFieldTreatedAsClosed()
        && field.getEnumType().findValueByNumber(number) == null) {
      throw new InvalidValue(
          "field " + field.getFullName() + " has the unknown enum value " + number);
    }
  }

  private void count(long more) {
    values += more;
    if (values > FormatLimits.ELEMENTS_MAX) {
      throw new InvalidValue("it has more than " + FormatLimits.ELEMENTS_MAX + " values");
    }
  }
}
