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
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `floe bench server`: Floe and Kafka under a load generator that costs little, beside what the
/// device can do. Both run all the time, and one is loaded at a time. Encryption is set when a node
/// starts, so that workload gets servers of its own after the others have stopped.
public final class ServerBenchmark {
  private static final int SECONDS = 3;
  private static final int NODES_MAX = 9;
  private static final Duration WARM_UP_STEP = Duration.ofSeconds(2);

  /// Steady and its like send 120 requests a second, and a p99 needs a thousand.
  private static final int STEADY_STEPS = 4;

  /// Otherwise a step would overwrite the files of the previous step's topic, which is faster than
  /// filling new ones.
  static final List<String> NO_RECYCLING = List.of("--set", "floe.store.pool-files-max=0");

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
        description =
            "Some of bulk (with the reads), small, wide, many, lone, mixed, skewed, steady, spread,"
                + " deletion, idempotent and lz4, and for a cluster loss, delay and encrypted."
                + " With --rented: bulk, usual, backlog, journal, written, deletion and backfill, or for a cluster link, repair and latency.")
    List<ServerWorkload> only = new ArrayList<>();

    @Option(
        names = "--rented",
        description =
            "Give each node a capped volume, and in a cluster a capped link with a round trip of 1 ms. Needs root.")
    boolean isRented;

    @Mixin WarmUp warmUp = new WarmUp();

    @Mixin ChartOption charts = new ChartOption();

    public Options(int nodes) {
      this.nodes = nodes;
    }

    public boolean isRented() {
      return isRented;
    }

    String asArguments() {
      return (isRented ? " --rented" : "")
          + " --nodes "
          + nodes
          + warmUp.asArgument()
          + (only.isEmpty()
              ? ""
              : only.stream()
                  .map(ServerWorkload::title)
                  .collect(Collectors.joining(",", " --only ", "")));
    }
  }

  private final BenchContext context;
  private final Options options;
  private final Path disk;
  private final Duration step;
  private final ServerLinks links;
  private final ServerReport report;
  private final Map<String, String> settings = new TreeMap<>();
  private final List<String> notes = new ArrayList<>();

  private ServerBenchmark(BenchContext context, Options options, ServerLinks links) {
    this.context = context;
    this.options = options;
    this.links = links;
    disk = context.scratch().path();
    step = Duration.ofSeconds(context.options().seconds(SECONDS));
    report = new ServerReport(options.nodes, links.isEthernet());
  }

  public static Report run(BenchContext context, Options options)
      throws IOException, InterruptedException {
    check(options);
    options.charts.prepare();
    if (options.isRented) {
      return RentedBenchmark.run(context, options);
    }
    try (ServerLinks links = ServerLinks.open(options.nodes)) {
      return new ServerBenchmark(context, options, links).run();
    }
  }

  private static void check(Options options) {
    if (options.nodes < 1 || options.nodes > NODES_MAX) {
      throw new BenchException("--nodes " + options.nodes + ": must be from 1 to " + NODES_MAX);
    }
    options.warmUp.check();
    for (ServerWorkload workload : options.only) {
      List<ServerWorkload> rented = ServerWorkload.rented(options.nodes);
      if (options.isRented && !rented.contains(workload)) {
        throw new BenchException(
            "--only %s: --rented with --nodes %d has only %s"
                .formatted(
                    workload.title(),
                    options.nodes,
                    rented.stream().map(ServerWorkload::title).collect(Collectors.joining(", "))));
      }
      if (!options.isRented && workload.needsRented()) {
        throw new BenchException("--only " + workload.title() + ": needs --rented");
      }
      if (options.nodes == 1 && workload.needsCluster()) {
        throw new BenchException("--only " + workload.title() + ": needs --nodes 2 or more");
      }
    }
  }

  private Report run() throws IOException, InterruptedException {
    note("network: " + links.describe());
    List<ServerWorkload> workloads = possibleWorkloads();
    List<ServerWorkload> plain = new ArrayList<>(workloads);
    boolean hasEncrypted = plain.remove(ServerWorkload.ENCRYPTED);
    if (!plain.isEmpty()) {
      measure(plain, false);
    }
    if (hasEncrypted) {
      measure(List.of(ServerWorkload.ENCRYPTED), true);
    }
    report.draw(options.charts, workloads, paced(workloads));
    workloads.forEach(
        each -> settings.put(each.title(), each.partitions + " partitions, " + each.load));
    settings.put("floe", FloeServer.FLAGS + " " + String.join(" ", NO_RECYCLING));
    return new Report(
        "server",
        context.command() + options.asArguments(),
        !context.options().isQuick(),
        context.machine(),
        settings,
        report.log.series(),
        report.ratios(workloads, paced(workloads)),
        List.of(),
        notes);
  }

  /// Says something at once, and again in the report's header.
  private void note(String text) {
    context.progress().step(text);
    notes.add(text);
  }

  private List<ServerWorkload> possibleWorkloads() throws IOException {
    List<ServerWorkload> asked =
        options.only.isEmpty()
            ? Stream.of(ServerWorkload.values())
                .filter(each -> each.isDefault(options.nodes))
                .toList()
            : options.only.stream().distinct().toList();
    List<ServerWorkload> possible = new ArrayList<>();
    for (ServerWorkload workload : asked) {
      Optional<String> obstacle = links.obstacle(workload);
      if (obstacle.isPresent()) {
        note(workload.title() + ": skipped, because " + obstacle.get());
      } else {
        possible.add(workload);
        workload.condition().ifPresent(text -> notes.add(workload.title() + ": bulk with " + text));
      }
    }
    if (possible.isEmpty()) {
      throw new BenchException("nothing to measure: " + String.join("; ", notes));
    }
    return possible;
  }

  /// The workloads that also run at a fixed rate.
  private static List<ServerWorkload> paced(List<ServerWorkload> workloads) {
    return workloads.stream()
        .filter(each -> each == ServerWorkload.BULK || each == ServerWorkload.SMALL)
        .toList();
  }

  /// Starts both systems, runs all rounds of some workloads, and stops them.
  private void measure(List<ServerWorkload> workloads, boolean isEncrypted)
      throws IOException, InterruptedException {
    String suffix = isEncrypted ? "-encrypted" : "";
    context.progress().step("starting Floe and Kafka" + (isEncrypted ? " with encryption" : ""));
    try (FloeServer floe = startFloe(context.scratch().directory("floe" + suffix), isEncrypted);
        KafkaServer kafka = startKafka(context.scratch().directory("kafka" + suffix), isEncrypted);
        LoadedTarget own = new LoadedTarget(new Target(ServerReport.FLOE, floe, Map.of()), disk);
        LoadedTarget unsynced = new LoadedTarget(new Target(KAFKA, kafka, Map.of()), disk);
        LoadedTarget synced =
            new LoadedTarget(
                new Target(ServerReport.KAFKA_SYNCED, kafka, Map.of("flush.messages", "1")),
                disk)) {
      settings.put("io", floe.ioName());
      String with = isEncrypted ? " with encryption" : "";
      WarmUp warmUp = options.warmUp;
      warmUp.run(context, "Floe" + with, floe, () -> warm(own, workloads)).ifPresent(notes::add);
      if (warmUp.limit(context).isPositive()) {
        // The same brokers as those without syncs, so one pass is enough.
        warm(synced, workloads.stream().filter(ServerWorkload::hasSyncedPeer).toList());
      }
      warmUp
          .run(context, "Kafka" + with, kafka, () -> warm(unsynced, workloads))
          .ifPresent(notes::add);
      for (int round = 0; round < context.options().rounds(); round++) {
        for (ServerWorkload workload : workloads) {
          List<LoadedTarget> targets =
              workload.hasSyncedPeer() ? List.of(own, unsynced, synced) : List.of(own, unsynced);
          runRound(workload, inTurn(targets, round), round);
        }
      }
      for (int round = 0; round < context.options().rounds(); round++) {
        for (ServerWorkload workload : paced(workloads)) {
          halfRate(workload, inTurn(List.of(own, unsynced), round), round);
        }
      }
    }
  }

  private FloeServer startFloe(Path directory, boolean isEncrypted)
      throws IOException, InterruptedException {
    Hosts hosts = links.floeHosts();
    NodeKeys keys = isEncrypted ? new NodeKeys(directory, hosts) : null;
    return FloeServer.start(
        context.home(),
        directory,
        context.options().nodeFlags(FloeServer.FLAGS),
        hosts,
        id ->
            keys == null
                ? NO_RECYCLING
                : Stream.concat(NO_RECYCLING.stream(), keys.floeOptions(id).stream()).toList());
  }

  private KafkaServer startKafka(Path directory, boolean isEncrypted)
      throws IOException, InterruptedException {
    Hosts hosts = links.kafkaHosts();
    NodeKeys keys = isEncrypted ? new NodeKeys(directory, hosts) : null;
    return KafkaServer.start(directory, KafkaServer.HEAP_FLAGS, hosts, keys);
  }

  static <T> List<T> inTurn(List<T> targets, int round) {
    List<T> order = new ArrayList<>(targets);
    Collections.rotate(order, -round);
    return order;
  }

  private void warm(LoadedTarget target, List<ServerWorkload> workloads)
      throws IOException, InterruptedException {
    for (ServerWorkload workload : workloads) {
      // Most code is compiled by the count of its calls, which small requests raise fastest.
      int steps = workload == ServerWorkload.SMALL ? 4 : 1;
      target.prepare(workload);
      links.impair(workload);
      var _ = target.produce(workload, 0, WARM_UP_STEP.multipliedBy(steps));
      var _ = links.restore(workload);
      if (workload == ServerWorkload.BULK) {
        var _ = target.consume(workload);
      }
      target.cleanUp(workload);
    }
  }

  private void runRound(ServerWorkload workload, List<LoadedTarget> order, int round)
      throws IOException, InterruptedException {
    String title = workload.title();
    if (workload == ServerWorkload.BULK) {
      double recordsPerMib = (double) (1 << 20) / workload.load.recordBytes() / options.nodes;
      report.log.add(title, DEVICE, RATE, BandwidthProbe.mibPerSecond(disk) * recordsPerMib);
    } else if (workload == ServerWorkload.LONE) {
      report.log.add(title, DEVICE, ServerReport.P50, FlushProbe.run(disk).p50Micros() / 1e3);
    }
    context.quietRounds().run(report.log, title, () -> attempt(workload, order, round));
  }

  private double attempt(ServerWorkload workload, List<LoadedTarget> order, int round)
      throws IOException, InterruptedException {
    String title = workload.title();
    OtherLoad others = OtherLoad.begin();
    for (LoadedTarget target : order) {
      context.progress().step("round %d: %s, %s".formatted(round + 1, title, target.name()));
      target.prepare(workload);
      links.impair(workload);
      produce(workload, target);
      links.restore(workload).ifPresent(loss -> report.add(title, target.name(), loss));
      if (workload == ServerWorkload.BULK && !target.name().equals(ServerReport.KAFKA_SYNCED)) {
        report.add(ServerReport.READ, target.name(), target.consume(workload));
        report.add(ServerReport.READ_AGAIN, target.name(), target.consume(workload));
      }
      target.cleanUp(workload);
    }
    return others.percentSinceBegin();
  }

  private void produce(ServerWorkload workload, LoadedTarget target)
      throws IOException, InterruptedException {
    String title = workload.title();
    long rate = workload.load.recordsPerSecond();
    Duration duration = rate == 0 || workload.isMixed() ? step : step.multipliedBy(STEADY_STEPS);
    LoadedTarget.Step result = target.produce(workload, rate, duration);
    if (workload == ServerWorkload.DELETION) {
      report.add(title, target.name() + ServerReport.UNDISTURBED, result);
      result = target.produceDuringDeletion(workload, target.fillForDeletion(), duration);
    }
    report.add(title, target.name(), result);
  }

  private void halfRate(ServerWorkload workload, List<LoadedTarget> order, int round)
      throws IOException, InterruptedException {
    String title = ServerReport.atHalfRate(workload);
    double lower =
        Math.min(
            report.log.get(workload.title(), ServerReport.FLOE, RATE).spread().median(),
            report.log.get(workload.title(), KAFKA, RATE).spread().median());
    long rate = Math.round(lower / 2);
    context
        .quietRounds()
        .run(
            report.log,
            title,
            () -> {
              OtherLoad others = OtherLoad.begin();
              for (LoadedTarget target : order) {
                context
                    .progress()
                    .step("round %d: %s, %s".formatted(round + 1, title, target.name()));
                report.add(
                    title, target.name(), target.produce(workload, rate, step.multipliedBy(2)));
                target.cleanUp(workload);
              }
              return others.percentSinceBegin();
            });
  }
}
