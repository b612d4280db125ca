package io.floe.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.client.embedded.EmbeddedFloe;
import io.floe.client.testkit.FloeTestKit;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The classes that [FloeTestKit] loads ahead, against those that a node's start loads today. Here,
/// since this module has the gateway, too.
final class ClassesAheadTest {
  private static final String LIST = "classes-ahead.txt";
  private static final double KNOWN_MIN = 0.9;

  @TempDir Path directory;

  /// A start without the kit, in a JVM of its own.
  public static final class Start {
    private Start() {}

    public static void main(String[] arguments) throws Exception {
      try (EmbeddedFloe floe = EmbeddedFloe.start(Path.of(arguments[0]))) {
        floe.createTopic("t", 1);
      }
    }
  }

  @Test
  void theListHasNearlyAllThatAStartLoads() throws Exception {
    List<String> loaded = loadedByAStart();
    Path fresh = Files.write(Path.of("target", LIST), loaded);
    Set<String> listed;
    try (InputStream list = FloeTestKit.class.getResourceAsStream(LIST)) {
      listed =
          new String(list.readAllBytes(), StandardCharsets.UTF_8)
              .lines()
              .collect(Collectors.toSet());
    }
    assertThat(loaded).hasSizeGreaterThan(1_000);
    assertThat(loaded)
        .as("a node without a table loads none of its libraries")
        .noneMatch(name -> name.matches("org.apache.(iceberg|parquet|hadoop).*"));
    assertThat((double) loaded.stream().filter(listed::contains).count() / loaded.size())
        .as("known share; copy %s over %s in the resources of client", fresh.toAbsolutePath(), LIST)
        .isGreaterThan(KNOWN_MIN);
  }

  /// In their order; not those that the JVM makes up or has in its archive.
  private List<String> loadedByAStart() throws Exception {
    Path log = directory.resolve("classes.log");
    Path output = directory.resolve("output");
    Process start =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@" + Path.of(System.getProperty("floe.root"), "config", "jvm.options"),
                "-XX:TieredStopAtLevel=1",
                "-Xlog:class+load:file=" + log + ":none",
                "-cp",
                System.getProperty("java.class.path"),
                Start.class.getName(),
                directory.resolve("data").toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(start.waitFor(2, TimeUnit.MINUTES)).isTrue();
      assertThat(start.exitValue()).as(Files.readString(output)).isZero();
    } finally {
      start.destroyForcibly();
    }
    return Files.readAllLines(log).stream()
        .filter(line -> line.contains(" source: file:") || line.contains(" source: jrt:"))
        .map(line -> line.substring(0, line.indexOf(' ')))
        .filter(name -> !name.startsWith(getClass().getName()))
        .toList();
  }
}
