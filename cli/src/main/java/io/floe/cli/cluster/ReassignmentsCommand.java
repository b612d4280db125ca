package io.floe.cli.cluster;

import io.floe.cli.http.RouteOptions;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.TextTable;
import io.floe.http.v1.admin.MovingPartition;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `floe cluster reassignments`.
@Command(
    name = "reassignments",
    description = "List the partitions whose replicas are being added or moved.",
    footer = {
      "",
      "'adding' and 'removing' are node ids. Repairs and drains are listed too.",
      "The node must run Floe 0.3.0 or later.",
      "",
      "Examples:",
      "  floe cluster reassignments",
      "  floe cluster reassignments --json | jq .total",
    })
final class ReassignmentsCommand implements Runnable {
  @Mixin HelpOption help = new HelpOption();

  @Mixin RouteOptions route = new RouteOptions();

  @Override
  public void run() {
    route.list("/v1/reassignments", MovingPartition.class, ReassignmentsCommand::text);
  }

  static List<String> text(List<MovingPartition> partitions) {
    if (partitions.isEmpty()) {
      return List.of("no reassignments are in progress");
    }
    TextTable table = new TextTable("topic", "partition", "adding", "removing");
    for (MovingPartition each : partitions) {
      table.row(
          each.topic(),
          Integer.toString(each.partition()),
          nodes(each.adding()),
          nodes(each.removing()));
    }
    return table.lines();
  }

  private static String nodes(List<Integer> ids) {
    return ids.isEmpty() ? "-" : ids.stream().map(String::valueOf).collect(Collectors.joining(","));
  }
}
