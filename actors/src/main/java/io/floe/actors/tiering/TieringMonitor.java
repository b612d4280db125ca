package io.floe.actors.tiering;

import io.floe.consensus.tiering.TieringException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What currently fails in a node's tiered storage, and what it has done. It logs each change once.
///
/// Thread-safety: any thread.
final class TieringMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(TieringMonitor.class);

  /// What can fail.
  enum Activity {
    STORE("the object store cannot be used"),
    UPLOAD("uploads fail"),
    EVICTION("eviction or archiving fails"),
    POINT("restore points fail"),
    SWEEP("the last sweep failed");

    final String failure;

    Activity(String failure) {
      this.failure = failure;
    }
  }

  /// Work that may fail.
  interface Step {
    void run() throws TieringException;
  }

  final LongAdder evictedSegments = new LongAdder();
  final LongAdder sweptObjects = new LongAdder();
  volatile int backlog;

  /// Whether the last check of the store succeeded; false before the first.
  volatile boolean isStoreUp;

  private final Map<Activity, String> problems = new ConcurrentHashMap<>();
  private final BooleanSupplier isStopped;

  TieringMonitor(BooleanSupplier isStopped) {
    this.isStopped = isStopped;
  }

  /// Runs a step and records how it ended. A bug in it stops no thread.
  boolean run(Activity activity, Step step) {
    try {
      step.run();
      set(activity, null);
      return true;
    } catch (TieringException e) {
      set(activity, String.valueOf(e.getMessage()));
    } catch (RuntimeException e) {
      set(activity, unexpected(e));
    }
    return false;
  }

  /// Logs a bug, and returns its description.
  String unexpected(Throwable failure) {
    if (!isStopped.getAsBoolean()) {
      LOG.atError().setCause(failure).log("tiered storage failed unexpectedly");
    }
    return failure.toString();
  }

  void set(Activity activity, @Nullable String problem) {
    if (isStopped.getAsBoolean()) {
      return;
    }
    if (activity == Activity.STORE) {
      isStoreUp = problem == null;
    }
    if (problem == null && problems.remove(activity) != null) {
      LOG.atInfo().log("no longer true: {}", activity.failure);
    } else if (problem != null && problems.put(activity, problem) == null) {
      LOG.atWarn().addKeyValue("cause", problem).log("{}; retrying", activity.failure);
    }
  }

  @Nullable String problem(Activity activity) {
    return problems.get(activity);
  }
}
