package io.floe.http.v1.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import io.floe.api.metrics.Metric;
import io.floe.http.testing.ClassOrder;
import io.floe.http.testing.Client;
import io.floe.http.testing.Eventually;
import io.floe.http.testing.Scrape;
import io.floe.http.testing.TestCluster;
import io.floe.http.testing.TestTable;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.SnapshotsTable;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.Namespace;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.NoSuchNamespaceException;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.rest.RESTCatalog;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The routes of tables, and the catalog as Iceberg's client sees it, on a node without security.
@Order(ClassOrder.OWN_NODES)
final class TableRoutesTest {
  private static final Namespace FLOE = Namespace.of("floe");
  private static final String TABLES = "/iceberg/v1/namespaces/floe/tables";
  private static final TableIdentifier ORDERS = TableIdentifier.of(FLOE, "shop.orders");

  @TempDir static Path lake;
  private static TestCluster cluster;
  private static Client client;
  private static TestTable orders;
  private static RESTCatalog catalog;

  @BeforeAll
  static void start() {
    cluster =
        TestCluster.startAlone(
            (_, _) -> ConfigFactory.parseMap(Map.of("floe.tables.url", "file:" + lake)));
    client = cluster.client(1);
    orders = TestTable.create(client, ORDERS.name());
    // Without a login, pyiceberg sends this token.
    catalog = TestTable.catalog(client, Map.of("token", "None", "rest-page-size", "1"));
  }

  @AfterAll
  static void stop() throws IOException {
    try (var _ = catalog) {
      cluster.close();
    }
  }

  @Test
  void reportsATablesProgressAndMetrics() {
    JsonNode status = orders.status();
    assertThat(status.get("state").asText()).isEqualTo("running");
    assertThat(status.get("mode").asText()).isEqualTo("append");
    assertThat(status.get("catalog").isNull()).isTrue();
    assertThat(status.get("worker").asInt()).isOne();
    assertThat(status.at("/contents/columns").findValuesAsText("name")).contains("_offset");
    assertThat(status.at("/partitions/0").toString())
        .isEqualTo("{\"partition\":0,\"offset\":1,\"endOffset\":1}");
    assertThat(client.get("/v1/tables").json(200).findValuesAsText("name")).contains(orders.name());
    assertThat(client.get("/v1/tables/no%2Fsuch").json(404).get("type").asText())
        .endsWith("unknown-table");
    Eventually.holds(
        () ->
            assertThat(Metric.values())
                .filteredOn(Scrape::needsTable)
                .isNotEmpty()
                .allMatch(Scrape.of(cluster)::has));
  }

  @Test
  void resumesAfterALossOnlyIfItIsAccepted() {
    TestTable table = TestTable.create(client, "lossy");
    table.setMode("off");
    client.send("POST", table.path() + "/flush?dryRun").json(409);
    client.send("POST", table.path() + "/flush").json(409);
    table.produce();
    table.produce();
    client.send("DELETE", "/v1/topics/lossy/partitions/0/records?before=2").json(200);
    table.setMode("append");
    Eventually.holds(
        () -> {
          client.send("POST", table.path() + "/flush");
          assertThat(table.status().get("state").asText()).isEqualTo("stopped");
        });

    assertThat(
            client.send("POST", table.path() + "/resume?dryRun", "{\"acceptLoss\": true}").text())
        .contains("would be resumed; ", "partition 0");
    client.send("POST", table.path() + "/resume").json(409);
    client.send("POST", table.path() + "/resume", "{\"acceptLoss\": true}").json(200);
    table.flushUntil(2);
    assertThat(table.status().at("/contents/skippedOffsets").asInt()).isOne();
  }

  @Test
  void dropsOnlyATableThatIsOffAndKeepsItsFilesOnRequest() {
    for (boolean keepsFiles : new boolean[] {true, false}) {
      TestTable table = TestTable.create(client, "dropped-" + keepsFiles);
      client.send("DELETE", table.path()).json(409);
      table.setMode("off");
      client.send("DELETE", table.path() + "?dryRun").json(200);
      Path file = metadataFile(client.get(TABLES + "/" + table.name()));
      TableIdentifier id = TableIdentifier.of(FLOE, table.name());
      assertThat(catalog.listTables(FLOE)).containsOnlyOnce(id, ORDERS);

      client.send("DELETE", table.path() + "?keepFiles=" + keepsFiles).json(200);
      assertThat(catalog.listTables(FLOE)).doesNotContain(id);
      Eventually.holds(() -> client.get(table.path()).json(404));
      assertThat(Files.exists(file)).isEqualTo(keepsFiles);
    }
  }

