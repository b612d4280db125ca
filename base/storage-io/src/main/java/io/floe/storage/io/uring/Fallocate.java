package io.floe.storage.io.uring;

import io.floe.storage.io.Errno;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;

/// fallocate(2) for file channels, which neither offer it nor expose their descriptor. It is in
/// this package because it takes a native call.
///
/// Thread-safety: any thread.
public final class Fallocate {
  private Fallocate() {}

  /// Allocates [from, to) of an existing file.
  ///
  /// @return false if the platform or the file system cannot, or the JVM denies native access
  public static boolean tryAllocate(Path file, long from, long to) throws IOException {
    if (!Abi.isKnownPlatform()) {
      return false;
    }
    int outcome;
    try {
      outcome = allocate(file, from, to);
    } catch (LinkageError e) {
      return false;
    }
    if (outcome < 0 && outcome != -Errno.EOPNOTSUPP && outcome != -Errno.ENOSYS) {
      throw new FileSystemException(file.toString(), null, Errno.describe(outcome));
    }
    return outcome == 0;
  }

  private static int allocate(Path file, long from, long to) {
    int descriptor = LibC.open(file, Abi.O_RDWR | Abi.O_CLOEXEC);
    if (descriptor < 0) {
      return descriptor;
    }
    try {
      return LibC.fallocate(descriptor, from, to - from);
    } finally {
      LibC.close(descriptor);
    }
  }
}
