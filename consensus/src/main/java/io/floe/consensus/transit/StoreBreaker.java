package io.floe.consensus.transit;

import org.jspecify.annotations.Nullable;

/// Decides when a node avoids the object store until a probe passes: from its start, after one late
/// upload, and after three uploads or three downloads in a row have failed.
///
/// A late upload counts at once, because the producers that it has held up would otherwise wait for
/// the timeout again with their next requests.
///
/// Thread-safety: none.
final class StoreBreaker {
  private static final int FAILURES_MAX = 3;

  private int failedPuts;
  private int failedGets;
  private @Nullable Route cause = Route.SLOW;

  /// Why the store is avoided, or null if it is in use.
  @Nullable Route cause() {
    return cause;
  }

  void putEnded(Route outcome) {
    failedPuts = count(outcome == Route.SLOW ? FAILURES_MAX - 1 : failedPuts, outcome);
  }

  void getEnded(Route outcome) {
    failedGets = count(failedGets, outcome);
  }

  private int count(int failures, Route outcome) {
    if (outcome == Route.STORE || cause != null) {
      return 0;
    }
    if (failures + 1 == FAILURES_MAX) {
      cause = outcome;
    }
    return failures + 1;
  }

  void probePassed() {
    cause = null;
    failedPuts = 0;
    failedGets = 0;
  }
}
