package io.floe.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.protocol.HeaderFlyweight;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// [SendWindow] in a real driver. A proxy that drops markers acts as a queue that does not move.
class FullLinkTest {
  private final Station a;
  private final Station b;
  private final UdpProxy toB;

  FullLinkTest() throws Exception {
    a = Station.start(1, 1, settings -> settings.termBytes(4 << 20).loopbackMtuBytes(1408));
    b = Station.start(2);
    toB = new UdpProxy(b.transport.address(), 1);
    a.transport.peer(b.node, toB.address());
    b.knows(a);
    a.awaitSession(b);
    b.awaitSession(a);
  }

  @AfterEach
  void close() throws Exception {
    a.close();
    b.close();
    toB.close();
  }

  private static boolean isData(byte[] packet) {
    return Datagrams.isBlock(new UnsafeBuffer(packet)) && packet.length > 400;
  }

  static boolean isMarker(byte[] packet) {
    return new HeaderFlyweight(ByteBuffer.wrap(packet)).headerType()
        == HeaderFlyweight.HDR_TYPE_RTTM;
  }

  private TransportStatistics.Congestion congestion() {
    return Objects.requireNonNull(a.statistics(b).congestion());
  }

  @Test
  void dataWaitsForTheWindowWhileAcknowledgementsPass() {
    AtomicLong dataBytes = new AtomicLong();
    toB.drops =
        packet -> {
          dataBytes.addAndGet(isData(packet) ? packet.length : 0);
          return isMarker(packet);
        };
    byte[] large = new byte[1 << 20];
    new Random(1).nextBytes(large);
    a.send(b, StreamKind.DATA, large);
    long offeredNanos = System.nanoTime();
    Station.await("a wait", () -> congestion().waitedNanos() > Duration.ofMillis(300).toNanos());
    a.send(b, StreamKind.ACKS, new byte[] {1});
    assertThat(b.awaitMessage().stream()).isEqualTo(StreamKind.ACKS);
    assertThat(dataBytes.get()).isLessThan(500_000);
    long ageNanos = System.nanoTime() - offeredNanos;
    assertThat(a.transport.inTransitNanos(b.node)).isGreaterThan(ageNanos);

    toB.drops = _ -> false;
    assertThat(b.awaitMessage().bytes()).isEqualTo(large);
    Station.await(
        "the report of its delivery",
        () -> System.nanoTime() - offeredNanos > a.transport.inTransitNanos(b.node) + ageNanos);
  }

  @Test
  void aMessageInPiecesIsInTransitUntilItsLastPieceHasLeft() {
    AtomicLong dataBytes = new AtomicLong();
    toB.drops = packet -> dataBytes.addAndGet(packet.length) > 5 << 20 && isMarker(packet);
    a.send(b, StreamKind.DATA, new byte[16 << 20]);
    long offeredNanos = System.nanoTime();
    Station.await("a part of it", () -> dataBytes.get() > 5 << 20);
    long ageNanos = System.nanoTime() - offeredNanos;
    assertThat(a.transport.inTransitNanos(b.node)).isGreaterThan(ageNanos);
  }

  @Test
  void repeatedNaksCostOneRetransmissionUntilAMarkerReturns() {
    AtomicInteger datagrams = new AtomicInteger();
    toB.drops = packet -> isMarker(packet) || (isData(packet) && datagrams.incrementAndGet() > 0);
    a.send(b, StreamKind.DATA, new byte[400]);
    Station.await("many NAKs", () -> a.transport.statistics().naksReceived() > 30);
    Station.await("the retransmission", () -> datagrams.get() >= 2);
    assertThat(datagrams).hasValue(2);

    toB.drops = _ -> false;
    assertThat(b.awaitMessage().bytes()).hasSize(400);
  }

  @Test
  void lostRunsShrinkTheWindowAndTheBlocks() {
    AtomicInteger datagrams = new AtomicInteger();
    toB.drops = packet -> isData(packet) && datagrams.incrementAndGet() % 40 < 8;
    byte[] large = new byte[1 << 20];
    new Random(2).nextBytes(large);
    for (int i = 0; i < 2; i++) {
      a.send(b, StreamKind.BULK, large);
      assertThat(b.awaitMessage().bytes()).isEqualTo(large);
    }
    assertThat(congestion().windowBytes()).isLessThan(CongestionWindow.INITIAL_BYTES / 4);

    TransportStatistics.Network before = a.transport.statistics().network();
    a.send(b, StreamKind.BULK, large);
    assertThat(b.awaitMessage().bytes()).isEqualTo(large);
    assertThat(a.transport.statistics().network().sendCalls() - before.sendCalls())
        .isGreaterThan(large.length / (5 * 1408));
    assertThat(a.events).hasSize(1);
  }
}
