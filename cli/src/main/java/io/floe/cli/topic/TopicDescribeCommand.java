package io.floe.cli.topic;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.TopicDescription;
import io.floe.adminclient.TopicDescription.PartitionDescription;
import io.floe.adminclient.TopicDescription.QuorumShortfall;
import io.floe.api.admin.CompactionReport;
import io.floe.api.admin.PreferredReplicas;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.Json;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.TextTable;
import io.floe.http.v1.records.KeyRoutes;
import io.floe.model.NodeId;
import io.floe.model.metadata.ConfigLayer;
import io.floe.model.metadata.OffsetGaps;
import io.floe.model.metadata.TopicConfigNotes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `floe topic describe`.
@Command(
    name = "describe",
    description = "Show partitions, offsets and settings of topics.",
    footer = {
      "",
      "Compaction leaves offsets without records, so the number of records of a",
      "compacted partition is an upper bound, shown as <=N.",
      "",
      "Examples:",
      "  floe topic describe orders",
      "  floe topic describe --json"
    })
public final class TopicDescribeCommand implements Runnable {
  @Mixin HelpOption help = new HelpOption();

  @Mixin BootstrapOption node = new BootstrapOption();

  @Parameters(paramLabel = "NAME", arity = "0..*", description = "Which topics; none for all.")
  List<String> names = List.of();

  @Option(names = "--json", description = "Print one JSON object per line, one for each topic.")
  boolean isJson;

  @Override
  public void run() {
    try (ClusterConnection log = node.connect();
        StandardOutput out = StandardOutput.open()) {
      boolean isFirst = true;
      for (String name : names.isEmpty() ? log.topics().list() : names) {
        TopicDescription topic = log.topics().describe(name);
        CompactionReport compaction = log.compaction().report(name);
        if (isJson) {
          writeJson(out, topic, compaction);
        } else {
          if (!isFirst) {
            out.line("");
          }
          writeText(out, topic, compaction, log.segments().gaps(name));
          KeyRoutes.Index index = KeyIndexOutput.ask(node, topic);
          if (index != null) {
            KeyIndexOutput.lines(index).forEach(line -> out.line("  " + line));
          }
        }
        isFirst = false;
      }
    }
  }

  public static void writeText(
      StandardOutput out,
      TopicDescription topic,
      CompactionReport compaction,
      Map<Integer, OffsetGaps> gaps) {
    out.line(topic.name() + "  " + topic.id());
    Map<String, String> notes = configNotes(topic);
    topic.configs().forEach((key, value) -> out.line(settingLine(key, value, notes.get(key))));
    for (ConfigLayer layer : topic.inherited()) {
      String source = TopicDefaultsCommand.word(layer.source()) + " default";
      String note = notes.get(layer.name());
      out.line(
          settingLine(layer.name(), layer.value(), note == null ? source : source + "; " + note));
    }
    Map<String, String> configured = topic.configured();
    if (configured.getOrDefault("cleanup.policy", "delete").contains("delete")) {
      topic.retentionDefaults().entrySet().stream()
          .filter(each -> !configured.containsKey(each.getKey()))
          .forEach(each -> out.line(settingLine(each.getKey(), each.getValue(), "default")));
    }
    int fewest = topic.partitions().stream().mapToInt(each -> each.isr().size()).min().orElse(0);
    if (topic.replicationFactor() > fewest) {
      // Nodes that should have a copy are named as replicas, too.
      boolean isShortOfNodes =
          topic.partitions().stream()
              .anyMatch(each -> each.replicas().size() < topic.replicationFactor());
      out.line(
          "  under-replicated: "
              + fewest
              + " of "
              + topic.replicationFactor()
              + (isShortOfNodes ? " (there are no more nodes)" : " (floe doctor says why)"));
    }
    if (topic.quorumShortfall() instanceof QuorumShortfall(int ackQuorum, int minInsync)) {
      out.line(
          "  WARNING the ack quorum is "
              + ackQuorum
              + ", below min.insync.replicas="
              + minInsync
              + " (floe doctor says what to do)");
    }
    topic.damagedSegments().forEach(damage -> out.line("  DAMAGED " + damage));
    if (topic.whyNotCompacted() != null) {
      out.line("  not compacted: " + topic.whyNotCompacted());
    }
    boolean isAssigned = topic.partitions().stream().anyMatch(each -> each.preferred() != null);
    List<String> columns =
        new ArrayList<>(
            List.of("partition", "leader", "epoch", "replicas", "earliest", "latest", "records"));
    if (isAssigned) {
      columns.add("preferred");
    }
    TextTable table = new TextTable(columns.toArray(String[]::new));
    for (PartitionDescription partition : topic.partitions()) {
      List<String> cells =
          List.of(
              Integer.toString(partition.index()),
              numberOrDash(partition.leader()),
              numberOrDash(partition.epoch()),
              partition.replicas().stream().map(String::valueOf).collect(Collectors.joining(",")),
              numberOrDash(partition.earliest()),
              numberOrDash(partition.latest()),
              records(partition, compaction, gaps.getOrDefault(partition.index(), OffsetGaps.NONE)),
              preference(partition.preferred()));
      table.row(cells.subList(0, columns.size()).toArray(String[]::new));
    }
    table.lines().forEach(line -> out.line("  " + line));
    CompactionOutput.lines(compaction.partitions()).forEach(line -> out.line("  " + line));
  }

