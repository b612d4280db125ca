package io.floe.server.listener;

import io.floe.actors.node.HostPort;
import io.floe.api.spi.AdvertisedAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.ServerSocketChannel;

/// A bound native listener that is not served yet: clients can connect and wait. Exists so that a
/// node knows its port, which may be any free one, before it tells others.
///
/// Ownership: whoever binds it closes it, or gives it to a [NativeServer].
public final class NativeListener implements AutoCloseable {
  /// Connections that wait to be accepted; the system caps it by its own limit.
  private static final int BACKLOG = 512;

  private final ServerSocketChannel channel;
  private final HostPort wanted;
  private final InetSocketAddress address;

  private NativeListener(ServerSocketChannel channel, HostPort wanted) throws IOException {
    this.channel = channel;
    this.wanted = wanted;
    this.address = (InetSocketAddress) channel.getLocalAddress();
  }

  /// Errors: `IOException` that names the address when it cannot be bound.
  public static NativeListener bind(HostPort wanted) throws IOException {
    InetSocketAddress resolved = new InetSocketAddress(wanted.host(), wanted.port());
    if (resolved.isUnresolved()) {
      throw new UnknownHostException(
          "cannot listen for native clients on " + wanted + ": the host is unknown");
    }
    ServerSocketChannel channel = ServerSocketChannel.open();
    try {
      channel.bind(resolved, BACKLOG);
      return new NativeListener(channel, wanted);
    } catch (IOException e) {
      channel.close();
      throw new IOException(
          "cannot listen for native clients on " + wanted + ": " + e.getMessage(), e);
    }
  }

  /// Where it listens, with the real port.
  public HostPort address() {
    return new HostPort(wanted.host(), address.getPort());
  }

  /// What clients should be told to connect to.
  ///
  /// @param nodeHost replaces a wildcard; if it is empty, the machine's name does
  public HostPort advertised(AdvertisedAddress configured, String nodeHost) {
    return configured.of(wanted.host(), address, nodeHost);
  }

  InetSocketAddress bound() {
    return address;
  }

  ServerSocketChannel channel() {
    return channel;
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
