package io.floe.transport;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Congestion control for one peer: decides when `DATA` and `BULK` may send, and what a NAK
/// repeats. `CONTROL` and `ACKS` never wait.
///
/// Aeron acknowledges only what the receiver has consumed. The sender therefore puts **markers**
/// between its datagrams, which the peer's driver answers at once. When a marker returns, all that
/// was sent before it has arrived or is lost. That gives the bytes in flight and a round trip.
///
/// The [CongestionWindow] needs the round trip that other traffic causes. On a congested path, the
/// sender therefore pauses regularly:
///
/// | From | To | When |
/// |---|---|---|
/// | `SENDING` | `DRAINING` | a period of the wall clock begins while data waits |
/// | `DRAINING` | `MEASURING` | what was in flight has left the network |
/// | `MEASURING` | `SENDING` | a marker that was sent since has returned |
///
/// All nodes pause together, or each would take the others' queues for foreign traffic. With clocks
/// that differ, only the loss window remains.
///
/// Units: bytes; nanoseconds of a monotonic clock. Thread-safety: none.
final class SendWindow {
  /// From [#pollMarker]. Markers are negative.
  static final long NO_MARKER = 0;

  /// Markers in a window. Each answer releases a burst of that size.
  private static final int MARKERS = 4;

  private static final int MARKER_BYTES_MAX = 512 << 10;

  /// A nearly full queue drops bursts and spares smoother flows, so a congested path gets short
  /// ones.
  private static final int CONGESTED_MARKERS = 16;

  private static final int BURST_DATAGRAMS_MIN = 3;

  /// Bounds of the time after which a marker counts as lost.
  private static final long MARKER_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(2);

  private static final long MARKER_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

  /// A period is 2^30 ns, about a second, or the first power of two with room for the round trips.
  private static final long PERIOD_NANOS_MIN = 1L << 30;

  private static final int ROUND_TRIPS_PER_PERIOD = 32;

  /// A longer time between two refusals is not a wait: the driver would have asked again.
  private static final long WAIT_STEP_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(200);

  /// A marker has the time in units of 1,024 ns in 31 bits, and the bytes sent in 32.
  private static final int TIME_SHIFT = 10;

  private static final long TIME_MASK = Integer.MAX_VALUE;

  private enum Phase {
    SENDING,
    DRAINING,
    MEASURING
  }

  private final CongestionWindow window;
  private final Retransmissions retransmissions = new Retransmissions();
  private final int fragmentBytesMax;

  // Each counts from the start: all bytes, and those before the last marker and the last answer.
  private long sentBytes;
  private long markedBytes;
  private long answeredBytes;

  /// `sentBytes` when the window was last full.
  private long limitedBytes;

  /// `sentBytes` when the window was last reduced for a loss.
  private long reducedBytes;

  /// Just above `sentBytes` when the peer last lacked bytes from before that reduction. It reports
  /// one gap at a time, so later losses are still hidden, and the window must not grow.
  private long recoveringBytes;

  private boolean isCongested;
  private boolean isMarkerDue;
  private long markerNanos;
  private long markerTimeoutNanos = MARKER_NANOS_MIN;

  private Phase phase = Phase.SENDING;
  private long drainBytes;
  private long measuringNanos;
  private long wallOffsetNanos;
  private long refusedNanos;
  private boolean isWaiting;
  private long waitedNanos;

  private int lastLane;
  private boolean isOtherLaneWaiting;

  /// @param fragmentBytesMax the configured MTU. A smaller block might hold no fragment
  SendWindow(int fragmentBytesMax, long nowNanos) {
    this.fragmentBytesMax = fragmentBytesMax;
    window = new CongestionWindow(fragmentBytesMax, nowNanos);
    markerNanos = nowNanos;
    refusedNanos = nowNanos;
  }

  static boolean isLimited(int lane) {
    return lane == StreamKind.DATA.lane || lane == StreamKind.BULK.lane;
  }

  int bytes() {
    return window.bytes();
  }

