package io.floe.api.peer;

import io.floe.model.Backoff;
import java.time.Duration;

/// When [LeaderCalls] repeats a request. A request that was not done is always repeated.
///
/// @param repeatsUnknown whether the request is safe to carry out twice
public record LeaderRetry(Backoff backoff, boolean repeatsUnknown) {
  /// For an idempotent request, with a constant pause.
  public static LeaderRetry idempotent(Duration pause) {
    return new LeaderRetry(Backoff.constant(pause), true);
  }

  boolean repeats(LeaderOutcome<?> outcome) {
    return outcome instanceof LeaderOutcome.NotDone
        || (repeatsUnknown && outcome instanceof LeaderOutcome.Unknown);
  }
}
