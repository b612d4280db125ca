package io.floe.http.testing;

import io.floe.testsupport.Waits;
import java.time.Duration;

/// Waits for assertions about state that changes in the background.
public final class Eventually {
  private Eventually() {}

  public static void holds(Runnable assertions) {
    Waits.await()
        .atMost(Duration.ofSeconds(90))
        .pollInterval(Duration.ofMillis(50))
        .untilAsserted(assertions::run);
  }
}
