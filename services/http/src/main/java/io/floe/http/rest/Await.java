package io.floe.http.rest;

import io.floe.api.admin.AdminResult;
import io.floe.api.security.AccessDeniedException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/// Waits for the node on the virtual thread of a request, and turns failures into a [Problem].
public final class Await {
  /// Longer than the node's own limit for a metadata change, so that its message comes first.
  static final Duration TIMEOUT = Duration.ofSeconds(35);

  private Await() {}

  /// The result of an operation that changes nothing.
  public static <T> T read(CompletionStage<T> stage) {
    return result(stage, Problem::unavailable);
  }

  /// The result of an operation whose outcome is unknown if its stage fails.
  public static <T> T change(CompletionStage<T> stage) {
    return result(stage, Problem::outcomeUnknown);
  }

  /// The message of an admin operation that succeeded; it may be empty.
  public static String done(CompletionStage<AdminResult> stage) {
    return switch (change(stage)) {
      case AdminResult.Done done -> done.message();
      case AdminResult.Refused refusal -> throw Problem.refused(refusal);
    };
  }

  private static <T> T result(CompletionStage<T> stage, Function<String, Problem> failure) {
    try {
      return stage.toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      if (cause instanceof AccessDeniedException denial) {
        throw Problem.forbidden(denial);
      }
      throw cause instanceof Problem problem
          ? problem
          : failure.apply(Objects.toString(cause.getMessage(), cause.toString()));
    } catch (TimeoutException _) {
      throw failure.apply("no result within " + TIMEOUT.toSeconds() + " s");
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw failure.apply("the node is stopping");
    }
  }
}
