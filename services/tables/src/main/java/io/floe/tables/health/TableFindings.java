package io.floe.tables.health;

import io.floe.api.admin.ClusterHealth.Finding;
import io.floe.api.admin.ClusterHealth.Severity;
import io.floe.api.health.FindingSource;
import io.floe.api.table.TableStatus;
import io.floe.api.table.TableStatus.State;
import io.floe.model.NodeId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TableConfigs;
import io.floe.model.metadata.TopicRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Reports this node's tables that are stuck, what that means for the disks, and the tables that
/// have warnings. No finding affects readiness, or which nodes are safe to stop.
///
/// Thread-safety: one job calls [#observe]; any thread may call [#findings].
final class TableFindings implements FindingSource {
  /// Outlasts a change of leaders, or the restart of a catalog.
  private static final long FAILING_NANOS = Duration.ofMinutes(1).toNanos();

  /// Beyond the table's interval.
  private static final long BEHIND_MILLIS = Duration.ofMinutes(10).toMillis();

  private static final int FINDINGS_MAX = 10;
  private static final int PROBLEM_LENGTH_MAX = 400;
  private static final String RETRIES = "the table continues by itself once the cause is removed";

  private final Supplier<List<TableStatus>> local;
  private final Supplier<MetadataState> metadata;
  private final Function<NodeId, CompletableFuture<Long>> freeBytes;
  private final LongSupplier nanoTime;
  private final DiskForecast disks = new DiskForecast();
  private volatile Map<String, Long> failingSinceNanos = Map.of();

  TableFindings(
      Supplier<List<TableStatus>> local,
      Supplier<MetadataState> metadata,
      Function<NodeId, CompletableFuture<Long>> freeBytes,
      LongSupplier nanoTime) {
    this.local = local;
    this.metadata = metadata;
    this.freeBytes = freeBytes;
    this.nanoTime = nanoTime;
  }

  /// Times failures, and measures the disks of the tables that are stuck. It waits for other nodes.
  void observe() {
    long nowNanos = nanoTime.getAsLong();
    Map<String, Long> failing = new HashMap<>();
    Map<NodeId, CompletableFuture<Long>> calls = new HashMap<>();
    for (TableStatus table : local.get()) {
      if (table.state() == State.FAILING) {
        failing.put(table.name(), failingSinceNanos.getOrDefault(table.name(), nowNanos));
      }
      TopicRecord topic = heldTopic(table);
      if (topic != null
          && (table.state() == State.FAILING
              || table.state() == State.STOPPED
              || isBehind(table, topic))) {
        writtenNodes(topic).forEach(node -> calls.computeIfAbsent(node, freeBytes));
      }
    }
    failingSinceNanos = failing;
    Map<NodeId, Long> free = new HashMap<>();
    calls.forEach(
        (node, call) -> {
          try {
            free.put(node, call.join());
          } catch (CompletionException _) {
            // A node that does not answer has a finding of its own.
          }
        });
    disks.record(nowNanos, free);
  }

  @Override
  public List<Finding> findings() {
    List<Finding> findings = new ArrayList<>();
    for (TableStatus table : local.get()) {
      TopicRecord topic = heldTopic(table);
      Finding finding = topic == null ? null : of(table, topic);
      if (finding != null) {
        findings.add(finding);
      }
      TableStatus.Contents contents = table.contents();
      if (topic != null && contents != null && !contents.warnings().isEmpty()) {
        findings.add(mayDiffer(table.name(), contents.warnings()));
      }
    }
    return findings.stream()
        .sorted(Comparator.comparing(Finding::severity).thenComparing(Finding::what))
        .limit(FINDINGS_MAX)
        .toList();
  }

