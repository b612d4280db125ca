package io.floe.tables.work;

import io.floe.api.table.TableException;
import io.floe.model.PartitionId;
import io.floe.tables.host.CommittedRecords;
import io.floe.tables.host.TableFailures;
import io.floe.tables.host.TableHost;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import org.apache.iceberg.SnapshotUpdate;
import org.jspecify.annotations.Nullable;

/// Reads the records after a table's offsets, and commits their rows.
///
/// Partitions take turns. One that cannot be read keeps its offset, and the others go on.
final class Round {
  private final TableVersion table;
  private final List<Long> ends;
  private final long[] offsets;
  private final RowSink sink;
  private long leftBytes;
  private int nextPartition;
  private @Nullable TableException obstacle;

  /// @param firstPartition where the last round ended
  Round(TableVersion table, List<Long> ends, long budgetBytes, int firstPartition) {
    this.table = table;
    this.ends = ends;
    offsets = table.checkpoint.offsets(ends.size());
    sink = table.record.mode().isKeyed() ? new UpsertSink(table) : new AppendSink(table);
    leftBytes = budgetBytes;
    nextPartition = firstPartition;
  }

  /// Returns whether it has committed.
  boolean run() {
    read();
    if (table.base.currentSnapshot() != null
        && Arrays.equals(offsets, table.checkpoint.offsets(0))) {
      return false;
    }
    SnapshotUpdate<?> update = sink.finish();
    table.commit(update, table.checkpoint.advanced(offsets, sink.errorRows, 0));
    return true;
  }

  private void read() {
    Queue<Integer> turns = new ArrayDeque<>();
    for (int i = 0; i < ends.size(); i++) {
      int partition = (nextPartition + i) % ends.size();
      if (ends.get(partition) == TableHost.UNKNOWN_END) {
        note(partition, new TableHost.Unavailable("no leader answers"));
      } else if (offsets[partition] < ends.get(partition)) {
        turns.add(partition);
      }
    }
    CommittedRecords records = new CommittedRecords(table.context.host());
    while (!turns.isEmpty() && !isFull()) {
      int partition = turns.remove();
      CommittedRecords.Reached reached =
          records.read(
              new PartitionId(table.record.topic(), partition),
              offsets[partition],
              ends.get(partition),
              record -> {
                sink.add(partition, record);
                leftBytes -= record.recordSize();
                return !isFull();
              });
      offsets[partition] = reached.nextOffset();
      nextPartition = partition + 1;
      if (reached.obstacle() != null) {
        note(partition, reached.obstacle());
      } else if (offsets[partition] < ends.get(partition)) {
        turns.add(partition);
      }
    }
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

  /// Whether a limit has ended the round.
  boolean isFull() {
    return leftBytes <= 0 || sink.isFull();
  }

  int nextPartition() {
    return nextPartition;
  }

  /// Why a partition stayed behind.
  @Nullable TableException obstacle() {
    return obstacle;
  }
}
