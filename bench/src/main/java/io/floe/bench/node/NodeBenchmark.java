package io.floe.bench.node;

import io.floe.bench.BenchContext;
import io.floe.bench.OtherLoad;
import io.floe.bench.RunOptions;
import io.floe.bench.disk.FlushProbe;
import io.floe.bench.disk.PageCache;
import io.floe.bench.report.Limit;
import io.floe.bench.report.Ratio;
import io.floe.bench.report.Ratio.Direction;
import io.floe.bench.report.Report;
import io.floe.bench.report.RoundLog;
import io.floe.bench.report.Series;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/// `floe bench node` and `floe bench cluster`: Floe and Kafka under Kafka's own clients, one node
/// each, or three with three copies of every record. Both run all the time, one of them is loaded
/// at a time, and after each step the page cache is written back.
public final class NodeBenchmark {
  private static final int SECONDS = 10;
  private static final int PARTITIONS = 6;
  private static final String FLOE = "Floe, synced";
  private static final String KAFKA = "Kafka, not synced";
  private static final String KAFKA_SYNCED = "Kafka, flush.messages=1";
  private static final Duration IDLE_WINDOW = Duration.ofSeconds(10);
  private static final Duration IDLE_SETTLE = Duration.ofSeconds(5);
  static final List<String> HEAP_FLAGS = List.of("-Xms1g", "-Xmx1g");
  static final String FLOE_FLAGS = "-Xms1g -Xmx1g -XX:+UseG1GC";

  /// A size of records, and about how many of them a server takes in a second.
  private enum Size {
    KIB("1 KiB", 1024, 150_000),
    SMALL("100 B", 100, 600_000);

    private final String title;
    private final int bytes;
    private final long perSecond;

    Size(String title, int bytes, long perSecond) {
      this.title = title;
      this.bytes = bytes;
      this.perSecond = perSecond;
    }

    String produceTitle() {
      return "produce " + title + ", 6 partitions, acks=all";
    }

    String consumeTitle() {
      return "consume " + title + ", 6 partitions assigned";
    }
  }

  /// How many nodes; the share of a size's records per second that is sent; and the targets, by the
  /// size of records, against Kafka that does not sync and Kafka that does.
  private enum Scale {
    NODE("node", 1, 1, 1, 3, 1, 3),
    CLUSTER("cluster", 3, 0.3, 2, 4, 1, 3);

    private final String command;
    private final int nodes;
    private final double load;
    private final double kibUnsynced;
    private final double kibSynced;
    private final double smallUnsynced;
    private final double smallSynced;

    Scale(
        String command,
        int nodes,
        double load,
        double kibUnsynced,
        double kibSynced,
        double smallUnsynced,
        double smallSynced) {
      this.command = command;
      this.nodes = nodes;
      this.load = load;
      this.kibUnsynced = kibUnsynced;
      this.kibSynced = kibSynced;
      this.smallUnsynced = smallUnsynced;
      this.smallSynced = smallSynced;
    }
  }

  /// So many 1 KiB records a second, well below what each can take: what latency is then.
  private static final int THROTTLED_PER_SECOND = 20_000;

  /// What a client does first does not count where latency is measured. Its code is compiled on the
  /// cores that the server needs, and the throttled tool, whose first record waits half a second
  /// for metadata, sends what it owes as fast as it goes.
  private static final int LEAD_SECONDS = 8;

  private static final String THROTTLED = "produce 1 KiB at 20,000 records/s, acks=all";

  /// What Floe promises to those who come from Walrus, which stores 4,980 synced records/s on a
  /// node (`docs/evidence/benchmarks.md`, "Walrus workloads").
  private static final double SYNCED_PER_SECOND_MIN = 10 * 4_980;

  private static final double LOAD_SHARE = 0.7;
  private static final double P99_MILLIS_MAX = 10;
  private static final double ADDED_MILLIS_MAX = 1;

  private static final String LOADED = "produce 1 KiB at 70 % of its own rate, acks=all";
  private static final String NEIGHBOUR = "append one 1 KiB record at a time";
  private static final String TOOL = "Kafka's ConsumerPerformance, 1 KiB, joining not counted";
  private static final String LATENCY = "end to end, one 1 KiB record at a time";

