package io.floe.tables.work;

import io.floe.model.PartitionId;
import io.floe.model.metadata.OffsetGaps;
import io.floe.model.table.TableChange;
import io.floe.model.table.TableRecord;
import io.floe.tables.catalog.BuiltInCatalog;
import io.floe.tables.files.TableFileNames;
import io.floe.tables.host.CommittedRecords;
import io.floe.tables.host.TableFailures;
import io.floe.tables.host.TableHost;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.iceberg.Snapshot;

/// Continues a stopped table, with a commit whose summary records what an operator gave up.
public final class Resumption {
  private static final int LOSSES_NAMED_MAX = 20;

  private Resumption() {}

  static List<String> causesInMetadata(TableContext context, TableRecord table) {
    List<String> causes = new ArrayList<>();
    if (!context.owns(table)) {
      causes.add(
          "the table was written before a restore or recovery, by a cluster that must be gone for good before this one takes it over");
    }
    if (table.hasMissedCompaction()) {
      causes.add(
          "the topic was compacted beyond the table's offsets, so the table may miss records and deletions");
    }
    return causes;
  }

  /// Returns what stops the table, which is empty if nothing does.
  ///
  /// @param isAccepted false to change nothing
  public static String run(TableContext context, String name, boolean isAccepted) {
    TableRecord record = context.table(name);
    List<Long> ends = context.host().ends(context.topic(record));
    List<String> losses = causesInMetadata(context, record);
    if (!isAccepted && !record.catalog().isEmpty() && record.metadataLocation().isEmpty()) {
      return String.join("; ", losses); // Loading would create it in its catalog.
    }
    try (TableVersion table =
        context.owns(record) || !record.catalog().isEmpty()
            ? TableVersion.load(context, record)
            : newestComplete(context, record)) {
      long[] offsets = table.checkpoint.offsets(ends.size());
      long skipped = 0;
      CommittedRecords records = new CommittedRecords(context.host());
      for (int partition = 0; partition < ends.size(); partition++) {
        PartitionId id = new PartitionId(record.topic(), partition);
        while (offsets[partition] < ends.get(partition)) {
          CommittedRecords.Reached reached =
              records.read(id, offsets[partition], ends.get(partition), _ -> false);
          if (!(reached.obstacle() instanceof TableHost.Lost lost)) {
            break;
          }
          losses.add(Round.describe(partition, reached.nextOffset(), lost));
          skipped +=
              OffsetGaps.of(context.host().metadata().partition(id))
                  .count(reached.nextOffset(), lost.nextOffset());
          offsets[partition] = lost.nextOffset();
        }
      }
      if (isAccepted && !losses.isEmpty()) {
        Checkpoint next = table.checkpoint.advanced(offsets, 0, skipped);
        String file =
            table.store(
                table.updates().newAppend().set("floe.accepted-loss", String.join("; ", losses)),
                next);
        context.change(new TableChange.Adopt(name, record.version(), file, next.offsets()));
      }
    }
    int more = losses.size() - LOSSES_NAMED_MAX;
    return losses.stream()
        .limit(LOSSES_NAMED_MAX)
        .collect(Collectors.joining("; ", "", more > 0 ? "; and " + more + " more" : ""));
  }

  /// The restored metadata names a version that the old cluster may have swept since. Any metadata
  /// file whose files all exist is a correct table for its own offsets, even if its commit failed.
  private static TableVersion newestComplete(TableContext context, TableRecord record) {
    Set<String> stored = new HashSet<>();
    NavigableMap<Long, List<String>> versions = new TreeMap<>();
    context
        .warehouse()
        .list(
            record.location(),
            file -> {
              stored.add(TableFileNames.name(file));
              if (file.endsWith(BuiltInCatalog.SUFFIX)) {
                TableFileNames.sequenceNumber(file)
                    .ifPresent(
                        number ->
                            versions.computeIfAbsent(number, _ -> new ArrayList<>()).add(file));
              }
            });
    BuiltInCatalog catalog = new BuiltInCatalog(context.warehouse());
    for (List<String> rivals : versions.descendingMap().values()) {
      // A deposed worker's version has the same sequence number, and may have fewer records.
      Optional<TableVersion> best =
          rivals.stream()
              .map(file -> new TableVersion(context, record, catalog.load(record, file), true))
              .filter(table -> isComplete(table, stored))
              .max(
                  Comparator.comparingLong(
                      table -> Arrays.stream(table.checkpoint.offsets(0)).sum()));
      if (best.isPresent()) {
        return best.get();
      }
    }
    if (record.metadataLocation().isEmpty()) {
      return TableVersion.load(context, record);
    }
    throw TableFailures.stopped(
        "there is no complete version of the table in " + record.location());
  }

  private static boolean isComplete(TableVersion table, Set<String> stored) {
    for (Snapshot snapshot : table.base.snapshots()) {
      if (!stored.contains(TableFileNames.name(snapshot.manifestListLocation()))
          || !snapshot.allManifests(table.io).stream()
              .allMatch(manifest -> stored.contains(TableFileNames.name(manifest.path())))) {
        return false;
      }
    }
    return stored.containsAll(
        OrphanSweep.referencedNames(table.base, table.base.snapshots(), table.io));
  }
}
