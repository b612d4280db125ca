package io.floe.api.admin;

import io.floe.api.admin.TopicSegments.Segment;
import io.floe.model.NodeId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Carries out the moves of a rebalance, a few at a time, and watches how each ends.
///
/// Thread-safety: none; [#run] blocks.
public final class Rebalancer {
  public static final int PARALLEL_DEFAULT = 5;
  public static final int TIMEOUT_SECONDS_DEFAULT = 30;

  private static final long POLL_MILLIS = 200;

  /// How a front end reaches the cluster, and learns of the progress.
  public interface Host {
    /// A fresh view of each partition's newest segment. It gives null if the lookup fails.
    Function<PartitionName, @Nullable Segment> lastSegments();

    /// Asks the writer for a move. Returns why it has not started, or null.
    @Nullable String start(NodeId writer, PlannedMove move);

    /// A move has ended.
    ///
    /// @param problem null if it is made
    void ended(PlannedMove move, @Nullable String problem);

    /// Called after each look at the running moves.
    default void progress(int ended, int running) {}

    /// Whether to skip the moves that have not started.
    default boolean isCancelled() {
      return false;
    }
  }

  private record Running(PlannedMove move, long deadlineNanos) {}

  private final Host host;
  private final int parallel;
  private final Duration timeout;

  /// @param timeout of each move
  public Rebalancer(Host host, int parallel, Duration timeout) {
    this.host = host;
    this.parallel = parallel;
    this.timeout = timeout;
  }

  public void run(List<PlannedMove> moves) throws InterruptedException {
    Deque<PlannedMove> left = new ArrayDeque<>(moves);
    List<Running> running = new ArrayList<>();
    while (!running.isEmpty() || (!left.isEmpty() && !host.isCancelled())) {
      var before = host.lastSegments();
      while (!left.isEmpty() && running.size() < parallel && !host.isCancelled()) {
        PlannedMove move = left.remove();
        String problem = start(move, before.apply(move.partition()));
        if (problem == null) {
          running.add(new Running(move, System.nanoTime() + timeout.toNanos()));
        } else {
          host.ended(move, problem);
        }
      }
      Thread.sleep(POLL_MILLIS);
      var after = host.lastSegments();
      running.removeIf(each -> hasEnded(each, after.apply(each.move().partition())));
      host.progress(moves.size() - left.size() - running.size(), running.size());
    }
  }

  private @Nullable String start(PlannedMove move, @Nullable Segment last) {
    if (last == null) {
      return "the partition cannot be looked up";
    }
    return last.id().equals(move.segment())
        ? host.start(last.writer(), move)
        : "the partition has rolled to another segment";
  }

  private boolean hasEnded(Running running, @Nullable Segment last) {
    PlannedMove move = running.move();
    if (last != null && !last.id().equals(move.segment())) {
      boolean isMade =
          move.movesReplica()
              ? last.live().stream().anyMatch(replica -> replica.node().equals(move.to()))
              : last.writer().equals(move.to());
      host.ended(move, isMade ? null : "the partition moved to another node");
    } else if (System.nanoTime() - running.deadlineNanos() > 0) {
      host.ended(move, "timed out");
    } else {
      return false;
    }
    return true;
  }
}
