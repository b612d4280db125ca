package io.floe.multijvm;

import static io.floe.multijvm.CountingApplication.COUNTS;
import static io.floe.multijvm.CountingApplication.WORDS;
import static io.floe.multijvm.cluster.TestCluster.READY_LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Instances of [CountingApplication] on three nodes. Words arrive all the time, so a kill meets
/// open transactions.
@Tag("full")
final class ExactlyOnceStreamsMultiJvmTest {

  private static final int DISTINCT_WORDS = 11;
  private static final int PROGRESS = 100;
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final List<TopicPartition> OUTPUT =
      List.of(new TopicPartition(COUNTS, 0), new TopicPartition(COUNTS, 1));

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  private final Map<String, KafkaProgram> instances = new HashMap<>();
  private final List<Future<?>> acks = new ArrayList<>();
  private final Map<String, Long> sent = new HashMap<>();
  private final Map<String, Long> counted = new HashMap<>();
  private int starts;

  @AfterEach
  void killInstances() {
    instances.values().forEach(KafkaProgram::close);
  }

  @Test
  void countsEveryWordOnceWhileNodesAndInstancesAreKilled() throws Exception {
    TestCluster cluster =
        fixture.onLoopback(
            ClusterOptions.of(3).with("floe.groups.kafka.group.initial.rebalance.delay.ms", "0"));
    cluster.form(3);
    createTopics(cluster);
    try (var words =
            new KafkaProducer<>(
                cluster.endpoint().settings(), new StringSerializer(), new StringSerializer());
        KafkaConsumer<String, Long> counts = counts(cluster)) {
      start(cluster, "first");
      start(cluster, "second");
      awaitProgress(words, counts);
      for (int node = 1; node <= 3; node++) {
        cluster.kill(node);
        if (node == 1) {
          instances.get("first").close();
          start(cluster, "first");
        } else if (node == 2) {
          // Its transaction is left to the timeout.
          instances.remove("second").close();
        }
        awaitProgress(words, counts);
        cluster.launch(node).awaitReady(READY_LIMIT);
      }
      for (Future<?> ack : acks) {
        ack.get();
      }
      long end = System.nanoTime() + LIMIT.toNanos();
      while (total(counted) < total(sent)) {
        poll(counts, end);
      }
      assertThat(counted).isEqualTo(sent);
      System.out.println("RESULT exactly-once count of " + total(sent) + " words");
    }
    assertThat(cluster.deaths()).isNull();
  }

  /// Sends words until some that were sent after this call began are counted.
  private void awaitProgress(
      KafkaProducer<String, String> words, KafkaConsumer<String, Long> counts) throws IOException {
    long wanted = total(sent) + PROGRESS;
    long end = System.nanoTime() + LIMIT.toNanos();
    while (total(counted) < wanted) {
      String word = "word-" + acks.size() % DISTINCT_WORDS;
      acks.add(words.send(new ProducerRecord<>(WORDS, Integer.toString(acks.size()), word)));
      sent.merge(word, 1L, Long::sum);
      poll(counts, end);
    }
  }

  private void poll(KafkaConsumer<String, Long> counts, long deadlineNanos) throws IOException {
    for (ConsumerRecord<String, Long> count : counts.poll(Duration.ofMillis(10))) {
      assertThat(count.value())
          .as("%s", count)
          .isEqualTo(counted.merge(count.key(), 1L, Long::sum));
    }
    for (KafkaProgram instance : instances.values()) {
      if (!instance.isAlive()) {
        throw new AssertionError("an instance has failed:\n" + instance.log());
      }
    }
    assertThat(System.nanoTime() - deadlineNanos)
        .as("counted %s of %s", counted, sent)
        .isNegative();
  }

  private void start(TestCluster cluster, String name) throws IOException {
    String bootstrap = String.join(",", cluster.kafka(1), cluster.kafka(2), cluster.kafka(3));
    instances.put(
        name,
        KafkaProgram.application(
            fixture.directory(),
            name + "-" + starts++,
            CountingApplication.class.getName(),
            bootstrap,
            fixture.directory().resolve(name).toString()));
  }

  private static void createTopics(TestCluster cluster) throws Exception {
    try (Admin admin = Admin.create(cluster.endpoint().settings())) {
      Eventually.eventually(() -> assertThat(admin.describeCluster().nodes().get()).hasSize(3));
      NewTopic output =
          new NewTopic(COUNTS, OUTPUT.size(), (short) 3).configs(Map.of("segment.bytes", "8192"));
      admin.createTopics(List.of(new NewTopic(WORDS, 3, (short) 3), output)).all().get();
    }
  }

  private static KafkaConsumer<String, Long> counts(TestCluster cluster) {
    Map<String, Object> settings = cluster.endpoint().settings();
    settings.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
    settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
    var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new LongDeserializer());
    consumer.assign(OUTPUT);
    OUTPUT.forEach(partition -> consumer.seek(partition, 0));
    return consumer;
  }

  private static long total(Map<String, Long> counts) {
    return counts.values().stream().mapToLong(Long::longValue).sum();
  }
}
