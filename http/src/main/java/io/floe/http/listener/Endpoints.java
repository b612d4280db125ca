package io.floe.http.listener;

import io.floe.http.rest.ApiRequest;
import io.floe.http.rest.ApiResponse;

/// What a [Listener] serves. A method may throw a [Problem].
public interface Endpoints {
  /// Answers `/readyz` without blocking.
  ApiResponse readiness();

  /// Answers `/metrics`.
  ///
  /// @param accept the request's `Accept` header; empty if it has none
  ApiResponse metrics(String accept);

  /// Answers a request under `/v1`. May block.
  ApiResponse api(ApiRequest request);

  /// The method and template of a request's route, or `unknown`. Does not block.
  String routeName(String method, String target);
}
