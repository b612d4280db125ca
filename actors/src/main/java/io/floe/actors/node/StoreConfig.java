package io.floe.actors.node;

import com.typesafe.config.Config;
import io.floe.storage.StoreDirectories;
import io.floe.storage.StoreSettings;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The settings of a node's store, read from the section `floe`.
///
/// Errors: `IllegalArgumentException` that names the setting.
final class StoreConfig {
  private static final String DIRS = "floe.store.dirs";
  private static final String JOURNAL_DIR = "floe.store.journal-dir";

  /// Each directory has three threads, and a share of the store's memory.
  private static final int DIRECTORIES_MAX = 64;

  private StoreConfig() {}

  /// Where the segments lie in the data directory, or in one of `floe.store.dirs`.
  static Path storeIn(Path directory) {
    return directory.resolve("store");
  }

  static StoreSettings settings(Path dataDir, Config floe) {
    Config store = floe.getConfig("store");
    return new StoreSettings(
        storeIn(dataDir),
        StoreSettings.Io.of("floe.store.io", store.getString("io")),
        store.getBytes("inflight-bytes-max"),
        store.getBytes("tail-cache-bytes"),
        store.getBytes("write-back-bytes"),
        store.getInt("open-files-max"),
        Math.toIntExact(store.getBytes("index-interval-bytes")),
        store.getBytes("hot-file-bytes"),
        store.getInt("pool-files-max"));
  }

  static StoreDirectories directories(Path dataDir, Config floe) {
    List<String> names = floe.getStringList("store.dirs");
    if (names.size() > DIRECTORIES_MAX) {
      throw new IllegalArgumentException(
          DIRS + " has " + names.size() + " directories, must have at most " + DIRECTORIES_MAX);
    }
    Path first = storeIn(dataDir.toAbsolutePath().normalize());
    List<Path> stores = new ArrayList<>();
    for (String name : names) {
      Path store = storeIn(path(DIRS, name));
      if (stores.contains(store)) {
        throw new IllegalArgumentException(DIRS + " has " + name + " twice");
      }
      requireApart(store, first);
      stores.forEach(other -> requireApart(store, other));
      stores.add(store);
    }
    Path journals = journals(floe.getString("store.journal-dir"), dataDir, stores);
    return new StoreDirectories(stores, floe.getBytes("replication.repair-rate"), journals);
  }

  private static @Nullable Path journals(String name, Path dataDir, List<Path> stores) {
    if (name.isEmpty()) {
      return null;
    }
    Path journals = path(JOURNAL_DIR, name);
    Path absolute = dataDir.toAbsolutePath().normalize();
    List<Path> taken = new ArrayList<>(stores);
    taken.add(storeIn(absolute));
    MetadataDirectories.ALL.forEach(directory -> taken.add(absolute.resolve(directory)));
    for (Path other : taken) {
      if (journals.startsWith(other)) {
        throw new IllegalArgumentException(
            "%s is %s, and must be outside %s, whose files the node manages"
                .formatted(JOURNAL_DIR, name, other));
      }
    }
    return journals;
  }

  private static Path path(String setting, String name) {
    if (name.isBlank()) {
      throw new IllegalArgumentException(setting + " has an empty entry");
    }
    try {
      return Path.of(name).toAbsolutePath().normalize();
    } catch (InvalidPathException e) {
      throw new IllegalArgumentException(setting + ": " + e.getMessage(), e);
    }
  }

  private static void requireApart(Path one, Path other) {
    if (!one.equals(other) && (one.startsWith(other) || other.startsWith(one))) {
      throw new IllegalArgumentException(
          DIRS
              + " would put the segment directories "
              + one
              + " and "
              + other
              + " into each other");
    }
  }
}
