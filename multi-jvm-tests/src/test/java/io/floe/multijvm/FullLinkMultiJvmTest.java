package io.floe.multijvm;

import static io.floe.multijvm.cluster.TestCluster.READY_LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.adminclient.ClusterConnection;
import io.floe.api.admin.ClusterHealth.Finding;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.NodeView;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.cluster.Tool;
import io.floe.multijvm.net.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Three nodes whose links are the limit. `SendWindowSimulationTest` is the short form, and checks
/// how fast the rate recovers.
@Tag("full")
final class FullLinkMultiJvmTest {
  private static final String TOPIC = "full";
  private static final int PARTITIONS = 12;
  private static final int RECORD_BYTES = 128 << 10;

  /// Several seconds of the slow links, so that frames wait longer than a writer's resend timeout.
  private static final int RECORDS_IN_FLIGHT = 48;

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  private final Deque<Future<RecordMetadata>> inFlight = new ArrayDeque<>();
  private int records;

  @Test
  void linksThatFallToATenthAndReturnLoseNoSessionAndCarryNothingTwice() throws Exception {
    TestCluster cluster = fixture.withPartitions(ClusterOptions.of(3));
    for (int node = 1; node <= 3; node++) {
      cluster.launch(node, "--http", cluster.network().address(node) + ":9640");
    }
    cluster.awaitAllReady();
    try (ClusterConnection admin = cluster.connect(1)) {
      admin.topics().create(TOPIC, PARTITIONS, 3, Map.of("min.insync.replicas", "2"));
    }
    ByteArraySerializer bytes = new ByteArraySerializer();
    try (KafkaProducer<byte[], byte[]> producer =
            new KafkaProducer<>(cluster.endpoint().settings(), bytes, bytes);
        NodeView view = new NodeView(cluster.endpoint(1), READY_LIMIT)) {
      cap(cluster, 80);
      produce(producer, 30);
      List<NodeView.Segment> segments = view.newestSegments(List.of(TOPIC));
      long lostSessions = lostSessions(cluster);

      cap(cluster, 8);
      produce(producer, 20);
      cap(cluster, 80);
      produce(producer, 60);
      while (!inFlight.isEmpty()) {
        inFlight.remove().get();
      }

      assertThat(lostSessions(cluster)).isEqualTo(lostSessions);
      assertThat(view.newestSegments(List.of(TOPIC))).hasSize(PARTITIONS).isEqualTo(segments);
    }
    assertThat(Tool.retry(cluster, 1, READY_LIMIT, log -> log.cluster().health()).findings())
        .extracting(Finding::kind)
        .doesNotContain("REPLICATION_STALLED", "NODE_IMPAIRED", "MTU_LOWERED");
    assertThat(sum(cluster, "floe_peer_congestion_wait_seconds_total")).isGreaterThan(10);
    double replicatedBytes = 2.0 * records * RECORD_BYTES;
    assertThat(sum(cluster, "floe_peer_sent_bytes_total"))
        .as("what writers have sent")
        .isLessThan(1.02 * replicatedBytes);
    double linkBytes = 0;
    for (int node : cluster.ids()) {
      String statistics = tc(cluster, node, "-s qdisc show dev eth0");
      linkBytes += Long.parseLong(statistics.replaceFirst("(?s).*Sent (\\d+) bytes.*", "$1"));
    }
    assertThat(linkBytes).isBetween(0.5 * replicatedBytes, 1.2 * replicatedBytes);
  }

  private void produce(KafkaProducer<byte[], byte[]> producer, int mebibytes) throws Exception {
    for (int sent = 0; sent < mebibytes << 20; sent += RECORD_BYTES) {
      int partition = records++ % PARTITIONS;
      inFlight.add(
          producer.send(new ProducerRecord<>(TOPIC, partition, null, new byte[RECORD_BYTES])));
      if (inFlight.size() > RECORDS_IN_FLIGHT) {
        inFlight.remove().get();
      }
    }
  }

  private static void cap(TestCluster cluster, int megabits) throws IOException {
    for (int node : cluster.ids()) {
      String bucket = "tbf rate " + megabits + "mbit burst 96kb limit 256kb";
      var _ = tc(cluster, node, "qdisc replace dev eth0 root " + bucket);
    }
  }

  private static String tc(TestCluster cluster, int node, String arguments) throws IOException {
    List<String> command = new ArrayList<>(cluster.network().enter(node));
    command.addAll(List.of(("tc " + arguments).split(" ", -1)));
    return Programs.run(command.toArray(String[]::new));
  }

  private static long lostSessions(TestCluster cluster) throws IOException {
    long count = 0;
    for (int node : cluster.ids()) {
      count +=
          Files.readAllLines(cluster.log(node)).stream()
              .filter(line -> line.contains("data session lost"))
              .count();
    }
    return count;
  }

  private static double sum(TestCluster cluster, String metric) throws IOException {
    double sum = 0;
    for (int node : cluster.ids()) {
      sum +=
          HttpProbe.get(cluster.network().address(node) + ":9640/metrics")
              .body()
              .lines()
              .filter(line -> line.startsWith(metric + "{"))
              .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
              .sum();
    }
    return sum;
  }
}
