package io.floe.schemas.protobuf;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import io.floe.schemas.format.FieldPath;
import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.PayloadCheck;
import io.floe.schemas.format.Progress;
import java.io.IOException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/// Walks over a Protobuf message without building it. Unlike Protobuf's parser, it refuses fields
/// that the schema lacks: nearly any message would pass as any other.
public final class ProtoCheck implements PayloadCheck {
  private final ProtoRecords records;
  private final FieldPath path = new FieldPath();
  private final Map<Descriptor, BitSet> requiredFields = new HashMap<>();

  public ProtoCheck(ProtobufBody body) {
    this.records = body.records();
  }

  @Override
  public void check(byte[] payload, Progress progress) {
    path.clear();
    CodedInputStream in = CodedInputStream.newInstance(payload);
    try {
      message(records.readMessageIndexes(in), in, progress);
    } catch (InvalidValue e) {
      throw path.broken(e.reason());
    } catch (IOException _) {
      throw path.broken("a tag, length or number is cut off or malformed");
    }
  }

  private void message(Descriptor type, CodedInputStream in, Progress progress) throws IOException {
    BitSet required = requiredFields.computeIfAbsent(type, ProtoCheck::required);
    BitSet missing = required.isEmpty() ? required : (BitSet) required.clone();
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      progress.step();
      int number = WireFormat.getTagFieldNumber(tag);
      FieldDescriptor field = type.findFieldByNumber(number);
      if (field != null) {
        missing.clear(field.getIndex());
        path.enter(field.getName());
        field(field, tag, in, progress);
        path.leave();
      } else if (!type.isExtensionNumber(number) || !in.skipField(tag)) {
        throw new InvalidValue("message " + type.getFullName() + " has no field " + number);
      }
    }
    if (!missing.isEmpty()) {
      path.enter(type.getFields().get(missing.nextSetBit(0)).getName());
      throw new InvalidValue("this required field is missing");
    }
  }

  private void field(FieldDescriptor field, int tag, CodedInputStream in, Progress progress)
      throws IOException {
    int found = WireFormat.getTagWireType(tag);
    int expected = field.getLiteType().getWireType();
    if (field.isPackable() && found == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
      int outer = enterLength(in);
      while (!in.isAtEnd()) {
        scalar(field, tag - found + expected, in);
      }
      in.popLimit(outer);
    } else if (found != expected) {
      throw new InvalidValue(
          "it has wire type " + found + ", but " + field.getType() + " needs " + expected);
    } else if (field.getType() == FieldDescriptor.Type.MESSAGE) {
      int outer = enterLength(in);
      message(field.getMessageType(), in, progress);
      in.popLimit(outer);
    } else {
      scalar(field, tag, in);
    }
  }

  private static int enterLength(CodedInputStream in) throws IOException {
    return in.pushLimit(in.readRawVarint32());
  }

  private static void scalar(FieldDescriptor field, int tag, CodedInputStream in)
      throws IOException {
    if (field.getType() == FieldDescriptor.Type.ENUM && field.legacyEnumFieldTreatedAsClosed()) {
      int number = in.readEnum();
      if (field.getEnumType().findValueByNumber(number) == null) {
        throw new InvalidValue(number + " is no value of enum " + field.getEnumType().getName());
      }
    } else if (!field.needsUtf8Check()) {
      in.skipField(tag);
    } else if (!in.readBytes().isValidUtf8()) {
      throw new InvalidValue("its text is not UTF-8");
    }
  }

  private static BitSet required(Descriptor type) {
    BitSet indexes = new BitSet();
    type.getFields().forEach(field -> indexes.set(field.getIndex(), field.isRequired()));
    return indexes;
  }
}
