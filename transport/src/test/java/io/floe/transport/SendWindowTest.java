package io.floe.transport;

import static io.floe.transport.LinkModel.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.transport.Retransmissions.Range;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SendWindowTest {
  private static final int DATAGRAM = 1408;
  private static final int DATA = StreamKind.DATA.lane;
  private static final int PUBLICATION = 7;
  private static final int TERM = -5;

  // System.nanoTime() may be negative, and a marker's time wraps.
  private long nowNanos = -3 * MILLI;
  private final SendWindow window = new SendWindow(DATAGRAM, nowNanos);
  private int sent;
  private long marker;

  private void poll() {
    long due = window.pollMarker(nowNanos);
    marker = due == SendWindow.NO_MARKER ? marker : due;
  }

  private void fill() {
    while (window.admits(DATA, nowNanos)) {
      window.onSent(DATA, PUBLICATION, TERM, sent, DATAGRAM);
      sent += DATAGRAM;
      poll();
    }
    poll();
  }

  private void answerAfter(long nanos) {
    nowNanos += nanos;
    window.onAnswer(marker, nowNanos);
  }

  private @Nullable Range nak(int offset, int length) {
    Range range = window.onNak(DATA, PUBLICATION, TERM, offset, length, nowNanos);
    if (range != null) {
      window.onRepeated(PUBLICATION, range.termOffset(), range.length());
    }
    poll();
    return range;
  }

  @Test
  void acknowledgementsAndHeartbeatsPassAFullWindow() {
    fill();
    assertThat(window.admits(StreamKind.BULK.lane, nowNanos)).isFalse();
    assertThat(window.admits(StreamKind.ACKS.lane, nowNanos)).isTrue();
    assertThat(window.admits(Lane.CONTROL, nowNanos)).isTrue();
    assertThat(window.onNak(Lane.CONTROL, 8, 0, 64, 100_000, nowNanos))
        .isEqualTo(new Range(64, 100_000));
  }

  @Test
  void repeatsAGapAgainOnlyWhenItsRetransmissionHasLeftTheNetwork() {
    fill();
    assertThat(nak(0, DATAGRAM)).isEqualTo(new Range(0, DATAGRAM));
    nowNanos += 900 * MILLI;
    assertThat(nak(0, DATAGRAM)).isNull();
    answerAfter(MILLI);
    assertThat(nak(0, DATAGRAM)).isEqualTo(new Range(0, DATAGRAM));
  }

  /// A gap includes a term's padding, of which only the header is sent.
  @Test
  void replacesTheLostMarkerOfARetransmissionThatIsShorterThanItsGap() {
    Range gap = new Range(64, 4_096);
    assertThat(window.onNak(Lane.CONTROL, 8, 0, 64, 4_096, nowNanos)).isEqualTo(gap);
    window.onRepeated(8, 64, 32);
    assertThat(window.pollMarker(nowNanos)).as("lost").isNotEqualTo(SendWindow.NO_MARKER);

    nowNanos += 200 * MILLI;
    var _ = window.onNak(Lane.CONTROL, 8, 0, 64, 4_096, nowNanos);
    poll();
    answerAfter(MILLI);
    assertThat(window.onNak(Lane.CONTROL, 8, 0, 64, 4_096, nowNanos)).isEqualTo(gap);
  }

  @Test
  void repeatsALongGapInPartsAndItsLostStartFirst() {
    fill();
    answerAfter(MILLI);
    Range first = nak(0, sent);
    assertThat(first).isNotNull();
    assertThat(first.length()).isLessThanOrEqualTo(window.bytes());
    assertThat(nak(0, sent)).extracting(Range::termOffset).isEqualTo(first.length());
    assertThat(nak(0, sent)).as("the window is full").isNull();

    int before = window.bytes();
    answerAfter(MILLI);
    assertThat(nak(0, sent)).extracting(Range::termOffset).isEqualTo(0);
    assertThat(window.bytes()).as("after a lost retransmission").isLessThan(before);
  }

  @Test
  void shrinksOnceForRunsLostFromOneWindowAndNotForSingleLosses() {
    fill();
    int before = window.bytes();
    var _ = nak(0, DATAGRAM);
    var _ = nak(30 * DATAGRAM, DATAGRAM);
    var _ = nak(60 * DATAGRAM, DATAGRAM);
    assertThat(window.bytes()).isEqualTo(before);
    var _ = nak(100 * DATAGRAM, 3 * DATAGRAM);
    var _ = nak(120 * DATAGRAM, 3 * DATAGRAM);
    assertThat(window.bytes()).isEqualTo((int) (0.7 * before));
  }

  @Test
  void doesNotGrowWhileOldGapsHideNewLosses() {
    fill();
    var _ = nak(0, 3 * DATAGRAM);
    int reduced = window.bytes();
    for (int gap = 1; gap < 10; gap++) {
      fill();
      var _ = nak(10 * gap * DATAGRAM, DATAGRAM);
      answerAfter(MILLI);
    }
    assertThat(window.bytes()).isEqualTo(reduced);
  }

  @Test
  void doesNotGrowWhileItIsNotFilled() {
    for (; sent < 10 << 20; sent += DATAGRAM) {
      assertThat(window.admits(DATA, nowNanos)).isTrue();
      window.onSent(DATA, PUBLICATION, TERM, sent, DATAGRAM);
      poll();
      answerAfter(1_000);
    }
    assertThat(window.bytes()).isEqualTo(CongestionWindow.INITIAL_BYTES);
    assertThat(window.waitedNanos()).isZero();
  }

  @Test
  void aBusyHostThatLosesNothingKeepsItsWindow() {
    fill();
    answerAfter(MILLI / 10);
    for (int round = 0; round < 3; round++) {
      int before = window.bytes();
      fill();
      answerAfter(60 * MILLI);
      assertThat(window.bytes()).isGreaterThan(before);
    }
  }

  @Test
  void aBusyHostDoesNotKeepAPathCongested() {
    fill();
    var _ = nak(0, 3 * DATAGRAM);
    assertThat(window.blockBytes()).isLessThan(window.bytes() / 8);
    for (int round = 0; nowNanos < 2 * CongestionWindow.CONGESTED_NANOS; round++) {
      fill();
      answerAfter(round % 8 == 0 ? MILLI / 10 : 30 * MILLI);
      nowNanos += round % 8 == 7 ? 30 * MILLI : 0;
      sent %= 1 << 30;
    }
    assertThat(window.blockBytes()).isEqualTo(Math.min(window.bytes() / 4, 512 << 10));
  }

  @Test
  void ignoresAnswersAndNaksForBytesThatWereNeverSent() {
    fill();
    window.onAnswer(marker + (1 << 20), nowNanos);
    var _ = window.onNak(DATA, PUBLICATION, TERM + 1, 0, Integer.MAX_VALUE, nowNanos);
    var _ = window.onNak(DATA, PUBLICATION + 1, TERM, 0, 1 << 20, nowNanos);
    assertThat(window.onNak(DATA, PUBLICATION, TERM, 0, -1, nowNanos)).isNull();
    assertThat(window.admits(DATA, nowNanos)).isFalse();
    assertThat(window.bytes()).isEqualTo(CongestionWindow.INITIAL_BYTES);
  }

  @Test
  void replacesLostMarkersWhileDataWaitsAndBacksOff() {
    fill();
    int markers = 0;
    for (int millis = 0; millis < 1_000; millis++) {
      nowNanos += MILLI;
      assertThat(window.admits(DATA, nowNanos)).isFalse();
      markers += window.pollMarker(nowNanos) == SendWindow.NO_MARKER ? 0 : 1;
    }
    assertThat(markers).isBetween(10, 20);
  }

  @Test
  void countsTheTimeForWhichDataWaits() {
    fill();
    nowNanos += 5 * MILLI;
    fill();
    answerAfter(2 * MILLI);
    fill();
    assertThat(window.waitedNanos()).isEqualTo(7 * MILLI);
  }
}
