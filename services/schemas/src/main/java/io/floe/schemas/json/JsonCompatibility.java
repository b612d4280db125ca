package io.floe.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.Messages;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Proves that a reader accepts every document of a writer. What it cannot prove, it reports.
///
/// It splits the writer's unions into cases, and shows each of the reader's keywords for each case.
/// A pair that is being compared is assumed to fit, which ends the recursion of recursive schemas.
final class JsonCompatibility {
  private static final long STEPS_MAX = 2_000_000;

  /// How deep it looks for a property that tells two objects apart.
  private static final int DISCRIMINATOR_DEPTH = 2;

  private record Pair(Place reader, Values writer) {}

  private final Budget budget = new Budget(STEPS_MAX);
  private final Sameness sameness = new Sameness(budget);
  private final JsonValidator validator = new JsonValidator();
  private final SequencedSet<Pair> assumed = new LinkedHashSet<>();
  private final List<String> problems = new ArrayList<>();
  private int depth;

  private JsonCompatibility() {}

  static List<String> problems(Place reader, Place writer) {
    JsonCompatibility check = new JsonCompatibility();
    try {
      check.compare(reader, Values.of(List.of(writer)), "");
    } catch (InvalidValue e) {
      return List.of("the schemas cannot be compared: " + e.reason());
    }
    return check.problems.stream().distinct().toList();
  }

  private void compare(Place reader, Values writer, String path) {
    for (int size = writer.schemas().size() + writer.excluded().size(); size >= 0; size--) {
      budget.step(depth);
    }
    if (writer.types().isEmpty()
        || (reader.keywords().isEmpty() && !reader.isFalse())
        || writer.schemas().stream().anyMatch(each -> sameness.isSame(reader, each))
        || !assumed.add(new Pair(reader, writer))) {
      return;
    }
    depth++;
    List<JsonNode> candidates = writer.candidates();
    Values.Union union = writer.undecided();
    if (candidates != null) {
      candidates.stream()
          .filter(value -> accepts(writer, value))
          .forEach(value -> compare(reader, value, path));
    } else if (reader.isFalse()) {
      report(path, "the writer allows it, but the reader does not");
    } else if (union != null) {
      union.branches().forEach(branch -> compare(reader, writer.choosing(union, branch), path));
    } else if (writer.types().size() > 1 && (reader.has("anyOf") || reader.has("oneOf"))) {
      writer.types().forEach(type -> compare(reader, writer.only(type), path));
    } else {
      reader.keywords().forEach(keyword -> compare(keyword.name(), reader, writer, path));
      compareItems(reader, writer, path);
    }
    depth--;
  }

  private void compare(Place reader, JsonNode value, String path) {
    String problem = validator.problem(reader, value, budget);
    if (problem != null) {
      report(
          path, "the reader refuses the writer's value " + Messages.brief(value) + ": " + problem);
    }
  }

  private boolean accepts(Values values, JsonNode value) {
    return values.schemas().stream()
        .allMatch(schema -> validator.problem(schema, value, budget) == null);
  }

  private void compare(String keyword, Place reader, Values writer, String path) {
    switch (keyword) {
      case "$ref" -> compare(reader.target(), writer, path);
      case "allOf" -> reader.schemas(keyword).forEach(each -> compare(each, writer, path));
      case "anyOf", "oneOf" -> compareUnion(keyword, reader, writer, path);
      case "type" -> compareTypes(reader, writer, path);
      case "enum", "const" ->
          report(path, "the reader allows only the values of its '" + keyword + "'");
      case "minimum",
          "maximum",
          "exclusiveMinimum",
          "exclusiveMaximum",
          "multipleOf",
          "minLength",
          "maxLength",
          "minItems",
          "maxItems",
          "minProperties",
          "maxProperties" -> {
        if (!JsonBounds.holds(keyword, reader, writer)) {
          report(
              path,
              "the reader's '%s' of %s is stricter than the writer"
                  .formatted(keyword, Messages.brief(reader.get(keyword))));
        }
      }
      case "required", "properties", "patternProperties", "additionalProperties" -> {
        if (writer.types().contains(JsonType.OBJECT)) {
          compareObjects(keyword, reader, writer, path);
        }
      }
      case "items", "prefixItems", "additionalItems" -> {}
      case "uniqueItems" -> {
        if (reader.get(keyword).booleanValue()) {
          requireUnchanged(List.of(keyword), JsonType.ARRAY, reader, writer, path);
        }
      }
      case "pattern", "format" ->
          requireUnchanged(List.of(keyword), JsonType.STRING, reader, writer, path);
      case "dependencies", "dependentRequired", "dependentSchemas", "propertyNames" ->
          requireUnchanged(List.of(keyword), JsonType.OBJECT, reader, writer, path);
      case "contains", "minContains", "maxContains" ->
          requireUnchanged(
              List.of("contains", "minContains", "maxContains"),
              JsonType.ARRAY,
              reader,
              writer,
              path);
      case "if", "then", "else" ->
          requireUnchanged(List.of("if", "then", "else"), null, reader, writer, path);
      case "not" -> requireUnchanged(List.of(keyword), null, reader, writer, path);
      default -> report(path, "the effect of a change beside '" + keyword + "' cannot be judged");
    }
  }

