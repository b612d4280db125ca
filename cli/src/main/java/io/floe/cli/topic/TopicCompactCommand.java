package io.floe.cli.topic;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.RemoteException;
import io.floe.api.admin.PartitionCompaction;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.Json;
import io.floe.cli.output.Nouns;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.Terminal;
import io.floe.cli.topic.CompactionWatch.Outcome;
import io.floe.cli.topic.CompactionWatch.Result;
import io.floe.model.units.Durations;
import io.floe.model.units.Sizes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `floe topic compact`.
@Command(
    name = "compact",
    description = "Compact a topic now, whatever its dirty ratio.",
    footer = {
      "",
      "Seals the open segments and runs a pass over each partition. The topic's",
      "min.compaction.lag.ms and delete.retention.ms still apply. Progress goes to",
      "standard error. Interrupting the command does not stop the passes.",
      "",
      "Examples:",
      "  floe topic compact prices",
      "  floe topic compact prices --partition 0,3 --no-wait",
      "",
      "Exit codes: 0 every pass has ended (with --no-wait: was accepted), 1 one was",
      "refused or could not finish.",
    })
final class TopicCompactCommand implements Runnable {
  private static final Duration POLL_MIN = Duration.ofMillis(50);
  private static final Duration POLL_MAX = Duration.ofMillis(500);

  /// Between the progress lines when standard error is not a terminal.
  private static final Duration LINE_INTERVAL = Duration.ofSeconds(5);

  @Mixin HelpOption help = new HelpOption();

  @Mixin BootstrapOption node = new BootstrapOption();

  @Parameters(paramLabel = "NAME", description = "A topic whose cleanup.policy has compact.")
  String name = "";

  @Option(
      names = {"-p", "--partition"},
      paramLabel = "N",
      split = ",",
      description = "Only these partitions; may be repeated.")
  Set<Integer> partitions = Set.of();

  @Option(names = "--no-wait", description = "Return once the leaders have accepted the request.")
  boolean isNoWait;

  @Option(names = "--json", description = "Print one JSON object.")
  boolean isJson;

  private final Terminal terminal = Terminal.standardError();
  private final long request = PartitionCompaction.Request.newId();
  private volatile boolean isWaiting;

  @Override
  public void run() {
    for (int index : partitions) {
      if (index < 0) {
        throw CommandFailure.usage("--partition " + index + ": must be at least 0");
      }
    }
    try (ClusterConnection log = node.connect();
        StandardOutput out = StandardOutput.open()) {
      if (isNoWait) {
        log.compaction().start(name, partitions, request);
        reportStart(out);
      } else {
        compact(log, out);
      }
    }
  }

  private void reportStart(StandardOutput out) {
    if (isJson) {
      Json.line(
          out,
          json -> {
            json.writeStringField("topic", name);
            json.writeBooleanField("started", true);
          });
    } else {
      out.line("started to compact " + name + "; " + whereToLook());
    }
  }

  private String whereToLook() {
    return "'floe topic describe " + name + "' shows the progress";
  }

  private void compact(ClusterConnection log, StandardOutput out) {
    long beganNanos = System.nanoTime();
    List<PartitionCompaction> before = requested(log);
    if (before.isEmpty()) {
      // This fails with the reason, unless the node that answered was behind.
      log.compaction().start(name, partitions, request);
      before = requested(log);
      if (before.isEmpty()) {
        throw new CommandFailure(
            "the request was accepted, but has no status yet; " + whereToLook());
      }
    }
    Map<Integer, Long> ends =
        log.topics().endsOfRecords(name, before.stream().map(each -> each.partition()).toList());
    start(log, partitions);
    CompactionWatch watch = new CompactionWatch(request, before, System.nanoTime());
    Runtime.getRuntime().addShutdownHook(new Thread(this::sayThatItGoesOn, "floe-interrupted"));
    isWaiting = true;
    try {
      follow(log, watch, ends, out);
    } finally {
      isWaiting = false;
      terminal.clearProgress();
    }
    List<Result> results = watch.results();
    long millis = (System.nanoTime() - beganNanos) / 1_000_000;
    long failed = results.stream().filter(each -> each.outcome() == Outcome.FAILED).count();
    if (isJson) {
      writeJson(out, results, ends, millis);
    } else if (failed == 0) {
      out.line(summary(results, millis));
    }
    if (failed > 0) {
      throw new CommandFailure(
          "%d of %s could not be compacted; 'floe doctor' says what to do"
              .formatted(failed, Nouns.counted(results.size(), "partition")));
    }
  }

  private List<PartitionCompaction> requested(ClusterConnection log) {
    return log.compaction().report(name).partitions().stream()
        .filter(each -> partitions.isEmpty() || partitions.contains(each.partition()))
        .toList();
  }

