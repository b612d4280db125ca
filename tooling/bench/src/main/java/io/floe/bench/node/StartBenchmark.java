package io.floe.bench.node;

import io.floe.bench.BenchContext;
import io.floe.bench.report.Limit;
import io.floe.bench.report.Report;
import io.floe.bench.report.RoundLog;
import io.floe.bench.report.Series;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// `floe bench start`: from exec to the first answer with an empty directory, and what a node takes
/// that nobody has asked anything yet.
public final class StartBenchmark {
  private static final String START = "start with an empty directory";
  private static final String IDLE = "idle after start, heap limited to 1 GiB";
  private static final String TEST_KIT = "FloeTestKit: a node in a test's JVM, and a topic";
  private static final String FIRST = "first start of the JVM";
  private static final String FIRST_UNTUNED = "first start, default compilers and collector";
  private static final String SECOND = "second start";

  /// What `docs/guides/testing.md` gives the JVM of a test.
  private static final List<String> TEST_FLAGS =
      List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

  private static final double TARGET_SECONDS = 3;
  private static final double TEST_KIT_SECONDS = 2;
  private static final int SECONDS = 10;

  private final BenchContext context;
  private final RoundLog log = new RoundLog();

  private StartBenchmark(BenchContext context) {
    this.context = context;
  }

  public static Report run(BenchContext context) throws IOException, InterruptedException {
    return new StartBenchmark(context).run();
  }

  /// How to start one of them in a directory.
  @FunctionalInterface
  private interface Starter {
    Server start(Path directory) throws IOException, InterruptedException;
  }

  private Report run() throws IOException, InterruptedException {
    Starter floe =
        directory ->
            FloeServer.start(
                context.home(), directory, context.options().nodeFlags(FloeServer.FLAGS));
    Starter kafka = directory -> KafkaServer.start(directory, KafkaServer.HEAP_FLAGS);
    context.progress().step("a start of each that does not count");
    measure(floe, "floe-first", false, false);
    measure(kafka, "kafka-first", false, false);
    Path logs = context.scratch().directory("test-kit");
    int rounds = context.options().rounds();
    for (int round = 1; round <= rounds; round++) {
      measure(floe, "floe-" + round, true, round == rounds);
      measureWithoutHttp("floe-no-http-" + round);
      measure(kafka, "kafka-" + round, true, round == rounds);
      context.progress().step("FloeTestKit");
      double[] seconds =
          TestKitDriver.measure(context.home(), TEST_FLAGS, logs.resolve(round + ".log"));
      log.add(TEST_KIT, FIRST, "seconds", seconds[0]);
      log.add(TEST_KIT, SECOND, "seconds", seconds[1]);
      double[] untuned =
          TestKitDriver.measure(context.home(), List.of(), logs.resolve(round + "-untuned.log"));
      log.add(TEST_KIT, FIRST_UNTUNED, "seconds", untuned[0]);
    }
    List<Series> series = log.series();
    return new Report(
        "start",
        context.command(),
        !context.options().isQuick(),
        context.machine(),
        Map.of(
            "floe",
            "exec of ./floe start to its READY line, flags " + FloeServer.FLAGS,
            "kafka",
            "exec of java on a formatted directory to the first answer",
            "test kit",
            "in a new JVM with " + String.join(" ", TEST_FLAGS) + ", and in one without"),
        series,
        List.of(),
        List.of(
            Limit.atMost(log.get(START, FloeServer.NAME, "seconds"), TARGET_SECONDS),
            Limit.atMost(log.get(TEST_KIT, FIRST, "seconds"), TEST_KIT_SECONDS),
            Limit.atMost(log.get(TEST_KIT, FIRST_UNTUNED, "seconds"), TEST_KIT_SECONDS)));
  }

  private void measureWithoutHttp(String name) throws IOException, InterruptedException {
    context.progress().step("start " + name);
    String flags = context.options().nodeFlags(FloeServer.FLAGS);
    try (Server server =
        FloeServer.start(
            context.home(), context.scratch().directory(name), flags + " -Dfloe.http.listen=off")) {
      log.add(START, server.name() + ", --http off", "seconds", server.startTime().toNanos() / 1e9);
    }
  }

  private void measure(Starter starter, String name, boolean counts, boolean isLast)
      throws IOException, InterruptedException {
    context.progress().step("start " + name);
    try (Server server = starter.start(context.scratch().directory(name))) {
      if (counts) {
        log.add(START, server.name(), "seconds", server.startTime().toNanos() / 1e9);
      }
      if (isLast) {
        context.progress().step("what " + server.name() + " takes when idle");
        int seconds = context.options().seconds(SECONDS);
        Thread.sleep(Duration.ofSeconds(seconds));
        ProcessFigures figures = ProcessFigures.of(server.pid(), Duration.ofSeconds(seconds));
        log.add(IDLE, server.name(), "RSS MiB", figures.rssMiB());
        log.add(IDLE, server.name(), "live heap MiB", figures.heapMiB());
        log.add(IDLE, server.name(), "CPU % of a core", figures.idleCpuPercent());
      }
    }
  }
}
