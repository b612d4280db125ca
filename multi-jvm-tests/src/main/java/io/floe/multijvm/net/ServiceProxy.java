package io.floe.multijvm.net;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Stands in for a Kubernetes Service: one address on loopback that passes each new connection to
/// the next of its endpoints. As in Kubernetes, the connections to a removed endpoint stay open.
///
/// Thread-safety: any thread.
public final class ServiceProxy implements AutoCloseable {
  private final ServerSocket listening = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final List<String> endpoints = new ArrayList<>();
  private int next;

  public ServiceProxy() throws IOException {
    Thread.ofVirtual().start(this::accept);
  }

  /// Its `host:port`.
  public String address() {
    return listening.getInetAddress().getHostAddress() + ":" + listening.getLocalPort();
  }

  /// Adds a `host:port`.
  public synchronized void add(String endpoint) {
    endpoints.add(endpoint);
  }

  public synchronized void remove(String endpoint) {
    endpoints.remove(endpoint);
  }

  /// How many connections pass through it now.
  public int connections() {
    return sockets.size() / 2;
  }

  private synchronized @Nullable String choose() {
    return endpoints.isEmpty() ? null : endpoints.get(next++ % endpoints.size());
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listening.accept();
        String endpoint = choose();
        if (endpoint == null) {
          client.close();
        } else {
          Thread.ofVirtual().start(() -> serve(client, endpoint));
        }
      }
    } catch (IOException e) {
      // The proxy was closed.
    }
  }

  private void serve(Socket client, String endpoint) {
    Socket server = new Socket();
    sockets.addAll(List.of(client, server));
    int colon = endpoint.lastIndexOf(':');
    try (client;
        server) {
      client.setTcpNoDelay(true);
      server.setTcpNoDelay(true);
      server.connect(
          new InetSocketAddress(
              endpoint.substring(0, colon), Integer.parseInt(endpoint.substring(colon + 1))));
      Thread.ofVirtual().start(() -> copy(server, client));
      copy(client, server);
    } catch (IOException e) {
      // The client sees its connection closed.
    } finally {
      sockets.remove(client);
      sockets.remove(server);
    }
  }

  private static void copy(Socket from, Socket to) {
    try (from;
        to) {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException e) {
      // The other direction has closed the sockets.
    }
  }

  @Override
  public void close() throws IOException {
    listening.close();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
