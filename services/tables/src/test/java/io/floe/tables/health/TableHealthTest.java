package io.floe.tables.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.admin.ClusterHealth.Finding;
import io.floe.api.admin.ClusterHealth.Severity;
import io.floe.api.admin.StoreUsage;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.peer.Peers;
import io.floe.api.table.TableStatus;
import io.floe.api.table.TableStatus.State;
import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.bytes.MessageFormats.Empty;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.metadata.WriterId;
import io.floe.model.metrics.DurationHistogram;
import io.floe.model.table.TableMode;
import io.floe.testcluster.InProcessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;

final class TableHealthTest {
  private static final long GIB = 1L << 30;

  private final Map<Integer, Long> free = new HashMap<>(Map.of(1, 50 * GIB, 2, 100 * GIB, 3, GIB));
  private final List<NodeId> asked = new ArrayList<>();
  private MetadataState metadata = withTopic(Map.of("floe.table", "append"));
  private List<TableStatus> tables = List.of();
  private long nowNanos;
  private final TableFindings findings =
      new TableFindings(() -> tables, () -> metadata, this::ask, () -> nowNanos);

  @Test
  void aFailureIsAFindingOnlyOnceItHasLastedAMinute() {
    assertThat(after(0, State.FAILING)).isEmpty();
    assertThat(after(50, State.FAILING)).isEmpty();
    assertThat(after(5, State.RUNNING)).isEmpty();
    assertThat(after(10, State.FAILING)).isEmpty();

    Finding finding = after(60, State.FAILING).getFirst();
    assertThat(finding.kind()).isEqualTo("TABLE_FAILING");
    assertThat(finding.what()).contains("table orders", "the cause", "holds back the retention");
    assertThat(finding.advice()).contains("floe.table=off");
    assertThat(after(1, State.RUNNING)).isEmpty();
  }

  @Test
  void aTableThatKeepsUpWhileItFailsHoldsNothingBack() {
    after(0, State.FAILING);
    after(60, State.FAILING);
    tables = List.of(table(State.FAILING, "its maintenance fails", 1, 9));
    assertThat(findings.findings().toString())
        .contains("TABLE_FAILING", "its maintenance fails")
        .doesNotContain("holds back", "floe.table=off");
  }

  @Test
  void namesTheNodeOfTheTopicThatWillBeFullFirst() {
    Finding first = after(0, State.STOPPED).getFirst();
    assertThat(first.severity()).isEqualTo(Severity.ERROR);
    assertThat(first.what()).contains("Node 1 has 50.0 GiB free, and its growth is not known");
    assertThat(stoppedAfter(60)).contains("is not filling up");

    free.putAll(Map.of(1, 49 * GIB, 2, 90 * GIB, 3, 0L));
    assertThat(stoppedAfter(540)).contains("Node 2 has 90.0 GiB", "full in 90 minutes");
    free.remove(2);
    assertThat(stoppedAfter(0)).contains("Node 1 has 49.0 GiB", "full in 8 hours");
  }

  @Test
  void measuresGrowthWithinTheLastHourAndSinceSpaceWasAdded() {
    stoppedAfter(0);
    free.put(1, 200 * GIB);
    stoppedAfter(600);
    free.put(1, 150 * GIB);
    assertThat(stoppedAfter(600)).contains("full in 30 minutes");
    assertThat(stoppedAfter(3_500)).contains("is not filling up");
  }

  @Test
  void aTableIsBehindTenMinutesAfterItsInterval() {
    metadata = withTopic(Map.of("floe.table", "append", "floe.table.interval.ms", "3600000"));
    tables = List.of(table(State.RUNNING, null, 70, 9));
    findings.observe();
    assertThat(findings.findings()).isEmpty();
    assertThat(asked).isEmpty();

    tables = List.of(table(State.RUNNING, null, 71, 9));
    findings.observe();
    assertThat(findings.findings().toString()).contains("TABLE_BEHIND", "71 minutes", "GiB free");
  }

  @Test
  void aTieredTopicGrowsInTheStoreAndADisabledTableHoldsNothing() {
    metadata = withTopic(Map.of("floe.table", "append", "remote.storage.enable", "true"));
    assertThat(stoppedAfter(0)).contains("the object store grows");
    metadata = withTopic(Map.of());
    assertThat(after(0, State.STOPPED)).isEmpty();
  }

  @Test
  void boundsItsFindingsAndRemovesControlCharacters() {
    tables = new ArrayList<>(Collections.nCopies(99, table(State.RUNNING, null, 99, 9)));
    tables.add(table(State.STOPPED, "a\n\033[2Jb" + "x".repeat(9_999), 0, 9));

    assertThat(findings.findings()).hasSize(10);
    assertThat(findings.findings().getFirst().what()).contains("a [2Jb").hasSizeLessThan(700);
  }

