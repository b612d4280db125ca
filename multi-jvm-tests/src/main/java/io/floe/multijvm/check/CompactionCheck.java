package io.floe.multijvm.check;

import io.floe.multijvm.history.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Compares the reads of compacted partitions with a model of each key's latest record. A write or
/// commit with an unknown outcome counts as done once a reader has seen it, and as possible until
/// then.
///
/// | Rule | Broken by |
/// |---|---|
/// | foreign | a record that nobody sent to its partition, or whose content has changed |
/// | misplaced | a record at two offsets, or two records at one |
/// | reordered | a reader whose offsets do not ascend |
/// | aborted read | a record that was read before its commit was asked for, if it ever was |
/// | lost | a missing committed record that was neither superseded nor an expired tombstone |
/// | resurrected | a reader that ends with a value whose tombstone it did not get |
/// | not compacted | a final read with a superseded record, or an expired tombstone that is not last |
/// | diverged | final reads that differ, or a partition without one |
///
/// As in Kafka, a reader that takes longer than `delete.retention.ms` may miss a tombstone. So may
/// one that a fault lets read from a node with stale metadata. Final reads have neither excuse.
public final class CompactionCheck {

  /// Sends a [KeyedRecord] to a partition (the key). The value is the record, followed by a space
  /// and its transaction if it has one. The result is its offset.
  public static final String WRITE = "write-key";

  /// Commits a transaction (the key).
  public static final String COMMIT = "commit-keys";

  /// A reader (the process) begins again at the start of a partition (the key).
  public static final String REWIND = "rewind";

  /// A reader goes on in a partition. The result is `offset=record` for each record.
  public static final String READ = "read-keys";

  /// As [#READ], for the whole partition after the writes and compaction have ended.
  public static final String FINAL = "final-keys";

  /// How long after a fault a node may still serve segments that were replaced.
  private static final long STALE_NANOS = Duration.ofSeconds(10).toNanos();

  private static final int FINDINGS_PER_RULE_MAX = 20;

  /// Sorts after every offset, because such a write may have been stored at any later time.
  private static final long UNKNOWN_OFFSET = Long.MAX_VALUE;

  private final long retentionNanos;
  private final Freshness freshness;
  private final Map<String, Partition> partitions = new TreeMap<>();
  private final Map<String, Operation> commits = new HashMap<>();
  private final Set<String> seenTransactions = new HashSet<>();
  private final Map<String, Integer> counts = new HashMap<>();
  private final List<Finding> findings = new ArrayList<>();

  private static final class Write {
    final KeyedRecord record;
    final @Nullable String transaction;
    final long sentNanos;
    long offset = UNKNOWN_OFFSET;

    /// Before this, it certainly was not committed.
    long visibleNanos;

    /// Before this, compaction certainly had no reason to remove it.
    long removableNanos;

    /// Before this, no later write of its key can have been committed.
    long supersededNanos;

    Write(Operation sent) {
      String[] fields = sent.argument().split(" ", -1);
      record = KeyedRecord.parse(fields[0]);
      transaction = fields.length > 1 ? fields[1] : null;
      sentNanos = sent.invokedNanos();
    }

    @Override
    public String toString() {
      return offset + "=" + record;
    }
  }

  /// What one reader got between two rewinds.
  private static final class Run {
    final Operation start;
    final List<Seen> seen = new ArrayList<>();

    Run(Operation start) {
      this.start = start;
    }
  }

  private record Seen(Write write, long nanos) {}

  private static final class Partition {
    final Map<String, Write> writes = new LinkedHashMap<>();
    final NavigableMap<Long, Write> byOffset = new TreeMap<>();

    /// The writes that may have been committed, in offset order.
    final Map<String, List<Write>> byKey = new TreeMap<>();

    final List<Run> runs = new ArrayList<>();
    final Map<String, Run> runsByReader = new HashMap<>();
    final List<Run> finals = new ArrayList<>();
  }