  /// How long data has waited for the window in all.
  long waitedNanos() {
    return waitedNanos;
  }

  /// The longest block to send at once. A small queue drops a longer one whole.
  int blockBytes() {
    return Math.max(fragmentBytesMax, burstBytes());
  }

  private int burstBytes() {
    int datagramBytes = window.datagramBytes();
    if (!isCongested) {
      return Math.clamp(window.bytes() / MARKERS, datagramBytes, MARKER_BYTES_MAX);
    }
    int bytes = Math.min(window.bytes() / CONGESTED_MARKERS, TransportSettings.MTU_BYTES_MAX);
    int datagramsMin = Math.clamp(window.bytes() / MARKERS / datagramBytes, 1, BURST_DATAGRAMS_MIN);
    return Math.max(datagramsMin, bytes / datagramBytes) * datagramBytes;
  }

  /// Follows the path's MTU.
  void datagramBytes(int bytes) {
    window.datagramBytes(bytes);
  }

  /// Sets how far the wall clock is ahead of the monotonic one.
  void wallOffsetNanos(long nanos) {
    wallOffsetNanos = nanos;
  }

  /// Whether a lane may send a block of new data now. If not, it must keep asking.
  boolean admits(int lane, long nowNanos) {
    if (!isLimited(lane)) {
      return true;
    }
    if (phase != Phase.SENDING || sentBytes - answeredBytes >= window.bytes()) {
      isOtherLaneWaiting |= lane != lastLane;
      refuse(nowNanos);
      return false;
    }
    // The driver asks in a nearly fixed order, which would starve the second lane.
    boolean isTurn = lane != lastLane || !isOtherLaneWaiting;
    isOtherLaneWaiting = false;
    if (isTurn) {
      countWait(nowNanos);
      isWaiting = false;
      lastLane = lane;
    }
    return isTurn;
  }

  private void refuse(long nowNanos) {
    if (phase == Phase.SENDING) {
      limitedBytes = sentBytes;
      window.onFull(nowNanos);
      if (window.needsEmptyRoundTrip(nowNanos) && beginsPeriod(nowNanos)) {
        phase = Phase.DRAINING;
        drainBytes = sentBytes;
        isMarkerDue |= sentBytes > markedBytes;
      }
    }
    countWait(nowNanos);
    isWaiting = true;
    refusedNanos = nowNanos;
    // The window may have shrunk below the bytes that no marker follows.
    isMarkerDue |= markedBytes == answeredBytes && sentBytes > markedBytes;
    awaitMarker(nowNanos);
  }

  private boolean beginsPeriod(long nowNanos) {
    long roundTripsNanos = ROUND_TRIPS_PER_PERIOD * window.roundTripNanos();
    long periodNanos = Math.max(PERIOD_NANOS_MIN, 2 * Long.highestOneBit(roundTripsNanos));
    return Math.floorDiv(nowNanos + wallOffsetNanos, periodNanos)
        > Math.floorDiv(refusedNanos + wallOffsetNanos, periodNanos);
  }

  private void countWait(long nowNanos) {
    if (isWaiting && nowNanos - refusedNanos <= WAIT_STEP_NANOS_MAX) {
      waitedNanos += nowNanos - refusedNanos;
    }
  }

  /// Replaces a marker that may be lost, or whose answer may be.
  private void awaitMarker(long nowNanos) {
    if (nowNanos - markerNanos >= markerTimeoutNanos) {
      markerTimeoutNanos = Math.min(2 * markerTimeoutNanos, MARKER_NANOS_MAX);
      isMarkerDue = true;
    }
  }

  /// A block of new data was sent.
  void onSent(int lane, int publication, int term, int termOffset, int length) {
    if (isLimited(lane)) {
      retransmissions.onSent(publication, term, termOffset + length);
      sentBytes += length;
      isMarkerDue |= sentBytes - markedBytes >= burstBytes();
    }
  }

