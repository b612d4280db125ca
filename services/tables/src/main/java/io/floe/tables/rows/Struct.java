package io.floe.tables.rows;

import org.apache.iceberg.StructLike;
import org.jspecify.annotations.Nullable;

/// The values of a row or of a nested struct, seen in the order of the table's columns.
final class Struct implements StructLike {
  private final @Nullable Object[] values;
  private final int[] indexes;

  /// @param indexes for each column, where its value is; -1 for null
  Struct(@Nullable Object[] values, int[] indexes) {
    this.values = values;
    this.indexes = indexes;
  }

  @Override
  public int size() {
    return indexes.length;
  }

  @Override
  public <T> @Nullable T get(int position, Class<T> type) {
    int index = indexes[position];
    return index < 0 ? null : type.cast(values[index]);
  }

  @Override
  public <T> void set(int position, @Nullable T value) {
    values[indexes[position]] = value;
  }
}
