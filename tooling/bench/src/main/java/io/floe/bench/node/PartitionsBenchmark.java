package io.floe.bench.node;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.LoadGenerator;
import io.floe.adminclient.LoadResult;
import io.floe.adminclient.ProduceLoad;
import io.floe.adminclient.TopicDescription;
import io.floe.bench.BenchContext;
import io.floe.bench.BenchException;
import io.floe.bench.OtherLoad;
import io.floe.bench.disk.FreeSpace;
import io.floe.bench.disk.ScratchDirectory;
import io.floe.bench.report.Limit;
import io.floe.bench.report.Report;
import io.floe.bench.report.RoundLog;
import io.floe.bench.report.Series;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.net.Networks;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/// `floe bench partitions`: what more active partitions cost three nodes, in throughput, latency,
/// memory and failover time. Under load the counts share a cluster, and each has its own topic.
/// [PartitionFailover] compares failover with Kafka's.
public final class PartitionsBenchmark {
  private static final int NODES = 3;
  private static final int FEW = 100;
  private static final int MANY = 10_000;
  private static final int SECONDS = 5;
  private static final Duration WARM_UP_MAX = Duration.ofMinutes(3);
  private static final Duration WARM_UP_STEP = Duration.ofSeconds(10);

  /// The rate is level when it has risen by at most this factor in so many steps.
  private static final double RISE_MAX = 1.05;

  private static final int LEVEL_STEPS = 2;

  /// Segments are flushed within a minute of their last append.
  private static final Duration SETTLING = Duration.ofSeconds(65);

  private static final Duration IDLE = Duration.ofSeconds(10);
  private static final double SETTLED_PERCENT = 10;
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final String RATE = "records/s";
  private static final String FIRST_RATE = "records/s in the first 10 s";
  private static final String IDLE_CPU = "idle CPU of a node, % of a core";
  private static final String LEADERS = "until all have leaders, s";
  private static final ProduceLoad LOAD = ServerWorkload.WIDE.load;

  /// A group of measurements that can run by itself.
  enum Part {
    LOAD,
    FAILOVER,
    TURNS;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// What is measured.
  public static final class Options {
    @Option(
        names = "--partitions",
        split = ",",
        paramLabel = "N",
        defaultValue = "100,1000,10000",
        description = "The partition counts (default: ${DEFAULT-VALUE}).")
    List<Integer> counts = new ArrayList<>();

    @Option(
        names = "--parts",
        split = ",",
        paramLabel = "NAME",
        defaultValue = "load,failover,turns",
        description = {
          "load (rate, latency and memory), failover (wait and CPU time beside Kafka, at most 3 rounds),"
              + " or turns (SIGKILL of each node in turn, always with 1,000 partitions).",
          "Default: ${DEFAULT-VALUE}."
        })
    List<Part> parts = new ArrayList<>();
  }

  private final BenchContext context;
  private final RoundLog log = new RoundLog();

  private PartitionsBenchmark(BenchContext context) {
    this.context = context;
  }

  public static Report run(BenchContext context, Options options)
      throws IOException, InterruptedException {
    PartitionsBenchmark benchmark = new PartitionsBenchmark(context);
    List<Integer> counts = options.counts.stream().sorted().distinct().toList();
    List<Part> parts = options.parts.stream().sorted().distinct().toList();
    List<Limit> limits = new ArrayList<>();
    Map<String, String> settings = new HashMap<>(Map.of("floe", FloeServer.FLAGS));
    if (parts.contains(Part.LOAD)) {
      benchmark.measure(counts);
      settings.put("load", LOAD.toString());
      if (!context.options().isQuick() && counts.getFirst() == FEW && counts.getLast() == MANY) {
        limits.addAll(benchmark.limits());
      }
    }
    PartitionFailover failover = new PartitionFailover(context, benchmark.log);
    if (parts.contains(Part.FAILOVER)) {
      for (int partitions : counts) {
        failover.measure(partitions);
      }
      settings.put("first failover", PartitionFailover.METHOD);
      limits.addAll(failover.limits());
    }
    List<Series> series = new ArrayList<>(benchmark.log.series());
    if (parts.contains(Part.TURNS)) {
      Report turns = killEachNodeInTurn(context);
      turns.settings().forEach((name, value) -> settings.put("kills in turn: " + name, value));
      series.addAll(turns.series());
      limits.addAll(turns.limits());
    }
    return new Report(
        "partitions",
        context.command() + option("partitions", options.counts) + option("parts", parts),
        !context.options().isQuick(),
        context.machine(),
        settings,
        series,
        failover.ratios(),
        limits);
  }

