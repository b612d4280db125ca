package io.floe.cli.cluster;

import io.floe.api.log.RackBytes;
import io.floe.cli.http.RouteOptions;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.ControlCharacters;
import io.floe.cli.output.TextTable;
import io.floe.http.v1.admin.ClusterTraffic;
import io.floe.model.units.Sizes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `floe cluster traffic`.
@Command(
    name = "traffic",
    description = "Show the bytes that have crossed racks, by topic and cause.",
    footer = {
      "",
      "Each node counts from its start. 'in?' and 'out?' are of clients that name no",
      "rack, and may have crossed too. 'store' was replicated through the object",
      "store instead of crossing.",
      "",
      "To reduce 'replication', set floe.transit=store; then for 'produce' and 'in?',",
      "add ,floe.rack=NAME to the producers' client.id. For 'fetch' and 'out?', give",
      "consumers client.rack and their rack a replica.",
      "",
      "Examples:",
      "  floe cluster traffic",
      "  floe cluster traffic --json | jq '.topics[0]'"
    })
final class TrafficCommand implements Runnable {
  @Mixin HelpOption help = new HelpOption();
  @Mixin RouteOptions route = new RouteOptions();

  @Override
  public void run() {
    route.send("GET", "/v1/cluster/traffic", null, ClusterTraffic.class, TrafficCommand::text);
  }

  static List<String> text(ClusterTraffic traffic) {
    TextTable table =
        new TextTable(
            "topic",
            "transit",
            "replication",
            "repair",
            "produce",
            "fetch",
            "in?",
            "out?",
            "store");
    for (ClusterTraffic.Topic topic : traffic.topics()) {
      RackBytes bytes = topic.bytes();
      table.row(
          topic.name(),
          topic.transit(),
          size(bytes.replication()),
          size(bytes.repair()),
          size(bytes.produce()),
          size(bytes.fetch()),
          size(bytes.producedWithoutRack()),
          size(bytes.fetchedWithoutRack()),
          size(bytes.throughStore()));
    }
    List<String> lines = new ArrayList<>(table.lines());
    lines.add("");
    traffic.nodes().forEach(node -> lines.add("node " + node.id() + " " + describe(node)));
    return lines;
  }

  private static String size(long bytes) {
    return bytes == 0 ? "-" : Sizes.describe(bytes);
  }

  private static String describe(ClusterTraffic.Node node) {
    if (node.since() == null) {
      return "did not answer, so its bytes are missing";
    }
    return node.rack() == null
        ? "has no floe.node.rack, so its crossings are not counted"
        : "in %s has counted since %s"
            .formatted(
                ControlCharacters.escape(node.rack()), Instant.ofEpochSecond(node.since() / 1000));
  }
}
