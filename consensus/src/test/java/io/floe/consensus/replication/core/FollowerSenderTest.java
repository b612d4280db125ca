package io.floe.consensus.replication.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.replication.core.FollowerEvent.Acked;
import io.floe.consensus.replication.core.FollowerEvent.Appended;
import io.floe.consensus.replication.core.FollowerEvent.FencedTold;
import io.floe.consensus.replication.core.FollowerEvent.HighWatermarkAdvanced;
import io.floe.consensus.replication.core.FollowerEvent.Nacked;
import io.floe.consensus.replication.core.FollowerEvent.NotSent;
import io.floe.consensus.replication.core.FollowerEvent.Sent;
import io.floe.consensus.replication.core.FollowerEvent.SessionClosed;
import io.floe.consensus.replication.core.FollowerEvent.SessionOpened;
import io.floe.consensus.replication.core.FollowerEvent.StatusTold;
import io.floe.consensus.replication.core.FollowerEvent.Tick;
import io.floe.consensus.replication.core.FollowerEvent.Writable;
import io.floe.consensus.replication.message.ReplicationMessage.Fenced;
import io.floe.consensus.replication.message.ReplicationMessage.Nack;
import io.floe.consensus.replication.message.ReplicationMessage.Status;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.metadata.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FollowerSenderTest {
  private static final SegmentId SEGMENT = new SegmentId(3);
  private static final StoreIncarnation STORE = new StoreIncarnation(22);
  private static final StoreIncarnation WIPED = new StoreIncarnation(23);
  private static final long MILLIS = 1_000_000;
  private static final FollowerSettings SETTINGS =
      new FollowerSettings(100, 250, 3_200, 100 * MILLIS, 5 * MILLIS);

  private final List<String> lines = new ArrayList<>();
  private final FollowerSender sender =
      new FollowerSender(SEGMENT, 10, new ReplicaId(new NodeId(2), STORE), SETTINGS);

  private final FollowerEffects effects =
      new FollowerEffects() {
        @Override
        public void send(long fromOffset, int maxBytes) {
          lines.add("send from " + fromOffset + " at most " + maxBytes);
        }

        @Override
        public void askStatus() {
          lines.add("ask");
        }

        @Override
        public void sendHighWatermark(long highWatermark) {
          lines.add("hw " + highWatermark);
        }

        @Override
        public void durableEnd(long endOffset) {
          lines.add("durable " + endOffset);
        }

        @Override
        public void rejoined(long endOffset, long doubtEnd) {
          lines.add("rejoined " + endOffset + (doubtEnd == 0 ? "" : " in doubt to " + doubtEnd));
        }

        @Override
        public void fenced(long attempt) {
          lines.add("fenced " + attempt);
        }

        @Override
        public void lagging(boolean isLagging) {
          lines.add("lagging " + isLagging);
        }
      };

  private List<String> step(FollowerEvent event) {
    sender.step(event, effects);
    List<String> taken = List.copyOf(lines);
    lines.clear();
    return taken;
  }

  private static StatusTold status(long life, long durable, long accepted) {
    return new StatusTold(new Status(SEGMENT, STORE, life, durable, accepted, 0, true));
  }

  private static Nacked nack(long acceptedEnd, Nack.Reason reason) {
    return new Nacked(new Nack(SEGMENT, STORE, 1, acceptedEnd, reason));
  }

  private static Tick tick(long nowNanos) {
    return new Tick(nowNanos, 0);
  }

  private static Acked ack(long end) {
    return new Acked(STORE, 1, end);
  }

  /// A follower of which everything is known.
  private void connect() {
    assertThat(step(new SessionOpened())).containsExactly("ask");
    assertThat(step(status(1, 10, 10))).containsExactly("rejoined 10");
  }

  @Test
  void saysWhenItNeedsATick() {
    assertThat(sender.isWaiting()).as("without a session").isFalse();
    step(new SessionOpened());
    assertThat(sender.isWaiting()).as("for the status").isTrue();
    step(status(1, 10, 10));
    step(new FollowerEvent.Appended(11, 50));
    step(new FollowerEvent.Sent(10, 11, 50));
    assertThat(sender.isWaiting()).as("for the ack").isTrue();
    assertThat(sender.hasUntoldHighWatermark()).isFalse();
    step(ack(11));
    step(new FollowerEvent.HighWatermarkAdvanced(11));
    assertThat(sender.isWaiting()).isFalse();
    assertThat(sender.hasUntoldHighWatermark()).isTrue();

    assertThat(step(tick(20 * MILLIS))).containsExactly("hw 11");
    assertThat(sender.hasUntoldHighWatermark()).isFalse();
  }

  @Test
  void asksForNoStatusWhileItsLastFrameMayBeInTransit() {
    connect();
    step(new Appended(11, 50));
    step(new FollowerEvent.Sent(10, 11, 50));
    assertThat(step(new Tick(1_000 * MILLIS, 50 * MILLIS))).doesNotContain("ask");
    assertThat(step(new Tick(1_500 * MILLIS, 501 * MILLIS))).doesNotContain("ask");
    assertThat(step(new Tick(1_600 * MILLIS, 600 * MILLIS))).contains("ask");
  }

  @Test
  void findsALostFrameOnAFastLinkAlthoughMoreKeepFollowing() {
    connect();
    step(new Appended(11, 50));
    step(new FollowerEvent.Sent(10, 11, 50));
    assertThat(step(new Tick(100 * MILLIS, 5 * MILLIS))).contains("ask");
  }

  @Test
  void asksAFollowerThatIsNotReadyAlthoughFramesAreInTransit() {
    connect();
    step(new Appended(11, 50));
    step(new FollowerEvent.Sent(10, 11, 50));
    step(new StatusTold(new Status(SEGMENT, STORE, 1, 10, 10, 0, false)));
    assertThat(step(new Tick(100 * MILLIS, 1_000 * MILLIS))).contains("ask");
  }

  @Test
  void tellsTheWriterOfARestartedFollowersDoubt() {
    connect();
    assertThat(step(new StatusTold(new Status(SEGMENT, STORE, 2, 10, 10, 0, true, 99))))
        .containsExactly("rejoined 10 in doubt to 99");
  }

  @Test
  void sendsNothingBeforeTheFollowerSaidWhereItStands() {
    assertThat(step(new Appended(20, 500))).isEmpty();
    assertThat(step(new SessionOpened())).containsExactly("ask");
    assertThat(step(status(1, 13, 15))).containsExactly("rejoined 13", "send from 15 at most 100");
  }

  @Test
  void sendsOneFrameAtATimeWithinTheWindow() {
    connect();
    assertThat(step(new Appended(40, 900))).containsExactly("send from 10 at most 100");
    assertThat(step(new Appended(50, 1_000))).isEmpty();
    assertThat(step(new Sent(10, 20, 100))).containsExactly("send from 20 at most 100");
    assertThat(step(new Sent(20, 30, 100))).containsExactly("send from 30 at most 50");
    assertThat(step(new Sent(30, 33, 50))).isEmpty();
    assertThat(step(ack(20))).containsExactly("durable 20", "send from 33 at most 100");
    assertThat(sender.unackedBytes()).isEqualTo(150);
  }

  @Test
  void oneBatchLargerThanTheWindowIsSentWhenNothingElseIs() {
    connect();
    step(new Appended(11, 900));
    assertThat(step(new Sent(10, 11, 900))).isEmpty();
    assertThat(step(new Appended(12, 1_800))).isEmpty();
    assertThat(step(ack(11))).containsExactly("durable 11", "send from 11 at most 100");
  }

  @Test
  void waitsWhenTheChannelIsFull() {
    connect();
    step(new Appended(40, 900));
    assertThat(step(new NotSent())).isEmpty();
    assertThat(step(new Appended(41, 910))).isEmpty();
    assertThat(step(new Writable())).containsExactly("send from 10 at most 100");
  }

  @Test
  void beginsAgainWhereTheFollowerHasAGap() {
    connect();
    step(new Appended(40, 900));
    step(new Sent(10, 20, 100));
    step(new Sent(20, 30, 100));
    step(new Sent(30, 32, 50));
    assertThat(step(nack(20, Nack.Reason.GAP))).containsExactly("send from 20 at most 100");
    assertThat(sender.unackedBytes()).isEqualTo(100);
    // A frame that was being read meanwhile does not count.
    step(new Sent(20, 30, 100));
    step(new Sent(30, 32, 50));
    assertThat(step(nack(30, Nack.Reason.GAP))).containsExactly("send from 30 at most 50");
    assertThat(step(nack(20, Nack.Reason.GAP))).isEmpty();
    step(new Sent(30, 32, 50));
    assertThat(sender.nextOffset()).isEqualTo(20);
  }

  @Test
  void aNackIsNeverAnAck() {
    connect();
    step(new Appended(40, 900));
    step(new Sent(10, 40, 100));
    assertThat(step(nack(40, Nack.Reason.GAP))).isEmpty();
    assertThat(step(nack(40, Nack.Reason.NOT_READY))).isEmpty();
    assertThat(sender.ackedEnd()).isEqualTo(10);
  }

  @Test
  void asksAgainWhenNothingIsHeard() {
    connect();
    step(tick(MILLIS));
    step(new Appended(20, 100));
    step(new Sent(10, 20, 100));
    assertThat(step(tick(90 * MILLIS))).doesNotContain("ask");
    assertThat(step(tick(110 * MILLIS))).contains("ask");
    assertThat(step(tick(150 * MILLIS))).doesNotContain("ask");
    assertThat(step(status(1, 10, 10))).as("the frame may still be queued").isEmpty();
    assertThat(step(tick(260 * MILLIS))).contains("ask");
    assertThat(step(status(1, 10, 10))).containsExactly("send from 10 at most 100");
  }

  @Test
  void sendsNothingAgainWhileEachStatusShowsProgress() {
    connect();
    step(new Appended(40, 240));
    step(new Sent(10, 20, 80));
    step(new Sent(20, 30, 80));
    step(new Sent(30, 40, 80));

    for (long accepted = 10; accepted <= 40; accepted += 10) {
      assertThat(step(status(1, accepted, accepted))).noneMatch(line -> line.startsWith("send"));
    }
  }

  @Test
  void listensToNoOtherStoreAndNoOlderLife() {
    connect();
    step(new Appended(40, 900));
    step(new Sent(10, 40, 100));
    assertThat(step(new Acked(WIPED, 1, 40))).isEmpty();
    assertThat(step(new StatusTold(new Status(SEGMENT, WIPED, 1, 40, 40, 0, true)))).isEmpty();
    assertThat(step(new FencedTold(new Fenced(SEGMENT, WIPED, 1)))).isEmpty();
    step(status(2, 30, 30));
    assertThat(step(ack(40))).isEmpty();
    assertThat(step(status(1, 40, 40))).isEmpty();
    assertThat(sender.ackedEnd()).isEqualTo(30);
  }

  @Test
  void aNewLifeReplacesWhatWasKnownEvenIfItIsLess() {
    connect();
    step(new Appended(40, 900));
    step(new Sent(10, 40, 100));
    assertThat(step(ack(40))).containsExactly("durable 40");
    // An ack of a life that has not told where it stands is none.
    assertThat(step(new Acked(STORE, 2, 40))).containsExactly("ask");
    assertThat(step(status(2, 25, 25))).containsExactly("rejoined 25", "send from 25 at most 100");
  }

  @Test
  void withinALifeNothingShrinks() {
    connect();
    step(new Appended(40, 900));
    step(new Sent(10, 40, 100));
    step(ack(40));
    assertThat(step(ack(30))).isEmpty();
    assertThat(step(status(1, 20, 20))).isEmpty();
    assertThat(sender.ackedEnd()).isEqualTo(40);
    assertThat(sender.nextOffset()).isEqualTo(40);
  }

  @Test
  void aNewSessionAssumesNothing() {
    connect();
    step(new Appended(40, 900));
    step(new Sent(10, 20, 100));
    step(new SessionClosed());
    assertThat(step(new Sent(20, 30, 100))).isEmpty();
    assertThat(step(new SessionOpened())).containsExactly("ask");
    assertThat(step(status(1, 10, 20))).containsExactly("send from 20 at most 100");
  }

  @Test
  void tellsTheHighWatermarkWhenIdleAndEverMoreRarely() {
    connect();
    step(tick(MILLIS));
    step(new HighWatermarkAdvanced(20));
    assertThat(step(tick(20 * MILLIS))).containsExactly("hw 20");
    assertThat(step(tick(60 * MILLIS))).isEmpty();
    assertThat(step(tick(130 * MILLIS))).containsExactly("hw 20");
    assertThat(step(tick(240 * MILLIS))).isEmpty();
    assertThat(step(tick(340 * MILLIS))).containsExactly("hw 20");
  }

  @Test
  void aFrameCarriesTheHighWatermarkToo() {
    connect();
    step(tick(MILLIS));
    step(new HighWatermarkAdvanced(20));
    step(new Appended(30, 100));
    step(new Sent(10, 30, 100));
    step(ack(30));
    assertThat(step(tick(20 * MILLIS))).isEmpty();
  }

  @Test
  void stopsWhenTheFollowerIsFenced() {
    connect();
    assertThat(step(new FencedTold(new Fenced(SEGMENT, STORE, 4)))).containsExactly("fenced 4");
    assertThat(step(new Appended(20, 100))).isEmpty();
    assertThat(step(tick(1_000 * MILLIS))).isEmpty();
  }

  @Test
  void theLimitOfLagLiesWithinASegment() {
    FollowerSettings usual = FollowerSettings.DEFAULT;
    assertThat(usual.forSegments(128L << 20).lagBytesMax()).isEqualTo(64L << 20);
    assertThat(usual.forSegments(1L << 30).lagBytesMax()).isEqualTo(usual.lagBytesMax());
    assertThat(usual.forSegments(16 << 10).lagBytesMax())
        .as("a busy moment is no lag")
        .isEqualTo(64L << 20);
  }

  @Test
  void saysWhenTheFollowerLagsAndWhenItIsNearAgain() {
    connect();
    for (int i = 1; i <= 32; i++) {
      assertThat(step(new Appended(10 + i, i * 100L))).doesNotContain("lagging true");
      step(new Sent(10, 11, 250));
    }
    assertThat(step(new Appended(43, 3_300))).contains("lagging true");
    assertThat(step(ack(20))).doesNotContain("lagging false");
    assertThat(step(ack(28))).contains("lagging false");
  }

  @Test
  void aFollowerThatIsNotReadyIsAskedAfterAWhile() {
    connect();
    step(tick(MILLIS));
    step(new Appended(20, 100));
    step(new Sent(10, 20, 100));
    assertThat(step(nack(10, Nack.Reason.NO_ROOM))).isEmpty();
    assertThat(step(new Appended(30, 200))).isEmpty();
    assertThat(step(tick(150 * MILLIS))).contains("ask");
    assertThat(step(status(1, 10, 10))).contains("send from 10 at most 100");
  }

  private static StatusTold unready(long life) {
    return new StatusTold(new Status(SEGMENT, STORE, life, 10, 10, 0, false));
  }

  /// A damaged copy: however little is written, the segment must not stay open for ever without it.
  @Test
  void aFollowerThatTakesNothingForLongIsLeftBehind() {
    connect();
    step(tick(MILLIS));
    step(new Appended(20, 100));
    assertThat(step(unready(1))).isEmpty();
    assertThat(step(tick(2 * MILLIS))).doesNotContain("lagging true");
    assertThat(step(tick(1_900 * MILLIS))).doesNotContain("lagging true");
    assertThat(step(unready(1))).doesNotContain("lagging true");
    assertThat(step(tick(2_003 * MILLIS))).contains("lagging true");
    assertThat(sender.isLagging()).isTrue();
    step(status(2, 10, 10));
    assertThat(step(tick(2_004 * MILLIS))).contains("lagging false");
  }

  @Test
  void aFollowerThatTakesNothingForAMomentIsNotLeftBehind() {
    connect();
    step(new Appended(20, 100));
    step(tick(MILLIS));
    step(unready(1));
    step(tick(2 * MILLIS));
    step(status(1, 10, 10));
    step(tick(3 * MILLIS));
    step(unready(1));
    assertThat(step(tick(2_002 * MILLIS))).doesNotContain("lagging true");
  }

  /// A full disk is not the copy's fault, and would be no better for the next segment.
  @Test
  void aFollowerWithoutRoomIsNotLeftBehindForThat() {
    connect();
    step(tick(MILLIS));
    step(new Appended(20, 100));
    step(nack(10, Nack.Reason.NO_ROOM));
    for (int i = 1; i < 100; i++) {
      assertThat(step(tick(i * 100L * MILLIS))).doesNotContain("lagging true");
      step(nack(10, Nack.Reason.NO_ROOM));
    }
  }
}
