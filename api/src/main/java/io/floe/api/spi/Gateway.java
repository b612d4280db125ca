package io.floe.api.spi;

import io.floe.actors.log.LogService;
import io.floe.actors.node.HostPort;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The group coordinator and the Kafka and Walrus listeners of a node.
///
/// The listeners are bound before the node starts, because the node registers their real ports.
/// Clients that connect before [#serve] wait. An address is null if that listener is off.
public interface Gateway extends AutoCloseable {
  @Nullable HostPort kafka();

  /// The address that Kafka clients are told to connect to.
  @Nullable HostPort advertisedKafka();

  @Nullable HostPort walrus();

  /// Starts the group coordinator and the listeners.
  void serve(LogService node) throws IOException;

  /// Answers the requests in flight and releases the ports, whether or not [#serve] was called.
  @Override
  void close();
}
