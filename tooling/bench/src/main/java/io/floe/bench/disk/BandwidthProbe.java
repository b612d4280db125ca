package io.floe.bench.disk;

import io.floe.storage.io.AlignedMemory;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/// The most that the disk makes durable in a second at this moment: direct writes of 1 MiB into the
/// new blocks of one file, each followed by a sync.
public final class BandwidthProbe {
  private static final int WRITE_BYTES = 1 << 20;
  private static final long FILE_BYTES = 512L << 20;
  private static final Duration LENGTH = Duration.ofSeconds(1);

  private BandwidthProbe() {}

  public static double mibPerSecond(Path directory) throws IOException {
    Path path = directory.resolve("bandwidth-probe");
    try (Arena arena = Arena.ofShared();
        StorageIo io = FlushProbe.open()) {
      StorageFile file = io.open(path, StorageIo.Mode.CREATE, true);
      var _ = io.allocate(file, 0, FILE_BYTES);
      MemorySegment bytes = AlignedMemory.allocate(arena, WRITE_BYTES).fill((byte) 1);
      FlushProbe probe = new FlushProbe(io);
      long beganNanos = System.nanoTime();
      long position = 0;
      while (position < FILE_BYTES && System.nanoTime() - beganNanos < LENGTH.toNanos()) {
        probe.writeAndFlush(file, bytes, position);
        position += WRITE_BYTES;
      }
      return (double) position / (1 << 20) * 1e9 / (double) (System.nanoTime() - beganNanos);
    } finally {
      Files.deleteIfExists(path);
    }
  }
}
