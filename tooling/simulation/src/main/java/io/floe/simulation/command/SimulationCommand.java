package io.floe.simulation.command;

import io.floe.consensus.BrokenInvariant;
import io.floe.simulation.clock.ClockBug;
import io.floe.simulation.clock.ClockSimulation;
import io.floe.simulation.cluster.ClusterFault;
import io.floe.simulation.cluster.ClusterSimulation;
import io.floe.simulation.cluster.bug.ClusterBug;
import io.floe.simulation.cluster.bug.CompactionBug;
import io.floe.simulation.cluster.compaction.CompactionCase;
import io.floe.simulation.cluster.transit.TransitBug;
import io.floe.simulation.cluster.transit.TransitCase;
import io.floe.simulation.mirror.MirrorBug;
import io.floe.simulation.mirror.MirrorSimulation;
import io.floe.simulation.raft.RaftBug;
import io.floe.simulation.raft.RaftFault;
import io.floe.simulation.raft.RaftSimulation;
import io.floe.simulation.share.ShareBug;
import io.floe.simulation.share.ShareSimulation;
import io.floe.simulation.tables.TableSimulation;
import io.floe.simulation.transaction.TransactionBug;
import io.floe.simulation.transaction.TransactionCase;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs seeds from a command line: `--seed N` tells the story of one, `--seeds A..B` runs many and
/// prints what they went through; a hundred or more must have gone through everything. Many seeds
/// run on all processors, and the first of them that broke a promise is the one told of. `--raft`
/// runs the metadata group, and `--cluster`, the default, the data plane of a whole cluster.
/// `--scale` is [ScaleCommand], `--tiering` is [TieringSeeds], `--share` runs a [ShareSimulation],
/// `--mirror` a [MirrorSimulation], `--clocks` a [ClockSimulation], and `--tables` a
/// [TableSimulation].
///
/// Options: `--steps N` (default 3000; 12000 with `--compaction`) before the calm, `--bug NAME`
/// (see [RaftBug], [ClusterBug], [TransactionBug]), `--trace FILE` (of `--raft --seed N`: what the
/// members did, of `--cluster --seed N`: what was done with the first partition, for `./floe dev
/// spec trace FILE`), `--trims`, `--forced-seals`, `--written`, `--single-replica`,
/// `--uninformed-writers`, `--moving-producers`, `--mixed-producers`, `--drains`, `--assignments`,
/// `--hard-seals`, `--transactions` (of `--cluster`, see [ClusterSimulation.Special]),
/// `--compaction` (of `--cluster`, alone or with one of those; its bugs are [CompactionBug]),
/// `--transit` (of `--cluster`, alone or with the others; its bugs are [TransitBug]),
/// `--crash-signals` (of `--raft` or `--cluster`), `--quiet`.
public final class SimulationCommand {
  private static final String SHARE_OPTIONS = "--share (--seed N | --seeds A..B) [--bug NAME]";
  private static final String MIRROR_OPTIONS = "--mirror (--seed N | --seeds A..B) [--bug NAME]";
  private static final String CLOCK_OPTIONS = "--clocks (--seed N | --seeds A..B) [--bug NAME]";
  private static final String TABLE_OPTIONS = "--tables (--seed N | --seeds A..B)";
  private static final String USAGE =
      "usage: [--raft | --cluster] --seed N | --seeds A..B [--steps N] [--bug NAME]"
          + " [--trace FILE] [--quiet]"
          + " [--trims | --forced-seals | --written | --uninformed-writers | --drains"
          + " | --handovers"
          + " | --single-replica | --assignments | --moving-producers | --hard-seals"
          + " | --mixed-producers | --crash-signals | --transactions]"
          + " [--compaction] [--transit]\n       "
          + ScaleCommand.OPTIONS
          + "\n       "
          + TieringSeeds.OPTIONS
          + "\n       "
          + SHARE_OPTIONS
          + "\n       "
          + MIRROR_OPTIONS
          + "\n       "
          + CLOCK_OPTIONS
          + "\n       "
          + TABLE_OPTIONS;

  /// The bugs of tables are patches of the code, not switches.
  private enum NoBug {
    NONE
  }

