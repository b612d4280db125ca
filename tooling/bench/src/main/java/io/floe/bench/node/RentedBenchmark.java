package io.floe.bench.node;

import static io.floe.bench.node.ServerWorkload.BACKFILL;
import static io.floe.bench.node.ServerWorkload.DELETION;
import static io.floe.bench.node.ServerWorkload.JOURNAL;
import static io.floe.bench.node.ServerWorkload.WRITTEN;

import io.floe.bench.BenchContext;
import io.floe.bench.OtherLoad;
import io.floe.bench.report.Report;
import io.floe.multijvm.net.LoopVolume;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// `floe bench server --rented`: Floe and Kafka on [RentedHardware]. Only the servers that the
/// chosen workloads need are started. They all run all the time, and one is loaded at a time.
final class RentedBenchmark implements AutoCloseable {
  private static final int SECONDS = 6;
  private static final long JOURNAL_VOLUME_BYTES = 2L << 30;

  /// For a warm-up pass or the deleted topic, beside what a step writes.
  private static final long SPARE_BYTES = 4L << 30;

  /// Floe keeps up to so many bytes that only its journal has, and no sync from outside writes them
  /// to their segments. After a lead-in of that size, a step begins and ends with the same debt.
  private static final long LEAD_IN_BYTES = 256L << 20;

  private static final Set<ServerWorkload> ON_JOURNAL_VOLUME = Set.of(JOURNAL, DELETION, BACKFILL);
  private static final Set<ServerWorkload> WITHOUT_KAFKA = Set.of(DELETION, BACKFILL);

  private final BenchContext context;
  private final ServerBenchmark.Options options;
  private final RentedHardware hardware;
  private final List<ServerWorkload> workloads;
  private final Duration step;
  private final RentedReport report = new RentedReport();
  private final Map<String, String> settings = new TreeMap<>();
  private final List<String> notes = new ArrayList<>();
  private final List<Contender> contenders = new ArrayList<>();
  private final Deque<Runnable> closers = new ArrayDeque<>();

  /// @param loads what it runs, under the names that the report has for them
  private record Contender(
      LoadedTarget target, RentedCluster cluster, List<ServerWorkload> loads) {}

  private RentedBenchmark(
      BenchContext context, ServerBenchmark.Options options, RentedHardware hardware) {
    this.context = context;
    this.options = options;
    this.hardware = hardware;
    workloads =
        options.only.isEmpty()
            ? ServerWorkload.rented(options.nodes)
            : options.only.stream().distinct().toList();
    step = Duration.ofSeconds(context.options().seconds(SECONDS));
  }

  static Report run(BenchContext context, ServerBenchmark.Options options)
      throws IOException, InterruptedException {
    try (RentedHardware hardware = new RentedHardware(context.scratch().path());
        RentedBenchmark benchmark = new RentedBenchmark(context, options, hardware)) {
      return benchmark.run();
    }
  }

  private Report run() throws IOException, InterruptedException {
    if (options.nodes > 1) {
      hardware.connect(options.nodes);
    }
    notes.addAll(hardware.describe());
    notes.forEach(context.progress()::step);
    startContenders();
    Map<ServerWorkload, List<Contender>> contests = new LinkedHashMap<>();
    for (Contender contender : contenders) {
      for (ServerWorkload load : contender.loads()) {
        contests.computeIfAbsent(load, _ -> new ArrayList<>()).add(contender);
        settings.put(load.title(), load.partitions + " partitions, " + load.load);
      }
    }
    for (int round = 0; round < context.options().rounds(); round++) {
      for (var contest : contests.entrySet()) {
        runRound(contest.getKey(), ServerBenchmark.inTurn(contest.getValue(), round), round);
      }
    }
    for (Contender contender : contenders) {
      if (workloads.contains(BACKFILL)
          && contender.target().name().equals(RentedReport.FLOE_JOURNAL)) {
        BackfillLatency.measure(tableRun(), (FloeServer) contender.target().target().server());
        notes.add(
            "backfill: with the journal on a second volume, and the tables on neither volume");
      }
    }
    report.judge(workloads, hardware.hasDelay());
    report.draw(options.charts, options.nodes);
    notes.addAll(report.doubts());
    return new Report(
        "server",
        context.command() + options.asArguments(),
        !context.options().isQuick(),
        context.machine().writingTo(contenders.getFirst().cluster().disks().getFirst()),
        settings,
        report.log.series(),
        report.ratios,
        report.limits,
        notes);
  }

