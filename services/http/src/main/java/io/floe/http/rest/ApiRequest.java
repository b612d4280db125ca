package io.floe.http.rest;

import io.floe.api.Caller;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A request to the admin API.
///
/// @param target the path and query as they were sent, percent-encoded
/// @param mediaType the body's type in lower case and without parameters; empty if it has none
/// @param login null in a request between nodes
/// @param isAbandoned whether the client is known to have gone; only for the request's own thread
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record ApiRequest(
    Caller caller,
    String method,
    String target,
    String mediaType,
    byte[] body,
    @Nullable ClientLogin login,
    BooleanSupplier isAbandoned) {

  /// A request whose client's departure is not noticed.
  public ApiRequest(
      Caller caller,
      String method,
      String target,
      String mediaType,
      byte[] body,
      @Nullable ClientLogin login) {
    this(caller, method, target, mediaType, body, login, () -> false);
  }

  /// A request between nodes.
  public ApiRequest(Caller caller, String method, String target, String mediaType, byte[] body) {
    this(caller, method, target, mediaType, body, null);
  }

  public ApiRequest abandonedIf(BooleanSupplier condition) {
    return new ApiRequest(caller, method, target, mediaType, body, login, condition);
  }
}
