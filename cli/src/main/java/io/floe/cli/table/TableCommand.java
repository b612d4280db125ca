package io.floe.cli.table;

import io.floe.cli.http.ApiClient;
import io.floe.cli.http.RouteOptions;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.Confirmation;
import io.floe.http.v1.admin.Change;
import io.floe.http.v1.admin.TableView;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `floe table`, with its subcommands that wait for nothing.
@Command(
    name = "table",
    description = "Manage the Iceberg tables of topics.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      TableCommand.ListAll.class,
      TableCommand.Status.class,
      TableFlushCommand.class,
      TableVerifyCommand.class,
      TableCommand.Resume.class,
      TableCommand.Drop.class
    },
    footer = {
      "",
      "The topic setting floe.table creates a table. Query engines find it in the",
      "namespace floe of the REST catalog at http://HOST:9640/iceberg.",
      "",
      "Examples:",
      "  floe table list",
      "  floe table flush orders"
    })
public final class TableCommand {
  @Mixin HelpOption help = new HelpOption();

  @Command(
      name = "list",
      description = "List the tables with their lag.",
      footer = {"", "Examples:", "  floe table list", "  floe table list --json"})
  static final class ListAll implements Runnable {
    @Mixin HelpOption help = new HelpOption();
    @Mixin RouteOptions route = new RouteOptions();

    @Override
    public void run() {
      route.list(TableName.ALL, TableView.class, TableText::list);
    }
  }

  @Command(
      name = "status",
      description = "Show a table's state, problem, columns and lag.",
      footer = {"", "Examples:", "  floe table status orders", "  floe table status orders --json"})
  static final class Status implements Runnable {
    @Mixin HelpOption help = new HelpOption();
    @Mixin TableName table = new TableName();
    @Mixin RouteOptions route = new RouteOptions();

    @Override
    public void run() {
      route.send("GET", table.path(), null, TableView.class, TableText::status);
    }
  }

  @Command(
      name = "resume",
      description = "Continue a table that has stopped.",
      footer = {
        "",
        "'floe table status' says why it has stopped. After a restore, make sure that",
        "the old cluster is gone before you accept a loss.",
        "",
        "Examples:",
        "  floe table resume orders",
        "  floe table resume orders --accept-loss"
      })
  static final class Resume implements Runnable {
    @Mixin HelpOption help = new HelpOption();
    @Mixin TableName table = new TableName();

    @Option(names = "--accept-loss", description = "Continue although the table will lack records.")
    boolean isLossAccepted;

    @Option(names = "--dry-run", description = "Change nothing; only show what would be lost.")
    boolean isDryRun;

    @Mixin RouteOptions route = new RouteOptions();

    @Override
    public void run() {
      route.send(
          "POST",
          table.path() + "/resume?dryRun=" + isDryRun,
          Map.of("acceptLoss", isLossAccepted),
          Change.class,
          TableCommand::text);
    }
  }

  @Command(
      name = "drop",
      description = "Remove a table and delete its files.",
      footer = {
        "",
        "First set floe.table=off on its topic, or delete the topic. The table is listed",
        "as dropping until its files are deleted.",
        "",
        "Examples:",
        "  floe table drop orders",
        "  floe table drop orders --keep-files --yes"
      })
  static final class Drop implements Runnable {
    @Mixin HelpOption help = new HelpOption();
    @Mixin TableName table = new TableName();

    @Option(
        names = "--keep-files",
        description = "Keep its files, and its entry in an external catalog.")
    boolean keepsFiles;

    @Option(names = "--dry-run", description = "Only check that it can be dropped.")
    boolean isDryRun;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    boolean isConfirmed;

    @Mixin RouteOptions route = new RouteOptions();

    @Override
    public void run() {
      String target = table.path() + "?keepFiles=" + keepsFiles + "&dryRun=";
      if (!isDryRun && !isConfirmed) {
        // A drop that would be refused needs no question.
        try (ApiClient api = route.client()) {
          api.send("DELETE", target + true, null);
        }
        Confirmation.ask(
            "This cannot be undone. Drop table %s and %s its files?"
                .formatted(table.name, keepsFiles ? "keep" : "delete"));
      }
      route.send("DELETE", target + isDryRun, null, Change.class, TableCommand::text);
    }
  }

  private static List<String> text(Change change) {
    return List.of(change.message());
  }
}
