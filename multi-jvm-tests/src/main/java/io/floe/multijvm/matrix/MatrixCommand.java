package io.floe.multijvm.matrix;

import io.floe.model.FileTrees;
import io.floe.multijvm.check.Finding;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.Pyiceberg;
import io.floe.multijvm.cluster.Service;
import io.floe.multijvm.cluster.TestBucket;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.fault.FaultKind;
import io.floe.multijvm.fault.Schedule;
import io.floe.multijvm.history.HistoryFile;
import io.floe.multijvm.net.Network;
import io.floe.multijvm.net.Networks;
import io.floe.multijvm.workload.EverythingWorkload;
import io.floe.multijvm.workload.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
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
      "  floe dev matrix --workload everything --minutes 2",
      "  floe dev matrix --full --report report.md",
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

  private static final int MINUTES_DEFAULT = 16;

  /// What `--full` gives the workload `everything`.
  private static final int FULL_MINUTES_OF_EVERYTHING = 60;

  /// Beside the history of a run: the name of its workload.
  private static final String WORKLOAD_FILE = "workload";

  @Option(
      names = "--minutes",
      paramLabel = "M",
      description =
          "Minutes of faults in total, in runs of two (default: "
              + MINUTES_DEFAULT
              + "; 44 go once round all workloads).")
  @Nullable Integer minutes;

  @Option(
      names = "--full",
      description = "Run every workload once, and the workload everything for an hour of faults.")
  boolean isFull;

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
          "kill, pause, partition, loss, data, control, disk, rot, wipe, restart, members, store,"
              + " source, clock, link, slow, seed, or all of them: ${DEFAULT-VALUE}, the default.",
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
              + " one of these with its topics in a directory or an S3 server (such as tiered-log and s3-log),"
              + " large records that replicate through the S3 server (transit-large),"
              + " scheduled records (schedules), clients that race on versioned keys (versions),"
              + " schema registrations (schemas), a mirror of another node (mirror),"
              + " all features at once, secured and with two disks a node (everything),"
              + " or another one in each run (${DEFAULT-VALUE}, the default).",
      defaultValue = ALL)
  String workload = ALL;

  @Option(
      names = "--overlap",
      negatable = true,
      description =
          "Let some faults happen during a second one (default: only under the workload everything).")
  @Nullable Boolean overlaps;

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

  /// A run before it begins.
  record Planned(String workload, int minutes, Schedule schedule) {}

  private final MatrixProgress progress = new MatrixProgress();

  public static void main(String[] arguments) {
    int code = new CommandLine(new MatrixCommand()).execute(arguments);
    System.exit(code);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (check != null) {
      String name = workloadOf(check);
      List<Finding> findings = valid(() -> Workloads.named(name)).check(HistoryFile.read(check));
      findings.forEach(System.out::println);
      System.out.println(findings.size() + " findings in " + check);
      return findings.isEmpty() ? 0 : 1;
    }
    // Refused now, not after minutes of faults.
    long firstSeed = seed == null ? System.currentTimeMillis() % 1_000_000 : seed;
    List<Planned> plan = valid(() -> plan(firstSeed));
    if (failovers > 0) {
      var _ = valid(() -> Workloads.records(workloadOfFailovers()));
    }
    if (!TestBucket.isInstalled()
        && plan.stream()
            .anyMatch(run -> Workloads.services(run.workload()).contains(Service.OBJECT_STORE))) {
      throw invalid(TestBucket.MISSING);
    }
    if (!Pyiceberg.isInstalled()
        && plan.stream().anyMatch(run -> run.workload().equals(EverythingWorkload.NAME))) {
      throw invalid(Pyiceberg.MISSING);
    }
    MatrixReport result =
        new MatrixReport(nodes, faults, plan.stream().mapToInt(Planned::minutes).sum());
    for (Planned run : plan) {
      result.add(run(run), run.workload(), replay(run));
      // An interrupted series keeps the results that it has.
      if (report != null) {
        result.write(report);
      }
    }
    if (restarts > 0) {
      result.add(restart());
    }
    if (failovers > 0) {
      result.add(failOver(firstSeed + plan.size()));
    }
    progress.done();
    System.out.print(result.text());
    if (report != null) {
      result.write(report);
      System.out.println("report: " + report + " and " + report + ".ndjson");
    }
    return result.isClean() ? 0 : 1;
  }

  /// The runs that the options ask for.
  ///
  /// Errors: `IllegalArgumentException` if they do not fit together.
  List<Planned> plan(long firstSeed) {
    if (isFull && (minutes != null || !workload.equals(ALL))) {
      throw new IllegalArgumentException("--full sets the minutes and the workloads itself");
    }
    var _ = kinds(workloadOfRun(0));
    int left =
        isFull
            ? (Workloads.ROTATION.size() - 1) * RUN_MINUTES_MAX + FULL_MINUTES_OF_EVERYTHING
            : Objects.requireNonNullElse(minutes, MINUTES_DEFAULT);
    List<Planned> plan = new ArrayList<>();
    for (; left > 0; left -= RUN_MINUTES_MAX) {
      int length = Math.min(left, RUN_MINUTES_MAX);
      String name = workloadOfRun(plan.size());
      List<FaultKind> kinds = kinds(name);
      Schedule schedule = Schedule.of(firstSeed + plan.size(), kinds, Duration.ofMinutes(length));
      boolean isOverlapped =
          Objects.requireNonNullElse(overlaps, name.equals(EverythingWorkload.NAME));
      plan.add(new Planned(name, length, isOverlapped ? schedule.withOverlaps(kinds) : schedule));
    }
    if (Boolean.TRUE.equals(overlaps)
        && plan.stream().noneMatch(run -> run.schedule().hasOverlaps())) {
      throw new IllegalArgumentException("--overlap: no two faults of these runs may overlap");
    }
    return plan;
  }

  private String workloadOfRun(int run) {
    if (isFull && run >= Workloads.ROTATION.size()) {
      return EverythingWorkload.NAME;
    }
    return workload.equals(ALL)
        ? Workloads.ROTATION.get(run % Workloads.ROTATION.size())
        : workload;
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

  private <T> T valid(Supplier<T> fromOptions) {
    try {
      return fromOptions.get();
    } catch (IllegalArgumentException e) {
      throw invalid(String.valueOf(e.getMessage()));
    }
  }

  private CommandLine.ParameterException invalid(String message) {
    return new CommandLine.ParameterException(new CommandLine(this), message);
  }

  /// The kinds that were chosen and can be there under a workload.
  private List<FaultKind> kinds(String name) {
    List<FaultKind> kinds = Workloads.faults(name, chosen());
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

  private String replay(Planned run) {
    return String.format(
        Locale.ROOT,
        "./floe dev matrix --seed %d --minutes %d --faults %s --workload %s --nodes %d%s%s",
        run.schedule().seed(),
        run.minutes(),
        String.join(",", faults),
        run.workload(),
        nodes,
        isSecured ? " --secure" : "",
        run.schedule().hasOverlaps() ? " --overlap" : " --no-overlap");
  }

  private MatrixRun.Result run(Planned run) throws IOException, InterruptedException {
    Schedule schedule = run.schedule();
    progress.begin("seed " + schedule.seed() + ", " + run.workload(), schedule.steps().size());
    schedule.steps().forEach(step -> progress.detail(step.toString()));
    Path place = fresh("seed-" + schedule.seed());
    Files.writeString(place.resolve(WORKLOAD_FILE), run.workload() + "\n");
    Workload clients = Workloads.named(run.workload(), place);
    try (TestCluster cluster = cluster(place, clients::configure)) {
      MatrixRun.Result result =
          new MatrixRun(cluster, clients, schedule, progress::step).run(nodes);
      if (result.isClean()) {
        // A long series would fill the disk.
        for (int node = 1; node <= nodes; node++) {
          cluster.wipe(node);
        }
      } else {
        progress.detail("FAILED, data and logs: " + place);
        progress.detail("again: " + replay(run));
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
      return new FailoverRun(cluster, Workloads.records(workloadOfFailovers()), progress::step)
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
