package io.floe.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class SmallJvmTest {
  public static final class Program {
    private Program() {}

    public static void main(String[] arguments) {
      StoreSettings settings = StoreSettings.of(Path.of("unused"));
      System.out.println(
          (settings.tailCacheBytes() >> 20)
              + " "
              + (settings.inflightBytesMax() >> 20)
              + " "
              + (settings.writeBackBytes() >> 20));
    }
  }

  @Test
  void theDefaultBudgetsFollowTheLimitOnDirectMemory() throws Exception {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
                "-Xmx1g",
                "-XX:MaxDirectMemorySize=64m",
                "-cp",
                System.getProperty("java.class.path"),
                Program.class.getName())
            .start();

    assertThat(process.inputReader().readLine()).isEqualTo("10 5 10");
    assertThat(process.waitFor()).isZero();
  }
}
