package io.floe.model.schema;

import io.floe.model.schema.SchemaChange.Configure;
import io.floe.model.schema.SchemaChange.Delete;
import io.floe.model.schema.SchemaChange.ImportGuid;
import io.floe.model.schema.SchemaChange.Register;
import io.floe.model.schema.SchemaChange.SkipIds;
import io.floe.model.schema.SchemaRefusal.Cause;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Decides changes of the registry. The state machine runs these rules for every entry of its log,
/// so neither they nor their messages may change within a feature level.
///
/// The proposer has checked compatibility against some revision. The change is stale if its
/// subject, a referenced subject or any settings have changed since. Changes of unrelated subjects
/// therefore do not conflict.
public final class SchemaRules {
  private final SchemaState state;
  private final long checkedRevision;

  private SchemaRules(SchemaState state, long checkedRevision) {
    this.state = state;
    this.checkedRevision = checkedRevision;
  }

  /// The change to apply, with its id and version, or null if the state has it already.
  ///
  /// Errors: [SchemaRefusal].
  public static @Nullable SchemaChange decide(
      SchemaState state, SchemaChange change, long checkedRevision) {
    SchemaRules rules = new SchemaRules(state, checkedRevision);
    if (change instanceof Register register) {
      return rules.register(register);
    }
    if (change instanceof Delete delete) {
      return rules.delete(delete);
    }
    if (change instanceof ImportGuid guid) {
      return rules.importGuid(guid);
    }
    return change instanceof Configure configure
        ? rules.configure(configure)
        : rules.skip((SkipIds) change);
  }

  private @Nullable Register register(Register change) {
    String name = change.subject();
    StoredSchema schema = change.schema();
    requireValidName(name);
    if (registered(state, name, schema.fingerprint(), change.id(), change.version(), false)
        != null) {
      return null;
    }
    requireFresh(name);
    requireWritable(name);
    boolean isImport = state.mode(name) == RegistryMode.IMPORT;
    if (isImport != (change.id() != 0)) {
      throw new SchemaRefusal(
          Cause.NOT_PERMITTED,
          isImport
              ? "subject '" + name + "' is in IMPORT mode, so a new schema must bring its id"
              : "subject '" + name + "' is not in IMPORT mode, so a schema cannot bring its id");
    }
    for (SchemaReference reference : schema.references()) {
      requireFresh(reference.subject());
      if (isImport
          ? state.version(reference.target()) == null
          : !state.isLive(reference.target())) {
        throw new SchemaRefusal(
            Cause.INVALID_SCHEMA,
            "the referenced " + reference.target().describe() + " does not exist");
      }
    }
    requireSize(schema);
    int id = isImport ? importedId(change) : assignedId(change);
    requireRoom(
        SchemaLimits.entryBytes(name)
            + (state.schema(id) == null ? schema.sizeBytes() : 0)
            + (state.fingerprints().containsKey(id) ? 0 : SchemaLimits.ID_BYTES));
    return new Register(name, schema, id, version(change, isImport));
  }

  /// The version that a registration would duplicate, or null. An import may be repeated after its
  /// version was soft-deleted.
  ///
  /// @param id 0 for any
  /// @param version 0 for any
  public static Subject.@Nullable Version registered(
      SchemaState state,
      String name,
      Fingerprint fingerprint,
      int id,
      int version,
      boolean includesDeleted) {
    Subject.Version known =
        version == 0
            ? state.find(name, fingerprint, includesDeleted)
            : state.version(new SubjectVersion(name, version));
    boolean isSame =
        known != null
            && fingerprint.equals(state.fingerprints().get(known.id()))
            && (id == 0 ? includesDeleted || !known.isDeleted() : id == known.id());
    return isSame ? known : null;
  }

