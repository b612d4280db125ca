package io.floe.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class LogFilesTest {
  /// A data directory that another user wrote, such as root in an earlier image.
  @Test
  void saysThatPermissionWasDenied() {
    assertThat(LogFiles.failure("locking", Path.of("/d"), new AccessDeniedException("/d/lock")))
        .hasMessage("locking /d: /d/lock: permission denied");
  }
}
