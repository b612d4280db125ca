package io.floe.storage.files;

import io.floe.storage.StoreException;
import io.floe.storage.write.StoreThread;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A thread of a store that may block on the file system. It runs submitted tasks in order, and its
/// [Duty]s after each task and at least once a second. An append that finds space ready never waits
/// for it. During a failover the tasks wait, and the duties go on: see [TaskHold].
///
/// Errors: a submitted task fails its own future. A failure of anything else fails the store.
///
/// Thread-safety: any thread, except where a method says otherwise.
public final class MaintenanceThread {
  static final long IDLE_MILLIS = 1_000;

  private static final Task WAKE_UP = () -> {};

  @FunctionalInterface
  public interface Task {
    void run() throws StoreException, IOException;
  }

  @FunctionalInterface
  public interface Computation<T> {
    T run() throws StoreException, IOException;
  }

  /// Recurring work.
  public interface Duty {
    /// Does what is due, if anything.
    void poll() throws StoreException, IOException;

    /// The longest time until the next [#poll].
    default long intervalMillis() {
      return IDLE_MILLIS;
    }

    /// Runs once after the last task, when the store closes.
    default void finish() throws InterruptedException {}
  }

  /// A task with a caller who waits for it.
  private record Submitted(Task task, CompletableFuture<Void> done) implements Task {
    @Override
    public void run() {
      try {
        task.run();
        done.complete(null);
      } catch (StoreException | IOException | RuntimeException e) {
        done.completeExceptionally(e);
      } catch (Error e) {
        done.completeExceptionally(e);
        throw e;
      }
    }

    void reject() {
      done.completeExceptionally(
          new StoreException(StoreException.Category.FAILED, "the store is closed"));
    }
  }

  /// A step that must run even after the thread has ended.
  private record Continued(Runnable step) implements Task {
    @Override
    public void run() {
      step.run();
    }
  }

  private final StoreThread storeThread;
  private final LinkedBlockingQueue<Task> tasks = new LinkedBlockingQueue<>();

  /// Runs before [#tasks], which holds a [#WAKE_UP] for each entry.
  private final ConcurrentLinkedQueue<Task> urgent = new ConcurrentLinkedQueue<>();

  /// Taken from [#tasks] during a hold; they run before the rest.
  private final ConcurrentLinkedQueue<Task> postponed = new ConcurrentLinkedQueue<>();

  private final TaskHold hold = new TaskHold();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private @Nullable Task idleTask;
  private volatile boolean isStopping;

  /// Of the last task that was queued in order, if a caller waits for it. Guarded by this.
  private @Nullable CompletableFuture<Void> lastSubmitted;

  public MaintenanceThread(StoreThread storeThread) {
    this.storeThread = storeThread;
  }

  /// Starts the thread. The duties run in the given order.
  public void start(String name, List<Duty> duties) {
    Thread.ofPlatform().name(name).daemon().start(() -> run(duties));
  }

  /// Makes the duties run soon.
  void wakeUp() {
    tasks.add(WAKE_UP);
  }

  /// Queues a task that nobody waits for.
  public void enqueue(Task task) {
    tasks.add(task);
  }

  public CompletableFuture<Void> submit(Task task) {
    Submitted submitted = new Submitted(task, new CompletableFuture<>());
    if (isStopping) {
      submitted.reject();
    } else {
      queue(submitted);
    }
    return submitted.done;
  }

  /// As [#submit], for the rest of a task's work: it also runs while the store is closing.
  public CompletableFuture<Void> followUp(Task task) {
    Submitted submitted = new Submitted(task, new CompletableFuture<>());
    queue(submitted);
    return submitted.done;
  }

  /// Whether nothing was submitted after the task for which [#submit] returned `done`.
  @SuppressWarnings("ReferenceEquality")
  synchronized boolean isLastSubmitted(CompletableFuture<Void> done) {
    return done == lastSubmitted;
  }

  /// As [#submit], with a result.
  public <T> CompletableFuture<T> compute(Computation<T> computation) {
    CompletableFuture<T> result = new CompletableFuture<>();
    forwardFailure(submit(() -> result.complete(computation.run())), result);
    return result;
  }

