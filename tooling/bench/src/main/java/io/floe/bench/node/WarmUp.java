package io.floe.bench.node;

import io.floe.bench.BenchContext;
import io.floe.bench.BenchException;
import io.floe.bench.report.Report;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Loads a system until its JIT compilers take little of its CPU time.
public final class WarmUp {
  private static final int SECONDS = 240;
  private static final int SECONDS_RENTED = 30;
  private static final double SETTLED_PERCENT = 5;
  static final double COLD_PERCENT = 15;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      description =
          "End a system's warm-up after about this time, even if its JIT compilers are still busy"
              + " (default: "
              + SECONDS
              + "; "
              + SECONDS_RENTED
              + " with --rented; 0 with --quick).")
  @Nullable Integer seconds;

  /// Some seconds of load.
  @FunctionalInterface
  interface Pass {
    void run() throws IOException, InterruptedException;
  }

  void check() {
    if (seconds != null && seconds < 0) {
      throw new BenchException("--warm-up " + seconds + ": must not be negative");
    }
  }

  String asArgument() {
    return seconds == null ? "" : " --warm-up " + seconds;
  }

  Duration limit(BenchContext context) {
    return limit(context, SECONDS);
  }

  private Duration limit(BenchContext context, int usual) {
    return Duration.ofSeconds(
        Objects.requireNonNullElse(seconds, context.options().isQuick() ? 0 : usual));
  }

  /// Returns the report's note on how far the warm-up got. A quick run without a warm-up has none.
  Optional<String> run(BenchContext context, String name, Server server, Pass pass)
      throws IOException, InterruptedException {
    Duration limit = limit(context);
    if (limit.isZero()) {
      return context.options().isQuick()
          ? Optional.empty()
          : Optional.of("no warm-up of " + name + ". " + Report.COLD);
    }
    Outcome outcome = load(context, name, server, pass, limit);
    return Optional.of(
        outcome.note() + (outcome.percent() > COLD_PERCENT ? ". " + Report.COLD : ""));
  }

  /// Returns the report's note. It never calls the run cold: while a cap is the limit and the cores
  /// have time to spare, compilation does not change a rate.
  String runBeforeCaps(BenchContext context, String name, Server server, Pass pass)
      throws IOException, InterruptedException {
    Duration limit = limit(context, SECONDS_RENTED);
    return limit.isZero()
        ? "no warm-up of " + name
        : load(context, name, server, pass, limit).note();
  }

  private record Outcome(String note, double percent) {}

  private static Outcome load(
      BenchContext context, String name, Server server, Pass pass, Duration limit)
      throws IOException, InterruptedException {
    long beganNanos = System.nanoTime();
    double percent = 100;
    while (percent > SETTLED_PERCENT && System.nanoTime() - beganNanos < limit.toNanos()) {
      context.progress().step("warm-up: %s, JIT at %.0f %%".formatted(name, percent));
      CpuTime before = CpuTime.of(server.pids());
      pass.run();
      percent = CpuTime.of(server.pids()).since(before).compilingPercent();
    }
    return new Outcome(
        "warm-up of %s: %d s, until JIT took %.0f %% of the CPU"
            .formatted(name, Duration.ofNanos(System.nanoTime() - beganNanos).toSeconds(), percent),
        percent);
  }
}
