package io.floe.http.rest;

import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.limits.LimitRefusals;
import io.floe.api.peer.PeerCall;
import io.floe.api.peer.PeerRpcException;
import io.floe.api.peer.PeerService;
import io.floe.api.peer.Peers;
import io.floe.api.security.AccessDeniedException;
import io.floe.api.security.Security;
import io.floe.model.NodeId;
import io.floe.model.bytes.MalformedBytes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The admin API of one node: it routes the requests of HTTP clients, those that arrive on the
/// Kafka listener, and those that other nodes forward.
///
/// Thread-safety: any thread; [#handle] blocks.
public final class Api {
  private static final Logger LOG = LoggerFactory.getLogger(Api.class);

  /// Below the transport's limit of 17 MiB, above which a response would be dropped in silence.
  private static final int FORWARDED_BODY_BYTES_MAX = 16 << 20;

  /// Each caller sets its own timeout.
  private static final PeerCall<ApiRequest, ApiResponse> FORWARD =
      PeerCall.of(
          PeerService.HTTP, ForwardingCodec.REQUEST, ForwardingCodec.RESPONSE, Await.TIMEOUT);

  /// How a request has arrived.
  private enum Origin {
    HTTP,
    KAFKA,
    PEER
  }

  private final Supplier<LogService> node;
  private final Supplier<Security> security;
  private final LimitRefusals refusals;
  private final List<Route> routes;

  private Api(
      Supplier<LogService> node,
      Supplier<Security> security,
      LimitRefusals refusals,
      List<Route> routes) {
    this.refusals = refusals;
    this.node = node;
    this.security = security;
    this.routes = List.copyOf(routes);
  }

  /// Creates the API, which answers other nodes from now on.
  public static Api serve(LogService node, List<Route> routes) {
    Api api = new Api(() -> node, node::security, node.log().refusals(), routes);
    peers(node)
        .serve(
            FORWARD
                .onFailure(cause -> ForwardingCodec.RESPONSE.encode(api.failed(cause).response()))
                .handler(api::handleForwarded));
    return api;
  }

  private static Peers peers(LogService node) {
    return new Peers(node.peers(), node.jobs().run("http-call"));
  }

  /// The API of a process that has no node at the moment. A request that needs one gets status 503.
  /// It allows everything, so it is only for a process without security.
  public static Api withoutNode(String reason, List<Route> routes) {
    return new Api(
        () -> {
          throw Problem.unavailable(reason);
        },
        () -> Security.TRUSTED,
        LimitRefusals.LOG_ONLY,
        routes);
  }

  LogService node() {
    return node.get();
  }

  Security security() {
    return security.get();
  }

  /// Answers a client. Errors are responses.
  public ApiResponse handle(ApiRequest request) {
    return handle(request, Origin.HTTP);
  }

  /// Answers a client of the Kafka listener, which reaches only the routes that have opted in.
  ApiResponse handleFromKafka(ApiRequest request) {
    return handle(request, Origin.KAFKA);
  }

  /// The response to a refused request. Reports the refusal if a limit is its cause.
  ApiResponse refuse(Problem problem, Caller caller) {
    problem.report(refusals, caller);
    return problem.response();
  }

  /// The template of the route that would answer a client's request; null if there is none.
  public @Nullable String template(String method, String target) {
    List<String> path;
    try {
      path = Target.parse(target).path();
    } catch (Problem _) {
      return null;
    }
    return routes.stream()
        .filter(route -> route.method().equals(method) && route.match(path) != null)
        .map(Route::template)
        .findFirst()
        .orElse(null);
  }

  private ApiResponse handleForwarded(ApiRequest request) {
    ApiResponse response = handle(request, Origin.PEER);
    return response.body().length <= FORWARDED_BODY_BYTES_MAX ? response : tooLarge(response);
  }

  /// Status 503 promises that nothing was changed, so only a request that did not start gets it.
  private Problem failed(Throwable cause) {
    return switch (cause) {
      case MalformedBytes _ -> Problem.unavailable("cannot read a forwarded request: " + cause);
      case RejectedExecutionException _ -> Problem.unavailable(name() + " is stopping");
      default -> internalError();
    };
  }

