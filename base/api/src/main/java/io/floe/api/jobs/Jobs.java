package io.floe.api.jobs;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The owner of a node's background work that may block. Work with the name `x` runs on a thread
/// named `floe-x`, and work that waits for its turn holds no thread.
///
/// | Method | For | Thread |
/// |---|---|---|
/// | [#repeat] | a loop | platform |
/// | [#pool] | a bounded number of tasks at a time, such as file I/O | platform |
/// | [#run] | a task that waits for other nodes or for futures | virtual |
/// | [#after] | such a task, after a pause | virtual |
///
/// No thread is ever interrupted, because that would close a file channel that it uses. The owner
/// of a job ends its waits instead, by closing what it waits for, at the latest in [#onClose].
///
/// Idle threads end, so an instance without work needs no [#close].
///
/// Thread-safety: any thread. Only [#close] and [#runLast] block. Source: ADR 64.
public final class Jobs {
  private static final Logger LOG = LoggerFactory.getLogger(Jobs.class);
  private static final long IDLE_SECONDS = 5;

  private final ThreadFactory virtualThreads;
  private final Set<Thread> workers = ConcurrentHashMap.newKeySet();

  /// The virtual threads, from before their start until their task ends.
  private final Set<Thread> tasks = ConcurrentHashMap.newKeySet();

  private final Set<Runnable> closeActions = ConcurrentHashMap.newKeySet();
  private final List<ExecutorService> executors = new CopyOnWriteArrayList<>();
  private final ScheduledThreadPoolExecutor timer;
  private final ThreadPoolExecutor steps;
  private volatile boolean isClosed;

