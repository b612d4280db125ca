package io.floe.actors.replication;

import java.time.Duration;

/// Keeps transfers, such as all repairs of a node together, below so many bytes a second.
///
/// Thread-safety: none.
public final class RepairRate {
  private final long bytesPerSecond;

  /// When all bytes until now have had their time.
  private long paidNanos;

  public RepairRate(long bytesPerSecond, long nowNanos) {
    this.bytesPerSecond = bytesPerSecond;
    this.paidNanos = nowNanos;
  }

  /// How long to wait before the next bytes are asked for: until those before them had their time.
  public Duration pauseBefore(int sizeBytes, long nowNanos) {
    long beginNanos = paidNanos - nowNanos > 0 ? paidNanos : nowNanos;
    paidNanos = beginNanos + sizeBytes * 1_000_000_000L / bytesPerSecond;
    return Duration.ofNanos(beginNanos - nowNanos);
  }
}
