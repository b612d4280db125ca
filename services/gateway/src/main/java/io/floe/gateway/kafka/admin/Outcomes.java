package io.floe.gateway.kafka.admin;

import io.floe.api.admin.AdminResult;
import io.floe.gateway.kafka.protocol.AdminTimeouts;
import io.floe.gateway.kafka.protocol.KafkaErrors;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/// Reports the outcomes of admin operations as Kafka errors.
final class Outcomes {
  /// For requests that have no timeout field.
  static final int ALTER_TIMEOUT_MILLIS = 30_000;

  static final ApiError TOPIC_DENIED = new ApiError(Errors.TOPIC_AUTHORIZATION_FAILED);

  private Outcomes() {}

  /// Starts an operation and waits for it as [AdminTimeouts#waitMillis] says. Never fails: an
  /// unknown outcome is reported as a timeout.
  static CompletableFuture<ApiError> await(
      int timeoutMillis, Supplier<CompletionStage<AdminResult>> operation) {
    // Composed, so that an exception from the call itself also completes the result.
    return CompletableFuture.completedFuture(operation)
        .thenCompose(Supplier::get)
        .orTimeout(AdminTimeouts.waitMillis(timeoutMillis), TimeUnit.MILLISECONDS)
        .handle(
            (result, failure) ->
                switch (result) {
                  case null -> KafkaErrors.denialOr(failure, AdminTimeouts.TIMED_OUT);
                  case AdminResult.Done _ -> ApiError.NONE;
                  case AdminResult.Refused refused ->
                      new ApiError(KafkaErrors.of(refused.reason()), refused.message());
                });
  }

  static CompletableFuture<ApiError> done() {
    return CompletableFuture.completedFuture(ApiError.NONE);
  }

  static CompletableFuture<ApiError> refused(Errors error, String message) {
    return CompletableFuture.completedFuture(new ApiError(error, message));
  }
}
