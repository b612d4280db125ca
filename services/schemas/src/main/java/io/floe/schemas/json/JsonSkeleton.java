package io.floe.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.floe.schemas.format.SkeletonBounds;
import java.util.List;

/// Makes the skeleton of a JSON Schema. Of alternatives it takes the first that is not null.
final class JsonSkeleton {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private final SkeletonBounds bounds = new SkeletonBounds();

  JsonNode of(Place schema) {
    return bounds.expand(schema, () -> value(schema));
  }

  private JsonNode value(Place schema) {
    for (JsonNode given :
        List.of(schema.get("const"), schema.node().path("default"), schema.get("enum").path(0))) {
      if (!given.isMissingNode()) {
        return given;
      }
    }
    if (schema.has("$ref")) {
      return of(schema.target());
    }
    JsonNode type = schema.get("type");
    String name =
        type.isArray()
            ? type.valueStream()
                .map(JsonNode::asText)
                .filter(each -> !each.equals("null"))
                .findFirst()
                .orElse("")
            : type.asText();
    if (name.equals("object") || schema.has("properties") || schema.has("allOf")) {
      return object(schema);
    }
    return switch (name) {
      case "string" -> JSON.textNode("");
      case "boolean" -> JSON.booleanNode(false);
      case "integer", "number" ->
          schema.has("minimum") ? schema.get("minimum") : JSON.numberNode(0);
      case "array" -> SkeletonBounds.arrayOf(first(schema, "items"));
      default -> first(schema, schema.has("oneOf") ? "oneOf" : "anyOf");
    };
  }

  private JsonNode first(Place schema, String keyword) {
    return schema.schemas(keyword).stream()
        .map(this::of)
        .filter(each -> !each.isNull())
        .findFirst()
        .orElse(JSON.nullNode());
  }

  private JsonNode object(Place schema) {
    ObjectNode fields = JSON.objectNode();
    for (Place part : schema.schemas("allOf")) {
      of(part).forEachEntry(fields::set);
    }
    schema
        .get("properties")
        .forEachEntry(
            (name, property) -> {
              JsonNode value = of(schema.within(property));
              if (!value.isNull()
                  || schema
                      .get("required")
                      .valueStream()
                      .anyMatch(each -> each.asText().equals(name))) {
                fields.set(name, value);
              }
            });
    return fields;
  }
}
