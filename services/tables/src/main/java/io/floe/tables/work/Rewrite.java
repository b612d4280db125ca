package io.floe.tables.work;

import io.floe.tables.files.LiveFile;
import io.floe.tables.files.ParquetFiles;
import io.floe.tables.rows.ReplacedColumns;
import java.util.List;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.RewriteFiles;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.io.DataWriter;

/// Writes the live rows of some files again, with the values of their [ReplacedColumns] converted.
final class Rewrite {
  final RewriteFiles update;

  /// Those with a value that its conversion has lost or rounded.
  long inexactRows;

  /// @param groups each becomes one file
  Rewrite(TableVersion table, List<List<LiveFile>> groups) {
    Schema schema = table.base.schema();
    ReplacedColumns replaced = table.columns().replaced();
    int lastAdded = replaced.lastAdded();
    update =
        table
            .updates()
            .newRewrite()
            .validateFromSnapshot(table.base.currentSnapshot().snapshotId());
    for (List<LiveFile> group : groups) {
      DataWriter<StructLike> writer =
          table.parquet.create(schema, group.getFirst().day(), lastAdded);
      for (LiveFile file : group) {
        boolean isConverted = table.checkpoint.isConverted(file, replaced);
        table.parquet.scanLive(
            file,
            schema,
            row -> {
              inexactRows += isConverted || replaced.fill(row) ? 0 : 1;
              writer.write(row);
            });
        update.deleteFile(file.data());
        file.deletes().forEach(update::deleteFile);
      }
      DataFile merged = ParquetFiles.finish(writer);
      if (merged.recordCount() > 0) {
        update.addFile(merged);
      }
    }
  }
}
