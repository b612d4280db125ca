package io.floe.bench.node;

import io.floe.bench.BenchContext;
import io.floe.bench.BenchException;
import io.floe.bench.report.Limit;
import io.floe.bench.report.Ratio;
import io.floe.bench.report.Ratio.Direction;
import io.floe.bench.report.Report;
import io.floe.bench.report.RoundLog;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/// `floe bench metrics`: the duration of a scrape of 10,000 partitions, and what metrics cost.
///
/// Counting cannot be turned off, and its cost is below the noise of a throughput test. So the
/// benchmark times the counting code alone and divides by a node's CPU time for each batch, with
/// the smallest batches. Scrapes and refreshes are compared with a node that has no HTTP listener.
public final class MetricsBenchmark {
  private static final double SCRAPE_MILLIS_MAX = 200;
  private static final double COST_PERCENT_MAX = 2;

  /// Enough to fill the series of topics, and the overflow series.
  private static final int ACTIVE_TOPICS_MAX = 1_100;

  private static final int TOPICS_PER_REQUEST = 500;
  private static final int LOAD_PARTITIONS = 16;
  private static final int RECORD_BYTES = 100;
  private static final int SECONDS = 5;
  private static final int WARM_UP_ROUNDS = 3;

  private static final String FIRST_SCRAPE = "first /metrics of the process";
  private static final String SCRAPE = "/metrics";
  private static final String STATISTICS = "/v1/statistics of 100 topics";
  private static final String MILLIS = "ms";
  private static final String LOAD = "batches of one 100 B record to 16 partitions";
  private static final String SCRAPED = "scraped once in each round";
  private static final String UNSCRAPED = "--http off";
  private static final String COUNTING = "counting alone";
  private static final String RATE = "batches/s";
  private static final String CPU = "CPU ns a batch";
  private static final String SHARE = "% of the node's CPU time";

  private final BenchContext context;
  private final RoundLog log = new RoundLog();
  private final List<Limit> limits = new ArrayList<>();

  private MetricsBenchmark(BenchContext context) {
    this.context = context;
  }

  public static Report run(BenchContext context) throws IOException, InterruptedException {
    try {
      return new MetricsBenchmark(context).run();
    } catch (ExecutionException e) {
      throw new BenchException("a Kafka client failed: " + e.getCause(), e);
    }
  }

  private Report run() throws IOException, InterruptedException, ExecutionException {
    boolean isQuick = context.options().isQuick();
    measureScrapes(isQuick ? 200 : 10_000, 1);
    measureScrapes(100, isQuick ? 2 : 100);
    measureCost(isQuick ? 0 : WARM_UP_ROUNDS);
    return new Report(
        "metrics",
        context.command(),
        !isQuick,
        context.machine(),
        Map.of(
            "node",
            "flags " + FloeServer.FLAGS,
            "scrapes",
            "with gzip, as Prometheus asks; one a second, without warm-up"),
        log.series(),
        List.of(
            Ratio.of(
                log.get(LOAD, SCRAPED, RATE),
                log.get(LOAD, UNSCRAPED, RATE),
                Direction.AT_LEAST,
                1 - COST_PERCENT_MAX / 100)),
        limits);
  }

  private FloeServer start(String name, String http) throws IOException, InterruptedException {
    return FloeServer.start(
        context.home(),
        context.scratch().directory(name),
        context.options().nodeFlags(FloeServer.FLAGS),
        1,
        List.of("--http", http));
  }

  private void measureScrapes(int topicCount, int partitions)
      throws IOException, InterruptedException, ExecutionException {
    String title = "%,d topics × %d partitions".formatted(topicCount, partitions);
    context.progress().step(title);
    List<String> topics = IntStream.range(0, topicCount).mapToObj(i -> "topic-" + i).toList();
    try (FloeServer node = start("scrape-" + topicCount, "127.0.0.1:0")) {
      create(node, topics, partitions);
      try (KafkaProducer<byte[], byte[]> producer = producer(node)) {
        List<Future<?>> sent = new ArrayList<>();
        for (String topic : topics.subList(0, Math.min(topicCount, ACTIVE_TOPICS_MAX))) {
          sent.add(producer.send(new ProducerRecord<>(topic, new byte[RECORD_BYTES])));
        }
        for (Future<?> each : sent) {
          each.get();
        }
      }
      // The sizes of the topics appear with the next refresh.
      Thread.sleep(Duration.ofSeconds(context.options().isQuick() ? 0 : 16));
      get(node, "/livez"); // Loads this process's HTTP client.
      log.add(title, FIRST_SCRAPE, MILLIS, get(node, "/metrics"));
      String statistics = "/v1/statistics?topics=" + String.join(",", topics.subList(0, 100));
      for (int round = 0; round < context.options().rounds(); round++) {
        Thread.sleep(Duration.ofSeconds(1));
        log.add(title, SCRAPE, MILLIS, get(node, "/metrics"));
        log.add(title, STATISTICS, MILLIS, get(node, statistics));
      }
    }
    limits.add(Limit.atMost(log.get(title, SCRAPE, MILLIS), SCRAPE_MILLIS_MAX));
  }

