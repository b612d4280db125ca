package io.floe.cli.transaction;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.TransactionDetails;
import io.floe.adminclient.TransactionSummary;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.Terminal;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `floe transaction …`.
@Command(
    name = "transaction",
    description = "List and describe transactional ids and their open transactions.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {TransactionCommand.ListIds.class, TransactionCommand.Describe.class},
    footer = {
      "",
      "Examples:",
      "  floe transaction list --state open",
      "  floe transaction describe billing-1"
    })
public final class TransactionCommand implements Runnable {
  @Mixin HelpOption help = new HelpOption();

  @Spec @Nullable CommandSpec spec;

  @Override
  public void run() {
    if (spec != null) {
      throw new ParameterException(spec.commandLine(), "expected a subcommand: list or describe");
    }
  }

  /// `floe transaction list`.
  @Command(
      name = "list",
      description = "List the transactional ids of the cluster.",
      footer = {
        "",
        "age is how long the id's transaction has been open, or - if none is.",
        "",
        "Examples:",
        "  floe transaction list",
        "  floe transaction list --min-duration 30s   # what may hold readers back",
        "  floe transaction list --state open --json | jq .transactionalId",
      })
  static final class ListIds implements Runnable {
    @Mixin HelpOption help = new HelpOption();

    @Mixin BootstrapOption node = new BootstrapOption();

    @Option(
        names = "--state",
        paramLabel = "STATE",
        split = ",",
        completionCandidates = ListFilter.StateNames.class,
        description =
            "Only ids in this state: ${COMPLETION-CANDIDATES}. open is Ongoing, PrepareCommit or"
                + " PrepareAbort. May be repeated.")
    List<String> states = List.of();

    @Option(
        names = "--min-duration",
        paramLabel = "DURATION",
        description = "Only transactions that have been open for longer, such as 30s or 5m.")
    @Nullable String minDuration;

    @Option(names = "--json", description = "Print one JSON object per id.")
    boolean isJson;

    @Override
    public void run() {
      ListFilter filter = ListFilter.parse(states, minDuration);
      try (ClusterConnection cluster = node.connect();
          StandardOutput out = StandardOutput.open()) {
        List<TransactionSummary> found =
            cluster.transactions().list(filter.states(), filter.minAgeMillis());
        if (found.isEmpty() && cluster.isSecured()) {
          Terminal.standardError().note("only the ids that this user may describe are listed");
        }
        new TransactionPrinter(out, isJson, System.currentTimeMillis()).list(found);
      }
    }
  }

  /// `floe transaction describe`.
  @Command(
      name = "describe",
      description = "Show the state, producer and open transaction of a transactional id.",
      footer = {
        "",
        "The partitions are those in which the transaction is not finished. A partition",
        "of __consumer_offsets stands for offsets that the transaction commits.",
        "",
        "Examples:",
        "  floe transaction describe billing-1",
        "  floe transaction describe billing-1 --json | jq .ageMillis",
      })
  static final class Describe implements Runnable {
    @Mixin HelpOption help = new HelpOption();

    @Mixin BootstrapOption node = new BootstrapOption();

    @Parameters(paramLabel = "ID", description = "The producer's transactional.id.")
    String transactionalId = "";

    @Option(names = "--json", description = "Print one JSON object.")
    boolean isJson;

    @Override
    public void run() {
      if (transactionalId.isEmpty()) {
        throw CommandFailure.usage("a transactional id cannot be empty");
      }
      try (ClusterConnection cluster = node.connect();
          StandardOutput out = StandardOutput.open()) {
        TransactionDetails found = cluster.transactions().describe(transactionalId);
        new TransactionPrinter(out, isJson, System.currentTimeMillis()).describe(found);
      }
    }
  }
}
