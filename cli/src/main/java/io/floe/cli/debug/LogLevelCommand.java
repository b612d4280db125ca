package io.floe.cli.debug;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.cli.http.ApiClient;
import io.floe.cli.http.HttpOption;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.ExitCodes;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.TextTable;
import io.floe.http.diagnostics.Level;
import io.floe.http.diagnostics.LogLevel;
import io.floe.model.units.Durations;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `floe debug log-level`.
@Command(
    name = "log-level",
    description = "Show the log levels of a running node, or change one until the node restarts.",
    sortOptions = false,
    footer = {
      "",
      "Examples:",
      "  floe debug log-level",
      "  floe debug log-level io.floe.gateway debug --for 10m --node 2",
      "  floe debug log-level io.floe.gateway --reset --node 2",
    })
final class LogLevelCommand implements Callable<Integer> {
  @Mixin HelpOption help = new HelpOption();

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "LOGGER",
      description = "A package or class, or ROOT. Without it, the levels are listed.")
  @Nullable String logger;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "LEVEL",
      description = "trace, debug, info, warn, error or off.")
  @Nullable Level level;

  @Option(
      names = "--for",
      paramLabel = "DURATION",
      description = "Undo the change after this time, such as 10m; at most 7d.")
  @Nullable String duration;

  @Option(names = "--reset", description = "Give LOGGER the level that it had at the start.")
  boolean isReset;

  @Option(names = "--node", paramLabel = "ID", description = "The node (default: that of --http).")
  @Nullable Integer node;

  @Option(names = "--json", description = "Print one JSON object for each logger.")
  boolean isJson;

  @Mixin HttpOption http = new HttpOption();

  @Override
  public Integer call() {
    Iterable<JsonNode> levels = request(http.client());
    try (StandardOutput out = StandardOutput.open()) {
      if (isJson) {
        levels.forEach(each -> out.line(each.toString()));
      } else {
        table(levels).lines().forEach(out::line);
      }
    }
    return ExitCodes.OK;
  }

  private Iterable<JsonNode> request(ApiClient client) {
    if (duration != null && level == null) {
      throw CommandFailure.usage("--for needs a LOGGER and a LEVEL");
    }
    String levels = "/v1/nodes/" + Objects.toString(node, "self") + "/log-levels";
    if (logger == null && !isReset) {
      return client.list(levels).path("items");
    }
    if (logger == null || logger.isEmpty() || isReset == (level != null)) {
      throw CommandFailure.usage("give a LOGGER with either a LEVEL or --reset");
    }
    String target = levels + "/" + ApiClient.encode(logger);
    if (level == null) {
      return List.of(client.send("DELETE", target, null));
    }
    Map<String, Object> change = new HashMap<>(Map.of("level", level));
    if (duration != null) {
      change.put("durationSeconds", seconds(duration));
    }
    return List.of(client.send("PUT", target, change));
  }

  private static long seconds(String duration) {
    long millis = Durations.parseMillis(duration).orElse(0);
    if (millis < 1_000 || millis > LogLevel.DURATION_MAX.toMillis()) {
      throw CommandFailure.usage("--for '" + duration + "' is not a duration from 1s to 7d");
    }
    return Math.ceilDiv(millis, 1_000);
  }

  private static TextTable table(Iterable<JsonNode> levels) {
    TextTable table = new TextTable("logger", "level", "until");
    for (JsonNode each : levels) {
      String until = each.path("changed").asBoolean() ? "restart" : "-";
      if (each.hasNonNull("expiresAt")) {
        Instant end = Instant.ofEpochMilli(each.path("expiresAt").asLong());
        until = end.truncatedTo(ChronoUnit.SECONDS).toString();
      }
      table.row(each.path("logger").asText(), each.path("level").asText(), until);
    }
    return table;
  }
}
