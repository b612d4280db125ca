package io.floe.tables.rows;

import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The identity of a row in a keyed table, which [KeyReader] makes. It is comparable, so that a
/// hash map stays fast when many keys have the same hash.
public final class RowKey implements Comparable<RowKey> {
  /// The most bytes of keys that are held at a time.
  public static final long HELD_BYTES_MAX = 32 << 20;

  private final boolean isDecoded;
  private final byte[] bytes;
  private final @Nullable KeyColumns columns;

  /// @param isDecoded whether the bytes stand for the key's value, or are the key itself
  RowKey(boolean isDecoded, byte[] bytes, @Nullable KeyColumns columns) {
    this.isDecoded = isDecoded;
    this.bytes = bytes;
    this.columns = columns;
  }

  /// Null unless it is a source table's primary key. They are no part of the identity.
  public @Nullable KeyColumns columns() {
    return columns;
  }

  public int sizeBytes() {
    return bytes.length;
  }

  @Override
  public int compareTo(RowKey other) {
    return isDecoded == other.isDecoded
        ? Arrays.compare(bytes, other.bytes)
        : Boolean.compare(isDecoded, other.isDecoded);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof RowKey key && compareTo(key) == 0;
  }

  /// `Arrays.hashCode` has few values for keys that are binary numbers.
  @Override
  public int hashCode() {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }
}
