package io.floe.storage.objects;

import static io.floe.storage.objects.ObjectStoreException.Kind.UNAVAILABLE;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/// Gives a deadline to calls that cannot be cancelled, such as those into a network file system.
///
/// A call runs on another thread, and its caller gives up when it makes no progress. The abandoned
/// call may still return, so it must change the caller's memory only through [Progress#publish].
///
/// Thread-safety: any thread that may block.
public final class StallGuard {
  /// Each abandoned call holds a thread. With so many, further calls fail at once.
  static final int ABANDONED_MAX = 64;

  /// Time is counted in waits, so that a pause of the process counts as only one of them.
  private static final int WAITS = 10;

  private static final ExecutorService THREADS =
      Executors.newCachedThreadPool(
          Thread.ofPlatform().daemon().name("floe-objects-", 0).factory());

  /// Work that may hang.
  @FunctionalInterface
  public interface Call<T> {
    T run(Progress progress) throws ObjectStoreException;
  }

  private final Duration limit;
  private final AtomicInteger abandoned = new AtomicInteger();

  /// Starts no thread.
  ///
  /// @param limit how long a call may make no progress
  public StallGuard(Duration limit) {
    this.limit = limit;
  }

  /// Returns the result of the call, or fails if it stalls.
  ///
  /// @param action for the message, such as `read /objects/a`
  public <T> T run(String action, Call<T> call) throws ObjectStoreException {
    if (abandoned.get() >= ABANDONED_MAX) {
      throw new ObjectStoreException(
          UNAVAILABLE, "cannot " + action + ": " + ABANDONED_MAX + " earlier calls still hang");
    }
    Progress progress = new Progress();
    Future<T> result =
        THREADS.submit(
            () -> {
              try {
                return call.run(progress);
              } finally {
                progress.end();
              }
            });
    long waitNanos = limit.toNanos() / WAITS;
    while (true) {
      try {
        return result.get(waitNanos, TimeUnit.NANOSECONDS);
      } catch (TimeoutException _) {
        if (progress.abandonIfIdle(waitNanos)) {
          throw new ObjectStoreException(
              UNAVAILABLE, "cannot " + action + ": no response for " + limit.toSeconds() + " s");
        }
      } catch (InterruptedException e) {
        progress.abandon();
        Thread.currentThread().interrupt();
        throw new ObjectStoreException(UNAVAILABLE, "cannot " + action + ": interrupted", e);
      } catch (ExecutionException e) {
        switch (e.getCause()) {
          case ObjectStoreException failure -> throw failure;
          case RuntimeException failure -> throw failure;
          case Error failure -> throw failure;
          case null, default -> throw new IllegalStateException(e);
        }
      }
    }
  }

  /// How a call tells its caller to keep waiting. Each method fails once the caller has given up.
  public final class Progress {
    private long idleNanos;
    private boolean isAbandoned;
    private boolean isEnded;

    private Progress() {}

    synchronized void advance() throws IOException {
      if (isAbandoned) {
        throw new IOException("the caller has given up");
      }
      idleNanos = 0;
    }

    /// Announces a step that may take this much longer than the limit.
    synchronized void allow(Duration extra) throws IOException {
      advance();
      idleNanos = -extra.toNanos();
    }

    /// Runs `change`, which must not block, while the caller is sure to be waiting.
    synchronized void publish(Runnable change) throws IOException {
      advance();
      change.run();
    }

    private synchronized boolean abandonIfIdle(long waitedNanos) {
      idleNanos += waitedNanos;
      if (idleNanos > limit.toNanos()) {
        abandon();
      }
      return isAbandoned;
    }

    private synchronized void abandon() {
      if (!isEnded) {
        isAbandoned = true;
        abandoned.incrementAndGet();
      }
    }

    private synchronized void end() {
      isEnded = true;
      if (isAbandoned) {
        abandoned.decrementAndGet();
      }
    }
  }
}
