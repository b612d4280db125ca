package io.floe.bench.node;

import static io.floe.bench.node.ServerReport.FLOE;
import static io.floe.bench.node.ServerReport.KAFKA;
import static io.floe.bench.node.ServerReport.P99;
import static io.floe.bench.node.ServerReport.RATE;

import io.floe.adminclient.LoadResult;
import io.floe.bench.ChartOption;
import io.floe.bench.report.Chart;
import io.floe.bench.report.Limit;
import io.floe.bench.report.Ratio;
import io.floe.bench.report.Ratio.Direction;
import io.floe.bench.report.RoundLog;
import io.floe.bench.report.Series;
import io.floe.multijvm.net.LoopVolume;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;

/// The figures and targets of the rented profile.
///
/// Thread-safety: none.
final class RentedReport {
  static final String FLOE_JOURNAL = "Floe, synced, journal on a second volume";
  static final String FLOE_WRITTEN = "Floe, written";
  static final String IDLE = "CPU idle %";
  static final String WRITES = "writes/s of the busiest volume";
  static final String VOLUME_USE = "% of the busiest volume's cap";
  static final String VOLUME_BYTES = "bytes written to volumes for each byte";
  static final String LINK_BYTES = "bytes on links for each byte";
  static final String LINK_USE_IN = "% of the links' cap, in";
  static final String ROUND_TRIP = "round trip ms, median";

  /// What gp3 allows. It is counted and not enforced, because the kernel's cap would count writes
  /// before they are merged.
  private static final double WRITES_MAX = 3_000;

  /// With less, the cores may have been the limit.
  private static final double IDLE_PERCENT_MIN = 20;

  /// A Kafka that is cold or short of CPU time does not reach the cap, which would flatter Floe.
  private static final double KAFKA_CAP_PERCENT_MIN = 85;

  /// The kernel lets a burst pass after a pause.
  private static final double CAP_PERCENT_MAX = 110;

  final RoundLog log = new RoundLog();
  final List<Ratio> ratios = new ArrayList<>();
  final List<Limit> limits = new ArrayList<>();

  /// A step of producers.
  void add(String workload, String contender, RentedMeter.Usage usage) {
    LoadResult result = usage.step().result();
    // Where the links are the limit, the volumes would write back beside a lasting load.
    double seconds = usage.links().isPresent() ? result.seconds() : secondsWithSync(usage);
    log.add(workload, contender, RATE, (double) result.records() / seconds);
    ServerReport.addCosts(log, workload, contender, usage.step());
    addUse(workload, contender, usage);
    usage.links().ifPresent(links -> addLinks(workload, contender, links, result.seconds()));
    double bytes = (double) result.bytes();
    LoopVolume.Counters all =
        usage.volumes().stream().reduce(LoopVolume.Counters.ZERO, LoopVolume.Counters::plus);
    log.add(workload, contender, VOLUME_BYTES, (double) all.writtenBytes() / bytes);
    log.add(
        workload,
        contender,
        "bytes read from volumes for each byte",
        (double) all.readBytes() / bytes);
    log.add(
        workload, contender, "writes to volumes for each MB", (double) all.writes() * 1e6 / bytes);
    usage
        .links()
        .map(links -> links.counters().sentBytes() + links.counters().receivedBytes())
        .ifPresent(carried -> log.add(workload, contender, LINK_BYTES, (double) carried / bytes));
  }

  /// The rate is that of the consumers.
  void add(String workload, String contender, RepairLoad.Result result) {
    log.add(workload, contender, RATE, result.consumers().step().result().recordsPerSecond());
    log.add(workload, contender, "records/s produced", result.producers().recordsPerSecond());
    addUse(workload, contender, result.consumers());
    // The links are also busy before and after the consumers.
    RentedMeter.Links links = result.consumers().links().orElseThrow();
    addLinks(workload, contender, links, (double) links.window().toNanos() / 1e9);
  }

  private void addUse(String workload, String contender, RentedMeter.Usage usage) {
    log.add(workload, contender, IDLE, usage.idlePercent());
    log.add(workload, contender, WRITES, busiestPerSecond(usage, LoopVolume.Counters::writes));
    double written = busiestPerSecond(usage, LoopVolume.Counters::writtenBytes);
    log.add(
        workload, contender, VOLUME_USE, 100 * written / RentedHardware.VOLUME_BYTES_PER_SECOND);
  }

  private void addLinks(
      String workload, String contender, RentedMeter.Links links, double seconds) {
    double percentPerByte = 100 / (seconds * links.nodes() * RentedHardware.LINK_BYTES_PER_SECOND);
    var counters = links.counters();
    log.add(workload, contender, LINK_USE_IN, percentPerByte * (double) counters.receivedBytes());
    log.add(
        workload,
        contender,
        "% of the links' cap, out",
        percentPerByte * (double) counters.sentBytes());
    log.add(workload, contender, "packets dropped/s", (double) counters.drops() / seconds);
    log.add(workload, contender, ROUND_TRIP, (double) links.roundTrip().toNanos() / 1e6);
  }

