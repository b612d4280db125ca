package io.floe.bench.node;

import static io.floe.bench.node.ServerReport.DEVICE;
import static io.floe.bench.node.ServerReport.KAFKA;
import static io.floe.bench.node.ServerReport.RATE;

import io.floe.bench.BenchContext;
import io.floe.bench.BenchException;
import io.floe.bench.ChartOption;
import io.floe.bench.OtherLoad;
import io.floe.bench.disk.BandwidthProbe;
import io.floe.bench.disk.FlushProbe;
import io.floe.bench.report.Report;
import io.floe.bench.report.Series;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `floe bench server`: Floe and Kafka under a load generator that costs little, beside what the
/// device can do. Both run all the time, and one is loaded at a time.
public final class ServerBenchmark {
  private static final int SECONDS = 3;
  private static final int NODES_MAX = 9;
  private static final double SETTLED_PERCENT = 5;
  private static final Duration WARM_UP_STEP = Duration.ofSeconds(2);
  private static final Duration WARM_UP_MAX = Duration.ofMinutes(4);

  /// Otherwise a step would overwrite the files of the previous step's topic, which is faster than
  /// filling new ones.
  private static final List<String> NO_RECYCLING = List.of("--set", "floe.store.pool-files-max=0");

  /// What is measured.
  public static final class Options {
    @Option(
        names = "--nodes",
        paramLabel = "N",
        description =
            "Nodes of each system, and replicas of each partition (default: ${DEFAULT-VALUE}).")
    int nodes;

    @Option(
        names = "--only",
        split = ",",
        paramLabel = "WORKLOAD",
        description = "Some of bulk (with the reads), small, wide, lone, idempotent and lz4.")
    List<ServerWorkload> only = new ArrayList<>();

    @Mixin ChartOption charts = new ChartOption();

    public Options(int nodes) {
      this.nodes = nodes;
    }
  }

  private final BenchContext context;
  private final Options options;
  private final Path disk;
  private final Duration step;
  private final List<ServerWorkload> workloads;
  private final List<ServerWorkload> paced;
  private final ServerReport report;
  private final Map<String, String> settings = new TreeMap<>();

  private ServerBenchmark(BenchContext context, Options options) {
    this.context = context;
    this.options = options;
    disk = context.scratch().path();
    step = Duration.ofSeconds(context.options().seconds(SECONDS));
    workloads =
        options.only.isEmpty()
            ? List.of(ServerWorkload.values()).stream()
                .filter(each -> options.nodes == 1 || each != ServerWorkload.WIDE)
                .toList()
            : options.only.stream().distinct().toList();
    paced =
        workloads.stream()
            .filter(each -> each == ServerWorkload.BULK || each == ServerWorkload.SMALL)
            .toList();
    report = new ServerReport(options.nodes);
  }

  public static Report run(BenchContext context, Options options)
      throws IOException, InterruptedException {
    if (options.nodes < 1 || options.nodes > NODES_MAX) {
      throw new BenchException("--nodes " + options.nodes + ": must be from 1 to " + NODES_MAX);
    }
    options.charts.prepare();
    return new ServerBenchmark(context, options).run();
  }

  private Report run() throws IOException, InterruptedException {
    context.progress().step("starting Floe and Kafka");
    try (FloeServer floe =
            FloeServer.start(
                context.home(),
                context.scratch().directory("floe"),
                context.options().nodeFlags(FloeServer.FLAGS),
                options.nodes,
                NO_RECYCLING);
        KafkaServer kafka =
            KafkaServer.start(
                context.scratch().directory("kafka"), KafkaServer.HEAP_FLAGS, options.nodes);
        LoadedTarget own = new LoadedTarget(new Target(ServerReport.FLOE, floe, Map.of()), disk);
        LoadedTarget unsynced = new LoadedTarget(new Target(KAFKA, kafka, Map.of()), disk);
        LoadedTarget synced =
            new LoadedTarget(
                new Target(ServerReport.KAFKA_SYNCED, kafka, Map.of("flush.messages", "1")),
                disk)) {
      settings.put("io", floe.ioName());
      if (!context.options().isQuick()) {
        for (LoadedTarget target : List.of(own, synced, unsynced)) {
          warmUp(target, target.equals(synced) ? Duration.ZERO : WARM_UP_MAX);
        }
      }
      for (int round = 0; round < context.options().rounds(); round++) {
        for (ServerWorkload workload : workloads) {
          highestRate(workload, inTurn(List.of(own, unsynced, synced), round), round);
        }
      }
      for (int round = 0; round < context.options().rounds(); round++) {
        for (ServerWorkload workload : paced) {
          halfRate(workload, inTurn(List.of(own, unsynced), round), round);
        }
      }
    }
    report.draw(options.charts, workloads, paced);
    workloads.forEach(
        each -> settings.put(each.title(), each.partitions + " partitions, " + each.load));
    settings.put("floe", FloeServer.FLAGS + " " + String.join(" ", NO_RECYCLING));
    return new Report(
        "server",
        context.command() + " --nodes " + options.nodes + onlyAsArgument(),
        !context.options().isQuick(),
        context.machine(),
        settings,
        report.log.series(),
        report.ratios(workloads, paced),
        List.of());
  }

