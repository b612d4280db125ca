package io.floe.security.setup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/// Writes files that only their owner can read.
public final class PrivateFiles {
  private PrivateFiles() {}

  /// Replaces a file atomically, so that a node that reloads it never sees a part.
  public static void write(Path file, String text) {
    try {
      Path directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
      Files.createDirectories(directory);
      // A temporary file has mode 0600 from its creation on.
      Path temporary = Files.createTempFile(directory, ".floe-", ".tmp");
      Files.writeString(temporary, text, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
