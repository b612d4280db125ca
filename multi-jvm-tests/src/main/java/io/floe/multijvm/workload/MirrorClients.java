package io.floe.multijvm.workload;

import static io.floe.multijvm.workload.MirrorWorkload.ORDERS;
import static io.floe.multijvm.workload.MirrorWorkload.PARTITIONS;

import io.floe.adminclient.RemoteException;
import io.floe.cli.http.ApiClient;
import io.floe.cli.output.CommandFailure;
import io.floe.multijvm.check.Finding;
import io.floe.multijvm.check.MirrorCheck;
import io.floe.multijvm.cluster.Endpoint;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.history.History;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/// The clients of a [MirrorWorkload].
///
/// Thread-safety: one thread starts and ends it.
final class MirrorClients implements Workload.Running {
  private static final String MIRROR = "primary";
  private static final Duration END_LIMIT = Duration.ofSeconds(60);
  private static final Duration POLL = Duration.ofMillis(200);
  private static final Duration NEVER = Duration.ofDays(365);
  private static final Duration REWIND_INTERVAL = Duration.ofSeconds(30);

  private final TestCluster cluster;
  private final Endpoint source;
  private final History history;
  private final List<KeyedWriter> writers = new ArrayList<>();
  private final KeyedReader tail;
  private final KeyedReader rewinding;

  /// Creates the topic and the mirror, and starts the clients.
  MirrorClients(TestCluster cluster, History history, long pauseMillis, long seed)
      throws IOException, InterruptedException {
    this.cluster = cluster;
    this.history = history;
    source = cluster.source().endpoint();
    LogClients.create(source, ORDERS, 1);
    createMirror();
    Random seeds = new Random(seed);
    var shared = new KeyedWriter.Shared(source, history, PARTITIONS, pauseMillis, new AtomicLong());
    writers.add(new KeyedWriter("gzip", false, shared, seeds.nextLong()));
    writers.add(new KeyedWriter("none", true, shared, seeds.nextLong()));
    writers.add(new KeyedWriter("lz4", true, shared, seeds.nextLong()));
    Endpoint copy = cluster.endpoint();
    int node = 1 + seeds.nextInt(cluster.ids().size());
    tail = new KeyedReader(copy, history, PARTITIONS, 0, NEVER, IsolationLevel.READ_UNCOMMITTED);
    rewinding =
        new KeyedReader(
            copy, history, PARTITIONS, node, REWIND_INTERVAL, IsolationLevel.READ_UNCOMMITTED);
  }

  private ApiClient adminApi() {
    return cluster.adminApi(cluster.ids().iterator().next());
  }

  private void createMirror() throws IOException {
    try (ApiClient api = adminApi()) {
      var _ =
          api.send(
              "POST",
              "/v1/mirrors",
              Map.of("name", MIRROR, "source", source.addresses(), "topics", ORDERS.name()));
    } catch (CommandFailure | RemoteException e) {
      throw new IOException("cannot create the mirror: " + e.getMessage(), e);
    }
  }

  /// Records that have arrived in the copy.
  @Override
  public long acknowledged() {
    return tail.records();
  }

  @Override
  public List<Finding> finish() throws IOException, InterruptedException {
    List<Finding> findings = new ArrayList<>();
    writers.forEach(KeyedWriter::stop);
    for (KeyedWriter writer : writers) {
      findings.addAll(writer.awaitEnd(END_LIMIT));
    }
    findings.addAll(awaitCopy());
    findings.addAll(tail.stop());
    findings.addAll(rewinding.stop());
    findings.addAll(
        KeyedReader.readFinal(
            source, MirrorCheck.SOURCE, 0, IsolationLevel.READ_COMMITTED, history, PARTITIONS));
    findings.addAll(KeyedReader.readFinal(cluster, history, PARTITIONS));
    if (writers.stream().anyMatch(writer -> writer.acknowledged() == 0)
        || writers.stream().allMatch(writer -> writer.aborted() == 0)) {
      findings.add(new Finding("not exercised", "writers", "one wrote nothing, or none aborted"));
    }
    return findings;
  }

  /// The end offsets must match too, although markers and aborted records are not copied.
  private List<Finding> awaitCopy() throws InterruptedException {
    long endNanos = System.nanoTime() + END_LIMIT.toNanos();
    try (Admin original = Admin.create(source.settings());
        Admin copy = Admin.create(cluster.endpoint().settings())) {
      for (String lag = lag(original, copy); !lag.isEmpty(); lag = lag(original, copy)) {
        if (System.nanoTime() - endNanos > 0) {
          return List.of(new Finding("mirror behind", MIRROR, lag + "; its status is " + status()));
        }
        Thread.sleep(POLL);
      }
    }
    return List.of();
  }

  /// Empty if the copy has caught up, and all transactions have their markers at the source.
  private static String lag(Admin source, Admin copy) throws InterruptedException {
    try {
      Map<TopicPartition, Long> ends =
          TransactionClients.endOffsets(source, PARTITIONS, IsolationLevel.READ_UNCOMMITTED);
      Map<TopicPartition, Long> copied =
          TransactionClients.endOffsets(copy, PARTITIONS, IsolationLevel.READ_UNCOMMITTED);
      return ends.equals(copied) ? "" : "the copy ends at " + copied + ", the source at " + ends;
    } catch (ExecutionException e) {
      return String.valueOf(e.getCause());
    }
  }

  private String status() {
    try (ApiClient api = adminApi()) {
      return api.get("/v1/mirrors/" + MIRROR).toString();
    } catch (CommandFailure | RemoteException e) {
      return "unknown: " + e.getMessage();
    }
  }
}
