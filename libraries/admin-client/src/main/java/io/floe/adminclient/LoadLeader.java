package io.floe.adminclient;

import java.io.IOException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// One leader, and where its clients report.
interface LoadLeader {
  LoadChannel open() throws IOException;

  void answered(long records, long bytes, long latencyNanos);

  /// Errors: [RemoteException] if sending again cannot help.
  void failed(Errors error, @Nullable String message);
}
