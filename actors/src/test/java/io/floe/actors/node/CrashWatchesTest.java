package io.floe.actors.node;

import static io.floe.testsupport.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.jobs.Jobs;
import io.floe.model.NodeId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import jdk.net.ExtendedSocketOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CrashWatchesTest {
  private static final NodeId NODE = new NodeId(2);
  private static final NodeId OTHER = new NodeId(3);

  private final List<NodeId> signals = new CopyOnWriteArrayList<>();
  private final Jobs jobs = new Jobs(Thread.ofVirtual().factory());
  private final CrashWatches watches = new CrashWatches(jobs, signals::add);

  /// The cluster port of a watched process.
  private final class Listener implements AutoCloseable {
    final ServerSocket socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    final CrashWatches.Peer peer;
    Socket connection;

    Listener(NodeId node) throws IOException {
      socket.setSoTimeout(60_000);
      peer = new CrashWatches.Peer(node, new HostPort("127.0.0.1", socket.getLocalPort()), 1);
      watches.watch(peer);
      connection = socket.accept();
      await().until(() -> watches.isConnected(node));
    }

    void reset() throws IOException {
      connection.setSoLinger(true, 0);
      connection.close();
    }

    void crash() throws IOException {
      socket.close();
      connection.close();
    }

    @Override
    public void close() throws IOException {
      crash();
    }
  }

  @AfterEach
  void close() {
    watches.close();
    assertThat(jobs.close(Duration.ofMinutes(1))).isEmpty();
  }

  @Test
  void signalsWhenTheListenerClosesAfterItAcceptedAnotherAttempt() throws Exception {
    try (Listener listener = new Listener(NODE)) {
      listener.connection.close();
      listener.connection = listener.socket.accept();
      listener.crash();
      await().until(() -> signals.equals(List.of(NODE)));
    }
  }

  @Test
  void resetsAreNoSignal() throws Exception {
    try (Listener listener = new Listener(NODE)) {
      for (int i = 0; i < 3; i++) {
        listener.reset();
        listener.connection = listener.socket.accept();
      }
      assertThat(signals).isEmpty();
    }
  }

  @Test
  void theEndOfASecondProcessWithTheSameIdIsNoSignal() throws Exception {
    try (Listener node = new Listener(NODE);
        Listener duplicate = new Listener(NODE);
        Listener other = new Listener(OTHER)) {
      duplicate.crash();
      other.crash();
      await().until(() -> signals.contains(OTHER));
      assertThat(signals).containsExactly(OTHER);
      node.crash();
      await().until(() -> signals.contains(NODE));
    }
  }

  @Test
  void sendsNothingAndClosesTheConnectionOfAForgottenPeer() throws Exception {
    try (Listener listener = new Listener(NODE)) {
      watches.forget(listener.peer);
      listener.connection.setSoTimeout(60_000);
      assertThat(listener.connection.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void sendsEveryKeepaliveAfterThirtySeconds() throws Exception {
    try (Socket socket = new Socket()) {
      CrashWatch.keepAlive(socket);

      assertThat(socket.getKeepAlive()).isTrue();
      assertThat(socket.getOption(ExtendedSocketOptions.TCP_KEEPIDLE)).isEqualTo(30);
      assertThat(socket.getOption(ExtendedSocketOptions.TCP_KEEPINTERVAL)).isEqualTo(30);
    }
  }
}
