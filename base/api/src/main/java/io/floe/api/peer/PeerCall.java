package io.floe.api.peer;

import io.floe.model.NodeId;
import io.floe.model.bytes.Format;
import io.floe.model.bytes.FormatVersion;
import io.floe.model.bytes.MessageFormats;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/// The declaration of one call between nodes, which [Peers] sends and serves.
///
/// ```
///   request:  version 1, if it has one | kind 1, if its service has several calls | fields
/// ```
///
/// @param kind tells the calls of one service apart
/// @param kindPosition where the kind is in a request
/// @param request the whole request, with its version and kind
/// @param failure makes the response to a request that could not be read or handled
public record PeerCall<Q, R>(
    PeerService service,
    int kind,
    int kindPosition,
    Format<Q> request,
    Format<R> response,
    Duration timeout,
    Function<Throwable, byte[]> failure) {
  private static final int NO_KIND = -1;

  /// The only call of a service. Its response after a failure is empty.
  public static <Q, R> PeerCall<Q, R> of(
      PeerService service, Format<Q> request, Format<R> response, Duration timeout) {
    return new PeerCall<>(service, NO_KIND, 0, request, response, timeout, cause -> new byte[0]);
  }

  /// One of several calls of a service. Its response after a failure is empty.
  public static <Q, R> PeerCall<Q, R> of(
      PeerService service, int kind, Format<Q> request, Format<R> response, Duration timeout) {
    Format<Q> tagged = MessageFormats.tagged(kind, request);
    return new PeerCall<>(service, kind, 0, tagged, response, timeout, cause -> new byte[0]);
  }

  /// Begins each request with a version.
  public PeerCall<Q, R> versioned(FormatVersion version) {
    Format<Q> versioned = MessageFormats.versioned(version, request);
    return new PeerCall<>(service, kind, kindPosition + 1, versioned, response, timeout, failure);
  }

  public PeerCall<Q, R> withTimeout(Duration other) {
    return new PeerCall<>(service, kind, kindPosition, request, response, other, failure);
  }

  /// Sets the response after a failure.
  ///
  /// @param other must not throw, and [#response] must not read its bytes as a success
  public PeerCall<Q, R> onFailure(Function<Throwable, byte[]> other) {
    return new PeerCall<>(service, kind, kindPosition, request, response, timeout, other);
  }

  /// A handler that returns the response.
  public Handler<Q, R> handler(Function<Q, R> body) {
    return asyncHandler((from, asked) -> CompletableFuture.completedFuture(body.apply(asked)));
  }

  /// A handler that also gets the calling node, and completes the response later.
  public Handler<Q, R> asyncHandler(BiFunction<NodeId, Q, CompletionStage<? extends R>> body) {
    return new Handler<>(this, body);
  }

  /// A call with the code that answers it.
  public record Handler<Q, R>(
      PeerCall<Q, R> call, BiFunction<NodeId, Q, CompletionStage<? extends R>> body) {}

  boolean isKindOf(byte[] bytes) {
    return bytes.length > kindPosition && (bytes[kindPosition] & 0xFF) == kind;
  }
}
