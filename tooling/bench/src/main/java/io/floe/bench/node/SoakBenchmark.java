package io.floe.bench.node;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.LoadGenerator;
import io.floe.adminclient.LoadResult;
import io.floe.bench.BenchContext;
import io.floe.bench.BenchException;
import io.floe.bench.ChartOption;
import io.floe.bench.report.Chart;
import io.floe.bench.report.Limit;
import io.floe.bench.report.Report;
import io.floe.bench.report.RoundLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// `floe bench soak`: the bulk workload on one node for a long time, with retention deleting behind
/// it. Each value of a series is one second.
public final class SoakBenchmark {
  private static final int SECONDS = 600;
  private static final Duration WARM_UP = Duration.ofSeconds(30);
  private static final String RETENTION_BYTES = Long.toString(256L << 20);
  private static final double STALL_MILLIS_MAX = 1_000;
  private static final String TOPIC = "soak";
  private static final String WORKLOAD = "bulk with retention";
  private static final String RATE = "MiB/s";
  private static final String SLOWEST = "slowest request, ms";
  private static final String RSS = "RSS MiB";

  /// Otherwise the resident size grows until the collector has used all of the heap once.
  private static final String FLAGS = FloeServer.FLAGS + " -XX:+AlwaysPreTouch";

  private final BenchContext context;
  private final RoundLog log = new RoundLog();

  private SoakBenchmark(BenchContext context) {
    this.context = context;
  }

  public static Report run(BenchContext context, ChartOption charts)
      throws IOException, InterruptedException {
    if (context.options().hasRounds()) {
      throw new BenchException("--rounds: soak is one run; set its length with --seconds");
    }
    charts.prepare();
    return new SoakBenchmark(context).run(charts);
  }

  private Report run(ChartOption charts) throws IOException, InterruptedException {
    context.progress().step("starting Floe and warming up");
    boolean isQuick = context.options().isQuick();
    Duration duration = Duration.ofSeconds(context.options().seconds(SECONDS)).plusMillis(500);
    ServerWorkload bulk = ServerWorkload.BULK;
    try (FloeServer floe =
            FloeServer.start(
                context.home(),
                context.scratch().directory("floe"),
                context.options().nodeFlags(FLAGS));
        ClusterConnection connection = ClusterConnection.connect(floe.bootstrap())) {
      var _ =
          connection
              .topics()
              .create(TOPIC, bulk.partitions, 1, Map.of("retention.bytes", RETENTION_BYTES));
      LoadGenerator generator = connection.loadGenerator(TOPIC);
      var _ = generator.produce(bulk.load, isQuick ? duration : WARM_UP, _ -> {});
      log.add("before", FloeServer.NAME, "live heap MiB", ProcessFigures.heapMiB(floe.pid()));
      LoadResult total = generator.produce(bulk.load, duration, second -> add(second, floe.pid()));
      log.add("after", FloeServer.NAME, "live heap MiB", ProcessFigures.heapMiB(floe.pid()));
      log.add("whole run", FloeServer.NAME, RATE, total.mibPerSecond());
      log.add("whole run", FloeServer.NAME, "p99 ms", total.latencyMillis(99));
      log.add("whole run", FloeServer.NAME, "p99.9 ms", total.latencyMillis(99.9));
    }
    charts.write(
        "soak",
        Chart.timeline(
            "One node: " + WORKLOAD,
            List.of(RATE, SLOWEST, RSS).stream()
                .map(each -> log.get(WORKLOAD, FloeServer.NAME, each))
                .toList()));
    return new Report(
        "soak",
        "soak --seconds " + context.options().seconds(SECONDS),
        !isQuick,
        context.machine(),
        Map.of("load", bulk.load.toString(), "retention.bytes", RETENTION_BYTES, "floe", FLAGS),
        log.series(),
        List.of(),
        List.of(Limit.alwaysAtMost(log.get(WORKLOAD, FloeServer.NAME, SLOWEST), STALL_MILLIS_MAX)));
  }

  private void add(LoadResult second, long pid) {
    log.add(WORKLOAD, FloeServer.NAME, RATE, second.mibPerSecond());
    log.add(WORKLOAD, FloeServer.NAME, SLOWEST, second.latencyMillis(100));
    try {
      log.add(WORKLOAD, FloeServer.NAME, RSS, ProcessFigures.rssMiB(pid));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    int seconds = log.get(WORKLOAD, FloeServer.NAME, RATE).rounds().size();
    if (seconds % 10 == 0) {
      context.progress().step("%d s: %.0f MiB/s".formatted(seconds, second.mibPerSecond()));
    }
  }
}
