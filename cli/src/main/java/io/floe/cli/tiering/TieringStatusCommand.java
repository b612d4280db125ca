package io.floe.cli.tiering;

import io.floe.cli.http.RouteOptions;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.Nouns;
import io.floe.cli.output.TextTable;
import io.floe.http.v1.admin.TieringOverview;
import io.floe.model.units.Sizes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `floe tiering status`.
@Command(
    name = "status",
    description = "Show the upload backlog, the restore points and the pins.",
    footer = {
      "",
      "Examples:",
      "  floe tiering status",
      "  floe tiering status --json | jq .backlogSegments"
    })
final class TieringStatusCommand implements Runnable {
  @Mixin HelpOption help = new HelpOption();

  @Mixin RouteOptions route = new RouteOptions();

  @Override
  public void run() {
    route.send("GET", "/v1/tiering", null, TieringOverview.class, TieringStatusCommand::text);
  }

  static List<String> text(TieringOverview status) {
    List<String> lines = new ArrayList<>();
    lines.add("cluster     " + status.clusterId());
    lines.add("store       " + Objects.requireNonNullElse(status.url(), "none"));
    if (status.problem() != null) {
      lines.add("problem     " + status.problem());
    }
    lines.add(
        "topics      "
            + status.topics()
            + (status.untieredTopics() == 0
                ? ""
                : ", and %s untiered, whose records are in no restore point"
                    .formatted(status.untieredTopics())));
    List<String> paused = status.paused();
    if (paused != null && !paused.isEmpty()) {
      lines.add(
          "paused      " + String.join(", ", paused) + " (newer records are in no restore point)");
    }
    lines.add(
        "uploaded    %s, %s, of which %s only there"
            .formatted(
                Nouns.counted(status.remoteSegments(), "segment"),
                Sizes.describe(status.remoteBytes()),
                Sizes.describe(status.evictedBytes())));
    lines.add("backlog     " + Nouns.counted(status.backlogSegments(), "segment"));
    lines.add(
        "last sweep  "
            + (status.lastSweepAt() == null ? "none" : "began " + time(status.lastSweepAt())));
    if (status.transitBytes() != null && !status.transitBytes().isEmpty()) {
      lines.add("transit     " + transit(status.transitBytes()));
    }
    String noPins = status.storeUnread() ? "unknown" : "none";
    lines.add(
        "pinned by   " + (status.pins().isEmpty() ? noPins : String.join(", ", status.pins())));
    addIfAny(lines, "ancestors   ", status.ancestors());
    addIfAny(lines, "retired     ", status.retired());
    addIfAny(lines, "behind      ", status.behind());
    lines.add("");
    if (status.points().isEmpty()) {
      lines.add("there is no restore point yet");
      return lines;
    }
    if (status.storeUnread()) {
      lines.add("these points were written, but the store could not be asked whether it has them:");
    }
    TextTable table = new TextTable("restore point", "taken", "size", "partitions behind");
    for (TieringOverview.Point point : status.points()) {
      table.row(
          Long.toString(point.number()),
          time(point.takenAt()),
          Sizes.describe(point.sizeBytes()),
          Integer.toString(point.partitionsBehind()));
    }
    lines.addAll(table.lines());
    return lines;
  }

  static String transit(Map<String, Long> bytes) {
    long total = bytes.values().stream().mapToLong(Long::longValue).sum();
    List<String> direct =
        bytes.entrySet().stream()
            .filter(each -> !each.getKey().equals("store"))
            .map(each -> each.getKey() + " " + Sizes.describe(each.getValue()))
            .toList();
    return "%s%% of this node's %s in the last minute went through the store%s"
        .formatted(
            100 * bytes.getOrDefault("store", 0L) / Math.max(1, total),
            Sizes.describe(total),
            direct.isEmpty() ? "" : "; directly: " + String.join(", ", direct));
  }

  private static void addIfAny(List<String> lines, String label, List<String> names) {
    if (!names.isEmpty()) {
      lines.add(label + String.join(", ", names));
    }
  }

  private static String time(long millis) {
    return Instant.ofEpochSecond(millis / 1000).toString();
  }
}
