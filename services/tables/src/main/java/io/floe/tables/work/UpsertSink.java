package io.floe.tables.work;

import io.floe.model.batch.RecordCursor;
import io.floe.model.table.TableMode;
import io.floe.tables.files.LiveFile;
import io.floe.tables.rows.Columns;
import io.floe.tables.rows.KeyReader;
import io.floe.tables.rows.Row;
import io.floe.tables.rows.RowConverter;
import io.floe.tables.rows.RowKey;
import io.floe.tables.rows.UnchangedValues;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.RowDelta;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotChanges;
import org.apache.iceberg.SnapshotUpdate;
import org.jspecify.annotations.Nullable;

/// Keeps a row for each key. It writes every value, and then deletes by position the rows that the
/// round has superseded. A scan of the key columns finds the older ones, so there is no index.
final class UpsertSink extends RowSink {
  private static final int DELETION = -1;
  private static final int PARTIAL = -2;
  private static final int SNAPSHOTS_SEARCHED = 20;

  /// @param number that of its row within this round, [#DELETION] or [#PARTIAL]
  private record Change(Origin origin, int number) {}

  final SourceDifferences differences;

  private final KeyReader keys;
  private final int timestampColumn;
  private final Map<RowKey, Change> latest = new HashMap<>();
  private final List<Change> keyless = new ArrayList<>();
  private final BitSet superseded = new BitSet();
  private final Set<Origin> livePartials = new HashSet<>();
  private final PartialRows partials = new PartialRows();
  private @Nullable Origin truncation;
  private int rows;
  private long keyBytes;
  private int recalled;
  private long recalledBytes;

  UpsertSink(TableVersion table) {
    super(table);
    differences = new SourceDifferences(table.checkpoint.warnings(), converter);
    keys = table.context.keys(table.record);
    timestampColumn = Columns.position(Columns.TIMESTAMP, table.base.schema());
    truncation = table.checkpoint.order().truncation();
  }

  @Override
  boolean add(int partition, RecordCursor record, Predicate<RowConverter.Change> accepts) {
    Row row = convert(partition, record, accepts);
    if (row.kind() == Row.Kind.DEFERRED) {
      return false;
    }
    Origin origin = Origin.of(partition, record, row, timestampColumn);
    if (row.kind() == Row.Kind.TRUNCATE) {
      truncation = origin.orLater(truncation);
      return true;
    }
    RowKey key = keys.of(record);
    differences.add(origin, row, key);
    RowKey laterKey = row.kind() == Row.Kind.DELETE ? keys.laterKey(record) : null;
    Change update = laterKey == null ? null : latest.get(key);
    if (laterKey != null && update != null && update.number() != DELETION) {
      differences.rekeyedAfterUpdate(laterKey, update.origin());
    }
    Set<String> unchanged =
        row.kind() == Row.Kind.VALUE && table.record.mode() == TableMode.DEBEZIUM
            ? UnchangedValues.in(row.values(), converter.schema())
            : Set.of();
    int number = DELETION;
    if (key != null && !unchanged.isEmpty()) {
      partials.add(origin, key, keys.formerKey(record), row, unchanged, record.recordSize());
      livePartials.add(origin);
      number = PARTIAL;
    } else if (row.kind() != Row.Kind.DELETE) {
      write(Optional.empty(), row);
      number = rows++;
    }
    if (key == null) {
      keyless.add(new Change(origin, number));
    } else if (put(key, new Change(origin, number))) {
      keyBytes += key.sizeBytes();
    }
    return true;
  }

  /// Whether the record takes values from the row of another key, which may be in any partition.
  boolean dependsOnOtherKey(int partition, RecordCursor record) {
    if (table.record.mode() != TableMode.DEBEZIUM || keys.formerKey(record) == null) {
      return false;
    }
    Row row = convert(partition, record, _ -> false);
    return row.kind() == Row.Kind.DEFERRED
        || !UnchangedValues.in(row.values(), converter.schema()).isEmpty();
  }

  /// Takes note of a record that an earlier round has converted, if it is a deletion.
  void recall(int partition, RecordCursor record) {
    Row row = convert(partition, record, _ -> false);
    RowKey key = row.kind() == Row.Kind.DELETE ? keys.of(record) : null;
    if (key != null
        && recalledBytes < RowKey.HELD_BYTES_MAX
        && put(key, new Change(Origin.of(partition, record, row, timestampColumn), DELETION))) {
      recalled++;
      recalledBytes += key.sizeBytes();
    }
  }

  /// Returns whether the key is new to the round.
  private boolean put(RowKey key, Change change) {
    Change earlier = latest.put(key, change);
    if (earlier != null && change.origin().supersedes(earlier.origin())) {
      discard(earlier);
    } else if (earlier != null) {
      latest.put(key, earlier);
      discard(change);
    }
    return earlier == null;
  }

  private void discard(Change change) {
    if (change.number() >= 0) {
      superseded.set(change.number());
    } else if (change.number() == PARTIAL) {
      livePartials.remove(change.origin());
    }
  }

  @Override
  boolean isFull() {
    return super.isFull()
        || latest.size() - recalled + keyless.size() >= table.context.limits().keys()
        || keyBytes >= RowKey.HELD_BYTES_MAX
        || partials.isFull();
  }

