package io.floe.storage.files;

/// When the queued tasks of the [MaintenanceThread] must wait.
///
/// A failover fences many segments, and then creates as many. Producers wait for both. Nobody waits
/// for the footers and deletions that it also queues, so those are held until the bursts have
/// ended. A larger failover takes longer, and has longer gaps between its bursts, so both limits
/// grow with the fences. After the longest hold, no burst counts until the queue has been empty.
///
/// Units: nanoseconds of a monotonic clock. Thread-safety: any thread.
final class TaskHold {
  /// The fewest segments in one step that count as a burst.
  static final int BURST_SEGMENTS = 32;

  /// Covers the commit of the seals, and the time until clients have found the new writers.
  static final long QUIET_NANOS = 1_000_000_000L;

  static final long HOLD_NANOS_MAX = 10_000_000_000L;

  /// A hold with more fences than this stretches both limits in proportion.
  static final int LARGE_SEGMENTS = 200;

  /// Deletions, which free space, never wait longer than this many [#HOLD_NANOS_MAX].
  static final int STRETCH_MAX = 3;

  /// Whether a task may have been held since the queue was last empty.
  private boolean isBehind;

  private long sinceNanos;
  private long untilNanos;

  /// In the bursts since [#sinceNanos].
  private long fencedSegments;

  /// So many segments were just fenced together.
  void fenced(int segments, long nowNanos) {
    burst(segments, segments, nowNanos);
  }

  /// So many segments were just created together. That stretches no limit, because the rolls after
  /// a node's return create many too, while its repairs wait here.
  void served(int segments, long nowNanos) {
    burst(segments, 0, nowNanos);
  }

  private synchronized void burst(int segments, int fenced, long nowNanos) {
    if (segments < BURST_SEGMENTS) {
      return;
    }
    if (!isBehind) {
      isBehind = true;
      sinceNanos = nowNanos;
      fencedSegments = 0;
    }
    fencedSegments += fenced;
    untilNanos =
        sinceNanos
            + Math.min(nowNanos - sinceNanos + stretched(QUIET_NANOS), stretched(HOLD_NANOS_MAX));
  }

  private long stretched(long nanos) {
    return nanos
        / LARGE_SEGMENTS
        * Math.clamp(fencedSegments, LARGE_SEGMENTS, STRETCH_MAX * LARGE_SEGMENTS);
  }

  /// How much longer tasks must wait; 0 if they may run.
  synchronized long leftNanos(long nowNanos) {
    return isBehind ? Math.max(0, untilNanos - nowNanos) : 0;
  }

  /// No task is waiting.
  synchronized void queueEmpty(long nowNanos) {
    isBehind = leftNanos(nowNanos) > 0;
  }
}
