package io.floe.http.rest;

import io.floe.api.Caller;
import io.floe.api.limits.Limit;
import io.floe.api.security.Quotas;
import io.floe.model.security.QuotaKind;

/// Quotas as HTTP applies them. A request is charged when its cost is known, and the following ones
/// are refused until the caller is within its quota again.
public final class Throttle {
  private Throttle() {}

  /// Errors: a [Problem] with status 429.
  public static void requireWithin(Quotas quotas, Caller caller, QuotaKind kind) {
    long pauseMillis = quotas.charge(caller, kind, 0);
    if (pauseMillis > 0) {
      throw new Problem(
              429,
              "quota-exceeded",
              "the quota %s is exceeded; try again in %d ms".formatted(kind.key(), pauseMillis))
          .exceeding(Limit.HTTP_QUOTA)
          .with("retryAfterMillis", pauseMillis)
          .withHeader("Retry-After", Long.toString(Math.ceilDiv(pauseMillis, 1000)));
    }
  }
}
