package io.floe.checks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/// The findings that an upgrade of Error Prone brought to unchanged files. It needs no git history.
record LintBaseline(List<Entry> entries) {
  record Entry(String objectId, String check, Path file) {
    boolean isCurrent() {
      return Files.isRegularFile(file) && new CheckedSources(Set.of(objectId)).contains(file);
    }
  }

  /// Parses lines of an object id, a check and a path below `root`.
  static LintBaseline parse(Path root, String text) {
    return new LintBaseline(
        text.lines()
            .filter(line -> !line.isBlank() && !line.startsWith("#"))
            .map(line -> line.split(" ", 3))
            .map(words -> new Entry(words[0], words[1], root.resolve(words[2])))
            .toList());
  }

  static LintBaseline of(Path checkout) throws IOException {
    return parse(checkout, Files.readString(checkout.resolve("tooling/checks/lint-baseline.txt")));
  }

  /// Whether a finding, written as `FILE:LINE: [CHECK] MESSAGE`, is exempt.
  boolean exempts(String finding) {
    return entries.stream()
        .filter(entry -> finding.strip().startsWith(entry.file() + ":"))
        .anyMatch(entry -> finding.contains(": [" + entry.check() + "] ") && entry.isCurrent());
  }
}
