package io.floe.api.peer;

import java.time.Duration;

/// When [LeaderCalls] repeats a request. A request that was not done is always repeated.
///
/// @param pauseMin the pause after the first attempt; each further pause is twice as long
/// @param pauseMax the longest pause
/// @param repeatsUnknown whether the request is safe to carry out twice
public record LeaderRetry(Duration pauseMin, Duration pauseMax, boolean repeatsUnknown) {
  public LeaderRetry {
    if (pauseMin.isNegative() || pauseMin.isZero() || pauseMax.compareTo(pauseMin) < 0) {
      throw new IllegalArgumentException(
          "pauses must be positive and in order, not " + pauseMin + " to " + pauseMax);
    }
  }

  /// For an idempotent request, with a constant pause.
  public static LeaderRetry idempotent(Duration pause) {
    return new LeaderRetry(pause, pause, true);
  }

  boolean repeats(LeaderOutcome<?> outcome) {
    return outcome instanceof LeaderOutcome.NotDone
        || (repeatsUnknown && outcome instanceof LeaderOutcome.Unknown);
  }

  /// @param attempts how many were made, from 1
  long pauseNanos(int attempts) {
    long nanos = pauseMin.toNanos();
    for (int i = 1; i < attempts && nanos < pauseMax.toNanos(); i++) {
      nanos *= 2;
    }
    return Math.min(nanos, pauseMax.toNanos());
  }
}
