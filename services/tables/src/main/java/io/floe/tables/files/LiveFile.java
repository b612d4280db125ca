package io.floe.tables.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.ManifestFiles;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.util.ContentFileUtil;
import org.jspecify.annotations.Nullable;

/// A data file of the current snapshot.
///
/// @param deletes the position deletes that concern only this file
/// @param hasForeignDeletes whether deletes of another kind, which Floe does not read, may apply
public record LiveFile(DataFile data, List<DeleteFile> deletes, boolean hasForeignDeletes) {
  /// Reads the manifests, and keeps no column statistics.
  public static List<LiveFile> all(TableMetadata table, FileIO io) {
    Snapshot snapshot = table.currentSnapshot();
    if (snapshot == null) {
      return List.of();
    }
    Map<String, List<DeleteFile>> deletes = new HashMap<>();
    long foreignSequenceNumber = -1;
    List<LiveFile> files = new ArrayList<>();
    try {
      for (ManifestFile manifest : snapshot.deleteManifests(io)) {
        try (var entries = ManifestFiles.readDeleteManifest(manifest, io, table.specsById())) {
          for (DeleteFile file : entries) {
            String target = ContentFileUtil.referencedDataFileLocation(file);
            if (target == null || file.format() != FileFormat.PARQUET) {
              foreignSequenceNumber = Math.max(foreignSequenceNumber, file.dataSequenceNumber());
            } else {
              deletes.computeIfAbsent(target, _ -> new ArrayList<>()).add(file.copyWithoutStats());
            }
          }
        }
      }
      for (ManifestFile manifest : snapshot.dataManifests(io)) {
        try (var entries = ManifestFiles.read(manifest, io, table.specsById())) {
          for (DataFile file : entries) {
            files.add(
                new LiveFile(
                    file.copyWithoutStats(),
                    deletes.getOrDefault(file.location(), List.of()),
                    file.dataSequenceNumber() <= foreignSequenceNumber));
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return files;
  }

  public long sizeBytes() {
    return data.fileSizeInBytes();
  }

  public long deletedRows() {
    return deletes.stream().mapToLong(DeleteFile::recordCount).sum();
  }

  /// Days since 1970; null in a keyed table, and for rows without a timestamp.
  public @Nullable Integer day() {
    return data.partition().size() == 0 ? null : data.partition().get(0, Integer.class);
  }
}
