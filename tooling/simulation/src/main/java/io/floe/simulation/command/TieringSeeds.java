package io.floe.simulation.command;

import io.floe.consensus.tiering.TieringException;
import io.floe.simulation.tiering.PebibyteSimulation;
import io.floe.simulation.tiering.TieringBug;
import io.floe.simulation.tiering.TieringSimulation;
import java.io.PrintStream;
import java.util.Locale;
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
    return SeedRange.run(line, OPTIONS, TieringBug.NONE, TieringSimulation::run, out);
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
