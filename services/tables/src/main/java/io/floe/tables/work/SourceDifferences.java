package io.floe.tables.work;

import io.floe.tables.rows.KeyColumns;
import io.floe.tables.rows.Row;
import io.floe.tables.rows.RowConverter;
import io.floe.tables.rows.RowKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Raises and ends the [Warnings] of a keyed table during one round.
final class SourceDifferences {
  private static final String OVERTAKEN =
      "the change of a primary key arrived before an update of its row, so a large value may be outdated; snapshot the source table again, and set REPLICA IDENTITY FULL on it";

  private final TableVersion table;
  private final RowConverter converter;
  private Warnings warnings;
  private @Nullable KeyColumns keyColumns;
  private final Map<KeyColumns, Boolean> isSameKey = new HashMap<>();

  /// By a row's new key, the update that preceded the deletion of its old one in this round.
  private final Map<RowKey, Origin> updatesBeforeRekeying = new HashMap<>();

  /// The texts of the warnings that concern a live row.
  private final Set<String> needed = new HashSet<>();

  private final Map<Origin, EarlierRows> earlierRows = new HashMap<>();

  SourceDifferences(TableVersion table, RowConverter converter) {
    this.table = table;
    this.converter = converter;
    warnings = table.checkpoint.warnings();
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
    // No snapshot replaces a row without a key.
    if (key != null && hasWarnings()) {
      keep(
          until ->
              isLive.getAsBoolean()
                  && earlierRows
                      .computeIfAbsent(until, _ -> new EarlierRows(table, until))
                      .contains(origin));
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

  /// Notes a row that this round adds.
  void live(Origin row) {
    keep(until -> until.truncates(row));
  }

  private void keep(Predicate<Origin> concernsRow) {
    for (Warnings.Warning each : warnings.all()) {
      if (!needed.contains(each.text()) && concernsRow.test(each.until())) {
        needed.add(each.text());
      }
    }
  }

  boolean hasWarnings() {
    return !warnings.all().isEmpty();
  }

  /// @param unreadMillis the timestamp from which on records are unread
  Warnings remaining(long unreadMillis) {
    return warnings.retain(
        each -> unreadMillis <= each.until().millis() || needed.contains(each.text()));
  }
}
