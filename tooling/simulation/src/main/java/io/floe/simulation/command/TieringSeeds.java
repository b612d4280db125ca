package io.floe.simulation.command;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.tiering.TieringException;
import io.floe.simulation.tiering.PebibyteSimulation;
import io.floe.simulation.tiering.TieringBug;
import io.floe.simulation.tiering.TieringCase;
import io.floe.simulation.tiering.TieringSimulation;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Runs seeds of a [TieringSimulation], or the [PebibyteSimulation].
final class TieringSeeds {
  static final String OPTIONS =
      "--tiering (--seed N | --seeds A..B) [--bug NAME] | --tiering --pebibyte";

  private TieringSeeds() {}

  /// Returns the exit code, as [SimulationCommand#run] does.
  static int run(String[] args, PrintStream out) {
    String line =
        String.join(" ", Stream.of(args).filter(each -> !each.equals("--tiering")).toList());
    if (line.equals("--pebibyte")) {
      return pebibyte(out);
    }
    Matcher options =
        Pattern.compile(
                "(?:--seed (\\d{1,18})|--seeds (\\d{1,18})\\.\\.(\\d{1,18}))(?: --bug (\\w+))?")
            .matcher(line);
    String name = options.matches() ? Objects.requireNonNullElse(options.group(4), "NONE") : "";
    TieringBug bug =
        Stream.of(TieringBug.values())
            .filter(each -> each.name().equalsIgnoreCase(name))
            .findFirst()
            .orElse(null);
    if (bug == null) {
      out.println("usage: " + OPTIONS + "; the bugs are " + Arrays.toString(TieringBug.values()));
      return 2;
    }
    boolean isOne = options.group(1) != null;
    Map<TieringCase, Long> cases = new EnumMap<>(TieringCase.class);
    for (long seed = Long.parseLong(options.group(isOne ? 1 : 2));
        seed <= Long.parseLong(options.group(isOne ? 1 : 3));
        seed++) {
      try {
        TieringSimulation.run(seed, bug, isOne ? out::println : null)
            .forEach((each, count) -> cases.merge(each, count, Long::sum));
      } catch (BrokenInvariant broken) {
        out.println("seed " + seed + ": BROKEN " + broken.getMessage());
        return 1;
      }
    }
    out.println("every invariant holds: " + cases);
    return 0;
  }

  private static int pebibyte(PrintStream out) {
    out.println("stored TiB  chain entries  snapshot KiB  tree height  pages and points MiB");
    try {
      PebibyteSimulation.run(
          PebibyteSimulation.FULL,
          size ->
              out.printf(
                  Locale.ROOT,
                  "%10d  %13d  %12d  %11d  %20d%n",
                  size.remoteBytes() >> 40,
                  size.chainEntries(),
                  size.snapshotBytes() >> 10,
                  size.height(),
                  size.indexBytes() >> 20));
      return 0;
    } catch (TieringException e) {
      out.println("BROKEN " + e.getMessage());
      return 1;
    }
  }
}