  @Test
  void theCatalogHasOneNamespace() {
    assertThat(catalog.listNamespaces()).containsExactly(FLOE);
    assertThat(catalog.listNamespaces(FLOE)).isEmpty();
    assertThat(catalog.loadNamespaceMetadata(FLOE)).isEmpty();
    assertThat(catalog.namespaceExists(FLOE)).isTrue();
    assertThat(catalog.listViews(FLOE)).isEmpty();
    Namespace other = Namespace.of("floe", "shop");
    assertThat(catalog.namespaceExists(other)).isFalse();
    assertThatThrownBy(() -> catalog.listNamespaces(other))
        .isInstanceOf(NoSuchNamespaceException.class);
    assertThatThrownBy(() -> catalog.listTables(other))
        .hasMessage("there is no namespace 'floe.shop'");
    client.get("/iceberg//v1/namespaces/?parent=&later=1").json(200);
  }

  @Test
  void theCatalogPassesTheMetadataFileThrough() throws IOException {
    Client.Reply reply = client.get(TABLES + "/shop.orders");
    assertThat(reply.text()).contains(Files.readString(metadataFile(reply)));
    assertThat(catalog.loadTable(ORDERS).currentSnapshot().summary())
        .containsEntry("total-records", "1");
    assertThat(catalog.loadTable(TableIdentifier.of("floe", "shop.orders", "snapshots")))
        .isInstanceOf(SnapshotsTable.class);
    assertThat(client.send("HEAD", TABLES + "/shop.orders").status()).isEqualTo(204);
    assertThat(catalog.tableExists(ORDERS)).isTrue();
    assertThat(catalog.tableExists(TableIdentifier.of(FLOE, "absent"))).isFalse();
    assertThatThrownBy(() -> catalog.loadTable(TableIdentifier.of(FLOE, "history")))
        .isInstanceOf(NoSuchTableException.class);
  }

  @Test
  void theCatalogFindsATableWhoseNameWasSplitAtItsDots() {
    Path file = metadataFile(client.get(TABLES + "/shop.orders"));
    for (String namespace : List.of("floe.shop", "floe%1Fshop")) {
      assertThat(metadataFile(client.get("/iceberg/v1/namespaces/" + namespace + "/tables/orders")))
          .isEqualTo(file);
    }
    for (String name : List.of("floe.shop.absent", "other.shop.orders", "shop.orders")) {
      assertThatThrownBy(() -> catalog.loadTable(TableIdentifier.parse(name)))
          .isInstanceOf(NoSuchTableException.class);
    }

    TestTable.create(client, "shop.orders.snapshots");
    assertThat(catalog.loadTable(TableIdentifier.parse("floe.shop.orders.snapshots")))
        .isInstanceOf(SnapshotsTable.class);
    client.send("DELETE", "/v1/topics/shop.orders.snapshots").json(200);
    client.send("DELETE", "/v1/tables/shop.orders.snapshots?keepFiles").json(200);
  }

  @Test
  void theDeletionOfATopicMentionsItsTableWhoseStatusThenReportsIt() {
    TestTable table = TestTable.create(client, "campaign");
    table.produce();
    assertThat(client.send("DELETE", "/v1/topics/campaign?dryRun").text())
        .contains("its table stays, without the records", "floe table flush campaign");

    client.send("DELETE", "/v1/topics/campaign").json(200);

    assertThat(table.status().get("state").asText()).isEqualTo("off");
    assertThat(table.status().get("problem").asText()).contains("its topic was deleted", "missing");
    assertThat(client.get("/v1/health").text()).doesNotContain("campaign");
    client.send("DELETE", table.path() + "?keepFiles").json(200);
  }

  @Test
  void theCatalogRefusesWrites() {
    Table table = catalog.loadTable(ORDERS);
    assertThatThrownBy(() -> table.updateProperties().set("a", "b").commit())
        .isInstanceOf(UnsupportedOperationException.class);
    JsonNode error = client.send("DELETE", TABLES + "/shop.orders").json(405).get("error");
    assertThat(error.get("code").asInt()).isEqualTo(405);
    assertThat(error.get("type").asText()).isEqualTo("UnsupportedOperationException");
    assertThat(error.get("message").asText()).contains("read-only");
    assertThatThrownBy(() -> TestTable.catalog(client, Map.of("credential", "a:b")))
        .hasMessageContaining("issues no tokens");
  }

  private static Path metadataFile(Client.Reply loaded) {
    return Path.of(URI.create(loaded.json(200).get("metadata-location").asText()));
  }
}
