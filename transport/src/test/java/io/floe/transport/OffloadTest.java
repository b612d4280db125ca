package io.floe.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.ExclusivePublication;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import java.lang.foreign.Arena;
import java.lang.ref.Reference;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class OffloadTest {
  private static final int MTU = 1408;

  private static Station station(int node) throws TransportException {
    return Station.start(node, 1, settings -> settings.loopbackMtuBytes(MTU));
  }

  private static void transfer(Station from, Station to) {
    Random random = new Random(1);
    byte[][] sent = new byte[30][];
    for (int i = 0; i < sent.length; i++) {
      sent[i] = new byte[50_000 + random.nextInt(150_000)];
      random.nextBytes(sent[i]);
      from.send(to, StreamKind.DATA, sent[i]);
    }
    for (byte[] each : sent) {
      assertThat(to.awaitMessage().bytes()).isEqualTo(each);
    }
  }

  @Test
  void oneSystemCallSendsManyDatagrams() throws Exception {
    try (Station a = station(1);
        Station b = station(2)) {
      Station.connect(a, b);
      transfer(a, b);

      TransportStatistics.Network network = a.transport.statistics().network();
      assertThat(network.sendRefusal()).isNull();
      assertThat(network.receiveRefusal()).isNull();
      assertThat(network.datagramsSent()).isGreaterThan(2 * network.sendCalls());
    }
  }

  @Test
  void eachDatagramTakesASystemCallWhenOffloadIsSwitchedOff() throws Exception {
    try (Station a = Station.start(1, 1, s -> s.loopbackMtuBytes(MTU).usesOffload(false));
        Station b = station(2)) {
      Station.connect(a, b);
      transfer(a, b);
      transfer(b, a);

      TransportStatistics.Network network = a.transport.statistics().network();
      assertThat(network.sendRefusal()).contains("udp-offload is off");
      assertThat(network.receiveRefusal()).contains("udp-offload is off");
      // The two counters are not read at the same instant.
      assertThat(network.datagramsSent()).isLessThan(network.sendCalls() * 11 / 10);
    }
  }

  /// The proxy has no receive offload, like a node of release 0.2.0.
  @Test
  void eachDatagramFitsTheMtuAndHasWholeFragments() throws Exception {
    ConcurrentLinkedQueue<byte[]> tape = new ConcurrentLinkedQueue<>();
    try (Station a = station(1);
        Station b = station(2);
        UdpProxy toB = new UdpProxy(b.transport.address(), 1)) {
      toB.tape = tape;
      a.transport.peer(b.node, toB.address());
      b.knows(a);
      transfer(a, b);
    }
    assertThat(tape).anyMatch(datagram -> datagram.length == MTU);
    for (byte[] datagram : tape) {
      assertThat(datagram.length).isLessThanOrEqualTo(MTU);
      if (Datagrams.isBlock(new UnsafeBuffer(datagram))) {
        assertThat(Datagrams.next(new UnsafeBuffer(datagram), 0, MTU)).isEqualTo(datagram.length);
      }
    }
  }

  /// On loopback the datagrams of one call arrive joined.
  @Test
  void theDriverGetsEachOfSeveralJoinedPackets() throws Exception {
    ByteBuffer setups = ByteBuffer.allocateDirect(Lane.COUNT * SetupFlyweight.HEADER_LENGTH);
    for (int lane = 0; lane < Lane.COUNT; lane++) {
      new SetupFlyweight(
              setups.slice(lane * SetupFlyweight.HEADER_LENGTH, SetupFlyweight.HEADER_LENGTH))
          .streamId(Lane.streamId(lane))
          .termLength(64 << 10)
          .mtuLength(MTU)
          .headerType(HeaderFlyweight.HDR_TYPE_SETUP)
          .frameLength(SetupFlyweight.HEADER_LENGTH);
    }
    try (Station b = station(2);
        DatagramChannel peer = DatagramChannel.open()) {
      DataAddress address = b.transport.address();
      peer.connect(new InetSocketAddress(address.host(), address.port()));
      UdpSocket.of(peer)
          .sendSegments(
              BufferUtil.address(setups), setups.capacity(), SetupFlyweight.HEADER_LENGTH);

      Set<Integer> answered = new HashSet<>();
      for (int i = 0; i < 50 && answered.size() < Lane.COUNT; i++) {
        ByteBuffer status = ByteBuffer.allocate(MTU);
        peer.read(status);
        answered.add(Lane.of(new StatusMessageFlyweight(status).streamId()));
      }
      assertThat(answered).containsExactlyInAnyOrder(0, 1, 2, 3);
    } finally {
      Reference.reachabilityFence(setups);
    }
  }

  @Test
  void aHeartbeatOfTheTransportFollowsTheLastDatagram(@TempDir Path directory) throws Exception {
    ConcurrentLinkedQueue<byte[]> tape = new ConcurrentLinkedQueue<>();
    try (Station b = station(2);
        UdpProxy toB = new UdpProxy(b.transport.address(), 1);
        MediaPlane plane = MediaPlaneTest.launch(directory, () -> {})) {
      toB.tape = tape;
      ExclusivePublication data = MediaPlaneTest.connect(plane, toB.address(), 1);
      Station.await(
          "more heartbeats than Aeron has sent",
          () -> {
            data.offer(new UnsafeBuffer(new byte[3]));
            plane.awaitSent(data, System.nanoTime() + 1_000_000_000L);
            Station.await("a heartbeat at the end", () -> hasHeartbeatAt(tape, data.termOffset()));
            // Aeron counts a heartbeat after sending it, so its count may lag by one.
            return tape.stream().filter(OffloadTest::isHeartbeat).count()
                > plane.counter(SystemCounterDescriptor.HEARTBEATS_SENT) + 1;
          });
    }
  }

  private static boolean hasHeartbeatAt(ConcurrentLinkedQueue<byte[]> tape, int termOffset) {
    return tape.stream()
        .filter(OffloadTest::isHeartbeat)
        .anyMatch(
            each -> new DataHeaderFlyweight(ByteBuffer.wrap(each)).termOffset() == termOffset);
  }

  private static boolean isHeartbeat(byte[] datagram) {
    return DataHeaderFlyweight.isHeartbeat(new UnsafeBuffer(datagram), datagram.length);
  }

  @Test
  void aRetransmissionDoesNotMoveTheProbeBack() {
    TailProbe probe = new TailProbe(1);
    probe.onSent(new Fragments().data(3, 64).build(), 0);
    probe.onSent(new Fragments().data(1, 64).build(), TailProbe.DELAY_NANOS);

    assertThat(probe.isDue(TailProbe.DELAY_NANOS - 1)).isFalse();
    assertThat(probe.isDue(TailProbe.DELAY_NANOS)).isTrue();
    assertThat(new DataHeaderFlyweight(probe.take()).termOffset()).isEqualTo(192);
    assertThat(probe.isDue(Long.MAX_VALUE)).isFalse();
  }

  @Test
  void theSocketReportsTheRoutesMtuAndTheKernelsErrors() throws Exception {
    try (Arena arena = Arena.ofConfined();
        DatagramChannel receiver = DatagramChannel.open();
        DatagramChannel sender = DatagramChannel.open()) {
      receiver.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      UdpSocket socket = UdpSocket.of(sender.connect(receiver.getLocalAddress()));
      long address = arena.allocate(10_000).address();

      assertThat(socket.routeMtu(false)).isBetween(16_384, 65_536);
      assertThat(socket.sendSegments(address, 10_000, 1)).isEqualTo(-UdpSocket.EINVAL);
      assertThat(socket.sendSegments(address, 1_500, 1_000)).isEqualTo(1_500);
      for (int length : new int[] {1_000, 500}) {
        ByteBuffer datagram = ByteBuffer.allocate(10_000);
        receiver.receive(datagram);
        assertThat(datagram.position()).isEqualTo(length);
      }
    }
  }
}
