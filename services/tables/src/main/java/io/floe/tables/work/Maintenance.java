package io.floe.tables.work;

import io.floe.model.metadata.TableConfigs;
import io.floe.tables.files.LiveFile;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.iceberg.DataOperations;
import org.apache.iceberg.DeleteFiles;
import org.apache.iceberg.Snapshot;

/// The commits that add no record: retention, merges, and the expiry of an idle table's snapshots.
record Maintenance(TableVersion table) {
  /// Makes at most one commit, and returns whether it did.
  boolean run() {
    List<LiveFile> files = table.files();
    return dropOldDays(files) || (table.isMaintained && merge(files)) || expire();
  }

  private boolean dropOldDays(List<LiveFile> files) {
    long retentionMillis = table.context.topic(table.record).number(TableConfigs.RETENTION_MS);
    if (retentionMillis < 0) {
      return false;
    }
    long firstDay =
        TimeUnit.MILLISECONDS.toDays(table.context.host().nowMillis() - retentionMillis);
    List<LiveFile> old =
        files.stream().filter(file -> file.day() != null && file.day() < firstDay).toList();
    if (old.isEmpty()) {
      return false;
    }
    DeleteFiles delete = table.updates().newDelete();
    old.forEach(file -> delete.deleteFile(file.data()));
    table.commit(delete, table.checkpoint.retainedFrom(firstDay));
    return true;
  }

  private boolean merge(List<LiveFile> files) {
    long settledMillis = table.context.host().nowMillis() - SnapshotExpiry.KEEP_MILLIS;
    long firstRecent =
        table.base.snapshots().stream()
            .filter(snapshot -> snapshot.timestampMillis() > settledMillis)
            .mapToLong(Snapshot::sequenceNumber)
            .min()
            .orElse(Long.MAX_VALUE);
    List<List<LiveFile>> groups = MergePlan.groups(files, table.context.limits(), firstRecent - 1);
    if (groups.isEmpty()) {
      return false;
    }
    Rewrite rewrite = new Rewrite(table, groups);
    table.commit(rewrite.update, table.checkpoint.plusInexactRows(rewrite.inexactRows));
    return true;
  }

  /// Every commit expires snapshots. An idle table needs an empty one only if that frees data
  /// files.
  private boolean expire() {
    Set<Long> expired =
        table.expiredSnapshots().stream()
            .map(Snapshot::snapshotId)
            .collect(Collectors.toCollection(HashSet::new));
    long settledMillis = table.context.host().nowMillis() - SnapshotExpiry.KEEP_MILLIS;
    if (table.base.snapshots().stream()
        .noneMatch(
            next ->
                expired.contains(next.parentId())
                    && next.timestampMillis() <= settledMillis
                    && !DataOperations.APPEND.equals(next.operation()))) {
      return false;
    }
    table.commit(table.updates().newAppend(), table.checkpoint);
    return true;
  }
}
