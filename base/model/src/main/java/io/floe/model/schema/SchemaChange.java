package io.floe.model.schema;

import java.util.UUID;

/// A change of the registry.
public sealed interface SchemaChange {
  /// [SubjectNames#GLOBAL] if the change is not about one subject.
  String subject();

  /// Adds a version to a subject.
  ///
  /// @param id 0 for the next one; any other needs the mode `IMPORT`
  /// @param version 0 for the next one
  record Register(String subject, StoredSchema schema, int id, int version)
      implements SchemaChange {}

  /// Deletes one version, or a subject with its settings.
  ///
  /// @param version 0 for the whole subject
  /// @param isPermanent removes what is soft-deleted already
  record Delete(String subject, int version, boolean isPermanent) implements SchemaChange {}

  /// Replaces the settings of a subject, which need not have a version.
  record Configure(String subject, RegistrySettings settings) implements SchemaChange {}

  /// Makes new ids start at `nextId`, unless they are higher already.
  record SkipIds(int nextId) implements SchemaChange {
    @Override
    public String subject() {
      return SubjectNames.GLOBAL;
    }
  }

  /// Gives an imported id the GUID that its source has published, and that records may carry.
  record ImportGuid(int id, UUID guid) implements SchemaChange {
    @Override
    public String subject() {
      return SubjectNames.GLOBAL;
    }
  }
}
