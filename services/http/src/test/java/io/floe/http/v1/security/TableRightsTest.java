package io.floe.http.v1.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.http.testing.ClassOrder;
import io.floe.http.testing.Client;
import io.floe.http.testing.Eventually;
import io.floe.http.testing.TestTable;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.apache.iceberg.SnapshotsTable;
import org.apache.iceberg.catalog.Namespace;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.ForbiddenException;
import org.apache.iceberg.exceptions.NotAuthorizedException;
import org.apache.iceberg.rest.RESTCatalog;
import org.apache.iceberg.rest.auth.TLSConfigurer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/// Tables on two secured nodes, with Iceberg's client.
@Order(ClassOrder.SECURED_NODES)
final class TableRightsTest {
  private static final SecuredCluster CLUSTER = SecuredCluster.shared();
  private static final Namespace FLOE = Namespace.of("floe");
  private static final TableIdentifier TABLE = TableIdentifier.of(FLOE, "tabled");
  private static Client reader;

  /// Iceberg loads it by name.
  public static final class Trust implements TLSConfigurer {
    @Override
    public SSLContext sslContext() {
      return CLUSTER.tls(null);
    }
  }

  @BeforeAll
  static void createTable() {
    reader = CLUSTER.user("table-reader", "read topic tabled");
    TestTable.create(CLUSTER.admin(), TABLE.name());
  }

  @Test
  void aReaderLogsInWithAPasswordOrAToken() throws Exception {
    String token = CLUSTER.token("table-reader", Instant.now().plusSeconds(3_600));
    try (RESTCatalog byPassword = catalog("table-reader", SecuredCluster.SECRET);
        RESTCatalog byToken = catalog(Map.of("token", token, "token-refresh-enabled", "false"))) {
      assertThat(byPassword.listTables(FLOE)).containsExactly(TABLE);
      assertThat(byToken.loadTable(TABLE).schema().findField("_offset")).isNotNull();
      // It has no right on a topic named snapshots.
      assertThat(byPassword.loadTable(TableIdentifier.parse("floe.tabled.snapshots")))
          .isInstanceOf(SnapshotsTable.class);
    }
    assertThatThrownBy(() -> catalog(Map.of()))
        .isInstanceOf(NotAuthorizedException.class)
        .hasMessageStartingWith("Not authorized: log in with");
    assertThatThrownBy(() -> catalog(Map.of("token", "None")))
        .isInstanceOf(NotAuthorizedException.class);
    assertThatThrownBy(() -> catalog("table-reader", "wrong"))
        .isInstanceOf(NotAuthorizedException.class);
  }

  @Test
  void describeShowsTheStatusButNothingInTheCatalog() throws Exception {
    Client user = CLUSTER.user("table-watcher");
    assertThat(user.get("/v1/tables").json(200).get("total").asInt()).isZero();
    String tables = "/iceberg/v1/namespaces/floe/tables/";
    assertThat(user.get(tables + "tabled").json(403))
        .isEqualTo(user.get(tables + "absent").json(403));

    CLUSTER.allow("table-watcher", "describe", "topic", "tabled", "*");
    assertThat(user.get("/v1/tables").json(200).get("total").asInt()).isOne();
    try (RESTCatalog catalog = catalog("table-watcher", SecuredCluster.SECRET)) {
      assertThat(catalog.listTables(FLOE)).isEmpty();
      assertThatThrownBy(() -> catalog.loadTable(TABLE)).isInstanceOf(ForbiddenException.class);
      assertThatThrownBy(() -> catalog.tableExists(TABLE)).isInstanceOf(ForbiddenException.class);
    }
  }

  @Test
  void aNameThatWasSplitNeedsTheRightOnItsWholeTopic() {
    TestTable table = TestTable.create(CLUSTER.admin(), "split.tabled");
    String path = "/iceberg/v1/namespaces/floe.split/tables/tabled";
    CLUSTER.user("split-reader", "read topic split.tabled").get(path).json(200);
    JsonNode denied = reader.get(path).json(404);

    table.setMode("off");
    CLUSTER.admin().send("DELETE", table.path() + "?keepFiles").json(200);
    assertThat(reader.get(path).json(404)).isEqualTo(denied);
  }

  @Test
  void aVerificationIsFoundFromAnyNodeButOnlyUnderItsTable() {
    Client.Reply started = reader.send("POST", "/v1/tables/tabled/verifications");
    started.json(202);
    String run = started.header("Location");
    Eventually.holds(
        () -> {
          JsonNode result = CLUSTER.as(2, "table-reader", SecuredCluster.SECRET).get(run).json(200);
          assertThat(result.get("state").asText()).as("%s", result).isEqualTo("equal");
          assertThat(result.get("records").asInt()).isOne();
        });
    CLUSTER
        .user("table-neighbour", "read topic other")
        .get(run.replace("tabled", "other"))
        .json(404);
  }

  private static RESTCatalog catalog(String user, String password) {
    return catalog(
        Map.of(
            "rest.auth.type",
            "basic",
            "rest.auth.basic.username",
            user,
            "rest.auth.basic.password",
            password));
  }

  private static RESTCatalog catalog(Map<String, String> login) {
    Map<String, String> settings = new HashMap<>(login);
    settings.put("rest.client.tls.configurer-impl", Trust.class.getName());
    return TestTable.catalog(CLUSTER.anonymous(1), settings);
  }
}
