package io.floe.http.registry;

import io.floe.http.rest.Problem;
import io.floe.model.schema.RegistryMode;
import io.floe.model.schema.SchemaLimits;
import io.floe.model.schema.SchemaState;
import io.floe.model.schema.Subject;
import io.floe.model.schema.SubjectVersion;
import io.floe.schemas.Versions;
import io.floe.schemas.registry.Registry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The routes about subjects and their versions.
final class SubjectHandlers {
  private SubjectHandlers() {}

  private static Stream<Subject> visible(RegistryCall request, SchemaState state) {
    String prefix = request.subjectPrefix();
    return state.subjects().values().stream()
        .filter(
            subject ->
                subject.name().startsWith(prefix) && request.rights().maySee(subject.name()));
  }

  /// Which subjects or versions the parameters `deleted` and `deletedOnly` select, by whether they
  /// are soft-deleted.
  private static Predicate<Boolean> selection(RegistryCall request) {
    boolean isDeletedOnly = request.flag("deletedOnly");
    boolean includesDeleted = isDeletedOnly || request.flag("deleted");
    return isDeleted -> isDeleted ? includesDeleted : !isDeletedOnly;
  }

  static Object list(RegistryCall request) {
    Predicate<Boolean> selection = selection(request);
    return request.page(
        visible(request, request.registry().latest())
            .filter(subject -> selection.test(subject.live().isEmpty()))
            .map(Subject::name));
  }

  static Object schemas(RegistryCall request) {
    SchemaState state = request.registry().latest();
    boolean includesDeleted = request.flag("deleted");
    boolean isLatestOnly = request.flag("latestOnly");
    // No schema has a rule.
    boolean isNone = !Objects.toString(request.call().query("ruleType"), "").isEmpty();
    Stream<Registry.Found> all =
        visible(request, state)
            .flatMap(
                subject -> {
                  List<Subject.Version> versions =
                      includesDeleted ? List.copyOf(subject.all()) : subject.live();
                  return versions.stream()
                      .skip(isLatestOnly ? Math.max(0, versions.size() - 1) : 0)
                      .map(version -> new Registry.Found(subject.name(), version, state));
                });
    return bounded(request, request.page(isNone ? Stream.of() : all));
  }

  /// Compressed schemas that share their ids could otherwise fill the heap.
  private static List<Map<String, Object>> bounded(
      RegistryCall request, List<Registry.Found> versions) {
    List<Map<String, Object>> schemas = new ArrayList<>();
    long chars = 0;
    for (Registry.Found version : versions) {
      schemas.add(SchemaJson.of(request, version));
      chars += String.valueOf(schemas.getLast().get("schema")).length();
      if (chars > SchemaLimits.REGISTRY_BYTES_MAX) {
        throw Problem.invalid(
            "limit",
            "must be lower: these schemas have more than "
                + SchemaLimits.REGISTRY_BYTES_MAX
                + " characters");
      }
    }
    return schemas;
  }

  static Object versions(RegistryCall request) {
    Predicate<Boolean> selection = selection(request);
    boolean negatesDeleted = request.flag("deletedAsNegative");
    return request.page(
        Versions.of(request.registry().latest(), request.subject(), selection.test(true)).stream()
            .filter(version -> selection.test(version.isDeleted()))
            .map(
                version ->
                    negatesDeleted && version.isDeleted() ? -version.number() : version.number()));
  }

  private static Registry.Found found(RegistryCall request) {
    return request
        .registry()
        .version(request.subject(), request.version(), request.flag("deleted"));
  }

  static Object version(RegistryCall request) {
    return SchemaJson.of(request, found(request));
  }

  static Object text(RegistryCall request) {
    Registry.Found found = found(request);
    return RegistryCall.raw(request.text(found.state(), found.schema()));
  }

  static Object referrers(RegistryCall request) {
    SchemaState state = request.registry().latest();
    boolean includesDeleted = request.flag("deleted");
    int version =
        Versions.one(state, request.subject(), request.version(), includesDeleted).number();
    return request.page(
        state.referrers(new SubjectVersion(request.subject(), version)).stream()
            .filter(id -> includesDeleted || state.uses(id).stream().anyMatch(state::isLive)));
  }

  static Object lookUp(RegistryCall request) {
    return SchemaJson.of(
        request, request.registry().lookUp(request.submission(), request.flag("deleted")));
  }

  static Object register(RegistryCall request) {
    Registry.Submission submission = request.submission();
    UUID guid = submission.id() == 0 ? null : SchemaJson.guid(request.body());
    Registry.Found found = request.registry().register(submission);
    boolean isImport = guid != null && found.state().mode(found.subject()) == RegistryMode.IMPORT;
    return SchemaJson.of(
        request,
        isImport ? request.registry().importGuid(found, Objects.requireNonNull(guid)) : found);
  }

  /// @param version 0 for those that a registration is checked against
  static Object check(RegistryCall request, int version) {
    List<String> problems = request.registry().check(request.submission(), version);
    Map<String, Object> result = new LinkedHashMap<>(Map.of("is_compatible", problems.isEmpty()));
    if (request.flag("verbose")) {
      result.put("messages", problems);
    }
    return result;
  }

  static Object delete(RegistryCall request) {
    return request.registry().delete(request.subject(), 0, request.flag("permanent"));
  }

  static Object deleteVersion(RegistryCall request) {
    return request
        .registry()
        .delete(request.subject(), request.version(), request.flag("permanent"))
        .getFirst();
  }
}
