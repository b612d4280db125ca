package io.floe.compatibility;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/// Bounded waiting.
final class Await {
  /// Reached only by a failing test; generous for loaded machines.
  static final Duration TIMEOUT = Duration.ofMinutes(3);

  private Await() {}

  static <T> T result(Future<T> future) throws Exception {
    return future.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  /// Polls until a value meets the condition, and returns that value.
  static <T> T until(String what, Callable<T> poll, Predicate<T> condition) throws Exception {
    long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      T value = poll.call();
      if (condition.test(value)) {
        return value;
      }
      if (System.nanoTime() - deadlineNanos > 0) {
        throw new AssertionError("timed out waiting for " + what + "; last seen: " + value);
      }
      Thread.sleep(50);
    }
  }

  /// Reads something of a new topic, from a node that has learned of it.
  static <T> T known(String topic, Callable<T> read) throws Exception {
    Callable<Optional<T>> poll =
        () -> {
          try {
            return Optional.of(read.call());
          } catch (ExecutionException e) {
            if (e.getCause() instanceof UnknownTopicOrPartitionException) {
              return Optional.empty();
            }
            throw e;
          }
        };
    return until("topic " + topic, poll, Optional::isPresent).orElseThrow();
  }
}
