package io.floe.tables.work;

import io.floe.model.PartitionId;
import io.floe.model.batch.RecordCursor;
import io.floe.model.metadata.OffsetGaps;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.table.TableMode;
import io.floe.model.table.TableRecord;
import io.floe.tables.files.LiveFile;
import io.floe.tables.host.CommittedRecords;
import io.floe.tables.host.TableFailures;
import io.floe.tables.host.TableHost;
import io.floe.tables.rows.Columns;
import io.floe.tables.rows.KeyReader;
import io.floe.tables.rows.Row;
import io.floe.tables.rows.RowConverter;
import io.floe.tables.rows.RowKey;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Compares the current snapshot with the records that the log still has.
///
/// Each record that should have a row adds a hash of its offset, timestamp and key to the sum of
/// its range of offsets, and each row subtracts one. A keyed table takes a pass for each share of
/// its keys that fits in memory. [ValueVerification] then compares the values of the rows.
public final class Verification {
  private static final int RANGES = 256;
  private static final int PROBLEMS_MAX = 20;

  /// A record or row, without its key.
  private record Entry(Origin origin, boolean isDeletion, boolean hasErrorRow) {}

  private final TableVersion table;
  private final TopicRecord topic;
  private final LongConsumer onRecords;
  private final RowConverter converter;
  private final KeyReader keys;
  private final int timestampColumn;
  private final long[] starts;
  private final long[] ends;
  private final long[] sums;
  private final long[] counts;
  private final Map<RowKey, Entry> latest = new HashMap<>();
  private final Set<String> problems = new LinkedHashSet<>();
  private @Nullable Origin truncation;
  private long keyBytes;
  private long records;
  private boolean hasSkipped;

  private Verification(TableVersion table, LongConsumer onRecords) {
    this.table = table;
    this.onRecords = onRecords;
    topic = table.context.topic(table.record);
    converter = table.context.converter(table.record, table.base).replaying();
    keys = table.context.keys(table.record);
    truncation = table.checkpoint.order().truncation();
    timestampColumn =
        table.base.schema().columns().indexOf(table.base.schema().findField(Columns.TIMESTAMP));
    ends = table.checkpoint.offsets(topic.partitions().size());
    // An append table keeps the records that compaction removes.
    starts =
        topic.partitions().stream()
            .mapToLong(
                each ->
                    Math.max(
                        each.logStartOffset(), isKeyed() ? 0 : each.compaction().cleanOffset()))
            .toArray();
    sums = new long[starts.length * RANGES];
    counts = new long[sums.length];
  }

  /// What a run has found.
  ///
  /// @param problems the first differences
  /// @param warnings what could not be compared
  public record Result(List<String> problems, List<String> warnings) {}

  /// Compares the table's current snapshot.
  ///
  /// @param onRecords gets the number of records that were compared so far
  public static Result run(TableContext context, String name, LongConsumer onRecords) {
    TableRecord record = context.table(name);
    if (record.metadataLocation().isEmpty()) {
      throw TableFailures.unavailable("the table has no commit yet");
    }
    try (TableVersion table = TableVersion.load(context, record)) {
      return new Verification(table, onRecords).run();
    }
  }

  private Result run() {
    List<LiveFile> files = table.files();
    if (files.stream().anyMatch(LiveFile::hasForeignDeletes)) {
      throw TableFailures.unavailable(
          "another engine has deleted rows in a way that Floe does not read");
    }
    int shares = 1;
    while (!compare(files, shares)) {
      shares =
          Math.toIntExact(
              Math.max(
                  2L * shares,
                  2 * table.committed().contents().rows() / table.context.limits().keys()));
    }
    for (int i = 0; i < sums.length; i++) {
      if (sums[i] != 0 || counts[i] != 0) {
        int partition = i / RANGES;
        long from = starts[partition] + (i % RANGES) * width(partition);
        report(
            "offsets %s to %s of partition %s: %s"
                .formatted(
                    from,
                    Math.min(ends[partition], from + width(partition)) - 1,
                    partition,
                    counts[i] == 0
                        ? "the rows differ from the records"
                        : (counts[i] > 0 ? "rows missing: " : "rows in excess: ")
                            + Math.abs(counts[i])));
      }
    }
    ValueVerification values =
        new ValueVerification(
            table, topic.id(), PROBLEMS_MAX - problems.size(), () -> onRecords.accept(records));
    values.run(files, this::isInLog).forEach(this::report);
    if (!problems.isEmpty()
        && (hasSkipped || compactions(topic) != compactions(table.context.topic(table.record)))) {
      throw TableFailures.unavailable(
          "records were deleted, damaged or compacted during the comparison; run it again");
    }
    return new Result(List.copyOf(problems), values.warnings());
  }

  /// Returns false if a share has too many keys.
  private boolean compare(List<LiveFile> files, int shares) {
    Arrays.fill(sums, 0);
    Arrays.fill(counts, 0);
    records = 0;
    for (int i = 0; i < shares; i++) {
      int share = i;
      IntPredicate isInShare = hash -> Math.floorMod(hash, shares) == share;
      latest.clear();
      keyBytes = 0;
      for (int partition = 0; partition < starts.length; partition++) {
        readLog(partition, isInShare);
      }
      if (isFull()) {
        return false;
      }
      latest.forEach((key, entry) -> count(entry.origin(), key, hasRow(entry) ? 1 : 0));
      for (LiveFile file : files) {
        BitSet deleted = table.parquet.deletedPositions(file);
        BitSet errors = unreadEvents(file);
        new StoredKeys(table, keys)
            .scan(
                file.data(),
                (key, origin, position) -> {
                  if (!deleted.get(position)) {
                    onRow(key, origin, errors.get(position), isInShare);
                  }
                });
      }
    }
    return true;
  }

