package io.floe.api.spi;

import com.typesafe.config.Config;
import java.util.List;
import java.util.function.UnaryOperator;

/// Creates the [Gateway] of a node. The server finds it through a `ServiceLoader`, so that an
/// application without Kafka clients or consumer groups needs none of Kafka's libraries.
public interface GatewayProvider {
  /// The mistakes in the gateway's settings, one message for each. Binds nothing.
  ///
  /// @param config resolved, with the section `floe`
  List<String> check(Config config);

  /// Maps the subjects of certificates to user names by Kafka's `ssl.principal.mapping.rules`.
  ///
  /// Errors: `IllegalArgumentException` for invalid rules, and from the result if none applies.
  UnaryOperator<String> principalMapping(String rules);

  /// Binds the listeners. The Walrus listener is bound if `floe.walrus.listen` is set.
  ///
  /// Errors: `IllegalArgumentException` for invalid settings.
  ///
  /// @param config resolved, with the section `floe`
  Gateway bind(Config config, boolean hasKafkaListener) throws ListenException;
}
