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
import java.util.TreeMap;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `floe bench soak`: a workload on one node for a long time, with retention deleting behind it.
/// Each value of a series is one second.
public final class SoakBenchmark {
  private static final int SECONDS = 600;
  private static final Duration WARM_UP = Duration.ofSeconds(30);
  private static final Map<String, String> BULK_TOPIC =
      Map.of("retention.bytes", Long.toString(256L << 20));
  private static final Map<String, String> WIDE_TOPIC =
      Map.of("retention.bytes", Long.toString(1L << 20), "segment.bytes", Long.toString(16L << 20));
  private static final double STALL_MILLIS_MAX = 1_000;
  private static final String TOPIC = "soak";
  private static final String RATE = "MiB/s";
  private static final String SLOWEST = "slowest request, ms";
  private static final String RSS = "RSS MiB";

  /// Otherwise the resident size grows until the collector has used all of the heap once.
  private static final String FLAGS = FloeServer.FLAGS + " -XX:+AlwaysPreTouch";

  /// What is measured.
  public static final class Options {
    @Option(
        names = "--wide",
        description =
            "Send small batches to 600 partitions, which fills the journal, instead of bulk.")
    boolean isWide;

    @Mixin ChartOption charts = new ChartOption();
  }

  private final BenchContext context;
  private final ServerWorkload workload;
  private final Map<String, String> topicConfig;
  private final String title;
  private final RoundLog log = new RoundLog();

  private SoakBenchmark(BenchContext context, boolean isWide) {
    this.context = context;
    workload = isWide ? ServerWorkload.WIDE : ServerWorkload.BULK;
    topicConfig = isWide ? WIDE_TOPIC : BULK_TOPIC;
    title = workload.title() + " with retention";
  }

  public static Report run(BenchContext context, Options options)
      throws IOException, InterruptedException {
    if (context.options().hasRounds()) {
      throw new BenchException("--rounds: soak is one run; set its length with --seconds");
    }
    options.charts.prepare();
    return new SoakBenchmark(context, options.isWide).run(options.charts);
  }

  private Report run(ChartOption charts) throws IOException, InterruptedException {
    context.progress().step("starting Floe and warming up");
    boolean isQuick = context.options().isQuick();
    Duration duration = Duration.ofSeconds(context.options().seconds(SECONDS)).plusMillis(500);
    try (FloeServer floe =
            FloeServer.start(
                context.home(),
                context.scratch().directory("floe"),
                context.options().nodeFlags(FLAGS));
        ClusterConnection connection = ClusterConnection.connect(floe.bootstrap())) {
      var _ = connection.topics().create(TOPIC, workload.partitions, 1, topicConfig);
      LoadGenerator generator = connection.loadGenerator(TOPIC);
      var _ = generator.produce(workload.load, isQuick ? duration : WARM_UP, _ -> {});
      log.add("before", FloeServer.NAME, "live heap MiB", ProcessFigures.heapMiB(floe.pid()));
      LoadResult total =
          generator.produce(workload.load, duration, second -> add(second, floe.pid()));
      log.add("after", FloeServer.NAME, "live heap MiB", ProcessFigures.heapMiB(floe.pid()));
      log.add("whole run", FloeServer.NAME, RATE, total.mibPerSecond());
      log.add("whole run", FloeServer.NAME, "p99 ms", total.latencyMillis(99));
      log.add("whole run", FloeServer.NAME, "p99.9 ms", total.latencyMillis(99.9));
    }
    charts.write(
        "soak",
        Chart.timeline(
            "One node: " + title,
            List.of(RATE, SLOWEST, RSS).stream()
                .map(each -> log.get(title, FloeServer.NAME, each))
                .toList()));
    return new Report(
        "soak",
        "soak --seconds "
            + context.options().seconds(SECONDS)
            + (workload == ServerWorkload.WIDE ? " --wide" : ""),
        !isQuick,
        context.machine(),
        Map.of(
            "load",
            workload.load.toString(),
            "topic",
            new TreeMap<>(topicConfig).toString(),
            "floe",
            FLAGS),
        log.series(),
        List.of(),
        List.of(Limit.alwaysAtMost(log.get(title, FloeServer.NAME, SLOWEST), STALL_MILLIS_MAX)));
  }

  private void add(LoadResult second, long pid) {
    log.add(title, FloeServer.NAME, RATE, second.mibPerSecond());
    log.add(title, FloeServer.NAME, SLOWEST, second.latencyMillis(100));
    try {
      log.add(title, FloeServer.NAME, RSS, ProcessFigures.rssMiB(pid));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    int seconds = log.get(title, FloeServer.NAME, RATE).rounds().size();
    if (seconds % 10 == 0) {
      context.progress().step("%d s: %.0f MiB/s".formatted(seconds, second.mibPerSecond()));
    }
  }
}
