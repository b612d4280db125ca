package io.floe.consensus.replication.core.repair;

import static io.floe.model.metadata.ReplicationThrottle.UNLIMITED;

/// Decides when the repairs of a node may fetch, and how much. All of them share the repair rate,
/// and those of throttled replicas also share the node's follower throttle.
///
/// `throttle` is a repair's present limit, from
/// [io.floe.model.metadata.ReplicationThrottle#FOLLOWER]. It may change between calls.
///
/// Units: bytes per second, and nanoseconds of a clock that does not go back. Thread-safety: none.
public final class CopyPacer {
  private final RateMeter all;
  private final RateMeter throttled;

  /// A fetch's place in the queues of both rates.
  public record Turn(long ticket, long throttledTicket) {}

  public CopyPacer(long repairRate, long nowNanos) {
    all = new RateMeter(repairRate, nowNanos);
    throttled = new RateMeter(UNLIMITED, nowNanos);
  }

  public Turn nextTurn() {
    return new Turn(all.ticket(), throttled.ticket());
  }

  /// How long a fetch has to wait; 0 if it may be sent.
  public long pauseNanos(Turn turn, long throttle, long nowNanos) {
    long pauseNanos = all.pauseNanos(turn.ticket(), nowNanos);
    if (throttle == UNLIMITED) {
      return pauseNanos;
    }
    throttled.setRate(throttle, nowNanos);
    return Math.max(pauseNanos, throttled.pauseNanos(turn.throttledTicket(), nowNanos));
  }

  /// How many bytes a fetch should ask for.
  public int fetchBytes(long throttle) {
    return Math.min(all.readBytes(), RateMeter.readBytes(throttle));
  }

  public void received(int sizeBytes, long throttle, long nowNanos) {
    all.charge(sizeBytes, nowNanos);
    if (throttle != UNLIMITED) {
      throttled.setRate(throttle, nowNanos);
      throttled.charge(sizeBytes, nowNanos);
    }
  }
}
