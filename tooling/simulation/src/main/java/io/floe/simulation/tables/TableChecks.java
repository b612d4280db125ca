package io.floe.simulation.tables;

import static java.util.Objects.requireNonNull;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.table.TableRecord;
import io.floe.simulation.World;
import io.floe.simulation.tiering.OneNodeMetadata;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.iceberg.DataOperations;
import org.apache.iceberg.TableMetadata;

/// Checks the invariants T1 to T4 after every entry of the metadata log, and before every change of
/// the store. The expected rows come from what was produced.
final class TableChecks implements OneNodeMetadata.Observer {
  static final String FILES_STAY = "T4 no referenced file is deleted";

  private final World<TableCase> world;
  private final List<TopicLog> logs;
  private final Map<String, byte[]> objects;
  private final StoredTable stored;
  private final Set<String> referenced = new HashSet<>();
  private int snapshots;

  TableChecks(World<TableCase> world, List<TopicLog> logs, Map<String, byte[]> objects) {
    this.world = world;
    this.logs = logs;
    this.objects = objects;
    stored = new StoredTable(objects);
  }

  @Override
  public void applied(MetadataState before, List<MetadataEvent> events, MetadataState after) {
    TableRecord table = after.tables().byName().get(TableSimulation.TOPIC);
    if (table != null && !after.tables().equals(before.tables())) {
      checkRows(table, table.metadataLocation().isEmpty() ? List.of() : load(table));
    }
    for (TopicLog log : logs) {
      PartitionRecord partition = requireNonNull(after.partition(log.id));
      long reached = table == null ? 0 : table.offset(partition.index());
      long touched = Math.max(partition.logStartOffset(), partition.compaction().cleanOffset());
      if (touched > reached) {
        throw new BrokenInvariant(
            "T3 the log keeps what the table lacks",
            "partition %s is cleaned up to %s, but the table is at %s"
                .formatted(partition.index(), touched, reached));
      }
    }
  }

  private List<StoredTable.Row> load(TableRecord table) {
    TableMetadata metadata = stored.metadata(table.metadataLocation());
    referenced.clear();
    referenced.add(StoredTable.key(table.metadataLocation()));
    metadata
        .snapshots()
        .forEach(snapshot -> referenced.addAll(stored.contents(metadata, snapshot).files()));
    for (String key : referenced) {
      if (!objects.containsKey(key)) {
        throw new BrokenInvariant(FILES_STAY, key + " is missing");
      }
    }
    if (!OtherEngine.wrote(table)) {
      world.count(TableCase.COMMITTED);
      if (metadata.currentSnapshot().operation().equals(DataOperations.REPLACE)) {
        world.count(TableCase.MERGED);
      }
      if (metadata.snapshots().size() <= snapshots) {
        world.count(TableCase.SNAPSHOT_EXPIRED);
      }
    }
    snapshots = metadata.snapshots().size();
    return stored.contents(metadata, metadata.currentSnapshot()).rows();
  }

  private void checkRows(TableRecord table, List<StoredTable.Row> rows) {
    boolean isKeyed = table.mode().isKeyed();
    Map<List<Object>, StoredTable.Row> expected = new HashMap<>();
    for (TopicLog log : logs) {
      int partition = log.id.index();
      for (TopicLog.Produced record : log.committedBelow(table.offset(partition))) {
        List<Object> identity = List.of(partition, isKeyed ? record.key() : record.offset());
        boolean isBad = TopicLog.BAD_VALUE.equals(record.value());
        if (isKeyed && record.value() == null) {
          expected.remove(identity);
        } else {
          expected.put(
              identity,
              new StoredTable.Row(
                  partition, record.offset(), record.key(), isBad ? null : record.value(), isBad));
        }
      }
    }
    Set<StoredTable.Row> missing = new HashSet<>(expected.values());
    List<StoredTable.Row> extra = new ArrayList<>();
    for (StoredTable.Row row : rows) {
      if (!missing.remove(row)) {
        extra.add(row);
      }
    }
    if (!missing.isEmpty() || !extra.isEmpty()) {
      throw new BrokenInvariant(
          isKeyed ? "T2 each key has its last value" : "T1 each committed record is there once",
          "at offsets %s the table lacks %s, and should not have %s"
              .formatted(table.offsets(), missing, extra));
    }
  }

  void beforeChange(String key) {
    if (referenced.contains(key)) {
      throw new BrokenInvariant(FILES_STAY, key);
    }
    if (objects.containsKey(key)) {
      world.count(TableCase.FILE_SWEPT);
    }
  }

  /// After a commit and a sweep without another worker, only earlier metadata files may be left
  /// over.
  void requireNoOrphans() {
    for (String key : objects.keySet()) {
      if (!referenced.contains(key) && !key.endsWith(".metadata.json")) {
        throw new BrokenInvariant("a sweep removes every orphan", key);
      }
    }
  }
}
