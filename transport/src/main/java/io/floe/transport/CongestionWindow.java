package io.floe.transport;

import java.util.concurrent.TimeUnit;

/// How many bytes may be in the network on the way to one peer: the smaller of two windows.
///
/// The **loss window** is CUBIC's, and shares a link with TCP that fills its queue. The **delay
/// window** keeps this node's part of a queue about as long as that of all other traffic. Without
/// it, TCP that keeps queues short (BBR) would starve.
///
/// A busy host delays round trips too, and a smaller window would only slow it further. The delay
/// window is therefore strict only on a *congested* path: after a loss, and while a queue remains.
///
/// Units: bytes; nanoseconds of a monotonic clock. Thread-safety: none. Source: RFC 9438.
final class CongestionWindow {
  /// One frame of a writer, which then needs no second round trip.
  static final int INITIAL_BYTES = 320 << 10;

  /// A path counts as congested for this long after the last sign of it.
  static final long CONGESTED_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final int DATAGRAMS_MIN = 2;

  /// Above what all lanes' receive windows allow.
  private static final int BYTES_MAX = 64 << 20;

  // CUBIC's beta, C and Reno-friendly alpha.
  private static final double DECREASE = 0.7;
  private static final double CUBIC_SCALE = 0.4;
  private static final double RENO_INCREASE = 3 * (1 - DECREASE) / (1 + DECREASE);

  /// The queue that a congested path may always have: this delay, and these bytes beyond it.
  private static final long QUEUE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private static final int QUEUE_BYTES = 8 << 10;

  /// The delay on other paths. It keeps a deep queue from holding up heartbeats.
  private static final long DEEP_QUEUE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /// The shortest round trip of this time shows a standing queue. Single ones also show scheduling.
  private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

  /// A queue in this many intervals in a row keeps a path congested. A busy host's comes and goes.
  private static final int LASTING_INTERVALS = 8;

  private static final long UNKNOWN = Long.MAX_VALUE;

  private int datagramBytes;

  private double lossBytes = INITIAL_BYTES;
  private double renoBytes;

  /// The window at the last loss; 0 in slow start.
  private double peakBytes;

  private double secondsToPeak;
  private double growingSeconds;

  private double delayBytes = BYTES_MAX;

  /// Whether the window has had room since it grew or drained. Round trips are then still too
  /// short.
  private boolean isFilling;

  private int queuedIntervals;
  private long intervalStartNanos;
  private long intervalRoundTripNanos = UNKNOWN;
  private long emptyRoundTripNanos = UNKNOWN;
  private long shortestRoundTripNanos = UNKNOWN;
  private long roundTripNanos;
  private long answeredNanos;
  private long congestedUntilNanos;

  CongestionWindow(int datagramBytes, long nowNanos) {
    this.datagramBytes = datagramBytes;
    intervalStartNanos = nowNanos;
    answeredNanos = nowNanos;
    congestedUntilNanos = nowNanos;
  }

  int bytes() {
    return (int) Math.max(DATAGRAMS_MIN * datagramBytes, Math.min(lossBytes, delayBytes));
  }

  int datagramBytes() {
    return datagramBytes;
  }

  /// Follows the path's MTU.
  void datagramBytes(int bytes) {
    datagramBytes = bytes;
  }

  /// The latest round trip; 0 before the first.
  long roundTripNanos() {
    return roundTripNanos;
  }

  /// Whether the path is congested and has a queue now, so that even a single loss is an overflow.
  boolean hasQueue(long nowNanos) {
    return isCongested(nowNanos) && roundTripNanos - QUEUE_NANOS > shortestRoundTripNanos;
  }

  /// Whether the round trip without this node's queue matters, and should be measured regularly.
  boolean needsEmptyRoundTrip(long nowNanos) {
    boolean mayBeTooLong = roundTripNanos - QUEUE_NANOS > 2.0 * shortestRoundTripNanos;
    return mayBeTooLong && (isCongested(nowNanos) || delayBytes < lossBytes);
  }

  boolean isCongested(long nowNanos) {
    return nowNanos - congestedUntilNanos < 0;
  }

