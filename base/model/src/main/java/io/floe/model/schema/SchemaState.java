package io.floe.model.schema;

import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.PSortedSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/// The schema registry at one revision.
///
/// An id keeps its fingerprint for ever, and its schema while a version uses it.
///
/// Thread-safety: immutable.
public final class SchemaState {
  public static final SchemaState EMPTY = new Draft().done();

  private final long revision;
  private final long settingsRevision;
  private final int nextId;
  private final long sizeBytes;
  private final PSortedMap<Integer, Fingerprint> fingerprints;
  private final PSortedMap<Integer, UUID> importedGuids;
  private final PSortedMap<Integer, StoredSchema> schemas;
  private final PSortedMap<String, Subject> subjects;
  private final PSortedMap<String, RegistrySettings> settings;
  private final PSortedMap<Fingerprint, Integer> lowestIds;
  private final PSortedMap<Integer, PSortedSet<SubjectVersion>> uses;
  private final PSortedMap<SubjectVersion, PSortedSet<Integer>> referrers;

  private SchemaState(Draft draft) {
    revision = draft.revision;
    settingsRevision = draft.settingsRevision;
    nextId = draft.nextId;
    sizeBytes = draft.sizeBytes;
    fingerprints = draft.fingerprints;
    importedGuids = draft.importedGuids;
    schemas = draft.schemas;
    subjects = draft.subjects;
    settings = draft.settings;
    lowestIds = draft.lowestIds;
    uses = draft.uses;
    referrers = draft.referrers;
  }

  /// The number of changes so far.
  public long revision() {
    return revision;
  }

  /// The revision at the last change of any settings.
  public long settingsRevision() {
    return settingsRevision;
  }

  public int nextId() {
    return nextId;
  }

  /// What counts against [SchemaLimits#REGISTRY_BYTES_MAX].
  public long sizeBytes() {
    return sizeBytes;
  }

  /// Every id that has ever had a schema.
  public PSortedMap<Integer, Fingerprint> fingerprints() {
    return fingerprints;
  }

  /// By id, the GUIDs that an import has brought because they do not follow from the schema's text.
  public PSortedMap<Integer, UUID> importedGuids() {
    return importedGuids;
  }

  public @Nullable StoredSchema schema(int id) {
    return schemas.get(id);
  }

  /// The schema of a version of this state.
  public StoredSchema schema(Subject.Version version) {
    return Objects.requireNonNull(schemas.get(version.id()));
  }

  /// The lowest id that has ever had this schema, or null.
  public @Nullable Integer idOf(Fingerprint fingerprint) {
    return lowestIds.get(fingerprint);
  }

  /// Every subject, in name order.
  public PSortedMap<String, Subject> subjects() {
    return subjects;
  }

  public Subject.@Nullable Version version(SubjectVersion address) {
    Subject subject = subjects.get(address.subject());
    return subject == null ? null : subject.versions().get(address.version());
  }

  /// Whether a version exists and is not soft-deleted.
  public boolean isLive(SubjectVersion address) {
    Subject.Version version = version(address);
    return version != null && !version.isDeleted();
  }

  /// The newest version of a subject that has this schema, or null.
  public Subject.@Nullable Version find(
      String name, Fingerprint fingerprint, boolean includesDeleted) {
    Subject subject = subjects.get(name);
    if (subject != null) {
      for (Subject.Version version : subject.versions().descendingMap().values()) {
        if ((includesDeleted || !version.isDeleted())
            && fingerprint.equals(fingerprints.get(version.id()))) {
          return version;
        }
      }
    }
    return null;
  }

  /// The versions that have an id, including soft-deleted ones.
  public PSortedSet<SubjectVersion> uses(int id) {
    return uses.getOrDefault(id, TreePSet.empty());
  }

  /// The ids of the schemas that reference a version.
  public PSortedSet<Integer> referrers(SubjectVersion address) {
    return referrers.getOrDefault(address, TreePSet.empty());
  }

  /// All settings that were set, by subject.
  public PSortedMap<String, RegistrySettings> settings() {
    return settings;
  }

