package io.floe.schemas.json;

import java.util.Locale;

/// Confluent's names for the differences between JSON Schemas.
final class ErrorTypes {
  private ErrorTypes() {}

  /// For a keyword of the reader that the writer's values may break.
  static String ofKeyword(String keyword, Values writer) {
    boolean isAdded = writer.get(keyword).findAny().isEmpty();
    String name = keyword.replaceAll("[A-Z]", "_$0").toUpperCase(Locale.ROOT);
    return switch (keyword) {
      case "minimum", "exclusiveMinimum", "minLength", "minItems", "minProperties", "minContains" ->
          name + (isAdded ? "_ADDED" : "_INCREASED");
      case "maximum", "exclusiveMaximum", "maxLength", "maxItems", "maxProperties", "maxContains" ->
          name + (isAdded ? "_ADDED" : "_DECREASED");
      case "multipleOf", "pattern" -> name + (isAdded ? "_ADDED" : "_CHANGED");
      case "uniqueItems" -> "UNIQUE_ITEMS_ADDED";
      case "unevaluatedItems", "unevaluatedProperties" -> name + "_NARROWED";
      case "dependencies", "dependentRequired" ->
          isAdded ? "DEPENDENCY_ARRAY_ADDED" : "DEPENDENCY_ARRAY_CHANGED";
      case "dependentSchemas" -> "DEPENDENCY_SCHEMA_ADDED";
      case "not" -> "NOT_TYPE_EXTENDED";
      default -> "TYPE_NARROWED";
    };
  }

  /// For a place at which the reader allows no value.
  static String ofRemoval(String path) {
    if (path.isEmpty()) {
      return "TYPE_NARROWED";
    }
    return (path.endsWith("]") ? "ITEM" : "PROPERTY") + "_REMOVED_FROM_CLOSED_CONTENT_MODEL";
  }

  /// For a value of the writer that the reader refuses.
  static String ofValue(Place reader, String path) {
    if (reader.isFalse()) {
      return ofRemoval(path);
    }
    return reader.has("enum") || reader.has("const") ? "ENUM_ARRAY_NARROWED" : "TYPE_NARROWED";
  }
}
