package io.floe.schemas.avro;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.schemas.format.FormatLimits;
import io.floe.schemas.format.Messages;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Bounds the work of Avro's parser before it runs. From each named type, the parser walks all that
/// the type reaches, which is quadratic for a chain of types.
///
/// Types are told apart by their simple names, so the estimate may be too high.
final class AvroParseCost {
  private static final class Type {
    int fields = 1;
    final Set<String> uses = new HashSet<>();
  }

  private final Map<String, Type> types = new HashMap<>();
  private final List<Type> definitions = new ArrayList<>();

  private AvroParseCost() {}

  /// Errors: `SchemaRefusal`.
  ///
  /// @param sources a schema and all that it references
  static void check(List<JsonNode> sources) {
    AvroParseCost cost = new AvroParseCost();
    sources.forEach(source -> cost.collect(source, new Type()));
    long fields = 0;
    for (Type definition : cost.definitions) {
      fields += cost.reach(definition);
      if (fields > FormatLimits.REACHED_FIELDS_MAX) {
        throw Messages.invalid(
            "its named types together reach more than "
                + FormatLimits.REACHED_FIELDS_MAX
                + " fields");
      }
    }
  }

  private void collect(JsonNode type, Type owner) {
    if (type.isTextual()) {
      owner.uses.add(simple(type));
    } else if (type.isArray()) {
      owner.fields += type.size();
      type.forEach(branch -> collect(branch, owner));
    } else if (type.has("name")) {
      owner.uses.add(simple(type.get("name")));
      Type named = types.computeIfAbsent(simple(type.get("name")), _ -> new Type());
      definitions.add(named);
      named.fields += type.path("fields").size();
      type.path("fields").forEach(field -> collect(field.path("type"), named));
    } else if (type.isObject()) {
      owner.fields++;
      Stream.of("type", "items", "values").forEach(part -> collect(type.path(part), owner));
    }
  }

  private static String simple(JsonNode name) {
    return name.asText().substring(name.asText().lastIndexOf('.') + 1);
  }

  private long reach(Type start) {
    List<Type> reached = new ArrayList<>(List.of(start));
    Set<Type> seen = new HashSet<>(reached);
    long fields = 0;
    for (int i = 0; i < reached.size(); i++) {
      fields += reached.get(i).fields;
      reached.get(i).uses.stream()
          .map(types::get)
          .filter(used -> used != null && seen.add(used))
          .forEach(reached::add);
    }
    return fields;
  }
}
