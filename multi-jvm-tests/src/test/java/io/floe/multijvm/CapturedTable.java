package io.floe.multijvm;

import static io.floe.multijvm.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.multijvm.SourceTable.Column;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.Pyiceberg;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// The `debezium` table of a [SourceTable], with the three nodes and the Connect worker that keep
/// it.
final class CapturedTable implements AutoCloseable {
  private static final String TOPIC = "shop.public.orders";

  private final SourceTable source;
  private final TableCluster cluster;
  private final Path directory;
  private final Debezium debezium;

  /// @param cleanupPolicy that of the topic
  CapturedTable(ClusterFixture fixture, SourceTable source, String cleanupPolicy) throws Exception {
    this.source = source;
    Path lake = Files.createDirectory(fixture.directory().resolve("lake"));
    cluster =
        new TableCluster(
            fixture, ClusterOptions.of(3).with("floe.tables.url", "file://" + lake), TOPIC);
    cluster.floe(
        "topic create %s --partitions 3 -c cleanup.policy=%s".formatted(TOPIC, cleanupPolicy)
            + " -c floe.table=debezium -c floe.table.interval.ms=1000");
    directory = fixture.directory();
    debezium = new Debezium(directory, cluster.bootstrap(), Debezium.Delivery.AT_LEAST_ONCE);
  }

  TableCluster cluster() {
    return cluster;
  }

  /// Starts the connector, and waits for its snapshot.
  void capture(SourceDatabase database, String skippedOperations) throws Exception {
    debezium.capture(database, skippedOperations);
    int rows = source.rows().size();
    cluster.probe().await(table -> table.contents() != null && table.contents().rows() == rows);
  }

  /// Waits until pyiceberg reads the source's rows, and the table's status has no warning.
  void awaitEqual() throws Exception {
    awaitSameRows();
    eventually(() -> assertThat(warnings()).isEmpty());
  }

  void awaitSameRows() throws Exception {
    List<JsonNode> expected = source.rows();
    Set<String> documents =
        source.columns().stream()
            .filter(column -> column.type().isDocument())
            .map(Column::name)
            .collect(Collectors.toSet());
    var reader = new Pyiceberg(directory, Map.of("uri", cluster.catalogUri()));
    eventually(
        () -> {
          debezium.requireAlive();
          var _ = cluster.probe().awaitCurrent();
          assertThat(RowDifferences.between(expected, reader.rows(TOPIC), documents)).isEmpty();
        });
  }

  void awaitWarning() throws Exception {
    eventually(() -> assertThat(warnings()).isNotEmpty());
    System.out.println("warnings: " + warnings());
  }

  private List<String> warnings() {
    return cluster.probe().await(table -> table.contents() != null).contents().warnings();
  }

  /// Requires that the table has no error row, that it agrees with its log, and that no node ended
  /// by itself.
  void verify() throws Exception {
    assertThat(cluster.probe().awaitCurrent().errorRows()).isZero();
    assertThat(cluster.verify()).isGreaterThanOrEqualTo(source.rows().size());
    assertThat(cluster.nodes().deaths()).isNull();
  }

  @Override
  public void close() {
    debezium.close();
  }
}
