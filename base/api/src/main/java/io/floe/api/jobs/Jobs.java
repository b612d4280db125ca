package io.floe.api.jobs;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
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
/// of a job ends its waits instead, by closing what it waits for.
///
/// Thread-safety: any thread. Only [#close] blocks.
public final class Jobs {
  private static final Logger LOG = LoggerFactory.getLogger(Jobs.class);
  private static final long IDLE_SECONDS = 20;

  private final ThreadFactory virtualThreads;
  private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
  private final List<ExecutorService> executors = new ArrayList<>();
  private final ScheduledThreadPoolExecutor timer;
  private final ThreadPoolExecutor steps;
  private volatile boolean isClosed;

  /// @param virtualThreads a parameter, because this module also runs on JDK 17
  public Jobs(ThreadFactory virtualThreads) {
    this.virtualThreads = virtualThreads;
    timer = new ScheduledThreadPoolExecutor(1, platformThreads("jobs-timer"));
    timer.setRemoveOnCancelPolicy(true);
    timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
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
                  threads.remove(Thread.currentThread());
                }
              });
      thread.setName(threadName);
      // Registered first, so that a concurrent close either sees it or is seen.
      threads.add(thread);
      if (isClosed) {
        threads.remove(thread);
        throw closed();
      }
      thread.start();
    };
  }

  /// Runs a task after a pause, unless the node is closed or the result is cancelled before.
  public Future<?> after(String name, Duration pause, Runnable task) {
    // The timer drops the rejection of a node that was closed meanwhile.
    return schedule(() -> run(name).execute(task), pause.toNanos());
  }

  Future<?> schedule(Runnable task, long pauseNanos) {
    try {
      return timer.schedule(task, pauseNanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /// Whether the node is stopping. A long step checks this, and ends early.
  public boolean isClosed() {
    return isClosed;
  }

  /// Starts no more work, and waits for what is running. Idempotent.
  ///
  /// @return the names of the threads that had not ended in time, which are also logged
  public List<String> close(Duration timeout) {
    synchronized (this) {
      isClosed = true;
      executors.forEach(ExecutorService::shutdown);
    }
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    threads.remove(Thread.currentThread());
    List<String> alive = aliveThreads();
    try {
      // Again and again, because a pool replaces a thread that an exception has ended.
      while (!alive.isEmpty() && deadlineNanos - System.nanoTime() > 0) {
        for (Thread thread : threads) {
          TimeUnit.NANOSECONDS.timedJoin(thread, deadlineNanos - System.nanoTime());
        }
        alive = aliveThreads();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (!alive.isEmpty()) {
      LOG.atWarn().addKeyValue("threads", alive).log("background work has not ended in time");
    }
    return alive;
  }

  private List<String> aliveThreads() {
    return threads.stream().filter(Thread::isAlive).map(Thread::getName).sorted().toList();
  }

  private ThreadFactory platformThreads(String name) {
    AtomicInteger count = new AtomicInteger();
    return task -> {
      threads.removeIf(each -> each.getState() == Thread.State.TERMINATED);
      Thread thread = new Thread(task, "floe-" + name + "-" + count.getAndIncrement());
      thread.setDaemon(true);
      threads.add(thread);
      return thread;
    };
  }

  private static RejectedExecutionException closed() {
    return new RejectedExecutionException("the node is stopping");
  }
}
