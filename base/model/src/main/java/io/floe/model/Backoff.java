package io.floe.model;

import java.time.Duration;

/// The pauses between the attempts of something that fails: each is twice as long as the last.
///
/// @param min the pause after the first failure
/// @param max the longest pause
public record Backoff(Duration min, Duration max) {
  public Backoff {
    if (min.isNegative() || min.isZero() || max.compareTo(min) < 0) {
      throw new IllegalArgumentException(
          "pauses must be positive and in order, not " + min + " to " + max);
    }
  }

  public static Backoff ofMillis(long min, long max) {
    return new Backoff(Duration.ofMillis(min), Duration.ofMillis(max));
  }

  public static Backoff constant(Duration pause) {
    return new Backoff(pause, pause);
  }

  /// The pause before the next attempt.
  ///
  /// @param failures how many attempts in a row have failed, from 1
  public long pauseNanos(int failures) {
    long nanos = min.toNanos();
    for (int i = 1; i < failures && nanos < max.toNanos(); i++) {
      nanos *= 2;
    }
    return Math.min(nanos, max.toNanos());
  }

  /// As [#pauseNanos], rounded down.
  public long pauseMillis(int failures) {
    return pauseNanos(failures) / 1_000_000;
  }
}
