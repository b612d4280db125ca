package io.floe.tables.rows;

import java.util.List;

/// The columns of a source table's primary key.
///
/// @param kinds a letter for each column. Equal values of two kinds are different keys
public record KeyColumns(List<String> names, String kinds) {
  private static final int CHARS_MAX = 200;

  @Override
  public String toString() {
    String text = String.join(", ", names);
    return text.substring(0, Math.min(text.length(), CHARS_MAX));
  }
}