  private Problem internalError() {
    return new Problem(500, "internal-error", "the request failed; see the log of " + name())
        .with("outcome", "unknown");
  }

  private ApiResponse tooLarge(ApiResponse response) {
    String detail =
        "the response has %d bytes, too many to forward; send the request to %s"
            .formatted(response.body().length, name());
    return new Problem(502, "response-too-large", detail)
        .with("limit", FORWARDED_BODY_BYTES_MAX)
        .response();
  }

  private ApiResponse handle(ApiRequest request, Origin origin) {
    try {
      return route(request, origin);
    } catch (Problem problem) {
      return refuse(problem, request.caller());
    } catch (AccessDeniedException denial) {
      return Problem.forbidden(denial).response();
    } catch (RuntimeException e) {
      LOG.atError()
          .setCause(e)
          .addKeyValue("method", request.method())
          // The query can hold a record's key, or text to search for.
          .addKeyValue("path", request.target().split("\\?", 2)[0])
          .log("An API request failed");
      return internalError().response();
    }
  }

  private String name() {
    try {
      return "node " + node().log().nodeId();
    } catch (Problem _) {
      return "this node";
    }
  }

  private ApiResponse route(ApiRequest request, Origin origin) {
    if (origin == Origin.KAFKA
        && !request.target().startsWith("/v1/")
        && !RegistryApi.contains(request.target())) {
      throw unknownRoute(request);
    }
    boolean isForwarded = origin == Origin.PEER;
    Target target = Target.parse(request.target());
    Set<String> allowed = new TreeSet<>();
    for (Route route : routes) {
      if (route.isBetweenNodes() && !isForwarded) {
        continue;
      }
      Map<String, String> variables = route.match(target.path());
      if (variables != null && route.method().equals(request.method())) {
        if (origin == Origin.KAFKA && !route.isOnKafka()) {
          throw new Problem(
              421,
              "http-only",
              "only the HTTP listener serves " + route.method() + " " + route.template());
        }
        Call call = new Call(this, request, route.rule(), variables, target.query(), isForwarded);
        call.authorize();
        requireKnown(target.query().keySet(), route);
        // A misspelt value is reported before anything else that may be wrong.
        call.isDryRun();
        if (request.method().equals("DELETE")) {
          call.requireNoBody();
        }
        return route.handler().handle(call);
      }
      if (variables != null) {
        allowed.add(route.method());
      }
    }
    if (allowed.isEmpty()) {
      throw unknownRoute(request);
    }
    String methods = String.join(", ", allowed);
    return new Problem(405, "method-not-allowed", "the methods of this route are " + methods)
        .response()
        .withHeader("Allow", methods);
  }

  private static Problem unknownRoute(ApiRequest request) {
    String hint =
        RegistryApi.contains(request.target())
            ? " of the schema registry"
            : IcebergApi.contains(request.target())
                ? " of the Iceberg catalog"
                : "; /v1/openapi.yaml lists them";
    return new Problem(
        404, "unknown-route", Problem.quote(request.target()) + " is not a route" + hint);
  }

  private static void requireKnown(Set<String> parameters, Route route) {
    for (String name : parameters) {
      if (!route.query().contains(name) && !route.query().contains(Route.ANY_PARAMETER)) {
        String known =
            route.query().isEmpty()
                ? "it has none"
                : "it has " + String.join(", ", new TreeSet<>(route.query()));
        throw Problem.invalid(name, "is not a parameter of this route; " + known);
      }
    }
  }

  CompletableFuture<ApiResponse> send(NodeId to, ApiRequest request, Duration timeout) {
    return peers(node())
        .call(to, FORWARD.withTimeout(timeout), request)
        .exceptionally(failure -> unanswered(to, request, failure).response());
  }

  private static Problem unanswered(NodeId to, ApiRequest request, Throwable failure) {
    Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
    if (cause instanceof PeerRpcException call && call.isUndone()) {
      return Problem.unavailable(
          "node " + to + " is down, or has no admin API: " + call.getMessage());
    }
    String detail = String.valueOf(cause.getMessage());
    return request.method().equals("GET")
        ? Problem.unavailable(detail)
        : Problem.outcomeUnknown(detail);
  }
}
