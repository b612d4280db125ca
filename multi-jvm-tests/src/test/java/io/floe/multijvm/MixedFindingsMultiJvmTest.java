package io.floe.multijvm;

import static io.floe.multijvm.Eventually.eventually;
import static io.floe.multijvm.cluster.TestCluster.READY_LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.adminclient.ClusterConnection;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.cluster.Tool;
import io.floe.security.setup.CertificateAuthority;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// The health reports of a node of 0.2.0 and of a node of today's code in one cluster.
@Tag("full")
final class MixedFindingsMultiJvmTest {
  private static final ClusterOptions OPTIONS =
      new ClusterOptions(2, Map.of(), List.of(), false, false)
          .with("floe.native.security.tls", "on")
          .with("floe.partition.transaction-warning", "1ms")
          .with("floe.compaction.disk-reserve", "1EiB")
          .with("floe.compaction.check-interval", "200ms")
          // A pause of the machine must not move leaders.
          .with("floe.replication.peer-timeout", "20s");

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  /// Outside the test, whose time limit is not meant for a build.
  @BeforeAll
  static void buildRelease() throws Exception {
    Release.V0_2_0.launcher();
  }

  @Test
  void bothReleasesShowEachFindingOfBothNodesOnce(@TempDir Path files) throws Exception {
    Path certificate = files.resolve("listener.pem");
    Path key = files.resolve("listener.key");
    Instant expiry = Instant.now().plus(Duration.ofDays(3));
    CertificateAuthority.create("Test CA", expiry.plus(Duration.ofDays(100)))
        .issue("localhost", List.of("localhost", "127.0.0.1"), false, expiry)
        .write(certificate, key);
    TestCluster cluster =
        fixture.onLoopback(
            OPTIONS
                .with("floe.security.tls.certificate-file", certificate.toString())
                .with("floe.security.tls.key-file", key.toString()));
    cluster.install(1, Release.V0_2_0.launcher());
    cluster.form(2);
    // Then each node leads one partition of each topic.
    for (int node : cluster.ids()) {
      eventually(() -> assertThat(findings(cluster, node, "NODE_DOWN", "NODE_SILENT")).isEmpty());
    }
    try (ClusterConnection admin = cluster.connect(2)) {
      admin.topics().create("open", 2, 1, Map.of());
      admin
          .topics()
          .create("compacted", 2, 1, Map.of("cleanup.policy", "compact", "segment.ms", "100"));
    }

    try (KafkaProducer<String, String> producer = producer(cluster)) {
      producer.initTransactions();
      producer.beginTransaction();
      writeToBothPartitions(producer, "compacted");
      writeToBothPartitions(producer, "compacted");
      producer.commitTransaction();
      producer.beginTransaction();
      writeToBothPartitions(producer, "open");

      for (int node : cluster.ids()) {
        eventually(
            () -> {
              assertThat(findings(cluster, node, "LONG_TRANSACTION", "COMPACTION_BLOCKED"))
                  .containsExactlyInAnyOrder(
                      "LONG_TRANSACTION [1]",
                      "LONG_TRANSACTION [2]",
                      "COMPACTION_BLOCKED [1]",
                      "COMPACTION_BLOCKED [2]");
              assertThat(findings(cluster, node, "CERTIFICATE_EXPIRING"))
                  .containsExactly("CERTIFICATE_EXPIRING [1, 2]");
            });
      }
      producer.abortTransaction();
    }
  }

  private static KafkaProducer<String, String> producer(TestCluster cluster) {
    Map<String, Object> settings = new HashMap<>(cluster.endpoint().settings());
    settings.put("transactional.id", "open");
    settings.put("transaction.timeout.ms", 600_000);
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  private static void writeToBothPartitions(KafkaProducer<String, String> producer, String topic)
      throws Exception {
    for (int partition = 0; partition < 2; partition++) {
      producer.send(new ProducerRecord<>(topic, partition, "key", "value")).get();
    }
  }

  /// The kind and the nodes of each finding of these kinds, as one node reports them.
  private static List<String> findings(TestCluster cluster, int node, String... kinds)
      throws Exception {
    return Tool.retry(cluster, node, READY_LIMIT, log -> log.cluster().health()).findings().stream()
        .filter(finding -> List.of(kinds).contains(finding.kind()))
        .map(finding -> finding.kind() + " " + finding.nodes())
        .toList();
  }
}
