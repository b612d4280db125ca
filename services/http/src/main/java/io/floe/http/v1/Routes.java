package io.floe.http.v1;

import io.floe.http.registry.SubjectOverview;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import io.floe.http.v1.admin.AdminRoutes;
import io.floe.http.v1.admin.MirrorRoutes;
import io.floe.http.v1.admin.TableRoutes;
import io.floe.http.v1.groups.GroupRoutes;
import io.floe.http.v1.records.KeyRoutes;
import io.floe.http.v1.records.RecordRoutes;
import io.floe.http.v1.records.ScheduleRoutes;
import io.floe.http.v1.security.SecurityRoutes;
import io.floe.http.v1.transactions.TransactionRoutes;
import io.floe.security.settings.SecuritySettings;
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
  /// @param authorization what ACLs do on this node
  public static List<Route> all(
      List<Route> diagnostics, int defaultReplicationFactor, SecuritySettings.Mode authorization) {
    List<Route> routes = new ArrayList<>(diagnostics);
    routes.add(Route.of("GET", "/v1/openapi.yaml", Rule.ANY_CALLER, _ -> openApi()));
    routes.addAll(Route.allOnKafka(AdminRoutes.all(defaultReplicationFactor)));
    routes.addAll(Route.allOnKafka(StatisticsRoutes.all()));
    routes.addAll(Route.allOnKafka(MirrorRoutes.all()));
    routes.addAll(Route.allOnKafka(TableRoutes.all()));
    routes.addAll(RecordRoutes.all());
    routes.addAll(Route.allOnKafka(ScheduleRoutes.all()));
    routes.addAll(Route.allOnKafka(KeyRoutes.all()));
    routes.addAll(Route.allOnKafka(GroupRoutes.all()));
    routes.addAll(Route.allOnKafka(TransactionRoutes.all()));
    routes.addAll(Route.allOnKafka(SubjectOverview.routes()));
    routes.addAll(SecurityRoutes.all(authorization));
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
