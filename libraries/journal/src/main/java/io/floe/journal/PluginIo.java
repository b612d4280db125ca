package io.floe.journal;

import com.typesafe.config.Config;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.engine.StorageIos;
import io.floe.storage.io.StorageIo;
import java.nio.file.Path;

/// Opens the [StorageIo] that the key `io` of a plugin asks for.
final class PluginIo {
  /// The plugins do one transfer at a time.
  private static final int DEPTH = 8;

  private PluginIo() {}

  static StorageIo open(Config config, Path directory) throws StoreException {
    StoreSettings.Io choice = StoreSettings.Io.of("io", config.getString("io"));
    return StorageIos.openFor(directory, choice, DEPTH);
  }
}