  private final BenchContext context;
  private final Scale scale;
  private final RoundLog log = new RoundLog();
  private final Clients clients;
  private final int seconds;
  private final boolean isQuick;
  private final int leadSeconds;
  private int topics;

  private NodeBenchmark(BenchContext context, Scale scale) throws IOException {
    this.context = context;
    this.scale = scale;
    this.clients = new Clients(context.scratch().directory("client-logs"));
    this.seconds = context.options().seconds(SECONDS);
    this.isQuick = context.options().isQuick();
    this.leadSeconds = isQuick ? 1 : LEAD_SECONDS;
  }

  public static Report run(BenchContext context) throws IOException, InterruptedException {
    return new NodeBenchmark(context, Scale.NODE).run();
  }

  /// Three nodes each, three copies of each record.
  public static Report runCluster(BenchContext context) throws IOException, InterruptedException {
    return new NodeBenchmark(context, Scale.CLUSTER).run();
  }

  private Report run() throws IOException, InterruptedException {
    Path floeDirectory = context.scratch().directory("floe");
    Path kafkaDirectory = context.scratch().directory("kafka");
    RunOptions options = context.options();
    context.progress().step("starting Floe and Kafka");
    try (FloeServer floe =
            FloeServer.start(
                context.home(), floeDirectory, options.nodeFlags(FLOE_FLAGS), scale.nodes);
        KafkaServer kafka = KafkaServer.start(kafkaDirectory, HEAP_FLAGS, scale.nodes)) {
      List<Target> targets =
          List.of(
              new Target(FLOE, floe, Map.of()),
              new Target(KAFKA, kafka, Map.of()),
              new Target(KAFKA_SYNCED, kafka, Map.of("flush.messages", "1")));
      for (Target target : targets) {
        warmUp(target);
      }
      for (int round = 0; round < options.rounds(); round++) {
        // Another one begins each round, so that a drift of the machine favours nobody.
        List<Target> order = new ArrayList<>(targets);
        Collections.rotate(order, -round);
        round(order, round + 1);
        promises(targets.getFirst(), round + 1);
      }
      figures(floe);
      figures(kafka);
      return report(floe);
    }
  }

  /// At least 3 million records for each server (Kafka's compiler needs as many to settle), plus
  /// what reads and single records need.
  private void warmUp(Target target) throws IOException, InterruptedException {
    for (Size size : Size.values()) {
      context.progress().step("warm-up: " + target.name() + ", " + size.produceTitle());
      String topic = nextTopic(target, PARTITIONS);
      clients.produce(target, topic, size.bytes, share(target, warmUpRecords(size)));
      clients.consume(target, topic, PARTITIONS);
      target.deleteTopic(topic);
    }
    String topic = nextTopic(target, 1);
    clients.latency(target, topic, 0, isQuick ? 0.5 : 5);
    target.deleteTopic(topic);
    PageCache.writeBack(context.scratch().path());
  }

  private long warmUpRecords(Size size) {
    // Servers of 1 KiB records went on getting faster for some 3 million of them.
    int warmUpSeconds = size == Size.KIB ? 24 : 12;
    return (isQuick ? 1 : warmUpSeconds) * perSecond(size);
  }

  /// A server that syncs each append gets a third of the records, to take about as long.
  private static long share(Target target, long records) {
    return target.name().equals(KAFKA_SYNCED) ? records / 3 : records;
  }

  private long perSecond(Size size) {
    return Math.round(size.perSecond * scale.load);
  }

  private String nextTopic(Target target, int partitions) throws InterruptedException {
    String topic = "bench-" + ++topics;
    target.createTopic(topic, partitions);
    return topic;
  }

  private void round(List<Target> order, int round) throws IOException, InterruptedException {
    for (Size size : Size.values()) {
      probe(size.produceTitle());
      OtherLoad others = OtherLoad.begin();
      for (Target target : order) {
        produceAndConsume(target, size, round);
      }
      log.add(size.produceTitle(), Series.OTHERS, "CPU % of a core", others.percentSinceBegin());
    }
    if (scale == Scale.CLUSTER) {
      for (Target target : order) {
        throttled(target, THROTTLED, THROTTLED_PER_SECOND, round);
      }
    }
    probe(LATENCY);
    OtherLoad others = OtherLoad.begin();
    for (Target target : order) {
      latency(target, round);
    }
    log.add(LATENCY, Series.OTHERS, "CPU % of a core", others.percentSinceBegin());
  }

