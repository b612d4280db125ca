package io.floe.bench.command;

import io.floe.adminclient.RemoteException;
import io.floe.bench.BenchContext;
import io.floe.bench.BenchException;
import io.floe.bench.Progress;
import io.floe.bench.RunOptions;
import io.floe.bench.disk.ScratchDirectory;
import io.floe.bench.engine.EmbeddedBenchmark;
import io.floe.bench.engine.EngineBenchmark;
import io.floe.bench.node.FailoverBenchmark;
import io.floe.bench.node.MirrorBenchmark;
import io.floe.bench.node.PartitionsBenchmark;
import io.floe.bench.node.QueueBenchmark;
import io.floe.bench.node.ServerBenchmark;
import io.floe.bench.node.StartBenchmark;
import io.floe.bench.node.TableBenchmark;
import io.floe.bench.node.TransactionBenchmark;
import io.floe.bench.node.WarmUp;
import io.floe.bench.report.Machine;
import io.floe.bench.report.Report;
import io.floe.bench.report.Table;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `floe bench …`. The launcher puts this module on the class path for that command only.
///
/// Exit codes: 0 done, 1 failed (or a target missed, with `--strict`), 2 wrong command line.
@Command(
    name = "floe bench",
    mixinStandardHelpOptions = true,
    description = "Measure the engine against the bare ring, and whole nodes against Kafka.",
    synopsisSubcommandLabel = "COMMAND",
    footer = {
      "",
      "Examples:",
      "  floe bench engine",
      "  floe bench server --help",
      "",
      "Everyone is measured in the same run, in turns, with a flush probe of the disk",
      "beside each round; compare only within a run. docs/evidence/benchmarks.md says",
      "what is measured and why.",
    })
public final class BenchMain implements Runnable {
  @Spec @Nullable CommandSpec spec;

  /// One benchmark.
  @FunctionalInterface
  interface Benchmark {
    Report run(BenchContext context) throws IOException, InterruptedException;
  }

  public static void main(String[] arguments) {
    System.exit(execute(arguments));
  }

  static int execute(String... arguments) {
    CommandLine line =
        new CommandLine(new BenchMain())
            .addSubcommand(new Engine())
            .addSubcommand(new Embedded())
            .addSubcommand(new Server(1))
            .addSubcommand("node", formerName(new Server(1)))
            .addSubcommand("cluster", formerName(new Server(3)))
            .addSubcommand(new Partitions())
            .addSubcommand(new Start())
            .addSubcommand(new Transactions())
            .addSubcommand(new Queues())
            .addSubcommand(new Mirror())
            .addSubcommand(new Tables())
            .addSubcommand(new Failover())
            .setCaseInsensitiveEnumValuesAllowed(true)
            .setUsageHelpAutoWidth(true)
            .setExecutionExceptionHandler(BenchMain::reportFailure);
    line.setOut(new PrintWriter(System.out, true, StandardCharsets.UTF_8));
    return line.execute(arguments);
  }

  /// Scripts may still use the name, but the help does not list it.
  private static CommandLine formerName(Subcommand command) {
    CommandLine line = new CommandLine(command);
    line.getCommandSpec().usageMessage().hidden(true);
    return line;
  }

  private static int reportFailure(Exception e, CommandLine line, CommandLine.ParseResult parsed) {
    line.getErr().println("floe bench: " + e.getMessage());
    if (!(e instanceof BenchException || e instanceof RemoteException)) {
      e.printStackTrace(line.getErr());
    }
    return 1;
  }

  @Override
  public void run() {
    if (spec != null) {
      throw new ParameterException(spec.commandLine(), "no benchmark given");
    }
  }

  @Command(
      name = "engine",
      mixinStandardHelpOptions = true,
      description = "Durable 1 KiB appends by 16 writers: Floe's store, a bare ring, RocksDB.")
  static final class Engine extends Subcommand {
    Engine() {
      super("engine", EngineBenchmark::run);
    }
  }

  @Command(
      name = "embedded",
      mixinStandardHelpOptions = true,
      description =
          "Walrus's published workloads, synced and not: Floe as a library, RocksDB and Walrus.")
  static final class Embedded extends Subcommand {
    Embedded() {
      super("embedded", EmbeddedBenchmark::run);
    }
  }

  @Command(
      name = "server",
      mixinStandardHelpOptions = true,
      description = "Throughput, CPU and latency of the servers: Floe, Kafka 4.4 and the device.")
  static final class Server extends Subcommand {
    @Mixin ServerBenchmark.Options load;

    Server(int nodes) {
      this(new ServerBenchmark.Options(nodes));
    }

    private Server(ServerBenchmark.Options load) {
      super("server", context -> ServerBenchmark.run(context, load));
      this.load = load;
    }

