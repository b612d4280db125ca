package io.floe.storage;

import io.floe.storage.io.FileSystemKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells the operator about data on a file system whose syncs are not known to be safe.
public final class FileSystemWarnings {
  /// A warning about one volume.
  ///
  /// @param what names a directory and its file system
  /// @param advice gives the risk and the remedy
  public record Warning(String what, String advice) {}

  private static final Logger LOG = LoggerFactory.getLogger(FileSystemWarnings.class);

  private FileSystemWarnings() {}

  /// Logs one warning for each such volume, with the first of its directories. May block.
  public static List<Warning> log(List<Path> directories) {
    return log(directories, FileSystemKind::of);
  }

  static List<Warning> log(List<Path> directories, Function<Path, FileSystemKind> kinds) {
    Set<Object> volumes = new HashSet<>();
    List<Warning> warnings = new ArrayList<>();
    for (Path directory : directories) {
      if (volumes.add(volume(directory))) {
        FileSystemKind kind = kinds.apply(directory);
        kind.objection()
            .map(
                objection ->
                    new Warning(
                        directory + " is on " + kind.name(),
                        objection + ". In production, use " + FileSystemKind.SUPPORTED))
            .ifPresent(warnings::add);
      }
    }
    warnings.forEach(warning -> LOG.warn("{}: {}", warning.what(), warning.advice()));
    return warnings;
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
