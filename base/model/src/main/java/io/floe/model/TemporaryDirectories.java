package io.floe.model;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Where temporary files can go when `java.io.tmpdir` is missing, read-only or mounted `noexec`.
///
/// Thread-safety: stateless.
public final class TemporaryDirectories {
  private TemporaryDirectories() {}

  /// The directory that `java.io.tmpdir` names.
  public static Path standard() {
    return Path.of(System.getProperty("java.io.tmpdir"));
  }

  /// Other places, best first. They need not exist.
  public static List<Path> alternatives() {
    List<Path> places = new ArrayList<>();
    add(places, System.getenv("TMPDIR"));
    add(places, "/var/tmp");
    add(places, System.getProperty("user.home"));
    add(places, System.getenv("XDG_RUNTIME_DIR"));
    add(places, "/dev/shm");
    add(places, System.getProperty("user.dir"));
    return places;
  }

  private static void add(List<Path> places, @Nullable String name) {
    try {
      if (name != null && !name.isEmpty()) {
        places.add(Path.of(name));
      }
    } catch (InvalidPathException e) {
      // The locale cannot encode this name; the other places remain.
    }
  }

  /// Creates a directory for this user alone, in the first place that is writable.
  ///
  /// @throws IOException that names `java.io.tmpdir` when there is none
  public static Path create(String prefix) throws IOException {
    try {
      return Files.createTempDirectory(standard(), prefix);
    } catch (IOException e) {
      IOException failure =
          new IOException(
              "no temporary directory can be created: set java.io.tmpdir, now "
                  + standard()
                  + ", to a writable directory",
              e);
      for (Path place : alternatives()) {
        try {
          return Files.createTempDirectory(place, prefix);
        } catch (IOException next) {
          failure.addSuppressed(next);
        }
      }
      throw failure;
    }
  }
}
