package io.floe.multijvm.cluster;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.floe.cli.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Reads tables with pyiceberg, which shares no code with the nodes. `read_table.py` describes the
/// form of the rows.
///
/// Errors: an `IOException` has what Python printed.
///
/// @param directory the reader's home, which also takes its output
/// @param properties those of pyiceberg's catalog
public record Pyiceberg(Path directory, Map<String, ?> properties) {
  /// What to tell the user unless [#isInstalled].
  public static final String MISSING =
      "pyiceberg is not installed: put python3 with pip on the PATH to have it installed";

  /// Keeps all digits of a decimal.
  public static final ObjectMapper JSON =
      new ObjectMapper().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

  private static final Duration LIMIT = Duration.ofMinutes(3);

  private static Path packages() {
    return Launcher.home().resolve("target/pyiceberg");
  }

  public static boolean isInstalled() {
    // This file is copied last.
    return Files.exists(packages().resolve("installed.txt"));
  }

  /// A command prefix that hides the user's proxies, credentials and catalogs from a reader, and
  /// forbids AWS's libraries to ask the instance metadata service. More variables may follow it.
  public static List<String> isolated(Path home) {
    return List.of(
        "env",
        "-i",
        "-C",
        home.toString(),
        "HOME=" + home.toAbsolutePath(),
        "PATH=" + System.getenv("PATH"),
        "LANG=C.UTF-8",
        "AWS_EC2_METADATA_DISABLED=true");
  }

  /// The rows of each table that the catalog lists, by its name.
  public JsonNode tables() throws IOException, InterruptedException {
    return run("tables");
  }

  public List<JsonNode> rows(String table) throws IOException, InterruptedException {
    return run("rows", table).valueStream().toList();
  }

  /// Evenly spaced snapshots up to the current one, each with its `sequence`, `summary` and `rows`.
  public List<JsonNode> snapshots(String metadataLocation, int countMax)
      throws IOException, InterruptedException {
    return run("snapshots", metadataLocation, Integer.toString(countMax)).valueStream().toList();
  }

  private JsonNode run(String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(isolated(directory));
    command.addAll(List.of("PYTHONPATH=" + packages(), packages() + "/python3"));
    command.add(
        Launcher.home().resolve("multi-jvm-tests/src/main/python/read_table.py").toString());
    command.add(JSON.writeValueAsString(properties));
    command.addAll(List.of(arguments));
    Path out = Files.createTempFile(directory, "pyiceberg", ".json");
    Path err = Files.createTempFile(directory, "pyiceberg", ".log");
    Process process =
        new ProcessBuilder(command)
            .redirectOutput(out.toFile())
            .redirectError(err.toFile())
            .start();
    try {
      if (!process.waitFor(LIMIT)) {
        throw new IOException("pyiceberg still runs after " + LIMIT + ": " + Files.readString(err));
      }
      if (process.exitValue() != 0) {
        throw new IOException("pyiceberg failed: " + Files.readString(err));
      }
      return JSON.readTree(out.toFile());
    } finally {
      process.destroyForcibly();
      Files.delete(out);
      Files.delete(err);
    }
  }
}
