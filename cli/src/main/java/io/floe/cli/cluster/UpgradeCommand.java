package io.floe.cli.cluster;

import io.floe.adminclient.ClusterConnection;
import io.floe.api.admin.UpgradeStatus;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.Confirmation;
import io.floe.cli.output.Json;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.Terminal;
import io.floe.cli.output.TextTable;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `floe cluster upgrade …`.
@Command(
    name = "upgrade",
    description = "Show or raise the feature level of a cluster.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {UpgradeCommand.Status.class, UpgradeCommand.Finalize.class},
    footer = {
      "",
      "Upgraded nodes keep to the formats and rules of the cluster's feature level,",
      "so each can be rolled back until the upgrade is finalized.",
      "",
      "Examples:",
      "  floe cluster upgrade status",
      "  floe cluster upgrade finalize",
    })
final class UpgradeCommand implements Runnable {
  @Mixin HelpOption help = new HelpOption();

  @Spec @Nullable CommandSpec spec;

  @Override
  public void run() {
    if (spec != null) {
      throw new ParameterException(spec.commandLine(), "expected a subcommand: status or finalize");
    }
  }

  /// `floe cluster upgrade status`.
  @Command(
      name = "status",
      description = "Show the cluster's feature level and the levels that each node supports.",
      footer = {
        "",
        "Examples:",
        "  floe cluster upgrade status",
        "  floe cluster upgrade status --json | jq .canFinalize",
      })
  static final class Status implements Runnable {
    @Mixin HelpOption help = new HelpOption();

    @Mixin BootstrapOption bootstrap = new BootstrapOption();

    @Option(names = "--json", description = "Print one JSON object.")
    boolean isJson;

    @Override
    public void run() {
      try (ClusterConnection log = bootstrap.connect();
          StandardOutput out = StandardOutput.open()) {
        UpgradeStatus status = log.cluster().upgradeStatus();
        if (isJson) {
          writeJson(out, status);
        } else {
          lines(status).forEach(out::line);
        }
      }
    }

    private static List<String> lines(UpgradeStatus status) {
      List<String> lines = new ArrayList<>(List.of("feature level " + status.level()));
      TextTable table = new TextTable("node", "supported levels");
      status.nodes().forEach(node -> table.row(node.id().toString(), levels(node)));
      lines.addAll(table.lines());
      String target = "level " + status.targetLevel();
      if (status.isFinalized()) {
        lines.add("nothing to finalize");
      } else if (status.canFinalize()) {
        lines.add(target + " can be finalized: floe cluster upgrade finalize");
      } else {
        lines.add(target + " cannot be finalized yet:");
        status.obstacles().forEach(obstacle -> lines.add("  " + obstacle));
      }
      if (!status.topicsToCompact().isEmpty()) {
        lines.add("finalizing starts to compact these topics:");
        status.topicsToCompact().forEach(topic -> lines.add("  " + topic));
      }
      return lines;
    }

    private static String levels(UpgradeStatus.Node node) {
      if (!node.hasAnswered()) {
        return "no answer";
      }
      return node.lowestLevel() == node.highestLevel()
          ? Integer.toString(node.highestLevel())
          : node.lowestLevel() + " to " + node.highestLevel();
    }

    private static void writeJson(StandardOutput out, UpgradeStatus status) {
      Json.line(
          out,
          json -> {
            json.writeNumberField("level", status.level());
            json.writeNumberField("targetLevel", status.targetLevel());
            json.writeBooleanField("canFinalize", status.canFinalize());
            Json.strings(json, "changes", status.changes());
            Json.strings(json, "topicsToCompact", status.topicsToCompact());
            json.writeArrayFieldStart("nodes");
            for (UpgradeStatus.Node node : status.nodes()) {
              json.writeStartObject();
              json.writeNumberField("node", node.id().value());
              json.writeBooleanField("answered", node.hasAnswered());
              json.writeNumberField("lowestLevel", node.lowestLevel());
              json.writeNumberField("highestLevel", node.highestLevel());
              json.writeStringField("obstacle", node.obstacle());
              json.writeEndObject();
            }
            json.writeEndArray();
          });
    }
  }

  /// `floe cluster upgrade finalize`.
  @Command(
      name = "finalize",
      description = "Raise the feature level once every node supports it. This cannot be undone.",
      footer = {
        "",
        "Lists what will change, and which topics will begin to be compacted, and asks",
        "before it does so. Without a terminal it needs --yes. It succeeds if the",
        "cluster has the level already.",
        "",
        "Examples:",
        "  floe cluster upgrade finalize",
        "  floe cluster upgrade finalize --yes --json",
      })
  static final class Finalize implements Runnable {
    @Mixin HelpOption help = new HelpOption();

    @Mixin BootstrapOption bootstrap = new BootstrapOption();

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    boolean isConfirmed;

    @Option(names = "--json", description = "Print one JSON object.")
    boolean isJson;

    @Override
    public void run() {
      try (ClusterConnection log = bootstrap.connect();
          StandardOutput out = StandardOutput.open()) {
        UpgradeStatus status = log.cluster().upgradeStatus();
        if (!status.isFinalized()) {
          confirm(status);
          log.cluster().finalizeUpgrade(status.targetLevel());
        }
        if (isJson) {
          Json.line(
              out,
              json -> {
                json.writeNumberField("previousLevel", status.level());
                json.writeNumberField("level", status.targetLevel());
                Json.strings(json, "changes", status.changes());
                Json.strings(json, "topicsToCompact", status.topicsToCompact());
              });
        } else {
          out.line(
              "the cluster is "
                  + (status.isFinalized() ? "already" : "now")
                  + " at feature level "
                  + status.targetLevel());
        }
      }
    }

    private void confirm(UpgradeStatus status) {
      if (!status.canFinalize()) {
        throw new CommandFailure(
            "cannot finalize feature level "
                + status.targetLevel()
                + ": "
                + String.join("; ", status.obstacles()));
      }
      Terminal terminal = Terminal.standardError();
      terminal.say(
          "Raising the feature level from " + status.level() + " to " + status.targetLevel() + ":");
      status.changes().forEach(change -> terminal.say("  - " + change));
      terminal.say(
          "This cannot be undone. A release without level "
              + status.targetLevel()
              + " will refuse to start in this cluster.");
      if (!isConfirmed) {
        Confirmation.ask("Finalize?");
      }
    }
  }
}
