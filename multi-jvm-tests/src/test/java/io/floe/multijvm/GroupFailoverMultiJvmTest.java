package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.testsupport.Waits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes, groups that commit all the time, and a SIGKILL for the node that coordinates them:
/// what was committed is never forgotten, and what is committed never goes back.
@Tag("full")
final class GroupFailoverMultiJvmTest {
  private static final String TOPIC = "t";
  private static final int GROUPS = 12;
  private static final int KILLS = Suite.scale(1, 2);
  private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);

  @RegisterExtension final Nodes nodes = new Nodes();
  @TempDir Path temporary;

  private Cluster cluster = new Cluster(nodes, Path.of("."), 0);

  @BeforeEach
  void form() throws Exception {
    cluster = new Cluster(nodes, temporary, 3);
    cluster.form(3);
    cluster
        .admin(1)
        .createTopics(List.of(new NewTopic(TOPIC, 3, (short) 3)))
        .all()
        .get(30, TimeUnit.SECONDS);
  }

  @AfterEach
  void closeClients() {
    cluster.close();
  }

  private String bootstrap() {
    return cluster.bootstrap(1) + "," + cluster.bootstrap(2) + "," + cluster.bootstrap(3);
  }

  private Admin admin() {
    return Admin.create(
        Map.of(
            AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG,
            bootstrap(),
            AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG,
            4_000,
            AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG,
            2_000));
  }

  private static String group(int index) {
    return "group-" + index;
  }

  /// Commits growing offsets for its groups, one after the other, until told to stop.
  private final class Committer extends Thread {
    /// The last offset of each group that was acknowledged.
    final Map<String, Long> acked = new TreeMap<>();

    final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    final AtomicBoolean isStopped = new AtomicBoolean();
    final AtomicLong rounds = new AtomicLong();
    long longestGapNanos;
    long commits;

    Committer() {
      super("committer");
    }

    @Override
    public void run() {
      try (Admin admin = admin()) {
        long lastNanos = System.nanoTime();
        for (long offset = 1; !isStopped.get(); offset++) {
          for (int i = 0; i < GROUPS; i++) {
            commit(admin, group(i), offset);
            long now = System.nanoTime();
            longestGapNanos = Math.max(longestGapNanos, now - lastNanos);
            lastNanos = now;
          }
          rounds.incrementAndGet();
        }
      } catch (InterruptedException | RuntimeException | AssertionError e) {
        failure.set(e);
      }
    }

    /// Waits until every group has committed so many times more, or it failed.
    void awaitRounds(int more) {
      long wanted = rounds.get() + more;
      Waits.await()
          .atMost(Duration.ofSeconds(90))
          .alias("commits go on")
          .until(() -> rounds.get() >= wanted || failure.get() != null);
    }

    private void commit(Admin admin, String group, long offset) throws InterruptedException {
      long deadline = System.nanoTime() + Duration.ofSeconds(60).toNanos();
      while (true) {
        try {
          long before = committed(admin, group);
          assertThat(before)
              .as("committed offset of " + group)
              .isGreaterThanOrEqualTo(acked.getOrDefault(group, -1L));
          admin
              .alterConsumerGroupOffsets(group, Map.of(PARTITION, new OffsetAndMetadata(offset)))
              .all()
              .get(10, TimeUnit.SECONDS);
          acked.put(group, offset);
          commits++;
          return;
        } catch (ExecutionException | TimeoutException e) {
          assertThat(System.nanoTime()).as("no commit for a minute: " + e).isLessThan(deadline);
        }
      }
    }
  }

  private static long committed(Admin admin, String group)
      throws InterruptedException, ExecutionException, TimeoutException {
    OffsetAndMetadata found =
        admin
            .listConsumerGroupOffsets(group)
            .partitionsToOffsetAndMetadata()
            .get(10, TimeUnit.SECONDS)
            .get(PARTITION);
    return found == null ? -1 : found.offset();
  }

  /// A classic consumer joins its group only while it polls.
  private static void awaitAssignment(KafkaConsumer<byte[], byte[]> reader) {
    long deadline = System.nanoTime() + Duration.ofSeconds(90).toNanos();
    while (reader.assignment().isEmpty()) {
      assertThat(System.nanoTime()).as("the reader has not joined").isLessThan(deadline);
      reader.poll(Duration.ofMillis(100));
    }
  }

  private int coordinator(Admin admin, String group) throws Exception {
    return Objects.requireNonNull(
            admin.describeConsumerGroups(List.of(group)).describedGroups().get(group))
        .get(20, TimeUnit.SECONDS)
        .coordinator()
        .id();
  }

  @Test
  void committedOffsetsNeverGoBackWhenTheirCoordinatorIsKilled() throws Exception {
    Committer committer = new Committer();
    committer.start();
    committer.awaitRounds(2);
    for (int kill = 1; kill <= KILLS; kill++) {
      int killed;
      try (Admin admin = admin()) {
        killed = coordinator(admin, group(0));
      }
      cluster.kill(killed);
      // Groups of the node that is gone are among them.
      committer.awaitRounds(2);
      try (Admin admin = admin()) {
        assertThat(coordinator(admin, group(0))).as("the coordinator").isNotEqualTo(killed);
      }
      cluster.launch(killed).awaitReady(Nodes.READY_LIMIT);
      committer.awaitRounds(1);
    }
    committer.isStopped.set(true);
    committer.join(Duration.ofSeconds(70).toMillis());
    assertThat(committer.failure.get()).isNull();
    assertThat(committer.isAlive()).isFalse();
    try (Admin admin = admin()) {
      for (int i = 0; i < GROUPS; i++) {
        assertThat(committed(admin, group(i)))
            .as(group(i))
            .isEqualTo(committer.acked.getOrDefault(group(i), -2L));
      }
    }
    System.out.printf(
        "RESULT coordinators of groups killed %d times: %d commits, longest gap %d ms%n",
        KILLS, committer.commits, Duration.ofNanos(committer.longestGapNanos).toMillis());
  }

  private KafkaConsumer<byte[], byte[]> member(String protocol) {
    Map<String, Object> settings = new HashMap<>();
    settings.put(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap());
    settings.put(ConsumerConfig.GROUP_ID_CONFIG, "readers-" + protocol);
    settings.put(ConsumerConfig.GROUP_PROTOCOL_CONFIG, protocol);
    settings.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
    settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
    return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  @Test
  void aGroupReadsEverythingAlthoughItsCoordinatorIsKilled() throws Exception {
    try (KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(
            Map.of(
                ProducerConfig.BOOTSTRAP_SERVERS_CONFIG,
                bootstrap(),
                ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG,
                60_000),
            new ByteArraySerializer(),
            new ByteArraySerializer())) {
      for (String protocol : List.of("classic", "consumer")) {
        List<String> sent = new ArrayList<>();
        Map<String, Integer> read = new TreeMap<>();
        try (KafkaConsumer<byte[], byte[]> reader = member(protocol);
            Admin admin = admin()) {
          reader.subscribe(List.of(TOPIC));
          int killed = -1;
          awaitAssignment(reader);
          long deadline = System.nanoTime() + Duration.ofSeconds(90).toNanos();
          for (int round = 0; round < 60 || read.size() < sent.size(); round++) {
            assertThat(System.nanoTime())
                .as("read " + read.size() + " of " + sent.size())
                .isLessThan(deadline);
            if (round < 60) {
              String value = protocol + round;
              var _ =
                  producer.send(
                      new ProducerRecord<>(
                          TOPIC,
                          round % 3,
                          null,
                          value.getBytes(java.nio.charset.StandardCharsets.UTF_8)));
              sent.add(value);
            }
            if (round == 25) {
              killed = coordinator(admin, "readers-" + protocol);
              cluster.kill(killed);
            }
            for (ConsumerRecord<byte[], byte[]> record : reader.poll(Duration.ofMillis(100))) {
              String value = new String(record.value(), java.nio.charset.StandardCharsets.UTF_8);
              if (value.startsWith(protocol)) {
                read.merge(value, 1, Integer::sum);
              }
            }
            commitOrLater(reader);
          }
          assertThat(read.keySet()).containsExactlyInAnyOrderElementsOf(sent);
          cluster.launch(killed).awaitReady(Nodes.READY_LIMIT);
        }
      }
    }
  }

  /// A commit while the coordinator is being replaced may fail; what it covered is committed by the
  /// next one.
  private static void commitOrLater(KafkaConsumer<byte[], byte[]> reader) {
    try {
      reader.commitSync(Duration.ofSeconds(2));
    } catch (org.apache.kafka.common.KafkaException later) {
      // Committed with the next records.
    }
  }
}
