package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.adminclient.ClusterConnection;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.Service;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.net.Ethernet;
import io.floe.testsupport.Waits;
import io.floe.testsupport.objects.FaultProxy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Measures replication through the object store on three nodes in three racks. It is no test, and
/// runs only when it is named: see `docs/evidence/transit.md`.
final class TransitMeasurement {
  private static final int PARTITIONS = 60;
  private static final long RATE = 10 << 20;
  private static final int SECONDS = 20;
  private static final int STORE_DELAY_MILLIS = 100;
  private static final int HTTP_PORT = 9_600;
  private static final String CLIENTS_RACK = "rack-1";

  /// Each record is a batch of 16 KiB and is sent at once, so the latency is the cluster's alone.
  private static final PacedProducer.Clients UNBUFFERED =
      new PacedProducer.Clients(
          8,
          16_000,
          Map.of(
              "linger.ms",
              0,
              "enable.idempotence",
              false,
              "max.in.flight.requests.per.connection",
              1_000));

  private static final PacedProducer.Clients RECOMMENDED =
      new PacedProducer.Clients(
          1, 1_000, Map.of("batch.size", 262_144, "linger.ms", 100, "buffer.memory", 128 << 20));

  private static final PacedProducer.Clients DEFAULTS =
      new PacedProducer.Clients(1, 1_000, Map.of());

  /// A tagged producer has one connection instead of three, and a node reads at most 32 requests of
  /// each ahead. These have as much in flight as the untagged ones.
  private static final PacedProducer.Clients TAGGED_UNBUFFERED =
      new PacedProducer.Clients(24, 16_000, UNBUFFERED.settings()).inRack(CLIENTS_RACK);

  private static final PacedProducer.Clients TAGGED_RECOMMENDED =
      RECOMMENDED.with("max.request.size", 4 << 20).inRack(CLIENTS_RACK);

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();
  private TestCluster cluster;
  private Ethernet links;

  private void start(ClusterOptions options) throws Exception {
    cluster =
        fixture.withPartitions(
            options
                .with("floe.node.rack", "rack-%NODE%")
                .with("floe.tiering.interval", SECONDS + "s")
                .with("floe.http.listen", "0.0.0.0:" + HTTP_PORT)
                // The nodes of tests otherwise run without the optimizing compiler.
                .withJavaOptions(
                    "-Xmx1g", "-XX:TieredStopAtLevel=4", "-XX:-UseSerialGC", "-XX:+UseG1GC"));
    links = Ethernet.of(cluster.network(), 3);
    cluster.form(3);
  }

  private void create(String topic, int partitions, String transit, Map<String, String> more)
      throws Exception {
    Map<String, String> configs = new HashMap<>(more);
    configs.put("floe.transit", transit);
    try (ClusterConnection connection = cluster.connect(1)) {
      connection.topics().create(topic, partitions, 3, configs);
    }
    if (transit.equals("store")) {
      awaitStore();
    }
  }

  private void awaitStore() throws Exception {
    Eventually.eventually(() -> assertThat(metric("floe_transit_store_in_use")).isEqualTo(3));
  }

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void trafficAndLatency() throws Exception {
    start(ClusterOptions.of(3).withService(Service.OBJECT_STORE));
    cluster.bucket().proxy().delayEach(STORE_DELAY_MILLIS);
    // Each partition rolls about once in a step.
    Map<String, String> rolling = Map.of("segment.bytes", "3500000");
    create("direct", PARTITIONS, "direct", rolling);
    create("store", PARTITIONS, "store", rolling);
    step("warm-up", "store", UNBUFFERED);
    step("warm-up, tagged", "store", TAGGED_UNBUFFERED);
    for (int round = 1; round <= 2; round++) {
      step("16 KiB batches", "direct", UNBUFFERED);
      step("16 KiB batches", "store", UNBUFFERED);
      step("16 KiB batches, tagged", "store", TAGGED_UNBUFFERED);
      step("recommended producer", "store", RECOMMENDED);
      step("recommended producer, tagged", "store", TAGGED_RECOMMENDED);
    }
    create("single", 1, "store", Map.of());
    for (String topic : List.of("single", "store")) {
      try (PacedProducer producer = new PacedProducer(cluster, topic, DEFAULTS)) {
        result("default producer, %s: %.2f MiB/s", topic, producer.highestRate(10));
      }
    }
    try (PacedProducer producer =
        new PacedProducer(cluster, "store", DEFAULTS.inRack(CLIENTS_RACK))) {
      result("default producer, store, tagged: %.2f MiB/s", producer.highestRate(10));
    }
    Map<String, String> tiered = new HashMap<>(rolling);
    tiered.put("remote.storage.enable", "true");
    for (String transit : List.of("direct", "store")) {
      create("tiered-" + transit, PARTITIONS, transit, tiered);
    }
    for (String transit : List.of("store", "store", "direct")) {
      step("16 KiB batches and a restore point", "tiered-" + transit, UNBUFFERED);
    }
    step("16 KiB batches and a restore point, tagged", "tiered-store", TAGGED_UNBUFFERED);
  }

