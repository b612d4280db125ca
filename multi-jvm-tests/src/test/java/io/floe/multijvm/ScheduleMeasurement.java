package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Measures scheduled records beside nats-server. It is no test, and runs only when it is named:
/// see `docs/evidence/schedules.md`.
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class ScheduleMeasurement {
  private static final int PER_SECOND = 5_000;
  private static final int SECONDS = 10;
  private static final int MILLION = 1_000_000;
  private static final long DAY_MILLIS = 86_400_000;
  private static final String PADDING = "x".repeat(87);

  /// A server with a producer, and a consumer that reports the due time of each delivery.
  interface Contender extends AutoCloseable {
    void schedule(long dueMillis, String value) throws Exception;

    /// Waits until all are acknowledged.
    void flush() throws InterruptedException;

    @Override
    void close() throws IOException;
  }

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();
  private final List<Long> lateness = Collections.synchronizedList(new ArrayList<>());

  private TestCluster cluster;

  static long dueOf(String value) {
    return Long.parseLong(value.substring(0, 13));
  }

  private void onDelivery(long dueMillis) {
    lateness.add(System.currentTimeMillis() - dueMillis);
  }

  @SuppressWarnings("AnnotateFormatMethod")
  private static void result(String format, Object... values) {
    System.out.println("RESULT " + String.format(Locale.ROOT, format, values));
  }

  private final class Floe implements Contender {
    private final KafkaProducer<String, String> producer;
    private volatile boolean isClosed;
    private volatile Exception failure;
    private long count;

    Floe(int nodes) throws Exception {
      cluster =
          fixture.onLoopback(
              ClusterOptions.of(nodes)
                  .withJavaOptions(
                      "-XX:TieredStopAtLevel=4", "-XX:-UseSerialGC", "-XX:+UseG1GC", "-Xmx1g"));
      cluster.form(nodes);
      try (var connection = cluster.connect(1)) {
        connection.topics().create("jobs", 1, nodes, Map.of());
        connection
            .topics()
            .create(
                "later",
                1,
                nodes,
                Map.of("floe.schedule.target", "jobs", "floe.schedule.replace", "key"));
      }
      producer =
          new KafkaProducer<>(
              cluster.endpoint().settings(), new StringSerializer(), new StringSerializer());
      Thread.ofPlatform().daemon().start(this::read);
    }

    private void read() {
      Map<String, Object> settings = cluster.endpoint().settings();
      settings.putAll(Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest"));
      try (var consumer =
          new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
        consumer.assign(List.of(new TopicPartition("jobs", 0)));
        while (!isClosed) {
          consumer.poll(Duration.ofMillis(100)).forEach(copy -> onDelivery(dueOf(copy.value())));
        }
      }
    }

    @Override
    public void schedule(long dueMillis, String value) {
      ProducerRecord<String, String> record = new ProducerRecord<>("later", "k" + count++, value);
      record
          .headers()
          .add("floe.deliver.at", Long.toString(dueMillis).getBytes(StandardCharsets.US_ASCII));
      var _ = producer.send(record, (_, e) -> failure = e == null ? failure : e);
    }

    @Override
    public void flush() {
      producer.flush();
      assertThat(failure).isNull();
    }

    @Override
    public void close() {
      isClosed = true;
      producer.close();
    }
  }

  private void awaitDeliveries(int count, Duration limit) throws InterruptedException {
    for (long end = System.nanoTime() + limit.toNanos();
        lateness.size() < count && System.nanoTime() < end; ) {
      Thread.sleep(10);
    }
  }

  private List<Long> takeSorted() {
    List<Long> sorted = new ArrayList<>(lateness).stream().sorted().toList();
    lateness.clear();
    return sorted;
  }

  /// Each record is due 1 to 3 s after its turn to be sent.
  private void steady(String name, Contender contender, int perSecond) throws Exception {
    Random random = new Random(1);
    long start = System.currentTimeMillis();
    for (int i = 0; i < perSecond * SECONDS; i++) {
      long turn = start + i * 1_000L / perSecond;
      while (turn > System.currentTimeMillis()) {
        Thread.sleep(1);
      }
      long due = turn + 1_000 + random.nextInt(2_000);
      contender.schedule(due, due + PADDING);
    }
    contender.flush();
    long sentMillis = System.currentTimeMillis() - start;
    awaitDeliveries(perSecond * SECONDS, Duration.ofSeconds(90));
    List<Long> late = takeSorted();
    result(
        "%s, %d/s: sent in %.1f s; %d arrived, late by %d ms at least, %d at the median, %d at p99",
        name,
        perSecond,
        sentMillis / 1e3,
        late.size(),
        late.getFirst(),
        late.get(late.size() / 2),
        late.get(late.size() * 99 / 100));
  }

  private void together(String name, Contender contender, int count, long leadMillis)
      throws Exception {
    long due = System.currentTimeMillis() + leadMillis;
    for (int i = 0; i < count; i++) {
      contender.schedule(due, due + PADDING);
    }
    contender.flush();
    long spare = due - System.currentTimeMillis();
    awaitDeliveries(count, Duration.ofMillis(Math.max(0, spare) + 90_000));
    List<Long> late = takeSorted();
    result(
        "%s, %d due together (sent %.1f s before): %d arrived, the last after %.1f s",
        name, count, spare / 1e3, late.size(), late.getLast() / 1e3);
  }

  @Test
  void oneNodeBesideNats() throws Exception {
    try (Contender floe = new Floe(1);
        Contender nats = new NatsSchedules(fixture.directory(), this::onDelivery)) {
      steady("warm-up of Floe", floe, PER_SECOND);
      for (int round = 0; round < 2; round++) {
        steady("Floe", floe, PER_SECOND);
        steady("Floe", floe, PER_SECOND / 10);
        steady("NATS", nats, PER_SECOND / 10);
      }
      together("Floe", floe, MILLION, 10_000);
      together("Floe", floe, MILLION / 50, 2_000);
      together("NATS", nats, MILLION / 50, 20_000);
      steady("NATS", nats, PER_SECOND);
    }
  }

  @Test
  void threeNodesWithMillionsPending() throws Exception {
    try (Contender floe = new Floe(3)) {
      steady("warm-up of three nodes", floe, PER_SECOND);
      steady("three nodes", floe, PER_SECOND);
      Random random = new Random(1);
      int pending = 0;
      for (int millions : List.of(0, 1, 10)) {
        for (long now = System.currentTimeMillis(); pending < millions * MILLION; pending++) {
          long due = now + DAY_MILLIS + random.nextLong(20 * DAY_MILLIS);
          floe.schedule(due, due + PADDING);
        }
        floe.flush();
        if (millions == 10) {
          steady("three nodes with 10 million pending", floe, PER_SECOND);
        }
        killLeader(floe, millions);
      }
    }
  }

  /// A record falls due every 10 ms, so the longest lateness is the pause of the deliveries.
  private void killLeader(Contender floe, int millions) throws Exception {
    long start = System.currentTimeMillis() + 2_000;
    for (long due = start; due < start + 5_000; due += 10) {
      floe.schedule(due, due + PADDING);
    }
    floe.flush();
    awaitDeliveries(100, Duration.ofSeconds(60));
    int leader;
    try (var api = cluster.adminApi(1)) {
      JsonNode partition = api.get("/v1/topics/later/partitions/0");
      leader = partition.get("leader").asInt();
    }
    cluster.kill(leader);
    awaitDeliveries(500, Duration.ofSeconds(90));
    List<Long> late = takeSorted();
    result(
        "kill -9 with %d million pending: %d of 500 arrived, after a pause of %.1f s",
        millions, late.size(), late.getLast() / 1e3);
    cluster.launch(leader).awaitReady(TestCluster.READY_LIMIT);
    Thread.sleep(5_000);
  }
}
