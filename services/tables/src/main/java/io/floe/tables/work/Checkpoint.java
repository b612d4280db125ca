package io.floe.tables.work;

import io.floe.model.table.TableRecord;
import io.floe.tables.catalog.TableLayout;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.TableMetadata;

/// What a snapshot covers. It is in the summary of each snapshot that Floe commits, so that it
/// follows a rollback, and in the table's properties, so that it survives another engine's expiry.
///
/// @param offsets by partition, the first one that is not in the table
/// @param skippedOffsets how many an operator has given up
/// @param retainedFromDay the table's retention has dropped days before this one
record Checkpoint(List<Long> offsets, long errorRows, long skippedOffsets, long retainedFromDay) {
  private static final String OFFSETS = "floe.offsets";
  private static final String ERROR_ROWS = "floe.error-rows";
  private static final String SKIPPED = "floe.skipped-offsets";
  private static final String RETAINED = "floe.retained-from-day";

  static Checkpoint of(TableRecord table, TableMetadata metadata) {
    Snapshot snapshot = metadata.currentSnapshot();
    if (snapshot == null && table.metadataLocation().isEmpty()) {
      return new Checkpoint(table.offsets(), 0, 0, 0);
    }
    while (snapshot != null) {
      if (snapshot.summary().containsKey(OFFSETS)) {
        return parse(table, snapshot.summary());
      }
      if (snapshot.parentId() == null) {
        break;
      }
      snapshot = metadata.snapshot(snapshot.parentId());
      if (snapshot == null) {
        return parse(table, metadata.properties());
      }
    }
    throw TableLayout.changed("another engine has replaced its contents");
  }

  /// The record knows where the partitions start that were added since.
  private static Checkpoint parse(TableRecord table, Map<String, String> values) {
    String[] offsets = values.getOrDefault(OFFSETS, "").split(",", -1);
    try {
      return new Checkpoint(
          Stream.concat(
                  Stream.of(offsets).map(Long::valueOf),
                  table.offsets().stream().skip(offsets.length))
              .toList(),
          Long.parseLong(values.getOrDefault(ERROR_ROWS, "")),
          Long.parseLong(values.getOrDefault(SKIPPED, "")),
          Long.parseLong(values.getOrDefault(RETAINED, "")));
    } catch (NumberFormatException _) {
      throw TableLayout.changed("its floe.* properties were changed");
    }
  }

  Map<String, String> properties() {
    return Map.of(
        OFFSETS,
        offsets.stream().map(String::valueOf).collect(Collectors.joining(",")),
        ERROR_ROWS,
        Long.toString(errorRows),
        SKIPPED,
        Long.toString(skippedOffsets),
        RETAINED,
        Long.toString(retainedFromDay));
  }

  /// The offsets of at least so many partitions. One that was added starts at 0.
  long[] offsets(int partitions) {
    return Arrays.copyOf(
        offsets.stream().mapToLong(Long::longValue).toArray(),
        Math.max(partitions, offsets.size()));
  }

  Checkpoint advanced(long[] reached, long moreErrorRows, long moreSkipped) {
    return new Checkpoint(
        Arrays.stream(reached).boxed().toList(),
        errorRows + moreErrorRows,
        skippedOffsets + moreSkipped,
        retainedFromDay);
  }

  Checkpoint retainedFrom(long day) {
    return new Checkpoint(offsets, errorRows, skippedOffsets, Math.max(retainedFromDay, day));
  }
}
