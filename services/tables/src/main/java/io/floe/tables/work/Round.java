package io.floe.tables.work;

import io.floe.api.table.TableException;
import io.floe.model.PartitionId;
import io.floe.model.batch.RecordCursor;
import io.floe.tables.host.CommittedRecords;
import io.floe.tables.host.TableFailures;
import io.floe.tables.host.TableHost;
import io.floe.tables.rows.RowConverter;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.stream.IntStream;
import org.apache.iceberg.SnapshotUpdate;
import org.jspecify.annotations.Nullable;

/// Reads the records after a table's offsets, and commits their rows.
///
/// Partitions take turns; in a keyed table the one with the oldest records goes first. One that
/// cannot be read keeps its offset, and the others go on.
final class Round {
  /// The records, of all partitions, that are read again for their deletions.
  private static final int RECALLED_MAX = 200_000;

  private record Turn(int partition, long millis, long number) {}

  /// A record that changes the source table's columns, and must be read before later ones.
  private record Barrier(int partition, long offset, long millis) {
    boolean holds(int other, RecordCursor record) {
      return record.timestamp() > millis && (other != partition || record.offset() > offset);
    }
  }

  private final TableVersion table;
  private final List<Long> ends;
  private final long[] offsets;

  /// The timestamp of the last record that was read from each partition.
  private final long[] reachedMillis;

  private final RowSink sink;
  private final @Nullable Barrier barrier;
  private long leftBytes;
  private int nextPartition;

  /// The offset at which the current turn has ended because older records must come first, or -1.
  private long waitsAt;

  /// Whether the barrier has ended the current turn.
  private boolean isHeld;

  private @Nullable TableException obstacle;
  private RowConverter.@Nullable Restructuring restructuring;
  private @Nullable Barrier overtaken;

  private Round(
      TableVersion table,
      List<Long> ends,
      long budgetBytes,
      int firstPartition,
      @Nullable Barrier barrier) {
    this.table = table;
    this.ends = ends;
    this.barrier = barrier;
    offsets = table.checkpoint.offsets(ends.size());
    reachedMillis = new long[ends.size()];
    Arrays.fill(reachedMillis, Long.MIN_VALUE);
    sink = table.record.mode().isKeyed() ? new UpsertSink(table) : new AppendSink(table);
    leftBytes = budgetBytes;
    nextPartition = firstPartition;
  }

  /// Reads the records. A turn takes many, and can pass a short-lived version of the source table
  /// that only another partition shows. The round then starts again, and ends at that version.
  ///
  /// @param firstPartition where the last round ended
  static Round read(TableVersion table, List<Long> ends, long budgetBytes, int firstPartition) {
    Barrier barrier = null;
    while (true) {
      Round round = new Round(table, ends, budgetBytes, firstPartition, barrier);
      round.read();
      barrier = round.overtaken;
      if (barrier == null) {
        return round;
      }
    }
  }

  /// Returns whether it has committed.
  boolean commit() {
    if (table.base.currentSnapshot() != null && !hasProgressed()) {
      return false;
    }
    SnapshotUpdate<?> update = sink.finish();
    Checkpoint next =
        table.checkpoint.advanced(offsets, sink.errorRows, 0).plusInexactRows(sink.misfitRows);
    if (restructuring != null) {
      sink.converter.accept(restructuring);
      table.evolve(sink.converter.columns());
    }
    if (sink instanceof UpsertSink keyed) {
      long unreadMillis = unreadMillis();
      next = next.with(keyed.order(unreadMillis), keyed.differences.remaining(unreadMillis));
    }
    table.commit(update, next);
    return true;
  }

  private boolean hasProgressed() {
    return restructuring != null || !Arrays.equals(offsets, table.checkpoint.offsets(0));
  }

