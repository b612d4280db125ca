package io.floe.api.table;

import io.floe.model.NodeId;
import io.floe.model.table.TableMode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The progress of one table.
///
/// @param catalog empty for the built-in one
/// @param location empty until the table is registered
/// @param problem why it is failing or stopped, and what to do; or that its topic was deleted
/// @param worker the node that writes it; null while there is none
/// @param lagMillis the time since the table was last known to have all committed records; 0 unless
///   it is enabled
/// @param contents null until its worker has loaded it
/// @param partitions empty if its topic is gone
public record TableStatus(
    String name,
    TableMode mode,
    String catalog,
    String location,
    State state,
    @Nullable String problem,
    @Nullable NodeId worker,
    long lagMillis,
    @Nullable Contents contents,
    List<Partition> partitions) {

  /// What the table's worker does.
  public enum State {
    /// No worker has reported yet.
    STARTING,
    RUNNING,
    /// The last round failed, and is repeated.
    FAILING,
    /// It needs an operator.
    STOPPED,
    /// Its topic is gone or has `floe.table=off`. It can still be read, and holds nothing back.
    OFF,
    DROPPING
  }

  /// The current snapshot.
  ///
  /// @param errorRows all that were ever written
  /// @param inexactRows all that were ever written with a value that does not fit its column, so
  ///   that the column is null or rounded and `_json` has the value
  /// @param skippedOffsets those whose loss an operator has accepted
  /// @param files of data and of deletes
  /// @param warnings sentences that say how the table may differ from its source, and what to do.
  ///   They quote column names, which are untrusted. The constructor keeps at most [#WARNINGS_MAX],
  ///   and shortens each to [#WARNING_LENGTH_MAX] code points
  public record Contents(
      long committedAtMillis,
      long rows,
      long errorRows,
      long inexactRows,
      long skippedOffsets,
      long files,
      long sizeBytes,
      List<Column> columns,
      List<String> warnings) {
    public static final int WARNINGS_MAX = 20;
    public static final int WARNING_LENGTH_MAX = 1_000;

    public Contents {
      // The JSON of release 0.4.0 has no warnings.
      warnings = warnings == null ? List.of() : bounded(warnings);
    }

    /// Contents without warnings.
    public Contents(
        long committedAtMillis,
        long rows,
        long errorRows,
        long inexactRows,
        long skippedOffsets,
        long files,
        long sizeBytes,
        List<Column> columns) {
      this(
          committedAtMillis,
          rows,
          errorRows,
          inexactRows,
          skippedOffsets,
          files,
          sizeBytes,
          columns,
          List.of());
    }

    /// Contents without inexact rows or warnings.
    public Contents(
        long committedAtMillis,
        long rows,
        long errorRows,
        long skippedOffsets,
        long files,
        long sizeBytes,
        List<Column> columns) {
      this(committedAtMillis, rows, errorRows, 0, skippedOffsets, files, sizeBytes, columns);
    }

    public Contents withInexactRows(long count) {
      return new Contents(
          committedAtMillis,
          rows,
          errorRows,
          count,
          skippedOffsets,
          files,
          sizeBytes,
          columns,
          warnings);
    }

    public Contents withWarnings(List<String> sentences) {
      return new Contents(
          committedAtMillis,
          rows,
          errorRows,
          inexactRows,
          skippedOffsets,
          files,
          sizeBytes,
          columns,
          sentences);
    }

    private static List<String> bounded(List<String> warnings) {
      if (warnings.size() <= WARNINGS_MAX) {
        return warnings.stream().map(Contents::shortened).toList();
      }
      List<String> first = new ArrayList<>(warnings.subList(0, WARNINGS_MAX - 1));
      first.add(warnings.size() - first.size() + " more warnings are not shown");
      return bounded(first);
    }

    /// Removes the middle, because a warning ends with its advice.
    private static String shortened(String warning) {
      if (warning.codePointCount(0, warning.length()) <= WARNING_LENGTH_MAX) {
        return warning;
      }
      int half = WARNING_LENGTH_MAX / 2;
      return warning.substring(0, warning.offsetByCodePoints(0, half - 1))
          + "…"
          + warning.substring(warning.offsetByCodePoints(warning.length(), -half));
    }
  }

  /// A top-level column, with its Iceberg type.
  public record Column(String name, String type) {}

  /// The progress in one partition.
  ///
  /// @param offset the first one that is not in the table
  /// @param endOffset the last stable offset; -1 if its leader did not answer
  public record Partition(int partition, long offset, long endOffset) {}

  /// The offsets that are not in the table, of the partitions whose end is known.
  public long lag() {
    return partitions.stream().mapToLong(p -> Math.max(0, p.endOffset() - p.offset())).sum();
  }
}
