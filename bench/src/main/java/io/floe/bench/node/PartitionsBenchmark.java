package io.floe.bench.node;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.LoadGenerator;
import io.floe.adminclient.LoadResult;
import io.floe.adminclient.ProduceLoad;
import io.floe.bench.BenchContext;
import io.floe.bench.disk.ScratchDirectory;
import io.floe.bench.report.Report;
import io.floe.bench.report.RoundLog;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.net.Networks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/// `floe bench partitions`: what more active partitions cost three nodes, in throughput, latency,
/// memory and failover time. Each count gets a new cluster.
public final class PartitionsBenchmark {
  private static final int NODES = 3;
  private static final int SECONDS = 5;
  private static final String TOPIC = "wide";
  private static final Duration WARM_UP = Duration.ofSeconds(45);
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
    for (int partitions : options.counts) {
      benchmark.measure(partitions);
    }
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

  private void measure(int partitions) throws IOException, InterruptedException {
    String title = "%,d partitions".formatted(partitions);
    context.progress().step(title + ": starting and warming up");
    Path directory = context.scratch().directory("floe");
    String[] flags = context.options().nodeFlags(FloeServer.FLAGS).split(" +", -1);
    try (TestCluster cluster =
        new TestCluster(
            Networks.loopback(), directory, ClusterOptions.of(NODES).withJavaOptions(flags))) {
      cluster.form(NODES);
      try (ClusterConnection connection = cluster.connect(1)) {
        var _ = connection.topics().create(TOPIC, partitions, NODES, Map.of());
        LoadedTarget.awaitTopic(connection, TOPIC, LOAD);
        LoadGenerator generator = connection.loadGenerator(TOPIC);
        Duration step = Duration.ofSeconds(context.options().seconds(SECONDS));
        var _ = generator.produce(LOAD, context.options().isQuick() ? step : WARM_UP, _ -> {});
        for (int round = 0; round < context.options().rounds(); round++) {
          context.progress().step(title + ": round " + (round + 1));
          throughput(title, generator, step);
        }
        for (int node : cluster.ids()) {
          long pid = cluster.node(node).pid();
          log.add(title, FloeServer.NAME, "RSS MiB of each node", ProcessFigures.rssMiB(pid));
          log.add(
              title, FloeServer.NAME, "live heap MiB of each node", ProcessFigures.heapMiB(pid));
        }
        context.progress().step(title + ": failover");
        generator.produceToEveryPartition(LOAD, LIMIT);
        long beganNanos = System.nanoTime();
        cluster.kill(NODES);
        generator.produceToEveryPartition(LOAD, LIMIT);
        log.add(
            title, FloeServer.NAME, "failover s", (double) (System.nanoTime() - beganNanos) / 1e9);
      }
    }
    ScratchDirectory.delete(directory);
  }

  private void throughput(String title, LoadGenerator generator, Duration step) {
    LoadResult highest = generator.produce(LOAD, step, _ -> {});
    log.add(title, FloeServer.NAME, "records/s", highest.recordsPerSecond());
    log.add(title, FloeServer.NAME, "p99 ms", highest.latencyMillis(99));
    long half = Math.max(1, Math.round(highest.recordsPerSecond() / 2));
    LoadResult paced = generator.produce(LOAD.atRate(half), step, _ -> {});
    log.add(title, FloeServer.NAME, "p99 ms at half that rate", paced.latencyMillis(99));
  }
}