  private void startContenders() throws IOException, InterruptedException {
    List<ServerWorkload> plain =
        workloads.stream().filter(each -> !ON_JOURNAL_VOLUME.contains(each)).toList();
    if (!plain.isEmpty()) {
      RentedCluster cluster = rent("floe", 0);
      FloeServer floe = startFloe(cluster, List.of());
      enter(
          new Target(ServerReport.FLOE, floe, Map.of()),
          cluster,
          plain.stream().filter(each -> each != WRITTEN));
      enter(
          new Target(RentedReport.FLOE_WRITTEN, floe, Map.of("floe.durability", "written")),
          cluster,
          plain.stream().filter(each -> each == WRITTEN));
      warm("Floe", floe);
    }
    if (plain.size() < workloads.size()) {
      startFloeWithJournalVolume();
    }
    if (!WITHOUT_KAFKA.containsAll(workloads)) {
      RentedCluster cluster = rent("kafka", options.nodes);
      context.progress().step("starting Kafka");
      KafkaServer kafka =
          KafkaServer.start(cluster.directory(), KafkaServer.HEAP_FLAGS, cluster.hosts(), null);
      closers.push(kafka::close);
      enter(
          new Target(ServerReport.KAFKA, kafka, Map.of()),
          cluster,
          workloads.stream().filter(each -> !WITHOUT_KAFKA.contains(each)));
      warm("Kafka", kafka);
    }
  }

  private void startFloeWithJournalVolume() throws IOException, InterruptedException {
    LoopVolume journal = hardware.volume(JOURNAL_VOLUME_BYTES);
    RentedCluster cluster = rent("floe-journal", 0).with(journal);
    List<String> more = new ArrayList<>();
    more.add("--set=floe.store.journal-dir=" + journal.directory());
    if (workloads.contains(BACKFILL)) {
      more.addAll(tableRun().nodeOptions("lake"));
    }
    FloeServer floe = startFloe(cluster, more);
    enter(
        new Target(RentedReport.FLOE_JOURNAL, floe, Map.of()),
        cluster,
        workloads.stream().filter(each -> each == JOURNAL || each == DELETION));
    warm("Floe with a journal volume", floe);
  }

  private TableRun tableRun() {
    return new TableRun(context, report.log, report.ratios, report.limits);
  }

  private RentedCluster rent(String name, int offset) throws IOException {
    Hosts hosts = new Hosts(hardware.network(), offset, options.nodes);
    long bytes = SPARE_BYTES / options.nodes + (1L << 30) + step.toSeconds() * fullBytesPerSecond();
    return RentedCluster.rent(hardware, context.scratch().directory(name), hosts, bytes);
  }

  /// What the caps let producers write.
  private long fullBytesPerSecond() {
    return options.nodes == 1
        ? RentedHardware.VOLUME_BYTES_PER_SECOND
        : RentedHardware.LINK_BYTES_PER_SECOND;
  }

  private FloeServer startFloe(RentedCluster cluster, List<String> more)
      throws IOException, InterruptedException {
    context.progress().step("starting Floe");
    List<String> arguments =
        Stream.concat(ServerBenchmark.NO_RECYCLING.stream(), more.stream()).toList();
    String flags = context.options().nodeFlags(FloeServer.FLAGS);
    FloeServer floe =
        FloeServer.start(
            context.home(), cluster.directory(), flags, cluster.hosts(), _ -> arguments);
    closers.push(floe::close);
    settings.put("io", floe.ioName());
    settings.put("floe", flags + " " + String.join(" ", ServerBenchmark.NO_RECYCLING));
    return floe;
  }