  /// What was set for a subject, or for [SubjectNames#GLOBAL].
  public RegistrySettings settings(String subject) {
    return settings.getOrDefault(subject, RegistrySettings.NONE);
  }

  public CompatibilityLevel compatibility(String subject) {
    return inherited(subject, RegistrySettings::compatibility, CompatibilityLevel.BACKWARD);
  }

  public boolean normalizes(String subject) {
    return inherited(subject, RegistrySettings::normalize, false);
  }

  public boolean validatesNewSchemas(String subject) {
    return inherited(subject, RegistrySettings::validateNewSchemas, true);
  }

  public RegistryMode mode(String subject) {
    return settings(SubjectNames.GLOBAL).mode() == RegistryMode.READONLY_OVERRIDE
        ? RegistryMode.READONLY_OVERRIDE
        : inherited(subject, RegistrySettings::mode, RegistryMode.READWRITE);
  }

  private <T> T inherited(
      String subject, Function<RegistrySettings, @Nullable T> setting, T otherwise) {
    T own = setting.apply(settings(subject));
    T global = setting.apply(settings(SubjectNames.GLOBAL));
    return own != null ? own : global != null ? global : otherwise;
  }

  /// The state after a change that [SchemaRules] has returned.
  @SuppressWarnings("IfChainToSwitch") // This module compiles for JDK 17.
  public SchemaState apply(SchemaChange change) {
    Draft draft = new Draft(this);
    draft.revision++;
    if (change instanceof SchemaChange.Register register) {
      draft.putId(register.id(), register.schema().fingerprint());
      draft.putSchema(register.id(), register.schema());
      draft.putVersion(
          register.subject(),
          draft.revision,
          new Subject.Version(register.version(), register.id(), false));
    } else if (change instanceof SchemaChange.Delete delete) {
      draft.delete(delete);
    } else if (change instanceof SchemaChange.Configure configure) {
      draft.putSettings(configure.subject(), configure.settings());
      draft.settingsRevision = draft.revision;
    } else if (change instanceof SchemaChange.ImportGuid imported) {
      draft.putGuid(imported.id(), imported.guid());
    } else {
      draft.nextId = Math.max(nextId, ((SchemaChange.SkipIds) change).nextId());
    }
    return draft.done();
  }

  /// The state in which the next `count` ids are never assigned.
  public SchemaState skipping(long count) {
    return apply(new SchemaChange.SkipIds((int) Math.min(Integer.MAX_VALUE, nextId + count)));
  }

  /// A state while it is made. It keeps the indexes and the size in step.
  public static final class Draft {
    public long revision;
    public long settingsRevision;
    public int nextId = 1;
    private long sizeBytes;
    private PSortedMap<Integer, Fingerprint> fingerprints = TreePMap.empty();
    private PSortedMap<Integer, UUID> importedGuids = TreePMap.empty();
    private PSortedMap<Integer, StoredSchema> schemas = TreePMap.empty();
    private PSortedMap<String, Subject> subjects = TreePMap.empty();
    private PSortedMap<String, RegistrySettings> settings = TreePMap.empty();
    private PSortedMap<Fingerprint, Integer> lowestIds = TreePMap.empty();
    private PSortedMap<Integer, PSortedSet<SubjectVersion>> uses = TreePMap.empty();
    private PSortedMap<SubjectVersion, PSortedSet<Integer>> referrers = TreePMap.empty();

    public Draft() {}

    private Draft(SchemaState state) {
      revision = state.revision;
      settingsRevision = state.settingsRevision;
      nextId = state.nextId;
      sizeBytes = state.sizeBytes;
      fingerprints = state.fingerprints;
      importedGuids = state.importedGuids;
      schemas = state.schemas;
      subjects = state.subjects;
      settings = state.settings;
      lowestIds = state.lowestIds;
      uses = state.uses;
      referrers = state.referrers;
    }

