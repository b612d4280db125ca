package io.floe.schemas;

import io.floe.model.schema.SchemaFormat;
import io.floe.model.schema.SchemaRefusal;
import io.floe.model.schema.SchemaRefusal.Cause;
import io.floe.model.schema.SchemaRules;
import io.floe.model.schema.SchemaState;
import io.floe.model.schema.StoredSchema;
import io.floe.model.schema.Subject;
import io.floe.model.schema.SubjectVersion;
import java.util.List;

/// Finds subjects and versions in a state.
///
/// Errors: `SchemaRefusal`.
public final class Versions {
  /// Stands for a subject's newest version.
  public static final int LATEST = -1;

  private Versions() {}

  /// The versions of a subject, oldest first. It must have one.
  public static List<Subject.Version> of(SchemaState state, String name, boolean includesDeleted) {
    Subject subject = state.subjects().get(name);
    List<Subject.Version> versions =
        subject == null ? List.of() : includesDeleted ? List.copyOf(subject.all()) : subject.live();
    if (versions.isEmpty()) {
      throw SchemaRules.unknownSubject(name);
    }
    return versions;
  }

  /// One version of a subject.
  ///
  /// @param number may be [#LATEST]
  public static Subject.Version one(
      SchemaState state, String name, int number, boolean includesDeleted) {
    List<Subject.Version> versions = of(state, name, includesDeleted);
    Subject.Version version =
        number == LATEST ? versions.getLast() : state.version(new SubjectVersion(name, number));
    if (version == null || (version.isDeleted() && !includesDeleted)) {
      throw SchemaRules.unknownVersion(new SubjectVersion(name, number));
    }
    return version;
  }

  /// The id of the schema of values that name none: the latest live JSON Schema of the first
  /// subject that has one. 0 if no subject has one.
  public static int latestJsonSchemaId(SchemaState state, List<String> subjects) {
    for (String name : subjects) {
      Subject subject = state.subjects().get(name);
      if (subject != null) {
        for (Subject.Version version : subject.live().reversed()) {
          if (state.schema(version).format() == SchemaFormat.JSON) {
            return version.id();
          }
        }
      }
    }
    return 0;
  }

  public static StoredSchema schema(SchemaState state, int id) {
    StoredSchema schema = state.schema(id);
    if (schema == null) {
      throw new SchemaRefusal(Cause.UNKNOWN_SCHEMA, "there is no schema with id " + id);
    }
    return schema;
  }
}
