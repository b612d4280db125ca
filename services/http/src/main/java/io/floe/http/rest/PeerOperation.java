package io.floe.http.rest;

import io.floe.model.NodeId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/// A request that one node sends to another to answer a client. HTTP clients cannot reach it.
///
/// Its request and response are records that travel as JSON. Nodes of different releases exchange
/// them, so a later release may add fields but not change them.
///
/// @param name unique among the peer operations
/// @param handler runs on a virtual thread of its own, which nothing interrupts
public record PeerOperation<Q, R>(
    String name, Class<Q> requestType, Class<R> responseType, BiFunction<Call, Q, R> handler) {

  /// The route that serves it.
  public Route route() {
    return Route.of(
        "POST",
        Route.PEER_PREFIX + name,
        Rule.BETWEEN_NODES,
        call -> ApiResponse.ok(handler.apply(call, Json.read(call.request().body(), requestType))));
  }

  /// Runs it on any node, this one included. The stage fails with a [Problem].
  public CompletableFuture<R> send(Call call, NodeId node, Q request, Duration timeout) {
    ApiRequest message =
        new ApiRequest(
            call.caller(), "POST", Route.PEER_PREFIX + name, Json.MEDIA_TYPE, Json.write(request));
    return call.send(node, message, timeout)
        .thenApply(
            response -> {
              if (!response.isSuccess()) {
                throw Problem.of(response);
              }
              return Json.read(response.body(), responseType);
            });
  }
}
