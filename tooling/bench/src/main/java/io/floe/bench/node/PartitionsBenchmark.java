package io.floe.bench.node;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.LoadGenerator;
import io.floe.adminclient.LoadResult;
import io.floe.adminclient.ProduceLoad;
import io.floe.adminclient.TopicDescription;
import io.floe.bench.BenchContext;
import io.floe.bench.BenchException;
import io.floe.bench.report.Report;
import io.floe.bench.report.RoundLog;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.net.Networks;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/// `floe bench partitions`: what more active partitions cost three nodes, in throughput, latency,
/// memory and failover time. The counts share a cluster, and each has its own topic.
public final class PartitionsBenchmark {
  private static final int NODES = 3;
  private static final int SECONDS = 5;
  private static final Duration WARM_UP_MAX = Duration.ofMinutes(2);
  private static final Duration WARM_UP_STEP = Duration.ofSeconds(15);
  private static final double SETTLED_PERCENT = 10;
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final ProduceLoad LOAD = ServerWorkload.WIDE.load;

  /// What is measured.
  public static final class Options {
    @Option(
        names = "--partitions",
        split = ",",
        paramLabel = "N",
        defaultValue = "100,1000,10000",
        description = "The partition counts (default: ${DEFAULT-VALUE}).")
    List<Integer> counts = new ArrayList<>();
  }

  private final BenchContext context;
  private final RoundLog log = new RoundLog();

  private PartitionsBenchmark(BenchContext context) {
    this.context = context;
  }

  public static Report run(BenchContext context, Options options)
      throws IOException, InterruptedException {
    PartitionsBenchmark benchmark = new PartitionsBenchmark(context);
    benchmark.measure(options.counts.stream().sorted().distinct().toList());
    return new Report(
        "partitions",
        context.command()
            + options.counts.stream()
                .map(String::valueOf)
                .collect(Collectors.joining(",", " --partitions ", "")),
        !context.options().isQuick(),
        context.machine(),
        Map.of("load", LOAD.toString(), "floe", FloeServer.FLAGS),
        benchmark.log.series(),
        List.of(),
        List.of());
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
            warmUp(
                cluster, generator, partitions == counts.getFirst() ? WARM_UP_MAX : WARM_UP_STEP);
          }
          underLoad(title(partitions), cluster, generator);
          connection.topics().delete(topic);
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

  private void warmUp(TestCluster cluster, LoadGenerator generator, Duration limit)
      throws IOException {
    long beganNanos = System.nanoTime();
    double percent;
    do {
      CpuTime before = cpuTime(cluster);
      var _ = generator.produce(LOAD, WARM_UP_STEP, _ -> {});
      percent = cpuTime(cluster).since(before).compilingPercent();
      context.progress().step("warm-up: JIT at %.0f %%".formatted(percent));
    } while (percent > SETTLED_PERCENT && System.nanoTime() - beganNanos < limit.toNanos());
  }

  private void underLoad(String title, TestCluster cluster, LoadGenerator generator)
      throws IOException, InterruptedException {
    Duration step = Duration.ofSeconds(context.options().seconds(SECONDS));
    for (int round = 0; round < context.options().rounds(); round++) {
      context.progress().step(title + ": round " + (round + 1));
      CpuTime before = cpuTime(cluster);
      LoadResult highest = generator.produce(LOAD, step, _ -> {});
      add(title, "JIT % of server CPU", cpuTime(cluster).since(before).compilingPercent());
      add(title, "records/s", highest.recordsPerSecond());
      add(title, "p99 ms", highest.latencyMillis(99));
      long half = Math.max(1, Math.round(highest.recordsPerSecond() / 2));
      LoadResult paced = generator.produce(LOAD.atRate(half), step, _ -> {});
      add(title, "p99 ms at half that rate", paced.latencyMillis(99));
    }
    for (int node : cluster.ids()) {
      long pid = cluster.node(node).pid();
      add(title, "RSS MiB of each node", ProcessFigures.rssMiB(pid));
      add(title, "live heap MiB of each node", ProcessFigures.heapMiB(pid));
    }
  }

  /// Kills the node that leads the most partitions, except node 1, which the client is connected
  /// to.
  private void failover(
      String title, TestCluster cluster, LoadGenerator generator, TopicDescription topic)
      throws InterruptedException {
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
    generator.produceToEveryPartition(LOAD, LIMIT);
    add(title, "failover s", (double) (System.nanoTime() - beganNanos) / 1e9);
  }

  private void add(String title, String quantity, double value) {
    log.add(title, FloeServer.NAME, quantity, value);
  }
}
