package io.floe.simulation.command;

import io.floe.consensus.BrokenInvariant;
import io.floe.simulation.World;
import io.floe.simulation.cluster.scale.MetadataSize;
import io.floe.simulation.cluster.scale.ScaleReport;
import io.floe.simulation.cluster.scale.ScaleSimulation;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// Runs a [ScaleSimulation], by default with 100 nodes and 100,000 partitions, and prints its
/// report.
final class ScaleCommand {
  static final String OPTIONS = "--scale [--nodes N] [--partitions N] [--seed N]";

  private static final int ROLLS = 2;
  private static final double MIB = 1 << 20;
  private static final double SECOND = 1_000.0 * World.MILLISECOND;

  private final PrintStream out;

  private ScaleCommand(PrintStream out) {
    this.out = out;
  }

  /// Returns the exit code, as [SimulationCommand#run] does.
  static int run(String[] args, PrintStream out) {
    ScaleSimulation.Plan plan;
    try {
      plan = parse(args);
    } catch (IllegalArgumentException invalid) {
      out.println(invalid.getMessage());
      out.println("usage: " + OPTIONS);
      return 2;
    }
    try {
      new ScaleCommand(out).run(plan);
      return 0;
    } catch (BrokenInvariant broken) {
      out.println("seed " + plan.seed() + ": BROKEN " + broken.getMessage());
      return 1;
    }
  }

  private static ScaleSimulation.Plan parse(String[] args) {
    long seed = 1;
    int nodes = 100;
    int partitions = 100_000;
    for (int i = 0; i < args.length; i++) {
      switch (args[i]) {
        case "--scale" -> {}
        case "--seed" -> seed = number(args, ++i);
        case "--nodes" -> nodes = number(args, ++i);
        case "--partitions" -> partitions = number(args, ++i);
        default -> throw new IllegalArgumentException(args[i] + " is not an option of --scale");
      }
    }
    return new ScaleSimulation.Plan(seed, nodes, partitions);
  }

  private static int number(String[] args, int index) {
    try {
      return Integer.parseInt(index < args.length ? args[index] : "");
    } catch (NumberFormatException invalid) {
      throw new IllegalArgumentException(args[index - 1] + " needs a whole number", invalid);
    }
  }

  private void run(ScaleSimulation.Plan plan) {
    line(
        "%,d nodes, %,d partitions, replication factor 3, seed %d",
        plan.nodes(), plan.partitions(), plan.seed());
    long startNanos = System.nanoTime();
    ScaleReport report =
        ScaleSimulation.run(
            plan, stage -> line("%6.1f s  %s", (System.nanoTime() - startNanos) / SECOND, stage));
    printMetadata(MetadataSize.measure(report.metadata(), ROLLS));
    line("%n%-48s %11s %8s %10s", "phase", "simulated s", "commits", "messages");
    print("idle", report.idle());
    print("an observer", report.observer());
    print("restart of the observer", report.restart());
    print("the metadata leader", report.leader());
    line(
        "%nidle: %,.0f messages/s in the cluster",
        report.idle().messageCount() * SECOND / report.idle().nanos());
    line("%,d batches acknowledged, every invariant holds", report.ackedBatches());
  }

  private void printMetadata(List<MetadataSize> sizes) {
    line("%n%12s %14s %10s", "segments", "snapshot MiB", "heap MiB");
    for (MetadataSize size : sizes) {
      line(
          "%,12d %14.2f %10.1f",
          size.segments(), size.snapshotBytes() / MIB, size.heapBytes() / MIB);
    }
    MetadataSize last = sizes.getLast();
    MetadataSize previous = sizes.get(sizes.size() - 2);
    double added = last.segments() - previous.segments();
    line(
        "each further segment: %.0f bytes of snapshot, %.0f bytes of heap",
        (last.snapshotBytes() - previous.snapshotBytes()) / added,
        (last.heapBytes() - previous.heapBytes()) / added);
  }

  private void print(String node, ScaleReport.Failure failure) {
    print(
        String.format(Locale.ROOT, "failover of %s, %,d partitions", node, failure.partitions()),
        failure.failover());
    print("repair after it", failure.repair());
  }

  private void print(String name, ScaleReport.Phase phase) {
    line(
        "%-50s %9.2f %,8d %,10d",
        name, phase.nanos() / SECOND, phase.commits(), phase.messageCount());
    line(
        "    %s",
        phase.messages().entrySet().stream()
            .map(kind -> String.format(Locale.ROOT, "%s %,d", kind.getKey(), kind.getValue()))
            .collect(Collectors.joining("; ")));
  }

  @SuppressWarnings("AnnotateFormatMethod")
  private void line(String format, Object... args) {
    out.println(String.format(Locale.ROOT, format, args));
  }
}
