package io.floe.adminclient;

import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Readable;
import org.jspecify.annotations.Nullable;

/// What a [LoadLoop] sends: produce requests or fetches.
interface LoadPlan {
  /// Whether the partition needs a connection to its leader.
  boolean isWanted(int partition);

  /// Whether the run ends before its time is over.
  boolean isDone();

  /// The clients for the wanted partitions of one leader.
  List<Client> connect(List<Integer> partitions, Leader leader) throws IOException;

  /// Called when all clients are connected, before the first request.
  void begin(List<Client> clients, long nowNanos);

  /// One leader, and where its clients report.
  interface Leader {
    LoadChannel open() throws IOException;

    void answered(long records, long bytes, long latencyNanos);

    /// Errors: [RemoteException] if sending again cannot help.
    void failed(Errors error, @Nullable String message);
  }

  /// The requests of one connection.
  interface Client {
    LoadChannel channel();

    int inFlight();

    /// Sends what may be sent now.
    ///
    /// @return nanoseconds until it wants to send again without a response, or [Long#MAX_VALUE]
    long send(long nowNanos) throws IOException;

    void received(Readable response, long nowNanos);
  }
}
