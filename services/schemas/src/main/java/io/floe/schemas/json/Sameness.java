package io.floe.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/// Whether two schemas differ in nothing but annotations, also in what they reference.
///
/// Thread-safety: none.
final class Sameness {
  private record Pair(Place one, Place other) {}

  private final Set<Pair> knownSame = new HashSet<>();
  private final Set<Pair> knownDifferent = new HashSet<>();
  private final Budget budget;

  Sameness(Budget budget) {
    this.budget = budget;
  }

  boolean isSame(Place one, Place other) {
    Pair pair = new Pair(one, other);
    boolean isSame = areSame(new ArrayDeque<>(List.of(pair)));
    if (!isSame) {
      knownDifferent.add(pair);
    }
    return isSame;
  }

  /// Whether the schemas agree in some keywords, including in which of them they lack.
  boolean isSameIn(List<String> names, Place one, Place other) {
    Deque<Pair> due = new ArrayDeque<>();
    return names.stream().allMatch(name -> agree(name, one, other, due)) && areSame(due);
  }

  private boolean areSame(Deque<Pair> due) {
    Set<Pair> seen = new HashSet<>();
    while (!due.isEmpty()) {
      Pair pair = due.removeFirst();
      budget.step(0);
      if (knownDifferent.contains(pair)
          || (!knownSame.contains(pair)
              && seen.add(pair)
              && !agree(pair.one(), pair.other(), due))) {
        return false;
      }
    }
    knownSame.addAll(seen);
    return true;
  }

  private static boolean agree(Place one, Place other, Deque<Pair> due) {
    if (!one.node().isObject() || !other.node().isObject()) {
      return one.node().equals(other.node());
    }
    List<Keyword> keywords = one.keywords();
    return keywords.size() == other.keywords().size()
        && keywords.stream().allMatch(keyword -> agree(keyword.name(), one, other, due));
  }

  /// Compares a keyword's value, and adds the schemas in it to `due`.
  private static boolean agree(String name, Place one, Place other, Deque<Pair> due) {
    JsonNode mine = one.get(name);
    JsonNode theirs = other.get(name);
    Keyword keyword = Keyword.of(name, one.draft());
    if (keyword == null || mine.isMissingNode() || theirs.isMissingNode()) {
      return mine.isMissingNode() && theirs.isMissingNode();
    }
    if (name.equals("$ref")) {
      return due.add(new Pair(one.target(), other.target()));
    }
    if (keyword.shape() == Keyword.Shape.NONE) {
      return !keyword.isDynamicReference() && mine.equals(theirs);
    }
    if (keyword.shape() == Keyword.Shape.NAMED_SCHEMAS) {
      return mine.size() == theirs.size()
          && mine.propertyStream()
              .allMatch(
                  each ->
                      theirs.has(each.getKey())
                          && due.add(
                              new Pair(
                                  one.within(each.getValue()),
                                  other.within(theirs.get(each.getKey())))));
    }
    List<Place> left = one.schemas(name);
    List<Place> right = other.schemas(name);
    return mine.isArray() == theirs.isArray()
        && left.size() == right.size()
        && IntStream.range(0, left.size())
            .allMatch(i -> due.add(new Pair(left.get(i), right.get(i))));
  }
}
