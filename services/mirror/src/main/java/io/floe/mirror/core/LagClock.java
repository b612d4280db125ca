package io.floe.mirror.core;

import java.util.ArrayList;
import java.util.List;

/// Measures a partition's lag by when the source was first seen to have each offset. Records'
/// timestamps would not do, because producers choose them.
///
/// Thread-safety: any thread.
public final class LagClock {
  private static final int SAMPLES_MAX = 64;

  /// Fetches wait for less, so a longer silence hides what the source has.
  private static final long SILENCE_NANOS = 2_000_000_000L;

  private final List<Sample> samples = new ArrayList<>();
  private long sourceEnd = -1;
  private long contactNanos;
  private long lastLocalEnd = -1;
  private long advancedNanos;

  private record Sample(long endOffset, long nanos) {}

  public LagClock(long nowNanos) {
    contactNanos = nowNanos;
    advancedNanos = nowNanos;
  }

  public synchronized void observed(long end, long localEnd, long nowNanos) {
    contactNanos = nowNanos;
    if (localEnd != lastLocalEnd || localEnd >= end) {
      lastLocalEnd = localEnd;
      advancedNanos = nowNanos;
    }
    dropReached(localEnd);
    if (end > sourceEnd && end > localEnd) {
      if (samples.size() == SAMPLES_MAX) {
        mergePairs();
      }
      samples.add(new Sample(end, nowNanos));
    }
    sourceEnd = end;
  }

  /// Keeps the earlier time, so that the lag is never too low.
  private void mergePairs() {
    for (int i = 0; i < SAMPLES_MAX / 2; i++) {
      samples.set(i, new Sample(samples.get(2 * i + 1).endOffset(), samples.get(2 * i).nanos()));
    }
    samples.subList(SAMPLES_MAX / 2, SAMPLES_MAX).clear();
  }

  private void dropReached(long localEnd) {
    while (!samples.isEmpty() && samples.getFirst().endOffset() <= localEnd) {
      samples.removeFirst();
    }
  }

  /// -1 before the first contact.
  public synchronized long sourceEnd() {
    return sourceEnd;
  }

  public synchronized long contactAgeNanos(long nowNanos) {
    return Math.max(0, nowNanos - contactNanos);
  }

  /// The time since the source last answered and the copy had advanced, or had nothing to copy.
  public synchronized long stalledNanos(long nowNanos) {
    return Math.max(0, nowNanos - advancedNanos);
  }

  /// Copying begins again. The time in which it was paused or had failed is no stall.
  public synchronized void resumed(long nowNanos) {
    advancedNanos = nowNanos;
  }

  public synchronized long lagNanos(long localEnd, long nowNanos) {
    dropReached(localEnd);
    if (!samples.isEmpty()) {
      return Math.max(0, nowNanos - samples.getFirst().nanos());
    }
    long silence = contactAgeNanos(nowNanos);
    return silence > SILENCE_NANOS ? silence : 0;
  }
}