  private static String option(String name, List<?> values) {
    return values.stream()
        .map(String::valueOf)
        .collect(Collectors.joining(",", " --" + name + " ", ""));
  }

  private static Report killEachNodeInTurn(BenchContext context)
      throws IOException, InterruptedException {
    // That benchmark starts its cluster in the directory that the load has used.
    ScratchDirectory.delete(context.scratch().directory("floe"));
    FailoverBenchmark.Options options = new FailoverBenchmark.Options();
    options.scenarios = List.of(FailoverBenchmark.Scenario.WIDE_TURNS);
    return FailoverBenchmark.run(context, options);
  }

  private List<Limit> limits() {
    double warmRate = series(FEW, RATE).spread().median();
    String kept = "rate over that with " + title(FEW);
    String cold = "first rate over the warm rate";
    add(title(MANY), kept, series(MANY, RATE).spread().median() / warmRate);
    add(title(FEW), cold, series(FEW, FIRST_RATE).spread().median() / warmRate);
    return List.of(
        Limit.atLeast(series(MANY, kept), 0.5),
        Limit.atLeast(series(FEW, cold), 0.5),
        Limit.atMost(series(MANY, LEADERS), 5),
        Limit.atMost(series(MANY, IDLE_CPU), 10));
  }

  private Series series(int partitions, String quantity) {
    return log.get(title(partitions), FloeServer.NAME, quantity);
  }

  private void measure(List<Integer> counts) throws IOException, InterruptedException {
    context.progress().step("starting Floe");
    String[] flags = context.options().nodeFlags(FloeServer.FLAGS).split(" +", -1);
    try (TestCluster cluster =
        new TestCluster(
            Networks.loopback(),
            context.scratch().directory("floe"),
            ClusterOptions.of(NODES).withJavaOptions(flags))) {
      cluster.form(NODES);
      try (ClusterConnection connection = cluster.connect(1)) {
        for (int partitions : counts) {
          String topic = "load-" + partitions;
          LoadGenerator generator = create(connection, topic, partitions);
          if (!context.options().isQuick()) {
            warmUp(title(partitions), cluster, generator);
          }
          underLoad(title(partitions), cluster, generator);
          if (partitions == counts.getLast() && !context.options().isQuick()) {
            idle(title(partitions), cluster);
          }
          connection.topics().delete(topic);
          FreeSpace.awaitLevel(cluster.directory());
        }
        // Last, because a restarted node has to compile its code again.
        for (int partitions : counts) {
          for (int node = 1; node <= NODES; node++) {
            if (!cluster.ids().contains(node)) {
              var _ = cluster.launch(node);
              cluster.awaitAllReady();
            }
          }
          String topic = "failover-" + partitions;
          LoadGenerator generator = create(connection, topic, partitions);
          failover(title(partitions), cluster, generator, connection.topics().describe(topic));
          connection.topics().delete(topic);
        }
      }
    }
  }

  private static String title(int partitions) {
    return "%,d partitions".formatted(partitions);
  }

  private LoadGenerator create(ClusterConnection connection, String topic, int partitions)
      throws InterruptedException {
    context.progress().step("creating " + topic);
    var _ = connection.topics().create(topic, partitions, NODES, Map.of());
    LoadedTarget.awaitTopic(connection, topic, LOAD);
    return connection.loadGenerator(topic);
  }

  private static CpuTime cpuTime(TestCluster cluster) throws IOException {
    return CpuTime.of(cluster.ids().stream().map(id -> cluster.node(id).pid()).toList());
  }

