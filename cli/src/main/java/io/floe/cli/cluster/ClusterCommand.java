package io.floe.cli.cluster;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.ClusterDescription;
import io.floe.adminclient.ClusterDescription.ClusterNode;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.Json;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.TextTable;
import io.floe.cli.recovery.RecoverCommand;
import io.floe.cli.recovery.RestoreCommand;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `floe cluster …`.
@Command(
    name = "cluster",
    description = "Show and change the nodes and the metadata quorum of a cluster.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      ClusterCommand.Status.class,
      TrafficCommand.class,
      ClusterCommand.AddVoter.class,
      ClusterCommand.RemoveNode.class,
      ClusterCommand.TransferLeader.class,
      ClusterCommand.Drain.class,
      RebalanceCommand.class,
      ReassignmentsCommand.class,
      ForceSealCommand.class,
      UpgradeCommand.class,
      RecoverCommand.class,
      RestoreCommand.class,
    },
    footer = {"", "Examples:", "  floe cluster status", "  floe cluster drain 2"})
public final class ClusterCommand implements Runnable {
  @Mixin HelpOption help = new HelpOption();

  @Spec @Nullable CommandSpec spec;

  @Override
  public void run() {
    if (spec != null) {
      throw new ParameterException(
          spec.commandLine(),
          "expected a subcommand: status, traffic, upgrade, add-voter, remove-node, transfer-leader, drain, rebalance,"
              + " reassignments, force-seal or recover");
    }
  }

  /// `floe cluster status`.
  @Command(
      name = "status",
      description = "Show the nodes, the voters and the leader of the metadata quorum.",
      footer = {
        "",
        "A majority of the voters must be up for metadata to change. Observers",
        "replicate the metadata and do not vote. 'behind' counts committed entries",
        "that a node lacks; it is '-' when no leader answers.",
        "",
        "Examples:",
        "  floe cluster status",
        "  floe cluster status --json | jq .leader",
      })
  static final class Status implements Runnable {
    @Mixin HelpOption help = new HelpOption();

    @Mixin BootstrapOption node = new BootstrapOption();

    @Option(names = "--json", description = "Print one JSON object.")
    boolean isJson;

    @Override
    public void run() {
      try (ClusterConnection log = node.connect();
          StandardOutput out = StandardOutput.open()) {
        ClusterDescription cluster = log.cluster().describe();
        if (isJson) {
          writeJson(out, cluster);
        } else {
          writeText(out, cluster);
        }
      }
    }

    static void writeText(StandardOutput out, ClusterDescription cluster) {
      out.line(
          "cluster "
              + cluster.clusterId()
              + (cluster.leader() < 0
                  ? ", no leader now"
                  : ", leader " + cluster.leader() + " in term " + cluster.term()));
      TextTable table = new TextTable("node", "part", "kafka", "behind");
      for (ClusterNode node : cluster.nodes()) {
        table.row(
            Integer.toString(node.id()),
            node.id() == cluster.leader() ? "leader" : node.isVoter() ? "voter" : "observer",
            node.kafka().isEmpty() ? "unreachable" : node.kafka(),
            node.lastIndex() < 0
                ? "-"
                : Long.toString(Math.max(0, cluster.commitIndex() - node.lastIndex())));
      }
      table.lines().forEach(out::line);
      if (cluster.nodes().stream().anyMatch(node -> node.listeners().size() > 1)) {
        TextTable listeners = new TextTable("node", "listeners");
        for (ClusterNode node : cluster.nodes()) {
          listeners.row(
              Integer.toString(node.id()),
              node.listeners().isEmpty() ? "-" : String.join(",", node.listeners()));
        }
        out.line("");
        listeners.lines().forEach(out::line);
      }
    }

    static void writeJson(StandardOutput out, ClusterDescription cluster) {
      Json.line(
          out,
          json -> {
            json.writeStringField("clusterId", cluster.clusterId());
            json.writeNumberField("leader", cluster.leader());
            json.writeNumberField("term", cluster.term());
            json.writeNumberField("commitIndex", cluster.commitIndex());
            json.writeArrayFieldStart("nodes");
            for (ClusterNode node : cluster.nodes()) {
              json.writeStartObject();
              json.writeNumberField("node", node.id());
              json.writeBooleanField("voter", node.isVoter());
              json.writeStringField("kafka", node.kafka());
              json.writeNumberField("lastIndex", node.lastIndex());
              json.writeArrayFieldStart("listeners");
              for (String listener : node.listeners()) {
                json.writeString(listener);
              }
              json.writeEndArray();
              json.writeEndObject();
            }
            json.writeEndArray();
          });
    }
  }

  /// What the commands that change a node have in common.
  abstract static class OfNode implements Runnable {
    @Mixin final HelpOption help = new HelpOption();

    @Mixin BootstrapOption bootstrap = new BootstrapOption();

    @Parameters(paramLabel = "NODE", description = "Id of the node.")
    int node;

    abstract String change(ClusterConnection log);

    @Override
    public void run() {
      if (node < 0) {
        throw CommandFailure.usage("node " + node + ": a node id is 0 or more");
      }
      try (ClusterConnection log = bootstrap.connect();
          StandardOutput out = StandardOutput.open()) {
        out.line(change(log));
      }
    }
  }

  /// `floe cluster add-voter`.
  @Command(
      name = "add-voter",
      description = "Promote an observer that has caught up to a voter.",
      footer = {"", "Examples:", "  floe cluster add-voter 4"})
  static final class AddVoter extends OfNode {
    @Override
    String change(ClusterConnection log) {
      log.cluster().addVoter(node);
      return "node " + node + " is a voter";
    }
  }

  /// `floe cluster remove-node`.
  @Command(
      name = "remove-node",
      description = "Remove a node from the cluster permanently. Refused while it holds a replica.",
      footer = {
        "",
        "Examples:",
        "  floe cluster drain 2         # first; 'floe doctor' says when it is empty",
        "  floe cluster remove-node 2",
      })
  static final class RemoveNode extends OfNode {
    @Override
    String change(ClusterConnection log) {
      log.cluster().removeNode(node);
      return "node " + node + " is removed";
    }
  }

  /// `floe cluster transfer-leader`.
  @Command(
      name = "transfer-leader",
      description = "Make a voter the leader of the metadata quorum.",
      footer = {"", "Examples:", "  floe cluster transfer-leader 3"})
  static final class TransferLeader extends OfNode {
    @Override
    String change(ClusterConnection log) {
      log.cluster().transferLeadership(node);
      return "node " + node + " leads";
    }
  }

  /// `floe cluster drain`.
  @Command(
      name = "drain",
      description = "Move a node's partition leaders and replicas to the other nodes.",
      footer = {
        "",
        "The node gets no new replicas, also after a restart. 'floe doctor' shows",
        "what is left on it and when it can be removed. Replication factors are",
        "capped at the number of nodes that are not draining.",
        "",
        "Examples:",
        "  floe cluster drain 2",
        "  floe cluster drain 2 --undo",
      })
  static final class Drain extends OfNode {
    @Option(names = "--undo", description = "Let the node take leaders and replicas again.")
    boolean isUndo;

    @Override
    String change(ClusterConnection log) {
      log.cluster().setDraining(node, !isUndo);
      return isUndo ? "node " + node + " drains no more" : "node " + node + " drains";
    }
  }
}
