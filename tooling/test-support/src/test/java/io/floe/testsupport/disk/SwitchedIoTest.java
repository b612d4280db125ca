package io.floe.testsupport.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.storage.io.AlignedMemory;
import io.floe.storage.io.Errno;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import io.floe.storage.io.channel.FileChannelIo;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SwitchedIoTest {
  private static final long LIMIT_NANOS = Duration.ofSeconds(20).toNanos();

  @TempDir Path directory;

  private Path file = Path.of("");
  private DiskFaults faults = new DiskFaults(file);
  private StorageIo io = FileChannelIo.create(4);

  @BeforeEach
  void open() {
    file = directory.resolve("faults");
    faults = new DiskFaults(file);
    io = new SwitchedIo(io, faults);
  }

  @AfterEach
  void close() {
    io.close();
  }

  private void faults(String text) throws IOException {
    Files.writeString(file, text);
    faults.reload();
  }

  private int result(long operation) {
    int[] result = {Integer.MAX_VALUE};
    long endNanos = System.nanoTime() + LIMIT_NANOS;
    while (result[0] == Integer.MAX_VALUE && System.nanoTime() < endNanos) {
      io.reap(
          (ended, value) -> {
            assertThat(ended).isEqualTo(operation);
            result[0] = value;
          },
          1_000_000_000L);
    }
    return result[0];
  }

  @Test
  void slowsSyncsDownAndNothingElse() throws IOException {
    StorageFile opened = io.open(directory.resolve("data"), StorageIo.Mode.CREATE, false);
    MemorySegment bytes = AlignedMemory.allocate(Arena.ofAuto(), 4096);
    faults("sync-delay-millis=300");
    io.write(opened, 0, bytes, 1);
    assertThat(result(1)).isEqualTo(4096);
    long beganNanos = System.nanoTime();
    io.sync(opened, 2);
    assertThat(result(2)).isZero();
    assertThat(System.nanoTime() - beganNanos).isGreaterThan(290_000_000L);
    assertThat(faults.bitten()).contains("delayed=1");
    Files.delete(file);
    faults.reload();
    io.sync(opened, 3);
    assertThat(result(3)).isZero();
    assertThat(faults.bitten()).contains("delayed=1");
  }

  @Test
  void failsSyncsAndWritesUntilTold() throws IOException {
    StorageFile opened = io.open(directory.resolve("data"), StorageIo.Mode.CREATE, false);
    MemorySegment bytes = AlignedMemory.allocate(Arena.ofAuto(), 4096);
    io.write(opened, 0, bytes, 1);
    assertThat(result(1)).isEqualTo(4096);
    faults("sync-fails=true\nno-space=true");
    io.sync(opened, 2);
    assertThat(result(2)).isEqualTo(-Errno.EIO);
    io.write(opened, 4096, bytes, 3);
    assertThat(result(3)).isEqualTo(-Errno.ENOSPC);
    assertThat(faults.bitten()).isEqualTo("delayed=0\nfailed=1\nrefused=1\n");
    faults("");
    io.write(opened, 4096, bytes, 4);
    assertThat(result(4)).isEqualTo(4096);
  }

  @Test
  void isRefusedWithoutTheSecondProperty() {
    System.setProperty(DiskFaults.FILE, file.toString());
    try {
      assertThatThrownBy(() -> DiskFaults.around(io))
          .isInstanceOf(IOException.class)
          .hasMessageContaining(DiskFaults.UNSAFE);
    } finally {
      System.clearProperty(DiskFaults.FILE);
    }
  }
}
