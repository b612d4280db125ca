package io.floe.multijvm;

import static io.floe.multijvm.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.tools.TransactionalMessageCopier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Kafka's `TransactionalMessageCopier` (KIP-890's protocol) and librdkafka (the older one) each
/// copy a partition to a topic, with their offsets in their transactions, and abort some of those.
/// Meanwhile they and their coordinators are killed. Each topic must end up with exactly the
/// records below its copier's committed offset.
@Tag("full")
@Timeout(600)
final class TransactionalCopiersMultiJvmTest {
  private static final int ROUNDS = Integer.getInteger("floe.test.copier.rounds", 2);

  /// More than the copiers get through, so that every kill finds them at work.
  private static final int RECORDS = 100_000 * ROUNDS;

  /// The least progress between two kills: ten transactions.
  private static final int STEP = 100;

  private static final int PARTITIONS = 3;
  private static final TopicPartition INPUT = new TopicPartition("input", 0);

  @RegisterExtension final Nodes nodes = new Nodes();
  @TempDir Path directory;

  private final List<Copier> copiers = new ArrayList<>();
  private Cluster cluster;
  private Admin admin;

  /// An application. Its name is its transactional id, its group and its output topic.
  private final class Copier {
    final String name;
    final String[] command;
    KafkaProgram program;

    Copier(String name, Class<?> main, String arguments) throws IOException {
      this.name = name;
      command = (main.getName() + " " + arguments.formatted(bootstrap(), name)).split(" ", -1);
      program = KafkaProgram.application(directory, name, command);
    }

    void restart() throws IOException {
      program.close();
      program = KafkaProgram.application(directory, name, command);
    }

    long committedOffset(boolean isStable) throws Exception {
      var options = new ListConsumerGroupOffsetsOptions().requireStable(isStable);
      OffsetAndMetadata committed =
          admin
              .listConsumerGroupOffsets(name, options)
              .partitionsToOffsetAndMetadata()
              .get()
              .get(INPUT);
      return committed == null ? 0 : committed.offset();
    }

    /// Starts the program again if it has given up, as a supervisor would.
    void awaitProgress() throws Exception {
      long target = Math.min(committedOffset(false) + STEP, RECORDS);
      eventually(
          () -> {
            String log = program.log().replaceAll("(?m)^\\{.*\\n", "");
            if (!program.isAlive()) {
              System.out.println("NOTE the copier " + name + " has exited:\n" + log);
              restart();
            }
            assertThat(committedOffset(false))
                .as("%s: %s", name, log)
                .isGreaterThanOrEqualTo(target);
          });
    }
  }

  @BeforeEach
  void start() throws Exception {
    String missing = Commands.missingKcat();
    if (missing != null) {
      System.out.println("SKIPPED TransactionalCopiersMultiJvmTest: " + missing);
      Assumptions.abort(missing);
    }
    cluster = new Cluster(nodes, directory, 3);
    cluster.form(3);
    admin =
        Admin.create(Map.of("bootstrap.servers", bootstrap(), "default.api.timeout.ms", 180_000));
    admin
        .createTopics(
            Stream.of("input", "java", "librdkafka")
                .map(name -> new NewTopic(name, PARTITIONS, (short) 3))
                .toList())
        .all()
        .get();
  }

  @AfterEach
  void stop() {
    copiers.forEach(copier -> copier.program.close());
    if (admin != null) {
      admin.close(Duration.ZERO);
    }
  }

  private String bootstrap() {
    return cluster.bootstrap(1) + "," + cluster.bootstrap(2) + "," + cluster.bootstrap(3);
  }

  @Test
  void bothCopyExactlyOnceWhileTheyAndTheirCoordinatorsAreKilled() throws Exception {
    // The input is itself a transaction, of kcat.
    String input =
        IntStream.range(0, RECORDS).mapToObj(i -> i + "\n").collect(Collectors.joining());
    kcat(input, "-P -t input -p 0 -X transactional.id=kcat");
    copiers.add(new Copier("librdkafka", LibrdkafkaCopier.class, "%s %2$s input 0 %2$s"));
    copiers.add(
        new Copier(
            "java",
            TransactionalMessageCopier.class,
            "--broker-list %s --transactional-id %2$s --consumer-group %2$s --output-topic %2$s"
                + " --input-topic input --input-partition 0 --transaction-size 10"
                + " --enable-random-aborts"));

    for (int round = 0; round < ROUNDS; round++) {
      awaitProgress();
      String id = copiers.get(round % copiers.size()).name;
      int coordinator =
          admin.describeTransactions(List.of(id)).description(id).get().coordinatorId();
      cluster.kill(coordinator);
      awaitProgress();
      copiers.forEach(copier -> copier.program.close());
      cluster.launch(coordinator).awaitReady(Nodes.READY_LIMIT);
      for (Copier copier : copiers) {
        copier.restart();
      }
    }
    awaitProgress();

    copiers.forEach(copier -> copier.program.close());
    for (Copier copier : copiers) {
      admin.fenceProducers(List.of(copier.name)).all().get();
      int copied = (int) copier.committedOffset(true);
      List<Integer> expected = IntStream.range(0, copied).boxed().toList();
      System.out.println("NOTE " + copier.name + " has copied " + copied + " records");
      assertThat(readWithJava(copier.name)).isEqualTo(expected);
      assertThat(readWithKcat(copier.name, "read_committed")).isEqualTo(expected);
      assertThat(readWithKcat(copier.name, "read_uncommitted").size()).isGreaterThan(copied);
    }
  }

  private void awaitProgress() throws Exception {
    for (Copier copier : copiers) {
      copier.awaitProgress();
    }
  }

  /// The option `-m` is also how long kcat waits for a transaction to begin and to commit.
  private List<String> kcat(String input, String arguments) throws InterruptedException {
    String command = "kcat -m 120 -b " + bootstrap() + " " + arguments;
    return Commands.run(input, List.of(command.split(" ", -1)), Duration.ofMinutes(3)).ok().lines();
  }

  private List<Integer> readWithKcat(String topic, String isolation) throws InterruptedException {
    return kcat("", "-C -e -q -t " + topic + " -X isolation.level=" + isolation).stream()
        .map(Integer::valueOf)
        .sorted()
        .toList();
  }

  /// Checks the order within each partition, and returns all values sorted.
  private List<Integer> readWithJava(String topic) {
    List<TopicPartition> partitions =
        IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(topic, i)).toList();
    Map<Integer, List<Integer>> values = new HashMap<>();
    try (var consumer =
        new KafkaConsumer<>(
            Map.<String, Object>of(
                "bootstrap.servers", bootstrap(), "isolation.level", "read_committed"),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
      while (partitions.stream().anyMatch(each -> consumer.position(each) < ends.get(each))) {
        for (var record : consumer.poll(Duration.ofMillis(100))) {
          values
              .computeIfAbsent(record.partition(), _ -> new ArrayList<>())
              .add(Integer.valueOf(record.value()));
        }
      }
    }
    values.values().forEach(inPartition -> assertThat(inPartition).isSorted());
    return values.values().stream().flatMap(List::stream).sorted().toList();
  }
}
