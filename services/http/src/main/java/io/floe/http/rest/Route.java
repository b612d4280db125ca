package io.floe.http.rest;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One operation of the admin API.
///
/// @param template the path as in the OpenAPI document, such as `/v1/topics/{topic}`
/// @param query the names of its query parameters. Any other is refused, so that a misspelled
///   `dryRun` deletes nothing
public record Route(
    String method, String template, Rule rule, Set<String> query, Handler handler, Reach reach) {
  /// Whether clients of the Kafka listener may call a route.
  public enum Reach {
    /// It has not opted in.
    HTTP,
    HTTP_AND_KAFKA,
    /// It cannot opt in.
    NEVER_KAFKA
  }

  /// The start of the paths that only other nodes may request.
  public static final String PEER_PREFIX = "/peer/";

  /// A POST to this path logs in, so it is the only request that needs no login.
  public static final String SESSION_PATH = "/v1/session";

  /// Among a route's parameters, it makes the route ignore unknown ones.
  public static final String ANY_PARAMETER = "*";

  public Route {
    if (template.startsWith(PEER_PREFIX) != rule.equals(Rule.BETWEEN_NODES)) {
      throw new IllegalArgumentException(method + " " + template + " has the wrong kind of rule");
    }
  }

  /// Answers a request on a virtual thread, or throws a [Problem].
  @FunctionalInterface
  public interface Handler {
    ApiResponse handle(Call call);
  }

  public static Route of(
      String method, String template, Rule rule, Handler handler, String... query) {
    Reach reach = template.startsWith(PEER_PREFIX) ? Reach.NEVER_KAFKA : Reach.HTTP;
    return new Route(method, template, rule, Set.of(query), handler, reach);
  }

  /// This route, also for the command line's `--bootstrap`.
  public Route onKafka() {
    if (reach == Reach.NEVER_KAFKA) {
      throw new IllegalArgumentException(
          method + " " + template + " cannot be served on the Kafka listener");
    }
    return new Route(method, template, rule, query, handler, Reach.HTTP_AND_KAFKA);
  }

  /// Applies [#onKafka()] to a family of routes, except to its routes between nodes.
  public static List<Route> allOnKafka(List<Route> family) {
    return family.stream().map(route -> route.isBetweenNodes() ? route : route.onKafka()).toList();
  }

  /// This route, for which [#onKafka()] fails.
  public Route neverOnKafka() {
    return new Route(method, template, rule, query, handler, Reach.NEVER_KAFKA);
  }

  public boolean isOnKafka() {
    return reach == Reach.HTTP_AND_KAFKA;
  }

  public boolean isBetweenNodes() {
    return template.startsWith(PEER_PREFIX);
  }

  /// The path's variables, or null if it does not fit the template.
  @Nullable Map<String, String> match(List<String> path) {
    String[] parts = template.substring(1).split("/", -1);
    if (parts.length != path.size()) {
      return null;
    }
    Map<String, String> variables = new HashMap<>();
    for (int i = 0; i < parts.length; i++) {
      if (parts[i].startsWith("{") && !path.get(i).isEmpty()) {
        variables.put(parts[i].substring(1, parts[i].length() - 1), path.get(i));
      } else if (!parts[i].equals(path.get(i))) {
        return null;
      }
    }
    return variables;
  }
}
