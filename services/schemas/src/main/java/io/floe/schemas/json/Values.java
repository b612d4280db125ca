package io.floe.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.NullNode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The values that satisfy all of some schemas. What it says of them is true of every such value;
/// keywords that it does not understand only make the real set smaller.
///
/// @param schemas with their `$ref` and `allOf` expanded. A mere `$ref` is left out, so that all
///   references to one schema have equal values.
/// @param chosen for some unions, the branch that is among `schemas`. No value satisfies another
///   branch of such a `oneOf`.
record Values(Set<Place> schemas, Set<JsonType> types, Map<Union, Place> chosen) {
  private static final Values ALL = new Values(Set.of(), EnumSet.allOf(JsonType.class), Map.of());

  /// An `anyOf` or a `oneOf`.
  record Union(Place owner, String keyword) {
    List<Place> branches() {
      return owner.schemas(keyword);
    }
  }

  static Values of(List<Place> schemas) {
    return ALL.and(schemas);
  }

  private Values and(List<Place> more) {
    Set<Place> all = new LinkedHashSet<>(schemas);
    Set<JsonType> common = EnumSet.allOf(JsonType.class);
    common.retainAll(types);
    for (Deque<Place> due = new ArrayDeque<>(more); !due.isEmpty(); ) {
      Place schema = due.removeFirst();
      if (all.add(schema)) {
        common.retainAll(JsonType.allowedBy(schema));
        due.addAll(schema.schemas("allOf"));
        if (schema.has("$ref")) {
          due.add(schema.target());
        }
      }
    }
    all.removeIf(Place::isReference);
    return new Values(all, common, chosen);
  }

  Values only(Set<JsonType> allowed) {
    Set<JsonType> common = EnumSet.allOf(JsonType.class);
    common.retainAll(types);
    common.retainAll(allowed);
    return new Values(schemas, common, chosen);
  }

  /// A union whose branches have not been looked at one by one, or null.
  @Nullable Union undecided() {
    return schemas.stream()
        .flatMap(
            schema ->
                Stream.of("anyOf", "oneOf")
                    .filter(schema::has)
                    .map(name -> new Union(schema, name)))
        .filter(union -> !chosen.containsKey(union))
        .findFirst()
        .orElse(null);
  }

  Values choosing(Union union, Place branch) {
    Map<Union, Place> choices = new LinkedHashMap<>(chosen);
    choices.put(union, branch);
    return new Values(schemas, types, choices).and(List.of(branch));
  }

  /// A list that has all the values, and perhaps others; null if there is none.
  @Nullable List<JsonNode> candidates() {
    for (Place schema : schemas) {
      if (schema.has("const")) {
        return List.of(schema.get("const"));
      }
      if (schema.has("enum")) {
        return schema.get("enum").valueStream().toList();
      }
    }
    if (!EnumSet.of(JsonType.NULL, JsonType.BOOLEAN).containsAll(types)) {
      return null;
    }
    return Stream.<JsonNode>of(NullNode.instance, BooleanNode.TRUE, BooleanNode.FALSE)
        .filter(value -> types.contains(value.isNull() ? JsonType.NULL : JsonType.BOOLEAN))
        .toList();
  }

  /// The values of a keyword in all the schemas that have it.
  Stream<JsonNode> get(String keyword) {
    return schemas.stream()
        .map(schema -> schema.get(keyword))
        .filter(value -> !value.isMissingNode());
  }

  Set<String> required() {
    return get("required")
        .flatMap(JsonNode::valueStream)
        .map(JsonNode::asText)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /// The values that a property can have.
  Values property(String name, Budget budget) {
    List<Place> applicable = new ArrayList<>();
    for (Place schema : schemas) {
      List<Place> own = declared(schema, name, budget);
      applicable.addAll(own.isEmpty() ? schema.schemas("additionalProperties") : own);
    }
    return of(applicable);
  }

  /// What a schema's `properties` and `patternProperties` say of a property.
  static List<Place> declared(Place schema, String name, Budget budget) {
    List<Place> own = new ArrayList<>();
    if (schema.get("properties").has(name)) {
      own.add(schema.within(schema.get("properties").get(name)));
    }
    schema
        .get("patternProperties")
        .forEachEntry(
            (pattern, value) -> {
              if (budget.matches(pattern, name)) {
                own.add(schema.within(value));
              }
            });
    return own;
  }

  /// The values that an array can have at an index.
  Values item(int index) {
    return of(schemas.stream().flatMap(schema -> item(schema, index).stream()).toList());
  }

  static List<Place> item(Place schema, int index) {
    JsonNode prefix = prefix(schema);
    if (index < prefix.size()) {
      return List.of(schema.within(prefix.get(index)));
    }
    return schema.schemas(schema.get("items").isArray() ? "additionalItems" : "items");
  }

  /// The schemas of an array's first items.
  static JsonNode prefix(Place schema) {
    return schema.get(schema.get("items").isArray() ? "items" : "prefixItems");
  }
}