    @Override
    boolean makesItsVolumes() {
      return load.isRented();
    }
  }

  @Command(
      name = "partitions",
      mixinStandardHelpOptions = true,
      description = "Throughput, latency, memory and failover with up to 10,000 active partitions.")
  static final class Partitions extends Subcommand {
    @Mixin PartitionsBenchmark.Options counts;

    Partitions() {
      this(new PartitionsBenchmark.Options());
    }

    private Partitions(PartitionsBenchmark.Options counts) {
      super("partitions", context -> PartitionsBenchmark.run(context, counts));
      this.counts = counts;
    }
  }

  @Command(
      name = "start",
      mixinStandardHelpOptions = true,
      description = "Time from exec to the first answer, and what an idle node costs.")
  static final class Start extends Subcommand {
    Start() {
      super("start", StartBenchmark::run);
    }
  }

  @Command(
      name = "transactions",
      mixinStandardHelpOptions = true,
      description = "Transactions and committed reads on three nodes. Floe and Kafka 4.4.")
  static final class Transactions extends Subcommand {
    @Mixin WarmUp warmUp;

    Transactions() {
      this(new WarmUp());
    }

    private Transactions(WarmUp warmUp) {
      super("transactions", context -> TransactionBenchmark.run(context, warmUp));
      this.warmUp = warmUp;
    }
  }

  @Command(
      name = "queues",
      mixinStandardHelpOptions = true,
      description = "Share groups on three nodes: throughput, key order, slow and failing work.")
  static final class Queues extends Subcommand {

    @Mixin QueueBenchmark.Options load;

    Queues() {
      this(new QueueBenchmark.Options());
    }

    private Queues(QueueBenchmark.Options load) {
      super("queues", context -> QueueBenchmark.run(context, load));
      this.load = load;
    }
  }

  @Command(
      name = "mirror",
      mixinStandardHelpOptions = true,
      description = "Copying from Kafka to three nodes: a mirror and MirrorMaker 2.")
  static final class Mirror extends Subcommand {
    Mirror() {
      super("mirror", MirrorBenchmark::run);
    }
  }

  @Command(
      name = "tables",
      mixinStandardHelpOptions = true,
      description =
          "Tables: CPU beside Iceberg's Connect sink, visibility, files, heap, and the cost to producers. Three rounds by default.")
  static final class Tables extends Subcommand {
    @Mixin TableBenchmark.Parts parts;

    Tables() {
      this(new TableBenchmark.Parts());
    }

    private Tables(TableBenchmark.Parts parts) {
      super("tables", context -> TableBenchmark.run(context, parts));
      options.setUsualRounds(3);
      this.parts = parts;
    }
  }

  @Command(
      name = "failover",
      mixinStandardHelpOptions = true,
      description =
          "The longest wait of Kafka's producer when a node crashes, goes silent or restarts.")
  static final class Failover extends Subcommand {
    @Mixin FailoverBenchmark.Options scenarios;

    Failover() {
      this(new FailoverBenchmark.Options());
    }

    private Failover(FailoverBenchmark.Options scenarios) {
      super("failover", context -> FailoverBenchmark.run(context, scenarios));
      this.scenarios = scenarios;
    }
  }

  abstract static class Subcommand implements Callable<Integer> {
    private final String name;
    private final Benchmark benchmark;

    @Mixin RunOptions options = new RunOptions();
    @Spec @Nullable CommandSpec spec;

    Subcommand(String name, Benchmark benchmark) {
      this.name = name;
      this.benchmark = benchmark;
    }

    /// Whether the servers write to volumes of the benchmark, and not to the scratch directory.
    boolean makesItsVolumes() {
      return false;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
      Progress progress = Progress.onStandardError();
      Path home = home();
      try (ScratchDirectory scratch =
          options.hasDirectory() || makesItsVolumes()
              ? ScratchDirectory.create(options.directory())
              : ScratchDirectory.createOnSupportedFileSystem(options.directory())) {
        Optional<String> note = makesItsVolumes() ? Optional.empty() : scratch.note();
        note.ifPresent(progress::step);
        Machine machine = Machine.describe(home, scratch.path());
        Report report =
            benchmark.run(
                new BenchContext(
                    options, name + options.asArguments(), home, scratch, machine, progress));
        report = note.map(report::withNote).orElse(report);
        progress.done();
        if (spec != null) {
          spec.commandLine().getOut().print(Table.format(report));
          spec.commandLine().getOut().flush();
        }
        Path json = options.json();
        if (json != null) {
          report.writeJson(json);
        }
        return options.isStrict() && !report.areTargetsMet() ? 1 : 0;
      }
    }

    /// The launcher says where it is.
    private static Path home() {
      String home = System.getenv("FLOE_HOME");
      return Path.of(home == null ? "" : home).toAbsolutePath();
    }
  }
}
