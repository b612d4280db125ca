package io.floe.multijvm;

import static io.floe.multijvm.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Moves a partition of small segments under each of Kafka's throttles.
@Tag("full")
final class MoveThrottleMultiJvmTest {
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);
  private static final ConfigResource TOPIC = new ConfigResource(ConfigResource.Type.TOPIC, "t");
  private static final int RECORDS = 100;
  private static final int RECORD_BYTES = 10_000;

  /// A replica takes ten seconds at this rate.
  private static final int RATE = RECORDS * RECORD_BYTES / 10;

  /// The first fetches of concurrent repairs are not delayed.
  private static final Duration THROTTLED = Duration.ofSeconds(8);

  @TempDir Path directory;
  @RegisterExtension final Nodes nodes = new Nodes();

  @Test
  void aMoveTakesAsLongAsItsThrottleDemands() throws Exception {
    try (Cluster cluster = new Cluster(nodes, directory, 3)) {
      cluster.form(3);
      Admin admin = cluster.admin(1);
      eventually(() -> assertThat(admin.describeCluster().nodes().get()).hasSize(3));
      fill(cluster);
      moveWithKafkasTool(cluster);

      // The targets may also copy from each other, but node 2 sends every segment at least once.
      throttle(admin, "leader", 2, "0:2", RATE);
      assertThat(timeOfMove(admin, List.of(1, 3))).isGreaterThan(THROTTLED);
      throttle(admin, "follower", 2, "*", RATE);
      assertThat(timeOfMove(admin, List.of(1, 2))).isGreaterThan(THROTTLED);

      // At one byte a second, only the removal of the throttle lets the move end.
      throttle(admin, "follower", 3, "*", 1);
      long begun = copiesBegun(cluster, 3);
      begin(admin, List.of(1, 3));
      eventually(() -> assertThat(copiesBegun(cluster, 3)).isGreaterThan(begun));
      alter(admin, broker(3), "follower.replication.throttled.rate", null);
      awaitMoved(admin);
      assertThat(
              Commands.floe("", "consume", "t", "--until-end", "-b", cluster.bootstrap(3))
                  .ok()
                  .out())
          .hasLineCount(RECORDS);
    }
  }

  private static long copiesBegun(Cluster cluster, int node) throws Exception {
    return Files.readAllLines(cluster.node(node).log()).stream()
        .filter(line -> line.contains("copying a segment"))
        .count();
  }

  private static void fill(Cluster cluster) throws Exception {
    NewTopic topic =
        new NewTopic("t", Map.of(0, List.of(1))).configs(Map.of("segment.bytes", "65536"));
    cluster.admin(1).createTopics(List.of(topic)).all().get();
    var bytes = new ByteArraySerializer();
    try (var producer =
        new KafkaProducer<>(Map.of("bootstrap.servers", cluster.bootstrap(1)), bytes, bytes)) {
      byte[] value = "x".repeat(RECORD_BYTES).getBytes(StandardCharsets.US_ASCII);
      for (int i = 0; i < RECORDS; i++) {
        producer.send(new ProducerRecord<>("t", value)).get();
      }
    }
  }

  private void moveWithKafkasTool(Cluster cluster) throws Exception {
    Files.writeString(
        directory.resolve("plan.json"),
        """
        {"version": 1, "partitions": [{"topic": "t", "partition": 0, "replicas": [2]}]}
        """);
    Admin admin = cluster.admin(1);
    long beganNanos = System.nanoTime();
    assertThat(reassign(cluster, "--execute --throttle " + RATE))
        .contains("throttle limit was set to " + RATE);
    assertThat(entry(admin, broker(2), "follower.replication.throttled.rate"))
        .extracting(ConfigEntry::value)
        .isEqualTo(Integer.toString(RATE));
    awaitMoved(admin);
    assertThat(Duration.ofNanos(System.nanoTime() - beganNanos)).isGreaterThan(THROTTLED);
    assertThat(reassign(cluster, "--verify"))
        .contains("t-0 is completed", "Clearing broker-level throttles");
    eventually(
        () -> {
          assertThat(entry(admin, broker(2), "follower.replication.throttled.rate")).isNull();
          assertThat(entry(admin, TOPIC, "leader.replication.throttled.replicas"))
              .extracting(ConfigEntry::value)
              .isEqualTo("");
        });
  }

  private String reassign(Cluster cluster, String arguments) throws InterruptedException {
    String all =
        "%s --reassignment-json-file %s --bootstrap-server %s"
            .formatted(arguments, directory.resolve("plan.json"), cluster.bootstrap(1));
    return Commands.kafkaTool(
            "", "org.apache.kafka.tools.reassign.ReassignPartitionsCommand", all.split(" "))
        .ok()
        .out();
  }

  /// As Cruise Control does: sets the configs, and waits until they are described.
  private static void throttle(Admin admin, String side, int node, String replicas, int rate)
      throws Exception {
    alter(admin, broker(node), side + ".replication.throttled.rate", Integer.toString(rate));
    alter(admin, TOPIC, side + ".replication.throttled.replicas", replicas);
  }

  private static void alter(
      Admin admin, ConfigResource resource, String name, @Nullable String value) throws Exception {
    var operation = value == null ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET;
    var change = new AlterConfigOp(new ConfigEntry(name, value), operation);
    admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
    eventually(
        () ->
            assertThat(Optional.ofNullable(entry(admin, resource, name)).map(ConfigEntry::value))
                .isEqualTo(Optional.ofNullable(value)));
  }

  private static @Nullable ConfigEntry entry(Admin admin, ConfigResource resource, String name)
      throws Exception {
    return admin.describeConfigs(List.of(resource)).all().get().get(resource).get(name);
  }

  private static ConfigResource broker(int node) {
    return new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(node));
  }

  private static Duration timeOfMove(Admin admin, List<Integer> replicas) throws Exception {
    long beganNanos = System.nanoTime();
    begin(admin, replicas);
    awaitMoved(admin);
    Duration time = Duration.ofNanos(System.nanoTime() - beganNanos);
    System.out.println("RESULT throttled move to " + replicas + ": " + time);
    return time;
  }

  private static void begin(Admin admin, List<Integer> replicas) throws Exception {
    admin
        .alterPartitionReassignments(
            Map.of(PARTITION, Optional.of(new NewPartitionReassignment(replicas))))
        .all()
        .get();
  }

  private static void awaitMoved(Admin admin) throws Exception {
    eventually(
        () -> assertThat(admin.listPartitionReassignments().reassignments().get()).isEmpty());
  }
}