  /// What later rounds need to know, if records with this timestamp or a later one are unread.
  ChangeOrder order(long unreadMillis) {
    Map<Integer, Long> deletionsFrom = new HashMap<>();
    for (Change change : latest.values()) {
      if (change.number() == DELETION && change.origin().millis() >= unreadMillis) {
        deletionsFrom.merge(change.origin().partition(), change.origin().offset(), Math::min);
      }
    }
    return new ChangeOrder(truncation, deletionsFrom);
  }

  @Override
  SnapshotUpdate<?> finish() {
    closeFiles();
    table.evolve(converter.columns());
    RowDelta delta = table.updates().newRowDelta();
    if (table.base.currentSnapshot() != null) {
      delta.validateFromSnapshot(table.base.currentSnapshot().snapshotId());
    }
    Origin last = truncation;
    Truncation fresh = null;
    if (last != null) {
      Stream.concat(latest.values().stream(), keyless.stream())
          .filter(change -> last.truncates(change.origin()))
          .forEach(this::discard);
      boolean isApplied = last.equals(table.checkpoint.order().truncation());
      fresh = isApplied ? null : new Truncation(table, last);
    }
    if (!latest.isEmpty() || fresh != null || differences.hasWarnings()) {
      for (LiveFile file : table.files()) {
        new StoredFile(file, fresh).deleteOlderRows(delta);
      }
    }
    if (differences.hasWarnings()) {
      Stream.concat(latest.values().stream(), keyless.stream())
          .filter(this::isLive)
          .forEach(change -> differences.live(change.origin()));
    }
    completePartialRows();
    addWritten(delta);
    return delta;
  }

  private boolean isLive(Change change) {
    return change.number() >= 0
        ? !superseded.get(change.number())
        : livePartials.contains(change.origin());
  }

  private void completePartialRows() {
    if (livePartials.isEmpty()) {
      return;
    }
    List<DataFile> files = new ArrayList<>(written);
    if (partials.hasFormerKeys()) {
      files.addAll(recentlyRemoved());
    }
    for (DataFile file : files) {
      new StoredKeys(table, keys)
          .scan(
              file,
              (key, origin, position) -> {
                if (key != null) {
                  partials.offer(key, origin, file, position);
                }
              });
    }
    partials.complete(table, converter.columns(), livePartials::contains, this::writeCompleted);
    closeFiles();
  }

  /// An earlier round may have deleted a row's former key, and its file with it.
  private List<DataFile> recentlyRemoved() {
    List<DataFile> files = new ArrayList<>();
    Snapshot snapshot = table.base.currentSnapshot();
    for (int i = 0;
        i < SNAPSHOTS_SEARCHED && snapshot != null && snapshot.parentId() != null;
        i++) {
      Snapshot parent = table.base.snapshot(snapshot.parentId());
      // The files are swept once the parent has expired.
      if (parent != null) {
        SnapshotChanges.builderFor(table.updates())
            .snapshot(snapshot)
            .build()
            .removedDataFiles()
            .forEach(files::add);
      }
      snapshot = parent;
    }
    return files;
  }

  private void writeCompleted(Row row) {
    write(Optional.empty(), row);
    closeFullFiles();
  }

  private void addWritten(RowDelta delta) {
    int first = 0;
    for (DataFile file : written) {
      int count = Math.toIntExact(file.recordCount());
      BitSet deleted = superseded.get(first, first + count);
      first += count;
      if (deleted.cardinality() < count) {
        delta.addRows(file);
        if (!deleted.isEmpty()) {
          delta.addDeletes(table.parquet.writeDeletes(file, deleted));
        }
      }
    }
  }

  /// Compares the rows of an earlier round with this round's changes.
  private final class StoredFile {
    private final LiveFile file;
    private final @Nullable Truncation fresh;
    private final BitSet deleted = new BitSet();
    private @Nullable BitSet before;

    StoredFile(LiveFile file, @Nullable Truncation fresh) {
      this.file = file;
      this.fresh = fresh;
    }

    void deleteOlderRows(RowDelta delta) {
      new StoredKeys(table, keys).scan(file.data(), this::compare);
      if (deleted.isEmpty()) {
        return;
      }
      deleted.or(Objects.requireNonNull(before));
      file.deletes().forEach(delta::removeDeletes);
      if (deleted.cardinality() == file.data().recordCount()) {
        delta.removeRows(file.data());
      } else {
        delta.addDeletes(table.parquet.writeDeletes(file.data(), deleted));
      }
    }

    private void compare(@Nullable RowKey key, Origin origin, int position) {
      Change change = null;
      if (key != null) {
        change = latest.get(key);
        partials.offer(key, origin, file.data(), position);
      }
      if ((change != null || fresh != null) && !wasDeleted(position)) {
        supersede(change, origin, position);
      }
      differences.stored(key, origin, () -> !deleted.get(position) && !wasDeleted(position));
    }

    private void supersede(@Nullable Change change, Origin origin, int position) {
      if ((change != null && change.origin().supersedes(origin))
          || (fresh != null && fresh.removes(origin))) {
        deleted.set(position);
      } else if (change != null) {
        discard(change);
      }
    }

    private boolean wasDeleted(int position) {
      if (before == null) {
        before = table.parquet.deletedPositions(file);
      }
      return before.get(position);
    }
  }
}
