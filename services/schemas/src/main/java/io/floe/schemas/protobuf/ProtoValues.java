package io.floe.schemas.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.WireFormat;
import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.Messages;
import io.floe.schemas.format.Shape;
import io.floe.schemas.format.ValueBudget;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Decodes one level of a message from a `ByteString`. The messages within it stay `ByteString`s.
///
/// If the message has extensions, a last element maps their numbers to their bytes, tags included.
final class ProtoValues implements Shape.Decoder {
  /// What the descriptor would compute again for each value.
  ///
  /// @param index where its value is
  /// @param oneof the index of its oneof, or -1
  /// @param absent its value if the message lacks it
  /// @param entries null unless it is a map
  private record Slot(
      FieldDescriptor field,
      int index,
      FieldDescriptor.Type type,
      int wireType,
      boolean isRepeated,
      boolean isRequired,
      boolean needsUtf8,
      int oneof,
      @Nullable Object absent,
      @Nullable ProtoValues entries) {}

  private final Descriptor type;
  private final int oneofs;

  /// In the order of their numbers.
  private final Slot[] slots;

  private final int[] numbers;

  ProtoValues(Descriptor type) {
    this(type, type.getFields());
  }

  /// Decodes the bytes of one extension, as a message with only that field.
  ProtoValues(FieldDescriptor extension) {
    this(extension.getContainingType(), List.of(extension));
  }

  private ProtoValues(Descriptor type, List<FieldDescriptor> fields) {
    this.type = type;
    this.oneofs = type.getRealOneofs().size();
    this.slots = fields.stream().sorted().map(ProtoValues::slot).toArray(Slot[]::new);
    this.numbers = Arrays.stream(slots).mapToInt(slot -> slot.field().getNumber()).toArray();
  }

  /// A schema can mark any message as an entry. One that is no pair is read as an element of a
  /// list.
  static boolean isMap(FieldDescriptor field) {
    if (!field.isMapField()) {
      return false;
    }
    List<FieldDescriptor> pair = field.getMessageType().getFields();
    return pair.size() == 2
        && pair.getFirst().getNumber() == 1
        && pair.stream().noneMatch(FieldDescriptor::isRepeated)
        && switch (pair.getFirst().getJavaType()) {
          case INT, LONG, BOOLEAN, STRING -> true;
          default -> false;
        };
  }

  private static Slot slot(FieldDescriptor field) {
    OneofDescriptor oneof = field.getRealContainingOneof();
    return new Slot(
        field,
        field.isExtension() ? 0 : field.getIndex(),
        field.getType(),
        field.getLiteType().getWireType(),
        field.isRepeated(),
        field.isRequired(),
        field.needsUtf8Check(),
        oneof == null ? -1 : oneof.getIndex(),
        absent(field),
        isMap(field) ? new ProtoValues(field.getMessageType()) : null);
  }

  private static @Nullable Object absent(FieldDescriptor field) {
    if (field.isRepeated()) {
      return isMap(field) ? Map.of() : List.of();
    }
    if (field.hasPresence() && !MapEntries.isEntry(field.getContainingType())) {
      return null;
    }
    return switch (field.getType()) {
      case UINT32, FIXED32 -> 0L;
      case UINT64, FIXED64 -> BigDecimal.ZERO;
      case STRING -> "";
      case BYTES -> ByteBuffer.allocate(0);
      // A map entry may lack its value, but no empty message has required fields.
      case MESSAGE, GROUP ->
          field.getMessageType().getFields().stream().anyMatch(FieldDescriptor::isRequired)
              ? null
              : ByteString.EMPTY;
      case ENUM -> ((EnumValueDescriptor) field.getDefaultValue()).getName();
      default -> field.getDefaultValue();
    };
  }

  @Override
  public @Nullable Object[] decode(Object message, ValueBudget budget) {
    budget.countValues(slots.length);
    @Nullable Object[] values = new Object[slots.length];
    Map<Integer, ByteString> extensions;
    try {
      extensions = readFields((ByteString) message, values, budget);
    } catch (IOException e) {
      throw new InvalidValue(Messages.of(e));
    }
    for (Slot slot : slots) {
      int index = slot.index();
      if (values[index] == null) {
        if (slot.isRequired()) {
          throw new InvalidValue(
              "the required field " + slot.field().getFullName() + " is missing");
        }
        values[index] = slot.absent() instanceof String name ? budget.counted(name) : slot.absent();
      }
    }
    if (extensions != null) {
      values = Arrays.copyOf(values, slots.length + 1);
      values[slots.length] = extensions;
    }
    return values;
  }