  /// As [#compute], ahead of the queue. Fences need this: their partition takes no writes
  /// meanwhile, and deleting a topic can queue thousands of tasks.
  public <T> CompletableFuture<T> computeFirst(Computation<T> computation) {
    CompletableFuture<T> result = new CompletableFuture<>();
    CompletableFuture<Void> done = new CompletableFuture<>();
    forwardFailure(done, result);
    urgent.add(new Submitted(() -> result.complete(computation.run()), done));
    queue(WAKE_UP);
    return result;
  }

  private static void forwardFailure(CompletableFuture<?> from, CompletableFuture<?> to) {
    var _ =
        from.whenComplete(
            (ran, failure) -> {
              if (failure != null) {
                to.completeExceptionally(failure);
              }
            });
  }

  /// Runs a step that cannot fail, in order with the tasks. After the thread has ended the step
  /// runs on the caller's thread, so that its waiters learn that the store is closed.
  public void execute(Runnable step) {
    queue(new Continued(step));
  }

  /// Runs a task once the queue is empty, in place of any earlier such task. This thread only.
  public void whenIdle(Task task) {
    idleTask = task;
  }

  /// Reports that so many segments were just fenced together.
  public void fenced(int segments) {
    hold.fenced(segments, System.nanoTime());
  }

  /// Reports that so many segments were just created together.
  public void served(int segments) {
    hold.served(segments, System.nanoTime());
  }

  boolean isStopping() {
    return isStopping;
  }

  /// Ends the thread after the queued tasks.
  public CompletableFuture<Void> stop() {
    isStopping = true;
    wakeUp();
    return ended;
  }

  private void queue(Task task) {
    synchronized (this) {
      lastSubmitted = task instanceof Submitted submitted ? submitted.done : null;
      tasks.add(task);
    }
    if (ended.isDone()) {
      rejectQueued();
    }
  }

  private void rejectQueued() {
    Task task;
    while ((task = urgent.poll()) != null
        || (task = postponed.poll()) != null
        || (task = tasks.poll()) != null) {
      if (task instanceof Submitted submitted) {
        submitted.reject();
      } else if (task instanceof Continued continued) {
        continued.run();
      }
    }
  }

  private void run(List<Duty> duties) {
    try {
      while (!isStopping || hasTasks()) {
        Task task = urgent.poll();
        work(task != null ? task : next(duties), duties);
      }
      for (Duty duty : duties) {
        duty.finish();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (Error e) {
      // Out of memory, for example. Appends would otherwise wait for space for ever.
      storeThread.fail(
          new StoreException(StoreException.Category.FAILED, "background work failed: " + e, e));
      throw e;
    } finally {
      ended.complete(null);
      rejectQueued();
    }
  }

  private boolean hasTasks() {
    return !postponed.isEmpty() || !tasks.isEmpty();
  }

  /// The next task in order, or null if only the duties are to run.
  @SuppressWarnings("ReferenceEquality")
  private @Nullable Task next(List<Duty> duties) throws InterruptedException {
    long now = System.nanoTime();
    if (!hasTasks()) {
      hold.queueEmpty(now);
    }
    long waitNanos = TimeUnit.MILLISECONDS.toNanos(waitMillis(duties));
    long holdNanos = isStopping ? 0 : hold.leftNanos(now);
    if (holdNanos == 0) {
      return postponed.isEmpty() ? tasks.poll(waitNanos, TimeUnit.NANOSECONDS) : postponed.poll();
    }
    Task task = tasks.poll(Math.min(waitNanos, holdNanos), TimeUnit.NANOSECONDS);
    if (task != null && task != WAKE_UP) {
      postponed.add(task);
    }
    return null;
  }

  private static long waitMillis(List<Duty> duties) {
    long millis = IDLE_MILLIS;
    for (Duty duty : duties) {
      millis = Math.min(millis, duty.intervalMillis());
    }
    return millis;
  }

  private void work(@Nullable Task task, List<Duty> duties) {
    try {
      if (task != null) {
        task.run();
      }
      Task idle = idleTask;
      if (idle != null && !hasTasks()) {
        idleTask = null;
        idle.run();
      }
      for (Duty duty : duties) {
        duty.poll();
      }
    } catch (StoreException | IOException | RuntimeException e) {
      if (storeThread.failure() == null) {
        storeThread.fail(
            new StoreException(
                StoreException.Category.FAILED, "background work failed: " + e.getMessage(), e));
      }
    }
  }
}