  /// Errors: [SchemaRefusal] if no entry of the log could hold the schema.
  public static void requireSize(StoredSchema schema) {
    if (schema.sizeBytes() > SchemaLimits.SCHEMA_BYTES_MAX) {
      throw new SchemaRefusal(
          Cause.TOO_LARGE,
          "compressed, the schema has "
              + schema.sizeBytes()
              + " bytes; the limit is "
              + SchemaLimits.SCHEMA_BYTES_MAX);
    }
  }

  private int importedId(Register change) {
    requireImportable(change.id());
    Fingerprint known = state.fingerprints().get(change.id());
    if (known != null && !known.equals(change.schema().fingerprint())) {
      throw new SchemaRefusal(
          Cause.NOT_PERMITTED, "id " + change.id() + " belongs to another schema");
    }
    return change.id();
  }

  /// An import can give one schema several ids, of which a subject keeps its own.
  private int assignedId(Register change) {
    Fingerprint fingerprint = change.schema().fingerprint();
    Subject.Version earlier = state.find(change.subject(), fingerprint, true);
    Integer known = earlier != null ? Integer.valueOf(earlier.id()) : state.idOf(fingerprint);
    if (known == null && state.nextId() == Integer.MAX_VALUE) {
      throw new SchemaRefusal(Cause.FULL, "all schema ids are used up");
    }
    return known != null ? known : state.nextId();
  }

  private int version(Register change, boolean isImport) {
    Subject subject = state.subjects().get(change.subject());
    int last = subject == null ? 0 : subject.versions().lastKey();
    int given = change.version();
    if (given == 0 && last == Integer.MAX_VALUE) {
      throw new SchemaRefusal(
          Cause.FULL, "subject '" + change.subject() + "' has used up its versions");
    }
    SubjectVersion address = new SubjectVersion(change.subject(), given);
    if (given < 0 || state.version(address) != null) {
      throw new SchemaRefusal(Cause.NOT_PERMITTED, address.describe() + " is taken");
    }
    if (given != 0 && !isImport && given - 1 != last) {
      throw new SchemaRefusal(
          Cause.INVALID_SCHEMA, address.describe() + " does not follow its last version, " + last);
    }
    return given == 0 ? last + 1 : given;
  }

  private Delete delete(Delete change) {
    String name = change.subject();
    Subject subject = state.subjects().get(name);
    if (subject == null) {
      throw unknownSubject(name);
    }
    requireFresh(name);
    requireWritable(name);
    boolean isWhole = change.version() == 0;
    SubjectVersion address = new SubjectVersion(name, change.version());
    if (!isWhole && state.version(address) == null) {
      throw unknownVersion(address);
    }
    boolean isLive = isWhole ? !subject.live().isEmpty() : state.isLive(address);
    String what = isWhole ? "subject '" + name + "'" : address.describe();
    if (isLive && change.isPermanent()) {
      throw new SchemaRefusal(
          isWhole ? Cause.SUBJECT_NOT_SOFT_DELETED : Cause.VERSION_NOT_SOFT_DELETED,
          what + " must be soft-deleted before it is deleted permanently");
    }
    if (!isLive && !change.isPermanent()) {
      throw new SchemaRefusal(
          isWhole ? Cause.SUBJECT_SOFT_DELETED : Cause.VERSION_SOFT_DELETED,
          what + " is soft-deleted already");
    }
    for (int version : isWhole ? subject.versions().keySet() : List.of(change.version())) {
      requireUnreferenced(new SubjectVersion(name, version), change);
    }
    return change;
  }

  /// A soft-deleted schema stays readable, so what it references cannot be deleted permanently.
  private void requireUnreferenced(SubjectVersion target, Delete change) {
    for (int id : state.referrers(target)) {
      for (SubjectVersion use : state.uses(id)) {
        boolean isDeletedToo = change.version() == 0 && use.subject().equals(change.subject());
        if (!isDeletedToo && (change.isPermanent() || state.isLive(use))) {
          throw new SchemaRefusal(
              Cause.REFERENCED, target.describe() + " is referenced by the schema with id " + id);
        }
      }
    }
  }

