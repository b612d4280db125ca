package io.floe.adminclient;

import java.io.IOException;
import org.apache.kafka.common.protocol.Readable;

/// The requests of one connection.
interface LoadClient {
  LoadChannel channel();

  int inFlight();

  /// Sends what may be sent now.
  ///
  /// @return nanoseconds until it wants to send again without a response, or [Long#MAX_VALUE]
  long send(long nowNanos) throws IOException;

  void received(Readable response, long nowNanos);
}