  /// This node has nothing in the path's queues, so the next round trip is that of other traffic.
  void onDrained() {
    emptyRoundTripNanos = UNKNOWN;
    isFilling = true;
  }

  /// Data waits for the window.
  void onFull(long nowNanos) {
    if (isFilling) {
      isFilling = false;
      beginInterval(nowNanos);
    }
  }

  private void beginInterval(long nowNanos) {
    intervalStartNanos = nowNanos;
    intervalRoundTripNanos = UNKNOWN;
  }

  /// A round trip has ended.
  ///
  /// @param limitedBytes those that it confirms, if they filled the window; else 0, because a
  ///   window that is not used says nothing about the path
  void onRoundTrip(long sentNanos, long limitedBytes, long nowNanos) {
    roundTripNanos = Math.max(1, nowNanos - sentNanos);
    emptyRoundTripNanos = Math.min(emptyRoundTripNanos, roundTripNanos);
    shortestRoundTripNanos = Math.min(shortestRoundTripNanos, roundTripNanos);
    if (limitedBytes > 0 && lossBytes <= delayBytes) {
      grow(limitedBytes, Math.min(roundTripNanos, nowNanos - answeredNanos));
    }
    answeredNanos = nowNanos;
    // An earlier marker does not show the effect of the last adjustment.
    if (sentNanos - intervalStartNanos > 0) {
      intervalRoundTripNanos = Math.min(intervalRoundTripNanos, roundTripNanos);
      if (nowNanos - intervalStartNanos >= INTERVAL_NANOS) {
        followDelay(nowNanos);
      }
    }
  }

  private void grow(long confirmedBytes, long elapsedNanos) {
    if (peakBytes == 0) {
      lossBytes = Math.min(BYTES_MAX, lossBytes + (double) confirmedBytes);
      return;
    }
    growingSeconds += elapsedNanos / 1e9;
    double rounds = Math.min(1, confirmedBytes / lossBytes);
    renoBytes += rounds * datagramBytes * (renoBytes < peakBytes ? RENO_INCREASE : 1);
    double seconds = growingSeconds - secondsToPeak;
    double cubicBytes = peakBytes + CUBIC_SCALE * datagramBytes * seconds * seconds * seconds;
    double grown =
        Math.clamp(Math.max(renoBytes, cubicBytes), lossBytes, lossBytes * (1 + rounds / 2));
    lossBytes = Math.min(BYTES_MAX, grown);
  }

  private void followDelay(long nowNanos) {
    boolean isCongested = isCongested(nowNanos);
    double targetNanos = 2.0 * emptyRoundTripNanos + (isCongested ? QUEUE_NANOS : DEEP_QUEUE_NANOS);
    double ratio = Math.clamp(targetNanos / intervalRoundTripNanos, 0.5, 2);
    double fitting = bytes() * ratio + QUEUE_BYTES;
    queuedIntervals = ratio < 1 ? Math.min(queuedIntervals + 1, LASTING_INTERVALS) : 0;
    if (isCongested && queuedIntervals == LASTING_INTERVALS) {
      congestedUntilNanos = nowNanos + CONGESTED_NANOS;
    }
    if (ratio < 1) {
      delayBytes = fitting;

    } else if (!isFilling) {
      delayBytes = Math.max(delayBytes, fitting);
      isFilling = true;
    }
    beginInterval(nowNanos);
  }

  /// A queue has overflowed. Call it once for all that was in flight at the time.
  void onOverflow(int lostBytes, long nowNanos) {
    double before = bytes();
    // A flow whose share is falling leaves room for the newcomer.
    peakBytes = before < peakBytes ? before * (1 + DECREASE) / 2 : before;
    // The path holds no more than arrived. A brief outage loses everything, hence the lower bound.
    double kept = Math.clamp(before - lostBytes, before / 4, before * DECREASE);
    lossBytes = Math.max(DATAGRAMS_MIN * datagramBytes, kept);
    renoBytes = lossBytes;
    secondsToPeak = Math.cbrt((peakBytes - lossBytes) / datagramBytes / CUBIC_SCALE);
    growingSeconds = 0;
    congestedUntilNanos = nowNanos + CONGESTED_NANOS;
  }
}
