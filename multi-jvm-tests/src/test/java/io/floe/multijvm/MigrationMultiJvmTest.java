package io.floe.multijvm;

import static io.floe.multijvm.CountingApplication.COUNTS;
import static io.floe.multijvm.CountingApplication.WORDS;
import static io.floe.multijvm.Eventually.eventually;
import static io.floe.multijvm.SourceKafka.client;
import static io.floe.multijvm.SourceKafka.committed;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.floe.cli.process.NodeProcess;
import io.floe.multijvm.Commands.Result;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Moves [CountingApplication] and a plain consumer group to three Floe nodes, as
/// `docs/guides/from-kafka.md` and `docs/guides/standby.md` describe.
@Tag("full")
final class MigrationMultiJvmTest {
  private static final int DISTINCT_WORDS = 11;
  private static final int PROGRESS = 100;
  private static final Duration LIMIT = Duration.ofMinutes(3);

  /// The default of Kafka Streams.
  private static final Duration TRANSACTION_TIMEOUT = Duration.ofSeconds(10);

  /// Kafka needs 9 s or more to replace a killed broker. With the default, it would abort the
  /// transaction that waits for that broker, and the application would end.
  private static final Duration TRANSACTION_TIMEOUT_ON_KAFKA = Duration.ofSeconds(30);

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();
  @RegisterExtension final Nodes primary = new Nodes(".primary");

  private final List<Future<RecordMetadata>> acks = new ArrayList<>();
  private final Map<String, Long> sent = new HashMap<>();

  /// The keys that the plain group has processed.
  private final List<String> audited = new ArrayList<>();

  private TestCluster cluster;

  private String formFloe() throws Exception {
    cluster =
        fixture.onLoopback(
            ClusterOptions.of(3)
                .with("floe.groups.kafka.group.initial.rebalance.delay.ms", "0")
                .with("floe.mirror.sync-interval", "1s"));
    cluster.form(3);
    return String.join(",", cluster.kafka(1), cluster.kafka(2), cluster.kafka(3));
  }

  private static Result floe(String bootstrap, String line) throws InterruptedException {
    return Commands.floe("", (line + " -b " + bootstrap).split(" ", -1));
  }

  @Test
  void movesAStreamsApplicationAndAGroupWhileBrokersAndNodesAreKilled() throws Exception {
    String floe = formFloe();
    try (SourceKafka kafka =
        SourceKafka.start(
            fixture.directory().resolve("kafka"),
            3,
            """
            min.insync.replicas=2
            transaction.state.log.min.isr=2
            transaction.abort.timed.out.transaction.cleanup.interval.ms=1000
            """)) {
      kafka.create(WORDS, 3);
      kafka.create(COUNTS, 2);
      try (var words = SourceKafka.producer(kafka.bootstrap())) {
        try (Counts counts =
            new Counts(kafka.bootstrap(), "on-kafka", TRANSACTION_TIMEOUT_ON_KAFKA)) {
          counts.awaitProgress(words);
          floe(floe, "mirror create old --topics .* --source " + kafka.bootstrap()).ok();
          for (int id = 1; id <= 3; id++) {
            counts.awaitProgress(words);
            audit(kafka.bootstrap(), id * PROGRESS);
            kafka.kill(id);
            cluster.kill(id);
            counts.awaitProgress(words);
            kafka.launch(id);
            cluster.launch(id).awaitReady(TestCluster.READY_LIMIT);
            awaitInSync(kafka);
          }
          assertThat(floe(floe, "mirror promote old --timeout 1").err())
              .contains("group word-count still has members");
          counts.awaitProgress(words);
        }
        // The application was killed at work, and these wait for it on Floe.
        IntStream.range(0, PROGRESS).forEach(_ -> send(words));
      }
      floe(floe, "mirror verify old").ok();
      assertThat(floe(floe, "mirror promote old").ok().out()).contains("promoted 4 topics");
      for (String topic : List.of(WORDS, COUNTS)) {
        assertThat(committed(floe, topic)).isEqualTo(committed(kafka.bootstrap(), topic));
      }
    }

    // Without its state directory, it restores the counts from the mirrored changelog.
    try (var words = SourceKafka.producer(floe);
        Counts counts = new Counts(floe, "on-floe", TRANSACTION_TIMEOUT)) {
      counts.awaitProgress(words);
      counts.awaitAll();
    }
    for (Future<RecordMetadata> ack : acks) {
      ack.get();
    }
    audit(floe, acks.size());
    assertThat(audited)
        .containsExactlyInAnyOrderElementsOf(
            IntStream.range(0, acks.size()).mapToObj(Integer::toString).toList());
    assertThat(cluster.deaths()).isNull();
    System.out.println("RESULT migrated an exactly-once count of " + acks.size() + " words");
  }

