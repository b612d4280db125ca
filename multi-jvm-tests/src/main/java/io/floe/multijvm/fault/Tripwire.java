package io.floe.multijvm.fault;

import io.floe.multijvm.cluster.Endpoint;
import io.floe.multijvm.cluster.TestCluster;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import org.jspecify.annotations.Nullable;

/// An idle connection to a node, which breaks when its process dies.
final class Tripwire implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 5_000;

  private static final long RETRY_MILLIS = 100;

  private final Socket socket;

  /// Waits for a node that starts over in its process, as after a long pause: it does not listen
  /// meanwhile.
  Tripwire(Endpoint node) throws IOException, InterruptedException {
    long end = System.nanoTime() + TestCluster.READY_LIMIT.toNanos();
    Socket open = connect(node);
    while (open == null) {
      if (System.nanoTime() > end) {
        throw new ConnectException("nobody listens on " + node.addresses());
      }
      Thread.sleep(RETRY_MILLIS);
      open = connect(node);
    }
    socket = open;
  }

  private static @Nullable Socket connect(Endpoint node) throws IOException {
    String address = node.addresses();
    int colon = address.lastIndexOf(':');
    Socket socket = new Socket();
    try {
      socket.connect(
          new InetSocketAddress(
              address.substring(0, colon), Integer.parseInt(address.substring(colon + 1))),
          TIMEOUT_MILLIS);
      // A secured node would close a connection that has not logged in.
      socket.setSoTimeout(TIMEOUT_MILLIS);
      return node.logIn(socket);
    } catch (IOException e) {
      boolean isStarting = e instanceof ConnectException || socket.isConnected();
      socket.close();
      if (isStarting) {
        return null;
      }
      throw e;
    }
  }

  /// Waits a little, if need be.
  Proof isBroken() {
    try {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      return socket.getInputStream().read() < 0
          ? new Proof(true, "its connection was closed")
          : new Proof(false, "it sent bytes over an idle connection");
    } catch (SocketTimeoutException e) {
      return new Proof(false, "its connection is still there");
    } catch (IOException e) {
      return new Proof(true, "its connection broke (" + e.getMessage() + ")");
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
