package io.floe.multijvm.net;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;

/// A mounted ext4 with a journal, on a loop device of its own, for measurements. Its sparse image
/// is written with direct I/O and has no name, so no cache hides the disk, and no file is left
/// behind.
///
/// Ownership: it goes when it is closed or this process ends; after a `kill -9`, the next
/// [RunRegistry] removes it. Thread-safety: none.
public final class LoopVolume implements AutoCloseable {
  /// `losetup --find` takes the lowest unused device, so it does not get these.
  private static final int NUMBER_MIN = 1_000;

  private static final int NUMBER_MAX = 30_000;
  private static final int SECTOR_BYTES = 512;

  private final LoopDevice device;

  /// What a device has completed. An operation is a request after the kernel's merging.
  public record Counters(long writes, long writtenBytes, long readBytes) {
    public static final Counters ZERO = new Counters(0, 0, 0);

    public Counters plus(Counters other) {
      return new Counters(
          writes + other.writes, writtenBytes + other.writtenBytes, readBytes + other.readBytes);
    }

    public Counters since(Counters earlier) {
      return new Counters(
          writes - earlier.writes,
          writtenBytes - earlier.writtenBytes,
          readBytes - earlier.readBytes);
    }
  }

  private LoopVolume(LoopDevice device) {
    this.device = device;
  }

  /// Makes and mounts a volume without a cap.
  ///
  /// @param disk a directory on the disk that takes the data
  /// @throws IOException with what is missing, if this machine or user cannot have one
  public static LoopVolume create(Path disk, long sizeBytes) throws IOException {
    if (!Files.isWritable(Path.of("/dev/loop-control"))) {
      throw new IOException("a loop volume needs root and /dev/loop-control");
    }
    if (!Programs.succeeds("sh", "-c", "command -v losetup && command -v mkfs.ext4")) {
      throw new IOException("a loop volume needs losetup and mkfs.ext4 (util-linux, e2fsprogs)");
    }
    RunRegistry registry = RunRegistry.current();
    Path image =
        disk.toRealPath().resolve(registry.namespacePrefix() + registry.nextNumber() + ".img");
    LoopDevice device;
    do {
      int number = ThreadLocalRandom.current().nextInt(NUMBER_MIN, NUMBER_MAX);
      device = new LoopDevice(number, image, registry.directory());
    } while (Files.exists(device.sysfs()));
    registry.making(device);
    try {
      make(device, sizeBytes);
    } catch (IOException e) {
      device.remove();
      throw new IOException("cannot make a loop volume: " + e.getMessage(), e);
    }
    return new LoopVolume(device);
  }

  private static void make(LoopDevice device, long sizeBytes) throws IOException {
    String image = device.image().toString();
    try (RandomAccessFile file = new RandomAccessFile(image, "rw")) {
      file.setLength(sizeBytes);
    }
    device.add();
    Programs.run("losetup", "--direct-io=on", device.file(), image);
    Files.delete(device.image());
    // Lazy initialization would write in the background of a measurement.
    String eager = "lazy_itable_init=0,lazy_journal_init=0";
    Programs.run("mkfs.ext4", "-q", "-b", "4096", "-O", "has_journal", "-E", eager, device.file());
    Files.createDirectory(device.mountPoint());
    Programs.run("mount", device.file(), device.mountPoint().toString());
  }

  /// The root of its file system.
  public Path directory() {
    return device.mountPoint();
  }

  /// Makes it like a cloud's block volume under lasting load: it has no cache to flush, and the
  /// kernel keeps only so many dirty bytes for it.
  public void writeThrough(long dirtyBytesMax) throws IOException {
    Path dirty = device.sysfs().resolve("bdi/max_bytes");
    if (!Files.exists(dirty)) {
      throw new IOException("a limit of a volume's dirty pages needs Linux 6.2 or later");
    }
    Files.writeString(device.sysfs().resolve("queue/write_cache"), "write through");
    Files.writeString(dirty, Long.toString(dirtyBytesMax));
    Files.writeString(dirty.resolveSibling("strict_limit"), "1");
  }

  /// Limits what this process and its children write to it.
  public void cap(long bytesPerSecond) throws IOException {
    WriteCap.ofThisProcess().set(device.id(), bytesPerSecond);
  }

  /// Ends [#cap].
  public void liftCap() throws IOException {
    WriteCap.ofThisProcess().lift(device.id());
  }

  /// Source: the kernel's `block/stat.rst`.
  public Counters counters() throws IOException {
    String[] fields = Files.readString(device.sysfs().resolve("stat")).strip().split(" +", -1);
    return new Counters(
        Long.parseLong(fields[4]),
        Long.parseLong(fields[6]) * SECTOR_BYTES,
        Long.parseLong(fields[2]) * SECTOR_BYTES);
  }

  @Override
  public void close() throws IOException {
    // After a signal, the registry's shutdown hook removes the same device.
    synchronized (RunRegistry.current()) {
      device.remove();
    }
  }
}
