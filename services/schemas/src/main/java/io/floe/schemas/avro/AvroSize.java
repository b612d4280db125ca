package io.floe.schemas.avro;

import io.floe.schemas.format.FormatLimits;
import io.floe.schemas.format.Messages;
import java.util.IdentityHashMap;
import java.util.List;
import org.apache.avro.Schema;

/// Bounds a schema with each name replaced by its definition. Forty records that each use the next
/// one twice are a short text, but Avro's checks would visit 2^40 types.
final class AvroSize {
  private record Size(long types, int depth) {}

  private static final Size LEAF = new Size(1, 1);

  private final IdentityHashMap<Schema, Size> known = new IdentityHashMap<>();

  /// Errors: `SchemaRefusal`.
  void check(Schema schema) {
    var _ = measure(schema, 1);
  }

  private Size measure(Schema schema, int level) {
    // A type within itself counts once.
    Size size = known.putIfAbsent(schema, LEAF);
    if (size != null) {
      return size;
    }
    requireDepth(level);
    long types = 1;
    int depth = 1;
    for (Schema part : parts(schema)) {
      Size inner = measure(part, level + 1);
      types += inner.types();
      depth = Math.max(depth, inner.depth() + 1);
    }
    requireDepth(depth);
    if (types > FormatLimits.ELEMENTS_MAX) {
      throw Messages.invalid(
          "with its names expanded, it has more than " + FormatLimits.ELEMENTS_MAX + " types");
    }
    size = new Size(types, depth);
    known.put(schema, size);
    return size;
  }

  private static void requireDepth(int depth) {
    if (depth > FormatLimits.DEPTH_MAX) {
      throw Messages.invalid("its types are nested more than " + FormatLimits.DEPTH_MAX + " deep");
    }
  }

  private static List<Schema> parts(Schema schema) {
    return switch (schema.getType()) {
      case RECORD -> schema.getFields().stream().map(Schema.Field::schema).toList();
      case UNION -> schema.getTypes();
      case ARRAY -> List.of(schema.getElementType());
      case MAP -> List.of(schema.getValueType());
      default -> List.of();
    };
  }
}
