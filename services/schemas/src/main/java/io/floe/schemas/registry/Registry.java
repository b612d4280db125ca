package io.floe.schemas.registry;

import io.floe.model.schema.SchemaChange;
import io.floe.model.schema.SchemaRefusal;
import io.floe.model.schema.SchemaRefusal.Cause;
import io.floe.model.schema.SchemaRules;
import io.floe.model.schema.SchemaState;
import io.floe.model.schema.StoredSchema;
import io.floe.model.schema.Subject;
import io.floe.schemas.ParsedSchema;
import io.floe.schemas.SchemaCache;
import io.floe.schemas.SchemaDefinition;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The registry's operations for one caller. Each change is planned on the latest state, and
/// planned again if another change of the same subject came first.
///
/// Thread-safety: that of the store. Errors: `SchemaRefusal`, and what the store throws.
public final class Registry {
  /// In each round, one of the changes that race for a subject wins.
  private static final int ATTEMPTS_MAX = 50;

  private final RegistryStore store;
  private final SchemaCache cache;

  /// A version with its schema.
  public record Found(String subject, Subject.Version version, SchemaState state) {
    public StoredSchema schema() {
      return state.schema(version);
    }
  }

  /// A schema for a subject.
  ///
  /// @param id 0 unless it is imported
  /// @param version 0 for the next one
  public record Submission(
      String subject, SchemaDefinition definition, boolean normalizes, int id, int version) {}

  public Registry(RegistryStore store, SchemaCache cache) {
    this.store = store;
    this.cache = cache;
  }

  /// See [RegistryStore#latest].
  public SchemaState latest() {
    return store.latest();
  }

  /// Answers from this node's state, which needs no quorum. A refusal may only mean that this node
  /// is behind, so it is confirmed on the latest state.
  public <T> T find(Function<SchemaState, T> query) {
    try {
      return query.apply(store.local());
    } catch (SchemaRefusal _) {
      return query.apply(store.latest());
    }
  }

  public Found version(String subject, int number, boolean includesDeleted) {
    Function<SchemaState, Found> query =
        state -> new Found(subject, Versions.one(state, subject, number, includesDeleted), state);
    return number == Versions.LATEST ? query.apply(store.latest()) : find(query);
  }

  public ParsedSchema parsed(SchemaState state, StoredSchema schema) {
    return cache.parse(state, schema);
  }

  /// The version of a subject that has a schema.
  public Found lookUp(Submission request, boolean includesDeleted) {
    return find(
        state -> {
          var _ = Versions.of(state, request.subject(), includesDeleted);
          Subject.Version version =
              existing(state, request, parse(state, request), includesDeleted);
          if (version == null) {
            throw new SchemaRefusal(
                Cause.UNKNOWN_SCHEMA,
                "subject '" + request.subject() + "' does not have this schema");
          }
          return new Found(request.subject(), version, state);
        });
  }

  /// Why a schema could not be registered; empty if it could.
  ///
  /// @param number the only version to check against; 0 for those that a registration would use
  public List<String> check(Submission request, int number) {
    SchemaState state = store.latest();
    String name = request.subject();
    ParsedSchema schema = parse(state, request);
    if (number == 0 && existing(state, request, schema, false) != null) {
      return List.of();
    }
    schema.validate();
    List<Subject.Version> versions = CompatibilityCheck.versionsToCheck(state, name);
    if (number > 0 || (number == Versions.LATEST && !versions.isEmpty())) {
      versions = List.of(Versions.one(state, name, number, false));
    }
    return CompatibilityCheck.problems(state, cache, name, schema, versions);
  }

  /// Adds a schema to a subject, unless the subject has it.
  public Found register(Submission request) {
    String name = request.subject();
    SchemaRules.requireValidName(name);
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      SchemaState state = store.latest();
      ParsedSchema schema = parse(state, request);
      Subject.Version known = existing(state, request, schema, false);
      if (known != null) {
        return new Found(name, known, state);
      }
      SchemaChange change =
          new SchemaChange.Register(name, schema.stored(), request.id(), request.version());
      var _ = SchemaRules.decide(state, change, state.revision());
      if (request.id() == 0) {
        requireAcceptable(state, name, schema);
      }
      if (store.propose(change, state.revision())) {
        SchemaState after = store.local();
        known = after.revision() > state.revision() ? exact(after, request, schema, false) : null;
        if (known != null) {
          return new Found(name, known, after);
        }
      }
    }
    throw contended(name);
  }

  private void requireAcceptable(SchemaState state, String name, ParsedSchema schema) {
    schema.validate();
    List<String> problems =
        CompatibilityCheck.problems(
            state, cache, name, schema, CompatibilityCheck.versionsToCheck(state, name));
    if (!problems.isEmpty()) {
      throw new SchemaRefusal(
          Cause.INCOMPATIBLE,
          "the schema is incompatible with subject '" + name + "': " + String.join("; ", problems));
    }
  }

  /// An imported schema stays as it is, so that its id means what it meant at the source.
  private ParsedSchema parse(SchemaState state, Submission request) {
    ParsedSchema schema = cache.parse(state, request.definition());
    return normalizes(state, request) ? schema.normalized() : schema;
  }

  private static boolean normalizes(SchemaState state, Submission request) {
    return request.id() == 0 && (request.normalizes() || state.normalizes(request.subject()));
  }

  /// A normalized schema also equals a version that was registered without normalization.
  private Subject.@Nullable Version existing(
      SchemaState state, Submission request, ParsedSchema schema, boolean includesDeleted) {
    Subject.Version exact = exact(state, request, schema, includesDeleted);
    Subject subject = state.subjects().get(request.subject());
    if (exact != null || subject == null || request.version() != 0 || !normalizes(state, request)) {
      return exact;
    }
    return List.copyOf(subject.all()).reversed().stream()
        .filter(version -> includesDeleted || !version.isDeleted())
        .filter(
            version ->
                cache
                    .parse(state, state.schema(version))
                    .normalized()
                    .fingerprint()
                    .equals(schema.fingerprint()))
        .findFirst()
        .orElse(null);
  }

  private static Subject.@Nullable Version exact(
      SchemaState state, Submission request, ParsedSchema schema, boolean includesDeleted) {
    return SchemaRules.registered(
        state,
        request.subject(),
        schema.fingerprint(),
        request.id(),
        request.version(),
        includesDeleted);
  }

  /// Returns the numbers of the versions that it has deleted.
  ///
  /// @param number 0 for the whole subject; may be [Versions#LATEST]
  public List<Integer> delete(String name, int number, boolean isPermanent) {
    IntFunction<SchemaChange> deletion =
        version -> new SchemaChange.Delete(name, version, isPermanent);
    SchemaState before =
        change(
            name,
            state ->
                deletion.apply(
                    number == Versions.LATEST
                        ? Versions.one(state, name, number, isPermanent).number()
                        : number));
    return number == 0
        ? Versions.of(before, name, isPermanent).stream().map(Subject.Version::number).toList()
        : List.of(Versions.one(before, name, number, isPermanent).number());
  }

  /// Makes the change that `plan` derives from the latest state, and returns that state.
  public SchemaState change(String subject, Function<SchemaState, SchemaChange> plan) {
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      SchemaState state = store.latest();
      SchemaChange change = plan.apply(state);
      if (SchemaRules.decide(state, change, state.revision()) == null
          || store.propose(change, state.revision())) {
        return state;
      }
    }
    throw contended(subject);
  }

  private static SchemaRefusal contended(String subject) {
    return new SchemaRefusal(
        Cause.STALE, "other changes of subject '" + subject + "' keep coming first; try again");
  }
}
