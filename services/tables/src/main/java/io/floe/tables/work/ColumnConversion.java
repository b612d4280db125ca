package io.floe.tables.work;

import io.floe.tables.files.LiveFile;
import io.floe.tables.rows.ReplacedColumns;
import java.util.List;
import org.apache.iceberg.SnapshotUpdate;

/// Gives the stored rows their values in the columns that replace [ReplacedColumns].
///
/// A file's name says whether it has them. That holds whoever writes or merges in between, and
/// after a rollback. The last commit hands the names over, so a query never sees a column that is
/// converted in part.
record ColumnConversion(TableVersion table) {
  boolean isPending() {
    return table.checkpoint.convertedColumn() < table.columns().replaced().lastAdded()
        && table.base.currentSnapshot() != null;
  }

  /// Makes at most one commit, and returns whether it did.
  boolean run() {
    if (!isPending()) {
      return false;
    }
    ReplacedColumns replaced = table.columns().replaced();
    List<LiveFile> waiting =
        table.files().stream()
            .filter(file -> !table.checkpoint.isConverted(file, replaced))
            .toList();
    List<List<LiveFile>> groups = MergePlan.singly(waiting, table.context.limits());
    Checkpoint next = table.checkpoint;
    SnapshotUpdate<?> update;
    if (waiting.isEmpty()) {
      update = table.updates().newAppend();
    } else if (groups.isEmpty()) {
      return false;
    } else {
      Rewrite rewrite = new Rewrite(table, groups);
      update = rewrite.update;
      next = next.plusInexactRows(rewrite.inexactRows);
    }
    if (groups.size() == waiting.size()) {
      table.evolve(table.columns().converted());
      next = next.converted(replaced.lastAdded());
    }
    table.commit(update, next);
    return true;
  }
}
