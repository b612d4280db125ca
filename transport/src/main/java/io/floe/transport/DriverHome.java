package io.floe.transport;

import io.floe.model.FileTrees;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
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

  /// Of this process. Opening and closing the owner file of one of them would drop its lock, which
  /// is the process's as a whole.
  private static final Set<Path> OURS = ConcurrentHashMap.newKeySet();

  private final Path parent;
  private final Path path;
  private final FileChannel owner;
  private boolean isClosed;

  private DriverHome(Path parent, Path path, FileChannel owner) {
    this.parent = parent;
    this.path = path;
    this.owner = owner;
  }

  /// Removes left-overs and makes a directory of its own.
  ///
  /// @throws TransportException when the directory cannot be made
  static DriverHome create(Path parent, TransportSettings settings) throws TransportException {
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

  /// The directory that it was made in.
  Path parent() {
    return parent;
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
      return new DriverHome(parent, path, owner);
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
      FileTrees.delete(directory);
    } catch (IOException e) {
      LOG.atWarn().setCause(e).log("Deleting {} failed", directory);
    }
  }
}