  /// The peer lacks a range. Returns the part of it to send now, or null.
  Retransmissions.@Nullable Range onNak(
      int lane, int publication, int term, int termOffset, int length, long nowNanos) {
    Retransmissions.Stream stream = retransmissions.of(publication);
    int repeatedBytes = stream.bytesInFlight(term, termOffset, answeredBytes);
    if (isLimited(lane)) {
      int datagramBytes = window.datagramBytes();
      boolean hasQueue = window.hasQueue(nowNanos);
      if (stream.isOverflow(term, termOffset, length, datagramBytes, hasQueue)) {
        reduce(length, nowNanos);
      } else if (repeatedBytes == 0
          && (hasQueue || length > datagramBytes)
          && stream.isLostAgain(term, termOffset, reducedBytes)) {
        reduce(0, nowNanos);
      }
      if (stream.isBeforeReduction(term, termOffset)) {
        recoveringBytes = sentBytes + 1;
      }
    }

    long allowedBytes = isLimited(lane) ? repeatBytesMax() : length;
    // Also for a part of the gap: its rest may be a term's padding, for which nothing is sent.
    if (repeatedBytes > 0 || allowedBytes == 0) {
      awaitMarker(nowNanos);
    }
    if (repeatedBytes >= length || allowedBytes == 0) {
      return null;
    }
    return stream.repeat(
        term, termOffset, repeatedBytes, (int) Math.min(length - repeatedBytes, allowedBytes));
  }

  private void reduce(int lostBytes, long nowNanos) {
    window.onOverflow(lostBytes, nowNanos);
    retransmissions.onReduced();
    reducedBytes = sentBytes;
    isCongested = true;
  }

  /// A gap holds up its lane, so it may exceed the window by a block and thus precede new data.
  private long repeatBytesMax() {
    long roomBytes = window.bytes() - (sentBytes - answeredBytes);
    return roomBytes > -blockBytes() ? Math.max(roomBytes, blockBytes()) : 0;
  }

  /// A block of the range that [#onNak] returned was sent.
  void onRepeated(int publication, int termOffset, int length) {
    sentBytes += length;
    retransmissions.of(publication).onRepeated(termOffset + length, sentBytes);
    isMarkerDue = true;
  }

  /// The marker to send now, or [#NO_MARKER]. Ask after each other event.
  long pollMarker(long nowNanos) {
    if (!isMarkerDue) {
      return NO_MARKER;
    }
    isMarkerDue = false;
    markedBytes = sentBytes;
    markerNanos = nowNanos;
    return Long.MIN_VALUE | (nowNanos >> TIME_SHIFT & TIME_MASK) << 32 | (sentBytes & 0xFFFF_FFFFL);
  }

  /// The peer has answered a marker. One that was never sent, or was overtaken, is ignored.
  void onAnswer(long marker, long nowNanos) {
    long upToBytes = answeredBytes + ((int) marker - (int) answeredBytes);
    long ageUnits = ((nowNanos >> TIME_SHIFT) - (marker >> 32)) & TIME_MASK;
    long sentNanos = ((nowNanos >> TIME_SHIFT) - ageUnits) << TIME_SHIFT;
    if (upToBytes < answeredBytes || upToBytes > markedBytes) {
      return;
    }

    if (phase == Phase.MEASURING && sentNanos - measuringNanos > -(1 << TIME_SHIFT)) {
      phase = Phase.SENDING;
      window.onDrained();
    }
    boolean mayGrow = answeredBytes < limitedBytes && answeredBytes >= recoveringBytes;
    window.onRoundTrip(sentNanos, mayGrow ? upToBytes - answeredBytes : 0, nowNanos);
    answeredBytes = upToBytes;
    isCongested = window.isCongested(nowNanos);
    markerTimeoutNanos = Math.clamp(2 * (nowNanos - sentNanos), MARKER_NANOS_MIN, MARKER_NANOS_MAX);
    if (phase == Phase.DRAINING && answeredBytes >= drainBytes) {
      phase = Phase.MEASURING;
      measuringNanos = nowNanos;
      isMarkerDue = true;
    }
  }
}
