package io.floe.api.spi;

import com.typesafe.config.Config;
import io.floe.actors.log.LogService;
import java.util.ServiceLoader;

/// Gives a node its groups. A [ServiceLoader] finds it, since those who start nodes inside of other
/// programs do not depend on the module that has the coordinator.
@FunctionalInterface
public interface GroupsProvider {
  /// Starts a group coordinator and makes it the node's [LogService#groups()].
  ///
  /// Errors: `IllegalArgumentException` with all mistakes in the settings.
  ///
  /// @param config resolved, with the section `floe`
  /// @return stops it; to be called before the node stops
  Runnable start(LogService log, Config config);

  /// Starts what is on the class path, if anything is.
  ///
  /// @return as [#start]
  static Runnable startAny(LogService log, Config config) {
    return ServiceLoader.load(GroupsProvider.class)
        .findFirst()
        .map(provider -> provider.start(log, config))
        .orElse(() -> {});
  }
}
