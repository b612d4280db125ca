package io.floe.schemas.protobuf;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.floe.schemas.format.SkeletonBounds;

/// Makes the skeleton of a Protobuf message, in Protobuf's JSON. It has the first field of each
/// `oneof`.
final class ProtoSkeleton {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private final SkeletonBounds bounds = new SkeletonBounds();

  JsonNode of(Descriptor message) {
    if (message.getFile().getPackage().equals("google.protobuf")) {
      // These have forms of their own.
      return switch (message.getName()) {
        case "Timestamp" -> JSON.textNode("1970-01-01T00:00:00Z");
        case "Duration" -> JSON.textNode("0s");
        default -> JSON.nullNode();
      };
    }
    return bounds.expand(
        message.getFullName(),
        () -> {
          ObjectNode fields = JSON.objectNode();
          for (FieldDescriptor field : message.getFields()) {
            if (field.isMapField()) {
              fields.putObject(field.getName());
            } else if (field.getRealContainingOneof() == null
                || field.getRealContainingOneof().getField(0).equals(field)) {
              fields.set(
                  field.getName(),
                  field.isRepeated() ? SkeletonBounds.arrayOf(value(field)) : value(field));
            }
          }
          return fields;
        });
  }

  private JsonNode value(FieldDescriptor field) {
    return switch (field.getJavaType()) {
      case BOOLEAN -> JSON.booleanNode(false);
      case INT, LONG, FLOAT, DOUBLE -> JSON.numberNode(0);
      case STRING, BYTE_STRING -> JSON.textNode("");
      case ENUM -> JSON.textNode(field.getEnumType().getValues().getFirst().getName());
      case MESSAGE -> of(field.getMessageType());
    };
  }
}
