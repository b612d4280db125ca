package io.floe.http.v1.security;

import static io.floe.model.security.AclOperation.ALTER;
import static io.floe.model.security.AclOperation.DESCRIBE;

import io.floe.api.admin.SecurityAdmin.Precondition;
import io.floe.api.admin.SecurityAdmin.UserChange;
import io.floe.api.admin.SecurityAdmin.UserDescription;
import io.floe.api.limits.Limit;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Await;
import io.floe.http.rest.Call;
import io.floe.http.rest.JsonBody;
import io.floe.http.rest.Page;
import io.floe.http.rest.Problem;
import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import io.floe.http.v1.admin.Change;
import io.floe.model.security.ScramCredential;
import io.floe.model.security.ScramMechanism;
import io.floe.security.authentication.ScramCredentials;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/// The users who log in with a password. No response holds a password or a verifier.
final class UserRoutes {
  private static final String USER = "/v1/users/{user}";
  private static final int PASSWORD_CHARS_MAX = 1_024;

  private UserRoutes() {}

  record User(String name, List<Credential> credentials) {
    static User of(UserDescription user) {
      return new User(
          user.name(),
          new TreeMap<>(user.iterations())
              .entrySet().stream()
                  .map(each -> new Credential(each.getKey().saslName(), each.getValue()))
                  .toList());
    }
  }

  record Credential(String mechanism, int iterations) {}

  /// A route that takes a password stays off the Kafka listener, which may have logins without TLS.
  static List<Route> all() {
    Rule read = Rule.cluster(DESCRIBE);
    Rule change = Rule.cluster(ALTER);
    return List.of(
        Route.of("GET", "/v1/users", read, UserRoutes::list, "search", "after", "limit").onKafka(),
        Route.of("POST", "/v1/users", change, UserRoutes::create, "dryRun"),
        Route.of("GET", USER, read, call -> ApiResponse.ok(User.of(named(call)))).onKafka(),
        Route.of("DELETE", USER, change, UserRoutes::delete, "dryRun").onKafka(),
        Route.of("PUT", USER + "/password", change, UserRoutes::setPassword, "dryRun"));
  }

  private static List<UserDescription> users(Call call) {
    return Await.read(call.admin().security().users(call.caller()));
  }

  /// The user that the path names.
  private static UserDescription named(Call call) {
    return users(call).stream()
        .filter(user -> user.name().equals(call.path("user")))
        .findAny()
        .orElseThrow(() -> Problem.unknown("user", call.path("user")));
  }

  private static ApiResponse list(Call call) {
    String search = Objects.toString(call.query("search"), "").toLowerCase(Locale.ROOT);
    List<UserDescription> found =
        users(call).stream()
            .filter(user -> user.name().toLowerCase(Locale.ROOT).contains(search))
            .toList();
    return ApiResponse.ok(Page.byName(call, found, UserDescription::name).map(User::of));
  }

  private static ApiResponse create(Call call) {
    JsonBody body = call.secretJson("name", "password");
    String name = body.get("name").string();
    ApiResponse done =
        alter(
            call,
            new UserChange(name, Precondition.USER_IS_NEW, credentials(body), Set.of()),
            "user",
            "created");
    String segment = URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
    return call.isDryRun()
        ? done
        : new ApiResponse(201, done.headers(), done.body())
            .withHeader("Location", "/v1/users/" + segment);
  }

  private static ApiResponse setPassword(Call call) {
    List<ScramCredential> credentials = credentials(call.secretJson("password"));
    return alter(
        call,
        new UserChange(named(call).name(), Precondition.USER_EXISTS, credentials, Set.of()),
        "the password of user",
        "changed");
  }

  private static ApiResponse delete(Call call) {
    Set<ScramMechanism> all = Set.of(ScramMechanism.values());
    return alter(
        call,
        new UserChange(named(call).name(), Precondition.USER_EXISTS, List.of(), all),
        "user",
        "deleted and disconnected; ACLs and quotas for that name remain");
  }

  private static List<ScramCredential> credentials(JsonBody body) {
    JsonBody field = body.get("password");
    String password = field.string();
    if (password.isEmpty() || password.length() > PASSWORD_CHARS_MAX) {
      throw field
          .invalid("must have 1 to " + PASSWORD_CHARS_MAX + " characters")
          .exceeding(Limit.HTTP_REQUEST_PARTS, PASSWORD_CHARS_MAX);
    }
    return ScramCredentials.all(password);
  }

  private static ApiResponse alter(Call call, UserChange change, String subject, String effect) {
    return Change.of(
        call,
        call.admin().security().alterUser(call.caller(), change, call.isDryRun()),
        subject + " " + Problem.quote(change.name()),
        effect);
  }
}
