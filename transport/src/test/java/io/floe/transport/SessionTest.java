package io.floe.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.NodeId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class SessionTest {
  private static final ByteBuffer KEY = ByteBuffer.wrap(new byte[32]);
  private static final ByteBuffer OTHER_KEY = ByteBuffer.wrap(filled(32, 1));

  @Test
  void eachStartOfAPeerIsANewSessionAndNothingOldArrives() throws Exception {
    try (Station a = Station.start(1)) {
      Station b = Station.start(2, 1, s -> s.heldBytesMax(1));
      Station.connect(a, b);
      DataAddress addressOfB = b.transport.address();
      long firstSession = a.awaitSession(b);
      // The first process of b reads one message. Its window is at most half a term, so some of the
      // others wait in the log of a.
      b.holding = StreamKind.DATA;
      for (int i = 0; i < 11; i++) {
        a.send(b, StreamKind.DATA, new byte[60_000]);
      }
      b.close();
      Station.await("the loss of b", () -> !a.sessions.containsKey(b.node));

      try (Station again = Station.start(2, 2, addressOfB)) {
        again.knows(a);
        long secondSession = a.awaitSession(again);
        assertThat(secondSession).isGreaterThan(firstSession);
        again.awaitSession(a);
        a.send(again, StreamKind.DATA, new byte[] {7});
        Station.Message message = again.awaitMessage();
        assertThat(message.bytes()).containsExactly(7);
        assertThat(again.messages).isEmpty();
        assertThat(again.transport.statistics().framesOfOtherSessions()).isPositive();
        assertThat(a.events.getLast()).isEqualTo("session with 2 process 2");
      }
    }
  }

  @Test
  void framesOfAnOlderSessionAreDropped() throws Exception {
    try (Station a = Station.start(1);
        Station b = Station.start(2, 1, s -> s.heldBytesMax(1))) {
      Station.connect(a, b);
      // One message is held and the budget spent: the rest stays in the log, unread.
      b.holding = StreamKind.DATA;
      for (int i = 0; i < 5; i++) {
        a.send(b, StreamKind.DATA, new byte[] {(byte) i});
      }
      Station.await("the first message", () -> b.held.size() == 1);
      long before = b.awaitSession(a);
      // The same processes, another session: the listener of b fails with a message.
      b.first =
          (peer, stream, message) -> {
            if (stream == StreamKind.ACKS) {
              throw new IllegalStateException("on purpose");
            }
          };
      a.send(b, StreamKind.ACKS, new byte[] {9});
      Station.await("a new session", () -> b.sessions.getOrDefault(a.node, before) > before);
      b.first = null;
      b.holding = null;
      a.awaitSession(b);
      b.releaseHeld();
      a.send(b, StreamKind.DATA, new byte[] {42});
      assertThat(b.awaitMessage().bytes()).containsExactly(42);
      assertThat(b.messages).isEmpty();
      assertThat(b.transport.statistics().framesOfOtherSessions()).isGreaterThanOrEqualTo(4);
    }
  }

  @Test
  void aPeerThatLeavesIsNoticedAtOnce() throws Exception {
    try (Station a = Station.start(1, 1, s -> s.peerTimeout(Duration.ofSeconds(60)))) {
      Station b = Station.start(2, 1, s -> s.peerTimeout(Duration.ofSeconds(60)));
      Station.connect(a, b);
      b.close();
      Station.await("the loss of b", Duration.ofSeconds(20), () -> a.sessions.isEmpty());
      assertThat(a.events.getLast()).isEqualTo("lost 2: the peer took leave");
      assertThat(a.offer(b, StreamKind.DATA, 1)).isEqualTo(Offer.NOT_CONNECTED);
    }
  }

  @Test
  void aForgottenPeerIsLostAndMayComeBack() throws Exception {
    try (Station a = Station.start(1);
        Station b = Station.start(2)) {
      Station.connect(a, b);
      a.transport.forget(b.node);
      Station.await("the loss on both sides", () -> a.sessions.isEmpty() && b.sessions.isEmpty());
      assertThat(a.offer(b, StreamKind.DATA, 1)).isEqualTo(Offer.NOT_CONNECTED);
      assertThat(a.transport.silentNanos(b.node)).isEqualTo(Long.MAX_VALUE);
      a.knows(b);
      a.awaitSession(b);
      b.awaitSession(a);
      a.send(b, StreamKind.BULK, new byte[] {1});
      assertThat(b.awaitMessage().session()).isEqualTo(2);
    }
  }

  @Test
  void aPeerIsFoundAtItsNewAddress() throws Exception {
    try (Station a = Station.start(1);
        Station wrong = Station.start(3);
        Station b = Station.start(2)) {
      a.transport.peer(b.node, wrong.transport.address());
      b.knows(a);
      a.knows(b);
      a.awaitSession(b);
      b.awaitSession(a);
      // The same address again changes nothing.
      a.knows(b);
      a.send(b, StreamKind.DATA, new byte[] {1});
      b.awaitMessage();
      assertThat(a.events).hasSize(1);
      a.transport.peer(b.node, wrong.transport.address());
      Station.await("the loss", () -> a.events.size() == 2);
      assertThat(a.events.getLast()).contains("another address");
    }
  }

  @Test
  void refusesWhoBelongsToAnotherCluster() throws Exception {
    refuses(
        s -> s,
        TransportSettings.builder(
                new NodeId(2),
                "another cluster".replace(' ', '-'),
                Station.settings(2, 1).build().incarnation(),
                Station.ANY)
            .build(),
        HandshakeRefusal.WRONG_CLUSTER,
        HandshakeRefusal.WRONG_CLUSTER);
  }

  @Test
  void refusesWhoHasAnotherKey() throws Exception {
    refuses(
        s -> s.authentication(Authentication.hmacSha256(KEY)),
        Station.settings(2, 1).authentication(Authentication.hmacSha256(OTHER_KEY)).build(),
        HandshakeRefusal.WRONG_KEY,
        HandshakeRefusal.WRONG_KEY);
    refuses(
        s -> s.authentication(Authentication.aesGcm(KEY)),
        Station.settings(2, 1).authentication(Authentication.aesGcm(OTHER_KEY)).build(),
        HandshakeRefusal.WRONG_KEY,
        HandshakeRefusal.WRONG_KEY);
  }

  @Test
  void refusesWhoAuthenticatesInAnotherWay() throws Exception {
    refuses(
        s -> s.authentication(Authentication.hmacSha256(KEY)),
        Station.settings(2, 1).build(),
        HandshakeRefusal.WRONG_AUTHENTICATION,
        HandshakeRefusal.WRONG_AUTHENTICATION);
  }

  private static void refuses(
      UnaryOperator<TransportSettings.Builder> own,
      TransportSettings stranger,
      HandshakeRefusal atOwn,
      HandshakeRefusal atStranger)
      throws Exception {
    try (Station a = Station.start(1, 1, own);
        Station b = Station.start(stranger)) {
      a.knows(b);
      b.knows(a);
      Station.await("both to refuse", () -> !a.refused.isEmpty() && !b.refused.isEmpty());
      Station.await(
          "more handshakes",
          () ->
              a.transport.statistics().handshakesRefused() >= 4
                  && b.transport.statistics().handshakesRefused() >= 4);
      assertThat(a.refused).hasSize(1);
      assertThat(a.refused.getFirst().node()).isEqualTo(b.node);
      assertThat(a.refused.getFirst().reason()).isEqualTo(atOwn);
      assertThat(b.refused).hasSize(1);
      assertThat(b.refused.getFirst().reason()).isEqualTo(atStranger);
      assertThat(a.events).isEmpty();
      assertThat(b.events).isEmpty();
      assertThat(a.offer(b, StreamKind.DATA, 1)).isEqualTo(Offer.NOT_CONNECTED);
    }
  }

  @Test
  void refusesWhoLooksForAnotherNode() throws Exception {
    try (Station a = Station.start(1);
        Station c = Station.start(3)) {
      // c stands where a believes node 2 to be.
      a.transport.peer(new NodeId(2), c.transport.address());
      c.knows(a);
      Station.await("c to refuse", () -> !c.refused.isEmpty());
      assertThat(c.refused.getFirst().reason()).isEqualTo(HandshakeRefusal.WRONG_NODE);
      // And a does not know c.
      Station.await("a to refuse", () -> !a.refused.isEmpty());
      assertThat(a.refused.getFirst().reason()).isEqualTo(HandshakeRefusal.UNKNOWN_NODE);
      assertThat(a.events).isEmpty();
      assertThat(c.events).isEmpty();
    }
  }

  @Test
  void refusesANodeThatHasItsOwnId() throws Exception {
    try (Station a = Station.start(1);
        Station twin = Station.start(1)) {
      assertThatThrownBy(() -> a.transport.peer(a.node, twin.transport.address()))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void refusesAnOlderProcessOfAPeer() throws Exception {
    try (Station a = Station.start(1)) {
      try (Station newer = Station.start(2, 7, s -> s)) {
        Station.connect(a, newer);
      }
      Station.await("the loss", () -> a.sessions.isEmpty());
      try (Station older = Station.start(2, 6, s -> s)) {
        a.knows(older);
        older.knows(a);
        Station.await("a to refuse", () -> !a.refused.isEmpty());
        assertThat(a.refused.getFirst().reason()).isEqualTo(HandshakeRefusal.OLD_INCARNATION);
        // And the old process hears that there is a newer one.
        Station.await("the old one to refuse", () -> !older.refused.isEmpty());
        assertThat(older.refused.getFirst().reason()).isEqualTo(HandshakeRefusal.NEWER_SELF);
        assertThat(older.events).isEmpty();
        // Unless the peer was forgotten in between.
        a.transport.forget(older.node);
        a.knows(older);
        a.awaitSession(older);
      }
    }
  }

  @Test
  void aListenerThatFailsLosesTheSessionAndNotTheTransport() throws Exception {
    try (Station a = Station.start(1);
        Station b = Station.start(2)) {
      Station.connect(a, b);
      AtomicReference<Received> kept = new AtomicReference<>();
      b.first =
          (peer, stream, message) -> {
            kept.set(message);
            throw new IllegalStateException("on purpose");
          };
      a.send(b, StreamKind.DATA, new byte[] {1, 2, 3});
      Station.await("the message", () -> kept.get() != null);
      b.first = null;
      Station.await("the loss and a new session", () -> b.events.size() >= 3);
      assertThat(b.events.get(1)).contains("on purpose");
      a.awaitSession(b);
      b.awaitSession(a);
      a.send(b, StreamKind.DATA, new byte[] {4});
      assertThat(b.awaitMessage().bytes()).containsExactly(4);
      // What the listener kept it may still read and release, and it counts for nothing.
      Received message = kept.get();
      assertThat(message.bytes()).isEqualTo(ByteBuffer.wrap(new byte[] {1, 2, 3}));
      assertThat(held(b, a)).isZero();
      message.release();
      assertThat(held(b, a)).isZero();
      assertThat(b.failures).isEmpty();
    }
  }

  @Test
  void anErrorOfTheListenerFailsTheTransportOnce() throws Exception {
    try (Station a = Station.start(1);
        Station b = Station.start(2)) {
      Station.connect(a, b);
      b.first =
          (peer, stream, message) -> {
            throw new LinkageError("on purpose");
          };
      a.send(b, StreamKind.DATA, new byte[] {1});
      Station.await("the failure", () -> !b.failures.isEmpty());
      assertThat(b.failures).hasSize(1);
      assertThat(b.failures.getFirst()).hasMessage("on purpose");
      assertThat(b.offer(a, StreamKind.DATA, 1)).isEqualTo(Offer.CLOSED);
      assertThat(b.events.getLast()).contains("the transport failed");
      AtomicReference<Offer> told = new AtomicReference<>();
      b.transport.whenWritable(
          a.node, StreamKind.DATA, () -> told.set(b.offer(a, StreamKind.DATA, 1)));
      Station.await("the task", () -> told.get() == Offer.CLOSED);
    }
  }

  @Test
  void aMessageIsReleasedOnce() throws Exception {
    try (Station a = Station.start(1);
        Station b = Station.start(2)) {
      Station.connect(a, b);
      b.holding = StreamKind.DATA;
      a.send(b, StreamKind.DATA, new byte[100]);
      Station.await("the message", () -> !b.held.isEmpty());
      assertThat(held(b, a)).isGreaterThanOrEqualTo(100);
      Received message = b.held.remove();
      message.release();
      assertThat(held(b, a)).isZero();
      assertThatThrownBy(message::release).isInstanceOf(IllegalStateException.class);
      assertThatThrownBy(message::bytes).isInstanceOf(IllegalStateException.class);
      assertThat(held(b, a)).isZero();
    }
  }

  @Test
  void countsWhatGoesAndComes() throws Exception {
    try (Station a = Station.start(1);
        Station b = Station.start(2)) {
      Station.connect(a, b);
      for (int length : new int[] {10, 20, 300_000}) {
        a.send(b, StreamKind.BULK, new byte[length]);
        b.awaitMessage();
      }
      TransportStatistics.Stream sent = a.statistics(b, StreamKind.BULK);
      TransportStatistics.Stream received = b.statistics(a, StreamKind.BULK);
      assertThat(sent.messagesSent()).isEqualTo(3);
      assertThat(sent.bytesSent()).isEqualTo(300_030);
      assertThat(received.messagesReceived()).isEqualTo(3);
      assertThat(received.bytesReceived()).isEqualTo(300_030);
      assertThat(a.statistics(b, StreamKind.DATA).messagesSent()).isZero();
      Station.await("a round trip", () -> a.statistics(b).roundTripNanos() >= 0);
      assertThat(a.statistics(b).roundTripNanos()).isLessThan(Duration.ofSeconds(10).toNanos());
      assertThat(a.statistics(b).sessions()).isEqualTo(1);
      assertThat(a.statistics(b).sessionNumber()).isEqualTo(1);
      assertThat(a.transport.silentNanos(b.node)).isLessThan(Duration.ofSeconds(60).toNanos());
    }
  }

  @Test
  void takesTheSmallerOfBothLimits() throws Exception {
    try (Station a = Station.start(1, 1, s -> s.messageBytesMax(1 << 20));
        Station b = Station.start(2, 1, s -> s.messageBytesMax(10_000))) {
      assertThat(a.transport.messageBytesMax(b.node)).isEqualTo(1 << 20);
      Station.connect(a, b);
      assertThat(a.transport.messageBytesMax(b.node)).isEqualTo(10_000);
      assertThat(a.offer(b, StreamKind.DATA, 10_001)).isEqualTo(Offer.TOO_LARGE);
      a.send(b, StreamKind.DATA, new byte[10_000]);
      assertThat(b.awaitMessage().bytes()).hasSize(10_000);
      assertThat(b.offer(a, StreamKind.DATA, 10_001)).isEqualTo(Offer.TOO_LARGE);
    }
  }

  private static long held(Station at, Station from) {
    return at.statistics(from, StreamKind.DATA).bytesHeld();
  }

  private static byte[] filled(int length, int value) {
    byte[] bytes = new byte[length];
    Arrays.fill(bytes, (byte) value);
    return bytes;
  }
}
