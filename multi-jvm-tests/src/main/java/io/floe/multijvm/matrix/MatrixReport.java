package io.floe.multijvm.matrix;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.floe.multijvm.check.Finding;
import io.floe.multijvm.fault.FaultKind;
import io.floe.multijvm.fault.FaultKind.Group;
import io.floe.multijvm.history.Event;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Formatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What came of all runs, as Markdown for people and NDJSON for programs.
final class MatrixReport {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final int nodes;
  private final List<String> groups;
  private final int minutes;
  private final List<Run> runs = new ArrayList<>();
  private RestartRun.@Nullable Result restarts;
  private @Nullable FailoverResult failovers;

  /// @param workload its name on the command line
  /// @param replay the command that does it again
  private record Run(MatrixRun.Result result, String workload, String replay) {}

  MatrixReport(int nodes, List<String> groups, int minutes) {
    this.nodes = nodes;
    this.groups = List.copyOf(groups);
    this.minutes = minutes;
  }

  void add(MatrixRun.Result result, String workload, String replay) {
    runs.add(new Run(result, workload, replay));
  }

  void add(RestartRun.Result result) {
    restarts = result;
  }

  void add(FailoverResult result) {
    failovers = result;
  }

  boolean isClean() {
    return runs.stream().allMatch(run -> run.result().isClean())
        && (restarts == null || restarts.findings().isEmpty())
        && (failovers == null || failovers.findings().isEmpty());
  }

  String text() {
    Formatter out = new Formatter(Locale.ROOT);
    out.format("# Fault matrix: %s%n", isClean() ? "nothing found" : "SOMETHING IS WRONG");
    out.format("%n");
    out.format(
        "%s, %d nodes, %d minutes of faults (%s); %d processors, load average %s, Java %s.%n",
        Instant.now().truncatedTo(ChronoUnit.SECONDS),
        nodes,
        minutes,
        String.join(", ", groups),
        Runtime.getRuntime().availableProcessors(),
        loadAverage(),
        Runtime.version());
    if (!runs.isEmpty()) {
      runs(out);
    }
    restarts(out);
    if (failovers != null) {
      out.format("%n%s", failovers.text());
    }
    return out.toString();
  }

  private static String loadAverage() {
    try {
      return Files.readString(Path.of("/proc/loadavg")).split(" ", 2)[0];
    } catch (IOException e) {
      return "unknown";
    }
  }

  private void runs(Formatter out) {
    out.format("%n");
    out.format(
        "Topics are created, altered, deleted and described through every node, by clients that"
            + " talk to one node and by Kafka's Admin (workload topics); records are produced by"
            + " idempotent producers and read meanwhile, and the replicas of each segment are"
            + " compared in the end (workload log); consumer groups of both protocols read and"
            + " commit them (workload groups); transactional producers transfer amounts between partitions"
            + " (workload transactions); keyed records are compacted and compared with a model of"
            + " the latest values (workload compaction); a share group works through keyed records while"
            + " its workers crash and stall (workload queues); schemas are registered and looked up"
            + " through every node (workload schemas); a mirror copies another node (workload mirror);"
            + " or all of this runs at once (workload everything). A fault without a proof of its effect is a finding.%n");
    out.format("%n");
    out.format(
        "| seed | workload | faults | ok | refused | unknown | formed, ms | longest without an"
            + " acknowledged change: median of the faults, worst, ms | in the worst | findings"
            + " |%n");
    out.format("|---|---|---|---|---|---|---|---|---|---|%n");
    for (Run each : runs) {
      MatrixRun.Result run = each.result();
      out.format(
          "| %d | %s | %d | %,d | %,d | %,d | %,d | %,d, %,d | %s | %d |%n",
          run.seed(),
          each.workload(),
          run.faults().values().stream().mapToInt(Integer::intValue).sum(),
          run.operations().getOrDefault(Event.Type.OK, 0),
          run.operations().getOrDefault(Event.Type.FAIL, 0),
          run.operations().getOrDefault(Event.Type.INFO, 0),
          run.formed().toMillis(),
          run.outageMedianMillis(),
          run.outageWorstMillis(),
          run.outageWorstFault(),
          run.findings().size());
    }
    out.format("%n%s", coverage());
    out.format("%nOf each kind: %s.%n", faults());
    List<String> overlaps = runs.stream().flatMap(run -> run.result().overlaps().stream()).toList();
    if (!overlaps.isEmpty()) {
      out.format("%nProved to overlap: %s.%n", String.join(", ", overlaps));
    }
    for (Run run : runs) {
      if (!run.result().isClean()) {
        out.format("%n");
        out.format("Seed %d, again: `%s`%n", run.result().seed(), run.replay());
        for (Finding finding : run.result().findings()) {
          out.format("- %s%n", finding);
        }
      }
    }
  }