  @Test
  void aStandbyTakesOverFromALostClusterAndHandsBack() throws Exception {
    String standby = formFloe();
    NodeProcess lost = primary.start(fixture.directory().resolve("primary"));
    floe(primary.bootstrap(), "topic create " + WORDS + " --partitions 3").ok();
    floe(standby, "mirror create primary --topics .* --source " + primary.bootstrap()).ok();
    try (var words = SourceKafka.producer(primary.bootstrap())) {
      IntStream.range(0, 2 * PROGRESS).forEach(_ -> send(words));
    }
    audit(primary.bootstrap(), PROGRESS);
    eventually(
        () ->
            assertThat(floe(standby, "mirror verify primary").ok().out()).contains("200 records"));
    lost.kill();
    cluster.kill(1);

    eventually(() -> floe(standby, "mirror failover primary --accept-loss").ok());
    try (var words = SourceKafka.producer(standby)) {
      IntStream.range(0, PROGRESS).forEach(_ -> send(words));
    }
    audit(standby, 3 * PROGRESS);
    assertThat(audited).hasSize(3 * PROGRESS).doesNotHaveDuplicates();

    primary.start(fixture.directory().resolve("primary"));
    String back = primary.bootstrap();
    floe(standby, "mirror delete primary").ok();
    floe(back, "topic delete " + WORDS).ok();
    floe(back, "mirror create back --topics .* --source " + standby).ok();
    try (var words = SourceKafka.producer(standby)) {
      IntStream.range(0, PROGRESS).forEach(_ -> send(words));
    }
    floe(back, "mirror promote back").ok();
    audit(back, 4 * PROGRESS);
    assertThat(audited).hasSize(4 * PROGRESS).doesNotHaveDuplicates();
  }

  @Test
  void threeNodesMirrorARestoredNodeAcrossItsOffsetGap() throws Exception {
    String standby = formFloe();
    String source = primary.bootstrap();
    Path objects = Files.createDirectories(fixture.directory().resolve("objects"));
    String[] tiering = {
      "--set", "floe.tiering.url=" + objects.toUri(), "--set", "floe.tiering.interval=1s"
    };
    NodeProcess lost = primary.start(fixture.directory().resolve("lost"), tiering);
    for (String topic : List.of("busy", "idle")) {
      floe(
              source,
              "topic create " + topic + " -c remote.storage.enable=true -c min.insync.replicas=1")
          .ok();
    }
    try (var producer = SourceKafka.producer(source)) {
      for (String topic : List.of("busy", "busy", "busy", "idle")) {
        producer.send(new ProducerRecord<>(topic, "x".repeat(200_000))).get();
      }
    }
    long seen = newestPoint(source);
    eventually(() -> assertThat(newestPoint(source)).isGreaterThan(seen + 1));
    lost.kill();
    Path restored = fixture.directory().resolve("restored");
    Commands.floe(
            "",
            "cluster",
            "restore",
            tiering[0],
            tiering[1],
            "--data-dir",
            restored.toString(),
            "--node-id",
            "1",
            "--accept-loss")
        .ok();
    primary.start(restored, tiering);
    Commands.floe("after", "produce", "busy", "-b", source).ok();

    // The rate holds the copy before the gap, after its first batch.
    assertThat(
            floe(standby, "mirror create old --topics busy --rate 1KiB --source " + source)
                .ok()
                .out())
        .containsPattern("busy +1 +4 +-\\n");
    eventually(
        () ->
            assertThat(floe(standby, "mirror status old").ok().out())
                .containsPattern("busy +mirroring +1 +3 "));
    floe(standby, "mirror alter old --topics busy|idle --rate 0").ok();
    eventually(
        () -> assertThat(floe(standby, "mirror verify old").ok().out()).contains("5 records"));
    try (Admin admin = Admin.create(client(standby))) {
      TopicPartitionInfo copy =
          admin
              .describeTopics(List.of("busy"))
              .allTopicNames()
              .get()
              .get("busy")
              .partitions()
              .getFirst();
      assertThat(copy.replicas()).hasSize(3);
      cluster.kill(copy.leader().id());
    }
    Commands.floe("later", "produce", "busy", "-b", source).ok();
    eventually(() -> floe(standby, "mirror promote old").ok());
    for (String topic : List.of("busy", "idle")) {
      assertThat(committed(standby, topic)).isEqualTo(committed(source, topic));
      Commands.floe("promoted", "produce", topic, "-b", standby).ok();
    }
    assertThat(cluster.deaths()).isNull();
  }

