package io.floe.multijvm.check;

import io.floe.multijvm.history.Event;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Compares the snapshots of an Iceberg table with the history of its topic.
///
/// An append table must have the final read of [TransactionCheck], up to each snapshot's offsets.
/// An upsert table must have each key's last committed write of [CompactionCheck] below them. A
/// write or commit with an unknown outcome may count or not, but the last snapshot must agree with
/// the topic's final read.
///
/// | Rule | Broken by |
/// |---|---|
/// | row missing | a committed record, or a key's last value, that is below the offset and has no row |
/// | row twice | two rows of one offset or, in an upsert table, of one key |
/// | wrong row | a row that was aborted, altered, superseded or deleted, or is not below the offset |
/// | table went back | a snapshot with a lower offset than an earlier one |
/// | table unread | a partition that has a final read and no snapshot |
public final class TableCheck {

  /// Reads a partition (the key, as in the topic's final read) in one snapshot (the process),
  /// oldest first. The value is the first offset that the snapshot does not cover. The result is
  /// `offset=record` for each row. The last snapshot must cover the whole topic.
  public static final String SNAPSHOT = "read-snapshot";

  private static final int FINDINGS_PER_RULE_MAX = 20;

  private final List<Operation> operations;
  private final Map<String, Integer> counts = new HashMap<>();
  private final List<Finding> findings = new ArrayList<>();

  private record Row(long offset, String record) {
    static Row parse(String text) {
      int equals = text.indexOf('=');
      return new Row(Long.parseLong(text.substring(0, equals)), text.substring(equals + 1));
    }

    KeyedRecord keyed() {
      return KeyedRecord.parse(record);
    }

    @Override
    public String toString() {
      return offset + "=" + record;
    }
  }

  /// A write that was committed, or may have been.
  ///
  /// @param offset null if it was not acknowledged
  private record Write(KeyedRecord record, @Nullable Long offset, boolean isCertain) {
    /// Whether its key has this row afterwards, or none for null.
    boolean leaves(@Nullable Row row) {
      if (row == null || record.isTombstone()) {
        return row == null && record.isTombstone();
      }
      return record.equals(row.keyed()) && (offset == null || offset == row.offset());
    }
  }

  private TableCheck(List<Event> history) {
    operations = Operation.of(history);
  }

  public static List<Finding> ofAppendTable(List<Event> history) {
    TableCheck check = new TableCheck(history);
    check.finalReads(TransactionCheck.FINAL).forEach(check::checkAppends);
    return check.findings;
  }

  public static List<Finding> ofUpsertTable(List<Event> history) {
    TableCheck check = new TableCheck(history);
    check.finalReads(CompactionCheck.FINAL).forEach(check::checkUpserts);
    return check.findings;
  }

  private void checkAppends(String partition, List<Row> log) {
    for (Operation snapshot : checkLastAndGetEarlier(partition, log)) {
      compare(snapshot, log.stream().filter(row -> row.offset() < offset(snapshot)).toList());
    }
  }

  private void checkUpserts(String partition, List<Row> log) {
    Map<String, Row> latest = new TreeMap<>();
    log.forEach(row -> latest.put(row.keyed().key(), row));
    latest.values().removeIf(row -> row.keyed().isTombstone());
    Map<String, List<Write>> writes = writesByKey(partition);
    for (Operation snapshot : checkLastAndGetEarlier(partition, latest.values())) {
      Map<String, Row> rows = new TreeMap<>();
      for (Row row : rows(snapshot)) {
        if (rows.put(row.keyed().key(), row) != null) {
          found("row twice", snapshot, "has a second row of the key of " + row);
        }
      }
      writes.forEach((key, own) -> checkKey(snapshot, own, rows.remove(key)));
      rows.values().forEach(row -> found("wrong row", snapshot, "has " + row));
    }
  }

