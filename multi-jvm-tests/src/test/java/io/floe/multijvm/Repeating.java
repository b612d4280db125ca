package io.floe.multijvm;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/// Repeats a step on another thread. Closing it waits for the current step, and throws if one
/// failed.
final class Repeating implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(100);

  private final FutureTask<Void> task;
  private volatile boolean isClosed;

  interface Step {
    void run() throws Exception;
  }

  Repeating(Step step) {
    task =
        new FutureTask<>(
            () -> {
              while (!isClosed) {
                step.run();
                Thread.sleep(PAUSE);
              }
              return null;
            });
    Thread.ofPlatform().daemon().name("repeating").start(task);
  }

  @Override
  public void close() throws ExecutionException {
    isClosed = true;
    try {
      task.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ExecutionException(e);
    }
  }
}
