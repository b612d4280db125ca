package io.floe.simulation.tables;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.floe.model.table.TableChange;
import io.floe.model.table.TableRecord;
import java.util.Map;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotParser;
import org.apache.iceberg.SnapshotRef;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.util.JsonUtil;

/// What a query engine's maintenance does to a table in an external catalog: it adds a snapshot
/// without Floe's offsets, and expires all others.
final class OtherEngine {
  private static final String SUFFIX = "-other.metadata.json";

  private OtherEngine() {}

  static boolean wrote(TableRecord table) {
    return table.metadataLocation().endsWith(SUFFIX);
  }

  /// Stores the next version, and returns its commit.
  static TableChange expireAll(TableRecord table, Map<String, byte[]> objects) {
    TableMetadata base = new StoredTable(objects).metadata(table.metadataLocation());
    Snapshot parent = base.currentSnapshot();
    ObjectNode json = JsonUtil.parse(SnapshotParser.toJson(parent), ObjectNode.class::cast);
    json.put("snapshot-id", table.version())
        .put("parent-snapshot-id", parent.snapshotId())
        .put("sequence-number", base.nextSequenceNumber());
    ObjectNode summary = json.withObjectProperty("summary");
    summary.properties().removeIf(each -> each.getKey().startsWith("floe."));
    TableMetadata next =
        TableMetadata.buildFrom(base)
            .setBranchSnapshot(SnapshotParser.fromJson(json.toString()), SnapshotRef.MAIN_BRANCH)
            .removeSnapshots(base.snapshots())
            .build();
    String file = table.location() + "/metadata/" + table.version() + SUFFIX;
    objects.put(StoredTable.key(file), TableMetadataParser.toJson(next).getBytes(UTF_8));
    return new TableChange.Commit(table.name(), table.version(), file, table.offsets());
  }
}