  /// The timestamp from which on records are unread. A single partition needs no such order.
  private long unreadMillis() {
    return IntStream.range(0, ends.size() > 1 ? ends.size() : 0)
        .filter(each -> ends.get(each) == TableHost.UNKNOWN_END || offsets[each] < ends.get(each))
        .mapToLong(each -> reachedMillis[each])
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /// Reads the deletions again that may concern a key which has moved between partitions.
  private void recall(UpsertSink keyed, CommittedRecords records, int partition, long from) {
    long end = partition >= 0 && partition < ends.size() ? offsets[partition] : 0;
    long offset = Math.max(Math.max(0, from), end - RECALLED_MAX / ends.size());
    while (offset < end) {
      CommittedRecords.Reached reached =
          records.read(
              new PartitionId(table.record.topic(), partition),
              offset,
              end,
              record -> {
                keyed.recall(partition, record);
                return true;
              });
      offset =
          switch (reached.obstacle()) {
            case null -> reached.nextOffset();
            case TableHost.Lost lost -> lost.nextOffset();
            default -> end;
          };
    }
  }

  private void read() {
    boolean isKeyed = table.record.mode().isKeyed();
    Queue<Turn> turns =
        new PriorityQueue<>(Comparator.comparingLong(Turn::millis).thenComparingLong(Turn::number));
    long number = 0;
    for (int i = 0; i < ends.size(); i++) {
      int partition = (nextPartition + i) % ends.size();
      if (ends.get(partition) == TableHost.UNKNOWN_END) {
        note(partition, new TableHost.Unavailable("no leader answers"));
      } else if (offsets[partition] < ends.get(partition)) {
        turns.add(new Turn(partition, Long.MIN_VALUE, number++));
      }
    }
    CommittedRecords records = new CommittedRecords(table.context.host());
    if (sink instanceof UpsertSink keyed && !turns.isEmpty()) {
      table
          .checkpoint
          .order()
          .deletionsFrom()
          .forEach((each, from) -> recall(keyed, records, each, from));
    }
    while (!turns.isEmpty() && !isFull()) {
      int partition = turns.remove().partition();
      if (takeTurn(records, partition, turns.peek())) {
        turns.add(new Turn(partition, isKeyed ? reachedMillis[partition] : 0, number++));
      }
    }
  }

  /// Makes one read, and returns whether the partition needs another turn.
  private boolean takeTurn(CommittedRecords records, int partition, @Nullable Turn next) {
    waitsAt = -1;
    isHeld = false;
    CommittedRecords.Reached reached =
        records.read(
            new PartitionId(table.record.topic(), partition),
            offsets[partition],
            ends.get(partition),
            record -> take(partition, record, next));
    offsets[partition] = waitsAt < 0 ? reached.nextOffset() : waitsAt;
    nextPartition = partition + 1;
    if (reached.obstacle() != null) {
      note(partition, reached.obstacle());
      return false;
    }
    // A record that waits only for unreadable partitions is left to a later round.
    return waitsAt < 0
        ? offsets[partition] < ends.get(partition)
        : next != null && next.millis() < reachedMillis[partition] && !isHeld;
  }

  private boolean take(int partition, RecordCursor record, @Nullable Turn next) {
    reachedMillis[partition] = record.timestamp();
    isHeld = barrier != null && barrier.holds(partition, record);
    if (isHeld
        || (sink instanceof UpsertSink keyed
            && keyed.dependsOnOtherKey(partition, record)
            && unreadMillis() < record.timestamp())) {
      waitsAt = record.offset();
      return false;
    }
    if (!sink.add(partition, record, change -> accepts(change, partition, record, next))) {
      waitsAt = record.offset();
      return false;
    }
    leftBytes -= record.recordSize();
    return !isFull();
  }

  /// A source table's changes are inferred from the order of its events, so the older records of
  /// other partitions come first. A restructuring ends the round before its record: a small table
  /// is then converted before it gets that row, and no row waits in memory under an old name.
  private boolean accepts(
      RowConverter.Change change, int partition, RecordCursor record, @Nullable Turn next) {
    if (change instanceof RowConverter.Overtaken) {
      if (barrier == null || record.timestamp() < barrier.millis()) {
        overtaken = new Barrier(partition, record.offset(), record.timestamp());
      }
      return overtaken == null;
    }
    if (sink instanceof UpsertSink && next != null && next.millis() < record.timestamp()) {
      return false;
    }
    if (!(change instanceof RowConverter.Restructuring needed)) {
      return true;
    }
    restructuring = needed;
    if (sink instanceof UpsertSink keyed) {
      keyed.differences.warn(
          new Origin(partition, record.offset(), record.timestamp(), 0), needed.warnings());
    }
    return false;
  }

  private void note(int partition, TableHost.Read read) {
    if (read instanceof TableHost.Lost lost) {
      obstacle =
          TableFailures.stopped(
              describe(partition, offsets[partition], lost)
                  + "; 'floe table resume --accept-loss' continues without them");
    } else if (obstacle == null && read instanceof TableHost.Unavailable(String reason)) {
      obstacle = TableFailures.unavailable("partition " + partition + " cannot be read: " + reason);
    }
  }

  static String describe(int partition, long offset, TableHost.Lost lost) {
    return "offsets %s to %s of partition %s are not in the table, and %s"
        .formatted(offset, lost.nextOffset() - 1, partition, lost.reason());
  }

  private boolean isFull() {
    return restructuring != null || overtaken != null || leftBytes <= 0 || sink.isFull();
  }

  /// Whether the round has ended before records that the next one can read.
  boolean hasBacklog() {
    return isFull() || (barrier != null && hasProgressed());
  }

  int nextPartition() {
    return nextPartition;
  }

  /// Why a partition stayed behind.
  @Nullable TableException obstacle() {
    return obstacle;
  }
}
