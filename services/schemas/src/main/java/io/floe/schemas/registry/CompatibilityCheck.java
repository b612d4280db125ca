package io.floe.schemas.registry;

import io.floe.model.schema.CompatibilityLevel;
import io.floe.model.schema.SchemaState;
import io.floe.model.schema.Subject;
import io.floe.schemas.ParsedSchema;
import io.floe.schemas.SchemaCache;
import java.util.ArrayList;
import java.util.List;

/// Checks a schema against earlier versions of a subject, at the subject's compatibility level.
final class CompatibilityCheck {
  private CompatibilityCheck() {}

  /// The versions that a registration is checked against, newest first.
  static List<Subject.Version> versionsToCheck(SchemaState state, String name) {
    Subject subject = state.subjects().get(name);
    List<Subject.Version> live = subject == null ? List.of() : subject.live().reversed();
    return state.compatibility(name).isTransitive() ? live : live.stream().limit(1).toList();
  }

  /// The problems with the first of `versions` that has any.
  static List<String> problems(
      SchemaState state,
      SchemaCache cache,
      String name,
      ParsedSchema schema,
      List<Subject.Version> versions) {
    CompatibilityLevel level = state.compatibility(name);
    List<String> problems = new ArrayList<>();
    for (Subject.Version version :
        level == CompatibilityLevel.NONE ? List.<Subject.Version>of() : versions) {
      ParsedSchema earlier = cache.parse(state, state.schema(version));
      if (level.isBackward()) {
        String roles =
            " (%s: the new schema reads, and version %d writes)".formatted(level, version.number());
        schema.problemsReading(earlier).forEach(problem -> problems.add(problem + roles));
      }
      if (level.isForward()) {
        String roles =
            " (%s: version %d reads, and the new schema writes)".formatted(level, version.number());
        earlier.problemsReading(schema).forEach(problem -> problems.add(problem + roles));
      }
      if (!problems.isEmpty()) {
        break;
      }
    }
    return problems;
  }
}
