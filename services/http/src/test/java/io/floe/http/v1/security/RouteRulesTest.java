package io.floe.http.v1.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.Caller;
import io.floe.api.security.Access;
import io.floe.api.security.Security;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import io.floe.http.testing.FakeDiagnostics;
import io.floe.http.testing.FakeNode;
import io.floe.http.v1.DiagnosticsRoutes;
import io.floe.http.v1.Routes;
import io.floe.model.metadata.MetadataState;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import io.floe.model.security.ResourceType;
import io.floe.security.settings.SecuritySettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Fails for a route that is missing from [Rights], or that asks for another right.
final class RouteRulesTest {
  private final List<Route> routes =
      Routes.all(
          DiagnosticsRoutes.of(new FakeDiagnostics(1), () -> ApiResponse.ok("")),
          3,
          SecuritySettings.Mode.ENFORCE);

  @Test
  void everyRouteHasAnExpectedRight() {
    List<Route> ofClients = routes.stream().filter(route -> !route.isBetweenNodes()).toList();
    assertThat(ofClients)
        .map(RouteRulesTest::name)
        .containsExactlyInAnyOrderElementsOf(Rights.ALL.stream().map(Rights.Row::route).toList());
    assertThat(ofClients)
        .filteredOn(route -> route.rule().equals(Rule.ANY_CALLER))
        .map(RouteRulesTest::name)
        .containsExactlyInAnyOrderElementsOf(
            Rights.ALL.stream()
                .filter(row -> row.right().equals(Rights.NONE))
                .map(Rights.Row::route)
                .toList());
  }

  @Test
  void eachRouteAsksForItsRightBeforeItLooksAnythingUp() {
    DenyAll access = new DenyAll();
    Security trusted = Security.TRUSTED;
    FakeNode node = new FakeNode(1, new HashMap<>(), MetadataState.EMPTY, null, routes);
    node.security =
        new Security(trusted.authenticator(), access, trusted.quotas(), trusted.audit());
    for (Rights.Row row : Rights.ALL) {
      if (!row.right().equals(Rights.NONE)) {
        access.asked.clear();
        ApiResponse response = node.send(row.method(), row.target(Rights.NAME), row.body());
        assertThat(response.status()).as(row.route()).isEqualTo(403);
        assertThat(access.asked).as(row.route()).containsExactly(row.right());
      }
    }
  }

  @Test
  void aRouteForClientsCannotHaveTheRuleOfNodes() {
    assertThatThrownBy(() -> Route.of("GET", "/v1/x", Rule.BETWEEN_NODES, _ -> ApiResponse.ok("")))
        .hasMessageContaining("wrong kind of rule");
  }

  private static String name(Route route) {
    return route.method() + " " + route.template();
  }

  private static final class DenyAll implements Access {
    final List<String> asked = new ArrayList<>();

    @Override
    public boolean isOn() {
      return true;
    }

    @Override
    public boolean authorize(Caller caller, AclOperation operation, Resource resource) {
      assertThat(resource.name()).isIn(Rights.NAME, Resource.CLUSTER.name());
      return deny(operation + " " + resource.type());
    }

    @Override
    public boolean allows(Caller caller, AclOperation operation, Resource resource) {
      return false;
    }

    @Override
    public boolean authorizeAny(Caller caller, AclOperation operation, ResourceType type) {
      return deny(operation + " any " + type);
    }

    @Override
    public boolean authorizeSuperUser(Caller caller, String operation) {
      return deny(Rights.SUPERUSER);
    }

    private boolean deny(String right) {
      asked.add(right);
      return false;
    }
  }
}