  /// The clients are in the rack of node 1.
  private void step(String label, String topic, PacedProducer.Clients clients) throws Exception {
    try (PacedProducer producer = new PacedProducer(cluster, topic, clients);
        Tail _ = new Tail(topic)) {
      var _ = producer.run(RATE, 3);
      List<String> series =
          List.of(
              "floe_transit_put_seconds_count",
              "floe_transit_put_seconds_sum",
              "floe_transit_get_seconds_count",
              "floe_transit_get_seconds_sum",
              "floe_transit_bytes_total{cause=\"none\"",
              "floe_transit_bytes_total",
              "floe_transit_bytes_total{cause=\"resent\"");
      double[] grown = new double[series.size()];
      Arrays.setAll(grown, i -> -metric(series.get(i)));
      links.beginCount(1, cluster.bucket().proxy().endpoint().getPort());
      PacedProducer.Result sent = producer.run(RATE, SECONDS);
      Ethernet.Crossings crossed = links.endCount();
      Arrays.setAll(grown, i -> grown[i] + metric(series.get(i)));
      result(
          "%s, %s: %s; crossings %.3f between nodes and %.3f of clients; %.1f%% through the store, %.1f%% resent;"
              + " %.1f PUTs a second for each node, of %.0f ms; %.2f GETs for each, of %.0f ms",
          label,
          topic,
          sent,
          (double) crossed.betweenNodes() / (double) sent.bytes(),
          (double) crossed.ofClients() / (double) sent.bytes(),
          100 * grown[4] / grown[5],
          100 * grown[6] / grown[5],
          grown[0] / SECONDS / 3,
          1_000 * grown[1] / grown[0],
          grown[2] / grown[0],
          1_000 * grown[3] / grown[2]);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void hangingStore(boolean isTagged) throws Exception {
    start(ClusterOptions.of(3).withService(Service.OBJECT_STORE));
    FaultProxy proxy = cluster.bucket().proxy();
    proxy.delayEach(STORE_DELAY_MILLIS);
    create("direct", 6, "direct", Map.of());
    create("store", PARTITIONS, "store", Map.of());
    result("the producer is tagged: %s", isTagged);
    PacedProducer.Clients clients = isTagged ? TAGGED_RECOMMENDED : RECOMMENDED;
    try (PacedProducer store = new PacedProducer(cluster, "store", clients);
        PacedProducer direct = new PacedProducer(cluster, "direct", DEFAULTS);
        ScheduledExecutorService threads = Executors.newScheduledThreadPool(2)) {
      for (String phase : List.of("warm-up", "the store works", "the store hangs")) {
        boolean hangs = phase.endsWith("hangs");
        int seconds = hangs ? 62 : 30;
        if (hangs) {
          var _ = threads.schedule(() -> proxy.delayEach(60_000), 2, TimeUnit.SECONDS);
        }
        Future<PacedProducer.Result> beside = threads.submit(() -> direct.run(RATE / 10, seconds));
        result("%s: store %s; direct %s", phase, store.run(RATE, seconds), beside.get());
      }
      proxy.delayEach(STORE_DELAY_MILLIS);
      long began = System.nanoTime();
      awaitStore();
      result("the store is in use again after %.0f s", (System.nanoTime() - began) / 1e9);
    }
  }

  /// The same load on each kind of topic. The relay of a tagged producer is node 1.
  @ParameterizedTest
  @CsvSource({"direct, false, 2", "store, false, 2", "store, true, 2", "store, true, 1"})
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void failover(String transit, boolean isTagged, int killed) throws Exception {
    start(ClusterOptions.of(3).withService(Service.OBJECT_STORE));
    cluster.bucket().proxy().delayEach(STORE_DELAY_MILLIS);
    create(transit, PARTITIONS, transit, Map.of());
    try (PacedProducer producer =
            new PacedProducer(cluster, transit, isTagged ? TAGGED_RECOMMENDED : RECOMMENDED);
        ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor()) {
      var _ = producer.run(RATE / 4, 25);
      PacedProducer.Result before = producer.run(RATE / 4, 5);
      var _ = thread.schedule(() -> killNode(killed), 2, TimeUnit.SECONDS);
      result(
          "%s, tagged: %s; before: %s; node %d is killed: %s",
          transit, isTagged, before, killed, producer.run(RATE / 4, 8));
    }
  }

  private boolean killNode(int node) throws InterruptedException {
    cluster.kill(node);
    return true;
  }

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void highestRate() throws Exception {
    Path objects = Files.createDirectories(fixture.directory().resolve("objects"));
    start(ClusterOptions.of(3).with("floe.tiering.url", "file://" + objects));
    Map<String, Object> large =
        Map.of(
            "batch.size",
            1 << 20,
            "linger.ms",
            100,
            "max.request.size",
            4 << 20,
            "buffer.memory",
            128 << 20);
    for (int round = 0; round <= 3; round++) {
      for (String transit : List.of("direct", "store")) {
        String topic = transit + round;
        create(topic, 6, transit, Map.of());
        double store = metric("floe_transit_bytes_total{cause=\"none\"");
        double all = metric("floe_transit_bytes_total");
        try (PacedProducer producer =
                new PacedProducer(cluster, topic, new PacedProducer.Clients(1, 1_000, large));
            ClusterConnection connection = cluster.connect(1)) {
          result(
              "highest rate, round %d (0 warms up), %s: %.1f MiB/s, %.0f%% through the store",
              round,
              transit,
              producer.highestRate(6),
              100
                  * (metric("floe_transit_bytes_total{cause=\"none\"") - store)
                  / (metric("floe_transit_bytes_total") - all));
          connection.topics().delete(topic);
        }
      }
    }
  }

  /// The sum of the series that begin with this text, on all nodes.
  private double metric(String start) {
    double sum = 0;
    try {
      for (int node : cluster.ids()) {
        sum +=
            HttpProbe.get(cluster.network().address(node) + ":" + HTTP_PORT + "/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(start))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return sum;
  }

  /// A consumer in the rack of node 1, at the end of a topic.
  private final class Tail implements AutoCloseable {
    private final Thread thread;
    private volatile boolean isClosed;

    Tail(String topic) {
      thread = Thread.ofPlatform().start(() -> read(topic));
    }

    private void read(String topic) {
      Map<String, Object> settings = new HashMap<>(cluster.endpoint().settings());
      settings.put("client.rack", CLIENTS_RACK);
      try (var consumer =
          new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
        consumer.assign(
            IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(topic, i)).toList());
        while (!isClosed) {
          var _ = consumer.poll(Duration.ofMillis(100));
        }
      }
    }

    @Override
    public void close() {
      isClosed = true;
      Waits.eventually(() -> !thread.isAlive());
    }
  }

  @SuppressWarnings("AnnotateFormatMethod")
  private static void result(String format, Object... values) {
    System.out.println("RESULT " + String.format(Locale.ROOT, format, values));
  }
}
