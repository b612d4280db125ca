package io.floe.storage.io.uring;

import io.floe.storage.io.Errno;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;

/// fallocate(2) for file channels, which neither offer it nor expose their descriptor. It is in
/// this package because it takes a native call.
///
/// The first call opens a second descriptor, which stays open so that the file can be deleted and
/// still be extended.
///
/// Thread-safety: any thread.
public final class Fallocate implements AutoCloseable {
  private final Path file;
  private int descriptor = -1;

  /// Opens nothing yet.
  public Fallocate(Path file) {
    this.file = file;
  }

  /// Allocates [from, to) of the file.
  ///
  /// @return false if the platform or the file system cannot, or the JVM denies native access
  public synchronized boolean tryAllocate(long from, long to) throws IOException {
    if (!Abi.isKnownPlatform()) {
      return false;
    }
    int outcome;
    try {
      outcome = allocate(from, to);
    } catch (LinkageError e) {
      return false;
    }
    if (outcome < 0 && outcome != -Errno.EOPNOTSUPP && outcome != -Errno.ENOSYS) {
      throw new FileSystemException(file.toString(), null, Errno.describe(outcome));
    }
    return outcome == 0;
  }

  private int allocate(long from, long to) {
    if (descriptor < 0) {
      descriptor = LibC.open(file, Abi.O_RDWR | Abi.O_CLOEXEC);
    }
    return descriptor < 0 ? descriptor : LibC.fallocate(descriptor, from, to - from);
  }

  @Override
  public synchronized void close() {
    if (descriptor >= 0) {
      LibC.close(descriptor);
      descriptor = -1;
    }
  }
}
