package io.floe.http.v1.admin;

import static io.floe.model.security.AclOperation.ALTER;
import static io.floe.model.security.AclOperation.DESCRIBE;

import io.floe.api.admin.PlannedMove;
import io.floe.api.admin.Rebalancer;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Await;
import io.floe.http.rest.Call;
import io.floe.http.rest.JsonBody;
import io.floe.http.rest.Page;
import io.floe.http.rest.Problem;
import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import io.floe.http.v1.admin.RebalanceRun.Move;
import io.floe.http.v1.admin.RebalanceRun.Status;
import io.floe.model.NodeId;
import io.floe.model.security.Resource;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Plans rebalances and runs them. A run lives in the memory of the node that started it. Its id
/// begins with that node's, so that any node can forward a request about it.
final class RebalanceRoutes {
  private static final int RUNS_KEPT = 8;
  private static final int PARALLEL_MAX = 1_000;
  private static final int TIMEOUT_SECONDS_MAX = 3_600;
  private static final Pattern ID = Pattern.compile("([0-9]{1,9})-[0-9a-f-]{36}");

  /// Oldest first. Guarded by `this`.
  private final Deque<RebalanceRun> runs = new ArrayDeque<>();

  List<Route> all() {
    return List.of(
        Route.of(
            "GET",
            "/v1/rebalance",
            Rule.cluster(DESCRIBE),
            RebalanceRoutes::plan,
            "after",
            "limit"),
        Route.of("POST", "/v1/rebalance", Rule.cluster(ALTER), this::start, "dryRun"),
        Route.of(
            "GET",
            "/v1/rebalance/{run}",
            Rule.cluster(DESCRIBE),
            call -> atRun(call, run -> ApiResponse.ok(run.status()))),
        Route.of("DELETE", "/v1/rebalance/{run}", Rule.cluster(ALTER), this::cancel, "dryRun"));
  }

  private static ApiResponse plan(Call call) {
    List<PlannedMove> plan = Await.read(call.admin().planRebalance(call.caller()));
    return ApiResponse.ok(
        Page.byNumber(call, IntStream.range(0, plan.size()).boxed().toList(), Integer::longValue)
            .map(index -> Move.of(plan.get(index), "planned", null)));
  }

  private ApiResponse start(Call call) {
    JsonBody body = call.optionalJson("maxMoves", "parallel", "timeoutSeconds");
    int movesMax = option(body.get("maxMoves"), Integer.MAX_VALUE, Integer.MAX_VALUE);
    int parallel = option(body.get("parallel"), PARALLEL_MAX, Rebalancer.PARALLEL_DEFAULT);
    int timeoutSeconds =
        option(body.get("timeoutSeconds"), TIMEOUT_SECONDS_MAX, Rebalancer.TIMEOUT_SECONDS_DEFAULT);
    List<PlannedMove> plan =
        Await.read(call.admin().planRebalance(call.caller())).stream().limit(movesMax).toList();
    if (call.isDryRun()) {
      requireIdle();
      return ApiResponse.ok(
          Status.of(
              null, "planned", plan.stream().map(move -> Move.of(move, "planned", null)).toList()));
    }
    RebalanceRun run = new RebalanceRun(call.self() + "-" + UUID.randomUUID(), call, plan);
    add(run);
    audit(call, "start-rebalance", "id=" + run.id() + " moves=" + plan.size());
    try {
      call.node()
          .jobs()
          .run("rebalance")
          .execute(() -> run.run(parallel, Duration.ofSeconds(timeoutSeconds)));
    } catch (RejectedExecutionException _) {
      throw Problem.unavailable("the node is stopping");
    }
    return Change.accepted(RebalanceRun.url(run.id()), run.status());
  }

  /// The node API sees only the single moves.
  private static void audit(Call call, String operation, String detail) {
    call.audit().change(call.caller(), operation, Resource.CLUSTER, true, detail);
  }

  private static int option(JsonBody value, int max, int absent) {
    return value.isPresent() ? value.integer(1, max) : absent;
  }

  private synchronized void requireIdle() {
    RebalanceRun latest = runs.peekLast();
    if (latest != null && !latest.isDone()) {
      throw new Problem(
          409, "conflict", "a rebalance is running; see " + RebalanceRun.url(latest.id()));
    }
  }

  private synchronized void add(RebalanceRun run) {
    requireIdle();
    runs.addLast(run);
    if (runs.size() > RUNS_KEPT) {
      runs.removeFirst();
    }
  }

  private ApiResponse cancel(Call call) {
    boolean isDryRun = call.isDryRun();
    return atRun(
        call,
        run -> {
          if (run.isDone()) {
            throw new Problem(409, "invalid-request", "the rebalance has ended");
          }
          if (!isDryRun) {
            run.cancel();
            audit(call, "cancel-rebalance", "id=" + run.id());
          }
          return ApiResponse.ok(
              new Change(
                  isDryRun,
                  Change.sentence(call, "every move that has not started", "skipped"),
                  null));
        });
  }

  private ApiResponse atRun(Call call, Function<RebalanceRun, ApiResponse> action) {
    String id = call.path("run");
    Matcher form = ID.matcher(id);
    NodeId owner = form.matches() ? new NodeId(Integer.parseInt(form.group(1))) : null;
    if (owner == null || call.metadata().node(owner) == null) {
      throw Problem.unknown("rebalance", id);
    }
    return call.on(owner, _ -> action.apply(find(id)));
  }

  private synchronized RebalanceRun find(String id) {
    return runs.stream()
        .filter(run -> run.id().equals(id))
        .findAny()
        .orElseThrow(() -> Problem.unknown("rebalance", id));
  }
}
