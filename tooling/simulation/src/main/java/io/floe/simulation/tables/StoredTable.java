package io.floe.simulation.tables;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.floe.consensus.BrokenInvariant;
import io.floe.tables.rows.Columns;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.StaticTableOperations;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.data.parquet.InternalReader;
import org.apache.iceberg.inmemory.InMemoryInputFile;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.parquet.Parquet;
import org.apache.iceberg.relocated.com.google.common.util.concurrent.MoreExecutors;
import org.jspecify.annotations.Nullable;

/// Reads a table as a query engine does: with Iceberg's own planning, and no code of the worker.
@SuppressWarnings("serial") // Nothing serializes it.
final class StoredTable implements FileIO {
  private static final Schema DELETES =
      new Schema(MetadataColumns.DELETE_FILE_PATH, MetadataColumns.DELETE_FILE_POS);

  /// The columns that the checks compare.
  record Row(int partition, long offset, String key, @Nullable String json, boolean isError) {}

  /// What a snapshot has.
  ///
  /// @param files the keys of all that it refers to
  record Contents(List<Row> rows, Set<String> files) {}

  private final Map<String, byte[]> objects;

  // Files and snapshots never change, so each is read once.
  private final Map<String, List<StructLike>> files = new HashMap<>();
  private final Map<Long, Contents> snapshots = new HashMap<>();

  StoredTable(Map<String, byte[]> objects) {
    this.objects = objects;
  }

  static String key(String location) {
    return location.substring(SimulatedStore.ROOT.length());
  }

  TableMetadata metadata(String location) {
    return TableMetadataParser.read(this, location);
  }

  Contents contents(TableMetadata metadata, Snapshot snapshot) {
    return snapshots.computeIfAbsent(snapshot.snapshotId(), _ -> scan(metadata, snapshot));
  }

  private Contents scan(TableMetadata metadata, Snapshot snapshot) {
    Contents found = new Contents(new ArrayList<>(), new HashSet<>());
    found.files().add(key(snapshot.manifestListLocation()));
    snapshot
        .allManifests(this)
        .forEach(manifest -> found.files().add(key(newInputFile(manifest.path()).location())));
    Schema columns =
        metadata
            .schema()
            .select(Columns.PARTITION, Columns.OFFSET, Columns.KEY, Columns.JSON, Columns.ERROR);
    var table =
        new BaseTable(new StaticTableOperations(metadata, this, null), "simulated", _ -> {});
    for (FileScanTask task :
        all(
            table
                .newScan()
                .useSnapshot(snapshot.snapshotId())
                .planWith(MoreExecutors.newDirectExecutorService())
                .planFiles())) {
      String data = task.file().location();
      Set<Long> deleted = new HashSet<>();
      for (DeleteFile deletes : task.deletes()) {
        found.files().add(key(deletes.location()));
        read(deletes.location(), DELETES).stream()
            .filter(row -> data.equals(row.get(0, String.class)))
            .forEach(row -> deleted.add(row.get(1, Long.class)));
      }
      found.files().add(key(data));
      long position = 0;
      for (StructLike row : read(data, columns)) {
        if (!deleted.contains(position++)) {
          found
              .rows()
              .add(
                  new Row(
                      row.get(0, Integer.class),
                      row.get(1, Long.class),
                      UTF_8.decode(row.get(2, ByteBuffer.class).duplicate()).toString(),
                      row.get(3, String.class),
                      row.get(4, String.class) != null));
        }
      }
    }
    return found;
  }

  private List<StructLike> read(String location, Schema columns) {
    return files.computeIfAbsent(
        location,
        _ ->
            all(
                Parquet.read(newInputFile(location))
                    .project(columns)
                    .createReaderFunc(type -> InternalReader.create(columns, type))
                    .<StructLike>build()));
  }

  private static <T> List<T> all(CloseableIterable<T> source) {
    try (source) {
      List<T> all = new ArrayList<>();
      source.forEach(all::add);
      return all;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public InputFile newInputFile(String location) {
    byte[] bytes = objects.get(key(location));
    if (bytes == null) {
      throw new BrokenInvariant(TableChecks.FILES_STAY, location + " is missing");
    }
    return new InMemoryInputFile(location, bytes);
  }

  @Override
  public OutputFile newOutputFile(String location) {
    throw new UnsupportedOperationException("read-only");
  }

  @Override
  public void deleteFile(String location) {
    throw new UnsupportedOperationException("read-only");
  }

  @Override
  public Map<String, String> properties() {
    return Map.of();
  }
}
