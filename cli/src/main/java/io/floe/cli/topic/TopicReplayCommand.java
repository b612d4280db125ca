package io.floe.cli.topic;

import io.floe.adminclient.RemoteException;
import io.floe.cli.http.ApiClient;
import io.floe.cli.http.RouteOptions;
import io.floe.cli.options.FilterOptions;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.Nouns;
import io.floe.cli.output.Terminal;
import io.floe.http.filter.RecordFilter;
import io.floe.http.rest.Json;
import io.floe.http.v1.records.ReplayStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `floe topic replay`.
@Command(
    name = "replay",
    description = "Send dead letters back to their topics and partitions, each once.",
    footer = {
      "",
      "Examples:",
      "  floe topic replay dlq.jobs --dry-run",
      "  floe topic replay dlq.jobs --header __dlq.errors.group=workers",
      "  floe topic replay dlq.jobs --field customer=42",
      "",
      "Every group that reads those topics gets the records again. The letters stay",
      "in their topic, and a later replay skips them. The exit code is 1 if a letter",
      "cannot be replayed."
    })
final class TopicReplayCommand implements Runnable {
  private static final int PROBLEMS_MAX = 10;

  @Mixin HelpOption help = new HelpOption();

  @Mixin RouteOptions route = new RouteOptions();

  @Parameters(paramLabel = "TOPIC", description = "The dead-letter topic.")
  String topic = "";

  @Mixin FilterOptions filters = new FilterOptions();

  @Option(names = "--dry-run", description = "Only show what would be sent.")
  boolean isDryRun;

  @Override
  public void run() {
    RecordFilter filter = filters.filter();
    String target =
        "/v1/topics/"
            + ApiClient.encode(topic)
            + "/replay?dryRun="
            + isDryRun
            + (filter == null ? "" : "&" + filter.query());
    Terminal terminal = Terminal.standardError();
    ReplayStep total = new ReplayStep(isDryRun, List.of(), 0, 0, List.of(), 0, "0");
    try (ApiClient api = route.client()) {
      while (total.cursor() != null) {
        total =
            sum(
                total,
                api.read(
                    api.send("POST", target + "&cursor=" + total.cursor(), null),
                    ReplayStep.class));
        terminal.progress("read " + Nouns.counted(total.scannedRecords(), "letter"));
      }
    } catch (CommandFailure | RemoteException e) {
      terminal.clearProgress();
      if (!isDryRun) {
        total
            .targets()
            .forEach(
                each ->
                    terminal.note(line(each) + " before this error; the same command continues"));
      }
      throw e;
    }
    terminal.clearProgress();
    List<String> lines = lines(total);
    route.print(Json.parse(Json.write(total)), () -> lines);
    if (total.skipped() > 0) {
      throw new CommandFailure(Nouns.counted(total.skipped(), "letter") + " cannot be replayed");
    }
  }

  private static ReplayStep sum(ReplayStep total, ReplayStep step) {
    Map<String, ReplayStep.Target> targets = new TreeMap<>();
    Stream.concat(total.targets().stream(), step.targets().stream())
        .forEach(each -> targets.merge(each.topic(), each, ReplayStep.Target::plus));
    return new ReplayStep(
        step.dryRun(),
        List.copyOf(targets.values()),
        total.alreadyReplayed() + step.alreadyReplayed(),
        total.skipped() + step.skipped(),
        Stream.concat(total.problems().stream(), step.problems().stream())
            .limit(PROBLEMS_MAX)
            .toList(),
        total.scannedRecords() + step.scannedRecords(),
        step.cursor());
  }

  private List<String> lines(ReplayStep total) {
    List<String> lines = new ArrayList<>();
    for (ReplayStep.Target each : total.targets()) {
      lines.add(
          line(each)
              + "; every group of that topic gets them"
              + (each.compacted() ? ", and they replace newer records with their keys" : ""));
    }
    if (lines.isEmpty()) {
      lines.add("no letter to replay");
    }
    if (total.alreadyReplayed() > 0) {
      lines.add(
          "left out "
              + Nouns.counted(total.alreadyReplayed(), "letter")
              + " that an earlier replay has sent");
    }
    total
        .problems()
        .forEach(
            each ->
                lines.add(
                    "skipped offset %d of partition %d: %s"
                        .formatted(each.offset(), each.partition(), each.reason())));
    return lines;
  }

  private String line(ReplayStep.Target target) {
    return (isDryRun ? "would send " : "sent ")
        + Nouns.counted(target.records(), "record")
        + " to "
        + target.topic();
  }
}
