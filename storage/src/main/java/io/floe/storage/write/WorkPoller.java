package io.floe.storage.write;

import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// Lets the store thread wait briefly for its next work without sleeping.
///
/// A producer that waits for each acknowledgement sends its next record soon after it. Waking the
/// thread for that record takes a large share of its latency. Polls that find nothing in time
/// become exponentially rarer, so slower producers and busy machines pay almost nothing.
///
/// Thread-safety: the store thread. Source: ADR 37.
final class WorkPoller {
  static final long POLL_NANOS_MAX = 200_000;
  static final int SKIPS_MAX = 64;

  private final LongSupplier nanoClock;
  private final BooleanSupplier hasWork;
  private int backoff;
  private int skipsLeft;

  WorkPoller(LongSupplier nanoClock, BooleanSupplier hasWork) {
    this.nanoClock = nanoClock;
    this.hasWork = hasWork;
  }

  /// Returns when there is work or the time is up, or at once while it backs off.
  ///
  /// @param lastGroupSegments after a group of several segments it does not poll, because the other
  ///   threads need the core more
  @SuppressWarnings("ThreadPriorityCheck") // Only a hint is needed: the producer may need the core.
  void poll(int lastGroupSegments) {
    if (lastGroupSegments != 1 || hasWork.getAsBoolean()) {
      return;
    }
    if (skipsLeft > 0) {
      skipsLeft--;
      return;
    }
    long startNanos = nanoClock.getAsLong();
    boolean isInTime;
    do {
      Thread.yield();
      // On a busy core a yield can take longer than a wake-up would have.
      isInTime = nanoClock.getAsLong() - startNanos < POLL_NANOS_MAX;
    } while (isInTime && !hasWork.getAsBoolean());
    backoff = isInTime ? 0 : Math.min(2 * backoff + 1, SKIPS_MAX);
    skipsLeft = backoff;
  }
}
