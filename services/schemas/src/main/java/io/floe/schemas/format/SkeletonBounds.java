package io.floe.schemas.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;

/// Bounds the skeleton of a schema, whose types may contain themselves, or each other many times.
///
/// Thread-safety: none.
public final class SkeletonBounds {
  private static final int TYPES_MAX = 500;
  private static final int DEPTH_MAX = 32;

  private final Set<Object> open = new HashSet<>();
  private int count;

  /// The skeleton of a type, or a JSON null within that same type and past the bounds.
  public JsonNode expand(Object type, Supplier<JsonNode> skeleton) {
    if (++count > TYPES_MAX || open.size() >= DEPTH_MAX || !open.add(type)) {
      return NullNode.getInstance();
    }
    try {
      return skeleton.get();
    } finally {
      open.remove(type);
    }
  }

  /// An array with this element, or an empty one for a JSON null.
  public static JsonNode arrayOf(JsonNode element) {
    ArrayNode array = JsonNodeFactory.instance.arrayNode();
    return element.isNull() ? array : array.add(element);
  }
}
