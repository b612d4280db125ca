package io.floe.storage.io;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The name operations of [StorageIo], which block and need no ring.
///
/// Thread-safety: any thread. Errors: [IOException] that names the path.
public final class FileNames {
  private static final Logger LOG = LoggerFactory.getLogger(FileNames.class);
  private static final long PAUSE_NANOS = 10_000_000;
  private static final String OUT_OF_DESCRIPTORS = "too many open files";

  private FileNames() {}

  /// Opens something.
  @FunctionalInterface
  public interface Opening<T> {
    T open() throws IOException;
  }

  /// Opens what must be opened, however long too many files are open: that passes, and nothing was
  /// done yet.
  public static <T> T openWithRetry(Opening<T> opening) throws IOException {
    boolean isWaiting = false;
    while (true) {
      try {
        return opening.open();
      } catch (IOException e) {
        if (!reason(e).contains(OUT_OF_DESCRIPTORS)) {
          throw e;
        }
        if (!isWaiting) {
          LOG.atWarn()
              .addKeyValue("cause", e.getMessage())
              .log("out of file descriptors; waiting to open a file");
        }
        isWaiting = true;
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }

  /// Whether something failed for want of space or of descriptors: both heal by themselves.
  public static boolean isShortage(IOException cause) {
    String reason = reason(cause);
    return reason.contains("no space left")
        || reason.contains("quota")
        || reason.contains(OUT_OF_DESCRIPTORS);
  }

  /// Whether the disk could not transfer the bytes: EIO, for which the JDK has no exception.
  public static boolean isDiskError(IOException cause) {
    return reason(cause).contains("input/output error");
  }

  /// Without the path, which may hold any word.
  private static String reason(IOException cause) {
    String reason =
        cause instanceof FileSystemException named ? named.getReason() : cause.getMessage();
    return String.valueOf(reason).toLowerCase(Locale.ROOT);
  }

  public static void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
  }

  public static void delete(Path path) throws IOException {
    Files.delete(path);
  }

  /// Creates a directory and its missing parents durably. A power loss that takes a directory's
  /// name takes everything in it.
  public static void createDirectories(Path directory) throws IOException {
    Path parent = directory.toAbsolutePath().getParent();
    if (parent != null && !Files.isDirectory(directory)) {
      createDirectories(parent);
      Files.createDirectories(directory);
      syncDirectory(parent);
    }
  }

  public static void syncDirectory(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      throw new NotDirectoryException(directory.toString());
    }
    try (FileChannel channel =
        openWithRetry(() -> FileChannel.open(directory, StandardOpenOption.READ))) {
      channel.force(true);
    } catch (FileSystemException e) {
      throw e;
    } catch (IOException e) {
      throw named(directory, e);
    }
  }

  private static FileSystemException named(Path path, IOException cause) {
    var named = new FileSystemException(path.toString(), null, cause.getMessage());
    named.initCause(cause);
    return named;
  }
}
