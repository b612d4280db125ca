package io.floe.http.v1.admin;

import io.floe.api.admin.PartitionName;
import io.floe.api.admin.PlannedMove;
import io.floe.api.admin.Rebalancer;
import io.floe.api.admin.SegmentView;
import io.floe.api.admin.TopicSegments.Segment;
import io.floe.http.rest.ApiRequest;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Call;
import io.floe.http.rest.Json;
import io.floe.http.rest.Problem;
import io.floe.model.NodeId;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicRecord;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One rebalance, which this node carries out on a virtual thread.
///
/// Thread-safety: any thread.
final class RebalanceRun implements Rebalancer.Host {
  private static final int MOVES_SHOWN_MAX = 1_000;
  private static final Duration START_TIMEOUT = Duration.ofSeconds(10);

  record Move(
      String topic,
      int partition,
      long segment,
      String kind,
      int from,
      int to,
      String reason,
      String state,
      @Nullable String problem) {

    static Move of(PlannedMove move, String state, @Nullable String problem) {
      return new Move(
          move.partition().topic(),
          move.partition().index(),
          move.segment().value(),
          move.movesReplica() ? "replica" : "leader",
          move.from().value(),
          move.to().value(),
          move.reason() == PlannedMove.Reason.DRAINING ? "draining" : "balance",
          state,
          problem);
    }
  }

  record Status(
      @Nullable String id,
      @Nullable String statusUrl,
      String state,
      int total,
      long made,
      long failed,
      List<Move> moves) {

    static Status of(@Nullable String id, String state, Collection<Move> moves) {
      return new Status(
          id,
          id == null ? null : url(id),
          state,
          moves.size(),
          moves.stream().filter(move -> move.state().equals("made")).count(),
          moves.stream().filter(move -> move.state().equals("failed")).count(),
          moves.stream()
              .sorted(Comparator.comparing(move -> move.problem() == null))
              .limit(MOVES_SHOWN_MAX)
              .toList());
    }
  }

  private final String id;
  private final Call call;
  private final List<PlannedMove> plan;
  private final Map<PlannedMove, Move> moves = new LinkedHashMap<>();
  private boolean isCancelled;
  private boolean isDone;

  /// @param call that started it, whose caller makes the moves
  RebalanceRun(String id, Call call, List<PlannedMove> plan) {
    this.id = id;
    this.call = call;
    this.plan = plan;
    plan.forEach(move -> moves.put(move, Move.of(move, "planned", null)));
  }

  static String url(String id) {
    return "/v1/rebalance/" + id;
  }

  String id() {
    return id;
  }

  /// Ends with the last move, or when the node stops.
  void run(int parallel, Duration timeout) {
    try {
      new Rebalancer(this, parallel, timeout).run(plan);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (CancellationException _) {
      cancel();
    } finally {
      finish();
    }
  }

  private synchronized void finish() {
    moves.replaceAll(
        (planned, move) ->
            move.state().equals("planned") ? Move.of(planned, "skipped", null) : move);
    isDone = true;
  }

  synchronized void cancel() {
    isCancelled |= !isDone;
  }

  synchronized boolean isDone() {
    return isDone;
  }

  synchronized Status status() {
    return Status.of(id, !isDone ? "running" : isCancelled ? "cancelled" : "done", moves.values());
  }

  @Override
  public synchronized boolean isCancelled() {
    return isCancelled;
  }

  /// Ends the wait for the running moves, which would hold up the node's stop.
  @Override
  public void progress(int ended, int running) {
    if (call.node().jobs().isClosed()) {
      throw new CancellationException();
    }
  }

  @Override
  public Function<PartitionName, @Nullable Segment> lastSegments() {
    SegmentView view = Values.segments(call);
    return name -> {
      TopicRecord topic = view.metadata().topic(name.topic());
      PartitionRecord partition = topic == null ? null : topic.partition(name.index());
      return partition == null ? null : view.segment(name.index(), partition.last());
    };
  }

  @Override
  public @Nullable String start(NodeId writer, PlannedMove move) {
    record(move, "running", null);
    Map<String, Number> body =
        new HashMap<>(Map.of("segment", move.segment().value(), "to", move.to().value()));
    if (move.movesReplica()) {
      body.put("from", move.from().value());
    }
    String target =
        "/v1/topics/"
            + move.partition().topic()
            + "/partitions/"
            + move.partition().index()
            + "/move";
    ApiRequest request =
        new ApiRequest(call.caller(), "POST", target, Json.MEDIA_TYPE, Json.write(body));
    ApiResponse response = call.send(writer, request, START_TIMEOUT).join();
    // If the outcome is unknown, the metadata will show it.
    return response.isSuccess() || !Problem.of(response).isRefusal()
        ? null
        : Problem.of(response).getMessage();
  }

  @Override
  public void ended(PlannedMove move, @Nullable String problem) {
    record(move, problem == null ? "made" : "failed", problem);
  }

  private synchronized void record(PlannedMove move, String state, @Nullable String problem) {
    moves.put(move, Move.of(move, state, problem));
  }
}
