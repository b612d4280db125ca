package io.floe.transport;

import java.util.Arrays;

/// Remembers which bytes of each publication to one peer were lost and have been sent again.
///
/// A receiver asks for its first gap again and again until that is filled, also while the
/// retransmission waits in a queue. It names the next gap only afterwards.
///
/// Thread-safety: none.
final class Retransmissions {
  /// A full queue drops runs of datagrams, and random loss drops single ones. More than this many
  /// lost datagrams, less one for every [#DATAGRAMS_PER_LOSS] between them, are an overflow.
  private static final double RUN_DATAGRAMS = 2.5;

  private static final int DATAGRAMS_PER_LOSS = 20;

  /// Bytes of a term to send again.
  record Range(int termOffset, int length) {}

  /// One publication. A position is a term's id and an offset, and is compared by subtraction.
  static final class Stream {
    private int publication;
    private long used;
    private boolean hasSent;
    private long sentPosition;

    /// Losses below it were in flight at the last reduction of the window.
    private long reducedPosition;

    /// The end of the last gap.
    private long lostPosition;

    private long runBytes;

    private int repeatedTerm;
    private int repeatedFrom;
    private int repeatedTo;

    /// The peer's count of bytes sent after the last retransmission.
    private long repeatedUpToBytes;

    /// The same two for an earlier part, so that its loss shows before a long gap is sent whole.
    private int headTo;

    private long headUpToBytes;

    /// Notes a gap, and returns whether it is the first sign of an overflow.
    ///
    /// @param hasQueue whether a single loss is enough
    boolean isOverflow(int term, int termOffset, int length, int datagramBytes, boolean hasQueue) {
      long from = position(term, termOffset);
      long newBytes = Math.min(length, from + length - lostPosition);
      if (!hasSent || newBytes <= 0 || from - sentPosition >= 0) {
        return false;
      }
      long forgivenBytes = Math.max(0, from - lostPosition) / DATAGRAMS_PER_LOSS;
      runBytes = Math.max(0, runBytes - forgivenBytes) + newBytes;
      lostPosition = from + length - sentPosition < 0 ? from + length : sentPosition;
      boolean isRun = runBytes > RUN_DATAGRAMS * datagramBytes;
      if (isRun) {
        runBytes = 0;
      }
      return (isRun || hasQueue) && !isBeforeReduction(term, termOffset);
    }

    boolean isBeforeReduction(int term, int termOffset) {
      return hasSent && position(term, termOffset) - reducedPosition < 0;
    }

    /// How many bytes from the start of a gap have been sent again, and may still arrive.
    int bytesInFlight(int term, int termOffset, long answeredBytes) {
      if (!isRepeated(term, termOffset)) {
        return 0;
      }
      if (termOffset >= headTo) {
        headTo = repeatedTo;
        headUpToBytes = repeatedUpToBytes;
      }
      return answeredBytes < headUpToBytes ? repeatedTo - termOffset : 0;
    }

    /// Whether a gap with nothing in flight was sent again after `sinceBytes`, and so lost again.
    boolean isLostAgain(int term, int termOffset, long sinceBytes) {
      return isRepeated(term, termOffset) && headUpToBytes > sinceBytes;
    }

    private boolean isRepeated(int term, int termOffset) {
      return term == repeatedTerm && termOffset >= repeatedFrom && termOffset < repeatedTo;
    }

    Range repeat(int term, int gapOffset, int skippedBytes, int length) {
      repeatedTerm = term;
      repeatedFrom = gapOffset;
      repeatedTo = gapOffset + skippedBytes;
      if (skippedBytes == 0) {
        headTo = gapOffset;
      }
      return new Range(repeatedTo, length);
    }

    void onRepeated(int endOffset, long sentBytes) {
      repeatedTo = endOffset;
      repeatedUpToBytes = sentBytes;
    }
  }

  /// A lane has two publications while it is resized.
  private final Stream[] streams = new Stream[2 * Lane.COUNT];

  private long uses;

  Retransmissions() {
    Arrays.setAll(streams, _ -> new Stream());
  }

  private static long position(int term, int termOffset) {
    return ((long) term << 32) + termOffset;
  }

  void onSent(int publication, int term, int endOffset) {
    Stream stream = of(publication);
    if (!stream.hasSent) {
      stream.hasSent = true;
      stream.reducedPosition = position(term, 0);
      stream.lostPosition = position(term, 0);
    }
    stream.sentPosition = position(term, endOffset);
  }

  /// The window was reduced, which answers the loss of anything that has been sent.
  void onReduced() {
    for (Stream stream : streams) {
      stream.reducedPosition = stream.sentPosition;
    }
  }

  /// The publication's state, which replaces the one that has been unused longest if it is new.
  Stream of(int publication) {
    int oldest = 0;
    for (int i = 0; i < streams.length; i++) {
      if (streams[i].publication == publication) {
        streams[i].used = ++uses;
        return streams[i];
      }
      oldest = streams[i].used < streams[oldest].used ? i : oldest;
    }
    Stream stream = new Stream();
    stream.publication = publication;
    stream.used = ++uses;
    streams[oldest] = stream;
    return stream;
  }
}
