package io.floe.api.security;

import io.floe.api.Caller;
import io.floe.model.security.QuotaKind;

/// The token buckets of one node, which all its listeners share.
///
/// Thread-safety: any thread; no method blocks.
public interface Quotas {
  /// The longest pause of a new connection, as in Kafka. A listener closes one that would have to
  /// pause longer, and it is not charged.
  long CONNECTION_PAUSE_MILLIS_MAX = 1_000;

  /// Charges a caller, and returns for how many milliseconds it must now pause; 0 within its quota.
  /// An amount of 0 only asks. [QuotaKind#CONNECTIONS] is charged to the caller's host.
  long charge(Caller caller, QuotaKind kind, long amount);

  /// The caller's quota per second, in the unit of [#charge]; infinite if it has none.
  default double rate(Caller caller, QuotaKind kind) {
    return Double.POSITIVE_INFINITY;
  }
}
