package io.floe.cli.topic;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.ConsumeOptions;
import io.floe.cli.http.ApiClient;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.options.ConsumeFrom;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.Confirmation;
import io.floe.cli.output.Nouns;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.Terminal;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `floe topic trim`.
@Command(
    name = "trim",
    description = "Delete a topic's records before an offset or a time.",
    footer = {
      "",
      "Examples:",
      "  floe topic trim orders --before 7d --dry-run",
      "  floe topic trim orders --partition 2 --before 1500",
      "  floe topic trim orders --before latest --yes    # all records"
    })
final class TopicTrimCommand implements Runnable {
  @Mixin HelpOption help = new HelpOption();

  @Mixin BootstrapOption node = new BootstrapOption();

  @Parameters(paramLabel = "TOPIC", description = "The topic.")
  String topic = "";

  @Option(
      names = "--before",
      paramLabel = "WHERE",
      required = true,
      description = "The first record to keep: " + ConsumeFrom.HELP + ".")
  ConsumeFrom before = ConsumeFrom.parse("earliest");

  @Option(
      names = {"-p", "--partition"},
      paramLabel = "N",
      split = ",",
      description =
          "Only this partition; may be repeated. An offset needs it, unless there is only one.")
  Set<Integer> partitions = Set.of();

  @Option(names = "--dry-run", description = "Only show what would be deleted.")
  boolean isDryRun;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask.")
  boolean isConfirmed;

  @Option(names = "--json", description = "Print one JSON object per partition.")
  boolean isJson;

  @Override
  public void run() {
    before.echo("--before", Terminal.standardError());
    SortedMap<Integer, Long> offsets = offsets();
    try (ApiClient api = ApiClient.overKafka(node.address(), node.profile());
        StandardOutput out = StandardOutput.open()) {
      if (!isDryRun) {
        // Also finds what a partition would refuse, before any has lost records.
        long count =
            offsets.entrySet().stream()
                .mapToLong(each -> trim(api, each, true).path("deletedRecords").asLong())
                .sum();
        if (!isConfirmed && count > 0) {
          Confirmation.ask(
              "Delete " + Nouns.counted(count, "record") + " of " + topic + " for good?");
        }
      }
      for (Map.Entry<Integer, Long> each : offsets.entrySet()) {
        ObjectNode result = trim(api, each, isDryRun);
        out.line(
            isJson
                ? result.put("topic", topic).put("partition", each.getKey()).toString()
                : "%s-%d: %s %s before offset %d"
                    .formatted(
                        topic,
                        each.getKey(),
                        isDryRun ? "would delete" : "deleted",
                        Nouns.counted(result.path("deletedRecords").asLong(), "record"),
                        result.path("logStartOffset").asLong()));
      }
    }
  }

  private SortedMap<Integer, Long> offsets() {
    try (ClusterConnection log = node.connect()) {
      SortedMap<Integer, Long> offsets =
          log.offsets().resolve("trim topic " + topic, topic, partitions, before.start());
      if (before.start() instanceof ConsumeOptions.Start.Offset(long offset)) {
        if (partitions.isEmpty() && offsets.size() > 1) {
          throw CommandFailure.usage(
              "--before "
                  + offset
                  + " is an offset, which belongs to one partition; add --partition");
        }
        // The node refuses an offset beyond the end, where the lookup would delete everything.
        offsets.replaceAll((_, _) -> offset);
      }
      return offsets;
    }
  }

  private ObjectNode trim(ApiClient api, Map.Entry<Integer, Long> place, boolean isPreview) {
    return (ObjectNode)
        api.send(
            "DELETE",
            "/v1/topics/%s/partitions/%d/records?before=%d&dryRun=%b"
                .formatted(ApiClient.encode(topic), place.getKey(), place.getValue(), isPreview),
            null);
  }
}
