package io.floe.tables.node;

import static java.util.Objects.requireNonNull;

import io.floe.api.table.TableException;
import io.floe.model.Backoff;
import io.floe.tables.host.TableFailures;
import io.floe.tables.host.TableHost;
import io.floe.tables.work.TableContext;
import io.floe.tables.work.TableWorker;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides when the worker of one table takes which step, and remembers how the last ones ended.
///
/// Thread-safety: one [#run] at a time; the rest from any thread.
final class TableTask {
  private static final Logger LOG = LoggerFactory.getLogger(TableTask.class);
  private static final Backoff RETRY = Backoff.ofMillis(250, 15_000);
  private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();

  private final String name;
  private final TableHost host;
  private final Supplier<TableContext> context;
  private final LongSupplier nanoTime;
  private volatile @Nullable TableWorker worker;
  private volatile boolean isFlushWanted = true;
  private volatile long caughtUpNanos;
  private volatile @Nullable TableException roundProblem;
  private volatile @Nullable TableException upkeepProblem;
  private volatile @Nullable TableView lastView;
  private long roundNanos;
  private long pauseNanos;
  private int failures;
  private boolean isUpkeepDue;
  private long sweptHour;

  TableTask(String name, TableHost host, Supplier<TableContext> context, LongSupplier nanoTime) {
    this.name = name;
    this.host = host;
    this.context = context;
    this.nanoTime = nanoTime;
    caughtUpNanos = nanoTime.getAsLong();
    sweptHour = hour();
  }

  /// Sweeps follow the wall clock, so that a table whose worker often moves still gets them.
  private long hour() {
    return Math.floorDiv(host.nowMillis() + name.hashCode(), HOUR_MILLIS);
  }

  void flush() {
    isFlushWanted = true;
  }

  /// Call it only between runs.
  boolean isDue(TableView view) {
    return isUpkeepDue || isRoundDue(view);
  }

  private boolean isRoundDue(TableView view) {
    return isFlushWanted
        || !view.hasSettingsOf(lastView)
        || nanoTime.getAsLong() - roundNanos >= pauseNanos;
  }

  /// Takes at most one round and one step of maintenance, so that tables take turns.
  void run(TableView view) {
    if (isRoundDue(view)) {
      isFlushWanted = false;
      roundNanos = nanoTime.getAsLong();
      if (wasOff()) {
        caughtUpNanos = roundNanos;
      }
      lastView = view;
      pauseNanos = view.isEnabled() ? view.intervalNanos() : Long.MAX_VALUE;
      roundProblem = attempt(roundProblem, () -> round(view));
      failures = roundProblem == null ? 0 : failures + 1;
      if (failures > 0 && pauseNanos > 0) {
        // From now, because a timeout may have taken longer than the pause.
        roundNanos = nanoTime.getAsLong();
        pauseNanos = Math.min(view.intervalNanos(), RETRY.pauseNanos(failures));
      }
    }
    if (isUpkeepDue) {
      isUpkeepDue = false;
      upkeepProblem = view.isEnabled() ? attempt(upkeepProblem, this::upkeep) : null;
    }
  }

  private void round(TableView view) {
    if (!view.isEnabled()) {
      upkeepProblem = null;
      if (view.isDropping()) {
        worker().finishDrop();
      } else {
        worker().inspect();
      }
      return;
    }
    TableWorker.Outcome outcome = worker().convert();
    isUpkeepDue |= outcome.hasCommitted() || sweptHour != hour() || upkeepProblem != null;
    if (outcome.hasBacklog()) {
      pauseNanos = 0;
    }
    if (outcome.obstacle() != null) {
      throw outcome.obstacle();
    }
    if (!outcome.hasBacklog()) {
      caughtUpNanos = roundNanos;
    }
  }

  private void upkeep() {
    long hour = hour();
    boolean hasMore = worker().maintain();
    if (sweptHour != hour) {
      worker().sweep();
      sweptHour = hour;
    }
    isUpkeepDue = hasMore;
  }

  private TableWorker worker() {
    TableWorker known = worker;
    if (known == null) {
      known = new TableWorker(context.get(), name);
      worker = known;
    }
    return known;
  }

  /// Returns the step's problem, and logs when one begins and ends.
  private @Nullable TableException attempt(@Nullable TableException before, Runnable step) {
    try {
      step.run();
      if (before != null) {
        LOG.atInfo().addKeyValue("topic", name).log("a table works again");
      }
      return null;
    } catch (RuntimeException | LinkageError e) {
      TableException problem = TableFailures.of(e);
      boolean isUnexpected = TableFailures.expected(e) == null;
      if ((before == null || before.reason() != problem.reason())
          && !TableFailures.STOPPING.equals(problem.getMessage())) {
        boolean isStop = TableFailures.isStop(problem);
        (isStop || isUnexpected ? LOG.atError() : LOG.atWarn())
            .addKeyValue("topic", name)
            .addKeyValue("cause", problem.getMessage())
            .setCause(isUnexpected ? e : null)
            .log(isStop ? "a table has stopped" : "a table fails; retrying");
      }
      return problem;
    }
  }

  List<Long> ends() {
    TableWorker known = worker;
    return known == null ? List.of() : known.ends();
  }

  private boolean wasOff() {
    TableView last = lastView;
    return last != null && !last.isEnabled();
  }

  TableCalls.Report report() {
    TableException round = roundProblem;
    TableException upkeep = upkeepProblem;
    String problem = upkeep == null ? null : "its maintenance fails: " + upkeep.getMessage();
    TableWorker known = worker;
    TableView last = lastView;
    if (known != null && last != null && last.hasOutlivedTopic()) {
      long lag = known.knownLag(requireNonNull(last.record()));
      problem =
          lag == 0
              ? null
              : "it was behind by "
                  + lag
                  + (lag == 1 ? " offset" : " offsets")
                  + " in its last round";
    }
    return new TableCalls.Report(
        name,
        round == null ? problem : round.getMessage(),
        round != null && TableFailures.isStop(round),
        wasOff() ? 0 : TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - caughtUpNanos),
        known == null ? null : known.committed());
  }
}