  /// The error rows of a `debezium` table. A deletion became one if its schema was unknown then.
  private BitSet unreadEvents(LiveFile file) {
    BitSet positions = new BitSet();
    if (table.record.mode() == TableMode.DEBEZIUM) {
      table.parquet.scan(
          file.data(),
          table.parquet.columns(Columns.ERROR),
          (row, position) -> positions.set(position, row.get(0, Object.class) != null));
    }
    return positions;
  }

  private void readLog(int partition, IntPredicate isInShare) {
    CommittedRecords log = new CommittedRecords(table.context.host());
    long offset = starts[partition];
    while (offset < ends[partition] && !isFull()) {
      CommittedRecords.Reached reached =
          log.read(
              new PartitionId(topic.id(), partition),
              offset,
              ends[partition],
              record -> {
                onRecord(partition, record, isInShare);
                return !isFull();
              });
      offset = reached.nextOffset();
      if (reached.obstacle() instanceof TableHost.Lost lost) {
        hasSkipped = true;
        offset = lost.nextOffset();
      } else if (reached.obstacle() instanceof TableHost.Unavailable(String reason)) {
        throw TableFailures.unavailable("partition " + partition + " cannot be read: " + reason);
      }
      onRecords.accept(records);
    }
  }

  private void onRecord(int partition, RecordCursor record, IntPredicate isInShare) {
    RowKey key = keys.of(record);
    boolean isCompared = isInShare.test(Objects.hashCode(key));
    if (!isCompared && key != null) {
      return;
    }
    records += isCompared ? 1 : 0;
    Row row = converter.convert(partition, record);
    Origin origin = Origin.of(partition, record, row, timestampColumn);
    Entry entry = new Entry(origin, row.kind() == Row.Kind.DELETE, false);
    if (row.kind() == Row.Kind.TRUNCATE) {
      truncation = origin.orLater(truncation);
    } else if (key == null || !isKeyed()) {
      count(origin, key, isCompared && hasRow(entry) ? 1 : 0);
    } else {
      keyBytes += latest.containsKey(key) ? 0 : key.sizeBytes();
      latest.merge(key, entry, (old, next) -> origin.supersedes(old.origin()) ? next : old);
    }
  }

  private boolean hasRow(Entry entry) {
    return !entry.isDeletion() && (truncation == null || !truncation.truncates(entry.origin()));
  }

  private void onRow(@Nullable RowKey key, Origin row, boolean isUnread, IntPredicate isInShare) {
    int partition = row.partition();
    long offset = row.offset();
    if (partition < 0 || partition >= ends.length || offset >= ends[partition]) {
      report("offset " + offset + " of partition " + partition + " is beyond the table's offsets");
    } else if (partition < starts.length && isInShare.test(Objects.hashCode(key))) {
      Entry last = latest.get(key);
      if (isInLog(partition, offset)) {
        count(row, key, -1);
        if (isUnread
            && last != null
            && last.isDeletion()
            && !last.hasErrorRow()
            && last.origin().partition() == partition
            && last.origin().offset() == offset) {
          count(row, key, 1);
          latest.put(key, new Entry(last.origin(), true, true));
        }
      } else if (last != null && last.origin().supersedes(row)) {
        report(
            "offset "
                + offset
                + " of partition "
                + partition
                + " has a row although its key has a later record");
      } else if (last != null && hasRow(last)) {
        count(last.origin(), key, -1); // The log has lost the record that superseded it.
      }
    }
  }

  private boolean isInLog(int partition, long offset) {
    return partition >= 0
        && partition < starts.length
        && offset >= starts[partition]
        && offset < ends[partition]
        && OffsetGaps.of(topic.partition(partition)).count(offset, offset + 1) > 0;
  }

  private void count(Origin origin, @Nullable RowKey key, int sign) {
    long millis = origin.millis();
    if (millis < 0 || TimeUnit.MILLISECONDS.toDays(millis) >= table.checkpoint.retainedFromDay()) {
      int partition = origin.partition();
      int range =
          partition * RANGES + (int) ((origin.offset() - starts[partition]) / width(partition));
      sums[range] += sign * mix(mix(mix(origin.offset()) + millis) + Objects.hashCode(key));
      counts[range] += sign;
    }
  }

  private static long mix(long value) {
    return new SplittableRandom(value).nextLong();
  }

  private static long compactions(TopicRecord topic) {
    return topic.partitions().stream().mapToLong(each -> each.compaction().generation()).sum();
  }

  private long width(int partition) {
    return (ends[partition] - starts[partition]) / RANGES + 1;
  }

  private boolean isKeyed() {
    return table.record.mode().isKeyed();
  }

  private boolean isFull() {
    return latest.size() > (keyBytes > RowKey.HELD_BYTES_MAX ? 1 : table.context.limits().keys());
  }

  private void report(String problem) {
    if (problems.size() < PROBLEMS_MAX) {
      problems.add(problem);
    }
  }
}
