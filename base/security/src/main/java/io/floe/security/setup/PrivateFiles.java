package io.floe.security.setup;

import io.floe.model.FileTrees;
import io.floe.model.TextEncoding;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Writes files and directories that only their owner can read, durably and never in part.
///
/// Errors: `UncheckedIOException`.
public final class PrivateFiles {
  private static final String TEMPORARY_PREFIX = ".floe-secrets-";

  private PrivateFiles() {}

  /// Replaces a file atomically, so that a node that reloads it never sees a part.
  public static void write(Path file, String text) {
    try {
      Path directory = parent(file);
      Files.createDirectories(
          directory,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      // A temporary file has mode 0600 from its creation on.
      Path temporary = Files.createTempFile(directory, TEMPORARY_PREFIX, ".tmp");
      try {
        Files.writeString(temporary, text, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
      } finally {
        Files.deleteIfExists(temporary);
      }
      sync(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Creates a directory with all its contents or not at all. An empty directory may be there
  /// already; anything else is a `FileAlreadyExistsException`.
  ///
  /// @param contents writes into the directory that it is given, which has another name yet
  public static void createDirectory(Path directory, Consumer<Path> contents) {
    try {
      if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
        requireEmpty(directory);
        fillExisting(directory, contents);
        return;
      }
      Path parent = Files.createDirectories(parent(directory));
      Path temporary = Files.createTempDirectory(parent, TEMPORARY_PREFIX);
      try {
        contents.accept(temporary);
        sync(temporary);
        Files.move(temporary, directory, StandardCopyOption.ATOMIC_MOVE);
      } finally {
        FileTrees.delete(temporary);
      }
      sync(parent);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Deletes what a [#createDirectory] that crashed has left. No other may be running.
  static void deleteLeftovers(Path directory) {
    for (Path place : List.of(parent(directory), directory)) {
      if (Files.isDirectory(place)) {
        try (var leftovers = Files.newDirectoryStream(place, TEMPORARY_PREFIX + "*")) {
          for (Path leftover : leftovers) {
            FileTrees.delete(leftover);
          }
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
    }
  }

  /// The directory may be a mount point or somebody's working directory, so it is not replaced.
  private static void fillExisting(Path directory, Consumer<Path> contents) throws IOException {
    Path temporary = Files.createTempDirectory(directory, TEMPORARY_PREFIX);
    try {
      contents.accept(temporary);
      try (Stream<Path> entries = Files.list(temporary)) {
        for (Path entry : entries.sorted().toList()) {
          Files.move(entry, directory.resolve(entry.getFileName()));
        }
      }
    } finally {
      FileTrees.delete(temporary);
    }
    sync(directory);
  }

  private static void requireEmpty(Path directory) throws IOException {
    if (Files.isDirectory(directory)) {
      try (Stream<Path> entries = Files.list(directory)) {
        if (entries.findAny().isEmpty()) {
          return;
        }
      }
    }
    throw new FileAlreadyExistsException(directory.toString());
  }

  static void delete(Path file) {
    try {
      if (Files.deleteIfExists(file)) {
        sync(parent(file));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static String read(Path file) {
    try {
      return TextEncoding.decode(Files.readAllBytes(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Path parent(Path path) {
    return Objects.requireNonNull(path.toAbsolutePath().getParent());
  }

  private static void sync(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory)) {
      channel.force(true);
    }
  }
}
