package io.floe.schemas.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import io.floe.schemas.format.Messages;
import java.util.HashSet;
import java.util.Set;

/// The rules of `protoc` that `protobuf-java` does not check. Other clients could not load a schema
/// that breaks them.
final class ProtoRules {
  private static final Set<String> NO_KEYS = Set.of("FLOAT", "DOUBLE", "BYTES", "MESSAGE", "ENUM");

  private ProtoRules() {}

  /// Errors: `SchemaRefusal`.
  static void check(FileDescriptor file) {
    boolean isProto3 = file.toProto().getSyntax().equals("proto3");
    file.getEnumTypes().forEach(type -> check(type, isProto3));
    for (Descriptor message : ProtoImports.messages(file)) {
      message.getEnumTypes().forEach(type -> check(type, isProto3));
      for (FieldDescriptor field : message.getFields()) {
        int number = field.getNumber();
        require(
            !message.isReservedNumber(number) && (number < 19_000 || number > 19_999),
            field,
            "its number is reserved");
        require(!message.isReservedName(field.getName()), field, "its name is reserved");
        require(!isProto3 || !field.hasDefaultValue(), field, "proto3 has no defaults");
        require(
            !field.isMapField()
                || !NO_KEYS.contains(field.getMessageType().findFieldByNumber(1).getType().name()),
            field,
            "a map's key must be an integer, bool or string");
      }
    }
  }

  private static void check(EnumDescriptor type, boolean isProto3) {
    require(
        !isProto3 || type.getValues().getFirst().getNumber() == 0,
        type,
        "its first value must be 0");
    Set<Integer> numbers = new HashSet<>();
    for (EnumValueDescriptor value : type.getValues()) {
      require(
          numbers.add(value.getNumber()) || type.getOptions().getAllowAlias(),
          value,
          "its number is used twice");
      require(
          !type.isReservedNumber(value.getNumber()) && !type.isReservedName(value.getName()),
          value,
          "it is reserved");
    }
  }

  private static void require(boolean holds, GenericDescriptor place, String rule) {
    if (!holds) {
      throw Messages.invalid(place.getFullName() + ": " + rule);
    }
  }
}
