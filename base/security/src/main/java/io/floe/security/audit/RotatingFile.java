package io.floe.security.audit;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// A file of lines that only its owner can read. When it is full it becomes `NAME.1`, and older
/// ones move up. It is opened for each write, so an operator may move or delete it at any time.
///
/// Thread-safety: one thread.
final class RotatingFile {
  private final Path file;
  private final long bytesMax;
  private final int rotatedMax;

  RotatingFile(Path file, long bytesMax, int rotatedMax) {
    this.file = file.toAbsolutePath();
    this.bytesMax = bytesMax;
    this.rotatedMax = rotatedMax;
  }

  Path path() {
    return file;
  }

  /// Appends as many lines as fit, at least one, and syncs them. A failure appends none.
  ///
  /// @param lines not empty; each ends with a line feed
  /// @return how many were appended
  int append(List<byte[]> lines) throws IOException {
    long size = Files.isRegularFile(file) ? Files.size(file) : 0;
    if (size > 0 && size + lines.getFirst().length > bytesMax) {
      rotate();
    }
    try (FileChannel channel = open()) {
      long start = channel.size();
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      if (endsInMidLine(channel, start)) {
        out.write('\n');
      }
      int count = 0;
      do {
        out.writeBytes(lines.get(count++));
      } while (count < lines.size() && start + out.size() + lines.get(count).length <= bytesMax);
      write(channel, ByteBuffer.wrap(out.toByteArray()), start);
      return count;
    }
  }

  private FileChannel open() throws IOException {
    Path directory = Objects.requireNonNull(file.getParent());
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(
          directory,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }
    return FileChannel.open(
        file,
        Set.of(CREATE, READ, WRITE),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
  }

  /// As after a power failure.
  private static boolean endsInMidLine(FileChannel channel, long size) throws IOException {
    ByteBuffer last = ByteBuffer.allocate(1);
    return size > 0 && channel.read(last, size - 1) == 1 && last.get(0) != '\n';
  }

  private static void write(FileChannel channel, ByteBuffer bytes, long start) throws IOException {
    try {
      while (bytes.hasRemaining()) {
        channel.write(bytes, start + bytes.position());
      }
      channel.force(false);
    } catch (IOException e) {
      channel.truncate(start);
      throw e;
    }
  }

  private void rotate() throws IOException {
    for (int number = rotatedMax; number > 0; number--) {
      Path newer = number == 1 ? file : rotated(number - 1);
      if (Files.exists(newer)) {
        Files.move(newer, rotated(number), StandardCopyOption.ATOMIC_MOVE);
      }
    }
  }

  private Path rotated(int number) {
    return file.resolveSibling(file.getFileName() + "." + number);
  }
}
