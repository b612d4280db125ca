package io.floe.gateway.network;

/// How far a transfer is behind the slowest one that is allowed: time that passes puts it back,
/// bytes bring it forward. It is never ahead, else a quick beginning would pay for standing still.
///
/// Thread-safety: none.
final class Pace {
  private final long bytesPerSecondMin;
  private long seenNanos;
  private long seenBytes;
  private double behindSeconds;

  Pace(long bytesPerSecondMin, long nowNanos) {
    this.bytesPerSecondMin = bytesPerSecondMin;
    this.seenNanos = nowNanos;
  }

  /// @param bytes of the transfer until now
  double behindSeconds(long bytes, long nowNanos) {
    double passed = (nowNanos - seenNanos) / 1e9;
    double earned = (double) (bytes - seenBytes) / bytesPerSecondMin;
    seenNanos = nowNanos;
    seenBytes = bytes;
    behindSeconds = Math.max(0, behindSeconds + passed - earned);
    return behindSeconds;
  }
}
