package io.floe.http.v1.security;

import io.floe.api.Caller;
import io.floe.api.security.Access;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Call;
import io.floe.http.rest.ClientLogin;
import io.floe.http.rest.Json;
import io.floe.http.rest.JsonBody;
import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import io.floe.http.v1.admin.AuthorizedOperations;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import io.floe.model.security.ResourceType;
import io.floe.security.settings.SecuritySettings;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Who the caller is, and the login and logout of the console.
final class SessionRoutes {
  private final SecuritySettings.Mode mode;

  SessionRoutes(SecuritySettings.Mode mode) {
    this.mode = mode;
  }

  record Session(
      String principal,
      String loginMethod,
      boolean canLogOut,
      String authorization,
      List<String> clusterOperations,
      boolean canCreateTopics) {}

  List<Route> all() {
    return Stream.of(
            Route.of(
                "GET", Route.SESSION_PATH, Rule.ANY_CALLER, call -> ApiResponse.ok(describe(call))),
            Route.of("POST", Route.SESSION_PATH, Rule.ANY_CALLER, this::logIn),
            Route.of("DELETE", Route.SESSION_PATH, Rule.ANY_CALLER, SessionRoutes::logOut))
        .map(Route::neverOnKafka)
        .toList();
  }

  private Session describe(Call call) {
    ClientLogin login = call.login();
    Caller caller = login.caller();
    return new Session(
        caller.principal(),
        login.method(),
        login.hasSession(),
        Json.word(mode),
        AuthorizedOperations.of(call.access(), caller, Resource.CLUSTER),
        canCreateTopics(call, caller));
  }

  /// Tries the name of each ACL, because [Access#authorizeAny] would audit a denial.
  private static boolean canCreateTopics(Call call, Caller caller) {
    Access access = call.access();
    return access.allows(caller, AclOperation.CREATE, Resource.CLUSTER)
        || call.metadata().security().acls().stream()
            .filter(acl -> acl.resourceType() == ResourceType.TOPIC)
            .filter(
                acl ->
                    acl.operation() == AclOperation.CREATE || acl.operation() == AclOperation.ALL)
            .anyMatch(
                acl -> access.allows(caller, AclOperation.CREATE, Resource.topic(acl.name())));
  }

  private ApiResponse logIn(Call call) {
    JsonBody body = call.secretJson("user", "password", "token");
    JsonBody token = body.get("token");
    String cookie;
    if (token.isPresent()) {
      String text = token.string();
      if (body.get("user").isPresent() || body.get("password").isPresent()) {
        throw token.invalid("cannot be combined with user or password");
      }
      cookie = call.login().logInWithToken(text);
    } else {
      cookie =
          call.login().logInWithPassword(body.get("user").string(), body.get("password").string());
    }
    return ApiResponse.ok(describe(call)).withHeader("Set-Cookie", cookie);
  }

  private static ApiResponse logOut(Call call) {
    return new ApiResponse(204, Map.of("Set-Cookie", call.login().logOut()), new byte[0]);
  }
}
