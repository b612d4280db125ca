package io.floe.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;

/// The path and type of every value in a JSON document, one fact a line.
final class JsonFields {
  private JsonFields() {}

  /// For example `floe doctor .findings[].kind string`.
  static SortedSet<String> of(String source, JsonNode document) {
    SortedSet<String> facts = new TreeSet<>();
    add(source + " ", document, facts);
    return facts;
  }

  private static void add(String path, JsonNode value, SortedSet<String> facts) {
    if (value.isArray()) {
      value.forEach(element -> addValue(path + "[]", element, facts));
    } else {
      value
          .properties()
          .forEach(field -> addValue(path + "." + field.getKey(), field.getValue(), facts));
    }
  }

  private static void addValue(String path, JsonNode value, SortedSet<String> facts) {
    String type =
        value.isIntegralNumber() ? "integer" : value.getNodeType().name().toLowerCase(Locale.ROOT);
    facts.add(path + " " + type);
    add(path, value, facts);
  }
}
