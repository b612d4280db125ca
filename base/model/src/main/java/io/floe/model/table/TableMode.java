package io.floe.model.table;

import java.util.Locale;

/// How a topic's records become rows.
public enum TableMode {
  /// A row for each record.
  APPEND,
  /// A row for each key, with its last value.
  UPSERT,
  /// A row for each key, with the `after` state of its last change event.
  DEBEZIUM;

  public boolean isKeyed() {
    return this != APPEND;
  }

  /// The value of `floe.table`.
  public String setting() {
    return name().toLowerCase(Locale.ROOT);
  }
}