  private void probe(String workload) throws IOException {
    FlushProbe.Result probe = FlushProbe.run(context.scratch().path());
    log.add(workload, "flush probe", "p50 µs", probe.p50Micros());
    log.add(workload, "flush probe", "p99 µs", probe.p99Micros());
  }

  private void produceAndConsume(Target target, Size size, int round)
      throws IOException, InterruptedException {
    step(round, target, size.produceTitle());
    String topic = nextTopic(target, PARTITIONS);
    Clients.Produced produced =
        clients.produce(target, topic, size.bytes, share(target, seconds * perSecond(size)));
    String workload = size.produceTitle();
    log.add(workload, target.name(), "MiB/s", produced.mibPerSecond());
    log.add(workload, target.name(), "records/s", produced.recordsPerSecond());
    log.add(workload, target.name(), "p50 ms in the producer", produced.p50Millis());
    log.add(workload, target.name(), "p99 ms in the producer", produced.p99Millis());
    PageCache.writeBack(context.scratch().path());
    if (!target.name().equals(KAFKA_SYNCED)) {
      step(round, target, size.consumeTitle());
      Clients.Consumed consumed = clients.consume(target, topic, PARTITIONS);
      log.add(size.consumeTitle(), target.name(), "MiB/s", consumed.mibPerSecond());
      log.add(size.consumeTitle(), target.name(), "records/s", consumed.recordsPerSecond());
      if (scale == Scale.CLUSTER && size == Size.KIB) {
        step(round, target, TOOL);
        long records = seconds * perSecond(size);
        log.add(
            TOOL,
            target.name(),
            "MiB/s",
            clients.consumerPerformance(target, topic, records).mibPerSecond());
      }
    }
    target.deleteTopic(topic);
    PageCache.writeBack(context.scratch().path());
  }

  /// Floe alone.
  private void promises(Target floe, int round) throws IOException, InterruptedException {
    List<Double> rates = log.get(Size.KIB.produceTitle(), floe.name(), "records/s").rounds();
    throttled(floe, LOADED, (int) (LOAD_SHARE * rates.getLast()), round);
    step(round, floe, NEIGHBOUR + ", alone and beside a busy topic");
    String quiet = nextTopic(floe, 1);
    String busy = nextTopic(floe, 1);
    Clients.Neighbours p99 = clients.neighbours(floe, quiet, busy, leadSeconds, seconds);
    log.add(NEIGHBOUR, floe.name(), "p99 ms alone", p99.aloneMillis());
    log.add(NEIGHBOUR, floe.name(), "p99 ms beside a busy topic", p99.besideMillis());
    log.add(NEIGHBOUR, floe.name(), "p99 ms added by it", p99.besideMillis() - p99.aloneMillis());
    floe.deleteTopic(quiet);
    floe.deleteTopic(busy);
    PageCache.writeBack(context.scratch().path());
  }

  private void throttled(Target target, String workload, int perSecond, int round)
      throws IOException, InterruptedException {
    step(round, target, workload);
    String topic = nextTopic(target, PARTITIONS);
    Clients.Produced produced =
        clients.produce(
            target,
            topic,
            Size.KIB.bytes,
            (long) perSecond * (leadSeconds + seconds),
            (long) perSecond * leadSeconds,
            perSecond);
    log.add(workload, target.name(), "records/s", produced.recordsPerSecond());
    log.add(workload, target.name(), "p50 ms", produced.p50Millis());
    log.add(workload, target.name(), "p99 ms", produced.p99Millis());
    target.deleteTopic(topic);
    PageCache.writeBack(context.scratch().path());
  }

  private void latency(Target target, int round) throws IOException, InterruptedException {
    step(round, target, LATENCY);
    String topic = nextTopic(target, 1);
    Clients.Latency latency = clients.latency(target, topic, leadSeconds, seconds);
    log.add(LATENCY, target.name(), "p50 ms", latency.p50Millis());
    log.add(LATENCY, target.name(), "p99 ms", latency.p99Millis());
    log.add(LATENCY, target.name(), "p99.9 ms", latency.p999Millis());
    log.add(LATENCY, target.name(), "records", (double) latency.records());
    target.deleteTopic(topic);
    PageCache.writeBack(context.scratch().path());
  }

