package io.floe.multijvm;

import static org.junit.jupiter.api.Assumptions.abort;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.floe.multijvm.cluster.Pyiceberg;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Runs the jobs of `applications/spark` in a local Spark, on loopback.
final class Spark {
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final String CATALOG = "-Dspark.sql.catalog.lake";

  private final Path jars = Applications.jars("spark");
  private final Path jdk = jdk17();
  private final Path home;

  /// Skips the calling test without Spark or its JDK.
  Spark(Path directory) throws IOException {
    home = Files.createDirectory(directory.resolve("spark"));
  }

  /// `JAVA17_HOME`, or a JDK 17 in `/usr/lib/jvm`. Spark 4.1 does not run on JDK 25.
  private static Path jdk17() throws IOException {
    String given = System.getenv("JAVA17_HOME");
    if (given != null) {
      return Path.of(given);
    }
    Path parent = Path.of("/usr/lib/jvm");
    for (Path jdk : Files.isDirectory(parent) ? list(parent) : List.<Path>of()) {
      Path release = jdk.resolve("release");
      if (Files.exists(release) && Files.readString(release).contains("JAVA_VERSION=\"17")) {
        return jdk;
      }
    }
    return abort("Spark needs JDK 17: set JAVA17_HOME");
  }

  /// The rows of each table that a REST catalog lists, as [Pyiceberg#tables] has them.
  JsonNode tables(Map<String, String> catalog, String... javaOptions)
      throws IOException, InterruptedException {
    List<String> options = new ArrayList<>(List.of(javaOptions));
    options.add(CATALOG + "=org.apache.iceberg.spark.SparkCatalog");
    options.add(CATALOG + ".type=rest");
    catalog.forEach((key, value) -> options.add(CATALOG + "." + key + "=" + value));
    run(options, "tables");
    ObjectNode tables = Pyiceberg.JSON.createObjectNode();
    for (Path table : list(home.resolve("tables"))) {
      String name = table.getFileName().toString();
      tables.putArray(name).addAll(output("tables/" + name));
    }
    return tables;
  }

  /// Replaces the output `batch`, and continues the output `stream` from its checkpoint.
  void readTopic(String bootstrap, String topic) throws InterruptedException {
    run(List.of(), "kafka", bootstrap, topic);
  }

  List<JsonNode> output(String name) throws IOException {
    List<JsonNode> rows = new ArrayList<>();
    for (Path file : list(home.resolve(name))) {
      if (file.toString().endsWith(".json")) {
        for (String line : Files.readAllLines(file)) {
          rows.add(Pyiceberg.JSON.readTree(line));
        }
      }
    }
    return rows;
  }

  private void run(List<String> options, String... arguments) throws InterruptedException {
    Path sources = Applications.sources("spark");
    List<String> command = new ArrayList<>(Pyiceberg.isolated(home));
    command.addAll(List.of("SPARK_LOCAL_IP=127.0.0.1", jdk.resolve("bin/java").toString()));
    command.addAll(
        List.of(
            "@" + sources.resolve("jvm.options"),
            "-Duser.home=" + home,
            "-Djava.io.tmpdir=" + home));
    command.addAll(options);
    command.addAll(
        List.of("-cp", jars.resolve("*").toString(), sources.resolve("SparkJobs.java").toString()));
    command.addAll(List.of(arguments));
    Commands.run("", command, LIMIT).ok();
  }

  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.sorted().toList();
    }
  }
}
