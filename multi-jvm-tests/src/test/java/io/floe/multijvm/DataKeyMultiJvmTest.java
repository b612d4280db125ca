package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.admin.TopicSegments;
import io.floe.api.admin.TopicSegments.Segment;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.cluster.Tool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Nodes that prove to each other who they are on the data plane, by a key from a file.
@Tag("full")
final class DataKeyMultiJvmTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String KEY_FILE = "floe.replication.key-file=";
  private static final int PARTITIONS = 6;
  private static final int RECORDS = 600;

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();
  @TempDir Path files;

  private Path key(int first) throws Exception {
    byte[] key = new byte[32];
    key[0] = (byte) first;
    return Files.write(files.resolve("key-" + first), key);
  }

  @Test
  void aNodeWithAnotherKeyHasNoPartInAnythingThatIsAcknowledged() throws Exception {
    TestCluster cluster =
        fixture.onLoopback(
            ClusterOptions.of(3).with("floe.replication.authentication", "hmac-sha256"));
    String right = KEY_FILE + key(1);
    String wrong = KEY_FILE + key(2);
    cluster.launch(1, "--set", right);
    cluster.launch(2, "--set", right);
    cluster.launch(3, "--set", wrong);
    cluster.awaitAllReady();
    String bootstrap = cluster.kafka(1) + "," + cluster.kafka(2);
    create(bootstrap);

    send(bootstrap, 0);
    // Sealed: what was acknowledged lies in these copies.
    assertThat(segments(cluster))
        .filteredOn(segment -> segment.endOffset() > segment.baseOffset())
        .isNotEmpty()
        .allSatisfy(
            segment -> assertThat(segment.replicas()).noneMatch(DataKeyMultiJvmTest::isOf3));
    for (int node : cluster.ids()) {
      assertThat(Files.readString(cluster.log(node)))
          .as("log of node %d", node)
          .contains("data session refused", "WRONG_KEY", "not authenticated with this node's key");
    }

    cluster.kill(3);
    assertThat(read(bootstrap, RECORDS)).hasSize(RECORDS);

    // It was the key and nothing else.
    cluster.launch(3, "--set", right).awaitReady(TestCluster.READY_LIMIT);
    long end = System.nanoTime() + LIMIT.toNanos();
    int next = RECORDS;
    while (segments(cluster).stream()
        .noneMatch(
            one ->
                one.endOffset() > 0 && one.live().stream().anyMatch(DataKeyMultiJvmTest::isOf3))) {
      assertThat(System.nanoTime()).as("node 3 takes part in time").isLessThan(end);
      send(bootstrap, next);
      next += RECORDS;
    }
    assertThat(cluster.deaths()).isNull();
  }

  private static boolean isOf3(TopicSegments.Replica replica) {
    return replica.node().value() == 3;
  }

  private static List<Segment> segments(TestCluster cluster) throws Exception {
    return Tool.retry(cluster, 1, LIMIT, log -> log.segments().list("t")).segments();
  }

  private static void create(String bootstrap) throws Exception {
    NewTopic topic =
        new NewTopic("t", PARTITIONS, (short) 3).configs(Map.of("segment.bytes", "1024"));
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
      for (int attempt = 0; ; attempt++) {
        try {
          admin.createTopics(List.of(topic)).all().get();
          return;
        } catch (ExecutionException e) {
          // Right after a start not every node has registered.
          if (attempt == 20) {
            throw e;
          }
          Thread.sleep(500);
        }
      }
    }
  }

  /// Sends so many numbers to all partitions in turn, and waits until each is acknowledged.
  private static void send(String bootstrap, int from) throws Exception {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            bootstrap,
            "acks",
            "all",
            "request.timeout.ms",
            4_000,
            "linger.ms",
            0);
    try (KafkaProducer<Integer, Integer> producer =
        new KafkaProducer<>(settings, new IntegerSerializer(), new IntegerSerializer())) {
      List<Future<?>> sent = new ArrayList<>();
      for (int i = from; i < from + RECORDS; i++) {
        sent.add(producer.send(new ProducerRecord<>("t", i % PARTITIONS, i, i)));
        Thread.sleep(1); // Else all of them are a few batches, and no segment is full.
      }
      for (Future<?> each : sent) {
        each.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
      }
    }
  }

  private static Set<Integer> read(String bootstrap, int count) {
    Set<Integer> read = new HashSet<>();
    try (KafkaConsumer<Integer, Integer> consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", bootstrap),
            new IntegerDeserializer(),
            new IntegerDeserializer())) {
      List<TopicPartition> partitions = new ArrayList<>();
      for (int i = 0; i < PARTITIONS; i++) {
        partitions.add(new TopicPartition("t", i));
      }
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      long end = System.nanoTime() + LIMIT.toNanos();
      while (read.size() < count && System.nanoTime() < end) {
        for (ConsumerRecord<Integer, Integer> record : consumer.poll(Duration.ofMillis(500))) {
          read.add(record.value());
        }
      }
    }
    return read;
  }
}
