package io.floe.tables.work;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// How the older rows of a keyed table may differ from its source. A warning lasts until every row
/// that it concerns has been replaced or deleted.
///
/// @param all oldest first
record Warnings(List<Warning> all) {
  static final Warnings NONE = new Warnings(List.of());
  static final String PROPERTY = "floe.warnings";

  /// Every snapshot repeats them. An older one concerns a part of a newer one's rows.
  private static final int COUNT_MAX = 8;

  /// @param until it concerns the rows that this change would supersede
  /// @param text one line
  record Warning(Origin until, String text) {}

  /// Errors: `NumberFormatException`.
  static Warnings parse(String lines) {
    List<Warning> all = new ArrayList<>();
    for (String line : lines.lines().toList()) {
      String[] parts = line.split(" ", 2);
      all.add(new Warning(Origin.parse(parts[0]), parts[parts.length - 1]));
    }
    return new Warnings(all);
  }

  String format() {
    return all.stream()
        .map(each -> each.until().format() + " " + each.text())
        .collect(Collectors.joining("\n"));
  }

  Warnings plus(Origin until, String text) {
    Map<String, Warning> byText = new LinkedHashMap<>();
    all.forEach(each -> byText.put(each.text(), each));
    Warning added = new Warning(until, text.replaceAll("\\R", " "));
    byText.merge(added.text(), added, (old, _) -> until.supersedes(old.until()) ? added : old);
    return new Warnings(
        byText.values().stream().skip(Math.max(0, byText.size() - COUNT_MAX)).toList());
  }

  Warnings retain(Predicate<Warning> isNeeded) {
    return new Warnings(all.stream().filter(isNeeded).toList());
  }

  List<String> texts() {
    return all.stream().map(Warning::text).toList();
  }
}