  /// Partitions that the request does not reach now show as lost, and are asked again.
  private void start(ClusterConnection log, Set<Integer> wanted) {
    try {
      log.compaction().start(name, wanted, request);
    } catch (RemoteException e) {
      requireTemporary(e);
    }
  }

  private static void requireTemporary(RemoteException failure) {
    if (failure.kind() != RemoteException.Kind.TIMEOUT
        && failure.kind() != RemoteException.Kind.UNREACHABLE) {
      throw failure;
    }
  }

  private void follow(
      ClusterConnection log, CompactionWatch watch, Map<Integer, Long> ends, StandardOutput out) {
    Duration pause = POLL_MIN;
    long lineNanos = System.nanoTime();
    while (!watch.isDone()) {
      sleep(pause);
      pause = pause.compareTo(POLL_MAX) < 0 ? pause.plus(POLL_MIN) : POLL_MAX;
      for (Result result : poll(log, watch)) {
        if (!isJson) {
          terminal.clearProgress();
          out.line(line(result, ends));
          out.flush();
        }
      }
      String progress = "compacting " + name + ": " + watch.progress();
      if (terminal.isTerminal()) {
        terminal.progress(progress);
      } else if (!watch.isDone() && System.nanoTime() - lineNanos >= LINE_INTERVAL.toNanos()) {
        lineNanos = System.nanoTime();
        terminal.say(progress);
      }
    }
  }

  private static void sleep(Duration pause) {
    try {
      Thread.sleep(pause);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailure("interrupted", e);
    }
  }

  private void sayThatItGoesOn() {
    if (isWaiting) {
      // A terminal of its own, because the command's thread may still draw.
      Terminal.standardError()
          .say(
              (terminal.isTerminal() ? "\n" : "")
                  + "floe: stopped waiting, but compaction goes on; "
                  + whereToLook());
    }
  }

  private List<Result> poll(ClusterConnection log, CompactionWatch watch) {
    List<Result> results = new ArrayList<>();
    try {
      results.addAll(watch.update(log.compaction().report(name).partitions(), System.nanoTime()));
      if (!watch.lost().isEmpty()) {
        log.compaction().start(name, watch.lost(), request);
      }
    } catch (RemoteException e) {
      requireTemporary(e);
    }
    results.addAll(watch.expire(System.nanoTime()));
    return results;
  }

  static String line(Result result, Map<Integer, Long> ends) {
    String text =
        switch (result.outcome()) {
          case COMPACTED -> sizes(result.bytesBefore(), result.bytesAfter());
          case UNCHANGED -> "nothing to compact";
          case FAILED -> "FAILED: " + result.problem();
        };
    String rest =
        result.outcome() == Outcome.FAILED || isComplete(result, ends)
            ? ""
            : "; offsets from %d on wait for min.compaction.lag.ms or an open transaction"
                .formatted(result.cleanOffset());
    return "partition " + result.partition() + ": " + text + rest;
  }

  /// Whether the pass has covered every record that the partition had at the request.
  private static boolean isComplete(Result result, Map<Integer, Long> ends) {
    return result.outcome() != Outcome.FAILED
        && result.cleanOffset() >= ends.getOrDefault(result.partition(), 0L);
  }

  private static String sizes(long before, long after) {
    return Sizes.describe(before) + " -> " + Sizes.describe(after);
  }

  private String summary(List<Result> results, long millis) {
    if (results.stream().allMatch(each -> each.outcome() == Outcome.UNCHANGED)) {
      return name + " is unchanged";
    }
    long before = results.stream().mapToLong(Result::bytesBefore).sum();
    long after = results.stream().mapToLong(Result::bytesAfter).sum();
    return "compacted %s in %s: %s on each replica"
        .formatted(name, Durations.seconds(millis), sizes(before, after));
  }

  private void writeJson(
      StandardOutput out, List<Result> results, Map<Integer, Long> ends, long millis) {
    Json.line(
        out,
        json -> {
          json.writeStringField("topic", name);
          json.writeNumberField("durationMillis", millis);
          json.writeNumberField(
              "bytesBefore", results.stream().mapToLong(Result::bytesBefore).sum());
          json.writeNumberField("bytesAfter", results.stream().mapToLong(Result::bytesAfter).sum());
          json.writeArrayFieldStart("partitions");
          for (Result result : results) {
            json.writeStartObject();
            json.writeNumberField("partition", result.partition());
            json.writeStringField("result", CompactionOutput.word(result.outcome()));
            json.writeBooleanField("complete", isComplete(result, ends));
            json.writeNumberField("cleanOffset", result.cleanOffset());
            json.writeNumberField("bytesBefore", result.bytesBefore());
            json.writeNumberField("bytesAfter", result.bytesAfter());
            json.writeStringField("problem", result.problem());
            json.writeEndObject();
          }
          json.writeEndArray();
        });
  }
}
