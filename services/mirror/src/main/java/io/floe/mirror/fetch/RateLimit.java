package io.floe.mirror.fetch;

/// One node's share of a mirror's rate. A response is paid for after it has arrived, so a batch of
/// any size passes.
///
/// Thread-safety: none.
final class RateLimit {
  private static final int FETCHES_A_SECOND = 4;

  /// 0 for no limit.
  private long bytesPerSecond;

  private long paidNanos;

  RateLimit(long nowNanos) {
    paidNanos = nowNanos;
  }

  void set(long newBytesPerSecond, long nowNanos) {
    if (newBytesPerSecond != bytesPerSecond) {
      double debtBytes = (double) Math.max(0, paidNanos - nowNanos) * bytesPerSecond / 1e9;
      bytesPerSecond = newBytesPerSecond;
      paidNanos = nowNanos;
      charge((long) debtBytes, nowNanos);
    }
  }

  boolean allows(long nowNanos) {
    return nowNanos - paidNanos >= 0;
  }

  int fetchBytes(int wanted) {
    return bytesPerSecond == 0 ? wanted : Math.clamp(bytesPerSecond / FETCHES_A_SECOND, 1, wanted);
  }

  /// @param sinceNanos when the fetch was sent, so that its duration counts toward the pause
  void charge(long bytes, long sinceNanos) {
    if (bytesPerSecond > 0) {
      paidNanos =
          (allows(sinceNanos) ? sinceNanos : paidNanos) + (long) (bytes * 1e9 / bytesPerSecond);
    }
  }
}
