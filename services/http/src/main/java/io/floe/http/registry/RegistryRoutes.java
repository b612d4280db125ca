package io.floe.http.registry;

import static io.floe.model.security.AclOperation.ALTER_CONFIGS;
import static io.floe.model.security.AclOperation.DELETE;
import static io.floe.model.security.AclOperation.DESCRIBE;
import static io.floe.model.security.AclOperation.WRITE;

import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Json;
import io.floe.http.rest.Problem;
import io.floe.http.rest.RegistryApi;
import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import io.floe.model.schema.SchemaFormat;
import io.floe.model.schema.SubjectNames;
import io.floe.model.security.AclOperation;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// The routes of Confluent's API.
///
/// As there, GET and POST ignore unknown parameters, which newer serializers may add. PUT and
/// DELETE refuse them.
public final class RegistryRoutes {
  private static final String ID = "/schemas/ids/{id}";
  private static final String GUID = "/schemas/guids/{guid}";
  private static final String SUBJECT = "/subjects/{subject}";
  private static final String VERSION = SUBJECT + "/versions/{version}";
  private static final Rule OPEN = Rule.ANY_CALLER;
  private static final Rule ADMINISTRATOR = Rule.cluster(AclOperation.ALTER);

  private static final Rule SETTINGS_READER =
      call -> (RegistryCall.namesContext(call) ? OPEN : subject(DESCRIBE)).check(call);

  private RegistryRoutes() {}

  public static List<Route> all() {
    return List.of(
        route("GET", ID, OPEN, IdHandlers::get),
        route("GET", ID + "/schema", OPEN, IdHandlers::text),
        route("GET", ID + "/subjects", OPEN, IdHandlers::subjects),
        route("GET", ID + "/versions", OPEN, IdHandlers::versions),
        route("GET", GUID, OPEN, GuidHandlers::get),
        route("GET", GUID + "/ids", OPEN, GuidHandlers::ids),
        route("GET", "", OPEN, _ -> Map.of()),
        route("GET", "/contexts", OPEN, _ -> List.of(".")),
        route("GET", "/schemas/types", OPEN, _ -> SchemaFormat.values()),
        route("GET", "/schemas", OPEN, SubjectHandlers::schemas),
        route("GET", "/subjects", OPEN, SubjectHandlers::list),
        route("POST", SUBJECT, subject(DESCRIBE), SubjectHandlers::lookUp),
        route("DELETE", SUBJECT, subject(DELETE), SubjectHandlers::delete, "permanent"),
        route("GET", SUBJECT + "/versions", subject(DESCRIBE), SubjectHandlers::versions),
        route("POST", SUBJECT + "/versions", subject(WRITE), SubjectHandlers::register),
        route("GET", VERSION, subject(DESCRIBE), SubjectHandlers::version),
        route("DELETE", VERSION, subject(DELETE), SubjectHandlers::deleteVersion, "permanent"),
        route("GET", VERSION + "/schema", subject(DESCRIBE), SubjectHandlers::text),
        route("GET", VERSION + "/referencedby", subject(DESCRIBE), SubjectHandlers::referrers),
        route(
            "POST",
            "/compatibility" + SUBJECT + "/versions",
            subject(DESCRIBE),
            request -> SubjectHandlers.check(request, 0)),
        route(
            "POST",
            "/compatibility" + VERSION,
            subject(DESCRIBE),
            request -> SubjectHandlers.check(request, request.version())),
        route("GET", "/config", OPEN, global(SettingHandlers::config)),
        route("PUT", "/config", ADMINISTRATOR, global(SettingHandlers::setConfig)),
        route("DELETE", "/config", ADMINISTRATOR, global(SettingHandlers::deleteConfig)),
        route("GET", "/config/{subject}", SETTINGS_READER, own(SettingHandlers::config)),
        route("PUT", "/config/{subject}", subject(ALTER_CONFIGS), own(SettingHandlers::setConfig)),
        route(
            "DELETE",
            "/config/{subject}",
            subject(ALTER_CONFIGS),
            own(SettingHandlers::deleteConfig)),
        route("GET", "/mode", OPEN, global(SettingHandlers::mode)),
        route("PUT", "/mode", ADMINISTRATOR, global(SettingHandlers::setMode), "force"),
        route("DELETE", "/mode", ADMINISTRATOR, global(SettingHandlers::deleteMode), "recursive"),
        route("GET", "/mode/{subject}", SETTINGS_READER, own(SettingHandlers::mode)),
        route(
            "PUT",
            "/mode/{subject}",
            subject(ALTER_CONFIGS),
            own(SettingHandlers::setMode),
            "force"),
        route(
            "DELETE",
            "/mode/{subject}",
            subject(ALTER_CONFIGS),
            own(SettingHandlers::deleteMode),
            "recursive"));
  }

  private static Route route(
      String method,
      String path,
      Rule rule,
      Function<RegistryCall, Object> handler,
      String... parameters) {
    boolean isLenient = method.equals("GET") || method.equals("POST");
    Route.Handler answering =
        call -> {
          if (call.query("dryRun") != null) {
            throw Problem.invalid("dryRun", "is not a parameter of the schema registry");
          }
          Object result = handler.apply(new RegistryCall(call));
          return result instanceof ApiResponse response
              ? response
              : ApiResponse.of(200, RegistryApi.MEDIA_TYPE, Json.write(result));
        };
    return Route.of(
            method,
            RegistryApi.ROOT + path,
            rule,
            Refusals.mapped(answering),
            isLenient ? new String[] {Route.ANY_PARAMETER} : parameters)
        .onKafka();
  }

  static Rule subject(AclOperation operation) {
    return call ->
        NodeStore.rights(call).require(operation, RegistryCall.unqualified(call.path("subject")));
  }

  private static Function<RegistryCall, Object> global(Function<SettingHandlers, Object> handler) {
    return request -> handler.apply(new SettingHandlers(request, SubjectNames.GLOBAL));
  }

  private static Function<RegistryCall, Object> own(Function<SettingHandlers, Object> handler) {
    return request ->
        handler.apply(
            new SettingHandlers(
                request,
                RegistryCall.namesContext(request.call())
                    ? SubjectNames.GLOBAL
                    : request.subject()));
  }
}
