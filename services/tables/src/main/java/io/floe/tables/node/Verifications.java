package io.floe.tables.node;

import io.floe.api.jobs.Jobs;
import io.floe.api.table.TableException;
import io.floe.api.table.TableVerification;
import io.floe.api.table.TableVerification.State;
import io.floe.tables.host.TableFailures;
import io.floe.tables.work.TableContext;
import io.floe.tables.work.Verification;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/// This node's recent comparisons of tables with their logs, which run one at a time.
///
/// Thread-safety: any thread; nothing blocks.
final class Verifications {
  private static final int WAITING_MAX = 4;
  private static final int KEPT_MAX = 32;

  private final Supplier<TableContext> context;
  private final Executor thread;
  private final NavigableMap<Long, TableVerification> runs = new TreeMap<>();

  /// Starts at the time, so that the id of a run before a restart names no new one.
  private long nextRun = System.currentTimeMillis();

  Verifications(Jobs jobs, Supplier<TableContext> context) {
    this.context = context;
    thread = jobs.pool("table-verify", 1, WAITING_MAX);
  }

  synchronized TableVerification start(String table) {
    long id = nextRun++;
    try {
      thread.execute(() -> run(table, id));
    } catch (RejectedExecutionException e) {
      throw TableFailures.unavailable(String.valueOf(e.getMessage()));
    }
    put(new TableVerification(table, id, State.RUNNING, 0, List.of(), List.of()));
    return get(table, id);
  }

  synchronized TableVerification get(String table, long id) {
    TableVerification run = runs.get(id);
    if (run == null || !run.table().equals(table)) {
      throw new TableException(
          TableException.Reason.UNKNOWN_VERIFICATION,
          "this node has no verification " + id + " of that table");
    }
    return run;
  }

  private synchronized void put(TableVerification run) {
    runs.put(run.run(), run);
    if (runs.size() > KEPT_MAX) {
      runs.pollFirstEntry();
    }
  }

  private void run(String table, long id) {
    State state = State.FAILED;
    List<String> problems = List.of("see the node's log");
    List<String> warnings = List.of();
    try {
      Verification.Result result =
          Verification.run(
              context.get(),
              table,
              records ->
                  put(
                      new TableVerification(
                          table, id, State.RUNNING, records, List.of(), List.of())));
      problems = result.problems();
      warnings = result.warnings();
      state = problems.isEmpty() ? State.EQUAL : State.DIFFERENT;
    } catch (RuntimeException e) {
      problems = List.of(TableFailures.of(e).getMessage());
    } finally {
      put(new TableVerification(table, id, state, get(table, id).records(), problems, warnings));
    }
  }
}
