package io.floe.http.listener;

import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.limits.LimitRefusals;
import io.floe.http.rest.ApiRequest;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Problem;
import org.jspecify.annotations.Nullable;

/// What a [Listener] serves. A method may throw a [Problem].
public interface Endpoints {
  /// The node that verifies logins; null while there is none. Does not block.
  @Nullable LogService node();

  /// Where the requests that a limit refuses are reported. Does not block.
  default LimitRefusals refusals() {
    LogService node = node();
    return node == null ? LimitRefusals.LOG_ONLY : node.log().refusals();
  }

  /// Why there is no node.
  Problem absence();

  /// Answers `/readyz` without blocking.
  ApiResponse readiness();

  /// Answers `/metrics`.
  ///
  /// @param accept the request's `Accept` header; empty if it has none
  ApiResponse metrics(Caller caller, String accept);

  /// Answers a request under `/v1`. May block.
  ApiResponse api(ApiRequest request);

  /// The method and template of a request's route, or `unknown`. Does not block.
  String routeName(String method, String target);
}
