package io.floe.security.quota;

/// A token bucket at one moment. A charge always succeeds, and may leave a debt that time repays.
///
/// @param rate tokens per second
/// @param tokens negative for a debt
record TokenBucket(double rate, double capacity, double tokens, long atNanos) {

  static TokenBucket full(double rate, double capacity, long nowNanos) {
    return new TokenBucket(rate, capacity, capacity, nowNanos);
  }

  /// The bucket at a later time, from which on it has this rate and capacity.
  TokenBucket at(long nowNanos, double newRate, double newCapacity) {
    return new TokenBucket(
        newRate, newCapacity, Math.min(newCapacity, tokensAt(nowNanos)), nowNanos);
  }

  TokenBucket minus(long amount) {
    return new TokenBucket(rate, capacity, tokens - (double) amount, atNanos);
  }

  /// The bucket with a debt of at most its capacity.
  TokenBucket withBoundedDebt() {
    return new TokenBucket(rate, capacity, Math.max(tokens, -capacity), atNanos);
  }

  /// Whether forgetting the bucket would change nothing.
  boolean isFullAt(long nowNanos) {
    return tokensAt(nowNanos) >= capacity;
  }

  /// The time until the debt is repaid.
  double debtSeconds() {
    return Math.max(0, -tokens) / rate;
  }

  private double tokensAt(long nowNanos) {
    return Math.min(capacity, tokens + rate * ((double) (nowNanos - atNanos) / 1e9));
  }
}
