package io.floe.http.v1;

import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Route;
import io.floe.http.v1.admin.AdminRoutes;
import io.floe.http.v1.groups.GroupRoutes;
import io.floe.http.v1.records.RecordRoutes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// All routes under `/v1`.
public final class Routes {
  private Routes() {}

  /// The routes of a node that has just started.
  ///
  /// @param diagnostics from [DiagnosticsRoutes], which belong to the process
  /// @param defaultReplicationFactor of a new topic that names none
  public static List<Route> all(List<Route> diagnostics, int defaultReplicationFactor) {
    List<Route> routes = new ArrayList<>(diagnostics);
    routes.add(Route.of("GET", "/v1/openapi.yaml", _ -> openApi()));
    routes.addAll(AdminRoutes.all(defaultReplicationFactor));
    routes.addAll(StatisticsRoutes.all());
    routes.addAll(RecordRoutes.all());
    routes.addAll(GroupRoutes.all());
    return routes;
  }

  private static ApiResponse openApi() {
    try (InputStream in =
        Objects.requireNonNull(Routes.class.getResourceAsStream("openapi.yaml"))) {
      return ApiResponse.of(200, "application/yaml", in.readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
