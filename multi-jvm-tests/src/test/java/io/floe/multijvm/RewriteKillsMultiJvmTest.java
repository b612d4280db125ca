package io.floe.multijvm;

import static io.floe.multijvm.Eventually.eventually;
import static io.floe.multijvm.RewriteKill.FAST_TARGET;
import static io.floe.multijvm.RewriteKill.OWNER;
import static io.floe.multijvm.RewriteKill.SLOW_TARGET;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.adminclient.ClusterConnection;
import io.floe.model.metadata.SegmentRecord;
import io.floe.multijvm.RewriteKill.Step;
import io.floe.multijvm.check.CompactionCheck;
import io.floe.multijvm.check.Operation;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.StoredSegments;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.cluster.Tool;
import io.floe.multijvm.history.History;
import io.floe.multijvm.workload.CompactionWorkload;
import io.floe.multijvm.workload.Convergence;
import io.floe.multijvm.workload.KeyedProducer;
import io.floe.multijvm.workload.KeyedReader;
import io.floe.multijvm.workload.Workload;
import io.floe.storage.inspect.SegmentInspection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Nodes die in each step of a rewrite, and one misses the whole life of a tombstone. Each case has
/// a topic of its own on one cluster, and ends with a check of the model and of the nodes' files.
@Tag("full")
final class RewriteKillsMultiJvmTest {
  private static final List<Integer> NODES = List.of(OWNER, FAST_TARGET, SLOW_TARGET);
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Duration REWIND = Duration.ofSeconds(2);
  private static final Duration KEPT = Duration.ofDays(1);
  private static final Duration EXPIRING = Duration.ofSeconds(1);

  /// A pause of the machine can make a kill miss its step. The outcome is checked all the same.
  private static final int AIMS_MAX = 6;

  /// Over 2 MiB survive, so a throttled copy lasts several seconds.
  private static final int KEYS = 80;

  private static final int VALUE_BYTES = 32 << 10;

  /// Enough records of one key for a scratch file.
  private static final int FILLER_RECORDS = 190_000;

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  private final Workload workload = new CompactionWorkload(0);
  private final Random random = new Random(28);

  @Test
  void noKillLosesAKeyOrBringsOneBackOrLeavesAFile() throws Exception {
    TestCluster cluster =
        fixture.onLoopback(
            workload
                .configure(ClusterOptions.of(3))
                .with("floe.transactions.partitions", "1")
                .withFaultyDisks());
    startMissing(cluster);
    for (Step step : Step.values()) {
      for (int aim = 1; !killIn(cluster, step, step + "-" + aim); aim++) {
        assertThat(aim).as("kills that missed step %s", step).isLessThan(AIMS_MAX);
      }
    }
    returnAfterTheTombstoneExpired(cluster);

    assertThat(cluster.deaths()).isNull();
    NODES.forEach(node -> cluster.node(node).requestStop());
    for (int node : NODES) {
      assertThat(cluster.stop(node, LIMIT)).isZero();
    }
    assertThat(workload.examine(NODES.stream().map(cluster::dataDir).toList())).isEmpty();
  }

  private static void startMissing(TestCluster cluster) throws IOException, InterruptedException {
    Map<Integer, List<String>> throttles =
        Map.of(
            OWNER,
            List.of("--set=floe.compaction.rate=3MiB", "--set=floe.compaction.delete-delay=3s"),
            SLOW_TARGET,
            List.of("--set=floe.replication.repair-rate=600KiB"));
    for (int node : NODES) {
      if (!cluster.ids().contains(node)) {
        cluster.launch(node, throttles.getOrDefault(node, List.of()).toArray(String[]::new));
      }
    }
    cluster.awaitAllReady();
  }

  /// Returns whether the kill hit its step.
  private boolean killIn(TestCluster cluster, Step step, String topic) throws Exception {
    long beganNanos = System.nanoTime();
    TopicPartition partition = new TopicPartition(topic, 0);
    boolean isHit;
    try (History history = History.to(fixture.directory().resolve(topic + ".ndjson"))) {
      leadMetadata(cluster, step.observer());
      create(cluster, topic, NODES, KEPT, "1");
      load(cluster, history, partition, step == Step.SCANNING ? FILLER_RECORDS : 0);
      KeyedReader reader =
          new KeyedReader(cluster.endpoint(), history, List.of(partition), step.victim, REWIND);
      try (ClusterConnection connection = cluster.connect(step.observer())) {
        awaitSealed(cluster, connection, partition);
        RewriteKill kill = new RewriteKill(cluster, connection, topic, step);
        Map<String, String> due =
            Map.of("min.cleanable.dirty.ratio", "0", "segment.bytes", "16777216");
        connection.topics().alter(topic, -1, due, List.of());
        isHit = kill.kill();
        startMissing(cluster);
        assertThat(Convergence.await(cluster, topic)).isEmpty();
        assertThat(RewriteKill.partition(connection, topic).chain())
            .anyMatch(SegmentRecord::isRewritten);
      } finally {
        assertThat(reader.stop()).isEmpty();
      }
      checkModel(cluster, history, partition, KEPT);
    }
    System.out.printf(
        "RESULT kill in step %s: %s, %d ms%n",
        step, isHit ? "hit" : "missed", (System.nanoTime() - beganNanos) / 1_000_000);
    return isHit;
  }