  /// Returns the extensions, if there are any.
  private @Nullable Map<Integer, ByteString> readFields(
      ByteString message, @Nullable Object[] values, ValueBudget budget) throws IOException {
    CodedInputStream in = message.newCodedInput();
    in.enableAliasing(true);
    Map<Integer, ByteString> extensions = null;
    int[] chosen = new int[oneofs];
    Arrays.fill(chosen, -1);
    while (!in.isAtEnd()) {
      int from = in.getTotalBytesRead();
      int tag = in.readTag();
      int number = WireFormat.getTagFieldNumber(tag);
      Slot slot = find(number);
      if (slot == null) {
        if (!type.isExtensionNumber(number) || !in.skipField(tag)) {
          throw new InvalidValue("message " + type.getFullName() + " has no field " + number);
        }
        ByteString bytes = message.substring(from, in.getTotalBytesRead());
        budget.countValues(1 + bytes.size() / 64);
        extensions = extensions == null ? new LinkedHashMap<>() : extensions;
        extensions.merge(number, bytes, ByteString::concat);
        continue;
      }
      int index = slot.index();
      int wireType = WireFormat.getTagWireType(tag);
      if (wireType == slot.wireType()) {
        values[index] = merge(slot, values[index], read(slot, in, budget), budget);
      } else if (wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED && slot.isRepeated()) {
        int limit = in.pushLimit(in.readRawVarint32());
        while (in.getBytesUntilLimit() > 0) {
          values[index] = merge(slot, values[index], read(slot, in, budget), budget);
        }
        in.popLimit(limit);
      } else {
        throw new InvalidValue("field " + slot.field().getFullName() + " has the wrong wire type");
      }
      if (slot.oneof() >= 0) {
        int previous = chosen[slot.oneof()];
        if (previous >= 0 && previous != index) {
          values[previous] = null;
        }
        chosen[slot.oneof()] = index;
      }
    }
    return extensions;
  }

  private @Nullable Slot find(int number) {
    int at =
        number <= numbers.length && numbers[number - 1] == number
            ? number - 1
            : Arrays.binarySearch(numbers, number);
    return at < 0 ? null : slots[at];
  }

  /// Combines the occurrences of a field. Those of a message merge as their concatenation does.
  @SuppressWarnings("unchecked")
  private static Object merge(Slot slot, @Nullable Object before, Object next, ValueBudget budget) {
    ProtoValues entries = slot.entries();
    if (entries != null) {
      Map<@Nullable Object, @Nullable Object> map =
          before == null ? new LinkedHashMap<>() : (Map<@Nullable Object, @Nullable Object>) before;
      @Nullable Object[] entry = entries.decode(next, budget);
      map.put(entry[0], entry[1]);
      return map;
    }
    if (slot.isRepeated()) {
      budget.countValues(1);
      List<Object> list = before == null ? new ArrayList<>() : (List<Object>) before;
      list.add(next);
      return list;
    }
    if (before instanceof ByteString first) {
      // Reading a concatenation copies it, which each level of nesting could repeat.
      budget.countValues(1 + (first.size() + ((ByteString) next).size()) / 64);
      return first.concat((ByteString) next);
    }
    return next;
  }

  private static Object read(Slot slot, CodedInputStream in, ValueBudget budget)
      throws IOException {
    return switch (slot.type()) {
      case BOOL -> in.readBool();
      case INT32 -> in.readInt32();
      case SINT32 -> in.readSInt32();
      case SFIXED32 -> in.readSFixed32();
      case UINT32 -> Integer.toUnsignedLong(in.readUInt32());
      case FIXED32 -> Integer.toUnsignedLong(in.readFixed32());
      case INT64 -> in.readInt64();
      case SINT64 -> in.readSInt64();
      case SFIXED64 -> in.readSFixed64();
      case UINT64 -> unsigned(in.readUInt64());
      case FIXED64 -> unsigned(in.readFixed64());
      case FLOAT -> in.readFloat();
      case DOUBLE -> in.readDouble();
      case STRING -> slot.needsUtf8() ? in.readStringRequireUtf8() : text(in.readBytes());
      case BYTES -> ByteBuffer.wrap(in.readByteArray());
      case MESSAGE -> in.readBytes();
      case ENUM -> {
        int number = in.readEnum();
        EnumValueDescriptor known = slot.field().getEnumType().findValueByNumber(number);
        yield known == null ? Integer.toString(number) : budget.counted(known.getName());
      }
      case GROUP -> throw new InvalidValue("groups are not supported");
    };
  }

  /// A string of proto2 may hold any bytes. It stays a `ByteBuffer` if they are not UTF-8.
  private static Object text(ByteString bytes) {
    return bytes.isValidUtf8() ? bytes.toStringUtf8() : ByteBuffer.wrap(bytes.toByteArray());
  }

  private static BigDecimal unsigned(long bits) {
    return bits >= 0 ? BigDecimal.valueOf(bits) : new BigDecimal(Long.toUnsignedString(bits));
  }
}
