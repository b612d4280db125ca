package io.floe.storage.write;

import java.util.LinkedHashMap;
import java.util.SequencedMap;

/// The segments that acknowledged unsynced writes of their files, and when the oldest is due.
///
/// Each is due a fixed delay after its first such write, or earlier, so that the syncs are spread
/// evenly over that delay. Segments that began together would otherwise be synced together for
/// ever, and a segment's appends cannot go to its file meanwhile.
///
/// Units: nanoseconds of a monotonic clock. Thread-safety: none; it reads no clock.
final class UnsyncedFiles<T> {
  private final long delayNanos;
  private final SequencedMap<T, Long> sinceNanos = new LinkedHashMap<>();
  private long lastSyncNanos;

  UnsyncedFiles(long delayNanos, long nowNanos) {
    this.delayNanos = delayNanos;
    this.lastSyncNanos = nowNanos;
  }

  /// Has no effect on a segment that is unsynced already.
  void add(T segment, long nowNanos) {
    sinceNanos.putIfAbsent(segment, nowNanos);
  }

  /// Returns whether the segment was unsynced.
  boolean remove(T segment) {
    return sinceNanos.remove(segment) != null;
  }

  /// How long the next sync can wait, at most `maxNanos`.
  long nanosUntilDue(long nowNanos, long maxNanos) {
    if (sinceNanos.isEmpty()) {
      return maxNanos;
    }
    long ageNanos = nowNanos - sinceNanos.firstEntry().getValue();
    long pausedNanos = Math.min(ageNanos, nowNanos - lastSyncNanos);
    long untilTurnNanos = delayNanos / sinceNanos.size() - pausedNanos;
    return Math.clamp(Math.min(delayNanos - ageNanos, untilTurnNanos), 0, maxNanos);
  }

  /// The segment whose sync begins now. There must be one, and the caller removes it.
  T next(long nowNanos) {
    lastSyncNanos = nowNanos;
    return sinceNanos.firstEntry().getKey();
  }
}