  private static long newestPoint(String bootstrap) throws Exception {
    return new JsonMapper()
            .readTree(floe(bootstrap, "tiering status --json").ok().out())
            .get("points")
            .findValues("number")
            .stream()
            .mapToLong(JsonNode::asLong)
            .max()
            .orElse(0);
  }

  private static void awaitInSync(SourceKafka kafka) throws Exception {
    eventually(
        () -> {
          Set<String> topics =
              kafka.admin().listTopics(new ListTopicsOptions().listInternal(true)).names().get();
          assertThat(kafka.admin().describeTopics(topics).allTopicNames().get().values())
              .flatMap(each -> each.partitions())
              .allMatch(partition -> partition.isr().size() == 3);
        });
  }

  private void send(KafkaProducer<String, String> words) {
    String word = "word-" + acks.size() % DISTINCT_WORDS;
    acks.add(words.send(new ProducerRecord<>(WORDS, Integer.toString(acks.size()), word)));
    sent.merge(word, 1L, Long::sum);
  }

  /// Runs a member of the plain group until the group has processed so many records.
  private void audit(String bootstrap, int total) {
    try (var member =
        new KafkaConsumer<>(
            client(
                bootstrap,
                "group.id=audit",
                "auto.offset.reset=earliest",
                "max.poll.records=10",
                "enable.auto.commit=false"),
            new StringDeserializer(),
            new StringDeserializer())) {
      member.subscribe(List.of(WORDS));
      long end = System.nanoTime() + LIMIT.toNanos();
      while (audited.size() < total) {
        member.poll(Duration.ofMillis(100)).forEach(record -> audited.add(record.key()));
        assertThat(System.nanoTime() - end)
            .as("audited %s of %s", audited.size(), total)
            .isNegative();
      }
      member.commitSync();
    }
  }

  /// An instance of the application, and a reader of all its output. The counts of each word must
  /// be 1, 2, 3 and so on.
  private final class Counts implements AutoCloseable {
    private final KafkaProgram application;
    private final KafkaConsumer<String, Long> output;
    private final Map<String, Long> counted = new HashMap<>();

    Counts(String bootstrap, String name, Duration transactionTimeout) throws IOException {
      application =
          KafkaProgram.application(
              fixture.directory(),
              name,
              CountingApplication.class.getName(),
              bootstrap,
              fixture.directory().resolve(name).toString(),
              Long.toString(transactionTimeout.toMillis()));
      output =
          new KafkaConsumer<>(
              client(bootstrap, "isolation.level=read_committed", "auto.offset.reset=earliest"),
              new StringDeserializer(),
              new LongDeserializer());
      output.assign(List.of(new TopicPartition(COUNTS, 0), new TopicPartition(COUNTS, 1)));
    }

    void awaitProgress(KafkaProducer<String, String> words) throws IOException {
      long wanted = (long) acks.size() + PROGRESS;
      long end = System.nanoTime() + LIMIT.toNanos();
      while (total() < wanted) {
        send(words);
        poll(end);
      }
    }

    void awaitAll() throws IOException {
      long end = System.nanoTime() + LIMIT.toNanos();
      while (total() < acks.size()) {
        poll(end);
      }
      assertThat(counted).isEqualTo(sent);
    }

    private long total() {
      return counted.values().stream().mapToLong(Long::longValue).sum();
    }

    private void poll(long deadlineNanos) throws IOException {
      for (ConsumerRecord<String, Long> count : output.poll(Duration.ofMillis(10))) {
        assertThat(count.value())
            .as("%s", count)
            .isEqualTo(counted.merge(count.key(), 1L, Long::sum));
      }
      if (!application.isAlive() || System.nanoTime() - deadlineNanos > 0) {
        throw new AssertionError(
            "counted " + total() + " of " + acks.size() + "\n" + application.log());
      }
    }

    @Override
    public void close() {
      application.close();
      output.close();
    }
  }
}
