package io.floe.bench.node;

import io.floe.bench.BenchContext;
import io.floe.bench.report.Limit;
import io.floe.bench.report.Report;
import io.floe.bench.report.RoundLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/// `floe bench tables`. `docs/evidence/tables.md` has the method of each part.
public final class TableBenchmark {
  enum Part {
    CONVERSION,
    BACKFILL,
    VALIDATION,
    HEAP,
    FILES,
    VISIBILITY
  }

  /// Which parts run.
  public static final class Parts {
    @Option(
        names = "--only",
        paramLabel = "PART",
        split = ",",
        description = "conversion, backfill, validation, heap, files or visibility (default: all).")
    List<Part> only = new ArrayList<>();
  }

  private TableBenchmark() {}

  public static Report run(BenchContext context, Parts options)
      throws IOException, InterruptedException {
    Set<Part> parts =
        options.only.isEmpty() ? EnumSet.allOf(Part.class) : EnumSet.copyOf(options.only);
    var run = new TableRun(context, new RoundLog(), new ArrayList<>(), new ArrayList<>());
    String flags = context.options().nodeFlags(FloeServer.FLAGS);
    if (!parts.equals(Set.of(Part.VISIBILITY))) {
      context.progress().step("starting Floe");
      try (FloeServer node =
          FloeServer.start(
              context.home(),
              context.scratch().directory("floe"),
              flags,
              1,
              run.nodeOptions("lake"))) {
        for (Part part : parts) {
          switch (part) {
            case CONVERSION -> TableConversion.measure(run, node);
            case BACKFILL -> BackfillLatency.measure(run, node);
            case VALIDATION -> SchemaValidationCost.measure(run, node);
            case HEAP -> TableHeap.measure(run, node);
            case FILES -> countFiles(run, node);
            case VISIBILITY -> {} // It needs three nodes, and follows when this one has stopped.
          }
        }
      }
    }
    if (parts.contains(Part.VISIBILITY)) {
      TableVisibility.measure(run, flags);
    }
    String only =
        options.only.stream()
            .map(part -> " --only " + part.name().toLowerCase(Locale.ROOT))
            .collect(Collectors.joining());
    return new Report(
        "tables",
        context.command() + only,
        !context.options().isQuick(),
        context.machine(),
        Map.of("nodes", "flags " + flags, "tables", "in a directory on the nodes' disk"),
        run.log().series(),
        run.ratios(),
        run.limits());
  }

  private static void countFiles(TableRun run, FloeServer node)
      throws IOException, InterruptedException {
    int commits = run.size(1_000);
    String workload = commits + " commits of 10 rows";
    run.context().progress().step(workload);
    try (TableTopic topic = new TableTopic(node, "commits", Map.of())) {
      topic.set(Map.of("floe.table", "append"));
      long filesMax = 0;
      for (int commit = 1; commit <= commits; commit++) {
        long rows = 10L * commit;
        topic.write(10);
        topic.flush();
        TableTopic.await("a commit", 10, () -> topic.hasRows(rows));
        filesMax = Math.max(filesMax, topic.files());
      }
      run.log().add(workload, "at the end", "live files", (double) topic.files());
      run.log().add(workload, "most after any commit", "live files", (double) filesMax);
    }
    run.limits().add(Limit.atMost(run.log().get(workload, "at the end", "live files"), 49));
  }
}
