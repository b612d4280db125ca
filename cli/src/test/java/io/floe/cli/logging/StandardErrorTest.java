package io.floe.cli.logging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.http.rest.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// [NodeLogging#install] changes the whole JVM, so it gets one of its own.
@Tag("full")
final class StandardErrorTest {
  public static final class Program {
    private Program() {}

    public static void main(String[] arguments) {
      NodeLogging logging =
          NodeLogging.install(
              new LogSettings(true, Map.of(), 10, Duration.ofMinutes(1)), 1, text -> text);
      Logger library = Logger.getLogger("jul");
      library.warning("one");
      logging.levels().set("jul", "DEBUG", null, "test");
      library.fine("two");
      System.getLogger("system").log(System.Logger.Level.WARNING, "three");
      System.err.println("Köln");
      throw new IllegalStateException("five");
    }
  }

  @Test
  void everyWayToStandardErrorGivesJson(@TempDir Path directory) throws Exception {
    Path err = directory.resolve("err");
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-Dlogback.configurationFile=" + NodeLogging.class.getResource("/logback.xml"),
            "-cp",
            System.getProperty("java.class.path"),
            Program.class.getName());
    // The JVM announces these on standard error.
    builder.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"));
    Process process = builder.redirectError(err.toFile()).start();
    try {
      assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
    } finally {
      process.destroyForcibly();
    }

    List<JsonNode> lines =
        Files.readAllLines(err).stream().map(line -> Json.parse(line.getBytes(UTF_8))).toList();
    assertThat(lines)
        .map(line -> line.get("level").asText() + " " + line.get("message").asText())
        .containsExactly(
            "WARN one",
            "INFO log level changed",
            "DEBUG two",
            "WARN three",
            "WARN Köln",
            "ERROR uncaught exception in thread main");
    assertThat(lines.getLast().get("exception").asText()).contains("five");
  }
}
