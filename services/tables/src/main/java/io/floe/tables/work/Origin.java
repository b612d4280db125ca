package io.floe.tables.work;

import io.floe.model.batch.RecordCursor;
import io.floe.tables.rows.Row;
import org.jspecify.annotations.Nullable;

/// The record that a change of a keyed table came from.
///
/// @param millis its timestamp; -1 if its row has none
/// @param eventMicros see [Row]; 0 for a stored row
record Origin(int partition, long offset, long millis, long eventMicros) {
  static Origin of(int partition, RecordCursor record, Row row, int timestampColumn) {
    return new Origin(
        partition,
        record.offset(),
        millis(row.values().get(timestampColumn, Long.class)),
        row.eventMicros());
  }

  static Origin ofRow(int partition, long offset, @Nullable Long micros) {
    return new Origin(partition, offset, millis(micros), 0);
  }

  /// Errors: `NumberFormatException` unless the text is a result of [#format].
  static Origin parse(String text) {
    String[] parts = text.split(":", -1);
    if (parts.length != 4) {
      throw new NumberFormatException(text);
    }
    return new Origin(
        Integer.parseInt(parts[0]),
        Long.parseLong(parts[1]),
        Long.parseLong(parts[2]),
        Long.parseLong(parts[3]));
  }

  String format() {
    return partition + ":" + offset + ":" + millis + ":" + eventMicros;
  }

  /// The earliest change that supersedes this one.
  Origin next() {
    return new Origin(partition, offset + 1, millis, eventMicros);
  }

  private static long millis(@Nullable Long micros) {
    return micros == null ? -1 : micros / 1_000;
  }

  /// Whether this change of a key replaces another one. Only timestamps order two partitions.
  boolean supersedes(Origin other) {
    if (partition == other.partition) {
      return offset > other.offset;
    }
    return millis == other.millis ? partition > other.partition : millis > other.millis;
  }

  /// Whether this truncation removes another change. One transaction can truncate and insert within
  /// a millisecond.
  boolean truncates(Origin other) {
    if (partition == other.partition) {
      return offset > other.offset;
    }
    return millis == other.millis ? eventMicros > other.eventMicros : millis > other.millis;
  }

  /// The later of two truncations.
  Origin orLater(@Nullable Origin other) {
    return other == null || truncates(other) ? this : other;
  }
}