  private void measureCost(int warmUpRounds)
      throws IOException, InterruptedException, ExecutionException {
    try (FloeServer scraped = start("scraped", "127.0.0.1:0");
        FloeServer unscraped = start("unscraped", "off")) {
      create(scraped, List.of("load"), LOAD_PARTITIONS);
      create(unscraped, List.of("load"), LOAD_PARTITIONS);
      for (int round = -warmUpRounds; round < context.options().rounds(); round++) {
        context.progress().step(round < 0 ? "warm-up" : "round " + (round + 1));
        RoundLog results = round < 0 ? new RoundLog() : log;
        double nodeNanos = 0;
        for (String name :
            round % 2 == 0 ? List.of(SCRAPED, UNSCRAPED) : List.of(UNSCRAPED, SCRAPED)) {
          nodeNanos += load(name.equals(SCRAPED) ? scraped : unscraped, name, results) / 2;
        }
        // The producer is always behind, so each request has a batch for every partition.
        double countingNanos = CountingCost.nanosPerBatch(LOAD_PARTITIONS);
        results.add(LOAD, COUNTING, CPU, countingNanos);
        results.add(LOAD, COUNTING, SHARE, 100 * countingNanos / nodeNanos);
      }
    }
    limits.add(Limit.atMost(log.get(LOAD, COUNTING, SHARE), COST_PERCENT_MAX));
  }

  /// Produces for one round, and returns the node's CPU nanoseconds for each batch.
  private double load(FloeServer node, String name, RoundLog results) throws IOException {
    AtomicLong batches = new AtomicLong();
    AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
    byte[] value = new byte[RECORD_BYTES];
    try (KafkaProducer<byte[], byte[]> producer = producer(node)) {
      Duration cpuBefore = ProcessFigures.cpu(node.pid());
      long beganNanos = System.nanoTime();
      long durationNanos = Duration.ofSeconds(context.options().seconds(SECONDS)).toNanos();
      boolean isScrapeDue = name.equals(SCRAPED);
      for (int i = 0; System.nanoTime() - beganNanos < durationNanos; i++) {
        var _ =
            producer.send(
                new ProducerRecord<>("load", i % LOAD_PARTITIONS, null, value),
                (_, e) -> {
                  batches.incrementAndGet();
                  failure.compareAndSet(null, e);
                });
        // The producer's buffer keeps the node busy meanwhile.
        if (isScrapeDue && System.nanoTime() - beganNanos > durationNanos / 2) {
          isScrapeDue = false;
          get(node, "/metrics");
        }
      }
      producer.flush();
      Exception failed = failure.get();
      if (failed != null) {
        throw new BenchException("the producer failed: " + failed, failed);
      }
      double cpuNanos =
          (double) ProcessFigures.cpu(node.pid()).minus(cpuBefore).toNanos() / batches.get();
      results.add(LOAD, name, RATE, batches.get() * 1e9 / (System.nanoTime() - beganNanos));
      results.add(LOAD, name, CPU, cpuNanos);
      return cpuNanos;
    }
  }

  private static void create(FloeServer node, List<String> topics, int partitions)
      throws InterruptedException, ExecutionException {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrap()))) {
      for (int from = 0; from < topics.size(); from += TOPICS_PER_REQUEST) {
        admin
            .createTopics(
                topics.subList(from, Math.min(topics.size(), from + TOPICS_PER_REQUEST)).stream()
                    .map(topic -> new NewTopic(topic, partitions, (short) 1))
                    .toList())
            .all()
            .get();
      }
    }
  }

  /// Puts each record into a batch of its own.
  private static KafkaProducer<byte[], byte[]> producer(FloeServer node) {
    return new KafkaProducer<>(
        Map.of(
            "bootstrap.servers",
            node.bootstrap(),
            "batch.size",
            1,
            "linger.ms",
            0,
            // The producer waits this long before it looks up each new topic.
            "retry.backoff.ms",
            1,
            "buffer.memory",
            1 << 20),
        new ByteArraySerializer(),
        new ByteArraySerializer());
  }

  /// The milliseconds until the last byte of the response.
  private static double get(FloeServer node, String target) throws IOException {
    long beganNanos = System.nanoTime();
    HttpURLConnection connection =
        (HttpURLConnection) URI.create("http://" + node.http() + target).toURL().openConnection();
    connection.setRequestProperty("Accept", "application/openmetrics-text");
    connection.setRequestProperty("Accept-Encoding", "gzip");
    try (InputStream body = connection.getInputStream()) {
      body.transferTo(OutputStream.nullOutputStream());
    }
    return (System.nanoTime() - beganNanos) / 1e6;
  }
}
