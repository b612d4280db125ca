package io.floe.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.adminclient.ClusterConnection;
import io.floe.cli.http.ApiClient;
import io.floe.cli.process.Launcher;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.testsupport.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Three client libraries write through a relay. Their leader changes without a new epoch whenever
/// the topic's setting flips, and when the relay is killed, is stopped, or returns.
@Tag("full")
final class TaggedProducersMultiJvmTest {
  private static final Path INSTALLED = Launcher.home().resolve("target/kafka-clients");
  private static final List<String> TOPICS = List.of("java", "librdkafka", "franz-go");
  private static final String CLIENT_ID = "app,floe.rack=rack-1";
  private static final int PARTITIONS = 3;
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();
  private final Map<String, Process> programs = new HashMap<>();
  private TestCluster cluster;
  private volatile boolean isEnded;

  @AfterEach
  void endProducers() {
    isEnded = true;
    programs.values().forEach(Process::destroyForcibly);
  }

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void everyRecordIsStoredOnceAndInOrder() throws Exception {
    assumeTrue(Files.exists(INSTALLED.resolve("python")), "the Python clients are not installed");
    assumeTrue(Files.exists(INSTALLED.resolve("consume")), "the Go clients are not installed");
    Path objects = Files.createDirectories(fixture.directory().resolve("objects"));
    cluster =
        fixture.onLoopback(
            ClusterOptions.of(3)
                .with("floe.node.rack", "rack-%NODE%")
                .with("floe.tiering.interval", "5s")
                .with("floe.tiering.url", "file://" + objects));
    cluster.form(3);
    try (ClusterConnection connection = cluster.connect(2)) {
      TOPICS.forEach(topic -> connection.topics().create(topic, PARTITIONS, 3, Map.of()));
    }
    Path script = Launcher.home().resolve("multi-jvm-tests/src/test/python/produce_numbers.py");
    start(
        "librdkafka",
        "env",
        "PYTHONPATH=" + INSTALLED.resolve("python"),
        INSTALLED.resolve("python/python3").toString(),
        script.toString());
    start("franz-go", INSTALLED.resolve("consume").toString(), "numbers");
    FutureTask<Integer> java = new FutureTask<>(this::produceWithJava);
    Thread.ofPlatform().daemon().start(java);

    for (int flip = 0; flip < 2; flip++) {
      set("store");
      awaitRelayed();
      set("direct");
      awaitGrowth("produce");
    }
    set("store");
    for (boolean isKilled : List.of(true, false)) {
      awaitRelayed();
      if (isKilled) {
        cluster.kill(1);
      } else {
        assertThat(cluster.stop(1, PATIENCE)).isZero();
      }
      awaitGrowth("produce");
      cluster.launch(1);
      cluster.awaitAllReady();
    }
    awaitRelayed();

    isEnded = true;
    check("java", java.get());
    for (Map.Entry<String, Process> program : programs.entrySet()) {
      Process process = program.getValue();
      process.getOutputStream().close();
      String count = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
      assertThat(process.waitFor()).as(program.getKey()).isZero();
      check(program.getKey(), Integer.parseInt(count));
    }
    String table =
        Commands.floe("", "cluster", "traffic", "--bootstrap", cluster.kafka(2)).ok().out();
    System.out.println(table);
    assertThat(table).containsPattern("franz-go +store").contains("node 3 in rack-3 has counted");
  }

  private void start(String topic, String... program) throws IOException {
    List<String> command = new ArrayList<>(List.of(program));
    command.addAll(List.of(cluster.kafka(2), topic, Integer.toString(PARTITIONS), CLIENT_ID));
    programs.put(
        topic, new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start());
  }

  private int produceWithJava() {
    Map<String, Object> settings = cluster.endpoint().settings();
    settings.putAll(
        Map.of("client.id", CLIENT_ID, "metadata.max.age.ms", 300, "batch.size", 262_144));
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    try (var producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      for (int number = 0; !isEnded; number++) {
        String value = "%-5000d".formatted(number);
        sent.add(producer.send(new ProducerRecord<>("java", number % PARTITIONS, null, value)));
        LockSupport.parkNanos(5_000_000);
      }
    }
    assertThat(sent).allSatisfy(each -> assertThat(each).succeedsWithin(PATIENCE));
    return sent.size();
  }

  private void set(String transit) throws InterruptedException {
    for (String topic : TOPICS) {
      Commands.floe(
              "",
              "topic",
              "alter",
              topic,
              "-c",
              "floe.transit=" + transit,
              "--bootstrap",
              cluster.kafka(2))
          .ok();
    }
  }

  /// The counts of the topics, in their order.
  private long[] counts(String cause) {
    long[] counts = new long[TOPICS.size()];
    try (ApiClient api = cluster.adminApi(2)) {
      for (JsonNode topic : api.get("/v1/cluster/traffic").get("topics")) {
        counts[TOPICS.indexOf(topic.get("name").asText())] = topic.at("/bytes/" + cause).asLong();
      }
    }
    return counts;
  }

  private void awaitGrowth(String cause) {
    long[] before = counts(cause);
    Waits.await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(200))
        .until(
            () -> {
              long[] now = counts(cause);
              return IntStream.range(0, now.length).allMatch(i -> now[i] - before[i] > 1 << 20);
            });
  }

  /// Until every client has written for a while without a batch that crossed racks to its leader.
  private void awaitRelayed() {
    Waits.await()
        .atMost(PATIENCE)
        .until(
            () -> {
              long[] crossed = counts("produce");
              awaitGrowth("throughStore");
              return Arrays.equals(counts("produce"), crossed);
            });
  }

  private void check(String topic, int count) {
    int[] read = new int[PARTITIONS];
    Map<String, Object> settings = cluster.endpoint().settings();
    settings.put("auto.offset.reset", "earliest");
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(
          IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(topic, i)).toList());
      assertThat(
              consumer.endOffsets(consumer.assignment()).values().stream()
                  .mapToLong(end -> end)
                  .sum())
          .as(topic)
          .isEqualTo(count);
      while (Arrays.stream(read).sum() < count) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          int number = read[record.partition()]++ * PARTITIONS + record.partition();
          assertThat(record.value().strip()).as(topic).isEqualTo(Integer.toString(number));
        }
      }
    }
  }
}
