package io.floe.http.v1;

import static io.floe.model.security.AclOperation.ALTER;
import static io.floe.model.security.AclOperation.ALTER_CONFIGS;
import static io.floe.model.security.AclOperation.DESCRIBE;
import static io.floe.model.security.AclOperation.DESCRIBE_CONFIGS;

import io.floe.http.diagnostics.Diagnostics;
import io.floe.http.diagnostics.Level;
import io.floe.http.diagnostics.LogLevel;
import io.floe.http.diagnostics.LogLine;
import io.floe.http.diagnostics.NodeSetting;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Call;
import io.floe.http.rest.JsonBody;
import io.floe.http.rest.Page;
import io.floe.http.rest.Problem;
import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The routes about a node's process. For the process that is asked they need no node, so they
/// answer while it starts or rejoins, unless it is secured.
///
/// Logs and threads show the names and addresses of all clients, so they need an administrator.
public final class DiagnosticsRoutes {
  private static final String SELF = "self";

  private final Diagnostics process;

  private DiagnosticsRoutes(Diagnostics process) {
    this.process = process;
  }

  /// The routes.
  ///
  /// @param metrics gives the response of `/metrics`
  public static List<Route> of(Diagnostics process, Supplier<ApiResponse> metrics) {
    DiagnosticsRoutes routes = new DiagnosticsRoutes(process);
    return List.of(
        routes.route("GET", "log-levels", DESCRIBE_CONFIGS, routes::logLevels, "after", "limit"),
        routes.route("PUT", "log-levels/{logger}", ALTER_CONFIGS, routes::setLogLevel),
        routes.route("DELETE", "log-levels/{logger}", ALTER_CONFIGS, routes::resetLogLevel),
        routes.route("GET", "logs", ALTER, routes::logLines, "after", "limit"),
        routes.route(
            "GET", "config", DESCRIBE_CONFIGS, routes::settings, "after", "limit", "search"),
        routes.route("GET", "process", DESCRIBE, _ -> ApiResponse.ok(process.process())),
        routes.route("GET", "threads", ALTER, _ -> routes.threads()),
        routes.route("GET", "metrics", DESCRIBE, _ -> metrics.get()));
  }

  /// @param right on the cluster
  private Route route(
      String method, String path, AclOperation right, Route.Handler handler, String... query) {
    return Route.of(
            method,
            "/v1/nodes/{node}/" + path,
            Rule.cluster(right),
            call -> isSelf(call) ? handler.handle(call) : call.on(call.registeredNode(), handler),
            query)
        .neverOnKafka();
  }

  private boolean isSelf(Call call) {
    String node = call.path("node");
    return node.equals(SELF) || node.equals(Objects.toString(process.nodeId(), SELF));
  }

  private ApiResponse logLevels(Call call) {
    return ApiResponse.ok(Page.byName(call, process.logLevels(), LogLevel::logger));
  }

  private ApiResponse setLogLevel(Call call) {
    JsonBody body = call.json("level", "durationSeconds");
    Level level = level(body.get("level"));
    JsonBody seconds = body.get("durationSeconds");
    Duration duration =
        seconds.isPresent()
            ? Duration.ofSeconds(seconds.number(1, LogLevel.DURATION_MAX.toSeconds()))
            : null;
    LogLevel changed = process.setLogLevel(call.caller(), call.path("logger"), level, duration);
    return audited(call, "set-log-level", level.apiName(), changed);
  }

  private static Level level(JsonBody field) {
    for (Level level : Level.values()) {
      if (level.apiName().equalsIgnoreCase(field.string())) {
        return level;
      }
    }
    List<String> names = Arrays.stream(Level.values()).map(Level::apiName).toList();
    throw field.invalid(
        "must be one of " + String.join(", ", names) + ", not " + Problem.quote(field.string()));
  }

  private ApiResponse resetLogLevel(Call call) {
    LogLevel changed = process.resetLogLevel(call.caller(), call.path("logger"));
    return audited(call, "reset-log-level", "default", changed);
  }

  private static ApiResponse audited(
      Call call, String operation, String wanted, @Nullable LogLevel level) {
    String detail = Problem.shorten(call.path("logger")) + "=" + wanted;
    call.audit().change(call.caller(), operation, Resource.CLUSTER, level != null, detail);
    if (level == null) {
      throw new Problem(
          404,
          "unknown-logger",
          "there is no logger "
              + Problem.quote(call.path("logger"))
              + "; a class has one only after its first use, so try a package above it");
    }
    return ApiResponse.ok(level);
  }

  private ApiResponse logLines(Call call) {
    return ApiResponse.ok(Page.byNumber(call, process.recentLogLines(), LogLine::sequence));
  }

  private ApiResponse settings(Call call) {
    String search = Objects.requireNonNullElse(call.query("search"), "");
    List<NodeSetting> settings =
        process.settings().stream().filter(setting -> setting.key().contains(search)).toList();
    return ApiResponse.ok(Page.byName(call, settings, NodeSetting::key));
  }

  private ApiResponse threads() {
    return ApiResponse.of(
        200, "text/plain; charset=utf-8", process.threadDump().getBytes(StandardCharsets.UTF_8));
  }
}
