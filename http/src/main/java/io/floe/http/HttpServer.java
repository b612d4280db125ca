package io.floe.http;

import io.floe.actors.log.LogService;
import io.floe.actors.node.HostPort;
import io.floe.api.Caller;
import io.floe.http.metrics.MetricsEndpoint;
import io.floe.http.rest.Api;
import io.floe.http.rest.ApiRequest;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Problem;
import io.floe.http.v1.Routes;
import io.helidon.http.HeaderNames;
import io.helidon.webserver.WebServer;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import java.io.IOException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The HTTP listener of a process. It outlives the node, which is replaced when it rejoins.
///
/// Thread-safety: any thread.
public final class HttpServer implements AutoCloseable {
  private final WebServer server;
  private final String host;
  private final MetricsEndpoint metrics = new MetricsEndpoint();
  private volatile @Nullable Api api;

  private HttpServer(HostPort address) {
    this.host = address.host();
    this.server =
        WebServer.builder()
            .host(address.host())
            .port(address.port())
            .shutdownHook(false)
            .routing(routing -> routing.any(this::handle))
            .build();
  }

  public static HttpServer start(HostPort address) {
    HttpServer http = new HttpServer(address);
    http.server.start();
    return http;
  }

  public HostPort address() {
    return new HostPort(host, server.port());
  }

  /// Serves the API of this node from now on.
  public void attach(LogService node) {
    metrics.attach(node);
    api = Api.serve(node, Routes.all());
  }

  private void handle(ServerRequest in, ServerResponse out) throws IOException {
    String query = in.prologue().query().rawValue();
    ApiRequest request =
        new ApiRequest(
            Caller.ANONYMOUS,
            in.prologue().method().text(),
            in.prologue().uriPath().rawPath() + (query.isEmpty() ? "" : "?" + query),
            in.headers()
                .contentType()
                .map(type -> type.mediaType().text().toLowerCase(Locale.ROOT))
                .orElse(""),
            in.content().hasEntity() ? in.content().inputStream().readAllBytes() : new byte[0]);
    Api serving = api;
    ApiResponse response =
        request.method().equals("GET") && request.target().equals("/metrics")
            ? metrics.scrape(in.headers().value(HeaderNames.ACCEPT).orElse(""))
            : serving == null
                ? Problem.unavailable("the node is starting").response()
                : serving.handle(request);
    response.headers().forEach(out::header);
    out.status(response.status()).send(response.body());
  }

  @Override
  public void close() {
    server.stop();
  }
}
