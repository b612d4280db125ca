package io.floe.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/// The control that a source materializes.
///
/// Thread-safety: any thread.
final class StageControl implements Consumer.Control {
  /// A source's membership of a group, which outlives its stage.
  interface Member {
    /// Disables the stop timeout: [#shutdown()] follows when the stream has finished.
    void draining();

    void shutdownAfterStopTimeout();

    /// Leaves the group after the requests that are pending.
    void shutdown();
  }

  private final CompletableFuture<Done> stopped = new CompletableFuture<>();
  private final CompletableFuture<Done> shutdown = new CompletableFuture<>();
  private final Runnable end;
  private final @Nullable Member session;

  /// @param end tells the stage to end; may be called often and after the end
  /// @param session outlives the stage; null without a group
  StageControl(Runnable end, @Nullable Member session) {
    this.end = end;
    this.session = session;
  }

  @Override
  public CompletionStage<Done> stop() {
    end.run();
    return stopped.minimalCompletionStage();
  }

  @Override
  public CompletionStage<Done> shutdown() {
    end.run();
    if (session != null) {
      session.shutdownAfterStopTimeout();
    }
    return isShutdown();
  }

  @Override
  public <S extends @Nullable Object> CompletionStage<S> drainAndShutdown(
      CompletionStage<S> streamCompletion, Executor executor) {
    if (session != null) {
      session.draining();
    }
    CompletableFuture<S> drained = new CompletableFuture<>();
    stop()
        .whenComplete(
            (done, neverFails) ->
                streamCompletion.whenCompleteAsync(
                    (result, failure) -> drained(drained, result, failure), executor));
    return drained;
  }

  /// The stream has completed, so no further commit will arrive.
  private <S extends @Nullable Object> void drained(
      CompletableFuture<S> drained, S result, @Nullable Throwable failure) {
    if (session != null) {
      session.shutdown();
    }
    isShutdown()
        .whenComplete(
            (done, neverFails) -> {
              if (failure == null) {
                drained.complete(result);
              } else {
                drained.completeExceptionally(failure);
              }
            });
  }

  @Override
  public CompletionStage<Done> isShutdown() {
    return shutdown.minimalCompletionStage();
  }

  /// The stage has ended.
  ///
  /// @param lastUse completes when nothing of the stage uses the node any more
  void ended(CompletionStage<Void> lastUse) {
    stopped.complete(Done.getInstance());
    lastUse.whenComplete((nothing, failure) -> shutdown.complete(Done.getInstance()));
  }
}
