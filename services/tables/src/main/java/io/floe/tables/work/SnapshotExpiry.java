package io.floe.tables.work;

import io.floe.tables.host.TableFailures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotRef;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.util.SnapshotUtil;

/// Decides which snapshots a commit removes.
final class SnapshotExpiry {
  static final long KEEP_MILLIS = Duration.ofHours(6).toMillis();

  /// Every commit and every reader loads all snapshots.
  static final int SNAPSHOTS_MAX = 500;

  private static final List<String> PROPERTIES =
      List.of(TableProperties.MIN_SNAPSHOTS_TO_KEEP, TableProperties.MAX_SNAPSHOT_AGE_MS);

  private SnapshotExpiry() {}

  /// The time counts from a snapshot's successor, because a query may start on it until then. What
  /// the table's own rules retain stays, and so does everything while they cannot be read.
  static List<Snapshot> expired(TableMetadata table, long nowMillis) {
    if (invalidProperty(table).isPresent()) {
      return List.of();
    }
    List<Snapshot> all =
        table.snapshots().stream()
            .sorted(Comparator.comparingLong(Snapshot::sequenceNumber))
            .toList();
    Set<Long> retained = retained(table, nowMillis);
    List<Snapshot> expired = new ArrayList<>();
    for (int i = 0; i + 1 < all.size(); i++) {
      if (all.size() - i < SNAPSHOTS_MAX
          && nowMillis - all.get(i + 1).timestampMillis() < KEEP_MILLIS) {
        break;
      }
      if (!retained.contains(all.get(i).snapshotId())) {
        expired.add(all.get(i));
      }
    }
    return expired;
  }

  /// Errors: `TableException` if a property keeps all snapshots from expiring.
  static void requireValidProperties(TableMetadata table) {
    Optional<String> name = invalidProperty(table);
    if (name.isPresent()) {
      throw TableFailures.unavailable(
          "no snapshot expires, because the table's property " + name.get() + " is not a number");
    }
  }

  private static Optional<String> invalidProperty(TableMetadata table) {
    return PROPERTIES.stream().filter(name -> !isNumber(table.property(name, "0"))).findFirst();
  }

  /// The snapshots of tags and branches, and those that a retention setting covers. A branch's
  /// settings replace the table's for its ancestors. A setting that is absent retains nothing.
  ///
  /// Source: "Snapshot Retention Policy" in Iceberg's table specification.
  private static Set<Long> retained(TableMetadata table, long nowMillis) {
    long tableCount = table.propertyAsLong(TableProperties.MIN_SNAPSHOTS_TO_KEEP, 1);
    long tableAgeMillis = table.propertyAsLong(TableProperties.MAX_SNAPSHOT_AGE_MS, Long.MIN_VALUE);
    Set<Long> retained = new HashSet<>();
    Set<Long> inBranches = new HashSet<>();
    for (SnapshotRef ref : table.refs().values()) {
      retained.add(ref.snapshotId());
      if (ref.isBranch()) {
        long count = ref.minSnapshotsToKeep() == null ? tableCount : ref.minSnapshotsToKeep();
        long ageMillis = ref.maxSnapshotAgeMs() == null ? tableAgeMillis : ref.maxSnapshotAgeMs();
        long newer = 0;
        for (Snapshot each : SnapshotUtil.ancestorsOf(ref.snapshotId(), table::snapshot)) {
          inBranches.add(each.snapshotId());
          if (newer++ < count || nowMillis - each.timestampMillis() <= ageMillis) {
            retained.add(each.snapshotId());
          }
        }
      }
    }
    for (Snapshot each : table.snapshots()) {
      if (!inBranches.contains(each.snapshotId())
          && nowMillis - each.timestampMillis() <= tableAgeMillis) {
        retained.add(each.snapshotId());
      }
    }
    return retained;
  }

  private static boolean isNumber(String text) {
    try {
      var _ = Long.parseLong(text);
      return true;
    } catch (NumberFormatException _) {
      return false;
    }
  }
}
