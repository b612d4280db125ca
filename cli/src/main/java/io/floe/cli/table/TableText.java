package io.floe.cli.table;

import io.floe.api.table.TableStatus.Contents;
import io.floe.api.table.TableStatus.Partition;
import io.floe.cli.output.Nouns;
import io.floe.cli.output.TextTable;
import io.floe.http.v1.admin.TableView;
import io.floe.model.units.Durations;
import io.floe.model.units.Sizes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// What `floe table` prints for people.
final class TableText {
  private static final String UNKNOWN = "-";

  private TableText() {}

  static List<String> list(List<TableView> tables) {
    if (tables.isEmpty()) {
      return List.of("no tables");
    }
    TextTable text =
        new TextTable("TABLE", "MODE", "STATE", "ROWS", "ERROR ROWS", "SIZE", "LAG", "BEHIND");
    for (TableView table : tables) {
      Contents contents = table.contents();
      text.row(
          table.name(),
          table.mode(),
          table.state(),
          contents == null ? UNKNOWN : Long.toString(contents.rows()),
          contents == null ? UNKNOWN : Long.toString(contents.errorRows()),
          contents == null ? UNKNOWN : Sizes.describe(contents.sizeBytes()),
          lag(table.partitions()),
          behind(table));
    }
    List<String> lines = new ArrayList<>(text.lines());
    List<String> notes = new ArrayList<>();
    for (TableView table : tables) {
      if (table.problem() != null) {
        notes.add(condition(table));
      }
      int warnings = warnings(table).size();
      if (warnings > 0) {
        notes.add(
            "table %s may differ from its source: 'floe table status %s' shows %s"
                .formatted(table.name(), table.name(), Nouns.counted(warnings, "warning")));
      }
    }
    section(lines, notes);
    return lines;
  }

  static List<String> status(TableView table) {
    List<String> lines = new ArrayList<>();
    lines.add(condition(table));
    warnings(table).forEach(each -> lines.add("warning: " + each));
    lines.add("mode: " + table.mode());
    lines.add("catalog: " + (table.catalog() == null ? "built in" : "profile " + table.catalog()));
    lines.add("location: " + Objects.toString(table.location(), UNKNOWN));
    lines.add("worker: " + (table.worker() == null ? "none" : "node " + table.worker()));
    lines.add("behind: " + behind(table));
    Contents contents = table.contents();
    if (contents != null) {
      lines.add("last commit: " + Instant.ofEpochMilli(contents.committedAtMillis()));
      lines.add("contents: " + summary(contents));
      if (contents.inexactRows() > 0) {
        lines.add(
            "In an inexact row, a column is null or rounded because its value does not fit, and _json has the value.");
      }
      section(lines, List.of("Columns:"));
      contents.columns().forEach(each -> lines.add("  " + each.name() + ": " + each.type()));
    }
    if (!table.partitions().isEmpty()) {
      TextTable text = new TextTable("PARTITION", "OFFSET", "END", "LAG");
      for (Partition each : table.partitions()) {
        text.row(
            Integer.toString(each.partition()),
            Long.toString(each.offset()),
            each.endOffset() < 0 ? UNKNOWN : Long.toString(each.endOffset()),
            lag(List.of(each)));
      }
      section(lines, text.lines());
    }
    return lines;
  }

  static List<String> flushed(TableView table) {
    return List.of(
        "table "
            + table.name()
            + " is flushed: "
            + summary(Objects.requireNonNull(table.contents())));
  }

  /// Its state and its problem.
  static String condition(TableView table) {
    return "table %s is %s%s"
        .formatted(
            table.name(), table.state(), table.problem() == null ? "" : ": " + table.problem());
  }

  private static List<String> warnings(TableView table) {
    return table.contents() == null ? List.of() : table.contents().warnings();
  }

  private static String summary(Contents contents) {
    String text =
        "%s, %s in %s"
            .formatted(
                Nouns.counted(contents.rows(), "row"),
                Sizes.describe(contents.sizeBytes()),
                Nouns.counted(contents.files(), "file"));
    if (contents.errorRows() > 0) {
      text += "; " + Nouns.counted(contents.errorRows(), "error row") + " written";
    }
    if (contents.inexactRows() > 0) {
      text += "; " + Nouns.counted(contents.inexactRows(), "inexact row") + " written";
    }
    if (contents.skippedOffsets() > 0) {
      text += "; " + Nouns.counted(contents.skippedOffsets(), "offset") + " skipped";
    }
    if (!contents.warnings().isEmpty()) {
      text += "; " + Nouns.counted(contents.warnings().size(), "warning");
    }
    return text;
  }

  private static String lag(List<Partition> partitions) {
    return partitions.isEmpty() || partitions.stream().anyMatch(each -> each.endOffset() < 0)
        ? UNKNOWN
        : Long.toString(
            partitions.stream()
                .mapToLong(each -> Math.max(0, each.endOffset() - each.offset()))
                .sum());
  }

  private static String behind(TableView table) {
    // An idle table is not behind, however long ago it last looked at its topic.
    long seconds = lag(table.partitions()).equals("0") ? 0 : table.lagMillis() / 1_000;
    return seconds < 60 ? seconds + " s" : Durations.describe(seconds * 1_000);
  }

  private static void section(List<String> lines, List<String> more) {
    if (!more.isEmpty()) {
      lines.add("");
      lines.addAll(more);
    }
  }
}
