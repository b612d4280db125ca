package io.floe.actors.node;

import io.floe.storage.io.FileNames;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// File operations that are durable when they return.
public final class DurableFiles {
  private DurableFiles() {}

  /// Creates or replaces a file that only its owner can read. A crash or a failure leaves the
  /// previous contents or all of the new ones.
  public static void write(Path file, byte[] contents) throws IOException {
    Path target = Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
    if (Files.exists(target) && !Files.isRegularFile(target)) {
      throw new FileSystemException(file.toString(), null, "not a regular file");
    }
    Path directory = Objects.requireNonNull(target.getParent());
    Path temporary = Files.createTempFile(directory, ".floe-", ".tmp");
    try {
      Files.write(temporary, contents);
      sync(temporary);
      move(temporary, target);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  /// Why an operation failed, without the path, which is all that Java says for the common causes.
  public static String reason(IOException failure) {
    return switch (failure) {
      case NoSuchFileException _ -> "no such file or directory";
      case AccessDeniedException _ -> "permission denied";
      case FileSystemException other when other.getReason() != null -> other.getReason();
      default -> String.valueOf(failure.getMessage());
    };
  }

  static void move(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    sync(Objects.requireNonNull(to.toAbsolutePath().getParent()));
    sync(Objects.requireNonNull(from.toAbsolutePath().getParent()));
  }

  /// Replaces `to`. The name is durable only when its directory is synced.
  static void copy(Path from, Path to) throws IOException {
    Files.copy(from, to, StandardCopyOption.REPLACE_EXISTING);
    sync(to);
  }

  /// Copies the contents of a directory, if it exists.
  static void copyContents(Path from, Path to) throws IOException {
    FileNames.createDirectories(to);
    for (Path entry : list(from)) {
      Path target = to.resolve(entry.getFileName().toString());
      if (Files.isDirectory(entry)) {
        copyContents(entry, target);
      } else {
        copy(entry, target);
      }
    }
    sync(to);
  }

  /// Deletes the contents of a directory, which may be a mount point or a link.
  static void deleteContents(Path directory) throws IOException {
    for (Path entry : list(directory)) {
      if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
        deleteContents(entry);
      }
      Files.delete(entry);
    }
    if (Files.isDirectory(directory)) {
      sync(directory);
    }
  }

  /// Leaves out `lost+found`, which belongs to the file system and to root.
  private static List<Path> list(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.filter(entry -> !entry.endsWith("lost+found")).toList();
    }
  }

  static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }
}
