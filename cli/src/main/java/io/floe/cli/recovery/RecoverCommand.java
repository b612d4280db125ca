package io.floe.cli.recovery;

import io.floe.actors.node.ClusterRecovery;
import io.floe.actors.node.ClusterRecovery.Stage;
import io.floe.actors.node.RecoveryException;
import io.floe.cli.config.NodeOptions;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.Json;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.Terminal;
import io.floe.model.NodeId;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.RecoveryReport;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `floe cluster recover`.
@Command(
    name = "recover",
    description =
        "Rebuild a cluster from its stopped survivors after most of its voters lost their disks."
            + " ACKNOWLEDGED RECORDS MAY BE LOST PERMANENTLY.",
    footer = {
      "",
      "Stop every node first, and run the command as the user that runs the node.",
      "Without --accept-loss it only reports what would be kept and what may be",
      "lost. The recovered cluster has a new id and refuses the directories that",
      "took no part. Name every survivor: the records of one that is left out are",
      "lost. If the command is interrupted, run it again.",
      "",
      "Examples:",
      "  floe cluster recover --data-dir data",
      "  floe cluster recover --data-dir data --accept-loss --reason 'disks lost'",
      "  floe cluster recover --data-dir new --node-id 1 --backup metadata.backup",
      "",
      "With survivors on several machines: on each, then once, then on each:",
      "  floe cluster recover --data-dir data --save-inventory 4.inventory",
      "  floe cluster recover --inventory 4.inventory --inventory 5.inventory \\",
      "      --save-plan recovery.plan --reason 'disks lost'",
      "  floe cluster recover --data-dir data --plan recovery.plan --accept-loss",
    })
public final class RecoverCommand implements Runnable {
  private static final String DRY_RUN_REASON = "dry run";

  @Mixin HelpOption help = new HelpOption();

  @Option(
      names = {"-d", "--data-dir"},
      paramLabel = "DIR",
      description = "The data directory of a survivor on this machine. Repeat it for several.")
  List<Path> dataDirs = new ArrayList<>();

