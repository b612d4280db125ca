package io.floe.consensus.replication.core.lifecycle;

/// The limits of a [RollPolicy] that do not depend on the topic.
///
/// @param retryNanos the delay before a roll is tried again, or its unknown outcome is checked
/// @param diskFullTimeoutNanos how long a writer waits for space before it leaves a full disk
/// @param overfullBytesMin a segment that cannot be rolled accepts at least this many bytes
public record RollLimits(long retryNanos, long diskFullTimeoutNanos, long overfullBytesMin) {
  /// Retention often frees space within the three seconds.
  public static final RollLimits DEFAULT =
      new RollLimits(1_000_000_000L, 3_000_000_000L, 64L << 20);
}
