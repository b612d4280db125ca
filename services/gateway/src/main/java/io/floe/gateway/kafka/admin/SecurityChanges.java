package io.floe.gateway.kafka.admin;

import io.floe.api.admin.AdminResult;
import io.floe.api.log.MetadataView;
import io.floe.gateway.kafka.protocol.AdminTimeouts;
import io.floe.model.metadata.FeatureLevel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/// Runs the changes of one request on users, ACLs or quotas. Only a few are in flight at a time, so
/// that a request with thousands of items leaves room in the metadata log for seals.
///
/// Thread-safety: none.
final class SecurityChanges {
  private static final int IN_FLIGHT_MAX = 32;

  private final Errors invalid;
  private final long deadlineNanos =
      System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Outcomes.ALTER_TIMEOUT_MILLIS);
  private final CompletableFuture<?>[] lanes =
      Stream.generate(Outcomes::done).limit(IN_FLIGHT_MAX).toArray(CompletableFuture[]::new);
  private int count;

  /// @param invalid what Kafka answers to an invalid item of this request
  SecurityChanges(Errors invalid) {
    this.invalid = invalid;
  }

  /// Why the cluster cannot store `what` yet, or null.
  static @Nullable String levelProblem(MetadataView cluster, String what) {
    return cluster.metadata().featureLevel().problem(FeatureLevel.SECURITY, "storing " + what);
  }

  /// Never fails. A change whose turn comes after the request's time is up is not started.
  CompletableFuture<ApiError> run(Supplier<CompletionStage<AdminResult>> change) {
    int lane = count++ % IN_FLIGHT_MAX;
    CompletableFuture<ApiError> outcome = lanes[lane].thenCompose(_ -> start(change));
    lanes[lane] = outcome;
    return outcome;
  }

  private CompletableFuture<ApiError> start(Supplier<CompletionStage<AdminResult>> change) {
    int leftMillis = (int) TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
    if (leftMillis <= 0) {
      return CompletableFuture.completedFuture(AdminTimeouts.TIMED_OUT);
    }
    return Outcomes.await(leftMillis, change)
        .thenApply(
            error ->
                error.is(Errors.INVALID_CONFIG) || error.is(Errors.INVALID_TOPIC_EXCEPTION)
                    ? new ApiError(invalid, error.message())
                    : error);
  }
}
