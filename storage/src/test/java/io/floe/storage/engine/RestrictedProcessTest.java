package io.floe.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreSettings;
import io.floe.storage.TestLog;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A store with default settings, as the embedded log opens it, in a process with few rights.
class RestrictedProcessTest {
  private static final int DESCRIPTORS = 256;
  private static final int SEGMENTS = 300;

  @TempDir Path directory;

  @Test
  void worksWithFewDescriptorsAndWithoutNativeAccess() throws Exception {
    Path output = directory.resolve("output");
    Process process =
        new ProcessBuilder(
                "sh",
                "-c",
                "ulimit -n " + DESCRIPTORS + " && exec \"$0\" \"$@\"",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
                "--illegal-native-access=deny",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Program.class.getName(),
                directory.resolve("store").toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(process.waitFor(120, TimeUnit.SECONDS)).isTrue();
    } finally {
      process.destroyForcibly();
    }
    assertThat(Files.readString(output))
        .contains("falling back to file channels")
        .contains("floe.store.open-files-max is lowered from 4096")
        .contains("read " + SEGMENTS + " records with file_channel");
  }

  /// Writes more segments than it has descriptors, and reads them all at once after a restart.
  static final class Program {
    private Program() {}

    public static void main(String[] args) throws Exception {
      StoreSettings settings = StoreSettings.of(Path.of(args[0]));
      try (SegmentStore store = SegmentStores.open(settings)) {
        for (int id = 1; id <= SEGMENTS; id++) {
          TestLog.open(store, TestLog.spec(id, 0, false)).append(TestLog.batch(10, id, 1));
        }
      }
      try (SegmentStore store = SegmentStores.open(settings)) {
        List<LogSlice> slices = new ArrayList<>();
        for (int id = 1; id <= SEGMENTS; id++) {
          slices.add(store.reads().read(new SegmentId(id), 0, 1, 1 << 20));
        }
        long records = slices.stream().mapToLong(LogSlice::nextOffset).sum();
        System.out.println("read " + records + " records with " + store.ioName());
      }
    }
  }
}
