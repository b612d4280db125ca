package io.floe.http.v1.security;

import io.floe.http.rest.Route;
import io.floe.security.settings.SecuritySettings;
import java.util.List;
import java.util.stream.Stream;

/// The routes of this package.
public final class SecurityRoutes {
  private SecurityRoutes() {}

  /// The routes of a node on which ACLs have this effect.
  public static List<Route> all(SecuritySettings.Mode mode) {
    return Stream.of(
            new SessionRoutes(mode).all(),
            UserRoutes.all(),
            Route.allOnKafka(AclRoutes.all()),
            Route.allOnKafka(QuotaRoutes.all()))
        .flatMap(List::stream)
        .toList();
  }
}
