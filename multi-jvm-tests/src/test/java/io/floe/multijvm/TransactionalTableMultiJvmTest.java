package io.floe.multijvm;

import static io.floe.multijvm.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.adminclient.ClusterConnection;
import io.floe.api.table.TableStatus;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.Pyiceberg;
import io.floe.multijvm.cluster.Service;
import io.floe.multijvm.cluster.StoredSegments;
import io.floe.multijvm.cluster.TestBucket;
import io.floe.testsupport.objects.FaultProxy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// An append table on S3, of a tiered topic whose producer aborts a third of its transactions.
@Tag("full")
final class TransactionalTableMultiJvmTest {
  private static final String TOPIC = "numbers";

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  private TableCluster cluster;

  @Test
  void hasEachCommittedRecordOnceFromAnEvictedStartThroughKillsAndAStoreOutage() throws Exception {
    assumeTrue(TestBucket.isInstalled(), TestBucket.MISSING);
    assumeTrue(Pyiceberg.isInstalled(), Pyiceberg.MISSING);
    Spark spark = new Spark(fixture.directory());
    ClusterOptions options =
        ClusterOptions.of(3).withService(Service.OBJECT_STORE).with("floe.tiering.interval", "5s");
    cluster = new TableCluster(fixture, options, TOPIC);
    cluster.floe(
        "topic create %s --partitions %d -c segment.bytes=4096"
                .formatted(TOPIC, NumberedTransactions.PARTITIONS)
            + " -c remote.storage.enable=true -c local.retention.bytes=0");

    List<String> committed = writeUnderFaults();

    TableStatus.Contents contents = cluster.probe().awaitCurrent();
    Map<String, String> catalog = new HashMap<>(cluster.nodes().bucket().readerProperties());
    catalog.put("uri", cluster.catalogUri());
    List<JsonNode> rows = new Pyiceberg(fixture.directory(), catalog).rows(TOPIC);
    assertThat(rows)
        .noneMatch(row -> row.has("_error"))
        .map(
            row ->
                row.get("_partition_id")
                    + " "
                    + row.get("_offset")
                    + " "
                    + row.path("_json").asText())
        .containsExactlyInAnyOrderElementsOf(committed);
    assertThat(spark.tables(catalog).get(TOPIC)).containsExactlyInAnyOrderElementsOf(rows);
    assertThat(contents.errorRows()).isZero();
    assertThat(cluster.verify()).isEqualTo(committed.size());
    assertThat(cluster.nodes().deaths()).isNull();
    System.out.printf(
        "RESULT %d committed records, each once, in %d files%n", rows.size(), contents.files());
  }

  private List<String> writeUnderFaults() throws Exception {
    try (var producer = new NumberedTransactions(cluster.bootstrap(), TOPIC)) {
      try (var _ = new Repeating(() -> producer.write(1))) {
        awaitEvictedStart();
        cluster.floe(
            "topic alter "
                + TOPIC
                + " -c floe.table=append -c floe.table.interval.ms=1000"
                + " -c segment.bytes=32768");
        cluster.probe().awaitProgress();
        cluster.outlive(cluster.worker());
        outliveStoreOutage(producer);
        cluster.outlive(cluster.worker() % 3 + 1);
      }
      // It begins only when the markers of the others are written, and stays open.
      var _ = producer.begin();
      return producer.committed();
    }
  }

  private void awaitEvictedStart() throws Exception {
    try (ClusterConnection connection = cluster.nodes().connect(1)) {
      eventually(
          () ->
              assertThat(StoredSegments.metadata(connection).topic(TOPIC).partitions())
                  .allMatch(
                      each -> !each.chain().isEmpty() && each.chain().getFirst().isEvicted()));
    }
  }

  private void outliveStoreOutage(NumberedTransactions producer) throws Exception {
    FaultProxy store = cluster.nodes().bucket().proxy();
    store.refuse(Integer.MAX_VALUE);
    cluster
        .probe()
        .await(
            table -> table.hasState(TableStatus.State.FAILING) && table.problem().contains("503"));
    int before = producer.committed().size();
    eventually(() -> assertThat(producer.committed().size()).isGreaterThan(before + 100));
    cluster.probe().await(table -> table.lagRecords() >= 100);

    store.refuse(0);
    cluster.probe().awaitProgress();
    cluster.probe().await(table -> table.hasState(TableStatus.State.RUNNING));
  }
}
