package io.floe.api.peer;

import static io.floe.model.bytes.MessageFormats.bytesOf;

import io.floe.model.NodeId;
import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.Format;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends and serves [PeerCall]s.
///
/// Threads: requests are read and handled on `threads`, and so are responses, so both may block.
///
/// Failures: every request gets a response. If it cannot be read, or its handler throws, that is
/// logged, and the response is the call's [PeerCall#failure]. A handler's stage that fails, and a
/// request that `threads` rejects, are expected: they get the same response, and are not logged.
///
/// Bytes after the last field of a message are ignored.
///
/// Thread-safety: any thread; nothing blocks.
///
/// @param threads from the node's `Jobs`, usually `jobs.run(name)`
public record Peers(PeerRpc rpc, Executor threads) {
  private static final Logger LOG = LoggerFactory.getLogger(Peers.class);

  /// Stays on the transport's thread, and so keeps the order of messages. Only for small incoming
  /// messages, and only if no handler or dependent stage blocks.
  public static Peers inline(PeerRpc rpc) {
    return new Peers(rpc, Runnable::run);
  }

  /// Sends a request to any node, this one included.
  ///
  /// @return fails with a `CompletionException` around a [PeerRpcException], around what the
  ///   response's format throws, or around a [RejectedExecutionException] if this node is stopping
  public <Q, R> CompletableFuture<R> call(NodeId node, PeerCall<Q, R> call, Q request) {
    ByteBuffer bytes = ByteBuffer.wrap(call.request().encode(request));
    return rpc.call(node, call.service(), bytes, call.timeout())
        .toCompletableFuture()
        .handleAsync(
            (response, failure) -> {
              if (failure != null) {
                throw new CompletionException(cause(failure));
              }
              return read(call.response(), bytesOf(response));
            },
            threads);
  }

  /// Serves all calls of one service from now on. The first handler's call refuses a request of an
  /// unknown kind.
  public void serve(PeerCall.Handler<?, ?>... handlers) {
    List<PeerCall.Handler<?, ?>> all = List.of(handlers);
    PeerService service = all.get(0).call().service();
    if (all.stream().anyMatch(each -> each.call().service() != service)
        || all.stream().map(each -> each.call().kind()).distinct().count() < all.size()) {
      throw new IllegalArgumentException("the calls must be different kinds of " + service);
    }
    rpc.serve(service, (from, request, reply) -> dispatch(all, from, bytesOf(request), reply));
  }

  private void dispatch(
      List<PeerCall.Handler<?, ?>> handlers, NodeId from, byte[] request, PeerRpc.Reply reply) {
    PeerCall.Handler<?, ?> handler = find(handlers, request);
    try {
      threads.execute(() -> handle(handler, from, request, reply));
    } catch (RejectedExecutionException e) {
      reply.send(ByteBuffer.wrap(handler.call().failure().apply(e)));
    }
  }

  private static PeerCall.Handler<?, ?> find(
      List<PeerCall.Handler<?, ?>> handlers, byte[] request) {
    for (PeerCall.Handler<?, ?> handler : handlers) {
      if (handler.call().isKindOf(request)) {
        return handler;
      }
    }
    return handlers.get(0);
  }

  private static <Q, R> void handle(
      PeerCall.Handler<Q, R> handler, NodeId from, byte[] request, PeerRpc.Reply reply) {
    PeerCall<Q, R> call = handler.call();
    try {
      handler
          .body()
          .apply(from, read(call.request(), request))
          .whenComplete(
              (response, failure) ->
                  reply.send(
                      ByteBuffer.wrap(
                          failure == null
                              ? encode(call, from, response)
                              : call.failure().apply(cause(failure)))));
    } catch (RuntimeException | Error e) {
      // As in a listener, an Error fails only its request (ADR 45).
      reply.send(ByteBuffer.wrap(failed(call, from, e)));
    }
  }

  private static <R> byte[] encode(PeerCall<?, R> call, NodeId from, R response) {
    try {
      return call.response().encode(response);
    } catch (RuntimeException | Error e) {
      return failed(call, from, e);
    }
  }

  private static byte[] failed(PeerCall<?, ?> call, NodeId from, Throwable failure) {
    LOG.atWarn()
        .addKeyValue("peer", from)
        .addKeyValue("service", call.service())
        .setCause(failure)
        .log("a request from a node failed");
    return call.failure().apply(cause(failure));
  }

  static Throwable cause(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }

  private static <T> T read(Format<T> format, byte[] bytes) {
    return format.read(new ByteReader(bytes));
  }
}
