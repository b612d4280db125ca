package io.floe.testsupport;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/// Waits for conditions and results, long enough for a busy machine.
public final class Waits {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private Waits() {}

  /// Awaitility, set up for tests that run concurrently: it polls on the calling thread, and leaves
  /// the JVM's handler of uncaught exceptions alone.
  public static ConditionFactory await() {
    return Awaitility.await()
        .atMost(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(2))
        .pollInSameThread()
        .dontCatchUncaughtExceptions();
  }

  /// As [#await()], but polls every 100 ms: for a condition that asks a process or reads files.
  public static ConditionFactory awaitSlowly(Duration timeout) {
    return await().atMost(timeout).pollInterval(Duration.ofMillis(100));
  }

  public static void eventually(BooleanSupplier condition) {
    await().until(condition::getAsBoolean);
  }

  /// The stage's result. Its failure is thrown as the cause of a [CompletionException].
  public static <T> T get(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw new CompletionException(e.getCause());
    } catch (InterruptedException | TimeoutException e) {
      throw new AssertionError(e);
    }
  }

  /// The stage's failure, which must be of this type.
  public static <X extends Throwable> X failureOf(CompletionStage<?> stage, Class<X> type) {
    try {
      get(stage);
    } catch (CompletionException e) {
      assertThat(e.getCause()).isInstanceOf(type);
      return Objects.requireNonNull(type.cast(e.getCause()));
    }
    throw new AssertionError("did not fail");
  }

  /// Gives time to something that must not happen.
  public static void pause(long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}
