package io.floe.cli.recovery;

import com.fasterxml.jackson.core.JsonGenerator;
import io.floe.actors.node.ClusterRecovery.Stage;
import io.floe.cli.output.Json;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.TextTable;
import io.floe.model.NodeId;
import io.floe.model.metadata.RecoveryReport;
import io.floe.model.metadata.RecoveryReport.Partition;
import io.floe.model.metadata.RecoveryReport.Quarantined;
import io.floe.model.metadata.RecoveryReport.Range;
import io.floe.model.metadata.RecoveryReport.Risk;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Prints a [RecoveryReport] as text or JSON.
///
/// @param isKept false for a dry run, whose new cluster id and reason mean nothing
/// @param isRestore whether the records come from the object store instead of from survivors
record ReportWriter(RecoveryReport report, boolean isKept, boolean isRestore) {
  ReportWriter(RecoveryReport report, boolean isKept) {
    this(report, isKept, false);
  }

  /// The report as a recovered directory keeps it, by file name.
  Map<String, byte[]> files() {
    return Map.of(
        "report.txt", render(this::writeText),
        "report.json", render(out -> writeJson(out, Stage.APPLIED)));
  }

  private static byte[] render(Consumer<StandardOutput> writer) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (StandardOutput out = new StandardOutput(bytes)) {
      writer.accept(out);
    }
    return bytes.toByteArray();
  }

  void writeText(StandardOutput out) {
    out.line(
        "cluster     "
            + report.previousClusterId()
            + (isKept ? ", from now on " + report.clusterId() : ""));
    if (isKept) {
      out.line("reason      " + report.reason());
    }
    out.line(
        "metadata    %s, up to entry %s, feature level %s"
            .formatted(report.source(), report.sourceIndex(), report.featureLevel().number()));
    if (!isRestore) {
      out.line(
          "survivors   " + nodes(report.survivors()) + " (first voter: " + report.voter() + ")");
      out.line("lost nodes  " + nodes(report.lostNodes()));
    }
    writePartitions(out);
    writeQuarantine(out);
    out.line("");
    report.warnings().forEach(warning -> out.line("warning: " + warning));
  }

  private static String nodes(List<NodeId> nodes) {
    return nodes.isEmpty()
        ? "none"
        : nodes.stream().map(NodeId::toString).collect(Collectors.joining(", "));
  }

  private void writePartitions(StandardOutput out) {
    out.line("");
    if (report.partitions().isEmpty()) {
      out.line("The surviving metadata has no topics.");
      return;
    }
    Set<Risk> risks = EnumSet.noneOf(Risk.class);
    TextTable table = new TextTable("partition", "records kept", "next offset");
    List<String> losses = new ArrayList<>(List.of("possibly lost offsets"));
    for (Partition partition : report.partitions()) {
      table.row(
          partition.topic() + "-" + partition.id().index(),
          Long.toString(partition.keptRecords()),
          Long.toString(partition.nextOffset()));
      partition.ranges().forEach(range -> risks.add(range.risk()));
      losses.add(
          partition.ranges().stream().map(ReportWriter::range).collect(Collectors.joining(", ")));
    }
    List<String> lines = table.lines();
    for (int i = 0; i < lines.size(); i++) {
      out.line(lines.get(i) + "  " + losses.get(i));
    }
    out.line("");
    risks.forEach(
        risk -> out.line(word(risk) + ": " + (isRestore ? restoreMeaning(risk) : meaning(risk))));
  }

  private static String range(Range range) {
    return (range.risk() == Risk.UNKNOWN
            ? "from " + range.from()
            : offsets(range.from(), range.to()))
        + " "
        + word(range.risk());
  }

  private static String offsets(long from, long to) {
    return to - from == 1 ? Long.toString(from) : from + "-" + (to - 1);
  }

  private static String restoreMeaning(Risk risk) {
    return switch (risk) {
      case MISSING -> "these offsets were not uploaded.";
      case DAMAGED -> "some of these offsets cannot be read from the object store.";
      case UNKNOWN -> "the restore point ends here; whatever was written from here on is lost.";
      case UNCONFIRMED, STALE -> meaning(risk);
    };
  }

  private static String meaning(Risk risk) {
    return switch (risk) {
      case MISSING -> "no survivor has these offsets.";
      case DAMAGED -> "a survivor has these offsets but cannot read them.";
      case UNCONFIRMED ->
          "kept and readable. If the survivor was cut off before the loss, the last of these may"
              + " never have been acknowledged, and other records may have had their offsets.";
      case STALE ->
          "kept and readable, but perhaps compacted less than later offsets. A deleted key may be"
              + " back here, and a transaction whose marker was removed counts as aborted.";
      case UNKNOWN ->
          "the survivors know nothing from here on; whatever was written there is lost.";
    };
  }

  private void writeQuarantine(StandardOutput out) {
    if (report.quarantined().isEmpty()) {
      return;
    }
    out.line("");
    out.line("Quarantined replicas; 'floe inspect segment FILE --records' reads them:");
    TextTable table = new TextTable("node", "segment", "partition", "offsets", "cause");
    for (Quarantined replica : report.quarantined()) {
      boolean isKnown = replica.topic() != null;
      table.row(
          replica.node().toString(),
          replica.segment().toString(),
          isKnown ? replica.topic() + "-" + replica.partition() : "-",
          isKnown ? offsets(replica.from(), replica.to()) : "-",
          word(replica.cause()));
    }
    table.lines().forEach(out::line);
  }

  private static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  void writeJson(StandardOutput out, Stage stage) {
    Json.line(
        out,
        json -> {
          json.writeStringField("stage", word(stage));
          json.writeStringField("previousClusterId", report.previousClusterId());
          json.writeStringField("clusterId", isKept ? report.clusterId() : null);
          json.writeStringField("reason", isKept ? report.reason() : null);
          json.writeStringField("source", report.source());
          json.writeNumberField("sourceIndex", report.sourceIndex());
          json.writeNumberField("featureLevel", report.featureLevel().number());
          json.writeNumberField("voter", report.voter().value());
          Json.numbers(json, "survivors", report.survivors().stream().map(NodeId::value).toList());
          Json.numbers(json, "lostNodes", report.lostNodes().stream().map(NodeId::value).toList());
          json.writeArrayFieldStart("partitions");
          for (Partition partition : report.partitions()) {
            write(json, partition);
          }
          json.writeEndArray();
          json.writeArrayFieldStart("quarantined");
          for (Quarantined replica : report.quarantined()) {
            write(json, replica);
          }
          json.writeEndArray();
          Json.strings(json, "warnings", report.warnings());
        });
  }

  private static void write(JsonGenerator json, Partition partition) throws IOException {
    json.writeStartObject();
    json.writeStringField("topic", partition.topic());
    json.writeNumberField("partition", partition.id().index());
    json.writeNumberField("deletedBelow", partition.deletedBelow());
    json.writeNumberField("keptRecords", partition.keptRecords());
    json.writeNumberField("nextOffset", partition.nextOffset());
    json.writeArrayFieldStart("possiblyLost");
    for (Range range : partition.ranges()) {
      json.writeStartObject();
      json.writeStringField("risk", word(range.risk()));
      json.writeNumberField("fromOffset", range.from());
      json.writeNumberField("toOffset", range.to());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeEndObject();
  }

  private static void write(JsonGenerator json, Quarantined replica) throws IOException {
    json.writeStartObject();
    json.writeNumberField("node", replica.node().value());
    json.writeNumberField("segment", replica.segment().value());
    json.writeStringField("cause", word(replica.cause()));
    json.writeStringField("topic", replica.topic());
    Json.known(json, "partition", replica.partition());
    Json.known(json, "fromOffset", replica.from());
    Json.known(json, "toOffset", replica.to());
    json.writeEndObject();
  }
}
