package io.floe.multijvm;

import static io.floe.multijvm.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.cli.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Every client reads a mirrored partition whose open segment has long runs of empty batches, waits
/// at such a run, and then gets the next record.
@Tag("full")
final class MirroredReadersMultiJvmTest {
  private static final String TOPIC = "sparse";
  private static final int RUN = 150;
  private static final Path INSTALLED = Launcher.home().resolve("target/kafka-clients");

  @RegisterExtension final Nodes source = new Nodes(".source");
  @RegisterExtension final Nodes nodes = new Nodes();
  @TempDir Path directory;

  private final Map<String, Process> readers = new TreeMap<>();
  private final List<String> expected = new ArrayList<>();

  @AfterEach
  void endReaders() {
    readers.values().forEach(Process::destroyForcibly);
  }

  @Test
  void everyClientPassesEmptyBatches() throws Exception {
    source.start(directory.resolve("source"));
    nodes.start(directory.resolve("floe"));
    Commands.floe("", "topic", "create", TOPIC, "-b", source.bootstrap()).ok();
    Commands.floe(
            "",
            "mirror",
            "create",
            "old",
            "--source",
            source.bootstrap(),
            "--topics",
            TOPIC,
            "-b",
            nodes.bootstrap())
        .ok();
    try (var producer =
            SourceKafka.producer(source.bootstrap(), "transactional.id=t", "linger.ms=0");
        Admin here = Admin.create(SourceKafka.client(nodes.bootstrap()))) {
      eventually(() -> assertThat(here.listTopics().names().get()).contains(TOPIC));
      producer.initTransactions();
      for (String key : List.of("first", "second")) {
        abortMany(producer, here);
        commit(producer, key);
      }
      abortMany(producer, here);
      assertThat(SourceKafka.committed(nodes.bootstrap(), TOPIC))
          .hasSize(3)
          .isEqualTo(SourceKafka.committed(source.bootstrap(), TOPIC));
      assertThat(Commands.floe("", "consume", TOPIC, "-e", "-b", nodes.bootstrap()).ok().lines())
          .containsExactly("first", "second");
      if (Commands.missingKcat() == null) {
        assertThat(
                Commands.run("", List.of("kcat", "-Ceq", "-b", nodes.bootstrap(), "-t", TOPIC))
                    .ok()
                    .lines())
            .containsExactly("first", "second");
      }

      startReaders();
      awaitReaders();
      abortMany(producer, here);
      commit(producer, "end");
      awaitReaders();
    }
    assertThat(
            Commands.floe(
                    "",
                    "group",
                    "alter",
                    "workers",
                    "-c",
                    "share.auto.offset.reset=earliest",
                    "-b",
                    nodes.bootstrap())
                .ok()
                .out())
        .isNotEmpty();
    assertThat(
            Commands.floe(
                    "",
                    "consume",
                    TOPIC,
                    "--share-group",
                    "workers",
                    "-n",
                    "3",
                    "-b",
                    nodes.bootstrap())
                .ok()
                .lines())
        .containsExactly("first", "second", "end");
    System.out.println(
        "RESULT read runs of "
            + RUN
            + " empty batches: Java, "
            + String.join(", ", readers.keySet()));
  }

  /// Waits for each copy, since the gaps of one response would become one batch.
  private static void abortMany(KafkaProducer<String, String> producer, Admin here)
      throws Exception {
    TopicPartition partition = new TopicPartition(TOPIC, 0);
    for (int i = 0; i < RUN; i++) {
      producer.beginTransaction();
      long offset = producer.send(new ProducerRecord<>(TOPIC, "aborted", "aborted")).get().offset();
      producer.abortTransaction();
      Awaitility.await()
          .pollInterval(Duration.ofMillis(2))
          .atMost(Duration.ofMinutes(1))
          .until(
              () ->
                  here.listOffsets(Map.of(partition, OffsetSpec.latest()))
                          .partitionResult(partition)
                          .get()
                          .offset()
                      == offset + 2);
    }
  }

  private void commit(KafkaProducer<String, String> producer, String key) throws Exception {
    producer.beginTransaction();
    var sent = producer.send(new ProducerRecord<>(TOPIC, key, key)).get();
    producer.commitTransaction();
    expected.add("%s %s %s %3$s []".formatted(sent.offset(), sent.timestamp(), key));
  }

  private void startReaders() throws Exception {
    if (Commands.missingKcat() == null) {
      start(
          "kcat",
          List.of(
              "kcat", "-Cuq", "-b", nodes.bootstrap(), "-t", TOPIC, "-f", "%o %T %k %s [%h]\\n"));
    }
    List<String> where = List.of(nodes.bootstrap(), TOPIC, "0", "read_committed", "0");
    for (String library :
        Files.exists(INSTALLED.resolve("consume"))
            ? List.of("franz-go", "sarama", "kafka-go")
            : List.<String>of()) {
      start(
          library,
          Stream.concat(Stream.of(INSTALLED.resolve("consume").toString(), library), where.stream())
              .toList());
    }
    String python =
        Launcher.home().resolve("multi-jvm-tests/src/test/python/consume.py").toString();
    for (String library :
        Files.exists(INSTALLED.resolve("python"))
            ? List.of("kafka-python", "aiokafka")
            : List.<String>of()) {
      start(
          library,
          Stream.concat(
                  Stream.of(
                      "env",
                      "PYTHONPATH=" + INSTALLED.resolve("python"),
                      INSTALLED.resolve("python/python3").toString(),
                      python,
                      library),
                  where.stream())
              .toList());
    }
  }

  private void start(String name, List<String> command) throws IOException {
    readers.put(
        name,
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(name).toFile())
            .start());
  }

  private void awaitReaders() throws Exception {
    for (String name : readers.keySet()) {
      eventually(
          () ->
              assertThat(Files.readAllLines(directory.resolve(name)))
                  .as(name)
                  .filteredOn(line -> line.matches("\\d+ \\d+ .*"))
                  .isEqualTo(expected));
    }
  }
}
