package io.floe.api.spi;

import com.typesafe.config.Config;
import io.floe.actors.log.LogService;
import io.floe.api.mirror.Mirrors;
import java.util.List;

/// Runs a node's mirrors. The server finds it through a `ServiceLoader`, so that an embedded node
/// needs none of Kafka's libraries.
public interface MirrorProvider {
  /// The mistakes in `floe.mirror`, one message for each.
  List<String> check(Config config);

  /// Errors: `IllegalArgumentException` for invalid settings.
  ///
  /// @param node the node's own handle, which checks no rights
  Running start(LogService node, Config config);

  /// The mirror service of one node.
  interface Running extends AutoCloseable {
    Mirrors mirrors();

    @Override
    void close();
  }
}
