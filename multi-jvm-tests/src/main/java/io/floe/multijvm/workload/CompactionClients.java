package io.floe.multijvm.workload;

import static io.floe.multijvm.workload.CompactionWorkload.PARTITIONS;
import static io.floe.multijvm.workload.CompactionWorkload.TABLE;

import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.SegmentRecord;
import io.floe.multijvm.check.Finding;
import io.floe.multijvm.cluster.Endpoint;
import io.floe.multijvm.cluster.StoredSegments;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.cluster.Tool;
import io.floe.multijvm.history.History;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;

/// The clients of a [CompactionWorkload].
///
/// Thread-safety: one thread starts and ends it.
final class CompactionClients implements Workload.Running {
  private static final Duration END_LIMIT = Duration.ofSeconds(60);
  private static final Duration NEVER = Duration.ofDays(365);

  private final TestCluster cluster;
  private final History history;
  private final List<KeyedWriter> writers = new ArrayList<>();
  private final List<KeyedReader> readers = new ArrayList<>();

  /// Creates the topic and starts the clients.
  CompactionClients(TestCluster cluster, History history, long pauseMillis, long seed)
      throws IOException, InterruptedException {
    this.cluster = cluster;
    this.history = history;
    Endpoint bootstrap = cluster.endpoint();
    LogClients.create(bootstrap, TABLE);
    Random seeds = new Random(seed);
    var shared =
        new KeyedWriter.Shared(bootstrap, history, PARTITIONS, pauseMillis, new AtomicLong());
    writers.add(new KeyedWriter("none", false, shared, seeds.nextLong()));
    writers.add(new KeyedWriter("gzip", false, shared, seeds.nextLong()));
    writers.add(new KeyedWriter("none", true, shared, seeds.nextLong()));
    writers.add(new KeyedWriter("lz4", true, shared, seeds.nextLong()));
    readers.add(new KeyedReader(bootstrap, history, PARTITIONS, 0, NEVER));
    for (int node : cluster.ids()) {
      Duration interval = Duration.ofMillis(pauseMillis * (20 + seeds.nextInt(30)));
      readers.add(new KeyedReader(bootstrap, history, PARTITIONS, node, interval));
    }
  }

  @Override
  public long acknowledged() {
    return writers.stream().mapToLong(KeyedWriter::acknowledged).sum();
  }

  @Override
  public List<Finding> finish() throws IOException, InterruptedException {
    List<Finding> findings = new ArrayList<>(notExercised());
    writers.forEach(KeyedWriter::stop);
    for (KeyedWriter writer : writers) {
      findings.addAll(writer.awaitEnd(END_LIMIT));
    }
    findings.addAll(Convergence.await(cluster, TABLE.name()));
    for (KeyedReader reader : readers) {
      findings.addAll(reader.stop());
    }
    findings.addAll(KeyedReader.readFinal(cluster, history, PARTITIONS));
    return findings;
  }

  /// A run that lacks a case proves nothing about it. Rewrites after the writers have stopped do
  /// not count.
  private List<Finding> notExercised() throws IOException, InterruptedException {
    List<Finding> findings = new ArrayList<>();
    if (!isRewritten(cluster, TABLE.name())) {
      findings.add(new Finding("not exercised", TABLE.name(), "no rewrite was committed"));
    }
    if (writers.stream().anyMatch(writer -> writer.acknowledged() == 0)
        || writers.stream().allMatch(writer -> writer.aborted() == 0)) {
      findings.add(new Finding("not exercised", "writers", "one wrote nothing, or none aborted"));
    }
    return findings;
  }

  /// Whether compaction has committed a rewrite in a topic.
  static boolean isRewritten(TestCluster cluster, String topic)
      throws IOException, InterruptedException {
    MetadataState metadata =
        Tool.retry(cluster, cluster.ids().iterator().next(), END_LIMIT, StoredSegments::metadata);
    return Objects.requireNonNull(metadata.topic(topic)).partitions().stream()
        .flatMap(partition -> partition.chain().stream())
        .anyMatch(SegmentRecord::isRewritten);
  }
}
