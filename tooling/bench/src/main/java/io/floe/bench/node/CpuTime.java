package io.floe.bench.node;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// The CPU time of some JVMs so far, and the part of it that their JIT compilers took.
record CpuTime(Duration all, Duration compiling) {
  /// `USER_HZ` is 100 on every Linux platform that has a JDK.
  private static final long TICK_MILLIS = 10;

  static CpuTime of(List<Long> pids) throws IOException {
    Duration all = Duration.ZERO;
    long ticks = 0;
    for (long pid : pids) {
      all = all.plus(ProcessFigures.cpu(pid));
      try (DirectoryStream<Path> threads =
          Files.newDirectoryStream(Path.of("/proc/" + pid, "task"))) {
        for (Path thread : threads) {
          ticks += compilerTicks(thread);
        }
      }
    }
    return new CpuTime(all, Duration.ofMillis(ticks * TICK_MILLIS));
  }

  private static long compilerTicks(Path thread) {
    String stat;
    try {
      stat = Files.readString(thread.resolve("stat"));
    } catch (IOException ended) {
      return 0;
    }
    if (!stat.contains(" CompilerThre)")) {
      return 0;
    }
    // User and system time are the 12th and 13th fields after the name.
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return Long.parseLong(fields[11]) + Long.parseLong(fields[12]);
  }

  CpuTime since(CpuTime earlier) {
    return new CpuTime(all.minus(earlier.all), compiling.minus(earlier.compiling));
  }

  /// A compiler thread that has ended takes its time with it, so the difference may be negative.
  double compilingPercent() {
    return Math.max(0, 100.0 * (double) compiling.toNanos() / (double) Math.max(1, all.toNanos()));
  }
}
