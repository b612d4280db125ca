package io.floe.multijvm.matrix;

import io.floe.model.FileTrees;
import io.floe.multijvm.check.Finding;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.fault.FaultKind;
import io.floe.multijvm.fault.Schedule;
import io.floe.multijvm.history.HistoryFile;
import io.floe.multijvm.net.Network;
import io.floe.multijvm.net.Networks;
import io.floe.multijvm.workload.BothWorkload;
import io.floe.multijvm.workload.CompactionWorkload;
import io.floe.multijvm.workload.GroupWorkload;
import io.floe.multijvm.workload.LogWorkload;
import io.floe.multijvm.workload.QueueWorkload;
import io.floe.multijvm.workload.TieredWorkload;
import io.floe.multijvm.workload.TopicWorkload;
import io.floe.multijvm.workload.TransactionWorkload;
import io.floe.multijvm.workload.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `floe dev matrix`: runs of workloads under faults, each on a fresh cluster of real nodes with a
/// seed of its own, until so many minutes of faults are done; then restarts of every node. Unless
/// told otherwise each run has faults of all groups, and takes the next workload.
@Command(
    name = "floe dev matrix",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description =
        "Real nodes, real faults, and a verdict on what clients saw. Needs root or user namespaces"
            + " for partitions.",
    footer = {
      "",
      "Examples:",
      "  floe dev matrix --minutes 16 --report report.md",
      "  floe dev matrix --secure",
      "  floe dev matrix --seed 17 --minutes 2 --faults kill,partition",
      "  floe dev matrix --minutes 0 --restarts 20",
      "  floe dev matrix --minutes 0 --failovers 10",
      "  floe dev matrix --minutes 0 --failovers 5 --workload thousand",
      "  floe dev matrix --check target/matrix/seed-17/history.ndjson",
      "",
      "Exit code 0: nothing found; 1: something found; 2: wrong command line.",
    })
public final class MatrixCommand implements Callable<Integer> {
  private static final int RUN_MINUTES_MAX = 2;
  private static final String ALL = "all";

  /// The others are parts of the first one.
  private static final List<String> ROTATION =
      List.of(
          "both",
          "rolling",
          "many",
          "large",
          "groups",
          "transactions",
          "compaction",
          "thousand",
          "tiered-log",
          "tiered-transactions",
          "tiered-compaction",
          "queues",
          "queues-transactions",
          "queues-compaction",
          "tiered-queues");

  /// Beside the history of a run: the name of its workload.
  private static final String WORKLOAD_FILE = "workload";

  @Option(
      names = "--minutes",
      paramLabel = "M",
      description =
          "Minutes of faults in total, in runs of two (default: ${DEFAULT-VALUE}; 30 go once round"
              + " all workloads).",
      defaultValue = "16")
  int minutes;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Seed of the first run, the next one has N + 1 (default: from the clock).")
  @Nullable Long seed;

  @Option(
      names = "--faults",
      split = ",",
      paramLabel = "GROUP",
      description =
          "kill, pause, partition, loss, data, control, disk, rot, wipe, restart, members, or all"
              + " of them: ${DEFAULT-VALUE}, the default.",
      defaultValue = ALL)
  List<String> faults = new ArrayList<>();

