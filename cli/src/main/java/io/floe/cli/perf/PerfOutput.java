package io.floe.cli.perf;

import io.floe.adminclient.LoadResult;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.Json;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// How `floe perf` shows its results.
final class PerfOutput {
  @Option(names = "--json", description = "Print the result as one JSON object.")
  boolean isJson;

  @Option(
      names = "--histogram",
      paramLabel = "FILE",
      description = "Write the latency distribution, in milliseconds, in HdrHistogram's format.")
  @Nullable Path histogram;

  private final Terminal terminal = Terminal.standardError();
  private double elapsedSeconds;

  Terminal terminal() {
    return terminal;
  }

  /// Fails before the run, not after it, if the file cannot be written.
  void prepare() {
    writeHistogram(new byte[0], StandardOpenOption.APPEND);
  }

  void second(LoadResult result) {
    elapsedSeconds += result.seconds();
    terminal.say(
        String.format(
            Locale.ROOT,
            "%4.0f s  %,11.0f records/s  %,8.1f MiB/s  p50 %,7.2f ms  p99 %,7.2f ms%s",
            elapsedSeconds,
            result.recordsPerSecond(),
            result.mibPerSecond(),
            result.latencyMillis(50),
            result.latencyMillis(99),
            result.errors().isEmpty() ? "" : "  " + errors(result)));
  }

  /// @param verb what happened to the records
  void total(String topic, String verb, LoadResult result) {
    try (StandardOutput out = StandardOutput.open()) {
      if (isJson) {
        json(out, topic, result);
      } else {
        text(out, verb, result);
      }
    }
    ByteArrayOutputStream distribution = new ByteArrayOutputStream();
    result
        .latencyNanos()
        .outputPercentileDistribution(
            new PrintStream(distribution, true, StandardCharsets.UTF_8), 1e6);
    writeHistogram(distribution.toByteArray(), StandardOpenOption.TRUNCATE_EXISTING);
  }

  private static void text(StandardOutput out, String verb, LoadResult result) {
    out.line(
        String.format(
            Locale.ROOT,
            "%,d records %s in %.1f s: %,.0f records/s, %,.1f MiB/s",
            result.records(),
            verb,
            result.seconds(),
            result.recordsPerSecond(),
            result.mibPerSecond()));
    if (result.latencyNanos().getTotalCount() > 0) {
      out.line(
          String.format(
              Locale.ROOT,
              "request latency: p50 %,.2f ms, p99 %,.2f ms, p99.9 %,.2f ms, max %,.2f ms",
              result.latencyMillis(50),
              result.latencyMillis(99),
              result.latencyMillis(99.9),
              result.latencyMillis(100)));
    }
    if (!result.errors().isEmpty()) {
      out.line("errors: " + errors(result));
    }
  }

  private static String errors(LoadResult result) {
    return new TreeMap<>(result.errors())
        .entrySet().stream()
            .map(error -> error.getValue() + " " + error.getKey())
            .collect(Collectors.joining(", "));
  }

  private static void json(StandardOutput out, String topic, LoadResult result) {
    Json.line(
        out,
        json -> {
          json.writeStringField("topic", topic);
          json.writeNumberField("seconds", result.seconds());
          json.writeNumberField("records", result.records());
          json.writeNumberField("bytes", result.bytes());
          json.writeNumberField("requests", result.latencyNanos().getTotalCount());
          json.writeNumberField("recordsPerSecond", result.recordsPerSecond());
          json.writeNumberField("mibPerSecond", result.mibPerSecond());
          json.writeObjectFieldStart("latencyMillis");
          json.writeNumberField("p50", result.latencyMillis(50));
          json.writeNumberField("p99", result.latencyMillis(99));
          json.writeNumberField("p999", result.latencyMillis(99.9));
          json.writeNumberField("max", result.latencyMillis(100));
          json.writeEndObject();
          json.writeObjectFieldStart("errors");
          for (var error : new TreeMap<>(result.errors()).entrySet()) {
            json.writeNumberField(error.getKey(), error.getValue());
          }
          json.writeEndObject();
        });
  }

  private void writeHistogram(byte[] bytes, StandardOpenOption mode) {
    if (histogram != null) {
      try {
        Files.write(histogram, bytes, StandardOpenOption.CREATE, mode);
      } catch (IOException e) {
        throw new CommandFailure("--histogram: cannot write " + histogram + ": " + e, e);
      }
    }
  }
}
