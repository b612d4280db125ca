package io.floe.gateway.share;

import java.util.Objects;
import java.util.concurrent.CompletionException;

/// Why a share partition makes no progress.
///
/// @param sinceMillis when the first of an unbroken series of failures happened
record Problem(Kind kind, String text, long sinceMillis) {
  /// Most failures end with a failover, and are not worth reporting.
  private static final long LASTING_MILLIS = 3_000;

  /// What fails, and how long the partition pauses before the next attempt.
  enum Kind {
    STATE(100),
    READ(500),
    DEAD_LETTERS(500);

    final long pauseMillis;

    Kind(long pauseMillis) {
      this.pauseMillis = pauseMillis;
    }
  }

  boolean isLasting(long nowMillis) {
    return nowMillis - sinceMillis >= LASTING_MILLIS;
  }

  static Throwable cause(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }

  static String describe(Throwable failure) {
    Throwable cause = cause(failure);
    return Objects.requireNonNullElse(cause.getMessage(), cause.toString());
  }
}
