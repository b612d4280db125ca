package io.floe.actors.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.testsupport.Waits;
import io.floe.transport.DataAddress;
import io.floe.transport.TransportException;
import io.floe.transport.TransportSettings;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which ends of a session make a peer silent.
final class DataPlaneSilenceTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId OTHER = new NodeId(2);
  private static final Duration PATIENT = Duration.ofMinutes(1);

  @TempDir Path dir;

  /// Each begin and end of a session, with whether the peer was silent then.
  private final List<String> events = new CopyOnWriteArrayList<>();

  private volatile boolean isCut;

  private DataPlane plane(NodeId node, Duration timeout) throws TransportException {
    return DataPlane.start(
        TransportSettings.builder(
                node, "c", new ProcessIncarnation(1), new DataAddress("127.0.0.1", 0))
            .directory(dir)
            .peerTimeout(timeout)
            .build(),
        _ -> {});
  }

  private void connect(DataPlane tested, DataPlane peer) {
    tested.owner(
        (DataPlane.Owner)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {DataPlane.Owner.class},
                (_, method, _) -> {
                  events.add(method.getName() + " " + tested.isSilent(OTHER));
                  return null;
                }));
    tested.peer(OTHER, peer.address());
    peer.peer(SELF, tested.address());
  }

  private void awaitEvents(int count) {
    Waits.await().until(() -> events.size() >= count);
  }

  /// Passes datagrams to a target, and its replies back, unless the network is cut.
  private final class Relay implements AutoCloseable {
    private final DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());

    Relay(DataAddress target) throws IOException {
      var to = new InetSocketAddress(target.host(), target.port());
      Thread.ofPlatform().daemon().start(() -> pass(to));
    }

    DataAddress address() {
      return new DataAddress("127.0.0.1", socket.getLocalPort());
    }

    private void pass(InetSocketAddress target) {
      // Each publication may send from another port, and ignores the replies to the others.
      Set<SocketAddress> senders = new HashSet<>();
      byte[] bytes = new byte[65_536];
      try {
        while (true) {
          DatagramPacket packet = new DatagramPacket(bytes, bytes.length);
          socket.receive(packet);
          boolean isReply = packet.getSocketAddress().equals(target);
          if (!isReply) {
            senders.add(packet.getSocketAddress());
          }
          for (SocketAddress to : isReply ? senders : Set.<SocketAddress>of(target)) {
            if (!isCut) {
              socket.send(new DatagramPacket(bytes, packet.getLength(), to));
            }
          }
        }
      } catch (IOException e) {
        // The relay was closed.
      }
    }

    @Override
    public void close() {
      socket.close();
    }
  }

  @Test
  void aCutNetworkDoesUntilTheNextSession() throws Exception {
    Duration timeout = Duration.ofSeconds(2);
    try (DataPlane tested = plane(SELF, timeout);
        DataPlane peer = plane(OTHER, timeout);
        Relay toPeer = new Relay(peer.address());
        Relay toTested = new Relay(tested.address())) {
      tested.peer(OTHER, toPeer.address());
      peer.peer(SELF, toTested.address());
      Waits.await().until(() -> tested.isConnected(OTHER));
      isCut = true;
      Waits.await().until(() -> !tested.heard().contains(OTHER));
      assertThat(tested.isSilent(OTHER)).as("before the session ends").isTrue();
      Waits.await().until(() -> !tested.isConnected(OTHER));
      assertThat(tested.isSilent(OTHER)).isTrue();
      isCut = false;
      Waits.await().until(() -> !tested.isSilent(OTHER));
    }
  }

  @Test
  void aCrashSignalAndAnOrderlyStopDoNot() throws Exception {
    try (DataPlane tested = plane(SELF, PATIENT)) {
      try (DataPlane peer = plane(OTHER, PATIENT)) {
        connect(tested, peer);
        awaitEvents(1);
        tested.drop(OTHER, "crash signal", () -> {});
        awaitEvents(3);
        Waits.await().until(() -> peer.isConnected(SELF));
      }
      awaitEvents(4);
      assertThat(events).allMatch(event -> event.endsWith("false"));
    }
  }
}
