package io.floe.api.admin.tunnel;

import io.floe.api.Caller;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletionStage;

/// The routes of the admin API, as the Kafka listener calls them for a [FloeRoute] request. The
/// listener does not decode the payloads.
///
/// Thread-safety: any thread.
public interface RouteService {
  /// Starts a request without blocking. Errors are responses; the stage fails only if the outcome
  /// is unknown. Cancelling its future says that the client has gone, so that a route may stop.
  ///
  /// @param caller of the connection
  /// @param request valid until this method returns
  CompletionStage<Response> call(Caller caller, ByteBuffer request);

  /// An encoded response.
  ///
  /// @param error the label `error` in the metrics
  record Response(ByteBuffer payload, String error) {}
}