  private void enter(Target target, RentedCluster cluster, Stream<ServerWorkload> chosen) {
    LoadedTarget loaded = new LoadedTarget(target, cluster.disks());
    closers.push(loaded::close);
    // The variants of usual share one step of Kafka.
    List<ServerWorkload> loads =
        chosen
            .map(each -> each == JOURNAL || each == WRITTEN ? ServerWorkload.USUAL : each)
            .distinct()
            .toList();
    contenders.add(new Contender(loaded, cluster, loads));
  }

  private void warm(String name, Server server) throws IOException, InterruptedException {
    List<Contender> users =
        contenders.stream()
            .filter(each -> each.target().target().server().equals(server))
            .filter(each -> !each.loads().isEmpty())
            .toList();
    if (!users.isEmpty()) {
      notes.add(
          hardware.uncapped(
              () -> options.warmUp.runBeforeCaps(context, name, server, () -> warmOnce(users))));
    }
  }

  private static void warmOnce(List<Contender> users) throws IOException, InterruptedException {
    // Most code is compiled by the count of its calls, which small requests raise fastest.
    var _ = users.getFirst().target().produce(ServerWorkload.SMALL, 0, Duration.ofSeconds(4));
    for (Contender user : users) {
      for (ServerWorkload load : user.loads()) {
        var _ = user.target().produce(load, 0, Duration.ofSeconds(1));
        if (load == ServerWorkload.REPAIR) {
          var _ = user.target().consume(load);
        }
      }
      user.target().deleteAllTopics();
    }
  }

  private void runRound(ServerWorkload load, List<Contender> order, int round)
      throws IOException, InterruptedException {
    context
        .quietRounds()
        .run(
            report.log,
            load.title(),
            () -> {
              OtherLoad others = OtherLoad.begin();
              for (Contender contender : order) {
                String name = contender.target().name();
                context
                    .progress()
                    .step("round %d: %s, %s".formatted(round + 1, load.title(), name));
                runStep(load, contender, round);
                contender.target().deleteAllTopics();
              }
              return others.percentSinceBegin();
            });
  }

  private void runStep(ServerWorkload load, Contender contender, int round)
      throws IOException, InterruptedException {
    LoadedTarget target = contender.target();
    String title = load.title();
    // Long enough for a thousand requests at a fixed rate.
    Duration paced = step.multipliedBy(3).dividedBy(2);
    switch (load) {
      case REPAIR ->
          report.add(
              title, target.name(), RepairLoad.run(hardware, contender.cluster(), target, step));
      case LATENCY -> {
        long rate = fullBytesPerSecond() / 2 / load.load.recordBytes();
        var _ = target.produce(load, rate, step.dividedBy(3));
        measure(title, target.name(), contender, () -> target.produce(load, rate, paced));
      }
      case DELETION -> {
        long rate = load.load.recordsPerSecond();
        String deleted = hardware.uncapped(target::fillForDeletion);
        var _ = target.produce(load, rate, step.dividedBy(2));
        // The first of the two is the colder one.
        for (boolean isDeleting : ServerBenchmark.inTurn(List.of(true, false), round)) {
          measure(
              title,
              target.name() + (isDeleting ? "" : ServerReport.UNDISTURBED),
              contender,
              () ->
                  isDeleting
                      ? target.produceDuringDeletion(load, deleted, paced)
                      : target.produce(load, rate, paced));
        }
      }
      default -> {
        long bytes = Math.min(LEAD_IN_BYTES, fullBytesPerSecond() * step.toSeconds() * 3 / 8);
        target.leadIn(load, bytes / load.load.recordBytes());
        measure(title, target.name(), contender, () -> target.produce(load, 0, step));
      }
    }
  }

  private void measure(String title, String name, Contender contender, RentedMeter.Load load)
      throws IOException, InterruptedException {
    report.add(title, name, RentedMeter.measure(hardware, contender.cluster(), load));
  }

  @Override
  public void close() {
    closers.forEach(Runnable::run);
  }
}
