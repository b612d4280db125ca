package io.floe.http;

import io.floe.actors.log.LogService;
import io.floe.http.diagnostics.Diagnostics;
import io.floe.http.listener.Endpoints;
import io.floe.http.metrics.MetricsEndpoint;
import io.floe.http.rest.Api;
import io.floe.http.rest.ApiRequest;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Problem;
import io.floe.http.rest.Route;
import io.floe.http.v1.DiagnosticsRoutes;
import io.floe.http.v1.Routes;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The endpoints of whichever node the process runs at the moment.
///
/// Thread-safety: any thread.
final class NodeEndpoints implements Endpoints {
  private final MetricsEndpoint metrics = new MetricsEndpoint();
  private final Diagnostics diagnostics;
  private final int defaultReplicationFactor;
  private volatile @Nullable Attached attached;
  private volatile boolean isStopping;

  /// Why no node is attached.
  private volatile String absence = "the node is starting, or waiting for its cluster";

  private record Attached(Api api, Readiness readiness) {}

  NodeEndpoints(Diagnostics diagnostics, int defaultReplicationFactor) {
    this.diagnostics = diagnostics;
    this.defaultReplicationFactor = defaultReplicationFactor;
  }

  /// Starts to answer the requests that other nodes forward.
  Api serveOtherNodes(LogService node) {
    metrics.attach(node);
    return Api.serve(node, Routes.all(diagnosticsRoutes(), defaultReplicationFactor));
  }

  private List<Route> diagnosticsRoutes() {
    return DiagnosticsRoutes.of(diagnostics, () -> metrics.scrape(""));
  }

  synchronized void attach(LogService node, BooleanSupplier isMember) {
    if (!isStopping) {
      node.metrics().startRefreshing();
      attached = new Attached(serveOtherNodes(node), Readiness.watch(node, isMember));
    }
  }

  synchronized void detach() {
    if (!isStopping) {
      release("the node has left its cluster and is joining it again");
    }
  }

  synchronized void stop() {
    isStopping = true;
    release("the node is stopping");
  }

  private void release(String reason) {
    Attached old = attached;
    absence = reason;
    attached = null;
    if (old != null) {
      old.readiness().close();
    }
  }

  @Override
  public ApiResponse readiness() {
    Attached node = attached;
    List<String> missing = node == null ? List.of(absence) : node.readiness().missing();
    return missing.isEmpty()
        ? ApiResponse.ok(Map.of("status", "ready"))
        : new Problem(503, "not-ready", String.join("; ", missing)).response();
  }

  @Override
  public ApiResponse metrics(String accept) {
    return metrics.scrape(accept);
  }

  @Override
  public ApiResponse api(ApiRequest request) {
    Attached node = attached;
    if (node != null) {
      return node.api().handle(request);
    }
    Api process = Api.withoutNode(absence, diagnosticsRoutes());
    return process.template(request.method(), request.target()) == null
        ? Problem.unavailable(absence).response()
        : process.handle(request);
  }

  @Override
  public String routeName(String method, String target) {
    Attached node = attached;
    String template = node == null ? null : node.api().template(method, target);
    return template == null ? "unknown" : method + " " + template;
  }
}