  private CompactionCheck(List<Event> history, Duration deleteRetention) {
    retentionNanos = deleteRetention.toNanos();
    freshness = Freshness.of(history, STALE_NANOS);
  }

  /// Checks a history in which all topics have the given `delete.retention.ms`.
  public static List<Finding> findings(List<Event> history, Duration deleteRetention) {
    CompactionCheck check = new CompactionCheck(history, deleteRetention);
    List<Operation> operations = Operation.of(history);
    operations.forEach(check::addChange);
    operations.stream().filter(each -> each.outcome() == Event.Type.OK).forEach(check::addRead);
    check.partitions.forEach(check::checkPartition);
    return check.findings;
  }

  private Partition partition(Operation operation) {
    return partitions.computeIfAbsent(operation.key(), _ -> new Partition());
  }

  private void addChange(Operation operation) {
    if (operation.function().equals(COMMIT)) {
      commits.put(operation.key(), operation);
    } else if (operation.function().equals(WRITE)) {
      Write write = new Write(operation);
      partition(operation).writes.put(write.record.toString(), write);
      if (operation.outcome() == Event.Type.OK) {
        place(operation, write, Long.parseLong(operation.result()));
      }
    }
  }

  private void place(Operation operation, Write write, long offset) {
    Write there = partition(operation).byOffset.get(offset);
    if (there == null && write.offset == UNKNOWN_OFFSET) {
      write.offset = offset;
      partition(operation).byOffset.put(offset, write);
    } else if (!write.equals(there)) {
      found(
          "misplaced",
          operation.key(),
          "%s has %d=%s, another operation has %s"
              .formatted(operation.process(), offset, write.record, there == null ? write : there));
    }
  }

  private void addRead(Operation operation) {
    switch (operation.function()) {
      case REWIND -> {
        Run run = new Run(operation);
        partition(operation).runs.add(run);
        partition(operation).runsByReader.put(operation.process(), run);
      }
      case READ -> {
        Run run = partition(operation).runsByReader.get(operation.process());
        if (run == null) {
          throw new IllegalArgumentException("no rewind before " + operation);
        }
        addRecords(operation, run);
      }
      case FINAL -> {
        Run run = new Run(operation);
        partition(operation).finals.add(run);
        addRecords(operation, run);
      }
      default -> {}
    }
  }

  private void addRecords(Operation read, Run run) {
    if (read.result().isEmpty()) {
      return;
    }
    for (String text : read.result().split(" ", -1)) {
      int equals = text.indexOf('=');
      Write write = partition(read).writes.get(text.substring(equals + 1));
      if (write == null) {
        found("foreign", read.key(), read.process() + " read " + text);
        continue;
      }
      place(read, write, Long.parseLong(text.substring(0, equals)));
      if (visibleNanos(write) > read.returnedNanos()) {
        found("aborted read", read.key(), read.process() + " read " + text);
      } else if (!run.seen.isEmpty() && run.seen.getLast().write().offset >= write.offset) {
        found(
            "reordered",
            read.key(),
            read.process() + " read " + text + " after " + run.seen.getLast().write());
      } else {
        run.seen.add(new Seen(write, read.returnedNanos()));
        if (write.transaction != null) {
          seenTransactions.add(write.transaction);
        }
      }
    }
  }

  private long visibleNanos(Write write) {
    if (write.transaction == null) {
      return write.sentNanos;
    }
    Operation commit = commits.get(write.transaction);
    return commit == null ? Operation.NEVER : commit.invokedNanos();
  }

  private boolean isCommitted(Write write) {
    if (write.transaction == null) {
      return write.offset != UNKNOWN_OFFSET;
    }
    Operation commit = commits.get(write.transaction);
    return seenTransactions.contains(write.transaction)
        || (commit != null && commit.outcome() == Event.Type.OK);
  }

  private void checkPartition(String name, Partition partition) {
    buildModel(partition);
    partition.runs.forEach(run -> checkRun(partition, run));
    if (partition.finals.isEmpty()) {
      found("diverged", name, "the partition has no final read");
    }
    for (Run run : partition.finals) {
      checkFinal(partition, run);
      Operation first = partition.finals.getFirst().start;
      if (!run.start.result().equals(first.result())) {
        found("diverged", name, run.start.process() + " and " + first.process() + " differ");
      }
    }
  }

