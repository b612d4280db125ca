package io.floe.multijvm.check;

import static io.floe.multijvm.check.CompactionCheck.COMMIT;
import static io.floe.multijvm.check.CompactionCheck.FINAL;
import static io.floe.multijvm.check.CompactionCheck.READ;
import static io.floe.multijvm.check.CompactionCheck.REWIND;
import static io.floe.multijvm.check.CompactionCheck.WRITE;

import io.floe.multijvm.history.Event;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Compares every read of a mirror's copy with the committed records of its source.
///
/// The history has the functions of [CompactionCheck]. Writes go to the source, whose final read,
/// by the process [#SOURCE], is checked against them. All other reads are of the copy.
///
/// | Rule | Broken by |
/// |---|---|
/// | aborted read | a record that is read before its commit was asked for, or whose transaction the source does not show |
/// | foreign | a record that nobody sent to its partition, whose content has changed, or that the source lacks |
/// | misplaced | a record of the copy at another offset than at the source |
/// | reordered | a reader whose offsets do not ascend |
/// | lost | a record of the source that a reader of the copy skips, or that a final read lacks |
/// | lost at the source | an acknowledged and committed record that the source lacks at its offset |
/// | unread | a partition without a final read of the source, or of the copy |
public final class MirrorCheck {
  /// The process of the source's final read.
  public static final String SOURCE = "source";

  private static final int FINDINGS_PER_RULE_MAX = 20;

  private final Map<String, Partition> partitions = new TreeMap<>();
  private final Map<String, Operation> commits = new HashMap<>();
  private final Map<String, Integer> counts = new HashMap<>();
  private final List<Finding> findings = new ArrayList<>();

  private record Write(Operation operation, String record, @Nullable String transaction) {
    static Write of(Operation operation) {
      String[] fields = operation.argument().split(" ", -1);
      return new Write(operation, fields[0], fields.length > 1 ? fields[1] : null);
    }
  }

  private static final class Partition {
    final Map<String, Write> writes = new LinkedHashMap<>();
    final List<Operation> readsOfCopy = new ArrayList<>();
    final NavigableMap<Long, String> source = new TreeMap<>();
    final Map<String, Long> sourceOffsets = new HashMap<>();
    @Nullable Operation readOfSource;
  }

  private MirrorCheck() {}

  /// What is wrong with a history; empty when all is well.
  public static List<Finding> findings(List<Event> history) {
    MirrorCheck check = new MirrorCheck();
    Operation.of(history).forEach(check::add);
    check.partitions.forEach(check::checkPartition);
    return check.findings;
  }

  private Partition partition(Operation operation) {
    return partitions.computeIfAbsent(operation.key(), _ -> new Partition());
  }

  private void add(Operation operation) {
    if (operation.function().equals(COMMIT)) {
      commits.put(operation.key(), operation);
    } else if (operation.function().equals(WRITE)) {
      Write write = Write.of(operation);
      partition(operation).writes.put(write.record(), write);
    } else if (operation.outcome() == Event.Type.OK && operation.process().equals(SOURCE)) {
      partition(operation).readOfSource = operation;
    } else if (operation.outcome() == Event.Type.OK) {
      partition(operation).readsOfCopy.add(operation);
    }
  }

  private void checkPartition(String name, Partition partition) {
    Operation source = partition.readOfSource;
    if (source == null) {
      found("unread", name, "the source has no final read");
      return;
    }
    checkSource(partition, source);
    Map<String, Long> positions = new HashMap<>();
    for (Operation read : partition.readsOfCopy) {
      switch (read.function()) {
        case REWIND -> positions.remove(read.process());
        case READ ->
            positions.put(
                read.process(),
                follow(partition, read, positions.getOrDefault(read.process(), 0L)));
        case FINAL ->
            requireNoneBetween(partition, read, follow(partition, read, 0), Long.MAX_VALUE);
        default -> throw new IllegalArgumentException("function " + read.function());
      }
    }
    if (partition.readsOfCopy.stream().noneMatch(read -> read.function().equals(FINAL))) {
      found("unread", name, "the copy has no final read");
    }
  }

  private void checkSource(Partition partition, Operation read) {
    for (Map.Entry<Long, String> record : LogCheck.records(read)) {
      var _ = isLegitimate(partition, read, record);
      partition.source.put(record.getKey(), record.getValue());
      if (partition.sourceOffsets.put(record.getValue(), record.getKey()) != null) {
        found("foreign", read.key(), "the source has " + record.getValue() + " twice");
      }
    }
    for (Write write : partition.writes.values()) {
      if (isConfirmed(write)
          && !write
              .record()
              .equals(partition.source.get(Long.parseLong(write.operation().result())))) {
        found("lost at the source", read.key(), write.operation().toString());
      }
    }
  }

  private boolean isConfirmed(Write write) {
    Operation commit = commits.get(write.transaction());
    return write.operation().outcome() == Event.Type.OK
        && (write.transaction() == null || (commit != null && commit.outcome() == Event.Type.OK));
  }

  /// Whether the record was sent, and its commit asked for, before it was read.
  private boolean isLegitimate(
      Partition partition, Operation read, Map.Entry<Long, String> record) {
    Write write = partition.writes.get(record.getValue());
    if (write == null) {
      found("foreign", read.key(), read.process() + " read " + record);
      return false;
    }
    Operation commit = commits.get(write.transaction());
    if (write.transaction() != null
        && (commit == null || commit.invokedNanos() > read.returnedNanos())) {
      found("aborted read", read.key(), read.process() + " read " + record);
      return false;
    }
    return true;
  }

  /// Returns the reader's position after the read.
  private long follow(Partition partition, Operation read, long fromOffset) {
    long position = fromOffset;
    for (Map.Entry<Long, String> record : LogCheck.records(read)) {
      if (isLegitimate(partition, read, record)) {
        requireAtSource(partition, read, record);
      }
      if (record.getKey() < position) {
        found(
            "reordered",
            read.key(),
            read.process() + " read " + record + " at position " + position);
      } else {
        requireNoneBetween(partition, read, position, record.getKey());
        position = record.getKey() + 1;
      }
    }
    return position;
  }

  private void requireAtSource(
      Partition partition, Operation read, Map.Entry<Long, String> record) {
    Long offset = partition.sourceOffsets.get(record.getValue());
    String details = read.process() + " read " + record;
    if (offset == null) {
      Write write = Objects.requireNonNull(partition.writes.get(record.getValue()));
      found(
          write.transaction() == null ? "foreign" : "aborted read",
          read.key(),
          details + ", which the source lacks");
    } else if (!offset.equals(record.getKey())) {
      found("misplaced", read.key(), details + ", which the source has at " + offset);
    }
  }

  private void requireNoneBetween(
      Partition partition, Operation read, long fromOffset, long toOffset) {
    for (Map.Entry<Long, String> skipped :
        partition.source.subMap(fromOffset, toOffset).entrySet()) {
      found("lost", read.key(), read.process() + " did not get " + skipped);
    }
  }

  private void found(String rule, String key, String details) {
    if (counts.merge(rule, 1, Integer::sum) <= FINDINGS_PER_RULE_MAX) {
      findings.add(new Finding(rule, key, details));
    }
  }
}
