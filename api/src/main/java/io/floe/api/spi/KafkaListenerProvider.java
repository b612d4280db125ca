package io.floe.api.spi;

import com.typesafe.config.Config;
import io.floe.actors.log.LogService;
import io.floe.actors.node.HostPort;
import java.io.IOException;
import java.util.ServiceLoader;

/// Gives a node inside of another program its Kafka listener. A [ServiceLoader] finds it, as it
/// does the [io.floe.api.spi.GroupsProvider].
@FunctionalInterface
public interface KafkaListenerProvider {
  /// Takes the port before the node starts, which registers the address that clients are told.
  ///
  /// Errors: `IllegalArgumentException` with all mistakes in the settings.
  ///
  /// @param address port 0: any free one
  /// @param config resolved, with the section `floe`
  Listener bind(HostPort address, Config config) throws IOException;

  /// A listener that has its port.
  interface Listener extends AutoCloseable {
    /// Where it listens.
    HostPort address();

    /// What clients are told to connect to.
    HostPort advertised();

    /// Begins to serve a node, and gives it its groups.
    void serve(LogService log) throws IOException;

    /// To be called before the node stops.
    @Override
    void close();
  }

  /// Binds with what is on the class path.
  ///
  /// Errors: `IllegalArgumentException` when nothing is.
  static Listener bindAny(HostPort address, Config config) throws IOException {
    return ServiceLoader.load(KafkaListenerProvider.class)
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "floe-gateway is not on the class path: a node that takes Kafka clients needs"
                        + " it, and every node of a larger cluster does"))
        .bind(address, config);
  }
}
