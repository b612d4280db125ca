package io.floe.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.floe.model.schema.SchemaRefusal;
import io.floe.schemas.format.FormatLimits;
import io.floe.schemas.format.Shape;
import io.floe.schemas.format.Shape.Scalar;
import io.floe.schemas.format.ShapeReader;
import io.floe.schemas.format.Shaped;
import io.floe.schemas.shape.ConnectShapes;
import io.floe.schemas.shape.Conversions;
import io.floe.schemas.shape.JsonTrees;
import io.floe.schemas.shape.JsonValues;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Derives the shape of a JSON Schema. Whatever has no single type is [Scalar#JSON].
final class JsonShapes {
  /// The schemas that `$ref` and `allOf` combine for one value, and the levels of arrays and maps.
  private static final int PARTS_MAX = 64;

  /// By the schemas that declare their properties.
  private final Map<List<Place>, Shape> structs = new HashMap<>();

  /// What is being derived, which an array or a map can contain again.
  private final Set<Place> path = new HashSet<>();

  /// With `allOf`, many structs can each repeat many properties.
  private int steps;

  private JsonShapes() {}

  static ShapeReader reader(Place root) {
    Shape shape = new JsonShapes().of(root);
    return (payload, budget) ->
        new Shaped(
            shape,
            JsonValues.orNull(
                JsonTrees.parse(Conversions.utf8(payload, 0, payload.length), budget)));
  }

  private Shape of(Place place) {
    Set<Place> parts = new LinkedHashSet<>();
    if (path.size() >= PARTS_MAX || !collect(place, parts) || !path.add(place)) {
      return Scalar.JSON;
    }
    Shape primitive = ConnectShapes.primitive(annotation(parts, "connect.type").asText());
    Shape shape =
        ConnectShapes.named(
            annotation(parts, "title").asText(),
            annotation(parts, "connect.parameters"),
            primitive == null ? byType(parts) : primitive);
    path.remove(place);
    return shape;
  }

  /// Adds the schemas that every value but null must match. False if that cannot be done.
  private boolean collect(Place place, Set<Place> parts) {
    if (!parts.add(place)) {
      return true;
    }
    if (parts.size() > PARTS_MAX || ++steps > FormatLimits.REACHED_FIELDS_MAX) {
      return false;
    }
    List<Place> next = new ArrayList<>(place.schemas("allOf"));
    steps += next.size();
    for (String keyword : List.of("oneOf", "anyOf")) {
      if (place.get(keyword).size() <= 2) {
        List<Place> branches =
            place.schemas(keyword).stream()
                .filter(branch -> !branch.get("type").asText().equals("null"))
                .toList();
        if (branches.size() == 1) {
          next.addAll(branches);
        }
      }
    }
    if (place.has("$ref")) {
      try {
        next.add(place.target());
      } catch (SchemaRefusal _) {
        return false;
      }
    }
    return next.stream().allMatch(each -> collect(each, parts));
  }

  private Shape byType(Set<Place> parts) {
    Set<JsonType> types = EnumSet.complementOf(EnumSet.of(JsonType.NULL));
    parts.forEach(part -> types.retainAll(JsonType.allowedBy(part)));
    if (types.isEmpty()) {
      return Scalar.NULL;
    }
    if (having(parts, "type").isEmpty()) {
      if (!having(parts, "properties").isEmpty()) {
        return object(parts);
      }
      return parts.stream().anyMatch(this::listsStrings) ? JsonValues.STRING : Scalar.JSON;
    }
    if (types.contains(JsonType.FRACTION)) {
      types.remove(JsonType.INTEGER);
    }
    return switch (types.size() == 1 ? types.iterator().next() : JsonType.NULL) {
      case NULL -> Scalar.JSON;
      case BOOLEAN -> JsonValues.BOOLEAN;
      case INTEGER -> JsonValues.LONG;
      case FRACTION -> JsonValues.DOUBLE;
      case STRING -> Conversions.named(annotation(parts, "format").asText(), JsonValues.STRING);
      case ARRAY -> JsonValues.list(members(parts, "items", "prefixItems"));
      case OBJECT -> object(parts);
    };
  }

  private boolean listsStrings(Place part) {
    steps += part.get("enum").size();
    return part.get("const").isTextual()
        || (part.has("enum")
            && part.get("enum").valueStream().allMatch(each -> each.isTextual() || each.isNull()));
  }

  private Shape object(Set<Place> parts) {
    List<Place> declaring =
        parts.stream().filter(part -> !part.get("properties").isEmpty()).toList();
    if (declaring.isEmpty()) {
      Shape values = members(parts, "additionalProperties", "patternProperties");
      return values instanceof Scalar ? Scalar.JSON : JsonValues.map(values);
    }
    return structs.computeIfAbsent(
        declaring,
        _ -> {
          declaring.forEach(part -> steps += part.get("properties").size());
          return JsonValues.struct(() -> fields(declaring));
        });
  }

  private List<Shape.Field> fields(List<Place> declaring) {
    Map<String, Place> properties = new LinkedHashMap<>();
    for (Place part : declaring) {
      part.get("properties")
          .forEachEntry(
              (name, node) ->
                  properties.merge(
                      name,
                      part.within(node),
                      (first, next) -> first.has("type") || first.has("$ref") ? first : next));
    }
    return properties.entrySet().stream()
        .sorted(
            Comparator.comparingInt(each -> each.getValue().node().path("connect.index").asInt()))
        .map(each -> new Shape.Field(each.getKey(), of(each.getValue())))
        .toList();
  }

  /// The shape that a keyword gives to all members, unless another one exempts some of them.
  private Shape members(Set<Place> parts, String keyword, String exemption) {
    for (Place part : parts) {
      if (part.has(keyword) && !part.get(keyword).isArray() && !part.has(exemption)) {
        return of(part.within(part.get(keyword)));
      }
    }
    return Scalar.JSON;
  }

  private static List<Place> having(Set<Place> parts, String keyword) {
    return parts.stream().filter(part -> part.has(keyword)).toList();
  }

  private static JsonNode annotation(Set<Place> parts, String name) {
    return parts.stream()
        .map(part -> part.node().path(name))
        .filter(node -> !node.isMissingNode())
        .findFirst()
        .orElse(MissingNode.getInstance());
  }
}