  /// How many faults of each group there were under each workload.
  String coverage() {
    Map<String, Map<Group, Integer>> counts = new LinkedHashMap<>();
    for (Run run : runs) {
      Map<Group, Integer> ofWorkload =
          counts.computeIfAbsent(run.workload(), any -> new EnumMap<>(Group.class));
      run.result()
          .faults()
          .forEach((kind, count) -> ofWorkload.merge(kind.group(), count, Integer::sum));
    }
    StringBuilder table = new StringBuilder("| workload |");
    StringBuilder rule = new StringBuilder("|---|");
    for (Group group : Group.values()) {
      table.append(' ').append(group.name().toLowerCase(Locale.ROOT)).append(" |");
      rule.append("---|");
    }
    table.append('\n').append(rule).append('\n');
    counts.forEach(
        (workload, groupCounts) -> {
          table.append("| ").append(workload).append(" |");
          for (Group group : Group.values()) {
            table.append(' ').append(groupCounts.getOrDefault(group, 0)).append(" |");
          }
          table.append('\n');
        });
    return table.toString();
  }

  private String faults() {
    Map<FaultKind, Integer> sums = new TreeMap<>();
    runs.forEach(
        run ->
            run.result().faults().forEach((kind, count) -> sums.merge(kind, count, Integer::sum)));
    return sums.entrySet().stream()
        .map(entry -> entry.getValue() + " × " + entry.getKey().name().toLowerCase(Locale.ROOT))
        .collect(Collectors.joining(", "));
  }

  private void restarts(Formatter out) {
    RestartRun.Result result = restarts;
    if (result == null) {
      return;
    }
    out.format("%n");
    out.format(
        "%,d restarts, each node in turn by SIGKILL and SIGTERM, after %,d config changes (%,d"
            + " entries of the log, snapshot at index %d; 16 clients took %,d ms): start to READY"
            + " median %,d ms, worst %,d ms; %d did not end within 9 s of SIGTERM; %d findings.%n",
        result.restarts(),
        result.commands(),
        result.logEntries(),
        result.snapshotIndex(),
        result.commandsTook().toMillis(),
        result.startMedianMillis(),
        result.startWorstMillis(),
        result.cutShort(),
        result.findings().size());
    result.findings().forEach(finding -> out.format("- %s%n", finding));
  }

  void write(Path file) throws IOException {
    Files.writeString(file, text(), StandardCharsets.UTF_8);
    StringBuilder lines = new StringBuilder();
    for (Run run : runs) {
      lines.append(json(run)).append('\n');
    }
    if (failovers != null) {
      lines.append(json(failovers)).append('\n');
    }
    Files.writeString(Path.of(file + ".ndjson"), lines, StandardCharsets.UTF_8);
  }

  private static String json(FailoverResult result) {
    ObjectNode json = JSON.createObjectNode();
    json.put("failovers", result.kills().size());
    json.put("workload", result.workload());
    json.put("movedMedianMillis", result.movedMillis(50));
    json.put("moved90PercentMillis", result.movedMillis(90));
    json.put("movedWorstMillis", result.movedMillis(100));
    var all = json.putArray("allMillis");
    result.kills().forEach(kill -> all.add(kill.allMillis()));
    var findings = json.putArray("findings");
    result.findings().forEach(finding -> findings.add(finding.toString()));
    return json.toString();
  }

  private static String json(Run each) {
    MatrixRun.Result run = each.result();
    ObjectNode json = JSON.createObjectNode();
    json.put("seed", run.seed());
    json.put("workload", each.workload());
    json.put("replay", each.replay());
    json.put("formedMillis", run.formed().toMillis());
    json.put("outageMedianMillis", run.outageMedianMillis());
    json.put("outageWorstMillis", run.outageWorstMillis());
    json.put("outageWorstFault", run.outageWorstFault());
    ObjectNode faults = json.putObject("faults");
    run.faults().forEach((kind, count) -> faults.put(kind.name(), count));
    var overlaps = json.putArray("overlaps");
    run.overlaps().forEach(overlaps::add);
    ObjectNode operations = json.putObject("operations");
    run.operations().forEach((type, count) -> operations.put(type.name(), count));
    var findings = json.putArray("findings");
    run.findings().forEach(finding -> findings.add(finding.toString()));
    return json.toString();
  }
}