  private void step(int round, Target target, String workload) {
    context.progress().step("round %d: %s, %s".formatted(round, target.name(), workload));
  }

  private void figures(Server server) throws IOException, InterruptedException {
    context.progress().step("what " + server.name() + " takes when idle");
    Thread.sleep(isQuick ? Duration.ofSeconds(1) : IDLE_SETTLE);
    ProcessFigures figures =
        ProcessFigures.of(server.pid(), isQuick ? Duration.ofSeconds(2) : IDLE_WINDOW);
    String workload = "idle after the load, heap limited to 1 GiB";
    log.add(workload, server.name(), "RSS MiB", figures.rssMiB());
    log.add(workload, server.name(), "live heap MiB", figures.heapMiB());
    log.add(workload, server.name(), "CPU % of a core", figures.idleCpuPercent());
  }

  private Report report(FloeServer floe) {
    List<Ratio> ratios = new ArrayList<>();
    for (Size size : Size.values()) {
      String produce = size.produceTitle();
      boolean isKib = size == Size.KIB;
      ratios.add(
          ratio(
              produce,
              "MiB/s",
              KAFKA,
              Direction.AT_LEAST,
              isKib ? scale.kibUnsynced : scale.smallUnsynced));
      ratios.add(
          ratio(
              produce,
              "MiB/s",
              KAFKA_SYNCED,
              Direction.AT_LEAST,
              isKib ? scale.kibSynced : scale.smallSynced));
      ratios.add(ratio(size.consumeTitle(), "MiB/s", KAFKA, Direction.AT_LEAST, 1));
    }
    ratios.add(ratio(LATENCY, "p99 ms", KAFKA_SYNCED, Direction.AT_MOST, 1));
    boolean isCluster = scale == Scale.CLUSTER;
    ratios.add(
        ratio(LATENCY, "p50 ms", KAFKA_SYNCED, isCluster ? Direction.AT_MOST : Direction.NONE, 1));
    if (isCluster) {
      ratios.add(ratio(TOOL, "MiB/s", KAFKA, Direction.AT_LEAST, 1));
      ratios.add(ratio(THROTTLED, "p99 ms", KAFKA, Direction.AT_MOST, 1));
      ratios.add(ratio(THROTTLED, "p99 ms", KAFKA_SYNCED, Direction.NONE, 0));
    }
    ratios.add(ratio(LATENCY, "p99.9 ms", KAFKA_SYNCED, Direction.NONE, 0));
    ratios.add(ratio(LATENCY, "p99 ms", KAFKA, Direction.NONE, 0));
    List<Series> series = log.series();
    return new Report(
        scale.command,
        context.command(),
        !isQuick,
        context.machine(),
        Map.of(
            "io",
            floe.ioName(),
            "producer",
            "ProducerPerformance, acks=all linger.ms=5 batch.size=131072; not counted: the first tenth,"
                + " at a steady rate the first %d s".formatted(leadSeconds),
            "records",
            "1 KiB: %d, 100 B: %d; a third with flush.messages=1"
                .formatted(seconds * perSecond(Size.KIB), seconds * perSecond(Size.SMALL)),
            "warmUpRecords",
            isQuick
                ? "few"
                : "1 KiB: %d, 100 B: %d, for each server"
                    .formatted(warmUpRecords(Size.KIB), warmUpRecords(Size.SMALL)),
            "floeFlags",
            FLOE_FLAGS,
            "kafkaFlags",
            String.join(" ", HEAP_FLAGS) + " and those of its start script",
            "consumer",
            "default settings, assign, whole topic, Kafka's from the page cache"),
        series,
        ratios,
        List.of(
            Limit.atLeast(
                log.get(Size.KIB.produceTitle(), FLOE, "records/s"), SYNCED_PER_SECOND_MIN),
            Limit.atMost(log.get(LOADED, FLOE, "p99 ms"), P99_MILLIS_MAX),
            Limit.atMost(log.get(NEIGHBOUR, FLOE, "p99 ms added by it"), ADDED_MILLIS_MAX)));
  }

  private Ratio ratio(
      String workload, String quantity, String base, Direction direction, double target) {
    return Ratio.of(
        log.get(workload, FLOE, quantity), log.get(workload, base, quantity), direction, target);
  }
}
