package io.floe.cli.topic;

import io.floe.api.admin.PartitionCompaction;
import io.floe.cli.output.Nouns;
import io.floe.model.metadata.CompactionState.Pass;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Follows one request for a pass through the reports of its partitions, until each has a result.
///
/// Thread-safety: none.
final class CompactionWatch {
  /// How long a partition may be without a leader that knows the request. It outlasts a failover.
  static final Duration LEADER_WAIT = Duration.ofSeconds(60);

  enum Outcome {
    COMPACTED,
    /// No pass was needed, or none could cover anything.
    UNCHANGED,
    FAILED
  }

  /// The sizes are those of the segments that the passes covered.
  ///
  /// @param problem null unless it failed
  record Result(
      int partition,
      Outcome outcome,
      long cleanOffset,
      long bytesBefore,
      long bytesAfter,
      @Nullable String problem) {}

  private static final class Partition {
    final Set<Pass> seen = new HashSet<>();
    PartitionCompaction status;
    long heardNanos;

    /// The latest pass that has ended since the request.
    @Nullable Pass latest;

    long removedBytes;

    Partition(PartitionCompaction status, long nowNanos) {
      this.status = status;
      heardNanos = nowNanos;
      if (status.lastPass() != null) {
        seen.add(status.lastPass());
      }
    }

    void update(PartitionCompaction next) {
      // A pass that was running already may end before the requested one, so both count.
      Pass pass = next.lastPass();
      // A node whose metadata is behind shows an earlier pass again.
      if (pass != null && seen.add(pass)) {
        latest = pass;
        removedBytes += pass.bytesBefore() - pass.bytesAfter();
      }
      status = next;
    }

    Result result(@Nullable String problem) {
      long after = latest == null ? status.cleanBytes() : latest.bytesAfter();
      Outcome outcome =
          problem != null ? Outcome.FAILED : latest != null ? Outcome.COMPACTED : Outcome.UNCHANGED;
      return new Result(
          status.partition(), outcome, status.cleanOffset(), after + removedBytes, after, problem);
    }
  }

  private final long request;
  private final SortedMap<Integer, Partition> waiting = new TreeMap<>();
  private final SortedMap<Integer, Result> results = new TreeMap<>();
  private final Set<Integer> lost = new TreeSet<>();

  /// @param before the requested partitions, as they were before the request
  CompactionWatch(long request, List<PartitionCompaction> before, long nowNanos) {
    this.request = request;
    before.forEach(each -> waiting.put(each.partition(), new Partition(each, nowNanos)));
  }

  /// Takes a report, and returns the results that it has brought.
  ///
  /// @param report empty if the topic is no longer compacted
  List<Result> update(List<PartitionCompaction> report, long nowNanos) {
    lost.clear();
    waiting.keySet().stream().filter(index -> index >= report.size()).forEach(lost::add);
    List<Result> ended = new ArrayList<>();
    for (PartitionCompaction status : report) {
      Partition partition = waiting.get(status.partition());
      if (partition != null) {
        follow(partition, status, nowNanos, ended);
      }
    }
    ended.forEach(this::add);
    return ended;
  }

  private void follow(
      Partition partition, PartitionCompaction status, long nowNanos, List<Result> ended) {
    PartitionCompaction.RequestState state = status.stateOf(request);
    partition.update(status);
    switch (state) {
      case PENDING -> partition.heardNanos = nowNanos;
      case ENDED -> ended.add(partition.result(null));
      case FAILED ->
          ended.add(partition.result(Objects.toString(status.problem(), "the pass stopped early")));
      case LOST -> lost.add(status.partition());
      case UNKNOWN -> {}
    }
  }

  /// Gives up the partitions that have had no leader for [#LEADER_WAIT], and returns their results.
  List<Result> expire(long nowNanos) {
    String problem = "no leader has answered for " + LEADER_WAIT.toSeconds() + " s";
    List<Result> expired =
        waiting.values().stream()
            .filter(each -> nowNanos - each.heardNanos >= LEADER_WAIT.toNanos())
            .map(each -> each.result(problem))
            .toList();
    expired.forEach(this::add);
    return expired;
  }

  private void add(Result result) {
    waiting.remove(result.partition());
    lost.remove(result.partition());
    results.put(result.partition(), result);
  }

  /// The partitions whose leaders did not know the request in the last report.
  Set<Integer> lost() {
    return new TreeSet<>(lost);
  }

  boolean isDone() {
    return waiting.isEmpty();
  }

  /// By partition.
  List<Result> results() {
    return List.copyOf(results.values());
  }

  /// One line, such as `37%, 2 of 6 partitions done; partition 2 is scanning`.
  String progress() {
    int count = results.size() + waiting.size();
    double done = results.size();
    PartitionCompaction shown = null;
    for (Partition each : waiting.values()) {
      PartitionCompaction status = each.status;
      done += status.progress();
      if (shown == null || (status.state().isRunning() && !shown.state().isRunning())) {
        shown = status;
      }
    }
    return "%s, %d of %s done%s"
        .formatted(
            CompactionOutput.percent(done / count),
            results.size(),
            Nouns.counted(count, "partition"),
            shown == null ? "" : "; partition " + shown.partition() + " is " + activity(shown));
  }

  private String activity(PartitionCompaction status) {
    return switch (status.state()) {
      case SCANNING, REWRITING -> CompactionOutput.word(status.state());
      case IDLE, QUEUED -> "queued";
      case BLOCKED -> "blocked: " + status.problem();
      case UNKNOWN -> "waiting for a leader";
    };
  }
}
