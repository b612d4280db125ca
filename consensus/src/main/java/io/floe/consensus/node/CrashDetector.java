package io.floe.consensus.node;

/// Decides from one idle TCP connection to a peer whether the peer's process has ended, and when to
/// connect again.
///
/// The kernel closes the sockets of a process that ends. A closed connection alone proves nothing,
/// because a firewall or a proxy can cause it. The *crash signal* is a refusal by a peer that had
/// accepted a connection before. A dying process may close its listener last, and accept or drop
/// another attempt until then, so the first attempts follow each other closely.
///
/// No safety property depends on the signal.
///
/// Units: nanoseconds of a monotonic clock. Thread-safety: none. Source: ADR 51.
public final class CrashDetector {
  /// The shortest time between two signals for one peer.
  public static final long SIGNAL_INTERVAL_NANOS = 5_000_000_000L;

  private static final long PAUSE_NANOS_MIN = 1_000_000L;
  private static final long PAUSE_NANOS_MAX = 1_000_000_000L;
  private static final long CONNECT_NANOS_MIN = 100_000_000L;
  private static final long CONNECT_NANOS_MAX = 3_200_000_000L;

  private final long signalIntervalNanos;
  private boolean hasAcceptedSinceSignal;
  private long signalledNanos;
  private long connectedNanos;
  private long pauseNanos;
  private long connectTimeoutNanos = CONNECT_NANOS_MIN;

  public CrashDetector(long signalIntervalNanos, long nowNanos) {
    this.signalIntervalNanos = signalIntervalNanos;
    signalledNanos = nowNanos - signalIntervalNanos;
  }

  /// The peer accepted a connection.
  public void connected(long nowNanos) {
    hasAcceptedSinceSignal = true;
    connectedNanos = nowNanos;
  }

  /// The connection was closed or reset.
  public void closed(long nowNanos) {
    if (nowNanos - connectedNanos >= PAUSE_NANOS_MAX) {
      pauseNanos = 0;
      connectTimeoutNanos = CONNECT_NANOS_MIN;
    } else {
      backOff();
    }
  }

  /// The peer's host refused a connection. Returns whether that is a crash signal.
  public boolean refused(long nowNanos) {
    pauseNanos = PAUSE_NANOS_MAX;
    if (!hasAcceptedSinceSignal || nowNanos - signalledNanos < signalIntervalNanos) {
      return false;
    }
    hasAcceptedSinceSignal = false;
    signalledNanos = nowNanos;
    return true;
  }

  /// An attempt failed in another way, such as a timeout or an unknown name.
  public void failed() {
    backOff();
    connectTimeoutNanos = Math.min(2 * connectTimeoutNanos, CONNECT_NANOS_MAX);
  }

  /// The pause before the next attempt.
  public long pauseNanos() {
    return pauseNanos;
  }

  /// How long the next attempt may take. TCP itself repeats a dropped request only after a second.
  public long connectTimeoutNanos() {
    return connectTimeoutNanos;
  }

  private void backOff() {
    pauseNanos = Math.clamp(2 * pauseNanos, PAUSE_NANOS_MIN, PAUSE_NANOS_MAX);
  }
}
