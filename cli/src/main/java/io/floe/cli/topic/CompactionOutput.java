package io.floe.cli.topic;

import com.fasterxml.jackson.core.JsonGenerator;
import io.floe.api.admin.PartitionCompaction;
import io.floe.api.admin.PartitionCompaction.State;
import io.floe.cli.output.Json;
import io.floe.cli.output.TextTable;
import io.floe.model.metadata.CompactionState.Pass;
import io.floe.model.units.Durations;
import io.floe.model.units.Sizes;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Prints the state of compaction for `floe topic describe`.
final class CompactionOutput {
  private CompactionOutput() {}

  /// Nothing for a topic that is not compacted.
  static List<String> lines(List<PartitionCompaction> partitions) {
    if (partitions.isEmpty()) {
      return List.of();
    }
    TextTable table =
        new TextTable(
            "partition",
            "clean offset",
            "dirty ratio",
            "state",
            "last pass",
            "took",
            "before",
            "after");
    List<String> problems = new ArrayList<>();
    for (PartitionCompaction each : partitions) {
      Pass pass = each.lastPass();
      table.row(
          Integer.toString(each.partition()),
          Long.toString(each.cleanOffset()),
          each.state() == State.UNKNOWN
              ? "-"
              : String.format(Locale.ROOT, "%.2f", each.dirtyRatio()),
          word(each.state()) + (each.state().isRunning() ? " " + percent(each.progress()) : ""),
          pass == null
              ? "never"
              : Instant.ofEpochMilli(pass.finishedMillis())
                  .truncatedTo(ChronoUnit.SECONDS)
                  .toString(),
          pass == null ? "-" : Durations.seconds(pass.durationMillis()),
          pass == null ? "-" : Sizes.describe(pass.bytesBefore()),
          pass == null ? "-" : Sizes.describe(pass.bytesAfter()));
      if (each.problem() != null) {
        problems.add(
            "WARNING compaction of partition %d is blocked: %s (floe doctor says what to do)"
                .formatted(each.partition(), each.problem()));
      }
    }
    List<String> lines = new ArrayList<>(List.of("compaction:"));
    lines.addAll(table.lines());
    lines.addAll(problems);
    return lines;
  }

  static void writeJson(JsonGenerator json, PartitionCompaction partition) throws IOException {
    boolean isKnown = partition.state() != State.UNKNOWN;
    json.writeStartObject();
    json.writeStringField("state", word(partition.state()));
    json.writeNumberField("cleanOffset", partition.cleanOffset());
    Json.known(json, "cleanBytes", isKnown ? partition.cleanBytes() : -1);
    Json.known(json, "dirtyBytes", isKnown ? partition.dirtyBytes() : -1);
    writeFraction(json, "dirtyRatio", isKnown, partition.dirtyRatio());
    writeFraction(json, "progress", partition.state().isRunning(), partition.progress());
    json.writeStringField("problem", partition.problem());
    json.writeFieldName("lastPass");
    Pass pass = partition.lastPass();
    if (pass != null) {
      json.writeStartObject();
      json.writeNumberField("finishedAt", pass.finishedMillis());
      json.writeNumberField("durationMillis", pass.durationMillis());
      json.writeNumberField("bytesBefore", pass.bytesBefore());
      json.writeNumberField("bytesAfter", pass.bytesAfter());
      json.writeEndObject();
    } else {
      json.writeNull();
    }
    json.writeEndObject();
  }

  private static void writeFraction(JsonGenerator json, String name, boolean isKnown, double value)
      throws IOException {
    if (isKnown) {
      json.writeNumberField(name, value);
    } else {
      json.writeNullField(name);
    }
  }

  static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  static String percent(double fraction) {
    return (int) (100 * fraction) + "%";
  }
}