  /// @param virtualThreads a parameter, because this module also runs on JDK 17
  public Jobs(ThreadFactory virtualThreads) {
    this.virtualThreads = virtualThreads;
    timer = new ScheduledThreadPoolExecutor(1, platformThreads("jobs-timer"));
    timer.setRemoveOnCancelPolicy(true);
    timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    timer.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
    timer.allowCoreThreadTimeOut(true);
    // Unbounded, but each job has at most one step.
    steps =
        new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            platformThreads("jobs"));
    executors.add(timer);
    executors.add(steps);
  }

  /// Repeats a step until the job or the node is closed.
  public Job repeat(String name, Pace pace, Job.Step step) {
    Job job = new Job(this, name, pace, step, task -> steps.execute(() -> runAs(name, task)));
    job.schedule(pace.delay().toNanos());
    return job;
  }

  private static void runAs(String name, Runnable task) {
    Thread thread = Thread.currentThread();
    String idle = thread.getName();
    thread.setName("floe-" + name);
    try {
      task.run();
    } finally {
      thread.setName(idle);
    }
  }

  /// Threads of their own for one kind of task, so that no other kind can starve it. Tasks that
  /// were accepted still run after [#close].
  ///
  /// @param queueMax how many tasks may wait
  /// @return throws [RejectedExecutionException] when its queue is full or the node is closed
  public synchronized Executor pool(String name, int threadsMax, int queueMax) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            threadsMax,
            threadsMax,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(queueMax),
            platformThreads(name),
            (task, full) -> {
              throw full.isShutdown()
                  ? closed()
                  : new RejectedExecutionException(queueMax + " tasks are waiting for " + name);
            });
    pool.allowCoreThreadTimeOut(true);
    if (isClosed) {
      pool.shutdown();
    }
    executors.add(pool);
    return pool;
  }

  /// Runs a task at once.
  ///
  /// @return fails with [RejectedExecutionException] when the node is closed
  public <T> CompletableFuture<T> run(String name, Supplier<T> task) {
    try {
      return CompletableFuture.supplyAsync(task, run(name));
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /// An executor that runs each task at once.
  ///
  /// @return throws [RejectedExecutionException] when the node is closed
  public Executor run(String name) {
    String threadName = "floe-" + name;
    return task -> {
      Thread thread =
          virtualThreads.newThread(
              () -> {
                try {
                  task.run();
                } finally {
                  tasks.remove(Thread.currentThread());
                }
              });
      thread.setName(threadName);
      // Registered first, so that a concurrent close either sees it or is seen.
      tasks.add(thread);
      if (isClosed) {
        tasks.remove(thread);
        throw closed();
      }
      thread.start();
    };
  }

  /// Runs a task after a pause, unless the node is closed or the result is cancelled before.
  public Future<?> after(String name, Duration pause, Runnable task) {
    return schedule(() -> run(name).execute(task), pause.toNanos());
  }

  /// Completes after a pause, on a thread as [#run] gives it.
  ///
  /// @return fails with [RejectedExecutionException] as soon as the node is closed
  public CompletableFuture<Void> after(String name, Duration pause) {
    CompletableFuture<Void> passed = new CompletableFuture<>();
    Runnable fail = () -> passed.completeExceptionally(closed());
    onClose(fail);
    Runnable pass =
        () -> {
          closeActions.remove(fail);
          passed.complete(null);
        };
    Future<?> unusedTimer = after(name, pause, pass);
    return passed;
  }

  Future<?> schedule(Runnable start, long pauseNanos) {
    try {
      return timer.schedule(() -> startDue(start), pauseNanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private static void startDue(Runnable start) {
    try {
      start.run();
    } catch (RejectedExecutionException closed) {
      // The node was closed meanwhile.
    } catch (RuntimeException | Error e) {
      // For example, no thread can be started. The timer would hide that in a future (ADR 45).
      Thread thread = Thread.currentThread();
      thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
    }
  }

  /// Runs an action once when [#close] begins, or at once if it has. The action must not block, and
  /// is kept until then.
  public void onClose(Runnable action) {
    closeActions.add(action);
    if (isClosed && closeActions.remove(action)) {
      action.run();
    }
  }

  /// Whether the node is stopping. A long step checks this, and ends early.
  public boolean isClosed() {
    return isClosed;
  }

  /// Starts no more work, and waits for what is running, even if the caller was interrupted.
  /// Idempotent.
  ///
  /// @return the names of the threads that had not ended in time, which are also logged
  public List<String> close(Duration timeout) {
    synchronized (this) {
      isClosed = true;
      executors.forEach(ExecutorService::shutdown);
    }
    for (Runnable action : List.copyOf(closeActions)) {
      if (closeActions.remove(action)) {
        action.run();
      }
    }
    tasks.remove(Thread.currentThread());
    boolean isInterrupted = Thread.interrupted();
    try {
      awaitThreads(System.nanoTime() + timeout.toNanos());
    } catch (InterruptedException e) {
      isInterrupted = true;
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
    List<String> alive =
        Stream.concat(workers.stream().filter(Thread::isAlive), tasks.stream())
            .map(Thread::getName)
            .sorted()
            .toList();
    if (!alive.isEmpty() && !timeout.isZero()) {
      LOG.atWarn().addKeyValue("threads", alive).log("background work has not ended in time");
    }
    return alive;
  }

  private void awaitThreads(long deadlineNanos) throws InterruptedException {
    // Until it has terminated, a pool may start further threads for the tasks that it accepted.
    for (ExecutorService executor : executors) {
      executor.awaitTermination(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
    // A join returns at once for a task's thread that is about to start.
    do {
      for (Thread thread : Stream.concat(workers.stream(), tasks.stream()).toList()) {
        TimeUnit.NANOSECONDS.timedJoin(thread, deadlineNanos - System.nanoTime());
      }
    } while (!tasks.isEmpty() && deadlineNanos - System.nanoTime() > 0);
  }

  /// Runs a last write after a node's jobs have ended, and waits for it. If the disk hangs, the
  /// write is logged and left behind after `timeout`.
  public static void runLast(String name, Duration timeout, Runnable write) {
    Jobs own = new Jobs(Thread::new);
    own.pool(name, 1, 1).execute(write);
    own.close(timeout);
  }

  private ThreadFactory platformThreads(String name) {
    AtomicInteger count = new AtomicInteger();
    return task -> {
      workers.removeIf(each -> each.getState() == Thread.State.TERMINATED);
      Thread thread = new Thread(task, "floe-" + name + "-" + count.getAndIncrement());
      thread.setDaemon(true);
      workers.add(thread);
      return thread;
    };
  }

  private static RejectedExecutionException closed() {
    return new RejectedExecutionException("the node is stopping");
  }
}