  private void buildModel(Partition partition) {
    for (Write write : partition.writes.values()) {
      write.visibleNanos = visibleNanos(write);
      if (write.visibleNanos != Operation.NEVER) {
        partition.byKey.computeIfAbsent(write.record.key(), _ -> new ArrayList<>()).add(write);
      }
    }
    for (List<Write> writes : partition.byKey.values()) {
      writes.sort(Comparator.comparingLong(write -> write.offset));
      long earliest = Operation.NEVER;
      for (Write write : writes.reversed()) {
        write.supersededNanos = earliest;
        write.removableNanos = Math.min(earliest, expiryNanos(write));
        earliest = Math.min(earliest, write.visibleNanos);
      }
    }
  }

  private long expiryNanos(Write write) {
    return write.record.isTombstone() ? write.visibleNanos + retentionNanos : Operation.NEVER;
  }

  /// Judges each gap at the time when the reader got the record after it.
  private void checkRun(Partition partition, Run run) {
    Map<String, Write> state = new HashMap<>();
    long position = 0;
    for (Seen seen : run.seen) {
      for (Write skipped : partition.byOffset.subMap(position, seen.write().offset).values()) {
        if (!isCommitted(skipped)) {
          continue;
        }
        Write stale = state.get(skipped.record.key());
        if (skipped.removableNanos > seen.nanos()) {
          found("lost", run.start.key(), run.start.process() + " did not get " + skipped);
        } else if (skipped.supersededNanos > seen.nanos()
            && stale != null
            && !stale.record.isTombstone()
            && isPrompt(run, seen.nanos())) {
          resurrected(run, stale, skipped);
        }
      }
      state.put(seen.write().record.key(), seen.write());
      position = seen.write().offset + 1;
    }
  }

  private boolean isPrompt(Run run, long nowNanos) {
    long beganNanos = run.start.invokedNanos();
    return nowNanos - beganNanos < retentionNanos && freshness.areAllFresh(beganNanos, nowNanos);
  }

  private void checkFinal(Partition partition, Run run) {
    String reader = run.start.process();
    Map<String, Write> state = new HashMap<>();
    for (Seen seen : run.seen) {
      Write write = seen.write();
      Write older = state.put(write.record.key(), write);
      if (older != null) {
        found("not compacted", run.start.key(), reader + " read " + older + " and " + write);
      } else if (expiryNanos(write) < run.start.invokedNanos()
          && partition.byOffset.higherKey(write.offset) != null) {
        found("not compacted", run.start.key(), reader + " read the expired tombstone " + write);
      }
    }
    partition.byKey.forEach((key, writes) -> checkKey(run, writes, state.get(key)));
  }

  /// The key must end as its last committed write left it, or as a possible later one did.
  private void checkKey(Run run, List<Write> writes, @Nullable Write read) {
    boolean mayBeGone = false;
    for (Write write : writes.reversed()) {
      mayBeGone |= expiryNanos(write) < run.start.returnedNanos();
      if (!isCommitted(write)) {
        continue;
      }
      if (read != null && !read.record.isTombstone() && write.record.isTombstone()) {
        resurrected(run, read, write);
      } else if (read == null ? !mayBeGone : !read.equals(write)) {
        found("lost", run.start.key(), run.start.process() + " did not get the latest " + write);
      }
      return;
    }
  }

  private void resurrected(Run run, Write value, Write tombstone) {
    found(
        "resurrected",
        run.start.key(),
        run.start.process() + " read " + value + " and not its tombstone " + tombstone);
  }

  private void found(String rule, String key, String details) {
    if (counts.merge(rule, 1, Integer::sum) <= FINDINGS_PER_RULE_MAX) {
      findings.add(new Finding(rule, key, details));
    }
  }
}
