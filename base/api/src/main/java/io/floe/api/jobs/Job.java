package io.floe.api.jobs;

import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Work that is repeated at a [Pace], one step at a time. Each step sees what the last one wrote.
///
/// A failed step is logged when its problem begins and when it ends, and is repeated. An `Error`
/// also goes to the thread's uncaught exception handler (ADR 45).
///
/// Thread-safety: any thread; no method blocks.
public final class Job implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Job.class);

  /// One round of the work. It may block, but must end soon after its owner has stopped.
  @FunctionalInterface
  public interface Step {
    /// Runs the round.
    ///
    /// @throws Exception checked if the environment failed, and its message is then the problem;
    ///   unchecked for a bug
    void run() throws Exception;
  }

  private final Jobs jobs;
  private final String name;
  private final Pace pace;
  private final Step step;
  private final Executor threads;
  private volatile @Nullable String problem;
  private int failures;
  private @Nullable Future<?> next;
  private boolean isRunning;
  private boolean isWoken;
  private boolean isClosed;

  Job(Jobs jobs, String name, Pace pace, Step step, Executor threads) {
    this.jobs = jobs;
    this.name = name;
    this.pace = pace;
    this.step = step;
    this.threads = threads;
  }

  /// Starts a step now, or as soon as the running one ends.
  public synchronized void wake() {
    if (isRunning) {
      isWoken = true;
    } else {
      start();
    }
  }

  /// Why the last step failed; null if it succeeded or none has ended.
  public @Nullable String problem() {
    return problem;
  }

  /// Starts no further step. [Jobs#close] waits for one that is running.
  @Override
  public synchronized void close() {
    isClosed = true;
    cancelNext();
  }

  synchronized void schedule(long pauseNanos) {
    if (!isClosed) {
      next = jobs.schedule(this::onDue, pauseNanos);
    }
  }

  private synchronized void onDue() {
    if (!isRunning) {
      start();
    }
  }

  private void start() {
    cancelNext();
    if (isClosed) {
      return;
    }
    try {
      threads.execute(this::run);
      isRunning = true;
    } catch (RejectedExecutionException closed) {
      isClosed = true;
    }
  }

  private void cancelNext() {
    if (next != null) {
      next.cancel(false);
      next = null;
    }
  }

  private void run() {
    Throwable failure = null;
    try {
      step.run();
    } catch (Exception e) {
      failure = e;
    } catch (Error e) {
      failure = e;
      throw e;
    } finally {
      ended(failure);
    }
  }

  private synchronized void ended(@Nullable Throwable failure) {
    isRunning = false;
    if (isClosed || jobs.isClosed()) {
      return; // Stopping makes steps fail.
    }
    report(failure);
    failures = failure == null ? 0 : Math.max(failures, failures + 1);
    if (isWoken) {
      isWoken = false;
      start();
    } else {
      schedule(failure == null ? pace.interval().toNanos() : pace.retry().pauseNanos(failures));
    }
  }

  private void report(@Nullable Throwable failure) {
    String before = problem;
    if (failure == null) {
      problem = null;
      if (before != null) {
        LOG.atInfo().addKeyValue("job", name).log("a job works again");
      }
    } else if (failure instanceof RuntimeException || failure instanceof Error) {
      problem = failure.toString();
      if (!failure.toString().equals(before)) {
        LOG.atError().addKeyValue("job", name).setCause(failure).log("a job failed unexpectedly");
      }
    } else {
      problem = failure.getMessage() == null ? failure.toString() : failure.getMessage();
      if (before == null) {
        LOG.atWarn()
            .addKeyValue("job", name)
            .addKeyValue("cause", problem)
            .log("a job fails; retrying");
      }
    }
  }
}
