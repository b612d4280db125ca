package io.floe.http.v1;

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
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The routes about a node's process. For the process that is asked they need no node, so they
/// answer while it starts or rejoins.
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
        routes.route("GET", "log-levels", routes::logLevels, "after", "limit"),
        routes.route("PUT", "log-levels/{logger}", routes::setLogLevel),
        routes.route("DELETE", "log-levels/{logger}", routes::resetLogLevel),
        routes.route("GET", "logs", routes::logLines, "after", "limit"),
        routes.route("GET", "config", routes::settings, "after", "limit", "search"),
        routes.route("GET", "process", _ -> ApiResponse.ok(process.process())),
        routes.route("GET", "threads", _ -> routes.threads()),
        routes.route("GET", "metrics", _ -> metrics.get()));
  }

  private Route route(String method, String path, Route.Handler handler, String... query) {
    return Route.of(
        method,
        "/v1/nodes/{node}/" + path,
        call -> isSelf(call) ? handler.handle(call) : call.on(call.registeredNode(), handler),
        query);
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
    return found(call, process.setLogLevel(call.caller(), call.path("logger"), level, duration));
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
    return found(call, process.resetLogLevel(call.caller(), call.path("logger")));
  }

  private static ApiResponse found(Call call, @Nullable LogLevel level) {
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