  /// @param type the only one that the keywords constrain; null for all
  private void requireUnchanged(
      List<String> keywords, @Nullable JsonType type, Place reader, Values writer, String path) {
    if ((type == null || writer.types().contains(type)) && !isUnchanged(keywords, reader, writer)) {
      report(
          path,
          "the reader adds or changes '"
              + keywords.getFirst()
              + "', and may refuse the writer's values");
    }
  }

  private boolean isUnchanged(List<String> keywords, Place reader, Values writer) {
    return writer.schemas().stream().anyMatch(each -> sameness.isSameIn(keywords, reader, each));
  }

  private void compareTypes(Place reader, Values writer, String path) {
    Set<JsonType> allowed = JsonType.allowedBy(reader);
    List<String> others =
        writer.types().stream()
            .filter(type -> !allowed.contains(type))
            .map(JsonType::word)
            .toList();
    if (!others.isEmpty()) {
      report(
          path,
          "the writer allows %s, but the reader's 'type' is %s"
              .formatted(String.join(", ", others), Messages.brief(reader.get("type"))));
    }
  }

  private void compareUnion(String keyword, Place reader, Values writer, String path) {
    if (isUnchanged(List.of(keyword), reader, writer)) {
      return;
    }
    List<Place> possible =
        reader.schemas(keyword).stream().filter(branch -> !isRuledOut(branch, writer)).toList();
    if (possible.size() == 1) {
      compare(possible.getFirst(), writer, path);
    } else if (keyword.equals("oneOf") && !possible.isEmpty()) {
      report(path, "a value of the writer may match several branches of the reader's 'oneOf'");
    } else if (possible.stream().noneMatch(branch -> fits(branch, writer))) {
      report(path, "no branch of the reader's '" + keyword + "' accepts all values of the writer");
    }
  }

  private boolean isRuledOut(Place branch, Values writer) {
    Values values = Values.of(List.of(branch));
    return areDisjoint(values, writer, DISCRIMINATOR_DEPTH)
        || writer.excluded().stream().anyMatch(other -> sameness.isSame(other, branch))
        || writer.excluded().stream().anyMatch(other -> fits(other, values));
  }

  private boolean areDisjoint(Values one, Values other, int depthLeft) {
    budget.step(depth);
    List<JsonType> common = one.types().stream().filter(other.types()::contains).toList();
    List<JsonNode> candidates = one.candidates() != null ? one.candidates() : other.candidates();
    if (common.isEmpty()
        || (candidates != null
            && candidates.stream()
                .noneMatch(value -> accepts(one, value) && accepts(other, value)))) {
      return true;
    }
    return depthLeft > 0
        && common.equals(List.of(JsonType.OBJECT))
        && Stream.concat(one.required().stream(), other.required().stream())
            .distinct()
            .anyMatch(
                name ->
                    areDisjoint(
                        one.property(name, budget), other.property(name, budget), depthLeft - 1));
  }

  /// Compares without reporting. What was assumed on the way to a failure is not true.
  private boolean fits(Place reader, Values writer) {
    int problemCount = problems.size();
    int assumedCount = assumed.size();
    compare(reader, writer, "");
    boolean fits = problems.size() == problemCount;
    problems.subList(problemCount, problems.size()).clear();
    while (!fits && assumed.size() > assumedCount) {
      assumed.removeLast();
    }
    return fits;
  }

