package io.floe.api.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class StopSignalTest {
  private final StopSignal signal = new StopSignal();
  private final IOException cause = new IOException("stopping");

  @Test
  void passesOnResultsAndFailuresUntilTheStop() {
    signal.sleep(Duration.ofMillis(1));

    assertThat(signal.await(CompletableFuture.completedStage(7))).isEqualTo(7);
    assertThatThrownBy(() -> signal.await(CompletableFuture.failedStage(cause))).hasCause(cause);
    assertThat(signal.isStopped()).isFalse();
  }

  @Test
  void aStopEndsTheWaitsButNotTheWork() {
    Executor threads = task -> new Thread(task).start();
    CompletableFuture<String> work = new CompletableFuture<>();
    var waiting = CompletableFuture.runAsync(() -> signal.await(work), threads);
    var sleeping = CompletableFuture.runAsync(() -> signal.sleep(Duration.ofHours(1)), threads);

    signal.stop(cause);

    assertThatThrownBy(() -> waiting.get(1, TimeUnit.MINUTES)).hasCause(cause);
    assertThatThrownBy(() -> sleeping.get(1, TimeUnit.MINUTES)).hasCause(cause);
    assertThat(work).isNotDone();
  }
}
