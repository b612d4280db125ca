package io.floe.model.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.TemporaryDirectories;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Each library is loaded once in a JVM, so this needs a process of its own.
final class NativeCodecsTest {
  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"write", "read"})
  void everyCodecWorksWithoutAUsableTemporaryDirectoryAndLeavesNoFile(String mode)
      throws Exception {
    for (Compression compression : Compression.values()) {
      Files.write(directory.resolve(compression.name()), batch(compression));
    }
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
                Program.class.getName(),
                mode,
                directory.toString())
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
        .contains("SNAPPY true", "LZ4 true", "ZSTD true", "created in " + alternative);
    assertThat(alternative).isEmptyDirectory();
  }

  private static byte[] batch(Compression compression) {
    BatchBuilder builder = new BatchBuilder(compression, 1 << 20);
    builder.begin(0);
    builder.append(1, null, ByteBuffer.allocate(100));
    ByteBuffer built = builder.build();
    byte[] bytes = new byte[built.remaining()];
    built.get(bytes);
    return bytes;
  }

  /// Only compresses or only decompresses: neither may depend on the other having run.
  static final class Program {
    private Program() {}

    public static void main(String[] args) throws Exception {
      for (Compression compression : Compression.values()) {
        byte[] stored = Files.readAllBytes(Path.of(args[1], compression.name()));
        boolean works =
            args[0].equals("write")
                ? batch(compression).length > 0
                : new BatchReader(1 << 20).open(ByteBuffer.wrap(stored), 0).next();
        System.out.println(compression + " " + works);
      }
      Path created = TemporaryDirectories.create("floe-");
      System.out.println("created in " + created.getParent());
      Files.delete(created);
    }
  }
}
