package io.floe.storage.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class FileNamesTest {
  @Test
  void opensAgainWhenTooManyFilesWereOpenAndFailsOnAnythingElse() throws IOException {
    Queue<String> reasons =
        new ArrayDeque<>(
            List.of(
                "Too many open files",
                "EMFILE (too many open files)",
                "Too many open files in system",
                "Permission denied"));
    FileNames.Opening<String> opening =
        () -> {
          throw new FileSystemException("too many open files.log", null, reasons.remove());
        };
    assertThatThrownBy(() -> FileNames.openWithRetry(opening))
        .hasMessageContaining("Permission denied");
    assertThat(reasons).isEmpty();
  }

  @Test
  void tellsAShortageFromAFailureByTheReasonNotByThePath() {
    for (String reason :
        List.of(
            "No space left on device",
            "ENOSPC (no space left)",
            "Disk quota exceeded",
            "Too many open files")) {
      assertThat(FileNames.isShortage(new FileSystemException("a", null, reason)))
          .as(reason)
          .isTrue();
      assertThat(FileNames.isShortage(new IOException(reason))).as(reason).isTrue();
    }
    assertThat(FileNames.isShortage(new FileSystemException("quota", null, "Input/output error")))
        .isFalse();
    assertThat(FileNames.isShortage(new FileSystemException("quota"))).isFalse();
  }
}