  @Test
  void warningsAreCountedAndReportedWithoutMakingTheClusterUnhealthy() {
    var contents =
        new TableStatus.Contents(0, 5, 0, 0, 2, 800, List.of())
            .withWarnings(List.of("column a\033[2Jb differs", "another"));
    tables =
        List.of(
            new TableStatus(
                "orders",
                TableMode.APPEND,
                "",
                "",
                State.RUNNING,
                null,
                null,
                0,
                contents,
                List.of()));

    assertThat(metrics(tables.getFirst())).contains("TABLE_WARNINGS [orders] 2.0");
    Finding finding = findings.findings().getFirst();
    assertThat(finding.kind()).isEqualTo("TABLE_MAY_DIFFER");
    assertThat(finding.severity()).isEqualTo(Severity.INFO);
    assertThat(finding.what()).contains("table orders", "column a [2Jb differs");
    assertThat(finding.advice()).contains("floe table status orders", "all 2 warnings");

    metadata = withTopic(Map.of());
    assertThat(findings.findings()).isEmpty();
  }

  @Test
  void reportsOnlyTheMetricsThatItKnows() {
    assertThat(metrics(table(State.RUNNING, null, 1, 9)))
        .containsExactly(
            "TABLE_STATE [orders, running] 1.0",
            "TABLE_LAG_SECONDS [orders] 60.0",
            "TABLE_LAG_RECORDS [orders] 4.0",
            "TABLE_ROWS [orders] 5.0",
            "TABLE_ERROR_ROWS [orders] 1.0",
            "TABLE_INEXACT_ROWS [orders] 3.0",
            "TABLE_WARNINGS [orders] 0.0",
            "TABLE_FILES [orders] 2.0",
            "TABLE_SIZE_BYTES [orders] 800.0");
    assertThat(metrics(table(State.FAILING, "", 1, -1)).toString())
        .contains("LAG_SECONDS")
        .doesNotContain("LAG_RECORDS");
    assertThat(metrics(table(State.OFF, null, 0, 9)).toString()).doesNotContain("LAG");
  }

  @Test
  void countsAFileSystemOnceAndNoCordonedDirectory(@TempDir Path one, @TempDir Path other) {
    assertThat(FreeSpace.bytes(List.of(usage(one, false), usage(other, false)))).isEqualTo(7);
    assertThat(FreeSpace.bytes(List.of(usage(one, true)))).isZero();
  }

  @Test
  void aNodeAnswersWithItsFreeSpaceInEightBytes() {
    assertThat(FreeSpace.CALL.request().encode(new Empty())).isEmpty();
    assertThat(FreeSpace.CALL.response().encode(258L)).asHexString().isEqualTo("0000000000000102");
    try (InProcessCluster cluster = InProcessCluster.startAlone("")) {
      var space = new FreeSpace(Peers.inline(cluster.node(1).peers()));
      assertThat(space.of(new NodeId(1)).join()).isPositive();
    }
  }

  private static StoreUsage usage(Path directory, boolean isCordoned) {
    return new StoreUsage(directory, isCordoned, 9, 7, Map.of());
  }

  private static List<String> metrics(TableStatus table) {
    List<String> lines = new ArrayList<>();
    new TableMetrics(() -> List.of(table))
        .collect(
            new MetricSink() {
              @Override
              public void value(Metric metric, double value, String... labels) {
                lines.add(metric + " " + List.of(labels) + " " + value);
              }

              @Override
              public void histogram(Metric metric, DurationHistogram histogram, String... labels) {
                throw new AssertionError(metric);
              }
            });
    return lines;
  }

  private CompletableFuture<Long> ask(NodeId node) {
    asked.add(node);
    Long bytes = free.get(node.value());
    return bytes == null
        ? CompletableFuture.failedFuture(new IOException("down"))
        : CompletableFuture.completedFuture(bytes);
  }

  private String stoppedAfter(int seconds) {
    return after(seconds, State.STOPPED).getFirst().what();
  }

  private List<Finding> after(int seconds, State state) {
    nowNanos += Duration.ofSeconds(seconds).toNanos();
    tables = List.of(table(state, "the cause", 2, 9));
    findings.observe();
    return findings.findings();
  }

  private static TableStatus table(State state, String problem, long lagMinutes, long endOffset) {
    return new TableStatus(
        "orders",
        TableMode.APPEND,
        "",
        "",
        state,
        problem,
        new NodeId(1),
        lagMinutes * 60_000,
        new TableStatus.Contents(0, 5, 1, 3, 0, 2, 800, List.of()),
        List.of(new TableStatus.Partition(0, 5, endOffset)));
  }

  /// Its replicas are on nodes 1 and 2.
  private static MetadataState withTopic(Map<String, String> configs) {
    List<ReplicaId> replicas =
        Stream.of(1, 2).map(id -> new ReplicaId(new NodeId(id), new StoreIncarnation(id))).toList();
    var writer = new WriterId(new NodeId(1), new ProcessIncarnation(1));
    var segment =
        new SegmentRecord(new SegmentId(1), 1, 0, writer, replicas, 2, new SegmentState.Open());
    var partition = new PartitionRecord(0, 0, TreePVector.singleton(segment));
    MetadataState.Draft draft = MetadataState.EMPTY.draft();
    draft.addTopic(
        new TopicRecord(
            new TopicId(new UUID(1, 1)),
            "orders",
            2,
            TreePMap.from(configs),
            TreePVector.singleton(partition),
            1));
    return draft.done();
  }
}
