package io.floe.tables.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.floe.model.InvalidSettingsException;
import io.floe.storage.objects.StoreSettings;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The settings in `floe.tables`, which `reference.conf` explains.
///
/// @param store null without a URL
record TableSettings(@Nullable StoreSettings store, @Nullable Path profiles, int threads) {
  private static final String PATH = "floe.tables";
  private static final int THREADS_MAX = 64;

  /// Errors: [InvalidSettingsException] with all mistakes together.
  static TableSettings of(Config whole) {
    List<String> mistakes = new ArrayList<>();
    try {
      StoreSettings store = store(whole, PATH, mistakes);
      StoreSettings tiering = store(whole, "floe.tiering", new ArrayList<>());
      if (store != null && tiering != null && store.overlaps(tiering)) {
        mistakes.add("url overlaps floe.tiering.url; give each its own directory or prefix");
      }
      if (store != null && store.root().matches("(?s).*[#?;%\\p{Cntrl}].*")) {
        mistakes.add(
            "url names a directory with one of # ? ; %, which readers of tables take for a part of a URL");
      }
      int threads = whole.getInt(PATH + ".threads");
      if (threads < 1 || threads > THREADS_MAX) {
        mistakes.add("threads is " + threads + ", must be from 1 to " + THREADS_MAX);
      }
      String profiles = whole.getString(PATH + ".profiles-dir");
      if (!profiles.isEmpty() && !Files.isDirectory(Path.of(profiles))) {
        mistakes.add("profiles-dir is " + profiles + ", which is no directory");
      }
      if (mistakes.isEmpty()) {
        return new TableSettings(store, profiles.isEmpty() ? null : Path.of(profiles), threads);
      }
    } catch (ConfigException | InvalidPathException e) {
      mistakes.add(String.valueOf(e.getMessage()));
    }
    throw new InvalidSettingsException(PATH, mistakes);
  }

  private static @Nullable StoreSettings store(Config whole, String path, List<String> mistakes) {
    try {
      Config section = whole.getConfig(path);
      return StoreSettings.of(path, section::getString, section.getBoolean("s3.path-style"));
    } catch (IllegalArgumentException | ConfigException e) {
      String message = String.valueOf(e.getMessage());
      mistakes.add(
          message.startsWith(path + ".")
              ? message.substring(path.length() + 1)
              : "url: " + message);
      return null;
    }
  }
}