  private void returnAfterTheTombstoneExpired(TestCluster cluster) throws Exception {
    String topic = "away";
    String secret = "the value of the deleted key";
    TopicPartition partition = new TopicPartition(topic, 0);
    create(cluster, topic, List.of(FAST_TARGET, SLOW_TARGET, OWNER), EXPIRING, "0");
    try (History history = History.to(fixture.directory().resolve(topic + ".ndjson"));
        ClusterConnection connection = cluster.connect(FAST_TARGET);
        KeyedProducer producer = new KeyedProducer("p", cluster.endpoint(), history, Map.of())) {
      producer.send(partition, "deleted", secret.getBytes(ISO_8859_1)).get();
      producer.send(partition, "kept", value()).get();
      assertThat(Convergence.await(cluster, topic)).isEmpty();
      cluster.kill(OWNER);
      assertThat(stores(cluster, OWNER, secret)).isTrue();

      producer.send(partition, "deleted", null).get();
      producer.send(partition, "last", value()).get();
      assertThat(Convergence.await(cluster, topic)).isEmpty();
      assertThat(stores(cluster, FAST_TARGET, "deleted")).isFalse();

      KeyedReader reader =
          new KeyedReader(
              cluster.endpoint(), history, List.of(partition), OWNER, Duration.ofMillis(300));
      try {
        startMissing(cluster);
        connection.topics().reassign(topic, Map.of(0, NODES));
        eventually(() -> assertThat(leader(connection, topic)).isEqualTo(OWNER));
        producer.send(partition, "later", value()).get();
        assertThat(Convergence.await(cluster, topic)).isEmpty();
      } finally {
        assertThat(reader.stop()).isEmpty();
      }
      checkModel(cluster, history, partition, EXPIRING);
      assertThat(Operation.of(history.events()))
          .filteredOn(each -> each.function().equals(CompactionCheck.READ))
          .isNotEmpty()
          .noneMatch(read -> read.result().contains(":deleted:"));
      assertThat(stores(cluster, OWNER, secret)).isFalse();
    }
  }

  private static void checkModel(
      TestCluster cluster, History history, TopicPartition partition, Duration deleteRetention) {
    assertThat(KeyedReader.readFinal(cluster, history, List.of(partition))).isEmpty();
    assertThat(CompactionCheck.findings(history.events(), deleteRetention)).isEmpty();
  }

  private static void leadMetadata(TestCluster cluster, int node) throws Exception {
    Tool.retry(
        cluster,
        node,
        LIMIT,
        connection -> {
          connection.cluster().transferLeadership(node);
          return true;
        });
  }

  /// @param dirtyRatio with `1`, no pass starts
  private static void create(
      TestCluster cluster, String topic, List<Integer> nodes, Duration retention, String dirtyRatio)
      throws Exception {
    Map<String, String> configs =
        Map.of(
            "cleanup.policy", "compact",
            "segment.bytes", "1048576",
            "segment.ms", "1000",
            "min.cleanable.dirty.ratio", dirtyRatio,
            "delete.retention.ms", Long.toString(retention.toMillis()));
    try (ClusterConnection connection = cluster.connect(nodes.getFirst())) {
      eventually(() -> assertThat(connection.cluster().liveNodeCount()).isEqualTo(NODES.size()));
      connection.topics().create(topic, List.of(nodes), configs);
    }
  }

  /// Values, then new values and tombstones for some keys, plain, committed and aborted.
  private void load(TestCluster cluster, History history, TopicPartition partition, int filler) {
    Map<String, Object> transactional = Map.of("transactional.id", "load");
    try (var plain = new KeyedProducer("plain", cluster.endpoint(), history, Map.of());
        var atomic = new KeyedProducer("atomic", cluster.endpoint(), history, transactional)) {
      plain.fill(partition, filler);
      for (int key = 0; key < KEYS; key++) {
        var _ = plain.send(partition, "k" + key, value());
      }
      change(plain, partition, 0);
      plain.flush();
      atomic.initTransactions();
      atomic.begin();
      change(atomic, partition, 10);
      atomic.commit();
      atomic.begin();
      change(atomic, partition, 20);
      atomic.abort();
    }
  }

  private void change(KeyedProducer producer, TopicPartition partition, int firstKey) {
    for (int key = firstKey; key < firstKey + 8; key++) {
      var _ = producer.send(partition, "k" + key, key % 2 == 0 ? null : value());
    }
  }

  private byte[] value() {
    byte[] value = new byte[VALUE_BYTES];
    random.nextBytes(value);
    return value;
  }

  /// Until one pass can cover every record and marker.
  private static void awaitSealed(
      TestCluster cluster, ClusterConnection connection, TopicPartition partition)
      throws Exception {
    try (var admin = Admin.create(cluster.endpoint().settings())) {
      eventually(
          () -> {
            assertThat(
                    admin
                        .describeProducers(List.of(partition))
                        .partitionResult(partition)
                        .get()
                        .activeProducers())
                .allMatch(producer -> producer.currentTransactionStartOffset().isEmpty());
            long end =
                admin
                    .listOffsets(Map.of(partition, OffsetSpec.latest()))
                    .partitionResult(partition)
                    .get()
                    .offset();
            assertThat(RewriteKill.partition(connection, partition.topic()).last().baseOffset())
                .isEqualTo(end);
            assertThat(leader(connection, partition.topic())).isEqualTo(OWNER);
          });
    }
  }

  private static int leader(ClusterConnection connection, String topic) {
    return RewriteKill.partition(connection, topic).last().writer().node().value();
  }

  /// Whether a segment file of the node contains the text.
  private static boolean stores(TestCluster cluster, int node, String text) throws IOException {
    for (Path file : SegmentInspection.find(StoredSegments.store(cluster, node).segments())) {
      if (Files.exists(file) && Files.readString(file, ISO_8859_1).contains(text)) {
        return true;
      }
    }
    return false;
  }
}
