package io.floe.multijvm.net;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/// A loop device that a run adds to the kernel, and its mount point. A cap or a cache mode outlives
/// a device's file, so the machine's own devices are never used: whoever got one next would inherit
/// them.
///
/// Source: loop(4).
///
/// @param image the backing file, whose name no other run has
/// @param parent of the mount point
record LoopDevice(int number, Path image, Path parent) {
  private static final long LOOP_CTL_ADD = 0x4C80;
  private static final long LOOP_CTL_REMOVE = 0x4C81;

  /// `udev` opens a device for a moment after each change.
  private static final Duration BUSY_LIMIT = Duration.ofSeconds(5);

  String file() {
    return "/dev/loop" + number;
  }

  Path sysfs() {
    return Path.of("/sys/block/loop" + number);
  }

  Path mountPoint() {
    return parent.resolve("loop" + number);
  }

  /// As `MAJOR:MINOR`.
  String id() throws IOException {
    return Files.readString(sysfs().resolve("dev")).strip();
  }

  /// @throws IOException also if the number is taken
  void add() throws IOException {
    control(LOOP_CTL_ADD);
  }

  /// Removes whatever is left of the mount, the device and the image. Idempotent. A device of this
  /// number that has another file is somebody else's, and stays.
  void remove() throws IOException {
    Files.deleteIfExists(image);
    if (Files.exists(sysfs()) && isOursOrUnused()) {
      // Write-back under the cap would delay the unmount.
      WriteCap.ofThisProcess().lift(id());
      if (isMounted()) {
        // Lazily, because a file that this JVM has mapped stays open until a garbage collection.
        Programs.run("umount", "--lazy", mountPoint().toString());
      }
      if (!backingFile().isEmpty()) {
        var _ = Programs.succeeds("losetup", "--detach", file());
      }
      removeOnceClosed();
    }
    Files.deleteIfExists(mountPoint());
  }

  private boolean isOursOrUnused() throws IOException {
    String file = backingFile();
    return file.isEmpty() || file.equals(image + " (deleted)");
  }

  private String backingFile() throws IOException {
    try {
      return Files.readString(sysfs().resolve("loop/backing_file")).strip();
    } catch (NoSuchFileException detached) {
      return "";
    }
  }

  private boolean isMounted() throws IOException {
    return Files.exists(mountPoint())
        && !Files.getAttribute(mountPoint(), "unix:dev")
            .equals(Files.getAttribute(parent, "unix:dev"));
  }

  private void removeOnceClosed() throws IOException {
    long endNanos = System.nanoTime() + BUSY_LIMIT.toNanos();
    while (Files.exists(sysfs())) {
      try {
        control(LOOP_CTL_REMOVE);
      } catch (IOException e) {
        if (System.nanoTime() - endNanos > 0) {
          throw new IOException(file() + " is still in use; the next run removes it", e);
        }
        LockSupport.parkNanos(20_000_000);
      }
    }
  }

  private void control(long request) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      int control = Libc.OPEN.call(arena, arena.allocateFrom("/dev/loop-control"), Libc.O_RDWR);
      try {
        Libc.IOCTL.call(arena, control, request, MemorySegment.ofAddress(number));
      } finally {
        Libc.CLOSE.call(arena, control);
      }
    }
  }
}
