package io.floe.schemas.json;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A keyword that constrains values. Any other is an annotation.
record Keyword(String name, Shape shape, Draft first, Draft last) {
  /// Where a keyword's value holds schemas.
  enum Shape {
    NONE,
    /// It is a schema, or an array of them.
    SCHEMAS,
    /// It is an object whose values are schemas, or for `dependencies` also arrays of names.
    NAMED_SCHEMAS
  }

  private static final Map<String, Keyword> ALL =
      Stream.of(
              all(
                  Shape.NONE,
                  Draft.V4,
                  Draft.V2020,
                  "$ref type enum minimum maximum exclusiveMinimum exclusiveMaximum multipleOf minLength maxLength"
                      + " pattern format minItems maxItems uniqueItems minProperties maxProperties required"),
              all(
                  Shape.SCHEMAS,
                  Draft.V4,
                  Draft.V2020,
                  "allOf anyOf oneOf not items additionalProperties"),
              all(Shape.NAMED_SCHEMAS, Draft.V4, Draft.V2020, "properties patternProperties"),
              all(Shape.SCHEMAS, Draft.V4, Draft.V2019, "additionalItems"),
              all(Shape.NAMED_SCHEMAS, Draft.V4, Draft.V7, "dependencies"),
              all(Shape.NONE, Draft.V6, Draft.V2020, "const"),
              all(Shape.SCHEMAS, Draft.V6, Draft.V2020, "contains propertyNames"),
              all(Shape.SCHEMAS, Draft.V7, Draft.V2020, "if then else"),
              all(
                  Shape.NONE,
                  Draft.V2019,
                  Draft.V2020,
                  "dependentRequired minContains maxContains"),
              all(
                  Shape.SCHEMAS,
                  Draft.V2019,
                  Draft.V2020,
                  "unevaluatedItems unevaluatedProperties"),
              all(Shape.NAMED_SCHEMAS, Draft.V2019, Draft.V2020, "dependentSchemas"),
              all(Shape.NONE, Draft.V2019, Draft.V2019, "$recursiveRef"),
              all(Shape.NONE, Draft.V2020, Draft.V2020, "$dynamicRef"),
              all(Shape.SCHEMAS, Draft.V2020, Draft.V2020, "prefixItems"))
          .flatMap(keywords -> keywords)
          .collect(Collectors.toUnmodifiableMap(Keyword::name, keyword -> keyword));

  private static Stream<Keyword> all(Shape shape, Draft first, Draft last, String names) {
    return Stream.of(names.split(" ", -1)).map(name -> new Keyword(name, shape, first, last));
  }

  /// Null for an annotation.
  static @Nullable Keyword of(String name, Draft draft) {
    Keyword keyword = ALL.get(name);
    return keyword == null || draft.isBefore(keyword.first) || keyword.last.isBefore(draft)
        ? null
        : keyword;
  }

  /// Whether its target depends on the way that led to it.
  boolean isDynamicReference() {
    return name.equals("$recursiveRef") || name.equals("$dynamicRef");
  }
}
