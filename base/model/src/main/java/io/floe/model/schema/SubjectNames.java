package io.floe.model.schema;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The names of subjects.
public final class SubjectNames {
  /// Stands for the global settings.
  public static final String GLOBAL = "";

  private SubjectNames() {}

  /// Why a subject cannot have this name, or null.
  public static @Nullable String problem(String name) {
    if (name.isEmpty() || sizeBytes(name) > SchemaLimits.SUBJECT_BYTES_MAX) {
      return "a subject's name must have 1 to " + SchemaLimits.SUBJECT_BYTES_MAX + " bytes";
    }
    if (name.codePoints()
        .anyMatch(c -> Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE)) {
      return "a subject's name must be Unicode text without control characters";
    }
    if (name.equals(".") || name.equals("..")) {
      return "a subject cannot be named '.' or '..', which URLs drop";
    }
    return name.startsWith(":.")
        ? "subject '" + name + "' is in a context; contexts are not supported"
        : null;
  }

  /// The topic whose ACLs apply: `T` for `T-key` and `T-value`, and otherwise the name itself.
  public static String topic(String subject) {
    for (String suffix : List.of("-key", "-value")) {
      if (subject.endsWith(suffix) && subject.length() > suffix.length()) {
        return subject.substring(0, subject.length() - suffix.length());
      }
    }
    return subject;
  }

  static int sizeBytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }
}
