package io.floe.tables.work;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotRef;
import org.apache.iceberg.TableMetadata;

/// Decides which snapshots a commit removes.
final class SnapshotExpiry {
  static final long KEEP_MILLIS = Duration.ofHours(6).toMillis();

  /// Every commit and every reader loads all snapshots.
  static final int SNAPSHOTS_MAX = 500;

  private SnapshotExpiry() {}

  /// The time counts from a snapshot's successor, because a query may start on it until then. Tags,
  /// and the heads of branches, stay.
  static List<Snapshot> expired(TableMetadata table, long nowMillis) {
    List<Snapshot> all =
        table.snapshots().stream()
            .sorted(Comparator.comparingLong(Snapshot::sequenceNumber))
            .toList();
    Set<Long> named =
        table.refs().values().stream().map(SnapshotRef::snapshotId).collect(Collectors.toSet());
    List<Snapshot> expired = new ArrayList<>();
    for (int i = 0; i + 1 < all.size(); i++) {
      if (all.size() - i < SNAPSHOTS_MAX
          && nowMillis - all.get(i + 1).timestampMillis() < KEEP_MILLIS) {
        break;
      }
      if (!named.contains(all.get(i).snapshotId())) {
        expired.add(all.get(i));
      }
    }
    return expired;
  }
}
