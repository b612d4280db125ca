package io.floe.api.spi;

import io.floe.actors.log.LogService;
import io.floe.actors.node.HostPort;
import io.floe.model.metadata.KafkaEndpoint;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The group coordinator and the Kafka and Walrus listeners of a node.
///
/// The listeners are bound before the node starts, because the node registers their real ports.
/// Clients that connect before [#serve] wait. An address is null if that listener is off.
public interface Gateway extends AutoCloseable {
  /// A Kafka listener that is bound.
  ///
  /// @param section the path of its keys in the configuration
  /// @param bound the configured host, and the real port
  /// @param advertised its name, and the address that its clients are told to connect to
  record KafkaListener(String section, HostPort bound, KafkaEndpoint advertised) {}

  /// The default listener and then the named ones; empty if the node serves no Kafka clients.
  List<KafkaListener> kafka();

  @Nullable HostPort walrus();

  /// Starts the group coordinator and the listeners.
  void serve(LogService node) throws IOException;

  /// Answers the requests in flight and releases the ports, whether or not [#serve] was called.
  @Override
  void close();
}