  private @Nullable Configure configure(Configure change) {
    String name = change.subject();
    if (!name.equals(SubjectNames.GLOBAL)) {
      requireValidName(name);
    }
    requireFresh(name);
    RegistrySettings before = state.settings(name);
    if (before.equals(change.settings())) {
      return null;
    }
    if (!before.withMode(null).equals(change.settings().withMode(null))) {
      requireWritable(name);
    }
    if (before.equals(RegistrySettings.NONE) && !name.equals(SubjectNames.GLOBAL)) {
      requireRoom(SchemaLimits.entryBytes(name));
    }
    return change;
  }

  private @Nullable SkipIds skip(SkipIds change) {
    if (change.nextId() <= state.nextId()) {
      return null;
    }
    requireImportable(change.nextId() - 1);
    requireWritable(SubjectNames.GLOBAL);
    return change;
  }

  /// A GUID never changes its meaning. Ids share one only if they have the same schema.
  private @Nullable ImportGuid importGuid(ImportGuid change) {
    int id = change.id();
    StoredSchema schema = state.schema(id);
    if (schema == null) {
      throw new SchemaRefusal(Cause.UNKNOWN_SCHEMA, "there is no schema with id " + id);
    }
    UUID known = state.importedGuids().get(id);
    if (change.guid().equals(known)) {
      return null;
    }
    if (known != null) {
      throw new SchemaRefusal(Cause.NOT_PERMITTED, "id " + id + " has the GUID " + known);
    }
    state
        .importedGuids()
        .forEach(
            (other, guid) -> {
              if (guid.equals(change.guid())
                  && !schema.fingerprint().equals(state.fingerprints().get(other))) {
                throw new SchemaRefusal(
                    Cause.NOT_PERMITTED,
                    "GUID " + guid + " belongs to the schema with id " + other);
              }
            });
    requireRoom(SchemaLimits.ID_BYTES);
    return change;
  }

  private static void requireImportable(int id) {
    if (id < 1 || id > SchemaLimits.IMPORTED_ID_MAX) {
      throw new SchemaRefusal(
          Cause.NOT_PERMITTED, "id " + id + " is not from 1 to " + SchemaLimits.IMPORTED_ID_MAX);
    }
  }

  /// Errors: [SchemaRefusal] if no subject can have this name.
  public static void requireValidName(String name) {
    String problem = SubjectNames.problem(name);
    if (problem != null) {
      throw new SchemaRefusal(Cause.INVALID_SUBJECT, problem);
    }
  }

  private void requireFresh(String name) {
    Subject subject = state.subjects().get(name);
    if (state.settingsRevision() > checkedRevision
        || (subject != null && subject.revision() > checkedRevision)) {
      throw new SchemaRefusal(
          Cause.STALE, "the registry has changed since revision " + checkedRevision);
    }
  }

  private void requireWritable(String name) {
    RegistryMode mode = state.mode(name);
    if (mode.isReadOnly()) {
      String what = name.equals(SubjectNames.GLOBAL) ? "the registry" : "subject '" + name + "'";
      throw new SchemaRefusal(Cause.NOT_PERMITTED, what + " is in " + mode + " mode");
    }
  }

  private void requireRoom(int bytes) {
    if (state.sizeBytes() + bytes > SchemaLimits.REGISTRY_BYTES_MAX) {
      throw new SchemaRefusal(
          Cause.FULL,
          "the registry has reached its limit of "
              + SchemaLimits.REGISTRY_BYTES_MAX
              + " bytes; delete unused subjects permanently");
    }
  }

  public static SchemaRefusal unknownSubject(String name) {
    return new SchemaRefusal(Cause.UNKNOWN_SUBJECT, "there is no subject '" + name + "'");
  }

  public static SchemaRefusal unknownVersion(SubjectVersion address) {
    return new SchemaRefusal(Cause.UNKNOWN_VERSION, "there is no " + address.describe());
  }
}