  private static String settingLine(String name, String value, @Nullable String note) {
    return "  " + name + "=" + value + (note == null ? "" : " (" + note + ")");
  }

  private static String records(
      PartitionDescription partition, CompactionReport compaction, OffsetGaps gaps) {
    long offsets =
        partition.latest() < 0 ? -1 : gaps.count(partition.earliest(), partition.latest());
    boolean isBound = offsets > 0 && compaction.sparse().contains(partition.index());
    return (isBound ? "<=" : "") + numberOrDash(offsets);
  }

  /// Kafka's brokers, for which the notes would be wrong, report no replication factor.
  private static Map<String, String> configNotes(TopicDescription topic) {
    return topic.replicationFactor() < 0
        ? Map.of()
        : TopicConfigNotes.of(topic.configured(), topic.replicationFactor());
  }

  private static String preference(@Nullable PreferredReplicas preferred) {
    return preferred == null
        ? "auto"
        : preferred.nodes().stream().map(String::valueOf).collect(Collectors.joining(","))
            + (preferred.isReassigning() ? " (reassigning)" : "");
  }

  private static String numberOrDash(long number) {
    return number < 0 ? "-" : Long.toString(number);
  }

  public static void writeJson(
      StandardOutput out, TopicDescription topic, CompactionReport compaction) {
    Json.line(
        out,
        json -> {
          json.writeStringField("topic", topic.name());
          json.writeStringField("id", topic.id().toString());
          Json.strings(json, "configs", topic.configs());

          Json.strings(json, "retentionDefaults", topic.retentionDefaults());
          Json.known(json, "replicationFactor", topic.replicationFactor());
          // An earlier name of the same field.
          Json.known(json, "replicasWished", topic.replicationFactor());
          Json.strings(json, "configNotes", configNotes(topic));
          Json.strings(json, "damagedSegments", topic.damagedSegments());
          json.writeStringField("whyNotCompacted", topic.whyNotCompacted());
          json.writeFieldName("quorumBelowMinInsync");
          if (topic.quorumShortfall() instanceof QuorumShortfall(int ackQuorum, int minInsync)) {
            json.writeStartObject();
            json.writeNumberField("ackQuorum", ackQuorum);
            json.writeNumberField("minInsyncReplicas", minInsync);
            json.writeEndObject();
          } else {
            json.writeNull();
          }
          json.writeArrayFieldStart("inheritedConfigs");
          for (ConfigLayer layer : topic.inherited()) {
            json.writeStartObject();
            json.writeStringField("name", layer.name());
            json.writeStringField("value", layer.value());
            json.writeStringField("source", TopicDefaultsCommand.word(layer.source()));
            json.writeEndObject();
          }
          json.writeEndArray();
          json.writeArrayFieldStart("partitions");
          for (PartitionDescription partition : topic.partitions()) {
            json.writeStartObject();
            json.writeNumberField("partition", partition.index());
            Json.known(json, "leader", partition.leader());
            Json.known(json, "epoch", partition.epoch());
            Json.numbers(json, "replicas", partition.replicas());
            Json.numbers(json, "isr", partition.isr());
            PreferredReplicas preferred = partition.preferred();
            List<NodeId> nodes = preferred == null ? List.of() : preferred.nodes();
            Json.numbers(json, "preferredReplicas", nodes.stream().map(NodeId::value).toList());
            json.writeBooleanField("reassigning", preferred != null && preferred.isReassigning());
            Json.known(json, "earliest", partition.earliest());
            Json.known(json, "latest", partition.latest());
            json.writeBooleanField("sparse", compaction.sparse().contains(partition.index()));
            json.writeFieldName("compaction");
            if (partition.index() < compaction.partitions().size()) {
              CompactionOutput.writeJson(json, compaction.partitions().get(partition.index()));
            } else {
              json.writeNull();
            }
            json.writeEndObject();
          }
          json.writeEndArray();
        });
  }
}
