package io.floe.bench.node;

import io.floe.adminclient.LoadResult;
import io.floe.bench.ChartOption;
import io.floe.bench.report.Chart;
import io.floe.bench.report.Ratio;
import io.floe.bench.report.Ratio.Direction;
import io.floe.bench.report.RoundLog;
import io.floe.bench.report.Series;
import io.floe.multijvm.net.Ethernet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The figures of `floe bench server`, their ratios and their charts.
///
/// Thread-safety: none.
final class ServerReport {
  static final String FLOE = "Floe, synced";
  static final String KAFKA = "Kafka, not synced";
  static final String KAFKA_SYNCED = "Kafka, synced";
  static final String UNDISTURBED = ", no deletion";
  static final String DEVICE = "device alone";
  static final String RATE = "records/s";
  static final String P50 = "p50 ms";
  private static final String LOST = "% of packets dropped";
  private static final String DROPPED = "packets dropped";
  static final String READ = "catch-up read";
  static final String READ_AGAIN = "second read";

  static final String P99 = "p99 ms";
  static final String JIT = "JIT % of server CPU";
  private static final String P999 = "p99.9 ms";
  private static final String CPU = "server CPU µs a record";
  private static final double BULK_CPU_MAX = 1;
  private static final double BULK_OVER_DEVICE_MIN = 0.9;
  private static final double DELETION_P99_MAX = 2;
  private static final double READ_MIN = 0.9;
  private static final double LONE_OVER_DEVICE_MAX = 2.5;

  final RoundLog log = new RoundLog();

  private final int nodes;
  private final boolean isEthernet;

  ServerReport(int nodes, boolean isEthernet) {
    this.nodes = nodes;
    this.isEthernet = isEthernet;
  }

  static String atHalfRate(ServerWorkload workload) {
    return workload.title() + " at half of the lower rate";
  }

  void add(String workload, String contender, LoadedTarget.Step step) {
    log.add(workload, contender, RATE, step.result().recordsPerSecond());
    addCosts(log, workload, contender, step);
  }

  /// All of a step but its rate.
  static void addCosts(RoundLog log, String workload, String contender, LoadedTarget.Step step) {
    LoadResult result = step.result();
    log.add(workload, contender, CPU, step.cpuMicrosPerRecord());
    log.add(workload, contender, P50, result.latencyMillis(50));
    log.add(workload, contender, P99, result.latencyMillis(99));
    log.add(workload, contender, P999, result.latencyMillis(99.9));
    log.add(workload, contender, JIT, step.server().compilingPercent());
    long errors = result.errors().values().stream().mapToLong(Long::longValue).sum();
    log.add(workload, contender, "errors", (double) errors);
  }

  void add(String workload, String contender, Ethernet.Loss loss) {
    log.add(workload, contender, DROPPED, (double) loss.dropped());
    log.add(workload, contender, LOST, loss.percent());
  }

  /// @param paced the workloads that also ran at a fixed rate
  List<Ratio> ratios(List<ServerWorkload> workloads, List<ServerWorkload> paced) {
    List<Ratio> ratios = new ArrayList<>();
    for (ServerWorkload workload : workloads) {
      if (workload.hasFixedRate()) {
        double p99Max = nodes == 1 ? workload.p99Target() : 0;
        ratios.add(ratio(workload.title(), P99, KAFKA, Direction.AT_MOST, p99Max));
        if (workload.hasSyncedPeer()) {
          ratios.add(ratio(workload.title(), P99, KAFKA_SYNCED, Direction.NONE, 0));
        }
        if (workload == ServerWorkload.DELETION) {
          ratios.add(
              ratio(
                  workload.title(), P99, FLOE + UNDISTURBED, Direction.AT_MOST, DELETION_P99_MAX));
        }
        continue;
      }
      double target = nodes == 1 || isEthernet ? workload.target(nodes) : 0;
      ratios.add(ratio(workload.title(), RATE, KAFKA, Direction.AT_LEAST, target));
      if (workload.hasSyncedPeer()) {
        ratios.add(ratio(workload.title(), RATE, KAFKA_SYNCED, Direction.NONE, 0));
      }
      double cpuTarget = isEthernet && workload == ServerWorkload.BULK ? BULK_CPU_MAX : 0;
      ratios.add(ratio(workload.title(), CPU, KAFKA, Direction.AT_MOST, cpuTarget));
    }
    if (workloads.contains(ServerWorkload.BULK)) {
      double ofDevice = nodes == 1 ? BULK_OVER_DEVICE_MIN : 0;
      ratios.add(ratio(ServerWorkload.BULK.title(), RATE, DEVICE, Direction.AT_LEAST, ofDevice));
      double ofCluster = isEthernet ? 1 : 0;
      ratios.add(ratio(READ, RATE, KAFKA, Direction.AT_LEAST, nodes == 1 ? READ_MIN : ofCluster));
      ratios.add(
          ratio(READ_AGAIN, RATE, KAFKA, Direction.AT_LEAST, nodes == 1 ? READ_MIN : ofCluster));
    }
    if (workloads.contains(ServerWorkload.LONE)) {
      double target = nodes == 1 ? LONE_OVER_DEVICE_MAX : 0;
      ratios.add(ratio(ServerWorkload.LONE.title(), P50, DEVICE, Direction.AT_MOST, target));
    }
    for (ServerWorkload workload : paced) {
      for (String quantity : List.of(P99, P999)) {
        ratios.add(
            ratio(atHalfRate(workload), quantity, KAFKA, Direction.AT_MOST, isEthernet ? 1 : 0));
      }
    }
    return ratios;
  }

  private Ratio ratio(
      String workload, String quantity, String base, Direction good, double target) {
    return Ratio.of(
        log.get(workload, FLOE, quantity),
        log.get(workload, base, quantity),
        target == 0 ? Direction.NONE : good,
        target);
  }

  void draw(ChartOption charts, List<ServerWorkload> workloads, List<ServerWorkload> paced)
      throws IOException {
    List<List<Series>> rates = new ArrayList<>();
    workloads.stream()
        .filter(each -> !each.hasFixedRate())
        .forEach(each -> rates.add(panel(each.title(), RATE)));
    if (workloads.contains(ServerWorkload.BULK)) {
      rates.addAll(List.of(panel(READ, RATE), panel(READ_AGAIN, RATE)));
    }
    String cluster = nodes == 1 ? "One node" : nodes + " nodes";
    charts.write("throughput-" + nodes, Chart.bars(cluster + ": higher is better", rates));
    List<List<Series>> latencies = new ArrayList<>();
    for (ServerWorkload workload : paced) {
      latencies.addAll(
          List.of(panel(atHalfRate(workload), P99), panel(atHalfRate(workload), P999)));
    }
    if (workloads.contains(ServerWorkload.LONE)) {
      String lone = ServerWorkload.LONE.title();
      latencies.addAll(List.of(panel(lone, P50), panel(lone, P99)));
    }
    workloads.stream()
        .filter(ServerWorkload::hasFixedRate)
        .forEach(each -> latencies.add(panel(each.title(), P99)));
    if (!latencies.isEmpty()) {
      charts.write("latency-" + nodes, Chart.bars(cluster + ": lower is better", latencies));
    }
  }

  private List<Series> panel(String workload, String quantity) {
    List<Series> all = log.series();
    return List.of(FLOE, KAFKA, KAFKA_SYNCED, DEVICE).stream()
        .flatMap(contender -> all.stream().filter(each -> each.contender().equals(contender)))
        .filter(each -> each.workload().equals(workload) && each.quantity().equals(quantity))
        .toList();
  }
}
