package io.floe.transport;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The directory of one transport's driver: `floe-<node>-<process>-<random>`, with a file `owner`
/// that its process keeps locked.
///
/// A directory whose `owner` nobody has locked was left by a process that is gone, and is removed
/// by the next transport that starts beside it. The lock says so at once and for certain, where a
/// heartbeat cannot tell a dead process from a paused one, and a process id means nothing to
/// another container.
///
/// The directory gets its name only when the lock is held, so that nobody takes a new one for a
/// left-over.
final class DriverHome implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DriverHome.class);

  static final String PREFIX = "floe-";
  static final String OWNER = "owner";
  private static final String UNNAMED_PREFIX = ".floe-new-";
  private static final Duration UNNAMED_AGE_MAX = Duration.ofMinutes(1);
  private static final Path SHARED_MEMORY = Path.of("/dev/shm");

  /// What the driver needs besides the log buffers: counters, command and error buffers.
  static final long BASE_BYTES = 16L << 20;

  /// Of this process. Opening and closing the owner file of one of them would drop its lock, which
  /// is the process's as a whole.
  private static final Set<Path> OURS = ConcurrentHashMap.newKeySet();

  private final Path path;
  private final FileChannel owner;
  private boolean isClosed;

  private DriverHome(Path path, FileChannel owner) {
    this.path = path;
    this.owner = owner;
  }

  /// Removes left-overs and makes a directory of its own.
  ///
  /// @throws TransportException when there is no room
  static DriverHome create(TransportSettings settings) throws TransportException {
    Path parent = parent(settings);
    try {
      Files.createDirectories(parent);
      removeLeftOvers(parent);
      return make(parent, settings);
    } catch (IOException e) {
      throw new TransportException(
          "no directory for the media driver can be made in " + parent + ": " + e, e);
    }
  }

  Path path() {
    return path;
  }

  /// Bytes of log buffers that the peers take, three terms for each lane and direction.
  static long bytesNeeded(TransportSettings settings) {
    long terms = 0;
    for (int lane = 0; lane < Lane.COUNT; lane++) {
      terms += Lane.termBytes(settings, lane);
    }
    return BASE_BYTES + settings.peersExpected() * 2L * 3L * terms;
  }

  private static Path parent(TransportSettings settings) throws TransportException {
    long needed = bytesNeeded(settings);
    Path wanted = settings.directory();
    if (wanted != null) {
      long usable = usableBytes(existing(wanted));
      if (usable < needed) {
        throw new TransportException(
            "directory " + wanted + shortage(usable, needed, settings.peersExpected()), null);
      }
      return wanted;
    }
    long usable = Files.isWritable(SHARED_MEMORY) ? usableBytes(SHARED_MEMORY) : -1;
    if (usable >= needed) {
      return SHARED_MEMORY;
    }
    Path fallback = Path.of(System.getProperty("java.io.tmpdir", "/tmp"));
    long fallbackUsable = Files.isWritable(fallback) ? usableBytes(fallback) : 0;
    String why =
        usable < 0
            ? SHARED_MEMORY + " is missing or not writable"
            : SHARED_MEMORY + shortage(usable, needed, settings.peersExpected());
    if (fallbackUsable < needed) {
      throw new TransportException(
          why
              + "; and "
              + fallback
              + shortage(fallbackUsable, needed, settings.peersExpected())
              + "; or name a writable directory in floe.replication.directory",
          null);
    }
    LOG.atWarn()
        .addKeyValue("cause", why)
        .log("Log buffers of the transport are in {} and may go to its disk", fallback);
    return fallback;
  }

  private static String shortage(long usable, long needed, int peers) {
    return " has room for "
        + (usable >> 20)
        + " MiB, "
        + (needed >> 20)
        + " MiB are needed for "
        + peers
        + " peers: make it larger (containers: --shm-size), or make the terms smaller";
  }

  private static Path existing(Path path) {
    Path at = path.toAbsolutePath();
    while (!Files.exists(at) && at.getParent() != null) {
      at = at.getParent();
    }
    return at;
  }

  private static long usableBytes(Path path) {
    try {
      return Files.getFileStore(path).getUsableSpace();
    } catch (IOException e) {
      return -1;
    }
  }

  private static DriverHome make(Path parent, TransportSettings settings) throws IOException {
    String unique =
        settings.node()
            + "-"
            + ProcessHandle.current().pid()
            + "-"
            + Long.toUnsignedString(ThreadLocalRandom.current().nextLong(), 36);
    Path unnamed = Files.createDirectory(parent.resolve(UNNAMED_PREFIX + unique));
    FileChannel owner = null;
    Path path = parent.resolve(PREFIX + unique);
    boolean isMade = false;
    try {
      owner =
          FileChannel.open(
              unnamed.resolve(OWNER), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
      if (owner.tryLock() == null) {
        throw new IOException("the new file " + unnamed.resolve(OWNER) + " is locked by another");
      }
      OURS.add(path);
      Files.move(unnamed, path);
      isMade = true;
      return new DriverHome(path, owner);
    } finally {
      if (!isMade) {
        OURS.remove(path);
        if (owner != null) {
          owner.close();
        }
        delete(unnamed);
      }
    }
  }

  private static void removeLeftOvers(Path parent) throws IOException {
    try (DirectoryStream<Path> found = Files.newDirectoryStream(parent, PREFIX + "*")) {
      for (Path path : found) {
        if (!OURS.contains(path) && isLeftOver(path)) {
          LOG.atInfo().log("Removing {}, left by a process that has ended", path);
          delete(path);
        }
      }
    }
    try (DirectoryStream<Path> found = Files.newDirectoryStream(parent, UNNAMED_PREFIX + "*")) {
      for (Path path : found) {
        if (isOld(path)) {
          delete(path);
        }
      }
    }
  }

  private static boolean isLeftOver(Path path) {
    // Without that file it is somebody else's directory.
    try (FileChannel owner = FileChannel.open(path.resolve(OWNER), StandardOpenOption.WRITE);
        FileLock lock = owner.tryLock()) {
      return lock != null;
    } catch (OverlappingFileLockException e) {
      return false;
    } catch (IOException e) {
      // Not ours to read: another user's, or gone meanwhile.
      return false;
    }
  }

  private static boolean isOld(Path path) {
    try {
      return Files.getLastModifiedTime(path)
          .toInstant()
          .isBefore(Instant.now().minus(UNNAMED_AGE_MAX));
    } catch (IOException e) {
      return false;
    }
  }

  /// Deletes the directory and what is in it. What cannot be deleted is logged.
  @Override
  public void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    delete(path);
    try {
      owner.close();
    } catch (IOException e) {
      LOG.atWarn().setCause(e).log("Closing the lock of {} failed", path);
    }
    OURS.remove(path);
  }

  static void delete(Path directory) {
    try {
      Files.walkFileTree(
          directory,
          new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                throws IOException {
              Files.deleteIfExists(file);
              return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path at, @Nullable IOException e)
                throws IOException {
              Files.deleteIfExists(at);
              return FileVisitResult.CONTINUE;
            }
          });
    } catch (NoSuchFileException e) {
      // Somebody else removed it at the same time.
      LOG.trace("{} is already deleted", directory);
    } catch (IOException e) {
      LOG.atWarn().setCause(e).log("Deleting {} failed", directory);
    }
  }
}
