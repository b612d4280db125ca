package io.floe.tables.work;

import io.floe.tables.rows.KeyColumns;
import io.floe.tables.rows.Row;
import io.floe.tables.rows.RowConverter;
import io.floe.tables.rows.RowKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Raises and ends the [Warnings] of a keyed table during one round.
final class SourceDifferences {
  private static final String OVERTAKEN =
      "the change of a primary key arrived before an update of its row, so a large value may be outdated; snapshot the source table again, and set REPLICA IDENTITY FULL on it";

  private final RowConverter converter;
  private Warnings warnings;
  private @Nullable KeyColumns keyColumns;
  private final Map<KeyColumns, Boolean> isSameKey = new HashMap<>();

  /// By a row's new key, the update that preceded the deletion of its old one in this round.
  private final Map<RowKey, Origin> updatesBeforeRekeying = new HashMap<>();

  /// For each partition, the live rows with the least offset and with the least timestamp.
  private final Map<Integer, Origin> firstRows = new HashMap<>();

  private final Map<Integer, Origin> oldestRows = new HashMap<>();

  SourceDifferences(Warnings warnings, RowConverter converter) {
    this.warnings = warnings;
    this.converter = converter;
  }

  void add(Origin origin, Row row, @Nullable RowKey key) {
    warn(row.isOutdated() ? origin.next() : origin, row.warnings());
    KeyColumns columns = key == null || row.kind() != Row.Kind.VALUE ? null : key.columns();
    if (columns != null && !columns.equals(keyColumns)) {
      KeyColumns earlier = keyColumns;
      keyColumns = columns;
      isSameKey.clear();
      if (earlier != null && !isCurrent(earlier)) {
        warnOfKey(origin, earlier);
      }
    }
  }

  void warn(Origin until, List<String> texts) {
    for (String text : texts) {
      warnings = warnings.plus(until, text);
    }
  }

  void rekeyedAfterUpdate(RowKey newKey, Origin update) {
    updatesBeforeRekeying.put(newKey, update);
  }

  /// Is shown every row that an earlier round has written, after this round's last record.
  void stored(@Nullable RowKey key, Origin origin, BooleanSupplier isLive) {
    KeyColumns columns = key == null ? null : key.columns();
    if (columns != null && !isCurrent(columns) && isLive.getAsBoolean()) {
      warnOfKey(origin.next(), columns);
    }
    Origin update = updatesBeforeRekeying.isEmpty() ? null : updatesBeforeRekeying.get(key);
    if (update != null && origin.millis() >= update.millis() && isLive.getAsBoolean()) {
      warnings = warnings.plus(origin.next(), OVERTAKEN);
    }
    if (hasWarnings() && isLive.getAsBoolean()) {
      live(origin);
    }
  }

  private boolean isCurrent(KeyColumns columns) {
    KeyColumns current = keyColumns;
    return current == null
        || current.equals(columns)
        || isSameKey.computeIfAbsent(columns, _ -> converter.columns().isSameKey(columns, current));
  }

  private void warnOfKey(Origin until, KeyColumns earlier) {
    warnings =
        warnings.plus(
            until,
            "the primary key has changed from (%s) to (%s), so older rows are no longer updated or deleted; snapshot the source table into a new topic"
                .formatted(earlier, keyColumns));
  }

  /// Notes a row that the table has after this round.
  void live(Origin row) {
    firstRows.merge(row.partition(), row, (old, _) -> old.offset() <= row.offset() ? old : row);
    oldestRows.merge(row.partition(), row, (old, _) -> old.millis() <= row.millis() ? old : row);
  }

  boolean hasWarnings() {
    return !warnings.all().isEmpty();
  }

  /// @param unreadMillis the timestamp from which on records are unread
  Warnings remaining(long unreadMillis) {
    List<Origin> rows = new ArrayList<>(firstRows.values());
    rows.addAll(oldestRows.values());
    return warnings.retain(
        each ->
            unreadMillis <= each.until().millis()
                || rows.stream().anyMatch(each.until()::supersedes));
  }
}