  private static double busiestPerSecond(
      RentedMeter.Usage usage, ToLongFunction<LoopVolume.Counters> count) {
    return (double) usage.volumes().stream().mapToLong(count).max().orElseThrow()
        / secondsWithSync(usage);
  }

  private static double secondsWithSync(RentedMeter.Usage usage) {
    return usage.step().result().seconds() + (double) usage.step().sync().toNanos() / 1e9;
  }

  /// Adds the targets of the measured workloads.
  void judge(List<ServerWorkload> workloads, boolean hasDelay) {
    String usual = ServerWorkload.USUAL.title();
    for (ServerWorkload workload : workloads) {
      String title = workload.title();
      switch (workload) {
        case BULK -> judgeVolume(title, FLOE, 0.95);
        case USUAL -> judgeVolume(title, FLOE, 0.62);
        case BACKLOG -> judgeVolume(title, FLOE, 0.8);
        case JOURNAL -> judgeVolume(usual, FLOE_JOURNAL, 0.95);
        case WRITTEN -> judgeVolume(usual, FLOE_WRITTEN, 0.95);
        case DELETION ->
            compare(
                title,
                P99,
                FLOE_JOURNAL,
                FLOE_JOURNAL + ServerReport.UNDISTURBED,
                Direction.AT_MOST,
                1.3);
        case LINK -> {
          compare(title, RATE, FLOE, KAFKA, Direction.AT_LEAST, 1);
          compare(title, LINK_BYTES, FLOE, KAFKA, Direction.AT_MOST, 1.1);
          requireFull(title, LINK_USE_IN);
        }
        case REPAIR -> compare(title, RATE, FLOE, KAFKA, Direction.AT_LEAST, 0.9);
        case LATENCY -> {
          // A Kafka that is short of CPU time would flatter Floe.
          limits.add(Limit.atLeast(log.get(title, KAFKA, IDLE), IDLE_PERCENT_MIN));
          compare(
              title,
              P99,
              FLOE,
              KAFKA,
              hasDelay ? Direction.AT_MOST : Direction.NONE,
              hasDelay ? 1 : 0);
        }
        default -> {} // BackfillLatency adds its own.
      }
    }
  }

  private void judgeVolume(String workload, String subject, double target) {
    compare(workload, RATE, subject, KAFKA, Direction.AT_LEAST, target);
    limits.add(Limit.atMost(log.get(workload, subject, WRITES), WRITES_MAX));
    requireFull(workload, VOLUME_USE);
  }

  private void requireFull(String workload, String use) {
    Limit full = Limit.atLeast(log.get(workload, KAFKA, use), KAFKA_CAP_PERCENT_MIN);
    if (!limits.contains(full)) {
      limits.add(full);
    }
  }

  private void compare(
      String workload,
      String quantity,
      String subject,
      String base,
      Direction good,
      double target) {
    ratios.add(
        Ratio.of(
            log.get(workload, subject, quantity), log.get(workload, base, quantity), good, target));
  }

  /// Notes on the figures that the conditions of the run put in doubt.
  List<String> doubts() {
    Set<String> latencies = Set.of(ServerWorkload.LATENCY.title(), ServerWorkload.DELETION.title());
    List<String> doubts = new ArrayList<>();
    for (Series series : log.series()) {
      double median = series.spread().median();
      String doubt =
          switch (series.quantity()) {
            case IDLE ->
                median < IDLE_PERCENT_MIN
                    ? "the cores were only %.0f %% idle, so they may have been the limit"
                    : "";
            case VOLUME_USE ->
                median > CAP_PERCENT_MAX
                    ? "a volume took %.0f %% of its cap, so the cap did not hold"
                    : "";
            case ServerReport.JIT ->
                median > WarmUp.COLD_PERCENT && latencies.contains(series.workload())
                    ? "JIT took %.0f %% of the CPU, so the latencies are only indicative"
                    : "";
            default -> "";
          };
      if (!doubt.isEmpty()) {
        doubts.add(series.workload() + ", " + series.contender() + ": " + doubt.formatted(median));
      }
    }
    return doubts;
  }

  /// A panel for each comparison of rates.
  void draw(ChartOption charts, int nodes) throws IOException {
    List<List<Series>> panels =
        ratios.stream()
            .filter(ratio -> ratio.quantity().equals(RATE))
            .map(Ratio::workload)
            .distinct()
            .map(this::rates)
            .toList();
    if (!panels.isEmpty()) {
      String title = nodes == 1 ? "A capped volume" : "Capped links";
      charts.write("rented-" + nodes, Chart.bars(title + ": higher is better", panels));
    }
  }

  private List<Series> rates(String workload) {
    return log.series().stream()
        .filter(each -> each.workload().equals(workload) && each.quantity().equals(RATE))
        .toList();
  }
}
