package io.floe.api.spi;

import com.typesafe.config.Config;
import io.floe.actors.log.LogService;
import io.floe.api.table.Tables;
import java.nio.file.Path;
import java.util.List;

/// Runs a node's tables. The server finds it through a `ServiceLoader`, so that an embedded node
/// needs neither Iceberg nor Parquet.
public interface TableProvider {
  /// The mistakes in `floe.tables`, one message for each.
  List<String> check(Config config);

  /// Starts the service, which ends with the node's jobs.
  ///
  /// Errors: `IllegalArgumentException` for invalid settings.
  ///
  /// @param node the node's own handle, which checks no rights
  Tables start(LogService node, Config config, Path dataDir);
}
