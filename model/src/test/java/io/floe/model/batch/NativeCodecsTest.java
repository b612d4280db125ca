package io.floe.model.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.TemporaryDirectories;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Each library is loaded once in a JVM, so this needs a process of its own.
final class NativeCodecsTest {
  @TempDir Path directory;

  @Test
  void everyCodecWorksWithoutAUsableTemporaryDirectoryAndLeavesNoFile() throws Exception {
    // Not even root can create anything below a file.
    Path unusable = Files.createFile(directory.resolve("file")).resolve("tmp");
    Path alternative = Files.createDirectory(directory.resolve("alternative"));
    Path output = directory.resolve("output");
    ProcessBuilder builder =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Djava.io.tmpdir=" + unusable,
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Program.class.getName())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().put("TMPDIR", alternative.toString());
    Process process = builder.start();
    try {
      assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
    } finally {
      process.destroyForcibly();
    }
    assertThat(Files.readString(output))
        .contains("SNAPPY 100", "LZ4 100", "ZSTD 100", "created in " + alternative);
    assertThat(alternative).isEmptyDirectory();
  }

  static final class Program {
    private Program() {}

    public static void main(String[] args) throws Exception {
      for (Compression compression : Compression.values()) {
        BatchBuilder builder = new BatchBuilder(compression, 1 << 20);
        builder.begin(0);
        builder.append(1, null, ByteBuffer.allocate(100));
        RecordCursor cursor = new BatchReader(1 << 20).open(builder.build(), 0);
        while (cursor.next()) {
          ByteBuffer value = cursor.value();
          System.out.println(compression + " " + (value == null ? 0 : value.remaining()));
        }
      }
      Path created = TemporaryDirectories.create("floe-");
      System.out.println("created in " + created.getParent());
      Files.delete(created);
    }
  }
}