  /// The key must be as its last certain write left it, or as a possible later one did.
  private void checkKey(Operation snapshot, List<Write> writes, @Nullable Row row) {
    for (Write write : writes.reversed()) {
      Long offset = write.offset();
      if (offset != null && offset >= offset(snapshot)) {
        continue;
      }
      if (write.leaves(row)) {
        return;
      }
      if (write.isCertain()) {
        String details = "has " + (row == null ? "no row" : row) + " after " + write;
        found(row == null ? "row missing" : "wrong row", snapshot, details);
        return;
      }
    }
    if (row != null) {
      found("wrong row", snapshot, "has " + row);
    }
  }

  /// In offset order. Unacknowledged writes come last, because they may be at any offset.
  private Map<String, List<Write>> writesByKey(String partition) {
    Map<String, Event.Type> commits = new HashMap<>();
    all(CompactionCheck.COMMIT).forEach(commit -> commits.put(commit.key(), commit.outcome()));
    List<Write> writes = new ArrayList<>();
    for (Operation sent : all(CompactionCheck.WRITE).toList()) {
      String[] fields = sent.argument().split(" ", -1);
      Event.Type commit = fields.length == 1 ? Event.Type.OK : commits.get(fields[1]);
      if (commit != null && sent.key().equals(partition)) {
        Long offset = sent.outcome() == Event.Type.OK ? Long.valueOf(sent.result()) : null;
        boolean isCertain = offset != null && commit == Event.Type.OK;
        writes.add(new Write(KeyedRecord.parse(fields[0]), offset, isCertain));
      }
    }
    return writes.stream()
        .sorted(
            Comparator.comparingLong(
                write -> Objects.requireNonNullElse(write.offset(), Long.MAX_VALUE)))
        .collect(
            Collectors.groupingBy(
                write -> write.record().key(), TreeMap::new, Collectors.toList()));
  }

  private List<Operation> checkLastAndGetEarlier(String partition, Collection<Row> finalRows) {
    List<Operation> snapshots =
        succeeded(SNAPSHOT).filter(read -> read.key().equals(partition)).toList();
    if (snapshots.isEmpty()) {
      findings.add(new Finding("table unread", partition, "no snapshot was read"));
      return List.of();
    }
    for (int i = 1; i < snapshots.size(); i++) {
      long earlier = offset(snapshots.get(i - 1));
      if (offset(snapshots.get(i)) < earlier) {
        found("table went back", snapshots.get(i), "follows one at offset " + earlier);
      }
    }
    compare(snapshots.getLast(), finalRows);
    return snapshots.subList(0, snapshots.size() - 1);
  }

  private void compare(Operation snapshot, Collection<Row> expected) {
    Set<Row> missing = new LinkedHashSet<>(expected);
    Set<Long> offsets = new HashSet<>();
    for (Row row : rows(snapshot)) {
      if (!offsets.add(row.offset())) {
        found("row twice", snapshot, "has a second row of the offset of " + row);
      } else if (!missing.remove(row) || row.offset() >= offset(snapshot)) {
        found("wrong row", snapshot, "has " + row);
      }
    }
    missing.forEach(row -> found("row missing", snapshot, "lacks " + row));
  }

  /// The topic's own checker requires that each partition has one, and judges it.
  private Map<String, List<Row>> finalReads(String function) {
    Map<String, List<Row>> reads = new TreeMap<>();
    succeeded(function).forEach(read -> reads.put(read.key(), rows(read)));
    return reads;
  }

  private Stream<Operation> all(String function) {
    return operations.stream().filter(each -> each.function().equals(function));
  }

  private Stream<Operation> succeeded(String function) {
    return all(function).filter(each -> each.outcome() == Event.Type.OK);
  }

  private static long offset(Operation snapshot) {
    return Long.parseLong(snapshot.argument());
  }

  private static List<Row> rows(Operation read) {
    return read.result().isEmpty()
        ? List.of()
        : Stream.of(read.result().split(" ", -1)).map(Row::parse).toList();
  }

  private void found(String rule, Operation snapshot, String details) {
    if (counts.merge(rule, 1, Integer::sum) <= FINDINGS_PER_RULE_MAX) {
      String subject = snapshot.process() + " at offset " + offset(snapshot);
      findings.add(new Finding(rule, snapshot.key(), subject + " " + details));
    }
  }
}
