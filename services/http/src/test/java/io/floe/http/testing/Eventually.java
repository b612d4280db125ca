package io.floe.http.testing;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/// Waits for assertions about state that changes in the background.
public final class Eventually {
  private Eventually() {}

  public static void holds(Runnable assertions) {
    long deadline = System.nanoTime() + Duration.ofSeconds(90).toNanos();
    while (true) {
      try {
        assertions.run();
        return;
      } catch (AssertionError e) {
        if (System.nanoTime() - deadline > 0) {
          throw e;
        }
        LockSupport.parkNanos(50_000_000);
      }
    }
  }
}
