package io.floe.multijvm.workload;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.model.metadata.MetadataState;
import io.floe.model.table.TableMode;
import io.floe.model.table.TableRecord;
import io.floe.multijvm.check.Finding;
import io.floe.multijvm.check.KeyedRecord;
import io.floe.multijvm.check.TableCheck;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.Pyiceberg;
import io.floe.multijvm.cluster.Service;
import io.floe.multijvm.cluster.StoredSegments;
import io.floe.multijvm.cluster.TableProbe;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.cluster.Tool;
import io.floe.multijvm.history.Event;
import io.floe.multijvm.history.History;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;

/// Another workload, whose topic is also an Iceberg table on the S3 server. At the end, pyiceberg
/// reads snapshots from the whole run into the history, for [TableCheck].
final class TableWorkload implements Workload {
  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final int SNAPSHOTS_MAX = 20;

  /// In a snapshot's summary.
  private static final String OFFSETS = "floe.offsets";

  private final Workload clients;
  private final String topic;
  private final TableMode mode;

  private TableWorkload(Workload clients, LogWorkload.Topic topic, TableMode mode) {
    this.clients = clients;
    this.topic = topic.name();
    this.mode = mode;
  }

  /// @param transactions a [TransactionWorkload], which may be tiered
  static TableWorkload appending(Workload transactions) {
    return new TableWorkload(transactions, TransactionWorkload.LEDGER, TableMode.APPEND);
  }

  /// @param compaction a [CompactionWorkload], which may be tiered
  static TableWorkload upserting(Workload compaction) {
    return new TableWorkload(compaction, CompactionWorkload.TABLE, TableMode.UPSERT);
  }

  @Override
  public String name() {
    return clients.name();
  }

  @Override
  public ClusterOptions configure(ClusterOptions options) {
    return clients.configure(options.withService(Service.OBJECT_STORE));
  }

  @Override
  public Running start(TestCluster cluster, History history, long seed)
      throws IOException, InterruptedException {
    Running running = clients.start(cluster, history, seed);
    enable(cluster);
    // The faults must meet a table that is being written.
    awaitCurrent(cluster);
    return new Running() {
      @Override
      public long acknowledged() {
        return running.acknowledged();
      }

      @Override
      public List<Finding> finish() throws IOException, InterruptedException {
        List<Finding> findings = new ArrayList<>(running.finish());
        try {
          awaitCurrent(cluster);
          findings.addAll(readSnapshots(cluster, history));
        } catch (IOException e) {
          findings.add(new Finding("table unread", topic, String.valueOf(e.getMessage())));
        }
        return findings;
      }
    };
  }

  private void enable(TestCluster cluster) throws IOException, InterruptedException {
    Map<String, String> settings =
        Map.of(
            "floe.table",
            mode.setting(),
            "floe.table.interval.ms",
            Long.toString(INTERVAL.toMillis()));
    Tool.retry(
        cluster,
        anyNode(cluster),
        LIMIT,
        operator -> {
          operator.topics().alter(topic, -1, settings, List.of());
          return true;
        });
  }

  private void awaitCurrent(TestCluster cluster) throws IOException {
    try {
      new TableProbe(() -> cluster.adminApi(anyNode(cluster)), topic).awaitCurrent();
    } catch (ConditionTimeoutException e) {
      throw new IOException("the table does not catch up: " + e.getMessage(), e);
    }
  }

  private List<Finding> readSnapshots(TestCluster cluster, History history)
      throws IOException, InterruptedException {
    MetadataState metadata = Tool.retry(cluster, anyNode(cluster), LIMIT, StoredSegments::metadata);
    TableRecord table = Objects.requireNonNull(metadata.tables().byName().get(topic));
    List<JsonNode> snapshots =
        new Pyiceberg(cluster.directory(), cluster.bucket().readerProperties())
            .snapshots(table.metadataLocation(), SNAPSHOTS_MAX);
    snapshots.forEach(snapshot -> record(history, snapshot));
    return snapshots.stream().filter(snapshot -> !snapshot.get("rows").isEmpty()).count() > 1
        ? List.of()
        : List.of(new Finding("not exercised", topic, "fewer than two snapshots have rows"));
  }

  private void record(History history, JsonNode snapshot) {
    String process = "snapshot-" + snapshot.get("sequence");
    String[] offsets = snapshot.get("summary").required(OFFSETS).asText().split(",", -1);
    List<StringJoiner> rows =
        Stream.generate(() -> new StringJoiner(" ")).limit(offsets.length).toList();
    boolean isAppend = mode == TableMode.APPEND;
    for (JsonNode row : snapshot.get("rows")) {
      rows.get(row.get("_partition_id").asInt())
          .add(row.get("_offset") + "=" + (isAppend ? entry(row) : keyed(row)));
    }
    for (int partition = 0; partition < offsets.length; partition++) {
      String key = (isAppend ? "" : topic + "-") + partition;
      history.ok(
          history.invoke(process, 0, TableCheck.SNAPSHOT, key, offsets[partition]),
          rows.get(partition).toString());
    }
  }

  /// A [Teller] writes only valid JSON, so an error row must match no record.
  private static String entry(JsonNode row) {
    return text(row.path("_key")) + (row.has("_error") ? ":error" : "");
  }

  /// A [KeyedWriter] writes random bytes. Nearly all become error rows, which keep them.
  private static String keyed(JsonNode row) {
    return KeyedRecord.of(
            text(row.at("/_headers/0/value")),
            text(row.path("_key")),
            row.has("_json")
                ? row.get("_json").asText().getBytes(UTF_8)
                : bytes(row.path("_value")),
            Instant.parse(row.get("_timestamp").asText()).toEpochMilli())
        .toString();
  }

  private static String text(JsonNode binary) {
    return new String(bytes(binary), UTF_8);
  }

  private static byte[] bytes(JsonNode binary) {
    return Base64.getDecoder().decode(binary.asText());
  }

  private static int anyNode(TestCluster cluster) {
    return cluster.ids().iterator().next();
  }

  @Override
  public List<Finding> check(List<Event> history) {
    List<Finding> findings = new ArrayList<>(clients.check(history));
    findings.addAll(
        mode == TableMode.APPEND
            ? TableCheck.ofAppendTable(history)
            : TableCheck.ofUpsertTable(history));
    return findings;
  }

  @Override
  public List<Finding> examine(List<Path> dataDirs) throws IOException {
    return clients.examine(dataDirs);
  }
}
