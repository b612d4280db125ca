package io.floe.http.listener;

import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.limits.Limit;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.api.metrics.RequestMetrics;
import io.floe.api.security.Quotas;
import io.floe.http.login.Logins;
import io.floe.http.login.RequestLogin;
import io.floe.http.rest.ApiRequest;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.IcebergApi;
import io.floe.http.rest.Problem;
import io.floe.http.rest.RegistryApi;
import io.floe.http.rest.Route;
import io.floe.http.rest.Throttle;
import io.floe.model.security.QuotaKind;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.ConnectionMetaData;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.handler.ErrorHandler;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks and admits requests, and passes them to their endpoints.
///
/// Probes are answered on Jetty's platform threads, which never block. Everything else runs on a
/// virtual thread, so neither waiting nor computing handlers delay a probe. A request takes its
/// permit only after its login, so clients without one cannot use the permits up.
final class Dispatcher extends Handler.Abstract implements MetricSource {
  private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);

  /// An attribute of the connections that have been counted against the quota.
  private static final String IS_CHARGED = "floe.charged";

  private final Endpoints endpoints;
  private final Limits limits;
  private final AllowedHosts hosts;
  private final boolean isLoopback;
  private final Connections connections;
  private final Logins logins;
  private final @Nullable ListenerTls tls;
  private final RequestBodies bodies;
  private final RequestMetrics counts = new RequestMetrics(io.floe.http.listener.Listener.NAME);
  private final ConsoleFiles files = new ConsoleFiles();
  private final Semaphore requests;
  private final Semaphore scrapes = new Semaphore(Limits.SCRAPES_MAX);
  private final Set<Exchange> inProgress = ConcurrentHashMap.newKeySet();

  Dispatcher(
      Endpoints endpoints,
      Limits limits,
      AllowedHosts hosts,
      boolean isLoopback,
      Connections connections,
      Logins logins,
      @Nullable ListenerTls tls) {
    this.endpoints = endpoints;
    this.limits = limits;
    this.hosts = hosts;
    this.isLoopback = isLoopback;
    this.connections = connections;
    this.logins = logins;
    this.tls = tls;
    this.bodies = new RequestBodies(limits);
    this.requests = new Semaphore(limits.requestsMax());
  }

  private enum Area {
    LIVENESS,
    READINESS,
    METRICS,
    API,
    REGISTRY,
    ICEBERG,
    CONSOLE;

    boolean isProbe() {
      return this == LIVENESS || this == READINESS;
    }

    static Area of(String path) {
      return switch (path) {
        case "/livez" -> LIVENESS;
        case "/readyz" -> READINESS;
        case "/metrics" -> METRICS;
        case String _ when path.equals("/v1") || path.startsWith("/v1/") -> API;
        case String _ when RegistryApi.contains(path) -> REGISTRY;
        case String _ when IcebergApi.contains(path) -> ICEBERG;
        default -> CONSOLE;
      };
    }
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) {
    String method = Exchange.method(request);
    String path = Objects.toString(request.getHttpURI().getPath(), "");
    Area area = Area.of(path);
    String route =
        switch (area) {
          case API -> endpoints.routeName(method, path);
          case REGISTRY, ICEBERG -> endpoints.routeName(method, RegistryApi.normalized(path));
          case CONSOLE -> method.equals("GET") ? "GET /" : "unknown";
          case LIVENESS, READINESS, METRICS -> method.equals("GET") ? "GET " + path : "unknown";
        };
    Exchange exchange = new Exchange(request, response, callback, route, connections, counts);
    try {
      if (tls != null && !area.isProbe() && !Senders.usesTls(request)) {
        tls.reportPlaintext(Senders.endPoint(request));
        exchange.answer(useHttps(request));
        return true;
      }
      checkSender(area, method, request);
      if (area == Area.API || area == Area.REGISTRY || exchange.isGet()) {
        dispatch(area, path, request, exchange);
      } else {
        exchange.answer(
            new Problem(
                    405,
                    "method-not-allowed",
                    area == Area.ICEBERG
                        ? IcebergApi.readOnlyReason(path)
                        : "only the API, under /v1, has other methods than GET and HEAD")
                .response()
                .withHeader("Allow", "GET, HEAD"));
      }
    } catch (Problem problem) {
      refuse(exchange, problem);
    }
    return true;
  }

  private void refuse(Exchange exchange, Problem problem) {
    problem.report(endpoints.refusals(), exchange.sender());
    exchange.answer(problem.response());
  }

  /// Not a redirect, which would hide that the client has just sent its credentials in plaintext.
  private static ApiResponse useHttps(Request request) {
    String text = "This port uses TLS. Use https://" + request.getHttpURI().getAuthority() + "/\n";
    return ApiResponse.of(400, "text/plain; charset=utf-8", text.getBytes(StandardCharsets.UTF_8));
  }

  /// Probes reveal nothing, so a load balancer may use any name. So may Prometheus, unless the
  /// listener is on loopback, where only DNS rebinding brings other names.
  private void checkSender(Area area, String method, Request request) {
    if (area.isProbe()) {
      return;
    }
    if (area != Area.METRICS || isLoopback) {
      hosts.check(Request.getServerName(request), () -> tls == null ? List.of() : tls.names());
    }
    BrowserPolicy.requireSameOrigin(method, request.getHeaders());
  }

  private void dispatch(Area area, String path, Request request, Exchange exchange) {
    switch (area) {
      case LIVENESS -> exchange.answer(ApiResponse.ok(Map.of("status", "live")));
      case READINESS -> exchange.answer(endpoints.readiness());
      case METRICS -> {
        String accept = Objects.toString(request.getHeaders().get(HttpHeader.ACCEPT), "");
        RequestLogin login = begin(request);
        admitAfter(login, exchange, scrapes, () -> endpoints.metrics(login.caller(), accept));
      }
      case API, REGISTRY, ICEBERG -> {
        RequestLogin login = begin(request);
        if (logins.isRequired()
            && request.getMethod().equals("POST")
            && path.equals(Route.SESSION_PATH)) {
          exchange.awaitLogin();
          startThread(() -> run(exchange, () -> api(request, exchange, login, true)));
        } else {
          admitAfter(login, exchange, requests, () -> api(request, exchange, login, false));
        }
      }
      case CONSOLE -> {
        String cached = request.getHeaders().get(HttpHeader.IF_NONE_MATCH);
        admit(exchange, requests, () -> files.get(path, cached));
      }
    }
  }

  /// Charges a new connection to the quota of its address, and reads the request's credentials.
  private RequestLogin begin(Request request) {
    LogService node = endpoints.node();
    if (node == null && logins.isRequired()) {
      throw endpoints.absence();
    }
    InetAddress address = Senders.address(Senders.endPoint(request));
    Caller anonymous = Senders.anonymous(request, address);
    ConnectionMetaData connection = request.getConnectionMetaData();
    if (node != null && connection.getAttribute(IS_CHARGED) == null) {
      Quotas quotas = node.security().quotas();
      Throttle.requireWithin(quotas, anonymous, QuotaKind.CONNECTIONS);
      quotas.charge(anonymous, QuotaKind.CONNECTIONS, 1);
      connection.setAttribute(IS_CHARGED, true);
    }
    return logins.of(node, address, anonymous, Senders.credentials(request));
  }

  private void admitAfter(
      RequestLogin login, Exchange exchange, Semaphore permits, Supplier<ApiResponse> handler) {
    if (!logins.isRequired()) {
      admit(exchange, permits, handler);
      return;
    }
    exchange.awaitLogin();
    startThread(
        () -> {
          try {
            login.authenticate();
          } catch (RuntimeException e) {
            run(
                exchange,
                () -> {
                  throw e;
                });
            return;
          }
          exchange.handle();
          admit(
              exchange,
              permits,
              () -> {
                ApiResponse response = handler.get();
                // The outcome of a change is reported even if it has ended the login.
                if (exchange.isGet()) {
                  login.requireCurrent();
                }
                return response;
              });
        });
  }

  private ApiResponse api(Request request, Exchange exchange, RequestLogin login, boolean isLogin) {
    String method = Exchange.method(request);
    String sent = request.getHttpURI().getPathQuery();
    String target =
        RegistryApi.contains(sent) || IcebergApi.contains(sent)
            ? RegistryApi.normalized(sent)
            : sent;
    String contentType = Objects.toString(request.getHeaders().get(HttpHeader.CONTENT_TYPE), "");
    String mediaType = contentType.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
    return bodies.withBody(
        request,
        isLogin,
        body ->
            endpoints.api(
                new ApiRequest(
                    login.caller(),
                    method,
                    target,
                    mediaType,
                    body,
                    login,
                    exchange::isAbandoned)));
  }

  /// The permit is held until the response is written, which bounds the memory of responses.
  private void admit(Exchange exchange, Semaphore permits, Supplier<ApiResponse> handler) {
    if (!permits.tryAcquire()) {
      refuse(
          exchange,
          permits.equals(scrapes)
              ? Problem.unavailable(Limits.SCRAPES_MAX + " scrapes are in progress; try again")
                  .exceeding(Limit.HTTP_SCRAPES)
                  .withHeader("Retry-After", "1")
              : Problem.tooManyRequests(limits.requestsMax()));
      return;
    }
    inProgress.add(exchange);
    var _ =
        exchange
            .ended()
            .thenRun(
                () -> {
                  inProgress.remove(exchange);
                  permits.release();
                });
    startThread(() -> run(exchange, handler));
  }

  private static void startThread(Runnable task) {
    Thread.ofVirtual().name("floe-http-request").start(task);
  }

  private void run(Exchange exchange, Supplier<ApiResponse> handler) {
    try {
      exchange.answer(handler.get());
    } catch (Problem problem) {
      refuse(exchange, problem);
    } catch (RuntimeException e) {
      LOG.atError().setCause(e).log("An HTTP request failed");
    } finally {
      // Also after an Error, which would otherwise keep the connection and its permit for ever.
      if (!exchange.isAnswered()) {
        exchange.answer(internalError().response());
      }
    }
  }

  private static Problem internalError() {
    return new Problem(500, "internal-error", "the request failed; see the log of the node")
        .with("outcome", "unknown");
  }

  /// Answers a request that Jetty could not parse, or whose handler threw.
  boolean handleError(Request request, Response response, Callback callback) {
    int status = response.getStatus();
    Problem problem =
        switch (status) {
          case 414, 431 -> Problem.headersTooLarge(status, limits.headerBytesMax());
          case 500 -> internalError();
          default ->
              new Problem(
                  status,
                  "malformed-request",
                  "the request is not valid HTTP/1.1: "
                      + Problem.quote(
                          String.valueOf(request.getAttribute(ErrorHandler.ERROR_MESSAGE))));
        };
    refuse(new Exchange(request, response, callback, "unknown", connections, counts), problem);
    return true;
  }

  /// Waits for the requests in progress, and then answers those that are left in their handlers'
  /// place. An interrupt would be simpler, but closes any file that the handler is reading.
  void finishRequests(Duration timeout) {
    var _ =
        CompletableFuture.allOf(
                inProgress.stream().map(Exchange::ended).toArray(CompletableFuture<?>[]::new))
            .completeOnTimeout(null, timeout.toNanos(), TimeUnit.NANOSECONDS)
            .join();
    for (Exchange exchange : inProgress) {
      String detail = "the node is stopping";
      Problem problem =
          exchange.isGet() ? Problem.unavailable(detail) : Problem.outcomeUnknown(detail);
      exchange.answer(problem.response());
    }
  }

  @Override
  public void collect(MetricSink sink) {
    counts.collect(sink);
    bodies.collect(sink);
    connections.collect(sink);
  }
}