  private @Nullable Finding of(TableStatus table, TopicRecord topic) {
    if (table.state() == State.STOPPED) {
      return finding(
          Severity.ERROR,
          "TABLE_STOPPED",
          topic,
          "has stopped" + problem(table),
          "the table waits for an operator");
    }
    if (table.state() == State.FAILING && hasFailedForLong(table) && isCurrent(table, topic)) {
      return new Finding(
          Severity.WARN,
          "TABLE_FAILING",
          List.of(),
          0,
          List.of(),
          "table %s is not behind, but keeps failing%s. The table's worker is"
              .formatted(table.name(), problem(table)),
          "%s; see 'floe table status %s'".formatted(RETRIES, table.name()));
    }
    if (table.state() == State.FAILING && (hasFailedForLong(table) || isBehind(table, topic))) {
      return finding(
          Severity.WARN, "TABLE_FAILING", topic, "keeps failing" + problem(table), RETRIES);
    }
    if (isBehind(table, topic)) {
      return finding(
          Severity.WARN,
          "TABLE_BEHIND",
          topic,
          "has not caught up for " + DiskForecast.time(table.lagMillis() / 1e3) + problem(table),
          "this is expected during a backfill; otherwise look for a slow store or catalog, or raise"
              + " floe.tables.threads if the node has several tables");
    }
    return null;
  }

  /// Its severity is INFO, because scripts rely on the exit code of `floe doctor`, and an ordinary
  /// change of a source's schema can cause a warning.
  private static Finding mayDiffer(String table, List<String> warnings) {
    return new Finding(
        Severity.INFO,
        "TABLE_MAY_DIFFER",
        List.of(),
        0,
        List.of(),
        "table %s may differ from its source: %s. The table's worker is"
            .formatted(table, printable(warnings.getFirst())),
        "see 'floe table status %s' for %s"
            .formatted(
                table,
                warnings.size() == 1 ? "the warning" : "all " + warnings.size() + " warnings"));
  }

  /// The health report ends the text with "on node 1".
  private Finding finding(
      Severity severity, String kind, TopicRecord topic, String condition, String advice) {
    String growth = topic.isUploading() ? ", which is tiered, so the object store grows" : "";
    return new Finding(
        severity,
        kind,
        List.of(),
        0,
        List.of(),
        "table %s %s. It holds back the retention and compaction of its topic%s. %s. The table's worker is"
            .formatted(topic.name(), condition, growth, disks.describe(writtenNodes(topic))),
        "%s; see 'floe table status %s'. Setting floe.table=off on the topic releases the hold, but the table may then miss records"
            .formatted(advice, topic.name()));
  }

  private @Nullable TopicRecord heldTopic(TableStatus table) {
    TopicRecord topic = metadata.get().topic(table.name());
    return topic == null || TableConfigs.mode(topic) == null ? null : topic;
  }

  private boolean hasFailedForLong(TableStatus table) {
    Long sinceNanos = failingSinceNanos.get(table.name());
    return sinceNanos != null && nanoTime.getAsLong() - sinceNanos >= FAILING_NANOS;
  }

  /// A table whose maintenance fails still gets its rows, and so holds back nothing. Once rounds
  /// have failed for long, the lag exceeds this limit.
  private static boolean isCurrent(TableStatus table, TopicRecord topic) {
    return table.contents() != null
        && table.lagMillis() < topic.number(TableConfigs.INTERVAL_MS) + FAILING_NANOS / 1_000_000;
  }

  private static boolean isBehind(TableStatus table, TopicRecord topic) {
    return table.lagMillis() > topic.number(TableConfigs.INTERVAL_MS) + BEHIND_MILLIS;
  }

  /// The nodes that store the topic's new records.
  private static Set<NodeId> writtenNodes(TopicRecord topic) {
    return topic.partitions().stream()
        .flatMap(partition -> partition.last().holders().stream())
        .map(replica -> replica.node())
        .collect(Collectors.toSet());
  }

  private static String problem(TableStatus table) {
    String text = table.problem();
    return text == null ? "" : ": " + printable(text);
  }

  /// The text may quote a catalog's response or a column's name, and `floe doctor` prints it to a
  /// terminal.
  private static String printable(String text) {
    String shown =
        text.length() > PROBLEM_LENGTH_MAX ? text.substring(0, PROBLEM_LENGTH_MAX) + "…" : text;
    return shown.replaceAll("[\\p{Cc}\\p{Cf}\\p{Cs}]+", " ");
  }
}
