package io.floe.model;

import java.time.Duration;

/// Whether the time of day goes in step with the steady clock. After a jump it has to for a while
/// before it is believed again: a wrong one makes every record look old, on this node alone, and
/// what it lets go is gone on all.
///
/// Thread-safety: none.
public final class ClockSteps {
  /// No clock is set right by so much in small steps.
  static final Duration JUMP_MIN = Duration.ofMinutes(1);

  /// For a time service, or an operator, to put it right.
  public static final Duration DOUBT = Duration.ofMinutes(10);

  private long millis;
  private long nanos;
  private long jumpedNanos;
  private boolean isDoubted;

  public ClockSteps(long nowMillis, long nowNanos) {
    millis = nowMillis;
    nanos = nowNanos;
  }

  /// One look; the oftener, the smaller the jumps that show.
  ///
  /// @return milliseconds by which the time of day jumped since the last look, or 0
  public long check(long nowMillis, long nowNanos) {
    long jump = nowMillis - millis - (nowNanos - nanos) / 1_000_000;
    millis = nowMillis;
    nanos = nowNanos;
    if (Math.abs(jump) >= JUMP_MIN.toMillis()) {
      isDoubted = true;
      jumpedNanos = nowNanos;
      return jump;
    }
    isDoubted &= nowNanos - jumpedNanos < DOUBT.toNanos();
    return 0;
  }

  public boolean isDoubted() {
    return isDoubted;
  }
}