  /// So many seeds must have gone through everything.
  private static final int SEEDS_OF_A_SET = 100;

  private final PrintStream out;
  private long firstSeed = 1;
  private long lastSeed = 1;
  private int steps;
  private boolean isRaft;
  private boolean isCompacted;
  private boolean hasTransit;
  private ClusterSimulation.Special special = ClusterSimulation.Special.NONE;
  private @Nullable String bug;
  private @Nullable Path traceFile;
  private boolean isQuiet;

  /// What a run came to, whichever simulation it was.
  private record Ran(long steps, long done, Map<String, Long> faults) {
    private static <F extends Enum<F>> Ran of(long steps, long done, F[] all, Map<F, Long> seen) {
      Map<String, Long> faults = new LinkedHashMap<>();
      for (F fault : all) {
        faults.put(fault.name(), seen.getOrDefault(fault, 0L));
      }
      return new Ran(steps, done, faults);
    }
  }

  private SimulationCommand(PrintStream out) {
    this.out = out;
  }

  public static void main(String[] args) {
    System.exit(run(args, System.out));
  }

  /// Runs and returns the exit code: 0 when every promise was kept, 1 when one was broken, 2 for
  /// options that make no sense.
  public static int run(String[] args, PrintStream out) {
    if (Arrays.asList(args).contains("--scale")) {
      return ScaleCommand.run(args, out);
    }
    if (Arrays.asList(args).contains("--tiering")) {
      return TieringSeeds.run(args, out);
    }
    if (Arrays.asList(args).contains("--share")) {
      return SeedRange.run(
          without("--share", args), SHARE_OPTIONS, ShareBug.NONE, ShareSimulation::run, out);
    }
    if (Arrays.asList(args).contains("--mirror")) {
      return SeedRange.run(
          without("--mirror", args), MIRROR_OPTIONS, MirrorBug.NONE, MirrorSimulation::run, out);
    }
    if (Arrays.asList(args).contains("--clocks")) {
      return SeedRange.run(
          without("--clocks", args), CLOCK_OPTIONS, ClockBug.NONE, ClockSimulation::run, out);
    }
    if (Arrays.asList(args).contains("--tables")) {
      return SeedRange.run(
          without("--tables", args),
          TABLE_OPTIONS,
          NoBug.NONE,
          (seed, _, story) -> TableSimulation.run(seed, story),
          out);
    }
    SimulationCommand command = new SimulationCommand(out);
    try {
      command.parse(args);
    } catch (IllegalArgumentException invalid) {
      out.println(invalid.getMessage());
      out.println(USAGE);
      return 2;
    }
    return command.run();
  }

  private static String without(String option, String[] args) {
    return String.join(" ", Arrays.stream(args).filter(each -> !each.equals(option)).toList());
  }

