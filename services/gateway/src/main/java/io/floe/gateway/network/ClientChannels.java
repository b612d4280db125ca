package io.floe.gateway.network;

import io.floe.security.tls.ReloadingTls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.ChannelMetadataRegistry;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.PlaintextTransportLayer;
import org.apache.kafka.common.network.SslTransportLayer;
import org.jspecify.annotations.Nullable;

/// Builds each channel of a selector for the listener that accepted its connection.
///
/// Thread-safety: confined to the selector's thread.
final class ClientChannels implements ChannelBuilder {
  private final Function<String, @Nullable Connection> connections;

  /// Allocated for the first connection with TLS.
  private @Nullable ByteBuffer scratch;

  /// @param connections by their ids
  ClientChannels(Function<String, @Nullable Connection> connections) {
    this.connections = connections;
  }

  @Override
  public KafkaChannel buildChannel(
      String id,
      SelectionKey key,
      int maxReceiveSize,
      MemoryPool memoryPool,
      ChannelMetadataRegistry registry) {
    Connection connection = Objects.requireNonNull(connections.apply(id));
    Listener listener = connection.session().listener();
    ReloadingTls tls = listener.tls();
    if (tls == null) {
      return new ClientChannel(connection, new PlaintextTransportLayer(key), registry);
    }
    SocketChannel socket = (SocketChannel) key.channel();
    SSLEngine engine =
        tls.serverEngine(
            connection.clientAddress().getHostAddress(),
            socket.socket().getPort(),
            listener.settings().authentication());
    if (scratch == null) {
      scratch = ByteBuffer.allocate(TlsWriter.SCRATCH_BYTES);
    }
    connection.writeThrough(new TlsWriter(engine, socket, scratch));
    try {
      return new ClientChannel(
          connection, SslTransportLayer.create(id, key, engine, registry), registry);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void configure(Map<String, ?> configs) {}

  @Override
  public void close() {}
}
