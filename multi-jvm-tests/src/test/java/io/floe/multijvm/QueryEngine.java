package io.floe.multijvm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.floe.cli.process.Launcher;
import io.floe.multijvm.cluster.Pyiceberg;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// An engine that `query_engine.py` embeds. It reaches a node's catalog by the statements in the
/// guide to tables.
enum QueryEngine {
  DUCKDB("DuckDB", "lake.floe.\"%s\""),
  CLICKHOUSE("ClickHouse", "lake.`floe.%s`");

  static final String MISSING =
      "DuckDB and chDB are not installed: put python3 with pip on the PATH to have them installed";

  private static final String GUIDES_ADDRESS = "127.0.0.1:9640";
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private final String title;
  private final String tableFormat;

  QueryEngine(String title, String tableFormat) {
    this.title = title;
    this.tableFormat = tableFormat;
  }

  /// @param example the rows of the guide's query
  /// @param tables as [Pyiceberg#tables] has them
  record Results(JsonNode example, JsonNode tables) {}

  static boolean areInstalled() {
    return Files.exists(Launcher.home().resolve("target/engines/installed.txt"));
  }

  /// Runs the guide's example, and then reads these tables.
  ///
  /// @param http the address of a node
  Results read(Path home, String http, Collection<String> tables)
      throws IOException, InterruptedException {
    List<String> example = List.of(example().replace(GUIDES_ADDRESS, http).split(";\n"));
    List<String> command = new ArrayList<>(Pyiceberg.isolated(home));
    command.add(
        "PYTHONPATH=%1$s/target/engines:%1$s/target/pyiceberg:%1$s/multi-jvm-tests/src/main/python"
            .formatted(Launcher.home()));
    Path script = Launcher.home().resolve("multi-jvm-tests/src/test/python/query_engine.py");
    command.add(Launcher.home().resolve("target/engines/python3").toString());
    command.addAll(List.of("-B", script.toString(), name().toLowerCase(Locale.ROOT)));
    command.addAll(example);
    tables.forEach(table -> command.add("SELECT * FROM " + tableFormat.formatted(table)));
    JsonNode results = Pyiceberg.JSON.readTree(Commands.run("", command, LIMIT).ok().out());
    ObjectNode rows = Pyiceberg.JSON.createObjectNode();
    tables.forEach(table -> rows.set(table, results.get(example.size() + rows.size())));
    return new Results(results.get(example.size() - 1), rows);
  }

  private String example() throws IOException {
    Matcher block =
        Pattern.compile("```sql\n-- " + title + "\n(.*?)```", Pattern.DOTALL)
            .matcher(Files.readString(Launcher.home().resolve("docs/guides/tables.md")));
    if (!block.find()) {
      throw new AssertionError("the guide has no example for " + title);
    }
    return block.group(1);
  }
}