  private void parse(String[] args) {
    // A key is deleted only after two passes and `delete.retention.ms`.
    steps = Arrays.asList(args).contains("--compaction") ? 12_000 : 3_000;
    boolean isCluster = false;
    for (int i = 0; i < args.length; i++) {
      String option = args[i];
      if (option.equals("--quiet")) {
        isQuiet = true;
        continue;
      }
      if (option.equals("--raft")) {
        isRaft = true;
        continue;
      }
      if (option.equals("--cluster")) {
        isCluster = true;
        continue;
      }
      if (option.equals("--compaction")) {
        isCompacted = true;
        continue;
      }
      if (option.equals("--transit")) {
        hasTransit = true;
        continue;
      }
      if (option.equals("--trims")) {
        beSpecial(ClusterSimulation.Special.TRIMS);
        continue;
      }
      if (option.equals("--forced-seals")) {
        beSpecial(ClusterSimulation.Special.FORCED_SEALS);
        continue;
      }
      if (option.equals("--uninformed-writers")) {
        beSpecial(ClusterSimulation.Special.UNINFORMED_WRITERS);
        continue;
      }
      if (option.equals("--handovers")) {
        beSpecial(ClusterSimulation.Special.HANDOVERS);
        continue;
      }
      if (option.equals("--drains")) {
        beSpecial(ClusterSimulation.Special.DRAINS);
        continue;
      }
      if (option.equals("--assignments")) {
        beSpecial(ClusterSimulation.Special.ASSIGNMENTS);
        continue;
      }
      if (option.equals("--moving-producers")) {
        beSpecial(ClusterSimulation.Special.MOVING_PRODUCERS);
        continue;
      }
      if (option.equals("--mixed-producers")) {
        beSpecial(ClusterSimulation.Special.MIXED_PRODUCERS);
        continue;
      }
      if (option.equals("--crash-signals")) {
        beSpecial(ClusterSimulation.Special.CRASH_SIGNALS);
        continue;
      }
      if (option.equals("--hard-seals")) {
        beSpecial(ClusterSimulation.Special.HARD_SEALS);
        continue;
      }
      if (option.equals("--single-replica")) {
        beSpecial(ClusterSimulation.Special.SINGLE_REPLICA);
        continue;
      }
      if (option.equals("--transactions")) {
        beSpecial(ClusterSimulation.Special.TRANSACTIONS);
        continue;
      }
      if (option.equals("--written")) {
        beSpecial(ClusterSimulation.Special.WRITTEN);
        continue;
      }
      if (i + 1 == args.length) {
        throw new IllegalArgumentException("option " + option + " is unknown or has no value");
      }
      String value = args[++i];
      switch (option) {
        case "--seed" -> {
          firstSeed = Long.parseLong(value);
          lastSeed = firstSeed;
        }
        case "--seeds" -> parseSeeds(value);
        case "--steps" -> steps = Integer.parseInt(value);
        case "--trace" -> traceFile = Path.of(value);
        case "--bug" -> bug = value.toUpperCase(Locale.ROOT);
        default -> throw new IllegalArgumentException("unknown option " + option);
      }
    }
    if (isRaft && isCluster) {
      throw new IllegalArgumentException("--raft and --cluster are two simulations");
    }
    checkTogether();
  }

  private void beSpecial(ClusterSimulation.Special what) {
    if (special != ClusterSimulation.Special.NONE) {
      throw new IllegalArgumentException("--cluster is special in one way at a time");
    }
    special = what;
  }

  private void checkTogether() {
    if (special != ClusterSimulation.Special.NONE && isRaft && !hasCrashSignals()) {
      throw new IllegalArgumentException(special + " is for --cluster");
    }
    if (hasTransit && isRaft) {
      throw new IllegalArgumentException("--transit is for --cluster");
    }
    if (isCompacted && (isRaft || traceFile != null)) {
      throw new IllegalArgumentException("--compaction is for --cluster, without --trace");
    }
    if (isCompacted && special == ClusterSimulation.Special.MIXED_PRODUCERS) {
      throw new IllegalArgumentException("--compaction has only idempotent producers");
    }
    boolean isSpecified =
        special != ClusterSimulation.Special.FORCED_SEALS
            && special != ClusterSimulation.Special.DRAINS
            && special != ClusterSimulation.Special.ASSIGNMENTS
            && special != ClusterSimulation.Special.HARD_SEALS
            && special != ClusterSimulation.Special.SINGLE_REPLICA
            && special != ClusterSimulation.Special.MIXED_PRODUCERS
            && special != ClusterSimulation.Special.TRANSACTIONS
            && special != ClusterSimulation.Special.WRITTEN;
    if (!isSpecified && traceFile != null) {
      throw new IllegalArgumentException("--trace: the specification knows nothing of " + special);
    }
    if (traceFile != null && firstSeed != lastSeed) {
      throw new IllegalArgumentException("--trace is for one seed");
    }
    if (bug != null && !namesOfBugs().contains(bug)) {
      throw new IllegalArgumentException("--bug " + bug + " is none of " + namesOfBugs());
    }
  }

  private boolean hasCrashSignals() {
    return special == ClusterSimulation.Special.CRASH_SIGNALS;
  }

