package io.floe.storage.write;

import io.floe.storage.VolumeLoad;

/// Sums up short periods to a [VolumeLoad] for each half minute.
///
/// Thread-safety: [#last] any thread; the rest one thread. It reads no clock.
final class VolumeLoads {
  private static final long INTERVAL_NANOS = 30_000_000_000L;

  private long nanos;
  private long queuedNanos;
  private long queuedBytes;
  private long queuedOperations;
  private volatile VolumeLoad last = VolumeLoad.NONE;

  VolumeLoad last() {
    return last;
  }

  void add(boolean isQueued, long bytes, long operations, long periodNanos) {
    nanos += periodNanos;
    if (isQueued) {
      queuedNanos += periodNanos;
      queuedBytes += bytes;
      queuedOperations += operations;
    }
    if (nanos >= INTERVAL_NANOS) {
      last =
          new VolumeLoad(
              (double) queuedNanos / (double) nanos,
              perSecond(queuedBytes),
              perSecond(queuedOperations));
      nanos = 0;
      queuedNanos = 0;
      queuedBytes = 0;
      queuedOperations = 0;
    }
  }

  private long perSecond(long count) {
    return queuedNanos == 0 ? 0 : Math.round(1e9 * (double) count / (double) queuedNanos);
  }
}
