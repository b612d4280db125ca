package io.floe.storage.write;

/// Whether a segment takes enough bytes between two deferred syncs to pay for a sync of its file.
///
/// Thread-safety: none; it reads no clock.
final class AppendRate {
  private long startNanos;
  private long startPosition = -1;
  private boolean isHigh;

  /// Notes the segment's new end, and returns the answer.
  ///
  /// @param bytesMin the bytes that pay for a sync
  boolean isHigh(long position, long bytesMin, long nowNanos) {
    long elapsedNanos = nowNanos - startNanos;
    if (startPosition >= 0 && elapsedNanos < DeferredSync.SYNC_DELAY_NANOS) {
      isHigh |= position - startPosition >= bytesMin;
    } else {
      long syncs = elapsedNanos / DeferredSync.SYNC_DELAY_NANOS;
      isHigh = startPosition >= 0 && (position - startPosition) / syncs >= bytesMin;
      startNanos = nowNanos;
      startPosition = position;
    }
    return isHigh;
  }
}
