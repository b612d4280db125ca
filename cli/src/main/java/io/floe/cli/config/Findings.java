package io.floe.cli.config;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The mistakes and warnings found so far, in their order and without repeats.
final class Findings {
  private final Set<String> mistakes = new LinkedHashSet<>();
  private final Set<String> warnings = new LinkedHashSet<>();

  void mistake(String message) {
    mistakes.add(message);
  }

  void mistake(Setting setting, String problem) {
    mistake(setting.label() + ": " + problem);
  }

  void warning(String message) {
    warnings.add(message);
  }

  void warning(Setting setting, String problem) {
    warning(setting.label() + ": " + problem);
  }

  List<String> mistakes() {
    return List.copyOf(mistakes);
  }

  List<String> warnings() {
    return List.copyOf(warnings);
  }
}
