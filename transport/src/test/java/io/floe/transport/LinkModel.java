package io.floe.transport;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Random;

/// A link in simulated time: a rate, a queue that drops at its tail, a delay and random loss. The
/// way back has the delay and the loss, and no queue.
final class LinkModel {
  static final long MILLI = 1_000_000;
  static final long SECOND = 1_000 * MILLI;
  static final long DROPPED = -1;

  private static final int HEADER_BYTES = 42;

  private record Event(long nanos, long order, Runnable task) {}

  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::nanos).thenComparingLong(Event::order));
  private final Random random = new Random(1);
  private final int queueBytes;
  private final long oneWayNanos;
  private double bytesPerNano;
  private double queuedBytes;
  private long drainedNanos;
  private long lastArrivalNanos;
  private long order;

  long nowNanos;
  double lossRate;

  /// What has passed the queue, with headers.
  long carriedBytes;

  long droppedBytes;
  long queueNanosMax;

  LinkModel(double megabits, int queueBytes, long roundTripNanos) {
    this.queueBytes = queueBytes;
    oneWayNanos = roundTripNanos / 2;
    megabits(megabits);
  }

  void megabits(double megabits) {
    drain();
    bytesPerNano = megabits / 8_000;
  }

  double bytesPerSecond() {
    return bytesPerNano * SECOND;
  }

  private void drain() {
    queuedBytes = Math.max(0, queuedBytes - (double) (nowNanos - drainedNanos) * bytesPerNano);
    drainedNanos = nowNanos;
  }

  /// Returns when a datagram arrives, or [#DROPPED].
  long carry(int payloadBytes) {
    drain();
    int bytes = payloadBytes + HEADER_BYTES;
    if (queuedBytes + bytes > queueBytes || random.nextDouble() < lossRate) {
      droppedBytes += bytes;
      return DROPPED;
    }
    queuedBytes += bytes;
    carriedBytes += bytes;
    long queueNanos = (long) (queuedBytes / bytesPerNano);
    queueNanosMax = Math.max(queueNanosMax, queueNanos);
    lastArrivalNanos = Math.max(lastArrivalNanos, nowNanos + queueNanos + oneWayNanos);
    return lastArrivalNanos;
  }

  void forward(int payloadBytes, Runnable onArrival) {
    long nanos = carry(payloadBytes);
    if (nanos != DROPPED) {
      at(nanos, onArrival);
    }
  }

  void back(Runnable onArrival) {
    if (random.nextDouble() >= lossRate) {
      at(nowNanos + oneWayNanos, onArrival);
    }
  }

  void at(long nanos, Runnable task) {
    events.add(new Event(nanos, order++, task));
  }

  void run(long nanos) {
    long endNanos = nowNanos + nanos;
    while (!events.isEmpty() && events.element().nanos() <= endNanos) {
      Event event = events.remove();
      nowNanos = event.nanos();
      event.task().run();
    }
    nowNanos = endNanos;
  }

  /// A TCP connection that always has data and learns of each segment's fate a round trip later.
  final class Tcp {
    private static final int SEGMENT_BYTES = 1448;

    private final int segmentsMax;
    private double window = 10;
    private boolean isStarting = true;
    private long reducedNanos = -1;
    private int inFlight;

    long deliveredBytes;

    /// @param bytesMax what it has in flight at most. Without a limit it fills the queue, as CUBIC
    ///   does in its Reno-friendly region; with a small one it stands for BBR
    Tcp(int bytesMax) {
      segmentsMax = bytesMax / SEGMENT_BYTES;
      send();
    }

    private void send() {
      for (; inFlight < Math.min(window, segmentsMax); inFlight++) {
        long sentNanos = nowNanos;
        boolean isLost = carry(SEGMENT_BYTES) == DROPPED;
        long nanos = Math.max(lastArrivalNanos, nowNanos + oneWayNanos) + oneWayNanos;
        // Without jitter, a tail drop locks onto one flow.
        at(nanos + random.nextLong(oneWayNanos / 2), () -> onFate(sentNanos, isLost));
      }
    }

    private void onFate(long sentNanos, boolean isLost) {
      inFlight--;
      if (!isLost) {
        deliveredBytes += SEGMENT_BYTES;
        window = Math.min(segmentsMax, window + (isStarting ? 1 : 0.53 / window));
      } else if (sentNanos > reducedNanos) {
        window = Math.max(2, 0.7 * window);
        isStarting = false;
        reducedNanos = nowNanos;
      }
      send();
    }
  }
}
