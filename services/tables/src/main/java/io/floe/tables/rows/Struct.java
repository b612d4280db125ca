package io.floe.tables.rows;

import org.apache.iceberg.StructLike;
import org.jspecify.annotations.Nullable;

/// The values of a row or of a nested struct. Columns that were added after it was made are null.
final class Struct implements StructLike {
  private final @Nullable Object[] values;

  Struct(@Nullable Object[] values) {
    this.values = values;
  }

  @Override
  public int size() {
    return values.length;
  }

  @Override
  public <T> @Nullable T get(int position, Class<T> type) {
    return position < values.length ? type.cast(values[position]) : null;
  }

  @Override
  public <T> void set(int position, @Nullable T value) {
    values[position] = value;
  }
}
