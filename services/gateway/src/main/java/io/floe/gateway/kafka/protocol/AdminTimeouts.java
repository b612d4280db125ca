package io.floe.gateway.kafka.protocol;

import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/// How long an admin request waits for its outcome.
public final class AdminTimeouts {
  /// The outcome of a change that was proposed and not decided in time.
  public static final ApiError TIMED_OUT =
      new ApiError(Errors.REQUEST_TIMED_OUT, "no answer in time; it may still happen");

  /// Below the 30 s after which most clients give up on a request.
  private static final int UNSPECIFIED_MILLIS = 15_000;

  private AdminTimeouts() {}

  /// Returns the time to wait for a request with this timeout field.
  ///
  /// Zero or less cannot mean "do not wait": a change has no outcome before the metadata quorum has
  /// committed it, and a timeout would report as failed a change that is carried out. Such a
  /// request waits for the commit.
  public static int waitMillis(int requestedMillis) {
    return requestedMillis > 0 ? requestedMillis : UNSPECIFIED_MILLIS;
  }
}
