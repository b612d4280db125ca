package io.floe.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.schemas.format.Incompatibility;
import io.floe.schemas.format.Messages;
import io.floe.schemas.format.Progress;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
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

  /// Each case of a union can repeat a problem, and unions multiply their cases.
  private static final int PROBLEMS_MAX = 100;

  private record Pair(Place reader, Values writer) {}

  /// Some values of a reader's branch, and a `oneOf` of the writer.
  private record Overlap(Values values, Values.Union union) {}

  private final Budget budget;
  private final Sameness sameness;
  private final JsonValidator validator = new JsonValidator();
  private final Disjointness disjointness;
  private final SequencedSet<Pair> assumed = new LinkedHashSet<>();
  private final Set<Pair> refuted = new HashSet<>();
  private final Map<Place, Values> branchValues = new HashMap<>();

  /// The branches of the union that have not been seen to refuse one of the values.
  private final Map<Overlap, List<Place>> covering = new HashMap<>();

  private final List<Incompatibility> problems = new ArrayList<>();
  private int problemsMax = PROBLEMS_MAX;
  private int depth;

  private JsonCompatibility(Progress progress) {
    budget = new Budget(STEPS_MAX, progress);
    sameness = new Sameness(budget);
    disjointness = new Disjointness(budget, validator);
  }

  /// Errors: [InvalidValue] if it takes too many steps.
  static List<Incompatibility> problems(Place reader, Place writer, Progress progress) {
    JsonCompatibility check = new JsonCompatibility(progress);
    check.compare(reader, Values.of(List.of(writer)), "");
    return check.problems.stream().distinct().toList();
  }

  private void compare(Place reader, Values writer, String path) {
    for (int size = writer.schemas().size(); size >= 0; size--) {
      budget.step(depth);
    }
    if (problems.size() >= problemsMax
        || writer.types().isEmpty()
        || (reader.keywords().isEmpty() && !reader.isFalse())
        || writer.schemas().stream().anyMatch(each -> sameness.isSame(reader, each))
        || !assumed.add(new Pair(reader, writer))) {
      return;
    }
    depth++;
    List<JsonNode> candidates = writer.candidates();
    Values.Union union = writer.undecided();
    boolean isUnion = reader.has("anyOf") || reader.has("oneOf");
    if (candidates != null) {
      candidates.forEach(value -> compareValue(reader, writer, value, path));
    } else if (reader.isFalse()) {
      report(ErrorTypes.ofRemoval(path), path, "the writer allows it, but the reader does not");
    } else if (reader.isReference()) {
      compare(reader.target(), writer, path);
    } else if (union != null) {
      // What holds for the writer as a whole need not be shown for each combination of branches.
      if (isUnion || !passes(() -> compareKeywords(reader, writer, ""))) {
        union.branches().forEach(branch -> compare(reader, writer.choosing(union, branch), path));
      }
    } else if (writer.types().size() > 1 && isUnion) {
      writer.types().forEach(type -> compare(reader, writer.only(EnumSet.of(type)), path));
    } else {
      compareKeywords(reader, writer, path);
    }
    depth--;
  }

  private void compareKeywords(Place reader, Values writer, String path) {
    for (Keyword keyword : reader.keywords()) {
      if (problems.size() < problemsMax) {
        compare(keyword.name(), reader, writer, path);
      }
    }
    compareItems(reader, writer, path);
  }

  private void compareValue(Place reader, Values writer, JsonNode value, String path) {
    String problem =
        problems.size() < problemsMax ? validator.problem(reader, value, budget) : null;
    if (problem != null && disjointness.accepts(writer, value)) {
      report(
          ErrorTypes.ofValue(reader, path),
          path,
          "the reader refuses the writer's value " + Messages.brief(value) + ": " + problem);
    }
  }

  private void compare(String keyword, Place reader, Values writer, String path) {
    switch (keyword) {
      case "$ref" -> compare(reader.target(), writer, path);
      case "allOf" -> reader.schemas(keyword).forEach(each -> compare(each, writer, path));
      case "anyOf", "oneOf" -> compareUnion(keyword, reader, writer, path);
      case "type" -> compareTypes(reader, writer, path);
      case "enum", "const" ->
          report(
              "TYPE_NARROWED", path, "the reader allows only the values of its '" + keyword + "'");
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
              ErrorTypes.ofKeyword(keyword, writer),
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
      default ->
          report(
              ErrorTypes.ofKeyword(keyword, writer),
              path,
              "the effect of a change beside '" + keyword + "' cannot be judged");
    }
  }

  /// @param type the only one that the keywords constrain; null for all
  private void requireUnchanged(
      List<String> keywords, @Nullable JsonType type, Place reader, Values writer, String path) {
    if ((type == null || writer.types().contains(type)) && !isUnchanged(keywords, reader, writer)) {
      report(
          ErrorTypes.ofKeyword(keywords.getFirst(), writer),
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
          others.size() < writer.types().size() ? "TYPE_NARROWED" : "TYPE_CHANGED",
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
      report(
          "COMBINED_TYPE_SUBSCHEMAS_CHANGED",
          path,
          "a value of the writer may match several branches of the reader's 'oneOf'");
    } else if (possible.stream().noneMatch(branch -> fits(branch, writer))
        && !isImpossible(writer)) {
      report(
          "SUM_TYPE_NARROWED",
          path,
          "no branch of the reader's '" + keyword + "' accepts all values of the writer");
    }
  }

  /// Whether each value of this case also matches another branch of its `oneOf`, as a string does
  /// if the branches describe only properties.
  private boolean isImpossible(Values writer) {
    return writer.chosen().entrySet().stream()
        .filter(choice -> choice.getKey().keyword().equals("oneOf"))
        .anyMatch(
            choice ->
                choice.getKey().branches().stream()
                    .anyMatch(other -> !other.equals(choice.getValue()) && fits(other, writer)));
  }

  /// Whether no value of the writer matches a branch of the reader.
  private boolean isRuledOut(Place branch, Values writer) {
    Values values =
        branchValues.computeIfAbsent(branch, _ -> Values.of(List.of(branch))).only(writer.types());
    return disjointness.areDisjoint(values, writer)
        || writer.chosen().entrySet().stream()
            .filter(choice -> choice.getKey().keyword().equals("oneOf"))
            .anyMatch(
                choice ->
                    isCovered(branch, new Overlap(values, choice.getKey()), choice.getValue()));
  }

  /// Whether a branch of the writer's `oneOf`, other than the chosen one, accepts all the values.
  /// Only refusals are remembered, because a success may rest on assumptions.
  private boolean isCovered(Place branch, Overlap overlap, Place chosen) {
    List<Place> others =
        covering.computeIfAbsent(overlap, _ -> new ArrayList<>(overlap.union().branches()));
    for (Place other : List.copyOf(others)) {
      if (!other.equals(chosen)) {
        if (sameness.isSame(other, branch) || fits(other, overlap.values())) {
          return true;
        }
        others.remove(other);
      }
    }
    return false;
  }

  /// Compares without reporting.
  private boolean fits(Place reader, Values writer) {
    Pair pair = new Pair(reader, writer);
    budget.step(depth);
    boolean fits = !refuted.contains(pair) && passes(() -> compare(reader, writer, ""));
    if (!fits) {
      refuted.add(pair);
    }
    return fits;
  }

  /// Runs a comparison up to its first problem, which is not reported. What was assumed on the way
  /// to a failure is not true.
  private boolean passes(Runnable comparison) {
    int problemCount = problems.size();
    int assumedCount = assumed.size();
    int outerMax = problemsMax;
    problemsMax = problemCount + 1;
    comparison.run();
    problemsMax = outerMax;
    boolean passes = problems.size() == problemCount;
    problems.subList(problemCount, problems.size()).clear();
    while (!passes && assumed.size() > assumedCount) {
      assumed.removeLast();
    }
    return passes;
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
                        "REQUIRED_ATTRIBUTE_ADDED",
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
          "PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL",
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
          "ADDITIONAL_PROPERTIES_NARROWED",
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
          reader.isFalse() ? "ADDITIONAL_PROPERTIES_REMOVED" : "ADDITIONAL_PROPERTIES_NARROWED",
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

  private void report(String type, String path, String problem) {
    budget.step(depth);
    problems.add(
        new Incompatibility(
            type, (path.isEmpty() ? "the document" : "field " + path) + ": " + problem));
  }
}
