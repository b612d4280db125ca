package io.floe.http.v1.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.floe.api.admin.AdminResult;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Await;
import io.floe.http.rest.Call;
import io.floe.http.rest.Json;
import io.floe.http.rest.Problem;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// The response to a change, or to its dry run.
///
/// @param statusUrl where to follow work that continues
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Change(boolean dryRun, String message, @Nullable String statusUrl) {

  /// Waits for an operation that is complete when it answers.
  ///
  /// @param subject begins the message, such as `topic orders`
  /// @param effect continues it after "is" or "would be", such as `deleted`
  public static ApiResponse of(
      Call call, CompletionStage<AdminResult> operation, String subject, String effect) {
    await(call, operation);
    return done(call, subject, effect);
  }

  /// The response of [#of] to an operation that has succeeded.
  static ApiResponse done(Call call, String subject, String effect) {
    return ApiResponse.ok(new Change(call.isDryRun(), sentence(call, subject, effect), null));
  }

  /// Returns if the operation succeeds. A dry run that fails has certainly changed nothing.
  public static void await(Call call, CompletionStage<AdminResult> operation) {
    AdminResult result = call.isDryRun() ? Await.read(operation) : Await.change(operation);
    if (result instanceof AdminResult.Refused refusal) {
      Problem problem = Problem.refused(refusal);
      String field = field(call, refusal.reason());
      throw field == null ? problem : problem.with("field", field);
    }
  }

  /// The field of the body that a refusal is about.
  private static @Nullable String field(Call call, AdminResult.Reason reason) {
    List<String> candidates =
        switch (reason) {
          case INVALID_NAME -> List.of("name");
          case INVALID_PARTITIONS -> List.of("total", "partitions");
          case INVALID_REPLICATION_FACTOR -> List.of("replicationFactor", "assignment", "configs");
          case INVALID_CONFIG -> List.of("configs", "replicationFactor");
          case INVALID_ASSIGNMENT -> List.of("assignment", "partitions");
          default -> List.of();
        };
    return candidates.stream()
        .filter(Json.parse(call.request().body())::has)
        .findFirst()
        .orElse(null);
  }

  static String sentence(Call call, String subject, String effect) {
    return subject + (call.isDryRun() ? " would be " : " is ") + effect;
  }

  /// The response to work that has started.
  static ApiResponse accepted(String statusUrl, Object body) {
    return ApiResponse.json(202, body).withHeader("Location", statusUrl);
  }
}