    /// Errors: `IllegalArgumentException` if the id has another meaning.
    public void putId(int id, Fingerprint fingerprint) {
      Fingerprint known = fingerprints.get(id);
      if (known == null) {
        fingerprints = fingerprints.plus(id, fingerprint);
        lowestIds =
            lowestIds.plus(fingerprint, Math.min(id, lowestIds.getOrDefault(fingerprint, id)));
        sizeBytes += SchemaLimits.ID_BYTES;
        nextId = Math.max(nextId, id + 1);
      } else if (!known.equals(fingerprint)) {
        throw new IllegalArgumentException("schema id " + id + " would change its meaning");
      }
    }

    /// Stores the imported GUID of an id that has none.
    public void putGuid(int id, UUID guid) {
      importedGuids = importedGuids.plus(id, guid);
      sizeBytes += SchemaLimits.ID_BYTES;
    }

    /// Stores the schema of an id, unless the id has one.
    public void putSchema(int id, StoredSchema schema) {
      if (!schemas.containsKey(id)) {
        schemas = schemas.plus(id, schema);
        sizeBytes += schema.sizeBytes();
        schema.references().forEach(each -> referrers = with(referrers, each.target(), id));
      }
    }

    /// Adds or replaces a version.
    ///
    /// Errors: `IllegalArgumentException` if its id has no schema.
    public void putVersion(String name, long changedAt, Subject.Version version) {
      if (!schemas.containsKey(version.id())) {
        throw new IllegalArgumentException("schema id " + version.id() + " has no schema");
      }
      Subject subject = subjects.get(name);
      PSortedMap<Integer, Subject.Version> versions =
          subject == null ? TreePMap.empty() : subject.versions();
      if (!versions.containsKey(version.number())) {
        sizeBytes += SchemaLimits.entryBytes(name);
        uses = with(uses, version.id(), new SubjectVersion(name, version.number()));
      }
      subjects =
          subjects.plus(
              name, new Subject(name, changedAt, versions.plus(version.number(), version)));
    }

    public void putSettings(String subject, RegistrySettings given) {
      int countBefore = settings.size();
      settings =
          given.equals(RegistrySettings.NONE)
              ? settings.minus(subject)
              : settings.plus(subject, given);
      sizeBytes += (long) (settings.size() - countBefore) * SchemaLimits.entryBytes(subject);
    }

    private void delete(SchemaChange.Delete delete) {
      String name = delete.subject();
      for (Subject.Version version : Objects.requireNonNull(subjects.get(name)).all()) {
        if (delete.version() != 0 && delete.version() != version.number()) {
          continue;
        }
        if (delete.isPermanent()) {
          remove(name, version);
        } else {
          putVersion(name, revision, new Subject.Version(version.number(), version.id(), true));
        }
      }
      if (delete.version() == 0 && settings.containsKey(name)) {
        putSettings(name, RegistrySettings.NONE);
        settingsRevision = revision;
      }
    }

    private void remove(String name, Subject.Version version) {
      var rest = Objects.requireNonNull(subjects.get(name)).versions().minus(version.number());
      subjects =
          rest.isEmpty()
              ? subjects.minus(name)
              : subjects.plus(name, new Subject(name, revision, rest));
      sizeBytes -= SchemaLimits.entryBytes(name);
      int id = version.id();
      uses = without(uses, id, new SubjectVersion(name, version.number()));
      if (!uses.containsKey(id)) {
        StoredSchema schema = Objects.requireNonNull(schemas.get(id));
        schemas = schemas.minus(id);
        sizeBytes -= schema.sizeBytes();
        schema.references().forEach(each -> referrers = without(referrers, each.target(), id));
      }
    }

    private static <K, V extends Comparable<? super V>> PSortedMap<K, PSortedSet<V>> with(
        PSortedMap<K, PSortedSet<V>> index, K key, V value) {
      return index.plus(key, index.getOrDefault(key, TreePSet.<V>empty()).plus(value));
    }

    private static <K, V extends Comparable<? super V>> PSortedMap<K, PSortedSet<V>> without(
        PSortedMap<K, PSortedSet<V>> index, K key, V value) {
      PSortedSet<V> rest = index.getOrDefault(key, TreePSet.<V>empty()).minus(value);
      return rest.isEmpty() ? index.minus(key) : index.plus(key, rest);
    }

    public SchemaState done() {
      return new SchemaState(this);
    }
  }
}
