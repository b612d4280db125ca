package io.floe.multijvm;

import static io.floe.multijvm.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.adminclient.ClusterConnection;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.ElectionNotNeededException;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Assigns and reassigns replicas with Kafka's tools and `floe topic`, under a steady producer.
@Tag("full")
final class ReplicaAssignmentMultiJvmTest {
  private static final String TOOLS = "org.apache.kafka.tools.";

  /// Has two replicas.
  private static final TopicPartition PAIR = new TopicPartition("pair", 0);

  /// Has one replica, so a reassignment leaves nothing where it was.
  private static final TopicPartition SINGLE = new TopicPartition("single", 0);

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  private final AtomicBoolean isProducing = new AtomicBoolean(true);
  private final AtomicInteger acknowledged = new AtomicInteger();
  private String bootstrap = "";

  @Test
  void replicasGoWhereTheyAreAssignedAndComeBackAfterAFailure() throws Exception {
    TestCluster cluster = fixture.onLoopback(ClusterOptions.of(3));
    cluster.form(3);
    bootstrap = cluster.kafka(1);
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
      tool("TopicCommand", "--create", "--topic", "pair", "--replica-assignment", "3:1,1:2");
      assertThat(floe("topic", "create", "single", "--replica-assignment", "3"))
          .contains("1 partition, 1 replica");
      assertPlaced(admin, PAIR, 3, 1);
      assertPlaced(admin, SINGLE, 3);
      CompletableFuture<Void> producer = CompletableFuture.runAsync(this::produce);
      try {
        awaitMoreRecords();
        reassign(admin);
        failOverAndElect(cluster, admin);
      } finally {
        isProducing.set(false);
      }
      producer.get();
      assertAllRecordsOnce(PAIR);
      assertAllRecordsOnce(SINGLE);

      floe("topic", "alter", "pair", "--replica-assignment", "1:3,auto");
      eventually(
          () -> assertThat(floe("topic", "describe", "pair")).containsPattern(" 1,3\n.* auto\n"));
      assertPlaced(admin, PAIR, 1, 3);
      floe("topic", "alter", "pair", "--replica-assignment", "auto");
      assertThat(floe("topic", "describe", "pair")).doesNotContain("preferred");
    }
    assertThat(cluster.deaths()).isNull();
  }

  private void reassign(Admin admin) throws Exception {
    Path plan =
        Files.writeString(
            fixture.directory().resolve("plan.json"),
            """
            {"version": 1, "partitions": [
              {"topic": "pair", "partition": 0, "replicas": [2, 3]},
              {"topic": "single", "partition": 0, "replicas": [1]}]}
            """);
    String command = "reassign.ReassignPartitionsCommand";
    assertThat(tool(command, "--execute", "--reassignment-json-file", plan.toString()))
        .contains("Successfully started partition reassignments for pair-0,single-0");
    eventually(
        () -> assertThat(admin.listPartitionReassignments().reassignments().get()).isEmpty());
    // With no further wait: the end of a reassignment means that everything has moved.
    assertSegmentsOn(PAIR, 2, 3);
    assertSegmentsOn(SINGLE, 1);
    assertThat(tool(command, "--verify", "--reassignment-json-file", plan.toString()))
        .contains(
            "Reassignment of partition pair-0 is completed",
            "Reassignment of partition single-0 is completed");
    assertPlaced(admin, PAIR, 2, 3);
  }

  private void failOverAndElect(TestCluster cluster, Admin admin) throws Exception {
    cluster.kill(2);
    eventually(
        () ->
            assertThat(describe(admin, PAIR).leader())
                .isNotNull()
                .extracting(Node::id)
                .isEqualTo(3));
    awaitMoreRecords();
    assertThat(describe(admin, PAIR).replicas()).extracting(Node::id).containsExactly(2, 3, 1);

    cluster.launch(2);
    cluster.awaitAllReady();
    eventually(
        () -> assertThat(describe(admin, PAIR).isr()).extracting(Node::id).containsExactly(2, 3));
    // By itself the leader would return only after 30 s without a change of the live nodes.
    Optional<Throwable> failure =
        admin.electLeaders(ElectionType.PREFERRED, Set.of(PAIR)).partitions().get().get(PAIR);
    if (failure.isPresent()) {
      // On a slow machine that time may have passed.
      assertThat(failure).containsInstanceOf(ElectionNotNeededException.class);
    }
    System.out.println(
        "RESULT preferred leader election: " + failure.map(Object::toString).orElse("elected"));
    eventually(() -> assertPlaced(admin, PAIR, 2, 3));
    awaitMoreRecords();
  }

  private void assertPlaced(Admin admin, TopicPartition partition, Integer... nodes)
      throws Exception {
    TopicPartitionInfo described = describe(admin, partition);
    assertThat(described.replicas()).extracting(Node::id).containsExactly(nodes);
    assertThat(described.leader()).isNotNull().extracting(Node::id).isEqualTo(nodes[0]);
    assertSegmentsOn(partition, nodes);
  }

  private void assertSegmentsOn(TopicPartition partition, Integer... nodes) {
    try (ClusterConnection connection = ClusterConnection.connect(bootstrap)) {
      assertThat(connection.segments().list(partition.topic()).segments())
          .filteredOn(segment -> segment.partition() == partition.partition())
          .isNotEmpty()
          .allSatisfy(
              segment ->
                  assertThat(segment.replicas())
                      .extracting(replica -> replica.node().value())
                      .containsExactlyInAnyOrder(nodes));
    }
  }

  private static TopicPartitionInfo describe(Admin admin, TopicPartition partition)
      throws Exception {
    return admin
        .describeTopics(List.of(partition.topic()))
        .allTopicNames()
        .get()
        .get(partition.topic())
        .partitions()
        .get(partition.partition());
  }

  private void produce() {
    try (KafkaProducer<Integer, Integer> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", bootstrap),
            new IntegerSerializer(),
            new IntegerSerializer())) {
      while (isProducing.get()) {
        var toPair = producer.send(new ProducerRecord<>(PAIR.topic(), 0, null, acknowledged.get()));
        producer.send(new ProducerRecord<>(SINGLE.topic(), 0, null, acknowledged.get())).get();
        toPair.get();
        acknowledged.incrementAndGet();
      }
    } catch (InterruptedException | ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  private void awaitMoreRecords() throws Exception {
    int before = acknowledged.get();
    eventually(() -> assertThat(acknowledged.get()).isGreaterThan(before + 10));
  }

  private void assertAllRecordsOnce(TopicPartition partition) throws Exception {
    try (KafkaConsumer<Integer, Integer> consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", bootstrap, "auto.offset.reset", "earliest"),
            new IntegerDeserializer(),
            new IntegerDeserializer())) {
      consumer.assign(List.of(partition));
      List<Integer> values = new ArrayList<>();
      eventually(
          () -> {
            consumer.poll(Duration.ofSeconds(1)).forEach(record -> values.add(record.value()));
            assertThat(values.size()).isGreaterThanOrEqualTo(acknowledged.get());
          });
      assertThat(values).isEqualTo(IntStream.range(0, acknowledged.get()).boxed().toList());
    }
  }

  private String tool(String name, String... arguments) throws InterruptedException {
    return Commands.kafkaTool("", TOOLS + name, with(arguments, "--bootstrap-server")).ok().out();
  }

  private String floe(String... arguments) throws InterruptedException {
    return Commands.floe("", with(arguments, "--bootstrap")).ok().out();
  }

  private String[] with(String[] arguments, String addressOption) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of(addressOption, bootstrap));
    return all.toArray(String[]::new);
  }
}