  /// Loads the topic until the compilers are done and the rate has stopped rising.
  private void warmUp(String title, TestCluster cluster, LoadGenerator generator)
      throws IOException {
    long beganNanos = System.nanoTime();
    List<Double> rates = new ArrayList<>();
    boolean isLevel;
    do {
      CpuTime before = cpuTime(cluster);
      double rate = generator.produce(LOAD, WARM_UP_STEP, _ -> {}).recordsPerSecond();
      double percent = cpuTime(cluster).since(before).compilingPercent();
      context.progress().step("warm-up: %.0f records/s, JIT at %.0f %%".formatted(rate, percent));
      isLevel =
          percent <= SETTLED_PERCENT
              && rates.size() >= LEVEL_STEPS
              && rate <= RISE_MAX * rates.get(rates.size() - LEVEL_STEPS);
      rates.add(rate);
    } while (!isLevel && System.nanoTime() - beganNanos < WARM_UP_MAX.toNanos());
    add(title, FIRST_RATE, rates.getFirst());
    add(title, "warm-up s", (double) (System.nanoTime() - beganNanos) / 1e9);
  }

  /// The CPU time of the nodes, once write-back has ended.
  private void idle(String title, TestCluster cluster) throws IOException, InterruptedException {
    context.progress().step(title + ": idle");
    Thread.sleep(SETTLING);
    CpuTime before = cpuTime(cluster);
    Thread.sleep(IDLE);
    long usedNanos = cpuTime(cluster).since(before).all().toNanos();
    add(title, IDLE_CPU, 100.0 * usedNanos / NODES / IDLE.toNanos());
  }

  private void underLoad(String title, TestCluster cluster, LoadGenerator generator)
      throws IOException, InterruptedException {
    Duration step = Duration.ofSeconds(context.options().seconds(SECONDS));
    for (int round = 0; round < context.options().rounds(); round++) {
      context.progress().step(title + ": round " + (round + 1));
      context.quietRounds().run(log, title, () -> round(title, cluster, generator, step));
    }
    for (int node : cluster.ids()) {
      long pid = cluster.node(node).pid();
      add(title, "RSS MiB of each node", ProcessFigures.rssMiB(pid));
      add(title, "live heap MiB of each node", ProcessFigures.heapMiB(pid));
    }
  }

  private double round(String title, TestCluster cluster, LoadGenerator generator, Duration step)
      throws IOException {
    OtherLoad others = OtherLoad.begin();
    CpuTime before = cpuTime(cluster);
    LoadResult highest = generator.produce(LOAD, step, _ -> {});
    add(title, "JIT % of server CPU", cpuTime(cluster).since(before).compilingPercent());
    add(title, RATE, highest.recordsPerSecond());
    add(title, "p99 ms", highest.latencyMillis(99));
    long half = Math.max(1, Math.round(highest.recordsPerSecond() / 2));
    LoadResult paced = generator.produce(LOAD.atRate(half), step, _ -> {});
    add(title, "p99 ms at half that rate", paced.latencyMillis(99));
    return others.percentSinceBegin();
  }

  /// Kills the node that leads the most partitions, except node 1, which the client is connected
  /// to.
  private void failover(
      String title, TestCluster cluster, LoadGenerator generator, TopicDescription topic)
      throws IOException, InterruptedException {
    context.progress().step(title + ": failover");
    Map<Integer, Long> led =
        topic.partitions().stream()
            .map(TopicDescription.PartitionDescription::leader)
            .filter(leader -> leader > 1)
            .collect(Collectors.groupingBy(leader -> leader, Collectors.counting()));
    if (led.isEmpty()) {
      throw new BenchException(title + ": node 1 leads all of them");
    }
    Map.Entry<Integer, Long> victim = Collections.max(led.entrySet(), Map.Entry.comparingByValue());
    add(title, "led by the killed node", victim.getValue().doubleValue());
    generator.produceToEveryPartition(LOAD, LIMIT);
    long beganNanos = System.nanoTime();
    cluster.kill(victim.getKey());
    new FailoverTopic(topic.name(), topic.partitions().size())
        .awaitLeadersWithout(cluster.kafka(1), victim.getKey());
    add(title, LEADERS, (double) (System.nanoTime() - beganNanos) / 1e9);
    generator.produceToEveryPartition(LOAD, LIMIT);
    add(title, "until all have taken a batch, s", (double) (System.nanoTime() - beganNanos) / 1e9);
  }

  private void add(String title, String quantity, double value) {
    log.add(title, FloeServer.NAME, quantity, value);
  }
}
