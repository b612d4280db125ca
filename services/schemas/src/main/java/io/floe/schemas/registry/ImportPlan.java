package io.floe.schemas.registry;

import io.floe.model.schema.SchemaLimits;
import io.floe.model.schema.SchemaState;
import io.floe.model.schema.StoredSchema;
import io.floe.model.schema.SubjectVersion;
import io.floe.schemas.SchemaDefinition;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// What an import of another registry would write, and what prevents it.
///
/// @param registrations with referenced versions first
/// @param deletions versions to soft-delete after all registrations, with referrers first
/// @param foreignGuids a version of each id whose GUID at the source may not follow from its text
///   here
/// @param presentCount versions that the target has already
/// @param conflicts an import that has any writes nothing
public record ImportPlan(
    List<SourceVersion> registrations,
    List<SubjectVersion> deletions,
    List<SourceVersion> foreignGuids,
    int presentCount,
    List<String> conflicts) {

  /// One version of the source registry.
  ///
  /// @param guid null if the source serves none
  public record SourceVersion(
      SubjectVersion address,
      int id,
      @Nullable UUID guid,
      boolean isDeleted,
      SchemaDefinition definition) {}

  /// One id of the target registry, which may have lost its schema to a permanent deletion.
  ///
  /// @param sizeBytes what it and its versions count against the registry's limit
  public record KnownId(int id, String fingerprint, long sizeBytes, List<Use> versions) {
    /// A version that has the id.
    public record Use(String subject, int version, boolean deleted) {}

    public static KnownId of(SchemaState state, int id) {
      StoredSchema schema = state.schema(id);
      long bytes =
          SchemaLimits.ID_BYTES
              + (schema == null ? 0L : schema.sizeBytes())
              + (state.importedGuids().containsKey(id) ? SchemaLimits.ID_BYTES : 0);
      return new KnownId(
          id,
          Objects.requireNonNull(state.fingerprints().get(id)).hex(),
          bytes
              + state.uses(id).stream()
                  .mapToLong(use -> SchemaLimits.entryBytes(use.subject()))
                  .sum(),
          state.uses(id).stream()
              .map(use -> new Use(use.subject(), use.version(), !state.isLive(use)))
              .toList());
    }
  }

  public static ImportPlan of(List<SourceVersion> source, List<KnownId> target) {
    return new ImportPlanner(source, target).plan();
  }
}
