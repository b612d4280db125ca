package io.floe.tables.work;

import io.floe.model.table.TableRecord;
import io.floe.tables.catalog.TableLayout;
import io.floe.tables.files.LiveFile;
import io.floe.tables.files.TableFileNames;
import io.floe.tables.rows.ReplacedColumns;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.TableMetadata;

/// What a snapshot covers. It is in the summary of each snapshot that Floe commits, so that it
/// follows a rollback, and in the table's properties, so that it survives another engine's expiry.
///
/// @param offsets by partition, the first one that is not in the table
/// @param inexactRows those with a value that does not fit its column
/// @param skippedOffsets how many an operator has given up
/// @param retainedFromDay the table's retention has dropped days before this one
/// @param convertedColumn every row has its value in the replacements up to this column
record Checkpoint(
    List<Long> offsets,
    long errorRows,
    long inexactRows,
    long skippedOffsets,
    long retainedFromDay,
    ChangeOrder order,
    int convertedColumn,
    Warnings warnings) {
  private static final String OFFSETS = "floe.offsets";
  private static final String ERROR_ROWS = "floe.error-rows";
  private static final String INEXACT_ROWS = "floe.inexact-rows";
  private static final String SKIPPED = "floe.skipped-offsets";
  private static final String RETAINED = "floe.retained-from-day";
  private static final String CONVERTED = "floe.converted-column";
  private static final String SEQUENCE_NUMBER = "floe.sequence-number";

  static Checkpoint of(TableRecord table, TableMetadata metadata) {
    Snapshot snapshot = metadata.currentSnapshot();
    if (snapshot == null && table.metadataLocation().isEmpty()) {
      return new Checkpoint(table.offsets(), 0, 0, 0, 0, ChangeOrder.NONE, 0, Warnings.NONE);
    }
    while (snapshot != null) {
      if (snapshot.summary().containsKey(OFFSETS)) {
        return parse(table, snapshot.summary(), metadata);
      }
      if (snapshot.parentId() == null) {
        break;
      }
      Snapshot parent = metadata.snapshot(snapshot.parentId());
      if (parent == null) {
        requireAfterLastCommit(snapshot, metadata);
        return parse(table, metadata.properties(), metadata);
      }
      snapshot = parent;
    }
    throw TableLayout.changed("another engine has replaced its contents");
  }

  /// A rollback leaves the table's properties as they are, so they describe only a snapshot that
  /// follows Floe's last commit.
  private static void requireAfterLastCommit(Snapshot oldest, TableMetadata metadata) {
    String last = metadata.properties().getOrDefault(SEQUENCE_NUMBER, "0");
    if (!last.matches("\\d{1,18}")) {
      throw TableLayout.changed("its floe.* properties were changed");
    }
    // Release 0.4.0 does not set the property.
    if (Long.parseLong(last) > oldest.sequenceNumber()
        || metadata.snapshots().stream()
            .anyMatch(
                each ->
                    each.summary().containsKey(OFFSETS)
                        && each.sequenceNumber() > oldest.sequenceNumber())) {
      throw TableLayout.changed(
          "it was rolled back to another engine's snapshot, whose offsets have expired");
    }
  }

  /// The table property that says which commit the others describe.
  static Map<String, String> commitAfter(TableMetadata base) {
    return Map.of(SEQUENCE_NUMBER, Long.toString(base.nextSequenceNumber()));
  }

  /// The record knows where the partitions start that were added since.
  private static Checkpoint parse(
      TableRecord table, Map<String, String> values, TableMetadata metadata) {
    String[] offsets = values.getOrDefault(OFFSETS, "").split(",", -1);
    try {
      return new Checkpoint(
          Stream.concat(
                  Stream.of(offsets).map(Long::valueOf),
                  table.offsets().stream().skip(offsets.length))
              .toList(),
          Long.parseLong(values.getOrDefault(ERROR_ROWS, "")),
          // Release 0.4.0 omits this count from its snapshots, but leaves the table's property.
          Long.parseLong(values.getOrDefault(INEXACT_ROWS, metadata.property(INEXACT_ROWS, "0"))),
          Long.parseLong(values.getOrDefault(SKIPPED, "")),
          Long.parseLong(values.getOrDefault(RETAINED, "")),
          ChangeOrder.parse(values),
          // A file of release 0.4.0 lacks these values, so its snapshots must read as 0.
          Integer.parseInt(values.getOrDefault(CONVERTED, "0")),
          Warnings.parse(
              values.getOrDefault(Warnings.PROPERTY, metadata.property(Warnings.PROPERTY, ""))));
    } catch (NumberFormatException _) {
      throw TableLayout.changed("its floe.* properties were changed");
    }
  }

  Map<String, String> properties() {
    Map<String, String> properties = new TreeMap<>(order.properties());
    properties.putAll(
        Map.of(
            OFFSETS,
            offsets.stream().map(String::valueOf).collect(Collectors.joining(",")),
            ERROR_ROWS,
            Long.toString(errorRows),
            INEXACT_ROWS,
            Long.toString(inexactRows),
            SKIPPED,
            Long.toString(skippedOffsets),
            RETAINED,
            Long.toString(retainedFromDay),
            CONVERTED,
            Integer.toString(convertedColumn),
            Warnings.PROPERTY,
            warnings.format()));
    return properties;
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
        inexactRows,
        skippedOffsets + moreSkipped,
        retainedFromDay,
        order,
        convertedColumn,
        warnings);
  }

  Checkpoint plusInexactRows(long more) {
    return new Checkpoint(
        offsets,
        errorRows,
        inexactRows + more,
        skippedOffsets,
        retainedFromDay,
        order,
        convertedColumn,
        warnings);
  }

  Checkpoint with(ChangeOrder nextOrder, Warnings nextWarnings) {
    return new Checkpoint(
        offsets,
        errorRows,
        inexactRows,
        skippedOffsets,
        retainedFromDay,
        nextOrder,
        convertedColumn,
        nextWarnings);
  }

  /// Whether a file's rows have their values in the columns that replace others.
  boolean isConverted(LiveFile file, ReplacedColumns replaced) {
    return Math.max(convertedColumn, TableFileNames.convertedColumn(file.data().location()))
        >= replaced.lastAdded();
  }

  Checkpoint converted(int column) {
    return new Checkpoint(
        offsets, errorRows, inexactRows, skippedOffsets, retainedFromDay, order, column, warnings);
  }

  Checkpoint retainedFrom(long day) {
    return new Checkpoint(
        offsets,
        errorRows,
        inexactRows,
        skippedOffsets,
        Math.max(retainedFromDay, day),
        order,
        convertedColumn,
        warnings);
  }
}
