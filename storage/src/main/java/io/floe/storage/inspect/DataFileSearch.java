package io.floe.storage.inspect;

import io.floe.storage.format.StoreLayout;
import io.floe.storage.log.FramedLog;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// Finds the data files below a directory, also while a store is running in it.
final class DataFileSearch {
  private DataFileSearch() {}

  /// See [SegmentInspection#find].
  static List<Path> find(Path fileOrDirectory) throws IOException {
    if (!Files.exists(fileOrDirectory)) {
      throw new NoSuchFileException(fileOrDirectory.toString());
    }
    if (!Files.isDirectory(fileOrDirectory)) {
      return List.of(fileOrDirectory);
    }
    SortedSet<Path> found =
        new TreeSet<>(
            Comparator.comparing((Path path) -> String.valueOf(path.getParent()))
                .thenComparingInt(path -> name(path).length())
                .thenComparing(DataFileSearch::name));
    for (Path file : regularFiles(fileOrDirectory)) {
      if (!isOfJournal(file)) {
        note(file, found);
      }
    }
    return List.copyOf(found);
  }

  /// The metadata journal beside a store has files of the same name and another form.
  private static boolean isOfJournal(Path file) throws IOException {
    try {
      return name(file).endsWith(StoreLayout.LOG) && FramedLog.isLogFile(file);
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  /// Without those that a running store takes away meanwhile.
  private static List<Path> regularFiles(Path directory) throws IOException {
    List<Path> files = new ArrayList<>();
    Files.walkFileTree(
        directory,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (attributes.isRegularFile()) {
              files.add(file);
            }
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
            if (e instanceof NoSuchFileException) {
              return FileVisitResult.CONTINUE;
            }
            throw e;
          }
        });
    return files;
  }

  static String name(Path path) {
    return String.valueOf(path.getFileName());
  }

  private static void note(Path file, SortedSet<Path> found) {
    String name = name(file);
    Path directory = file.getParent();
    if (directory != null
        && name(directory).equals("pool")
        && Files.exists(directory.resolveSibling("store.meta"))) {
      // Files to be used again: what they hold is nobody's.
      return;
    }
    for (String suffix : List.of(StoreLayout.LOG, StoreLayout.OPEN, StoreLayout.FOOTER)) {
      if (StoreLayout.number(name, suffix).isPresent()) {
        String number = name.substring(0, name.length() - suffix.length());
        found.add(file.resolveSibling(number + StoreLayout.LOG));
      }
    }
  }
}