  @Option(
      names = "--backup",
      paramLabel = "FILE",
      description = "A metadata backup, which is used if it is newer than the survivors' logs.")
  @Nullable Path backup;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "A node's configuration, if it has floe.tiering. The newest restore point then counts as a backup.")
  @Nullable Path config;

  @Option(
      names = "--node-id",
      paramLabel = "N",
      description = "The id of the node, if its data directory is new because no disk survived.")
  @Nullable Integer nodeId;

  @Option(names = "--accept-loss", description = "Recover, and accept the loss.")
  boolean isLossAccepted;

  @Option(
      names = "--allow-open",
      description =
          "With --node-id: let the new node start without security although the cluster was secured.")
  boolean isOpenAllowed;

  @Option(
      names = "--reason",
      paramLabel = "TEXT",
      description = "The reason, which is stored permanently; required to make a plan for use.")
  @Nullable String reason;

  @Option(
      names = "--save-inventory",
      paramLabel = "FILE",
      description = "Only describe the data directory in a file, for --inventory.")
  @Nullable Path inventoryToSave;

  @Option(
      names = "--inventory",
      paramLabel = "FILE",
      description = "The inventory of a survivor on another machine. Repeat it for several.")
  List<Path> inventories = new ArrayList<>();

  @Option(
      names = "--save-plan",
      paramLabel = "FILE",
      description = "Save the plan in a file, for --plan.")
  @Nullable Path planToSave;

  @Option(
      names = "--plan",
      paramLabel = "FILE",
      description = "Follow a saved plan instead of making one.")
  @Nullable Path plan;

  @Option(
      names = "--no-verify",
      description = "Do not read the sealed replicas. Faster, but damage in them is not reported.")
  boolean isUnverified;

  @Option(names = "--json", description = "Print one JSON object.")
  boolean isJson;

  @Override
  public void run() {
    checkOptions();
    Terminal terminal = Terminal.standardError();
    try (StandardOutput out = StandardOutput.open()) {
      if (inventoryToSave == null) {
        recover(terminal, out);
      } else {
        saveInventory(inventoryToSave, terminal, out);
      }
    } catch (RecoveryException e) {
      throw new CommandFailure(String.valueOf(e.getMessage()), e);
    } finally {
      terminal.clearProgress();
    }
  }

  private void checkOptions() {
    require(
        !dataDirs.isEmpty() || !inventories.isEmpty() || plan != null,
        "name the survivors with --data-dir or --inventory");
    boolean hasPlanInput =
        backup != null
            || config != null
            || nodeId != null
            || reason != null
            || !inventories.isEmpty();
    require(
        inventoryToSave == null
            || (dataDirs.size() == 1
                && !hasPlanInput
                && plan == null
                && planToSave == null
                && !isLossAccepted),
        "--save-inventory takes one --data-dir, and otherwise only --no-verify and --json");
    require(
        plan == null || (!hasPlanInput && planToSave == null && !isUnverified),
        "--plan contains all decisions, so it takes only --data-dir, --accept-loss and --json");
    require(nodeId == null || dataDirs.size() == 1, "--node-id needs exactly one --data-dir");
    require(!isOpenAllowed || nodeId != null, "--allow-open applies only with --node-id");
    require(nodeId == null || nodeId >= 0, "--node-id " + nodeId + ": a node id is 0 or more");
    require(!isLossAccepted || !dataDirs.isEmpty(), "--accept-loss needs a --data-dir to change");
    require(
        !isLossAccepted || inventories.isEmpty() || planToSave != null,
        "the survivors on other machines need the same plan: add --save-plan FILE");
    require(
        reason != null || plan != null || (!isLossAccepted && planToSave == null),
        (isLossAccepted ? "--accept-loss" : "--save-plan") + " needs --reason TEXT");
    if (reason != null) {
      require(
          !reason.isBlank() && reason.length() <= MetadataLimits.REASON_LENGTH_MAX,
          "--reason has %s characters, but needs 1 to %s that are not all blank"
              .formatted(reason.length(), MetadataLimits.REASON_LENGTH_MAX));
    }
  }

  private static void require(boolean holds, String problem) {
    if (!holds) {
      throw CommandFailure.usage(problem);
    }
  }

  private void saveInventory(Path file, Terminal terminal, StandardOutput out)
      throws RecoveryException {
    ClusterRecovery.InventorySummary saved =
        ClusterRecovery.saveInventory(dataDirs.getFirst(), file, !isUnverified, terminal::progress);
    terminal.clearProgress();
    if (isJson) {
      Json.line(
          out,
          json -> {
            json.writeStringField("file", file.toString());
            json.writeNumberField("node", saved.node().value());
            Json.known(json, "logIndex", saved.logIndex());
            json.writeNumberField("replicas", saved.replicas());
          });
    } else {
      out.line(
          "saved the inventory of node %s in %s (replicas: %s, %s)"
              .formatted(
                  saved.node(),
                  file,
                  saved.replicas(),
                  saved.logIndex() < 0
                      ? "no metadata log"
                      : "metadata log up to entry " + saved.logIndex()));
    }
  }

  private void recover(Terminal terminal, StandardOutput out) throws RecoveryException {
    boolean isDryRun = !isLossAccepted && planToSave == null;
    ClusterRecovery.Request request =
        new ClusterRecovery.Request(
            dataDirs,
            nodeId,
            inventories,
            backup,
            plan,
            Objects.requireNonNullElse(reason, DRY_RUN_REASON),
            !isUnverified,
            isDryRun,
            config == null
                ? null
                : NodeOptions.ofFile(config, dataDirs.isEmpty() ? null : dataDirs.getFirst())
                    .load()
                    .requireTiering(),
            isOpenAllowed);
    try (ClusterRecovery recovery = ClusterRecovery.prepare(request, terminal::progress)) {
      Stage found = recovery.stage();
      // A dry run's id and reason are those of a plan that is thrown away.
      boolean isKept = !isDryRun || plan != null || found != Stage.PLANNED;
      ReportWriter report = new ReportWriter(recovery.report(), isKept);
      if (planToSave != null) {
        recovery.savePlan(planToSave);
      }
      if (isLossAccepted) {
        recovery.apply(report.files());
      }
      terminal.clearProgress();
      if (isJson) {
        report.writeJson(out, recovery.stage());
      } else {
        report.writeText(out);
        out.line("");
        nextSteps(recovery, found).forEach(out::line);
      }
    }
  }

  private List<String> nextSteps(ClusterRecovery recovery, Stage found) {
    if (recovery.stage() == Stage.INTERRUPTED) {
      return List.of(
          "This recovery was interrupted. To finish it, add --accept-loss and --reason.");
    }
    if (recovery.stage() == Stage.PLANNED) {
      Path file = planToSave == null ? plan : planToSave;
      return List.of(
          file == null
              ? "Dry run: nothing was changed. To recover, add "
                  + (inventories.isEmpty() ? "--accept-loss" : "--save-plan FILE")
                  + " --reason TEXT."
              : "No directory was changed. On each survivor, run: floe cluster recover"
                  + " --data-dir DIR --plan "
                  + file
                  + " --accept-loss");
    }
    List<String> lines = new ArrayList<>();
    SortedMap<NodeId, Path> archives = recovery.archives();
    archives.forEach(
        (node, archive) ->
            lines.add(
                "Node %s %s recovered; its report and quarantine are in %s."
                    .formatted(node, found == Stage.APPLIED ? "was already" : "is", archive)));
    RecoveryReport report = recovery.report();
    List<NodeId> others =
        report.survivors().stream().filter(node -> !archives.containsKey(node)).toList();
    if (!others.isEmpty()) {
      lines.add("Apply the same plan to nodes " + others + " unless you have done so.");
    }
    lines.add(
        "Start the survivors, then start each lost node with an empty data directory, then take a"
            + " new backup.");
    return lines;
  }
}
