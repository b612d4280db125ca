package io.floe.bench.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.storage.io.FileSystemKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ScratchDirectoryTest {
  private static final String UNSUPPORTED = "UNSUPPORTED file system: ";

  @Test
  void isOnASupportedFileSystemOrSaysThatItIsNot(@TempDir Path parent) throws IOException {
    Path path;
    try (ScratchDirectory scratch = ScratchDirectory.createOnSupportedFileSystem(parent)) {
      path = scratch.directory("data");
      assertThat(scratch.note().orElse("").startsWith(UNSUPPORTED))
          .as("%s", scratch.note())
          .isEqualTo(FileSystemKind.of(path).objection().isPresent());
    }
    assertThat(path).doesNotExist();
    assertThat(parent).isEmptyDirectory();
  }

  @Test
  void memoryIsNeverPassedOffAsADisk() throws IOException {
    Path memory = Path.of("/dev/shm");
    Assumptions.assumeTrue(
        Files.isWritable(memory) && Files.getFileStore(memory).type().equals("tmpfs"));
    try (ScratchDirectory chosen = ScratchDirectory.create(memory);
        ScratchDirectory usual = ScratchDirectory.createOnSupportedFileSystem(memory)) {
      assertThat(chosen.note().orElseThrow())
          .startsWith(UNSUPPORTED + "tmpfs")
          .endsWith("--dir chose it");
      assertThat(usual.note().orElseThrow()).startsWith(UNSUPPORTED + "tmpfs");
    }
  }
}