  private void compareObjects(String keyword, Place reader, Values writer, String path) {
    JsonNode value = reader.get(keyword);
    switch (keyword) {
      case "required" -> {
        Set<String> required = writer.required();
        value
            .valueStream()
            .filter(name -> !required.contains(name.asText()))
            .forEach(
                name ->
                    report(
                        within(path, name.asText()),
                        "the reader requires it, but the writer may leave it out"));
      }
      case "properties" ->
          value.forEachEntry(
              (name, schema) ->
                  compareProperty(
                      reader.within(schema), writer.property(name, budget), within(path, name)));
      case "patternProperties" ->
          value.forEachEntry(
              (pattern, schema) -> comparePattern(pattern, reader.within(schema), writer, path));
      default -> compareAdditional(reader, reader.within(value), writer, path);
    }
  }

  private void compareProperty(Place reader, Values writer, String path) {
    if (!writer.schemas().stream().allMatch(each -> each.keywords().isEmpty() && !each.isFalse())) {
      compare(reader, writer, path);
    } else if (!fits(reader, writer)) {
      report(
          path,
          "the reader restricts it, but the writer allows any value there (a typed property can be added only to an"
              + " object with \"additionalProperties\": false)");
    }
  }

  private void comparePattern(String pattern, Place reader, Values writer, String path) {
    namesIn(writer)
        .filter(name -> budget.matches(pattern, name))
        .forEach(name -> compare(reader, writer.property(name, budget), within(path, name)));
    boolean isCovered =
        writer.schemas().stream()
            .anyMatch(
                each ->
                    each.get("patternProperties").has(pattern)
                        ? fits(
                            reader,
                            Values.of(
                                List.of(each.within(each.get("patternProperties").get(pattern)))))
                        : fitsUnnamed(reader, each, Set.of()));
    if (!isCovered) {
      report(
          path,
          "the reader's 'patternProperties' restricts "
              + Messages.brief(pattern)
              + " more than the writer");
    }
  }

  private void compareAdditional(Place owner, Place reader, Values writer, String path) {
    namesIn(writer)
        .filter(name -> Values.declared(owner, name, budget).isEmpty())
        .forEach(name -> compare(reader, writer.property(name, budget), within(path, name)));
    Set<String> ownPatterns =
        owner
            .get("patternProperties")
            .propertyStream()
            .map(Map.Entry::getKey)
            .collect(Collectors.toSet());
    if (!fits(reader, Values.of(List.of()))
        && writer.schemas().stream().noneMatch(each -> fitsUnnamed(reader, each, ownPatterns))) {
      report(
          path,
          "the writer allows other properties, which the reader's 'additionalProperties' refuses");
    }
  }

  /// Whether a reader accepts the properties that a schema does not name, except for some patterns.
  private boolean fitsUnnamed(Place reader, Place writer, Set<String> exceptPatterns) {
    return fits(reader, Values.of(writer.schemas("additionalProperties")))
        && writer
            .get("patternProperties")
            .propertyStream()
            .filter(each -> !exceptPatterns.contains(each.getKey()))
            .allMatch(each -> fits(reader, Values.of(List.of(writer.within(each.getValue())))));
  }

  private static Stream<String> namesIn(Values writer) {
    return writer
        .get("properties")
        .flatMap(JsonNode::propertyStream)
        .map(Map.Entry::getKey)
        .distinct();
  }

  /// Beyond the longest prefix, all items have the same schemas.
  private void compareItems(Place reader, Values writer, String path) {
    if (!writer.types().contains(JsonType.ARRAY)
        || !(reader.has("items") || reader.has("prefixItems"))) {
      return;
    }
    int last =
        Stream.concat(Stream.of(reader), writer.schemas().stream())
            .mapToInt(each -> Values.prefix(each).size())
            .max()
            .orElse(0);
    double count =
        writer
            .get("maxItems")
            .filter(JsonNode::isNumber)
            .mapToDouble(JsonNode::asDouble)
            .min()
            .orElse(Double.MAX_VALUE);
    for (int index = 0; index <= last && index < count; index++) {
      for (Place item : Values.item(reader, index)) {
        compare(item, writer.item(index), path + (index < last ? "[" + index + "]" : "[]"));
      }
    }
  }

  private static String within(String path, String name) {
    return Messages.shorten((path.isEmpty() ? "" : path + ".") + Messages.brief(name));
  }

  private void report(String path, String problem) {
    budget.step(depth);
    problems.add((path.isEmpty() ? "the document" : "field " + path) + ": " + problem);
  }
}
