package io.floe.http.registry;

import io.floe.api.security.SchemaRights;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Call;
import io.floe.http.rest.Page;
import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import io.floe.model.schema.CompatibilityLevel;
import io.floe.model.schema.RegistryMode;
import io.floe.model.schema.SchemaChange;
import io.floe.model.schema.SchemaFormat;
import io.floe.model.schema.SchemaLimits;
import io.floe.model.schema.SchemaReference;
import io.floe.model.schema.SchemaRules;
import io.floe.model.schema.SchemaState;
import io.floe.model.schema.StoredSchema;
import io.floe.model.schema.Subject;
import io.floe.model.schema.SubjectNames;
import io.floe.model.schema.SubjectVersion;
import io.floe.model.security.AclOperation;
import io.floe.schemas.Versions;
import io.floe.schemas.registry.ImportPlan;
import io.floe.schemas.registry.Registry;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Floe's own routes about the registry, for the console, `floe schema list` and imports. They
/// answer from this node's metadata, except those about ids.
public final class SubjectOverview {
  private static final String SUBJECT = "/v1/subjects/{subject}";

  private SubjectOverview() {}

  /// A subject with its newest version, which is soft-deleted only if all are.
  ///
  /// @param ownMode null if it inherits the global one
  public record Summary(
      String name,
      SchemaFormat format,
      int version,
      int id,
      int versionCount,
      boolean deleted,
      CompatibilityLevel compatibility,
      @Nullable RegistryMode ownMode) {}

  /// A subject with all its versions.
  public record Details(
      String name,
      CompatibilityLevel compatibility,
      RegistryMode mode,
      List<VersionSummary> versions) {}

  /// A version without its schema.
  public record VersionSummary(int version, int id, SchemaFormat format, boolean deleted) {}

  record VersionDetails(
      int version,
      int id,
      SchemaFormat format,
      boolean deleted,
      String schema,
      List<SchemaReference> references,
      List<SubjectVersion> referencedBy) {}

  public static List<Route> routes() {
    Rule reader = RegistryRoutes.subject(AclOperation.DESCRIBE);
    Rule administrator = Rule.cluster(AclOperation.ALTER);
    return List.of(
        Route.of(
            "GET",
            "/v1/subjects",
            Rule.ANY_CALLER,
            SubjectOverview::list,
            "search",
            "deleted",
            "after",
            "limit"),
        Route.of("GET", SUBJECT, reader, Refusals.mapped(SubjectOverview::subject)),
        Route.of("GET", SUBJECT + "/skeleton", reader, Refusals.mapped(SchemaEditing::skeleton)),
        Route.of(
            "POST",
            SUBJECT + "/versions",
            RegistryRoutes.subject(AclOperation.WRITE),
            Refusals.mapped(SchemaEditing::register),
            "dryRun"),
        Route.of(
            "GET",
            SUBJECT + "/versions/{version}",
            reader,
            Refusals.mapped(SubjectOverview::version)),
        Route.of("GET", "/v1/schema-ids", administrator, SubjectOverview::ids, "after", "limit"),
        Route.of(
            "PATCH",
            "/v1/schema-ids",
            administrator,
            Refusals.mapped(SubjectOverview::skipIds),
            "dryRun"));
  }

  private static ApiResponse list(Call call) {
    SchemaState state = call.metadata().schemas();
    SchemaRights rights = NodeStore.rights(call);
    String search = Objects.toString(call.query("search"), "").toLowerCase(Locale.ROOT);
    boolean includesDeleted = call.queryFlag("deleted");
    List<Subject> subjects =
        state.subjects().values().stream()
            .filter(each -> each.name().toLowerCase(Locale.ROOT).contains(search))
            .filter(
                each -> (includesDeleted || !each.live().isEmpty()) && rights.maySee(each.name()))
            .toList();
    return ApiResponse.ok(
        Page.byName(call, subjects, Subject::name).map(each -> summary(state, each)));
  }

  private static Summary summary(SchemaState state, Subject subject) {
    String name = subject.name();
    List<Subject.Version> live = subject.live();
    Subject.Version newest = Versions.one(state, name, Versions.LATEST, live.isEmpty());
    return new Summary(
        name,
        state.schema(newest).format(),
        newest.number(),
        newest.id(),
        live.size(),
        live.isEmpty(),
        state.compatibility(name),
        state.settings(name).mode());
  }

  private static ApiResponse subject(Call call) {
    SchemaState state = call.metadata().schemas();
    String name = new RegistryCall(call).subject();
    List<VersionSummary> versions =
        Versions.of(state, name, true).stream()
            .map(
                each ->
                    new VersionSummary(
                        each.number(), each.id(), state.schema(each).format(), each.isDeleted()))
            .toList();
    return ApiResponse.ok(new Details(name, state.compatibility(name), state.mode(name), versions));
  }

  private static ApiResponse version(Call call) {
    int number = (int) call.pathNumber("version", 1, Integer.MAX_VALUE);
    SchemaState state = call.metadata().schemas();
    String name = new RegistryCall(call).subject();
    Subject.Version version = Versions.one(state, name, number, true);
    StoredSchema schema = state.schema(version);
    List<SubjectVersion> referrers =
        state.referrers(new SubjectVersion(name, number)).stream()
            .flatMap(id -> state.uses(id).stream())
            .filter(use -> NodeStore.rights(call).maySee(use.subject()))
            .toList();
    return ApiResponse.ok(
        new VersionDetails(
            number,
            version.id(),
            schema.format(),
            version.isDeleted(),
            schema.text().text(),
            schema.references(),
            referrers));
  }

  private static ApiResponse ids(Call call) {
    SchemaState state = new NodeStore(call).latest();
    return ApiResponse.ok(
        Page.byNumber(call, state.fingerprints().keySet(), Integer::longValue)
            .map(id -> ImportPlan.KnownId.of(state, id)));
  }

  private static ApiResponse skipIds(Call call) {
    SchemaChange change =
        new SchemaChange.SkipIds(
            call.json("nextId").get("nextId").integer(1, SchemaLimits.IMPORTED_ID_MAX + 1));
    Registry registry = NodeStore.registry(call);
    SchemaState before =
        call.isDryRun() ? registry.latest() : registry.change(SubjectNames.GLOBAL, _ -> change);
    SchemaChange decided = SchemaRules.decide(before, change, before.revision());
    int nextId = (decided == null ? before : before.apply(decided)).nextId();
    return ApiResponse.ok(
        Map.of(
            "dryRun",
            call.isDryRun(),
            "message",
            "the next schema id " + (call.isDryRun() ? "would be " : "is ") + nextId));
  }
}
