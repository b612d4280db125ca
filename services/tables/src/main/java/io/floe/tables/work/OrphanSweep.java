package io.floe.tables.work;

import io.floe.api.table.TableException;
import io.floe.tables.files.TableFileNames;
import io.floe.tables.host.TableFailures;
import io.floe.tables.host.Warehouse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.iceberg.ContentFile;
import org.apache.iceberg.ManifestContent;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.ManifestFiles;
import org.apache.iceberg.ManifestReader;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotSummary;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.util.PropertyUtil;

/// Deletes the files that no snapshot needs: those of expired snapshots and of failed commits.
///
/// A file is written for one sequence number. Once the table has reached that number without the
/// file, no commit can add it. So the sweep needs no clock, and is safe on an outdated version too.
final class OrphanSweep {
  private OrphanSweep() {}

  /// Errors: nothing is deleted unless all manifests were read.
  static void run(TableVersion table) {
    Set<String> needed = referencedNames(table.base, table.base.snapshots(), table.io);
    needed.add(TableFileNames.name(table.base.metadataFileLocation()));
    table.base.previousFiles().forEach(entry -> needed.add(TableFileNames.name(entry.file())));
    long reached = table.base.lastSequenceNumber();
    Warehouse warehouse = table.context.warehouse();
    warehouse.list(
        table.record.location(),
        file -> {
          if (TableFileNames.sequenceNumber(file).orElse(Long.MAX_VALUE) <= reached
              && !needed.contains(TableFileNames.name(file))) {
            warehouse.delete(file);
          }
        });
  }

  /// The names of the manifest lists, manifests, data files and delete files of some snapshots.
  static Set<String> referencedNames(TableMetadata table, List<Snapshot> snapshots, FileIO io) {
    Set<String> names = new HashSet<>();
    for (Snapshot snapshot : snapshots) {
      names.add(TableFileNames.name(snapshot.manifestListLocation()));
      for (ManifestFile manifest : snapshot.allManifests(io)) {
        if (names.add(TableFileNames.name(manifest.path()))) {
          long count = 0;
          try (ManifestReader<?> files =
              manifest.content() == ManifestContent.DATA
                  ? ManifestFiles.read(manifest, io, table.specsById())
                  : ManifestFiles.readDeleteManifest(manifest, io, table.specsById())) {
            for (ContentFile<?> file : files) {
              names.add(TableFileNames.name(file.location()));
              count++;
            }
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
          if (count != manifest.addedFilesCount() + manifest.existingFilesCount()) {
            throw truncated(manifest.path());
          }
        }
      }
      requireWholeList(snapshot, io);
    }
    return names;
  }

  /// Avro reads a file that ends early without an error.
  static void requireWholeList(Snapshot snapshot, FileIO io) {
    long listed =
        snapshot.allManifests(io).stream()
            .mapToLong(manifest -> manifest.addedFilesCount() + manifest.existingFilesCount())
            .sum();
    if (listed
        < PropertyUtil.propertyAsLong(
            snapshot.summary(), SnapshotSummary.TOTAL_DATA_FILES_PROP, 0)) {
      throw truncated(snapshot.manifestListLocation());
    }
  }

  private static TableException truncated(String file) {
    return TableFailures.unavailable(file + " is damaged: it lists too few files");
  }
}
