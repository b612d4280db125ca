package io.floe.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.ExclusivePublication;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two nodes that expect 64 peers, so that their lanes start with the shortest terms.
class LaneResizeTest {
  private static final int IDLE_BYTES = 64 << 10;
  private static final int BUSY_BYTES = 256 << 10;

  private final Station a = station(1);
  private final Station b = station(2);
  private final UdpProxy toB = new UdpProxy(b.transport.address(), 1);
  private final Set<Integer> termLengths = ConcurrentHashMap.newKeySet();
  private final AtomicReference<byte[]> move = new AtomicReference<>();
  private final AtomicLong lastSequence = new AtomicLong();
  private final Random sizes = new Random(1);
  private int sent;
  private int received;

  LaneResizeTest() throws Exception {
    toB.change = this::observe;
    a.transport.peer(b.node, toB.address());
    b.knows(a);
    a.awaitSession(b);
    b.awaitSession(a);
  }

  private static Station station(int node) throws TransportException {
    Authentication key = Authentication.aesGcm(ByteBuffer.allocate(32));
    // A receiver keeps a closed log for the peer timeout.
    return Station.start(
        node,
        1,
        s ->
            s.peersExpected(64)
                .termBytes(BUSY_BYTES)
                .authentication(key)
                .peerTimeout(Duration.ofSeconds(20)));
  }

  @AfterEach
  void close() throws Exception {
    a.close();
    b.close();
    toB.close();
  }

  private byte[] observe(byte[] datagram) {
    DataHeaderFlyweight fragment = new DataHeaderFlyweight(ByteBuffer.wrap(datagram));
    if (fragment.streamId() != Lane.streamId(StreamKind.DATA.lane)) {
      return datagram;
    }
    if (fragment.headerType() == HeaderFlyweight.HDR_TYPE_SETUP) {
      termLengths.add(new SetupFlyweight(ByteBuffer.wrap(datagram)).termLength());
    } else if (fragment.termOffset() == 0
        && fragment.frameLength() == 96
        && datagram[34] == FrameHeader.MOVED) {
      move.compareAndSet(null, Arrays.copyOfRange(datagram, 32, 96));
    } else if (fragment.frameLength() == 100
        && datagram.length >= 100
        && datagram[34] == FrameHeader.MESSAGE) {
      lastSequence.set(Long.reverseBytes(ByteBuffer.wrap(datagram).getLong(64)));
    }
    return datagram;
  }

  /// Sends numbered messages, some of them in pieces, and checks those that have arrived.
  private void sendUntil(String what, BooleanSupplier condition) {
    Station.await(
        what,
        () -> {
          while (sent - received < 50) {
            ByteBuffer message = ByteBuffer.allocate(4 + sizes.nextInt(20_000)).putInt(0, sent);
            if (a.transport.offer(b.node, StreamKind.DATA, message) != Offer.SENT) {
              break;
            }
            sent++;
          }
          while (!b.messages.isEmpty()) {
            receiveOne();
          }
          return condition.getAsBoolean();
        });
    while (received < sent) {
      receiveOne();
    }
  }

  private void receiveOne() {
    assertThat(ByteBuffer.wrap(b.awaitMessage().bytes()).getInt()).isEqualTo(received++);
  }

  private void assertOneSession() {
    int more = sent + 20;
    sendUntil("further messages", () -> sent >= more);
    assertThat(a.events).hasSize(1);
    assertThat(b.events).hasSize(1);
  }

  private static long memory(Station station) {
    return station.transport.statistics().sharedMemoryBytes();
  }

  @Test
  void aBusyLaneGrowsWithinItsSessionDespiteLossAndDisorder() {
    toB.lossRate = 0.01;
    toB.delayRate = 0.01;
    toB.delayMillisMax = 3;

    sendUntil("the move", () -> move.get() != null);

    assertOneSession();
    assertThat(termLengths).containsExactlyInAnyOrder(IDLE_BYTES, BUSY_BYTES);
    assertThat(b.transport.statistics().framesRefused()).isZero();
  }

  @Test
  void aMoveWaitsForTheFramesBeforeIt() {
    Set<Integer> first = ConcurrentHashMap.newKeySet();
    // From the successor's setup until its first frame has passed, the old publication is cut off.
    toB.change =
        datagram -> {
          DataHeaderFlyweight fragment = new DataHeaderFlyweight(ByteBuffer.wrap(datagram));
          boolean isOfLane = fragment.streamId() == Lane.streamId(StreamKind.DATA.lane);
          if (isOfLane && first.isEmpty()) {
            first.add(fragment.sessionId());
          }
          boolean isCut = termLengths.contains(BUSY_BYTES) && move.get() == null;
          boolean isLost = isOfLane && isCut && first.contains(fragment.sessionId());
          return isLost ? new byte[0] : observe(datagram);
        };
    Station.await(
        "the move",
        () -> {
          // Whole frames only: a lane does not move in the middle of a message.
          ByteBuffer message = ByteBuffer.allocate(8_000);
          while (a.transport.offer(b.node, StreamKind.DATA, message.putInt(0, sent))
              == Offer.SENT) {
            sent++;
          }
          return move.get() != null;
        });

    assertOneSession();
    assertThat(b.transport.statistics().framesRefused()).isZero();
  }

  @Test
  void aReplayedOrForgedMoveTakesNoLane(@TempDir Path directory) {
    sendUntil("the move", () -> move.get() != null);
    assertOneSession();
    // Alone in its datagram, so that the proxy sees its sequence.
    a.send(b, StreamKind.DATA, ByteBuffer.allocate(4).putInt(sent++).array());
    receiveOne();
    byte[] forged = move.get().clone();
    try (Attacker attacker = new Attacker(directory)) {
      ExclusivePublication data = attacker.to(b.transport.address(), StreamKind.DATA.lane);
      Attacker.send(data, move.get());
      Station.await("the replay's refusal", () -> b.transport.statistics().framesRefused() == 1);
      ByteBuffer.wrap(forged).putLong(32, Long.reverseBytes(lastSequence.get() + 1));
      Attacker.send(data, forged);
      Station.await("the forgery's refusal", () -> b.transport.statistics().framesRefused() == 2);
      assertOneSession();
    }
  }

  @Test
  @Tag("full")
  void aLaneThatHasBecomeIdleGivesItsMemoryBack() throws Exception {
    // Two more nodes stay idle, for comparison.
    try (Station c = station(3);
        Station d = station(4)) {
      Station.connect(c, d);
      long grown = 3L * (BUSY_BYTES - IDLE_BYTES);
      sendUntil("the larger buffer alone", () -> memory(a) == memory(c) + grown);

      Station.await("the idle size", () -> memory(a) == memory(c) && memory(b) == memory(c));
    }

    assertOneSession();
  }
}
