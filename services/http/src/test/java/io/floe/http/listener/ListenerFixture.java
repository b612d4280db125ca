package io.floe.http.listener;

import com.typesafe.config.ConfigFactory;
import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.limits.Limit;
import io.floe.api.limits.LimitRefusals;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.http.HttpSettings;
import io.floe.http.login.Logins;
import io.floe.http.rest.ApiRequest;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Problem;
import io.floe.model.metrics.DurationHistogram;
import io.floe.testsupport.Waits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/// A listener on loopback whose API describes the request that it got.
final class ListenerFixture implements Endpoints, AutoCloseable {
  /// Gains a permit for each request that has reached `/v1/wait`, and each scrape that accepts
  /// `wait`.
  final Semaphore waiting = new Semaphore(0);

  /// Lets the requests to `/v1/wait` return.
  final CompletableFuture<Boolean> release = new CompletableFuture<>();

  /// Whether a request to `/v1/compute` has ended because its client left, and not by [#release].
  final CompletableFuture<Boolean> wasAbandoned = new CompletableFuture<>();

  final Listener listener;
  private final LimitRefusals refusals = new LimitRefusals();
  private final int port;
  private final List<RawConnection> connections = new ArrayList<>();

  /// @param settings the inside of `floe.http`
  ListenerFixture(String settings) throws IOException {
    HttpSettings http =
        HttpSettings.of(
            ConfigFactory.parseString("floe.http {" + settings + "}")
                .withFallback(ConfigFactory.parseString("floe.cluster.advertised-host = Node-1"))
                .withFallback(ConfigFactory.defaultReference()));
    ServerSocketChannel socket =
        ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    port = socket.socket().getLocalPort();
    listener =
        Listener.start(
            socket,
            http.limits(),
            http.allowedHosts(),
            new Logins(http.security(), http.sessions()),
            null,
            this);
  }

  RawConnection connect() throws IOException {
    connections.add(new RawConnection(port));
    return connections.getLast();
  }

  RawConnection.Reply ask(String methodAndTarget, String... headers) throws IOException {
    return connect().request(methodAndTarget, headers).reply();
  }

  /// The value of a counter or gauge; null if it is not reported.
  Double metric(Metric wanted, String... wantedLabels) {
    Map<List<Object>, Double> values = new HashMap<>();
    listener.collect(
        new MetricSink() {
          @Override
          public void value(Metric metric, double value, String... labels) {
            values.put(List.of(metric, List.of(labels)), value);
          }

          @Override
          public void histogram(Metric metric, DurationHistogram histogram, String... labels) {}
        });
    return values.get(List.of(wanted, List.of(wantedLabels)));
  }

  /// Whether the limit has refused a request.
  boolean hasReported(Limit limit) {
    return refusals.findings().stream().anyMatch(each -> each.what().startsWith(limit.title()));
  }

  @Override
  public LimitRefusals refusals() {
    return refusals;
  }

  @Override
  public LogService node() {
    return null;
  }

  @Override
  public Problem absence() {
    return Problem.unavailable("there is no node");
  }

  @Override
  public ApiResponse readiness() {
    return text("ready");
  }

  @Override
  public ApiResponse metrics(Caller caller, String accept) {
    if ("wait".equals(accept)) {
      waiting.release();
      release.join();
    }
    return text("metric 1\n".repeat(1000));
  }

  @Override
  public ApiResponse api(ApiRequest request) {
    switch (request.target()) {
      case "/v1/wait" -> {
        waiting.release();
        release.join();
      }
      case "/v1/compute" -> {
        waiting.release();
        Waits.await()
            .pollInSameThread()
            .until(() -> request.isAbandoned().getAsBoolean() || release.isDone());
        wasAbandoned.complete(!release.isDone());
      }
      case "/v1/large" -> {
        return ApiResponse.of(200, "text/plain", new byte[16 << 20]);
      }
      default -> {}
    }
    return text(
        "%s %s %s %d"
            .formatted(
                request.method(), request.target(), request.mediaType(), request.body().length));
  }

  @Override
  public String routeName(String method, String target) {
    return "api";
  }

  private static ApiResponse text(String text) {
    return ApiResponse.of(200, "text/plain", text.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public void close() throws IOException {
    release.complete(true);
    for (RawConnection connection : connections) {
      connection.close();
    }
    listener.close();
  }
}
