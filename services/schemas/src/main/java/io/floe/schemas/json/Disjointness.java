package io.floe.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.stream.Stream;

/// Proves that two sets of values have none in common.
///
/// Thread-safety: none.
final class Disjointness {
  /// How deep it looks for a property that tells two objects apart.
  private static final int DISCRIMINATOR_DEPTH = 2;

  private final Budget budget;
  private final JsonValidator validator;

  Disjointness(Budget budget, JsonValidator validator) {
    this.budget = budget;
    this.validator = validator;
  }

  boolean areDisjoint(Values one, Values other) {
    return areDisjoint(one, other, DISCRIMINATOR_DEPTH);
  }

  private boolean areDisjoint(Values one, Values other, int depthLeft) {
    budget.step(one.chosen().size() + other.chosen().size());
    List<JsonType> common = one.types().stream().filter(other.types()::contains).toList();
    if (common.isEmpty() || shareNoCandidate(one, other)) {
      return true;
    }
    if (depthLeft > 0
        && common.equals(List.of(JsonType.OBJECT))
        && differInAProperty(one, other, depthLeft)) {
      return true;
    }
    Values.Union union = one.undecided();
    if (union != null) {
      return union.branches().stream()
          .allMatch(branch -> areDisjoint(one.choosing(union, branch), other, depthLeft));
    }
    return other.undecided() != null && areDisjoint(other, one, depthLeft);
  }

  private boolean shareNoCandidate(Values one, Values other) {
    List<JsonNode> candidates = one.candidates() != null ? one.candidates() : other.candidates();
    return candidates != null
        && candidates.stream()
            .noneMatch(
                value ->
                    !isOtherText(other, value) && accepts(one, value) && accepts(other, value));
  }

  /// Spares the validator the usual discriminator, which a union compares for each pair of
  /// branches.
  private boolean isOtherText(Values values, JsonNode value) {
    budget.step(0);
    return value.isTextual() && values.get("const").anyMatch(constant -> !constant.equals(value));
  }

  private boolean differInAProperty(Values one, Values other, int depthLeft) {
    return Stream.concat(one.required().stream(), other.required().stream())
        .distinct()
        .anyMatch(
            name ->
                areDisjoint(
                    one.property(name, budget), other.property(name, budget), depthLeft - 1));
  }

  /// Whether a value is one of the set.
  boolean accepts(Values values, JsonNode value) {
    return values.schemas().stream()
        .allMatch(schema -> validator.problem(schema, value, budget) == null);
  }
}
