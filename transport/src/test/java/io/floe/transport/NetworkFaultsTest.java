package io.floe.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NetworkFaultsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration LONG = Duration.ofSeconds(60);

  /// Two stations that hear each other only through proxies.
  private record Link(Station a, Station b, UdpProxy toA, UdpProxy toB, long startNanos)
      implements AutoCloseable {
    static Link of(long seed, Duration timeoutOfA, Duration timeoutOfB) throws Exception {
      return of(seed, timeoutOfA, timeoutOfB, _ -> false);
    }

    static Link of(long seed, Duration timeoutOfA, Duration timeoutOfB, Predicate<byte[]> dropsToB)
        throws Exception {
      Station a = Station.start(1, 1, s -> s.peerTimeout(timeoutOfA));
      Station b = Station.start(2, 1, s -> s.peerTimeout(timeoutOfB));
      UdpProxy toA = new UdpProxy(a.transport.address(), seed);
      UdpProxy toB = new UdpProxy(b.transport.address(), seed + 1);
      toB.drops = dropsToB;
      long startNanos = System.nanoTime();
      a.transport.peer(b.node, toB.address());
      b.transport.peer(a.node, toA.address());
      a.awaitSession(b);
      b.awaitSession(a);
      return new Link(a, b, toA, toB, startNanos);
    }

    @Override
    public void close() throws java.io.IOException {
      a.close();
      b.close();
      toA.close();
      toB.close();
    }
  }

  /// The publications of a still count as connected, so a sends OPEN before the new process
  /// listens.
  @Test
  void aRestartedPeerThatJoinsALaneLateStillGetsTheFirstSession() throws Exception {
    try (Link link = Link.of(1, LONG, LONG)) {
      Station a = link.a();
      DataAddress addressOfB = link.b().transport.address();
      link.toB().dropsBackward = true;
      link.b().close();
      AtomicBoolean hasMissedOpen = new AtomicBoolean();
      link.toB().change =
          packet -> {
            // A setup frame has its stream id at the same offset.
            DataHeaderFlyweight frame = new DataHeaderFlyweight(ByteBuffer.wrap(packet));
            if (hasMissedOpen.get() || frame.streamId() != Lane.streamId(StreamKind.ACKS.lane)) {
              return packet;
            }
            hasMissedOpen.set(
                frame.headerType() == HeaderFlyweight.HDR_TYPE_DATA && frame.frameLength() > 0);
            return new byte[0];
          };
      try (Station again = Station.start(2, 2, addressOfB)) {
        link.toB().heal();
        again.transport.peer(a.node, link.toA().address());
        again.awaitSession(a);
        a.send(again, StreamKind.ACKS, new byte[] {7});
        assertThat(again.awaitMessage().bytes()).containsExactly(7);
        assertThat(hasMissedOpen).isTrue();
        assertThat(a.statistics(again).sessions()).isEqualTo(2);
        assertThat(again.transport.statistics().framesRefused()).isZero();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void lossDoublingAndDisorderStayBelow(long seed) throws Exception {
    try (Link link = Link.of(seed, LONG, LONG)) {
      for (UdpProxy proxy : new UdpProxy[] {link.toA(), link.toB()}) {
        proxy.lossRate = 0.03;
        proxy.duplicateRate = 0.03;
        proxy.delayRate = 0.05;
      }
      Random random = new Random(seed);
      int count = 400;
      byte[][] sent = new byte[count][];
      for (int i = 0; i < count; i++) {
        sent[i] = new byte[random.nextInt(i % 20 == 0 ? 300_000 : 20_000)];
        random.nextBytes(sent[i]);
        StreamKind stream = i % 2 == 0 ? StreamKind.DATA : StreamKind.BULK;
        link.a().send(link.b(), stream, sent[i]);
        link.b().send(link.a(), StreamKind.ACKS, new byte[] {(byte) i});
      }
      AtomicInteger even = new AtomicInteger();
      AtomicInteger odd = new AtomicInteger(1);
      for (Station.Message message : link.b().awaitMessages(count)) {
        AtomicInteger next = message.stream() == StreamKind.DATA ? even : odd;
        assertThat(message.bytes())
            .as("seed %d, message %d", seed, next.get())
            .isEqualTo(sent[next.getAndAdd(2)]);
      }
      int ack = 0;
      for (Station.Message message : link.a().awaitMessages(count)) {
        assertThat(message.bytes()).containsExactly((byte) ack++);
      }
      assertThat(link.b().messages).hasSize(count);
      assertThat(link.a().messages).hasSize(count);
      // The faults happened, and no session fell to them.
      assertThat(link.toB().lost.get()).isPositive();
      assertThat(link.toB().duplicated.get()).isPositive();
      assertThat(link.toB().held.get()).isPositive();
      assertThat(link.a().events).hasSize(1);
      Station.await("the count of NAKs", () -> link.b().transport.statistics().naksSent() > 0);
      Station.await(
          "the count of retransmits", () -> link.a().transport.statistics().retransmits() > 0);
    }
  }

  @Test
  void aCutIsNoticedInTimeAndHealsByItself() throws Exception {
    try (Link link = Link.of(7, TIMEOUT, TIMEOUT)) {
      long before = link.a().awaitSession(link.b());
      link.toA().cut();
      link.toB().cut();
      // Until it is noticed, offers are taken or refused for want of room; afterwards never taken.
      while (link.a().sessions.containsKey(link.b().node)) {
        Offer offer = link.a().offer(link.b(), StreamKind.DATA, 1_000);
        assertThat(offer).isIn(Offer.SENT, Offer.BACK_PRESSURED, Offer.NOT_CONNECTED);
        Thread.sleep(1);
      }
      long lostNanos = System.nanoTime() - link.startNanos();
      assertThat(link.a().offer(link.b(), StreamKind.DATA, 1)).isEqualTo(Offer.NOT_CONNECTED);
      Station.await("the loss at b", () -> link.b().sessions.isEmpty());
      // The last sign of life came between the start of the link and the cut.
      assertThat(Duration.ofNanos(lostNanos))
          .isBetween(TIMEOUT.minus(TIMEOUT.dividedBy(4)), TIMEOUT.plusSeconds(25));
      link.b().messages.clear();
      link.toA().heal();
      link.toB().heal();
      assertThat(link.a().awaitSession(link.b())).isGreaterThan(before);
      link.b().awaitSession(link.a());
      link.a().send(link.b(), StreamKind.DATA, new byte[] {3});
      assertThat(link.b().awaitMessage().bytes()).containsExactly(3);
    }
  }

  @Test
  void whoIsHeardButDoesNotHearEndsTheSessionAtTheOtherEnd() throws Exception {
    // b is patient: its signs of life go on, and say since when it hears nothing.
    Duration timeout = Duration.ofSeconds(6);
    try (Link link = Link.of(8, timeout, timeout.multipliedBy(2))) {
      link.toB().dropsForward = true;
      Station.await("the loss at a", () -> link.a().sessions.isEmpty());
      assertThat(link.a().events.getLast()).contains("does not hear");
      link.toB().heal();
      link.a().awaitSession(link.b());
      Station.await("b to follow", () -> link.b().events.size() == 3);
    }
  }

  private static void awaitMtu(Link link, int bytes) {
    Station.await(
        "an MTU of " + bytes,
        () ->
            new TransportStatistics.Mtu(bytes, 16_384).equals(link.a().statistics(link.b()).mtu()));
  }

  private static void transfer(Link link) {
    byte[] large = new byte[100_000];
    new Random(1).nextBytes(large);
    link.a().send(link.b(), StreamKind.DATA, large);
    assertThat(link.b().awaitMessage().bytes()).isEqualTo(large);
  }

  @Test
  void aPathThatDropsLargeDatagramsFromTheStartCostsNoSession() throws Exception {
    try (Link link = Link.of(10, LONG, LONG, packet -> packet.length > 1_400)) {
      transfer(link);
      awaitMtu(link, 1_376);
      transfer(link);
      assertThat(link.a().events).hasSize(1);
    }
  }

  @Test
  void aPathThatShrinksUnderDataInFlightGetsANewSessionWithSmallerDatagrams() throws Exception {
    try (Link link = Link.of(11, LONG, LONG)) {
      AtomicBoolean hasShrunk = new AtomicBoolean();
      link.toB().drops =
          packet -> {
            boolean isLarge = packet.length > 1_400;
            if (isLarge && Datagrams.isBlock(new UnsafeBuffer(packet))) {
              hasShrunk.set(true);
            }
            return isLarge && hasShrunk.get();
          };
      Station.await(
          "a large fragment",
          () -> {
            var _ = link.a().offer(link.b(), StreamKind.DATA, 20_000);
            return hasShrunk.get();
          });

      Station.await("the next session", () -> link.a().events.size() == 3);
      assertThat(link.a().events.get(1)).contains("the path's MTU fell");
      awaitMtu(link, 1_376);
      link.b().messages.clear();
      transfer(link);
      assertThat(link.b().events).noneMatch(event -> event.startsWith("stalled"));
    }
  }

  @Test
  void bothEndsHearOfALaneThatStallsWhileHeartbeatsPass() throws Exception {
    try (Link link = Link.of(12, TIMEOUT, TIMEOUT, packet -> packet.length > 400)) {
      // More than the window, so that the publication cannot drain.
      link.a().send(link.b(), StreamKind.DATA, new byte[4 << 20]);

      Station.await("the stall at a", () -> link.a().events.contains("stalled to 2"));
      Station.await("the stall at b", () -> link.b().events.contains("stalled from 1"));
      link.toB().drops = _ -> false;
      Station.await("the next session", () -> link.a().events.size() >= 4);
      transfer(link);
    }
  }

  /// Without answers to markers, the sender takes its retransmission to be in a queue.
  @Test
  void aGapWhoseRetransmissionIsStillQueuedIsNoStall() throws Exception {
    try (Link link = Link.of(13, TIMEOUT, TIMEOUT)) {
      link.toB().drops = packet -> packet.length > 400 || FullLinkTest.isMarker(packet);
      link.a().send(link.b(), StreamKind.DATA, new byte[1 << 20]);
      Station.await(
          "a wait beyond the timeout",
          () -> {
            TransportStatistics.Congestion congestion = link.a().statistics(link.b()).congestion();
            return link.a().events.size() > 1
                || (congestion != null
                    && congestion.waitedNanos() > TIMEOUT.plusSeconds(1).toNanos());
          });
      assertThat(link.a().events).hasSize(1);
      assertThat(link.a().transport.statistics().naksReceived()).isPositive();
      link.toB().drops = _ -> false;
      assertThat(link.b().awaitMessage().bytes()).hasSize(1 << 20);
    }
  }

  @Test
  void aBriefCutCostsNothing() throws Exception {
    try (Link link = Link.of(9, LONG, LONG)) {
      link.toA().cut();
      link.toB().cut();
      for (int i = 0; i < 50; i++) {
        link.a()
            .transport
            .offer(link.b().node, StreamKind.DATA, ByteBuffer.wrap(new byte[] {(byte) i}));
      }
      Thread.sleep(1_000);
      link.toA().heal();
      link.toB().heal();
      int next = 0;
      for (Station.Message message : link.b().awaitMessages(50)) {
        assertThat(message.bytes()).containsExactly((byte) next++);
      }
      assertThat(link.a().events).hasSize(1);
      assertThat(link.b().events).hasSize(1);
    }
  }
}
