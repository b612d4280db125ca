package io.floe.multijvm;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/// A file system in an image file, mounted for one test. Needs root.
final class LoopMount implements AutoCloseable {
  /// `EXT4_IOC_SHUTDOWN`, `_IOR('X', 125, __u32)`, fs/ext4/ext4.h. XFS has the same number and
  /// flag.
  private static final int EXT4_IOC_SHUTDOWN = 0x8004587d;

  /// `EXT4_GOING_FLAGS_NOLOGFLUSH`: nothing that was not synced reaches the disk, not even the
  /// journal's last transaction.
  private static final int NO_LOG_FLUSH = 2;

  private final Path image;
  private final Path mountPoint;
  private final Nodes users;
  private boolean isMounted;

  private LoopMount(Path image, Path mountPoint, Nodes users) {
    this.image = image;
    this.mountPoint = mountPoint;
    this.users = users;
  }

  /// Skips the test, and says so, where loop mounts are not possible.
  ///
  /// @param users nodes that may have files open on it; they are killed before it is unmounted
  static LoopMount create(Path directory, long bytes, Nodes users, String test) throws Exception {
    return create("ext4", directory, bytes, users, test);
  }

  /// As above, with a file system of the given type. XFS needs 300 MiB.
  static LoopMount create(String type, Path directory, long bytes, Nodes users, String test)
      throws Exception {
    String mkfs = "mkfs." + type;
    if (Commands.shell("[ $(id -u) = 0 ] && command -v " + mkfs + " && command -v mount").exitCode()
        != 0) {
      skip(test, "mounting a file system needs root and " + mkfs);
    }
    Path image = directory.resolve("disk.img");
    Path mountPoint = Files.createDirectories(directory.resolve("mnt"));
    try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
      file.setLength(bytes);
    }
    Commands.run("", List.of(mkfs, "-q", type.equals("ext4") ? "-F" : "-f", image.toString())).ok();
    LoopMount mount = new LoopMount(image, mountPoint, users);
    try {
      mount.mount();
    } catch (AssertionError e) {
      skip(test, "no loop device, or no " + type + " in the kernel: " + e.getMessage());
    }
    return mount;
  }

  private static void skip(String test, String reason) {
    System.out.println("SKIPPED " + test + ": " + reason);
    Assumptions.abort(reason);
  }

  Path directory() {
    return mountPoint;
  }

  Path image() {
    return image;
  }

  /// Takes the space that is free now with one file, and returns that file. A store may release its
  /// reserve meanwhile, and that space stays free.
  Path fill() throws InterruptedException, IOException {
    Path ballast = mountPoint.resolve("ballast");
    FileStore store = Files.getFileStore(mountPoint);
    // On ext4, root can use more than the usable space, and a store holds no reserve.
    long sizeMax = store.type().equals("ext4") ? Long.MAX_VALUE : store.getUsableSpace();
    long size = 0;
    for (long piece = 1L << 28; piece >= 4096; ) {
      List<String> command =
          List.of("fallocate", "-o", "" + size, "-l", "" + piece, ballast.toString());
      if (size + piece <= sizeMax && Commands.run("", command).exitCode() == 0) {
        size += piece;
      } else {
        piece /= 2;
      }
    }
    return ballast;
  }

  /// Returns a copy of a directory. On XFS and btrfs it shares its blocks with the original.
  Path copy(Path directory) throws InterruptedException {
    String copy = mountPoint.resolve("copy").toString();
    Commands.run("", List.of("cp", "-a", "--reflink=auto", directory.toString(), copy)).ok();
    return Path.of(copy);
  }

  void mount() throws InterruptedException {
    Commands.run("", List.of("mount", "-o", "loop", image.toString(), mountPoint.toString())).ok();
    isMounted = true;
  }

  void unmount() throws InterruptedException {
    // A process that was just killed may hold it for a moment longer.
    for (int attempt = 0; isMounted; attempt++) {
      Commands.Result result = Commands.run("", List.of("umount", mountPoint.toString()));
      if (result.exitCode() == 0) {
        isMounted = false;
      } else if (attempt == 300) {
        throw new AssertionError("cannot unmount: " + result.err());
      } else {
        Thread.sleep(100);
      }
    }
  }

  /// From now on every write and sync fails with EIO, and only what was synced is there when it is
  /// mounted again. Works on ext4 and XFS.
  ///
  /// @param witness a file that is written the moment before and not synced: its bytes must be gone
  @SuppressWarnings("restricted")
  void cutPower(Path witness) throws Throwable {
    Linker linker = Linker.nativeLinker();
    MethodHandle open =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("open"),
            FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT),
            Linker.Option.firstVariadicArg(2));
    MethodHandle ioctl =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("ioctl"),
            FunctionDescriptor.of(
                ValueLayout.JAVA_INT,
                ValueLayout.JAVA_INT,
                ValueLayout.JAVA_LONG,
                ValueLayout.ADDRESS),
            Linker.Option.firstVariadicArg(2));
    MethodHandle close =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("close"),
            FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
    try (Arena arena = Arena.ofConfined()) {
      int fd = (int) open.invokeExact(arena.allocateFrom(mountPoint.toString()), 0);
      if (fd < 0) {
        throw new IOException("cannot open " + mountPoint);
      }
      MemorySegment flags = arena.allocateFrom(ValueLayout.JAVA_INT, NO_LOG_FLUSH);
      // As late as possible: the kernel writes dirty pages back by itself after some seconds.
      Files.writeString(witness, "not synced");
      int result = (int) ioctl.invokeExact(fd, Integer.toUnsignedLong(EXT4_IOC_SHUTDOWN), flags);
      int ignored = (int) close.invokeExact(fd);
      if (result != 0) {
        throw new IOException("the shutdown ioctl failed");
      }
    }
  }

  @Override
  public void close() throws IOException {
    // A node that did not become ready would else keep the mount and its loop device for ever.
    users.killAll();
    try {
      unmount();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while " + mountPoint + " is mounted", e);
    }
    Files.deleteIfExists(image);
  }
}
