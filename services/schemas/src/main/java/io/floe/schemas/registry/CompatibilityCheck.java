package io.floe.schemas.registry;

import io.floe.model.schema.CompatibilityLevel;
import io.floe.model.schema.SchemaRefusal;
import io.floe.model.schema.SchemaState;
import io.floe.model.schema.Subject;
import io.floe.schemas.ParsedSchema;
import io.floe.schemas.SchemaCache;
import io.floe.schemas.format.Incompatibility;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Checks a schema against earlier versions of a subject, at the subject's compatibility level.
final class CompatibilityCheck {
  private CompatibilityCheck() {}

  /// The versions that a registration is checked against, newest first.
  static List<Subject.Version> versionsToCheck(SchemaState state, String name) {
    Subject subject = state.subjects().get(name);
    List<Subject.Version> live = subject == null ? List.of() : subject.live().reversed();
    return state.compatibility(name).isTransitive() ? live : live.stream().limit(1).toList();
  }

  /// The [ConfluentMessages] about the first of `versions` that has any problem.
  ///
  /// Errors: `SchemaRefusal` once the check is abandoned.
  static List<String> problems(
      SchemaState state,
      SchemaCache cache,
      String name,
      ParsedSchema schema,
      List<Subject.Version> versions,
      BooleanSupplier isAbandoned) {
    CompatibilityLevel level = state.compatibility(name);
    for (Subject.Version version :
        level == CompatibilityLevel.NONE ? List.<Subject.Version>of() : versions) {
      ParsedSchema earlier = cache.parse(state, state.schema(version));
      List<Incompatibility> problems = new ArrayList<>();
      if (level.isBackward()) {
        String roles =
            " (%s: the new schema reads, and version %d writes)".formatted(level, version.number());
        schema
            .problemsReading(earlier, isAbandoned)
            .forEach(problem -> problems.add(with(roles, problem)));
      }
      if (level.isForward()) {
        String roles =
            " (%s: version %d reads, and the new schema writes)".formatted(level, version.number());
        earlier
            .problemsReading(schema, isAbandoned)
            .forEach(problem -> problems.add(with(roles, problem)));
      }
      if (isAbandoned.getAsBoolean()) {
        throw new SchemaRefusal(
            SchemaRefusal.Cause.STALE,
            "the check was stopped, because the client has closed its connection");
      }
      if (!problems.isEmpty()) {
        return ConfluentMessages.of(problems, version.number(), level);
      }
    }
    return List.of();
  }

  private static Incompatibility with(String roles, Incompatibility problem) {
    return new Incompatibility(problem.type(), problem.description() + roles);
  }
}