  private List<String> namesOfBugs() {
    if (hasTransit) {
      return Arrays.stream(TransitBug.values()).skip(1).map(Enum::name).toList();
    }
    if (isCompacted) {
      return Arrays.stream(CompactionBug.values())
          .filter(each -> each != CompactionBug.NONE)
          .map(Enum::name)
          .toList();
    }
    if (special == ClusterSimulation.Special.TRANSACTIONS) {
      return Arrays.stream(TransactionBug.values())
          .filter(each -> each != TransactionBug.NONE)
          .map(Enum::name)
          .toList();
    }
    Enum<?>[] bugs = isRaft ? RaftBug.values() : ClusterBug.values();
    return Arrays.stream(bugs).map(Enum::name).toList();
  }

  private void parseSeeds(String range) {
    int dots = range.indexOf("..");
    if (dots < 0) {
      throw new IllegalArgumentException("--seeds " + range + " is not of the form A..B");
    }
    firstSeed = Long.parseLong(range.substring(0, dots));
    lastSeed = Long.parseLong(range.substring(dots + 2));
    if (lastSeed < firstSeed) {
      throw new IllegalArgumentException("--seeds " + range + " is empty");
    }
    isQuiet = true;
  }

  private Ran simulate(long seed, @Nullable Consumer<String> story) {
    if (isRaft) {
      RaftBug planted = bug == null ? null : RaftBug.valueOf(bug);
      RaftSimulation.Plan plan = new RaftSimulation.Plan(seed, steps, planted, hasCrashSignals());
      RaftSimulation.Report report = withTrace(trace -> RaftSimulation.run(plan, story, trace));
      return Ran.of(
          report.steps(), report.operations(), RaftFault.of(hasCrashSignals()), report.faults());
    }
    if (hasTransit) {
      ClusterSimulation.Plan plain =
          new ClusterSimulation.Plan(seed, steps, null, special)
              .withTransit(bug == null ? TransitBug.NONE : TransitBug.valueOf(bug));
      ClusterSimulation.Plan plan = isCompacted ? plain.withCompaction(CompactionBug.NONE) : plain;
      ClusterSimulation.Report report =
          withTrace(trace -> ClusterSimulation.run(plan, story, trace));
      return Ran.of(report.steps(), report.acked(), TransitCase.values(), report.transitCases());
    }
    if (isCompacted) {
      CompactionBug planted = bug == null ? CompactionBug.NONE : CompactionBug.valueOf(bug);
      ClusterSimulation.Report report =
          ClusterSimulation.run(
              new ClusterSimulation.Plan(seed, steps, null, special).withCompaction(planted),
              story);
      Map<CompactionCase, Long> seen = report.compactionCases();
      CompactionCase[] shown =
          Arrays.stream(CompactionCase.values())
              .filter(each -> each.isExpectedOf(special) || seen.containsKey(each))
              .toArray(CompactionCase[]::new);
      return Ran.of(report.steps(), report.acked(), shown, seen);
    }
    if (special == ClusterSimulation.Special.TRANSACTIONS) {
      TransactionBug planted = bug == null ? TransactionBug.NONE : TransactionBug.valueOf(bug);
      ClusterSimulation.Report report =
          ClusterSimulation.run(
              new ClusterSimulation.Plan(seed, steps, null, special, planted), story);
      Map<TransactionCase, Long> seen = report.transactionCases();
      TransactionCase[] shown =
          Arrays.stream(TransactionCase.values())
              .filter(each -> !each.isRare() || seen.containsKey(each))
              .toArray(TransactionCase[]::new);
      return Ran.of(report.steps(), report.acked(), shown, seen);
    }
    ClusterBug planted = bug == null ? null : ClusterBug.valueOf(bug);
    ClusterSimulation.Plan plan = new ClusterSimulation.Plan(seed, steps, planted, special);
    ClusterSimulation.Report report = withTrace(trace -> ClusterSimulation.run(plan, story, trace));
    return Ran.of(report.steps(), report.acked(), ClusterFault.of(special), report.faults());
  }

