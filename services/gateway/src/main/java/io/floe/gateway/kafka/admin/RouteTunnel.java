package io.floe.gateway.kafka.admin;

import io.floe.actors.log.LogService;
import io.floe.api.admin.tunnel.FloeRoute;
import io.floe.api.admin.tunnel.RouteService;
import io.floe.api.limits.Limit;
import io.floe.api.metrics.RequestMetrics;
import io.floe.gateway.kafka.protocol.RequestTime;
import io.floe.gateway.network.Answer;
import io.floe.gateway.network.Exchange;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.network.ByteBufferSend;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;

/// Passes [FloeRoute] requests to the routes of the admin API, which authorize them.
///
/// ```
///   request:   size 4 | Kafka's request header, version 1 | payload…
///   response:  size 4 | correlation id 4 | error code 2 | payload…
/// ```
///
/// A response with an error code has no payload, and means that no route was called.
///
/// A request starts when all earlier responses of its connection have been sent. Changes therefore
/// keep their order, and a client that does not read holds one response at most.
///
/// Thread-safety: any network thread.
public final class RouteTunnel {
  private static final int RESPONSE_HEADER_BYTES = Integer.BYTES + Short.BYTES;

  private final LogService node;
  private final int requestBytesMax;

  public RouteTunnel(LogService node, int requestBytesMax) {
    this.node = node;
    this.requestBytesMax = requestBytesMax;
  }

  /// Whether the request is a [FloeRoute], whose key Kafka's parser would refuse.
  public static boolean takes(ByteBuffer request) {
    return request.remaining() >= Short.BYTES
        && request.getShort(request.position()) == FloeRoute.API_KEY;
  }

  public void handle(Exchange exchange, RequestMetrics metrics) {
    exchange.countAs(metrics, FloeRoute.NAME);
    RequestHeaderData header;
    try {
      header =
          new RequestHeaderData(
              new ByteBufferAccessor(exchange.request()), FloeRoute.HEADER_VERSION);
    } catch (RuntimeException e) {
      exchange.answer(
          new Answer.Hangup(Errors.INVALID_REQUEST.name(), "not a request: " + e.getMessage()));
      return;
    }
    exchange.identify(Objects.requireNonNullElse(header.clientId(), ""));
    int id = header.correlationId();
    int bytes = exchange.request().limit();
    RouteService routes = node.routes();
    if (header.requestApiVersion() != FloeRoute.VERSION) {
      refuse(exchange, id, Errors.UNSUPPORTED_VERSION);
    } else if (bytes > requestBytesMax) {
      String cause =
          "%s request of %d bytes, at most %d are taken (floe.gateway.other-request-bytes-max)"
              .formatted(FloeRoute.NAME, bytes, requestBytesMax);
      node.log().refusals().record(Limit.KAFKA_OTHER_REQUEST_BYTES, cause, exchange.caller());
      refuse(exchange, id, Errors.MESSAGE_TOO_LARGE);
    } else if (routes == null) {
      refuse(exchange, id, Errors.BROKER_NOT_AVAILABLE);
    } else {
      RequestTime time = RequestTime.of(exchange);
      inTurn(exchange, () -> time.measure(() -> call(routes, exchange, id)));
    }
  }

  /// Keeps the request's bytes until the action has run, or the connection is gone.
  private static void inTurn(Exchange exchange, Runnable action) {
    AtomicBoolean isHeld = new AtomicBoolean(true);
    exchange.hold();
    exchange.onAbandoned(
        () -> {
          if (isHeld.getAndSet(false)) {
            exchange.letGo();
          }
        });
    exchange.whenFirst(
        () -> {
          if (isHeld.getAndSet(false)) {
            try {
              action.run();
            } finally {
              exchange.letGo();
            }
          }
        });
  }

  private static void call(RouteService routes, Exchange exchange, int id) {
    CompletableFuture<RouteService.Response> running =
        routes.call(exchange.caller(), exchange.request()).toCompletableFuture();
    exchange.onAbandoned(() -> running.cancel(false));
    var _ =
        running
            .thenApply(response -> message(id, Errors.NONE, response.payload(), response.error()))
            .exceptionally(
                failure ->
                    new Answer.Hangup(
                        Errors.UNKNOWN_SERVER_ERROR.name(), "a route failed: " + failure))
            .thenAccept(exchange::answer);
  }

  private static void refuse(Exchange exchange, int id, Errors error) {
    exchange.answer(message(id, error, ByteBuffer.allocate(0), error.name()));
  }

  private static Answer message(int id, Errors error, ByteBuffer payload, String label) {
    ByteBuffer header =
        ByteBuffer.allocate(Integer.BYTES + RESPONSE_HEADER_BYTES)
            .putInt(RESPONSE_HEADER_BYTES + payload.remaining())
            .putInt(id)
            .putShort(error.code())
            .flip();
    return new Answer.Message(new ByteBufferSend(header, payload), () -> {}, label);
  }
}
