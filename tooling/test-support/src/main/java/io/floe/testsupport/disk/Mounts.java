package io.floe.testsupport.disk;

import io.floe.storage.io.StorageIo;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/// The directories of this process on which a test has mounted a [SimulatedDisk].
///
/// Thread-safety: any thread.
final class Mounts {
  private static final Map<Path, UnaryOperator<StorageIo>> MOUNTED = new ConcurrentHashMap<>();

  private Mounts() {}

  /// Returns the I/O for files in `directory`: `real` itself, unless a disk is mounted at or above
  /// that directory.
  static StorageIo around(Path directory, StorageIo real) {
    for (Path path = absolute(directory); path != null; path = path.getParent()) {
      UnaryOperator<StorageIo> disk = MOUNTED.get(path);
      if (disk != null) {
        return disk.apply(real);
      }
    }
    return real;
  }

  static void add(Path root, UnaryOperator<StorageIo> disk) {
    if (MOUNTED.putIfAbsent(absolute(root), disk) != null) {
      throw new IllegalStateException("a disk is already mounted on " + root);
    }
  }

  static void remove(Path root) {
    MOUNTED.remove(absolute(root));
  }

  private static Path absolute(Path path) {
    return path.toAbsolutePath().normalize();
  }
}
