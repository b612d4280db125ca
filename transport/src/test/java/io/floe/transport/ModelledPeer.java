package io.floe.transport;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A sender that always has data, with the real [SendWindow], and its receiver across a
/// [LinkModel]. The receiver acts as Aeron's: it reports its first gap when that changes and every
/// millisecond, and advances its window after a quarter.
final class ModelledPeer {
  static final int DATAGRAM_BYTES = 1408;

  private static final int BLOCK_BYTES = 46 * DATAGRAM_BYTES;
  private static final int TERM_BYTES = 64 * BLOCK_BYTES;
  private static final int RECEIVE_WINDOW_BYTES = 2 << 20;

  final SendWindow window;
  final List<Stream> streams = new ArrayList<>();

  /// Whether new data ignores the congestion window, for comparison.
  boolean isUnlimited;

  long repeatedBytes;

  private final LinkModel link;

  ModelledPeer(LinkModel link, StreamKind... kinds) {
    this.link = link;
    window = new SendWindow(DATAGRAM_BYTES, link.nowNanos);
    for (StreamKind kind : kinds) {
      streams.add(new Stream(kind.lane));
    }
    link.at(link.nowNanos, this::tick);
  }

  long deliveredBytes() {
    return streams.stream().mapToLong(stream -> stream.delivered).sum();
  }

  private void tick() {
    streams.forEach(Stream::tick);
    dutyCycles();
    link.at(link.nowNanos + LinkModel.MILLI, this::tick);
  }

  private void dutyCycles() {
    for (int idle = 0; idle < 2; idle++) {
      for (Stream stream : streams) {
        idle = stream.sendNew() ? -1 : idle;
        sendDueMarker();
      }
    }
  }

  private void sendDueMarker() {
    long marker = window.pollMarker(link.nowNanos);
    if (marker != SendWindow.NO_MARKER) {
      link.forward(40, () -> link.back(() -> onAnswer(marker)));
    }
  }

  private void onAnswer(long marker) {
    window.onAnswer(marker, link.nowNanos);
    dutyCycles();
  }

  private static int term(long position) {
    // Term ids are random, and wrap.
    return Integer.MAX_VALUE - 2 + (int) (position / TERM_BYTES);
  }

  private static int offset(long position) {
    return (int) (position % TERM_BYTES);
  }

  private static int wholeDatagrams(long bytes) {
    return (int) (bytes / DATAGRAM_BYTES * DATAGRAM_BYTES);
  }

  final class Stream {
    private final int lane;
    private final TreeMap<Long, Long> beyondGap = new TreeMap<>();
    private long sent;
    private long limit = RECEIVE_WINDOW_BYTES;
    private long highest;
    private long reported;
    private long gapFrom;
    private long gapTo;
    private long gapSinceNanos;
    private long ticks;
    private long sentTicks;

    long delivered;

    /// The longest time for which the receiver has asked for the same bytes.
    long gapNanosMax;

    Stream(int lane) {
      this.lane = lane;
    }

    private boolean sendNew() {
      int blockBytes = isUnlimited ? BLOCK_BYTES : Math.min(BLOCK_BYTES, window.blockBytes());
      int length =
          wholeDatagrams(Math.min(Math.min(limit - sent, TERM_BYTES - offset(sent)), blockBytes));
      if (length == 0 || !(isUnlimited || window.admits(lane, link.nowNanos))) {
        return false;
      }
      transmit(sent, length);
      window.onSent(lane, lane, term(sent), offset(sent), length);
      sent += length;
      sentTicks = ticks;
      return true;
    }

    /// Adjacent datagrams that pass arrive as one event.
    private void transmit(long from, int length) {
      long runFrom = from;
      long runNanos = 0;
      for (long at = from; at <= from + length; at += DATAGRAM_BYTES) {
        long nanos = at < from + length ? link.carry(DATAGRAM_BYTES) : LinkModel.DROPPED;
        if (nanos != LinkModel.DROPPED) {
          runNanos = nanos;
          continue;
        }
        if (at > runFrom) {
          long start = runFrom;
          long end = at;
          link.at(runNanos, () -> onData(start, end));
        }
        runFrom = at + DATAGRAM_BYTES;
      }
    }

    private void onData(long from, long to) {
      beyondGap.merge(from, to, Math::max);
      highest = Math.max(highest, to);
      while (!beyondGap.isEmpty() && beyondGap.firstKey() <= delivered) {
        delivered = Math.max(delivered, beyondGap.pollFirstEntry().getValue());
      }
      if (delivered - reported > RECEIVE_WINDOW_BYTES / 4) {
        sendStatus();
      }
      scan(false);
    }

    private void sendStatus() {
      reported = delivered;
      long newLimit = delivered + RECEIVE_WINDOW_BYTES;
      link.back(
          () -> {
            limit = Math.max(limit, newLimit);
            dutyCycles();
          });
    }

    private void tick() {
      boolean isPeriod = ++ticks % 100 == 0;
      if (isPeriod) {
        sendStatus();
      }
      if (isPeriod || ticks == sentTicks + 2) {
        long tail = sent;
        link.forward(32, () -> highest = Math.max(highest, tail));
      }
      scan(true);
    }

    private void scan(boolean isRetry) {
      Map.Entry<Long, Long> next = beyondGap.firstEntry();
      long from = delivered;
      long to = Math.min(next == null ? highest : next.getKey(), from - offset(from) + TERM_BYTES);
      if (from < to && (isRetry || from != gapFrom || to != gapTo)) {
        gapSinceNanos = from == gapFrom && gapTo != 0 ? gapSinceNanos : link.nowNanos;
        gapNanosMax = Math.max(gapNanosMax, link.nowNanos - gapSinceNanos);
        gapFrom = from;
        gapTo = to;
        link.back(() -> onNak(from, (int) (to - from)));
      }
    }

    private void onNak(long from, int length) {
      Retransmissions.Range range =
          window.onNak(
              isUnlimited ? StreamKind.ACKS.lane : lane,
              lane,
              term(from),
              offset(from),
              length,
              link.nowNanos);
      if (range != null) {
        int end = range.termOffset() + wholeDatagrams(range.length());
        for (int at = range.termOffset(); at < end; at += BLOCK_BYTES) {
          int bytes = Math.min(BLOCK_BYTES, end - at);
          transmit(from - offset(from) + at, bytes);
          repeatedBytes += bytes;
          window.onRepeated(lane, at, bytes);
          sendDueMarker();
        }
      }
      sendDueMarker();
    }
  }
}
