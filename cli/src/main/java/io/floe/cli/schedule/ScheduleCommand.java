package io.floe.cli.schedule;

import io.floe.api.log.ScheduleStatus;
import io.floe.cli.http.ApiClient;
import io.floe.cli.http.RouteOptions;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.TextTable;
import io.floe.http.v1.records.ScheduleView;
import io.floe.model.units.Durations;
import io.floe.model.units.Sizes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `floe schedule …`.
@Command(
    name = "schedule",
    description = "Show the records that schedule topics have yet to deliver.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {ScheduleCommand.ListAll.class, ScheduleCommand.Status.class},
    footer = {
      "",
      "Examples:",
      "  floe topic create jobs.later -c floe.schedule.target=jobs",
      "  echo remind | floe produce jobs.later -H floe.deliver.after=30m",
      "  floe schedule status jobs.later"
    })
public final class ScheduleCommand implements Runnable {
  @Mixin HelpOption help = new HelpOption();

  @Spec @Nullable CommandSpec spec;

  @Override
  public void run() {
    if (spec != null) {
      throw new ParameterException(spec.commandLine(), "expected a subcommand: list or status");
    }
  }

  private static String pending(long count, boolean isExact) {
    return count + (isExact ? "" : " or more");
  }

  private static String time(@Nullable Long millis) {
    return millis == null ? "-" : Instant.ofEpochMilli(millis).toString();
  }

  /// `floe schedule list`.
  @Command(
      name = "list",
      description = "List the schedule topics.",
      footer = {"", "Examples:", "  floe schedule list"})
  static final class ListAll implements Runnable {
    @Mixin HelpOption help = new HelpOption();

    @Mixin RouteOptions route = new RouteOptions();

    @Override
    public void run() {
      route.list(
          "/v1/schedules",
          ScheduleView.class,
          all -> {
            TextTable table =
                new TextTable("topic", "target", "state", "pending", "next", "late", "held");
            all.forEach(
                each ->
                    table.row(
                        each.topic(),
                        each.target(),
                        each.state(),
                        pending(each.pending(), each.pendingExact()),
                        time(each.nextDueMillis()),
                        Durations.seconds(each.lateMillis()),
                        Sizes.describe(each.heldBytes())));
            return all.isEmpty() ? List.of("no schedule topics") : table.lines();
          });
    }
  }

  /// `floe schedule status`.
  @Command(
      name = "status",
      description = "Show what each partition of a schedule topic has yet to deliver.",
      footer = {
        "",
        "next and offset name the earliest pending record. held estimates the log that",
        "retention must keep, and unscanned counts the offsets that a scan has to pass.",
        "",
        "Examples:",
        "  floe schedule status jobs.later"
      })
  static final class Status implements Runnable {
    @Mixin HelpOption help = new HelpOption();

    @Mixin RouteOptions route = new RouteOptions();

    @Parameters(paramLabel = "TOPIC", description = "The schedule topic.")
    String topic = "";

    @Override
    public void run() {
      route.send(
          "GET",
          "/v1/schedules/" + ApiClient.encode(topic),
          null,
          ScheduleView.class,
          Status::lines);
    }

    private static List<String> lines(ScheduleView schedule) {
      List<String> lines = new ArrayList<>();
      lines.add(
          "%s delivers to %s: %s, %s pending"
              .formatted(
                  schedule.topic(),
                  schedule.target(),
                  schedule.state(),
                  pending(schedule.pending(), schedule.pendingExact())));
      TextTable table =
          new TextTable(
              "partition", "state", "pending", "next", "offset", "late", "held", "unscanned");
      for (ScheduleView.Partition each : schedule.partitions()) {
        ScheduleStatus.Pending next = each.next().isEmpty() ? null : each.next().getFirst();
        table.row(
            Integer.toString(each.partition()),
            each.state(),
            pending(each.pending(), each.pendingExact()),
            next == null ? "-" : time(next.dueMillis()),
            next == null ? "-" : Long.toString(next.offset()),
            Durations.seconds(each.lateMillis()),
            Sizes.describe(each.heldBytes()),
            Long.toString(each.unscannedOffsets()));
      }
      lines.addAll(table.lines());
      schedule.partitions().stream()
          .filter(each -> each.problem() != null)
          .forEach(each -> lines.add("partition " + each.partition() + ": " + each.problem()));
      return lines;
    }
  }
}