  /// Runs with a sink for the trace, or with null when nobody wants one.
  private <R> R withTrace(Function<@Nullable Consumer<String>, R> run) {
    Path file = traceFile;
    if (file == null) {
      return run.apply(null);
    }
    try (PrintWriter lines = new PrintWriter(Files.newBufferedWriter(file))) {
      R report = run.apply(lines::println);
      if (lines.checkError()) {
        throw new UncheckedIOException(new IOException("the trace cannot be written to " + file));
      }
      return report;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The option that chooses the simulation.
  private String kind() {
    if (isRaft) {
      return hasCrashSignals() ? "--raft --crash-signals " : "--raft ";
    }
    return switch (special) {
      case NONE -> "--cluster ";
      case TRIMS -> "--cluster --trims ";
      case FORCED_SEALS -> "--cluster --forced-seals ";
      case SINGLE_REPLICA -> "--cluster --single-replica ";
      case WRITTEN -> "--cluster --written ";
      case UNINFORMED_WRITERS -> "--cluster --uninformed-writers ";
      case HANDOVERS -> "--cluster --handovers ";
      case DRAINS -> "--cluster --drains ";
      case ASSIGNMENTS -> "--cluster --assignments ";
      case HARD_SEALS -> "--cluster --hard-seals ";
      case CRASH_SIGNALS -> "--cluster --crash-signals ";
      case TRANSACTIONS -> "--cluster --transactions ";
      case MOVING_PRODUCERS -> "--cluster --moving-producers ";
      case MIXED_PRODUCERS -> "--cluster --mixed-producers ";
    };
  }

  /// Now and then a line, so that nobody takes a long run for a dead one.
  private void progress(long seed, long done) {
    long count = seed - firstSeed + 1;
    if (lastSeed - firstSeed >= SEEDS_OF_A_SET && count % SEEDS_OF_A_SET == 0) {
      out.printf("  %,d of %,d seeds, %,d done%n", count, lastSeed - firstSeed + 1, done);
    }
  }

  /// Runs of all seeds, whose results are taken in the order of the seeds.
  private final class Runs implements AutoCloseable {
    private final int processors = Runtime.getRuntime().availableProcessors();
    private final ExecutorService pool = Executors.newFixedThreadPool(processors);
    private final Queue<Future<Ran>> begun = new ArrayDeque<>();
    private long nextSeed = firstSeed;

    /// What came of the next seed.
    ///
    /// @throws BrokenInvariant when that run broke a promise
    Ran next() throws InterruptedException {
      // Some more than run at once, so that a long run does not leave the others without work.
      while (nextSeed <= lastSeed && begun.size() < 4 * processors) {
        long seed = nextSeed++;
        begun.add(pool.submit(() -> simulate(seed, isQuiet ? null : out::println)));
      }
      try {
        return begun.remove().get();
      } catch (ExecutionException e) {
        if (e.getCause() instanceof BrokenInvariant broken) {
          throw broken;
        }
        throw new IllegalStateException("a simulation failed", e);
      }
    }

    /// Waits for the runs that are under way, which are short, and begins no other.
    @Override
    public void close() {
      pool.shutdownNow();
      pool.close();
    }
  }

  private int run() {
    Map<String, Long> faults = new LinkedHashMap<>();
    long done = 0;
    long happened = 0;
    try (Runs runs = new Runs()) {
      for (long seed = firstSeed; seed <= lastSeed; seed++) {
        try {
          Ran ran = runs.next();
          ran.faults().forEach((fault, count) -> faults.merge(fault, count, Long::sum));
          done += ran.done();
          happened += ran.steps();
          progress(seed, done);
        } catch (BrokenInvariant broken) {
          out.println("seed " + seed + ": BROKEN " + broken.getMessage());
          out.println(
              "again with its story: "
                  + kind()
                  + (isCompacted ? "--compaction " : "")
                  + (hasTransit ? "--transit " : "")
                  + "--seed "
                  + seed
                  + " --steps "
                  + steps);
          return 1;
        }
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      return 1;
    }
    out.printf(
        "%,d seeds, %,d steps, %,d %s, every promise kept%n",
        lastSeed - firstSeed + 1,
        happened,
        done,
        isRaft ? "operations of clients" : "batches acknowledged");
    faults.forEach((fault, count) -> out.printf("  %-42s %,9d%n", fault, count));
    boolean isComplete = !faults.containsValue(0L);
    if (!isComplete && lastSeed - firstSeed + 1 >= SEEDS_OF_A_SET) {
      out.println("what is 0 was not tested: this set of seeds proves less than it should");
      return 1;
    }
    return 0;
  }
}
