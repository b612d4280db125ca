package io.floe.schemas.avro;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.floe.schemas.format.SkeletonBounds;
import java.util.Base64;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;

/// Makes the skeleton of an Avro schema, in the JSON of [AvroEncoder].
final class AvroSkeleton {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private final SkeletonBounds bounds = new SkeletonBounds();

  JsonNode of(Schema schema) {
    if (schema.getLogicalType() instanceof LogicalTypes.Decimal) {
      return JSON.numberNode(0);
    }
    return switch (schema.getType()) {
      case NULL -> JSON.nullNode();
      case BOOLEAN -> JSON.booleanNode(false);
      case INT, LONG, FLOAT, DOUBLE -> JSON.numberNode(0);
      case STRING, BYTES -> JSON.textNode("");
      case FIXED ->
          JSON.textNode(
              Base64.getEncoder().encodeToString(new byte[Math.min(schema.getFixedSize(), 64)]));
      case ENUM -> JSON.textNode(schema.getEnumSymbols().stream().findFirst().orElse(""));
      case ARRAY -> SkeletonBounds.arrayOf(of(schema.getElementType()));
      case MAP -> JSON.objectNode();
      case UNION -> union(schema);
      case RECORD ->
          bounds.expand(
              schema.getFullName(),
              () -> {
                ObjectNode fields = JSON.objectNode();
                schema.getFields().forEach(field -> fields.set(field.name(), of(field.schema())));
                return fields;
              });
    };
  }

  private JsonNode union(Schema union) {
    for (Schema branch : union.getTypes()) {
      JsonNode value = of(branch);
      if (!value.isNull()) {
        return AvroDecoder.isWrapped(union)
            ? JSON.objectNode().set(branch.getFullName(), value)
            : value;
      }
    }
    return JSON.nullNode();
  }
}
