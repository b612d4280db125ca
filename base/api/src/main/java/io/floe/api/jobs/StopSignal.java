package io.floe.api.jobs;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Ends the waits of jobs when their owner stops. [Jobs] interrupts no thread, and an actor that
/// has stopped neither answers a request nor lets it time out.
///
/// Thread-safety: any thread.
public final class StopSignal {
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();

  /// Fails all present and future waits with this cause.
  public void stop(Exception cause) {
    stopped.completeExceptionally(cause);
  }

  public boolean isStopped() {
    return stopped.isDone();
  }

  /// Waits for a result. After a stop, the work itself may go on.
  ///
  /// @throws CompletionException with the failure of the work, or the cause of the stop
  public <T> T await(CompletionStage<T> work) {
    CompletableFuture<T> result = work.toCompletableFuture();
    CompletableFuture.anyOf(result, stopped).join();
    return result.join();
  }

  /// Waits for a time, unless it is stopped.
  ///
  /// @throws CompletionException with the cause of the stop
  public void sleep(Duration duration) {
    try {
      stopped.get(duration.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      // The whole time has passed.
    } catch (ExecutionException e) {
      throw new CompletionException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CompletionException(e);
    }
  }
}
