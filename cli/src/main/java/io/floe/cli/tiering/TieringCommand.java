package io.floe.cli.tiering;

import io.floe.cli.http.ApiClient;
import io.floe.cli.http.RouteOptions;
import io.floe.cli.options.HelpOption;
import io.floe.http.v1.admin.Change;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `floe tiering`.
@Command(
    name = "tiering",
    description = "Inspect and maintain tiered storage.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      TieringStatusCommand.class,
      TieringVerifyCommand.class,
      TieringCommand.Unpin.class,
      TieringCommand.Retire.class
    },
    footer = {"", "Examples:", "  floe tiering status", "  floe tiering verify --deep"})
public final class TieringCommand {
  @Mixin HelpOption help = new HelpOption();

  /// What `unpin` and `retire` share.
  static final class OtherCluster {
    @Parameters(
        paramLabel = "CLUSTER-ID",
        description = "The other cluster's id; after '--' if it begins with '-'.")
    String id = "";

    @Option(names = "--accept-loss", description = "Do it; otherwise the command only reports.")
    boolean isLossAccepted;

    @Mixin RouteOptions route = new RouteOptions();

    void send(String method, String path, String loss) {
      route.send(
          method,
          path + ApiClient.encode(id) + (isLossAccepted ? "" : "?dryRun=true"),
          null,
          Change.class,
          change ->
              change.dryRun()
                  ? List.of(
                      change.message(), loss, "Nothing was changed. To go on, add --accept-loss.")
                  : List.of(change.message(), loss));
    }
  }

  @Command(
      name = "unpin",
      description = "Stop keeping objects for a cluster that was restored from this one.",
      footer = {
        "",
        "It is refused while that cluster writes restore points.",
        "",
        "Examples:",
        "  floe tiering unpin q1Sh-9_ISia_zwABm7v4Qw --accept-loss"
      })
  static final class Unpin implements Runnable {
    @Mixin HelpOption help = new HelpOption();

    @Mixin OtherCluster cluster = new OtherCluster();

    @Override
    public void run() {
      cluster.send(
          "DELETE",
          "/v1/tiering/pins/",
          "Sweeps then delete the restored records that only that cluster still has.");
    }
  }

  @Command(
      name = "retire",
      description =
          "Sweep the objects of a dead cluster: the one that this cluster was restored from, or a finished drill.",
      footer = {
        "",
        "It is refused while that cluster writes restore points.",
        "",
        "Examples:",
        "  floe tiering retire q1Sh-9_ISia_zwABm7v4Qw --accept-loss"
      })
  static final class Retire implements Runnable {
    @Mixin HelpOption help = new HelpOption();

    @Mixin OtherCluster cluster = new OtherCluster();

    @Override
    public void run() {
      cluster.send(
          "PUT",
          "/v1/tiering/retired/",
          "Sweeps then delete its restore points, its pins, and its objects that no other cluster needs.");
    }
  }
}
