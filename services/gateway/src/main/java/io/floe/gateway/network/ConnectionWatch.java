package io.floe.gateway.network;

/// A request handler's own state of one connection, through which it can close the connection
/// between requests.
///
/// Thread-safety: called only on the connection's network thread.
public interface ConnectionWatch {

  /// Asked about four times a second.
  ///
  /// @param isIdle whether every request that was read has been answered
  boolean isToBeClosed(long nowNanos, boolean isIdle);
}
