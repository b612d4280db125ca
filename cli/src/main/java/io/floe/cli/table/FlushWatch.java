package io.floe.cli.table;

import io.floe.api.table.TableStatus.Partition;
import io.floe.api.table.TableStatus.State;
import io.floe.cli.output.Nouns;
import io.floe.http.v1.admin.TableView;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides what `floe table flush` does after each status. Its goal is the first end offset that it
/// learns of each partition, so that later records do not prolong the wait.
final class FlushWatch {
  enum Step {
    DONE,
    WAIT,
    FLUSH_AGAIN,
    FAIL
  }

  private final Map<Integer, Long> ends = new HashMap<>();
  private TableView last;

  /// @param flushed the response to the first flush
  FlushWatch(TableView flushed) {
    last = flushed;
    learnEnds();
  }

  Step next(TableView table) {
    // A request lives in its worker's memory. One that restarts keeps its id, but not its state.
    boolean mayBeLost =
        !Objects.equals(table.worker(), last.worker()) || !table.state().equals(last.state());
    int endsKnown = ends.size();
    last = table;
    learnEnds();
    // First, because a stopped table's offsets may be those of an earlier topic or cluster.
    if (Stream.of(State.STOPPED, State.OFF, State.DROPPING).anyMatch(table::hasState)) {
      return Step.FAIL;
    }
    if (obstacle() == null) {
      return Step.DONE;
    }
    // An end that is learned late may be beyond what the requested round has read.
    return mayBeLost || ends.size() > endsKnown ? Step.FLUSH_AGAIN : Step.WAIT;
  }

  private void learnEnds() {
    for (Partition each : last.partitions()) {
      if (each.endOffset() >= 0) {
        ends.putIfAbsent(each.partition(), each.endOffset());
      }
    }
  }

  /// What the last status lacks, with the table's problem if it has one.
  String describe() {
    return obstacle() + (last.problem() == null ? "" : "; " + last.problem());
  }

  private @Nullable String obstacle() {
    long missing = 0;
    for (Partition each : last.partitions()) {
      Long end = ends.get(each.partition());
      if (end == null) {
        return "the leader of partition " + each.partition() + " does not answer";
      }
      missing += Math.max(0, end - each.offset());
    }
    if (missing > 0) {
      return "it lacks " + Nouns.counted(missing, "offset");
    }
    return last.contents() == null ? "its worker has reported no commit" : null;
  }
}
