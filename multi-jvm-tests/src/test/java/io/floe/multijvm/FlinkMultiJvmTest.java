package io.floe.multijvm;

import static io.floe.multijvm.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.cli.process.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Flink copies numbers from one topic to another with its exactly-once sink, while the node is
/// killed and the job restores a checkpoint. Numbers arrive all the time.
@Tag("full")
final class FlinkMultiJvmTest {
  /// The sink's default `transaction.timeout.ms`, which Kafka's default refuses too.
  private static final String ALLOW_AN_HOUR = "--set=floe.transactions.max-timeout=1h";

  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final int PROGRESS = 200;
  private static final List<TopicPartition> OUTPUT =
      List.of(new TopicPartition("out", 0), new TopicPartition("out", 1));

  @RegisterExtension final Nodes nodes = new Nodes();
  @TempDir Path directory;

  private final Set<Integer> copied = new TreeSet<>();
  private final List<AutoCloseable> resources = new ArrayList<>();
  private Path jars;
  private NodeProcess node;
  private KafkaProgram flink;
  private Admin admin;
  private KafkaProducer<String, String> input;
  private KafkaConsumer<String, String> output;
  private int sent;

  @BeforeEach
  void findFlink() {
    jars = Applications.jars("flink");
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable resource : resources.reversed()) {
      resource.close();
    }
  }

  @Test
  void theDefaultSinkCopiesEachRecordOnceAfterTheSettingThatDoctorNamesIsRaised() throws Exception {
    start(List.of(), List.of());
    eventually(
        () ->
            assertThat(Commands.floe("", "doctor", "-b", nodes.bootstrap()).ok().out())
                .contains("floe.transactions.max-timeout refused", "3600000 ms"));
    assertThat(Files.readString(node.log()))
        .contains("refused by the setting floe.transactions.max-timeout", "transactional id copy-");
    assertThat(node.terminate(Nodes.STOP_LIMIT)).isZero();
    node = nodes.start(directory.resolve("data"), ALLOW_AN_HOUR);

    copyThroughAKillAndARestore();
  }

  @Test
  void aSinkThatPoolsItsIdsCopiesEachRecordOnce() throws Exception {
    start(List.of(ALLOW_AN_HOUR), List.of("POOLING"));

    copyThroughAKillAndARestore();
  }

  private void start(List<String> nodeOptions, List<String> jobOptions) throws Exception {
    node = nodes.start(directory.resolve("data"), nodeOptions.toArray(String[]::new));
    Map<String, Object> client = Map.of("bootstrap.servers", nodes.bootstrap());
    admin = Admin.create(client);
    resources.add(() -> admin.close(Duration.ZERO));
    admin
        .createTopics(List.of(new NewTopic("in", 2, (short) 1), new NewTopic("out", 2, (short) 1)))
        .all()
        .get();
    input = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer());
    resources.add(() -> input.close(Duration.ZERO));
    output =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers", nodes.bootstrap(),
                "isolation.level", "read_committed",
                "auto.offset.reset", "none"),
            new StringDeserializer(),
            new StringDeserializer());
    resources.add(output);
    output.assign(OUTPUT);
    OUTPUT.forEach(partition -> output.seek(partition, 0));

    String quiet = "-Dorg.slf4j.simpleLogger.log.org.apache.kafka=warn";
    List<String> job =
        new ArrayList<>(List.of(quiet, "CopyJob", nodes.bootstrap(), directory.toString()));
    job.addAll(jobOptions);
    flink = KafkaProgram.onClassPath(compileJob(), directory, "flink", job.toArray(String[]::new));
    resources.add(flink);
  }

  /// Returns the job's class path.
  private String compileJob() throws InterruptedException {
    String classes = directory.resolve("classes").toString();
    String classPath = classes + ":" + jars.resolve("*");
    String javac = Path.of(System.getProperty("java.home"), "bin", "javac").toString();
    String source = Applications.sources("flink").resolve("CopyJob.java").toString();
    Commands.run("", List.of(javac, "--release=17", "-cp", classPath, "-d", classes, source)).ok();
    return classPath;
  }

  private void copyThroughAKillAndARestore() throws Exception {
    awaitProgress();
    sendUntil("an open transaction", this::hasOpenTransaction);
    node.kill();
    int copiedAtKill = copied.size();
    assertThat(copiedAtKill).as("copied before the kill").isBetween(PROGRESS, sent - 1);
    node = nodes.start(directory.resolve("data"), ALLOW_AN_HOUR);
    awaitProgress();

    // The restored job commits its last transactions again, and aborts the open ones.
    sendUntil("an open transaction", this::hasOpenTransaction);
    Path failure = Files.createFile(directory.resolve("fail"));
    sendUntil("the job's failure", () -> !Files.exists(failure));
    awaitProgress();

    eventually(
        () -> {
          read();
          assertThat(copied.size()).as("copied records").isEqualTo(sent);
        });
    // A transaction that was left open would hide duplicates, and stall readers for an hour.
    eventually(() -> assertThat(hasOpenTransaction()).as("an open transaction").isFalse());
    flink.close();
    Map<TopicPartition, Long> ends = output.endOffsets(OUTPUT);
    while (OUTPUT.stream().anyMatch(each -> output.position(each) < ends.get(each))) {
      poll();
    }
    assertThat(copied).containsExactlyElementsOf(IntStream.range(0, sent).boxed().toList());
    assertThat(flink.log()).contains("the test asked for a failure", "Restoring job");
    System.out.printf(
        "RESULT Flink copied %d records once, %d before the kill, with %d transactional ids%n",
        sent, copiedAtKill, transactions().size());
  }

  private Collection<TransactionListing> transactions() throws Exception {
    return admin.listTransactions().all().get();
  }

  private boolean hasOpenTransaction() throws Exception {
    return transactions().stream().anyMatch(each -> each.state() == TransactionState.ONGOING);
  }

  /// Sends numbers until some that were sent after this call began are copied.
  private void awaitProgress() throws Exception {
    int wanted = sent + PROGRESS;
    sendUntil(wanted + " copied records", () -> copied.size() >= wanted);
  }

  private void sendUntil(String what, Callable<Boolean> isDone) throws Exception {
    long deadlineNanos = System.nanoTime() + LIMIT.toNanos();
    do {
      send();
      read();
      if (System.nanoTime() - deadlineNanos > 0) {
        throw new AssertionError("still waiting for " + what + ":\n" + flink.log());
      }
    } while (!isDone.call());
  }

  private void send() throws Exception {
    input.send(new ProducerRecord<>("in", sent % 2, null, Integer.toString(sent))).get();
    sent++;
  }

  private void read() throws IOException {
    if (!flink.isAlive()) {
      throw new IllegalStateException("Flink has ended:\n" + flink.log());
    }
    poll();
  }

  private void poll() {
    for (var record : output.poll(Duration.ofMillis(5))) {
      if (!copied.add(Integer.valueOf(record.value()))) {
        throw new IllegalStateException("a duplicate: " + record);
      }
    }
  }
}
