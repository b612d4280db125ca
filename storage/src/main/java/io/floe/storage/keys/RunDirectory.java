package io.floe.storage.keys;

import io.floe.storage.format.StoreLayout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The files of one partition's key index. There is no manifest: their names and trailers say
/// everything.
public final class RunDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(RunDirectory.class);

  private RunDirectory() {}

  /// Opens the valid runs that cover the log from its start without a hole, and deletes the other
  /// runs and temporary files.
  static List<RunFile> open(Path directory, IndexScope scope, long logStart) throws IOException {
    List<RunFile> found = new ArrayList<>();
    try {
      for (Path path : list(directory)) {
        RunFile run = openOrDelete(path);
        if (run != null) {
          found.add(run);
        }
      }
      found.sort(
          Comparator.<RunFile>comparingLong(run -> run.from).thenComparingLong(run -> -run.to));
      List<RunFile> chain = new ArrayList<>();
      for (RunFile run : found) {
        boolean isNext =
            chain.isEmpty()
                ? run.from <= logStart && logStart < run.to
                : run.from == chain.getLast().to;
        if (isNext && run.range.fingerprint() == scope.fingerprint(run.from, run.to)) {
          chain.add(run);
        } else {
          run.delete();
        }
      }
      return chain;
    } catch (IOException e) {
      for (RunFile run : found) {
        run.close();
      }
      throw e;
    }
  }

  private static @Nullable RunFile openOrDelete(Path path) throws IOException {
    try {
      if (path.toString().endsWith(StoreLayout.TEMPORARY)) {
        Files.deleteIfExists(path);
      }
      return RunFile.open(path);
    } catch (RunFile.Newer e) {
      LOG.atWarn()
          .addKeyValue("cause", e.getMessage())
          .log("keeping a key index file that cannot be used");
    } catch (RunFile.Damaged e) {
      logDamage(e);
      Files.deleteIfExists(path);
    } catch (NoSuchFileException _) {
      // A missing run is a hole, which is indexed again.
    }
    return null;
  }

  static void logDamage(RunFile.Damaged damage) {
    LOG.atWarn()
        .addKeyValue("cause", damage.getMessage())
        .log("a key index file is damaged; rebuilding its part of the index");
  }

  /// The entries of a directory; none if it does not exist.
  public static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList();
    } catch (NoSuchFileException _) {
      return List.of();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /// Deletes a partition's index, and its topic's directory if that is empty then.
  public static void delete(Path directory) throws IOException {
    for (Path file : list(directory)) {
      Files.deleteIfExists(file);
    }
    Files.deleteIfExists(directory);
    try {
      Files.deleteIfExists(Objects.requireNonNull(directory.getParent()));
    } catch (DirectoryNotEmptyException _) {
      // The topic has other partitions here.
    }
  }
}
