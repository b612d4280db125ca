package io.floe.multijvm;

import io.floe.testsupport.Waits;
import java.time.Duration;
import java.util.concurrent.ExecutionException;

/// Waits until assertions about a cluster hold.
final class Eventually {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final Duration PAUSE = Duration.ofMillis(250);

  private Eventually() {}

  /// Assertions that may call a Kafka client.
  @FunctionalInterface
  interface Assertions {
    void check() throws Exception;
  }

  /// Repeats the assertions until they pass. A failed admin call, such as one about a topic that
  /// does not exist yet, counts as a failed assertion.
  static void eventually(Assertions assertions) throws Exception {
    Waits.await()
        .atMost(LIMIT)
        .pollInterval(PAUSE)
        .ignoreExceptionsInstanceOf(ExecutionException.class)
        .untilAsserted(assertions::check);
  }
}
