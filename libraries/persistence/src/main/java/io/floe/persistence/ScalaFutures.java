package io.floe.persistence;

import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.dispatch.Futures;
import org.jspecify.annotations.Nullable;
import scala.concurrent.Future;
import scala.concurrent.Promise;

/// Converts stages for Pekko's plugin interfaces.
final class ScalaFutures {
  private ScalaFutures() {}

  /// Fails with the cause itself, without a `CompletionException` around it.
  static <T extends @Nullable Object> Future<T> of(CompletionStage<T> stage) {
    Promise<T> promise = Futures.promise();
    stage.whenComplete(
        (result, failure) -> {
          if (failure == null) {
            promise.success(result);
          } else {
            promise.failure(
                failure instanceof CompletionException && failure.getCause() != null
                    ? failure.getCause()
                    : failure);
          }
        });
    return promise.future();
  }
}
