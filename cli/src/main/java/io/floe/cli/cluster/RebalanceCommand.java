package io.floe.cli.cluster;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.RemoteException;
import io.floe.api.admin.PlannedMove;
import io.floe.api.admin.TopicSegments.Segment;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.options.HelpOption;
import io.floe.cli.options.Timeouts;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.Json;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.Terminal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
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
  private static final long POLL_MILLIS = 200;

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
  int parallel = 5;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "Timeout of a move, such as 90 or 2m (default: ${DEFAULT-VALUE}).")
  String timeout = "30";

  private int timeoutSeconds;

  @Option(names = "--json", description = "Print one JSON object per move.")
  boolean isJson;

  /// A move that was asked for.
  private record Asked(PlannedMove move, long deadlineNanos) {}

  @Override
  public void run() {
    if (movesMax < 1 || parallel < 1) {
      throw CommandFailure.usage("--max-moves and --parallel must be at least 1");
    }
    timeoutSeconds = Timeouts.parseSeconds(timeout, Terminal.standardError());
    int failed;
    try (ClusterConnection log = ClusterConnection.connect(bootstrap.address());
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

  private int make(ClusterConnection log, StandardOutput out, List<PlannedMove> moves) {
    Terminal terminal = Terminal.standardError();
    Deque<PlannedMove> left = new ArrayDeque<>(moves);
    List<Asked> asked = new ArrayList<>();
    int failed = 0;
    while (!left.isEmpty() || !asked.isEmpty()) {
      Map<String, Map<Integer, Segment>> last = new TreeMap<>();
      while (!left.isEmpty() && asked.size() < parallel) {
        PlannedMove move = left.remove();
        String problem = begin(log, move, last);
        if (problem == null) {
          asked.add(new Asked(move, System.nanoTime() + timeoutSeconds * 1_000_000_000L));
        } else {
          failed++;
          write(out, move, problem);
        }
      }
      pause();
      last.clear();
      for (Iterator<Asked> each = asked.iterator(); each.hasNext(); ) {
        Asked one = each.next();
        String outcome = outcome(one, last(log, last, one.move()));
        if (outcome != null) {
          each.remove();
          failed += outcome.isEmpty() ? 0 : 1;
          terminal.clearProgress();
          write(out, one.move(), outcome);
        }
      }
      out.flush();
      int begun = moves.size() - left.size() - asked.size();
      terminal.progress(begun + " of " + moves.size() + " moves, " + asked.size() + " under way");
    }
    terminal.clearProgress();
    return failed;
  }

  /// The newest segment of the partition that a move is about.
  private static @Nullable Segment last(
      ClusterConnection log, Map<String, Map<Integer, Segment>> known, PlannedMove move) {
    Map<Integer, Segment> ofTopic = known.get(move.partition().topic());
    if (ofTopic == null) {
      ofTopic = new TreeMap<>();
      try {
        for (Segment segment : log.segments().list(move.partition().topic()).segments()) {
          ofTopic.put(segment.partition(), segment); // In offset order.
        }
      } catch (RemoteException e) {
        return null;
      }
      known.put(move.partition().topic(), ofTopic);
    }
    return ofTopic.get(move.partition().index());
  }

  /// @return what kept it from beginning, or null
  private static @Nullable String begin(
      ClusterConnection log, PlannedMove move, Map<String, Map<Integer, Segment>> known) {
    Segment now = last(log, known, move);
    if (now == null) {
      return "the partition cannot be looked up";
    }
    if (!now.id().equals(move.segment())) {
      return "the partition has rolled to another segment";
    }
    try {
      log.segments().move(now.writer(), move);
      return null;
    } catch (RemoteException e) {
      return String.valueOf(e.getMessage());
    }
  }

  /// @return empty when it is made, what became of it otherwise, null while it is under way
  private static @Nullable String outcome(Asked asked, @Nullable Segment now) {
    PlannedMove move = asked.move();
    if (now != null && !now.id().equals(move.segment())) {
      boolean isMade =
          move.movesReplica()
              ? now.live().stream().anyMatch(replica -> replica.node().equals(move.to()))
              : now.writer().equals(move.to());
      return isMade ? "" : "the partition moved to another node";
    }
    return System.nanoTime() - asked.deadlineNanos() > 0 ? "timed out" : null;
  }

  private static void pause() {
    try {
      Thread.sleep(POLL_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailure("interrupted; moves that were asked for may still be made", e);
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
