package io.floe.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class JvmFlagTest {
  /// Opens a log and closes it.
  static final class Program {
    private Program() {}

    public static void main(String[] args) {
      EmbeddedLog.open(Path.of(args[0])).close();
    }
  }

  @Test
  void namesTheMissingFlagBeforeItTouchesTheDirectory(@TempDir Path dir) throws Exception {
    Process program =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                Program.class.getName(),
                dir.resolve("log").toString())
            .redirectError(dir.resolve("err").toFile())
            .start();
    try {
      assertThat(program.waitFor()).isEqualTo(1);
    } finally {
      program.destroyForcibly();
    }

    assertThat(Files.readString(dir.resolve("err")))
        .contains("EmbeddedException", "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED");
    assertThat(dir.resolve("log")).doesNotExist();
  }
}
