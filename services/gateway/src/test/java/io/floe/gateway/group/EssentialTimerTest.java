package io.floe.gateway.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.server.util.timer.SystemTimer;
import org.apache.kafka.server.util.timer.SystemTimerReaper;
import org.junit.jupiter.api.Test;

final class EssentialTimerTest {
  @Test
  void aFailureOfKafkasReaperThreadIsAnUncaughtError() throws Exception {
    CompletableFuture<Throwable> uncaught = new CompletableFuture<>();
    ThreadGroup group =
        new ThreadGroup("timer") {
          @Override
          public void uncaughtException(Thread thread, Throwable thrown) {
            uncaught.complete(thrown);
          }
        };
    SystemTimer failing =
        new SystemTimer("failing") {
          @Override
          public boolean advanceClock(long timeoutMillis) {
            throw new IllegalStateException("planted");
          }
        };

    // The reaper's thread inherits the group, and ends with the failure.
    Thread.ofPlatform()
        .group(group)
        .start(
            () -> {
              var _ = new SystemTimerReaper("reaper", new EssentialTimer(failing));
            });

    assertThat(uncaught.get(60, TimeUnit.SECONDS))
        .isInstanceOf(Error.class)
        .hasRootCauseMessage("planted");
  }
}
