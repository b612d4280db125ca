package io.floe.cli.cluster;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.RemoteException;
import io.floe.api.admin.PartitionName;
import io.floe.api.admin.PlannedMove;
import io.floe.api.admin.Rebalancer;
import io.floe.api.admin.TopicSegments;
import io.floe.api.admin.TopicSegments.Segment;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.options.HelpOption;
import io.floe.cli.options.Timeouts;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.Json;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.Terminal;
import io.floe.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `floe cluster rebalance`.
@Command(
    name = "rebalance",
    description = "Spread leaders and replicas of open segments evenly.",
    footer = {
      "",
      "Examples:",
      "  floe cluster rebalance --dry-run",
      "  floe cluster rebalance",
      "",
      "The cluster corrects large imbalances by itself; this command corrects",
      "the rest. Moving a leader makes its clients refresh their metadata; no",
      "record is refused. Replicas of sealed segments do not move. Interrupting",
      "the command skips the moves that have not started.",
      "",
      "Exit codes: 0 all moves were made, 1 at least one was not.",
    })
public final class RebalanceCommand implements Runnable {

  @Mixin HelpOption help = new HelpOption();

  @Mixin BootstrapOption bootstrap = new BootstrapOption();

  @Option(names = "--dry-run", description = "Only show what would move.")
  boolean isDryRun;

  @Option(
      names = "--max-moves",
      paramLabel = "N",
      description = "Make the first N moves of the plan (default: all).")
  int movesMax = Integer.MAX_VALUE;

  @Option(
      names = "--parallel",
      paramLabel = "N",
      description = "Concurrent moves (default: ${DEFAULT-VALUE}).")
  int parallel = Rebalancer.PARALLEL_DEFAULT;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "Timeout of a move, such as 90 or 2m (default: ${DEFAULT-VALUE}).")
  String timeout = Integer.toString(Rebalancer.TIMEOUT_SECONDS_DEFAULT);

  private int timeoutSeconds;

  @Option(names = "--json", description = "Print one JSON object per move.")
  boolean isJson;

  @Override
  public void run() {
    if (movesMax < 1 || parallel < 1) {
      throw CommandFailure.usage("--max-moves and --parallel must be at least 1");
    }
    timeoutSeconds = Timeouts.parseSeconds(timeout, Terminal.standardError());
    int failed;
    try (ClusterConnection log = bootstrap.connect();
        StandardOutput out = StandardOutput.open()) {
      List<PlannedMove> planned = log.segments().planRebalance();
      List<PlannedMove> moves = planned.subList(0, Math.min(movesMax, planned.size()));
      if (isDryRun) {
        moves.forEach(move -> write(out, move, null));
        failed = 0;
      } else {
        failed = make(log, out, moves);
      }
      if (!isJson && moves.isEmpty()) {
        out.line("leaders and replicas are even");
      } else if (!isJson && !isDryRun) {
        out.line((moves.size() - failed) + " of " + moves.size() + " moves are made");
      }
    }
    if (failed > 0) {
      throw new CommandFailure(failed + " moves were not made; see 'floe doctor'");
    }
  }

  /// Returns the number of moves that were not made.
  private int make(ClusterConnection log, StandardOutput out, List<PlannedMove> moves) {
    Remote remote = new Remote(log, out, moves.size());
    try {
      new Rebalancer(remote, parallel, Duration.ofSeconds(timeoutSeconds)).run(moves);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailure("interrupted; moves that were asked for may still be made", e);
    }
    remote.terminal.clearProgress();
    return remote.failed;
  }

  private final class Remote implements Rebalancer.Host {
    private final Terminal terminal = Terminal.standardError();
    private final ClusterConnection log;
    private final StandardOutput out;
    private final int total;
    private int failed;

    Remote(ClusterConnection log, StandardOutput out, int total) {
      this.log = log;
      this.out = out;
      this.total = total;
    }

    @Override
    public Function<PartitionName, @Nullable Segment> lastSegments() {
      Map<String, TopicSegments> known = new TreeMap<>();
      return partition -> {
        try {
          List<Segment> chain =
              known
                  .computeIfAbsent(partition.topic(), log.segments()::list)
                  .chain(partition.index());
          return chain.isEmpty() ? null : chain.getLast();
        } catch (RemoteException _) {
          return null;
        }
      };
    }

    @Override
    public @Nullable String start(NodeId writer, PlannedMove move) {
      try {
        log.segments().move(writer, move);
        return null;
      } catch (RemoteException e) {
        return String.valueOf(e.getMessage());
      }
    }

    @Override
    public void ended(PlannedMove move, @Nullable String problem) {
      failed += problem == null ? 0 : 1;
      terminal.clearProgress();
      write(out, move, problem == null ? "" : problem);
    }

    @Override
    public void progress(int ended, int running) {
      out.flush();
      terminal.progress(ended + " of " + total + " moves, " + running + " under way");
    }
  }

  /// @param outcome null when nothing was tried, empty when it was made
  private void write(StandardOutput out, PlannedMove move, @Nullable String outcome) {
    if (isJson) {
      writeJson(out, move, outcome);
    } else {
      out.line(text(move) + (outcome == null ? "" : outcome.isEmpty() ? ": made" : ": " + outcome));
    }
  }

  public static String text(PlannedMove move) {
    return move.partition()
        + (move.movesReplica() ? ": a replica from node " : ": the leader from node ")
        + move.from()
        + (move.reason() == PlannedMove.Reason.DRAINING ? ", which drains," : "")
        + " to node "
        + move.to();
  }

  public static void writeJson(StandardOutput out, PlannedMove move, @Nullable String outcome) {
    Json.line(
        out,
        json -> {
          json.writeStringField("topic", move.partition().topic());
          json.writeNumberField("partition", move.partition().index());
          json.writeNumberField("segment", move.segment().value());
          json.writeNumberField("from", move.from().value());
          json.writeNumberField("to", move.to().value());
          json.writeStringField("reason", move.reason().name());
          if (outcome != null) {
            json.writeBooleanField("made", outcome.isEmpty());
            if (!outcome.isEmpty()) {
              json.writeStringField("problem", outcome);
            }
          }
        });
  }
}
