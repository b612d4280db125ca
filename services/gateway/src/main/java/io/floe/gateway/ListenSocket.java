package io.floe.gateway;

import io.floe.actors.node.HostPort;
import io.floe.gateway.settings.GatewaySettings;
import io.floe.gateway.settings.ListenerSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.ServerSocketChannel;

/// A bound Kafka listener that is not served yet: clients can connect and wait. Exists so that a
/// node knows its port, which may be any free one, before it registers itself.
///
/// Ownership: whoever binds it closes it, or gives it to a [KafkaGateway].
public final class ListenSocket implements AutoCloseable {
  /// Connections that wait to be accepted; the system caps it by its own limit.
  private static final int BACKLOG = 1_024;

  private final ServerSocketChannel channel;
  private final ListenerSettings listener;
  private final InetSocketAddress address;
  private final HostPort advertised;

  private ListenSocket(ServerSocketChannel channel, ListenerSettings listener, String nodeHost)
      throws IOException {
    this.channel = channel;
    this.listener = listener;
    this.address = (InetSocketAddress) channel.getLocalAddress();
    this.advertised = listener.advertised().of(listener.bind().host(), address, nodeHost);
  }

  /// Binds the default listener.
  public static ListenSocket bind(GatewaySettings settings) throws IOException {
    return bind(settings, settings.listeners().getFirst());
  }

  /// Errors: `IOException` that names the address when it cannot be bound.
  public static ListenSocket bind(GatewaySettings settings, ListenerSettings listener)
      throws IOException {
    HostPort bind = listener.bind();
    InetSocketAddress wanted = new InetSocketAddress(bind.host(), bind.port());
    if (wanted.isUnresolved()) {
      throw new UnknownHostException(listener.section() + ".listen-host: " + bind.host());
    }
    ServerSocketChannel channel = ServerSocketChannel.open();
    try {
      int receiveBuffer = settings.network().receiveBufferBytes();
      if (receiveBuffer > 0) {
        // Must be set before the bind to reach accepted sockets.
        channel.socket().setReceiveBufferSize(receiveBuffer);
      }
      channel.bind(wanted, BACKLOG);
      return new ListenSocket(channel, listener, settings.nodeHost());
    } catch (IOException e) {
      channel.close();
      throw new IOException(
          "cannot listen for Kafka clients on " + bind + ": " + e.getMessage(), e);
    }
  }

  public ListenerSettings listener() {
    return listener;
  }

  /// Where it listens, with the real port.
  public InetSocketAddress address() {
    return address;
  }

  /// What clients should be told to connect to.
  public String advertisedHost() {
    return advertised.host();
  }

  public int advertisedPort() {
    return advertised.port();
  }

  ServerSocketChannel channel() {
    return channel;
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