  @Option(
      names = "--workload",
      paramLabel = "NAME",
      description =
          "What clients do: topics (the metadata), log (records), both, or records in many small"
              + " topics (many), large records (large), segments of 10 KB (rolling), a topic of"
              + " 1,000 partitions (thousand), records and consumer groups that read them (groups),"
              + " transfers between partitions in transactions (transactions),"
              + " keyed records and tombstones in a compacted topic (compaction),"
              + " a share group whose workers crash and stall (queues, queues-transactions,"
              + " queues-compaction),"
              + " one of these with its topics in an object store (such as tiered-log),"
              + " or another one in each run (${DEFAULT-VALUE}, the default).",
      defaultValue = ALL)
  String workload = ALL;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Nodes, all of them seeds (default: ${DEFAULT-VALUE}).",
      defaultValue = "3")
  int nodes;

  @Option(
      names = "--secure",
      description =
          "Secure the clusters: TLS, SCRAM and ACLs for clients, mutual TLS and aes-gcm between"
              + " nodes.")
  boolean isSecured;

  @Option(
      names = "--restarts",
      paramLabel = "N",
      description =
          "Afterwards restart every node N times, after 6,500 commands (default:"
              + " ${DEFAULT-VALUE}).",
      defaultValue = "0")
  int restarts;

  @Option(
      names = "--failovers",
      paramLabel = "N",
      description =
          "Afterwards kill the node that writes most partitions N times, and measure how long they"
              + " are away, under the records of --workload, log for all (default:"
              + " ${DEFAULT-VALUE}).",
      defaultValue = "0")
  int failovers;

  @Option(
      names = "--report",
      paramLabel = "FILE",
      description = "Write the report to FILE, and beside it FILE.ndjson with a line for each run.")
  @Nullable Path report;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Where runs keep data, logs and histories (default: ${DEFAULT-VALUE}).",
      defaultValue = "target/matrix")
  Path directory = Path.of("target/matrix");

  @Option(
      names = "--check",
      paramLabel = "FILE",
      description = "Run nothing, judge the history of an earlier run.")
  @Nullable Path check;

  private final MatrixProgress progress = new MatrixProgress();

  public static void main(String[] arguments) {
    int code = new CommandLine(new MatrixCommand()).execute(arguments);
    System.exit(code);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (check != null) {
      List<Finding> findings = clients(workloadOf(check)).check(HistoryFile.read(check));
      findings.forEach(System.out::println);
      System.out.println(findings.size() + " findings in " + check);
      return findings.isEmpty() ? 0 : 1;
    }
    // Refused now, not after minutes of faults.
    var _ = clients(workloadOfRun(0));
    var _ = kinds(workloadOfRun(0));
    if (failovers > 0) {
      var _ = records(workloadOfFailovers());
    }
    MatrixReport result = new MatrixReport(nodes, faults, minutes);
    long next = seed == null ? System.currentTimeMillis() % 1_000_000 : seed;
    int left = minutes;
    for (int run = 0; left > 0; run++) {
      int length = Math.min(left, RUN_MINUTES_MAX);
      String name = workloadOfRun(run);
      Schedule schedule = Schedule.of(next, kinds(name), Duration.ofMinutes(length));
      String replay = replay(next, length, name);
      result.add(run(name, schedule, replay), name, replay);
      left -= length;
      next++;
    }
    if (restarts > 0) {
      result.add(restart());
    }
    if (failovers > 0) {
      result.add(failOver(next));
    }
    progress.done();
    System.out.print(result.text());
    if (report != null) {
      result.write(report);
      System.out.println("report: " + report + " and " + report + ".ndjson");
    }
    return result.isClean() ? 0 : 1;
  }

  private String workloadOfRun(int run) {
    return workload.equals(ALL) ? ROTATION.get(run % ROTATION.size()) : workload;
  }

  private String workloadOfFailovers() {
    return workload.equals(ALL) ? "log" : workload;
  }

  /// Of an earlier run.
  private String workloadOf(Path history) throws IOException {
    Path told = history.resolveSibling(WORKLOAD_FILE);
    return workload.equals(ALL) && Files.exists(told)
        ? Files.readString(told).strip()
        : workloadOfRun(0);
  }

  /// For a workload that is not started.
  private Workload clients(String name) {
    return clients(name, Path.of(""));
  }

  private Workload clients(String name, Path place) {
    if (name.startsWith(TieredWorkload.PREFIX)
        && !name.endsWith("topics")
        && !name.endsWith("both")) {
      return new TieredWorkload(
          clients(name.substring(TieredWorkload.PREFIX.length())), place.resolve("objects"));
    }
    return switch (name) {
      case "topics" -> new TopicWorkload(60);
      case "both" -> new BothWorkload(new TopicWorkload(120), records(name));
      case "groups" -> new BothWorkload(records(name), new GroupWorkload(LogWorkload.Shape.MIXED));
      case "transactions" -> new TransactionWorkload(50);
      case "compaction" -> new CompactionWorkload(100);
      case "queues" -> new QueueWorkload(QueueWorkload.Variant.PLAIN);
      case "queues-transactions" -> new QueueWorkload(QueueWorkload.Variant.TRANSACTIONAL);
      case "queues-compaction" -> new QueueWorkload(QueueWorkload.Variant.COMPACTED);
      default -> records(name);
    };
  }

  /// The part of the workload that sends records.
  private LogWorkload records(String name) {
    return switch (name) {
      case "log", "both", "groups" -> new LogWorkload(50);
      case "many" -> new LogWorkload(300, LogWorkload.Shape.MANY);
      case "large" -> new LogWorkload(300, LogWorkload.Shape.LARGE);
      case "rolling" -> new LogWorkload(50, LogWorkload.Shape.ROLLING);
      case "thousand" -> new LogWorkload(1_000, LogWorkload.Shape.THOUSAND);
      case "topics",
          "transactions",
          "compaction",
          "queues",
          "queues-transactions",
          "queues-compaction" ->
          throw invalid("--failovers needs a workload with plain records");
      default ->
          throw invalid(
              "--workload: no '"
                  + name
                  + "': all, topics, log, both, many, large, rolling, thousand, groups,"
                  + " transactions, compaction, tiered-log, tiered-transactions,"
                  + " tiered-compaction, queues, queues-transactions, queues-compaction,"
                  + " tiered-queues");
    };
  }

  private CommandLine.ParameterException invalid(String message) {
    return new CommandLine.ParameterException(new CommandLine(this), message);
  }

  /// The kinds that were chosen and can be there under a workload.
  private List<FaultKind> kinds(String name) {
    List<FaultKind> kinds =
        chosen().stream()
            .filter(kind -> !kind.needsRecords() || !name.equals("topics"))
            .filter(kind -> !kind.needsRolls() || !name.equals("thousand"))
            .filter(kind -> !kind.needsQueue() || name.contains(QueueWorkload.NAME))
            // A rewrite or an eviction may remove a flipped replica before the fault can prove its
            // effect.
            .filter(
                kind ->
                    kind.group() != FaultKind.Group.ROT
                        || !(name.endsWith("compaction") || name.startsWith(TieredWorkload.PREFIX)))
            .toList();
    if (kinds.isEmpty()) {
      throw invalid("--faults: none of these can be there under --workload " + name);
    }
    return kinds;
  }

  private List<FaultKind> chosen() {
    if (faults.contains(ALL)) {
      return List.of(FaultKind.values());
    }
    try {
      return FaultKind.of(faults.stream().map(FaultKind.Group::of).toList());
    } catch (IllegalArgumentException e) {
      throw invalid("--faults: " + e.getMessage());
    }
  }

  private String replay(long ofSeed, int length, String name) {
    return String.format(
        Locale.ROOT,
        "./floe dev matrix --seed %d --minutes %d --faults %s --workload %s --nodes %d%s",
        ofSeed,
        length,
        String.join(",", faults),
        name,
        nodes,
        isSecured ? " --secure" : "");
  }

  private MatrixRun.Result run(String name, Schedule schedule, String replay)
      throws IOException, InterruptedException {
    progress.begin("seed " + schedule.seed() + ", " + name, schedule.steps().size());
    schedule.steps().forEach(step -> progress.detail(step.toString()));
    Path place = fresh("seed-" + schedule.seed());
    Files.writeString(place.resolve(WORKLOAD_FILE), name + "\n");
    Workload clients = clients(name, place);
    try (TestCluster cluster = cluster(place, clients::configure)) {
      MatrixRun.Result result =
          new MatrixRun(cluster, clients, schedule, progress::step).run(nodes);
      if (!result.isClean()) {
        progress.detail("FAILED, data and logs: " + place);
        progress.detail("again: " + replay);
        result.findings().forEach(finding -> progress.detail(finding.toString()));
      }
      return result;
    }
  }

  private RestartRun.Result restart() throws IOException, InterruptedException {
    progress.begin(restarts + " restarts of every node", restarts);
    try (TestCluster cluster = cluster(fresh("restarts"), UnaryOperator.identity())) {
      return new RestartRun(cluster, progress::step).run(nodes, 6_500, restarts);
    }
  }

  private FailoverResult failOver(long ofSeed) throws IOException, InterruptedException {
    progress.begin(failovers + " kills of a writer", failovers);
    try (TestCluster cluster = cluster(fresh("failovers"), UnaryOperator.identity())) {
      return new FailoverRun(cluster, records(workloadOfFailovers()), progress::step)
          .run(nodes, failovers, ofSeed);
    }
  }

  private TestCluster cluster(Path place, UnaryOperator<ClusterOptions> configure)
      throws IOException {
    Network network = Networks.open();
    if (!network.canDrop() && chosen().stream().anyMatch(FaultKind::needsNetwork)) {
      network.close();
      throw new IOException("no partitions here: " + network.describe());
    }
    // The time is for faults, not for waiting until a wiped node is let in.
    ClusterOptions options =
        configure.apply(ClusterOptions.of(nodes)).with("floe.metadata.replace-wiped-after", "5s");
    options = isSecured ? options.secured() : options;
    boolean areDisksFaulty = chosen().stream().anyMatch(FaultKind::needsFaultyDisks);
    return new TestCluster(network, place, areDisksFaulty ? options.withFaultyDisks() : options);
  }

  private Path fresh(String name) throws IOException {
    Path place = directory.toAbsolutePath().resolve(name);
    FileTrees.delete(place);
    return Files.createDirectories(place);
  }
}
