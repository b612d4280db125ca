package io.floe.api.spi;

import com.typesafe.config.Config;

/// Creates the [Gateway] of a node. The server finds it through a `ServiceLoader`, so that an
/// application without Kafka clients or consumer groups needs none of Kafka's libraries.
public interface GatewayProvider {
  /// Binds the listeners. The Walrus listener is bound if `floe.walrus.listen` is set.
  ///
  /// Errors: `IllegalArgumentException` for invalid settings.
  ///
  /// @param config resolved, with the section `floe`
  Gateway bind(Config config, boolean hasKafkaListener) throws ListenException;
}
