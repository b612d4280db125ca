package io.floe.multijvm.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReplicaFilesTest {
  private static final int SIZE_BYTES = (2 << 20) + 100;

  @TempDir Path directory;

  private long mismatch(byte[] other, long bytes) throws IOException {
    return ReplicaFiles.mismatch(
        Files.write(directory.resolve("one"), new byte[SIZE_BYTES]),
        Files.write(directory.resolve("other"), other),
        bytes);
  }

  @Test
  void findsTheFirstDifferenceWithinTheSharedBytes() throws IOException {
    byte[] other = new byte[SIZE_BYTES];
    other[SIZE_BYTES - 10] = 1;

    assertThat(mismatch(other, SIZE_BYTES)).isEqualTo(SIZE_BYTES - 10);
    assertThat(mismatch(other, SIZE_BYTES - 10)).isEqualTo(-1);
  }

  @Test
  void findsFilesThatEndEarly() throws IOException {
    assertThat(mismatch(new byte[70], SIZE_BYTES)).isEqualTo(70);
    assertThat(mismatch(new byte[SIZE_BYTES], SIZE_BYTES + 1)).isEqualTo(SIZE_BYTES);
  }
}
