package io.floe.api.jobs;

import io.floe.model.Backoff;
import java.time.Duration;

/// When a [Job] runs its step.
///
/// @param delay the pause before the first step
/// @param interval the pause after a step that succeeded
/// @param retry the pauses after steps that failed
public record Pace(Duration delay, Duration interval, Backoff retry) {
  /// A pause that only [Job#wake] ends.
  public static final Duration UNTIL_WOKEN = Duration.ofDays(36_500);

  /// Runs a step only when the job is woken, even after a failure.
  public static final Pace ON_DEMAND = every(UNTIL_WOKEN).delayed();

  /// Starts at once.
  public static Pace of(Duration interval, Backoff retry) {
    return new Pace(Duration.ZERO, interval, retry);
  }

  /// Starts at once, and pauses equally long after a failure.
  public static Pace every(Duration interval) {
    return of(interval, Backoff.constant(interval));
  }

  /// Pauses for one interval before the first step.
  public Pace delayed() {
    return new Pace(interval, interval, retry);
  }
}
