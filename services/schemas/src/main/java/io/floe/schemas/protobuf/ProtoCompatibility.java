package io.floe.schemas.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import io.floe.schemas.format.Incompatibility;
import io.floe.schemas.format.Progress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Whether one Protobuf schema reads every message of another.
///
/// Source: "Updating A Message Type" in Protobuf's language guide.
final class ProtoCompatibility {
  private record Pair(Descriptor reader, Descriptor writer) {}

  private final List<Incompatibility> problems = new ArrayList<>();
  private final Set<Pair> seen = new HashSet<>();
  private final Deque<Pair> due = new ArrayDeque<>();

  private ProtoCompatibility() {}

  static List<Incompatibility> problems(
      FileDescriptor reader, FileDescriptor writer, Progress progress) {
    ProtoCompatibility check = new ProtoCompatibility();
    Map<String, Descriptor> known = new HashMap<>();
    for (FileDescriptor file : ProtoImports.closure(reader).reversed()) {
      ProtoImports.messages(file).forEach(message -> known.put(message.getFullName(), message));
    }
    for (Descriptor written : ProtoImports.messages(writer)) {
      Descriptor read = known.get(written.getFullName());
      if (written.getOptions().getMapEntry()) {
        continue;
      }
      if (read == null) {
        check.problems.add(
            new Incompatibility(
                "MESSAGE_REMOVED", "message " + written.getFullName() + ": the reader lacks it"));
      } else {
        check.compareLater(read, written);
      }
    }
    while (!check.due.isEmpty()) {
      progress.step();
      Pair next = check.due.removeFirst();
      check.compare(next.reader(), next.writer());
    }
    return check.problems;
  }

  private void compareLater(Descriptor reader, Descriptor writer) {
    if (seen.add(new Pair(reader, writer))) {
      due.add(new Pair(reader, writer));
    }
  }

  private void compare(Descriptor reader, Descriptor writer) {
    for (FieldDescriptor read : reader.getFields()) {
      FieldDescriptor written = writer.findFieldByNumber(read.getNumber());
      if (written != null) {
        compare(read, written);
      } else if (read.isRequired()) {
        report("REQUIRED_FIELD_ADDED", read, "the reader requires it, but the writer lacks it");
      }
    }
    Map<String, OneofDescriptor> oneofs = new HashMap<>();
    writer.getRealOneofs().forEach(oneof -> oneofs.put(oneof.getName(), oneof));
    for (OneofDescriptor oneof : reader.getRealOneofs()) {
      requireExclusive(oneof, writer);
      OneofDescriptor written = oneofs.get(oneof.getName());
      for (FieldDescriptor field :
          written == null ? List.<FieldDescriptor>of() : written.getFields()) {
        FieldDescriptor read = reader.findFieldByNumber(field.getNumber());
        if (read == null || !oneof.equals(read.getRealContainingOneof())) {
          report(
              "ONEOF_FIELD_REMOVED", field, "the reader's oneof " + oneof.getName() + " lacks it");
        }
      }
    }
  }

  /// A oneof keeps only the last of its fields that a record has.
  private void requireExclusive(OneofDescriptor oneof, Descriptor writer) {
    List<FieldDescriptor> written =
        oneof.getFields().stream()
            .map(field -> writer.findFieldByNumber(field.getNumber()))
            .filter(Objects::nonNull)
            .toList();
    for (FieldDescriptor other : written.subList(Math.min(1, written.size()), written.size())) {
      OneofDescriptor own = other.getRealContainingOneof();
      if (own == null || !own.equals(written.getFirst().getRealContainingOneof())) {
        report(
            "MULTIPLE_FIELDS_MOVED_TO_ONEOF",
            other,
            "the writer can set it together with %s, but the reader has both in oneof %s"
                .formatted(written.getFirst().getName(), oneof.getName()));
      }
    }
  }

  private void compare(FieldDescriptor read, FieldDescriptor written) {
    if (!label(read).equals(label(written))) {
      report(
          read.isRequired()
              ? "REQUIRED_FIELD_ADDED"
              : written.isRequired() ? "REQUIRED_FIELD_REMOVED" : "FIELD_NUMERIC_LABEL_CHANGED",
          read,
          "it is %s for the writer, but %s for the reader".formatted(label(written), label(read)));
    } else if (!encoding(read).equals(encoding(written))
        || (read.getType() == FieldDescriptor.Type.STRING
            && written.getType() == FieldDescriptor.Type.BYTES)) {
      report(
          typeChange(read, written),
          read,
          "the writer's %s cannot be read as %s".formatted(typeName(written), typeName(read)));
    } else if (read.getType() == FieldDescriptor.Type.MESSAGE) {
      compareLater(read.getMessageType(), written.getMessageType());
    } else if (read.isRequired()
        && read.getType() == FieldDescriptor.Type.ENUM
        && !knowsEveryValue(read, written)) {
      report(
          "ENUM_CONST_REMOVED",
          read,
          "the reader requires it, but its enum lacks values of the writer");
    }
  }

  private static String typeChange(FieldDescriptor read, FieldDescriptor written) {
    boolean isMessage = read.getType() == FieldDescriptor.Type.MESSAGE;
    if (isMessage != (written.getType() == FieldDescriptor.Type.MESSAGE)) {
      return "FIELD_KIND_CHANGED";
    }
    return isMessage ? "FIELD_NAMED_TYPE_CHANGED" : "FIELD_SCALAR_KIND_CHANGED";
  }

  private static boolean knowsEveryValue(FieldDescriptor read, FieldDescriptor written) {
    return written.getType() == FieldDescriptor.Type.ENUM
        && written.getEnumType().getValues().stream()
            .allMatch(value -> read.getEnumType().findValueByNumber(value.getNumber()) != null);
  }

  private static String label(FieldDescriptor field) {
    return field.isRepeated() ? "repeated" : field.isRequired() ? "required" : "optional";
  }

  /// Types with the same result read each other's values.
  private static String encoding(FieldDescriptor field) {
    return switch (field.getType()) {
      case INT32, INT64, UINT32, UINT64, BOOL, ENUM -> "varint";
      case SINT32, SINT64 -> "zigzag";
      case FIXED32, SFIXED32 -> "fixed32";
      case FIXED64, SFIXED64 -> "fixed64";
      case STRING, BYTES -> "bytes";
      case FLOAT, DOUBLE, MESSAGE, GROUP ->
          field.isMapField() ? "map" : ProtoPrinter.typeName(field);
    };
  }

  private static String typeName(FieldDescriptor field) {
    return field.isMapField() ? "map" : ProtoPrinter.typeName(field).replaceFirst("^\\.", "");
  }

  private void report(String type, FieldDescriptor field, String problem) {
    problems.add(
        new Incompatibility(
            type,
            "field %s (number %d): %s".formatted(field.getFullName(), field.getNumber(), problem)));
  }
}
