package io.floe.cli.segment;

import io.floe.adminclient.ClusterConnection;
import io.floe.api.admin.TopicSegments;
import io.floe.api.admin.TopicSegments.Gap;
import io.floe.api.admin.TopicSegments.Segment;
import io.floe.api.admin.tunnel.ReportCodec;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.Json;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.TextTable;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `floe segment …`.
@Command(
    name = "segment",
    description = "List and verify the segments of partitions.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {SegmentCommand.ListSegments.class, SegmentVerifyCommand.class},
    footer = {"", "Examples:", "  floe segment list --topic orders", "  floe segment verify --all"})
public final class SegmentCommand implements Runnable {
  @Mixin HelpOption help = new HelpOption();

  @Spec @Nullable CommandSpec spec;

  @Override
  public void run() {
    if (spec != null) {
      throw new ParameterException(spec.commandLine(), "expected a subcommand: list or verify");
    }
  }

  /// `floe segment list`.
  @Command(
      name = "list",
      description = "List segments: offsets, epoch, writer and replicas.",
      footer = {
        "",
        "A replica is marked (down) when its node is unreachable, and (lost) when",
        "its disk was wiped or its node was removed. The newest 1,000 segments of",
        "each partition are listed; with --json, an object with olderSegments",
        "counts the rest. A segment is marked rewritten if compaction wrote it.",
        "",
        "Examples:",
        "  floe segment list --topic orders",
      })
  public static final class ListSegments implements Runnable {
    @Mixin HelpOption help = new HelpOption();

    @Mixin BootstrapOption node = new BootstrapOption();

    @Option(names = "--topic", paramLabel = "TOPIC", description = "Only this topic.")
    @Nullable String topic;

    @Option(names = "--json", description = "Print one JSON object per segment.")
    boolean isJson;

    @Override
    public void run() {
      try (ClusterConnection log = node.connect();
          StandardOutput out = StandardOutput.open()) {
        for (String name : topic == null ? log.topics().list() : List.of(topic)) {
          TopicSegments segments = log.segments().list(name);
          if (isJson) {
            writeJson(out, segments);
          } else {
            writeText(out, segments);
          }
        }
      }
    }

    public static void writeText(StandardOutput out, TopicSegments topic) {
      out.line("topic " + topic.topic());
      TextTable table =
          new TextTable(
              "partition",
              "segment",
              "epoch",
              "base",
              "end",
              "writer",
              "replicas",
              "acks",
              "state");
      for (Segment segment : topic.segments()) {
        table.row(
            Integer.toString(segment.partition()),
            segment.id().toString(),
            Integer.toString(segment.epoch()),
            Long.toString(segment.baseOffset()),
            segment.endOffset() < 0 ? "-" : Long.toString(segment.endOffset()),
            segment.writer().toString(),
            segment.isEvicted()
                ? "object store"
                : String.join(",", ReportCodec.encodeReplicas(segment.replicas())),
            Integer.toString(segment.ackQuorum()),
            ReportCodec.encodeState(segment.state())
                + (segment.isRewritten() ? ", rewritten" : ""));
      }
      table.lines().forEach(out::line);
      if (topic.omitted() > 0) {
        out.line(topic.omitted() + " older segments are not listed");
      }
      for (Gap gap : topic.gaps()) {
        out.line(
            "partition "
                + gap.partition()
                + ": segment "
                + gap.segment()
                + " was sealed by force at "
                + gap.fromOffset()
                + ", records may be lost; the log continues at "
                + gap.toOffset()
                + " ("
                + gap.reason()
                + ")");
      }
    }

    public static void writeJson(StandardOutput out, TopicSegments topic) {
      for (Segment segment : topic.segments()) {
        Json.line(
            out,
            json -> {
              json.writeStringField("topic", topic.topic());
              json.writeNumberField("partition", segment.partition());
              json.writeNumberField("segment", segment.id().value());
              json.writeNumberField("epoch", segment.epoch());
              json.writeNumberField("baseOffset", segment.baseOffset());
              if (segment.endOffset() < 0) {
                json.writeNullField("endOffset");
              } else {
                json.writeNumberField("endOffset", segment.endOffset());
              }
              json.writeNumberField("writer", segment.writer().value());
              Json.strings(json, "replicas", ReportCodec.encodeReplicas(segment.replicas()));
              // An earlier name of the same field.
              Json.strings(json, "copies", ReportCodec.encodeReplicas(segment.replicas()));
              json.writeNumberField("ackQuorum", segment.ackQuorum());
              json.writeStringField("state", ReportCodec.encodeState(segment.state()));
              json.writeBooleanField("rewritten", segment.isRewritten());
            });
      }
      if (topic.omitted() > 0) {
        Json.line(
            out,
            json -> {
              json.writeStringField("topic", topic.topic());
              json.writeNumberField("olderSegments", topic.omitted());
            });
      }
      for (Gap gap : topic.gaps()) {
        Json.line(
            out,
            json -> {
              json.writeStringField("topic", topic.topic());
              json.writeNumberField("partition", gap.partition());
              json.writeNumberField("forcedSegment", gap.segment().value());
              json.writeNumberField("gapFrom", gap.fromOffset());
              json.writeNumberField("gapTo", gap.toOffset());
              json.writeStringField("reason", gap.reason());
            });
      }
    }
  }
}