  private String onlyAsArgument() {
    return options.only.isEmpty()
        ? ""
        : workloads.stream()
            .map(ServerWorkload::title)
            .collect(Collectors.joining(",", " --only ", ""));
  }

  private static List<LoadedTarget> inTurn(List<LoadedTarget> targets, int round) {
    List<LoadedTarget> order = new ArrayList<>(targets);
    Collections.rotate(order, -round);
    return order;
  }

  /// Goes through all workloads, at least once, until the JIT compilers take little of the CPU.
  private void warmUp(LoadedTarget target, Duration limit)
      throws IOException, InterruptedException {
    long beganNanos = System.nanoTime();
    double percent = 100;
    do {
      context.progress().step("warm-up: %s, JIT at %.0f %%".formatted(target.name(), percent));
      CpuTime before = target.cpuTime();
      for (ServerWorkload workload : workloads) {
        // Most code is compiled by the count of its calls, which small requests raise fastest.
        int steps = workload == ServerWorkload.SMALL ? 4 : 1;
        var _ = target.produce(workload, 0, WARM_UP_STEP.multipliedBy(steps));
        if (workload == ServerWorkload.BULK) {
          var _ = target.consume(workload);
        }
        target.cleanUp(workload);
      }
      percent = target.cpuTime().since(before).compilingPercent();
    } while (percent > SETTLED_PERCENT && System.nanoTime() - beganNanos < limit.toNanos());
    settings.put(
        "warm-up of " + target.name(),
        "%d s, until JIT took %.0f %% of the CPU"
            .formatted(Duration.ofNanos(System.nanoTime() - beganNanos).toSeconds(), percent));
  }

  private void highestRate(ServerWorkload workload, List<LoadedTarget> order, int round)
      throws IOException, InterruptedException {
    String title = workload.title();
    if (workload == ServerWorkload.BULK) {
      double recordsPerMib = (double) (1 << 20) / workload.load.recordBytes() / options.nodes;
      report.log.add(title, DEVICE, RATE, BandwidthProbe.mibPerSecond(disk) * recordsPerMib);
    } else if (workload == ServerWorkload.LONE) {
      report.log.add(title, DEVICE, ServerReport.P50, FlushProbe.run(disk).p50Micros() / 1e3);
    }
    OtherLoad others = OtherLoad.begin();
    for (LoadedTarget target : order) {
      context.progress().step("round %d: %s, %s".formatted(round + 1, title, target.name()));
      report.add(title, target.name(), target.produce(workload, 0, step));
      if (workload == ServerWorkload.BULK && !target.name().equals(ServerReport.KAFKA_SYNCED)) {
        report.add(ServerReport.READ, target.name(), target.consume(workload));
        report.add(ServerReport.READ_AGAIN, target.name(), target.consume(workload));
      }
      target.cleanUp(workload);
    }
    report.log.add(title, Series.OTHERS, "CPU % of a core", others.percentSinceBegin());
  }

  private void halfRate(ServerWorkload workload, List<LoadedTarget> order, int round)
      throws IOException, InterruptedException {
    String title = ServerReport.atHalfRate(workload);
    long rate = Math.round(report.log.get(workload.title(), KAFKA, RATE).spread().median() / 2);
    for (LoadedTarget target : order) {
      context.progress().step("round %d: %s, %s".formatted(round + 1, title, target.name()));
      report.add(title, target.name(), target.produce(workload, rate, step.multipliedBy(2)));
      target.cleanUp(workload);
    }
  }
}
