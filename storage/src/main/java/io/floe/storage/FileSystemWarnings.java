package io.floe.storage;

import io.floe.storage.io.FileSystemKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells the operator about data on a file system whose syncs are not known to be safe.
public final class FileSystemWarnings {
  private static final Logger LOG = LoggerFactory.getLogger(FileSystemWarnings.class);

  private FileSystemWarnings() {}

  /// Logs one warning for each such volume, with the first of its directories. May block.
  public static void log(List<Path> directories) {
    log(directories, FileSystemKind::of);
  }

  static void log(List<Path> directories, Function<Path, FileSystemKind> kinds) {
    Set<Object> volumes = new HashSet<>();
    for (Path directory : directories) {
      if (volumes.add(volume(directory))) {
        FileSystemKind kind = kinds.apply(directory);
        kind.objection()
            .ifPresent(
                objection ->
                    LOG.warn(
                        "{} is on {}: {}. In production, use {}",
                        directory,
                        kind.name(),
                        objection,
                        FileSystemKind.SUPPORTED));
      }
    }
  }

  /// A directory whose device cannot be read counts as a volume of its own.
  private static Object volume(Path directory) {
    try {
      return Files.getAttribute(directory, "unix:dev");
    } catch (IOException | UnsupportedOperationException e) {
      return directory;
    }
  }
}
