package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.actors.node.HostPort;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Clients inside and outside the nodes' network, each of which can reach only its own listener.
/// The inside client is kcat in a namespace of its own. The outside clients are this process and
/// the `floe` command, which come through a mapped port.
@Tag("full")
final class TwoListenersMultiJvmTest {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final int INSIDE_CLIENT = 9;
  private static final int LISTEN_PORT = 9094;
  private static final int PARTITIONS = 6;

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  /// The cluster begins at feature level 1, as one that has just been upgraded.
  @Test
  void clientsInsideAndOutsideShareATopicAndAGroup() throws Exception {
    String noKcat = Commands.missingKcat();
    if (noKcat != null) {
      System.out.println("SKIPPED TwoListenersMultiJvmTest: " + noKcat);
      Assumptions.abort(noKcat);
    }
    TestCluster cluster =
        fixture.withPartitions(
            ClusterOptions.of(3)
                .with("floe.metadata.initial-feature-level", "1")
                .with("floe.groups.kafka.group.initial.rebalance.delay.ms", "0")
                .with("floe.gateway.listeners.outside.listen-port", Integer.toString(LISTEN_PORT)));
    for (int id = 1; id <= 3; id++) {
      cluster.launch(
          id,
          "--set",
          "floe.gateway.listeners.outside.advertised-port=" + outside(cluster, id).port());
    }
    cluster.awaitAllReady();
    assertThat(Files.readString(cluster.log(1))).contains("OUTSIDE://", "needs feature level 2");
    Commands.floe("", "cluster", "upgrade", "finalize", "--yes", "-b", cluster.kafka(1)).ok();
    for (int id = 1; id <= 3; id++) {
      cluster.network().mapPort(id, outside(cluster, id).port(), LISTEN_PORT);
    }
    assertThatThrownBy(() -> connect(HostPort.parse(cluster.kafka(1))))
        .isInstanceOf(IOException.class);
    assertThat(kcat(cluster, outside(cluster, 1).toString(), "", "-L", "-m", "1").exitCode())
        .isNotZero();

    String outside = outside(cluster, 1).toString();
    Commands.floe("", "topic", "create", "t", "-p", "" + PARTITIONS, "-b", outside).ok();
    String status = Commands.floe("", "cluster", "status", "-b", outside).ok().out();
    for (int id = 1; id <= 3; id++) {
      assertThat(status)
          .contains("PLAINTEXT://" + cluster.kafka(id) + ",OUTSIDE://" + outside(cluster, id));
    }

    List<String> first = produceOnBothSides(cluster, "first");
    String[] consume = {"-G", "g", "-X", "auto.offset.reset=earliest", "-e", "-q", "t"};
    assertThat(kcat(cluster, cluster.kafka(2), "", consume).ok().lines())
        .containsExactlyInAnyOrderElementsOf(first);

    // The outside member continues at the offsets that the inside member committed.
    List<String> second = produceOnBothSides(cluster, "second");
    assertThat(consumeOutside(outside, second.size())).containsExactlyInAnyOrderElementsOf(second);
    assertThat(cluster.deaths()).isNull();
  }

  private static HostPort outside(TestCluster cluster, int id) throws IOException {
    return new HostPort(cluster.network().address(id), 30_090 + id);
  }

  /// Writes a record from each side to every partition, and so through every node.
  private static List<String> produceOnBothSides(TestCluster cluster, String round)
      throws Exception {
    Map<String, Object> settings = Map.of("bootstrap.servers", outside(cluster, 3).toString());
    List<String> sent = new ArrayList<>();
    try (var producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      for (int partition = 0; partition < PARTITIONS; partition++) {
        String inside = round + " inside " + partition;
        kcat(cluster, cluster.kafka(1), inside + "\n", "-P", "-t", "t", "-p", "" + partition).ok();
        String outside = round + " outside " + partition;
        producer.send(new ProducerRecord<>("t", partition, "key", outside)).get();
        sent.addAll(List.of(inside, outside));
      }
    }
    return sent;
  }

  private static List<String> consumeOutside(String bootstrap, int count) {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", bootstrap, "group.id", "g", "auto.offset.reset", "none");
    List<String> read = new ArrayList<>();
    long deadlineNanos = System.nanoTime() + LIMIT.toNanos();
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("t"));
      while (read.size() < count && System.nanoTime() - deadlineNanos < 0) {
        consumer.poll(Duration.ofMillis(200)).forEach(record -> read.add(record.value()));
      }
      consumer.commitSync();
    }
    return read;
  }

  private static Commands.Result kcat(
      TestCluster cluster, String bootstrap, String input, String... arguments) throws Exception {
    List<String> command = new ArrayList<>(cluster.network().enter(INSIDE_CLIENT));
    command.addAll(List.of("kcat", "-b", bootstrap));
    command.addAll(List.of(arguments));
    return Commands.run(input, command, LIMIT);
  }

  private static void connect(HostPort address) throws IOException {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(address.host(), address.port()), 1_000);
    }
  }
}
