package io.floe.tables.work;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The identity of a row in a keyed table: a key's bytes within its partition. It is comparable, so
/// that a hash map stays fast when many keys have the same hash.
final class RowKey implements Comparable<RowKey> {
  /// The most bytes of keys that are held at a time.
  static final long HELD_BYTES_MAX = 32 << 20;

  private final int partition;
  private final byte[] bytes;

  RowKey(int partition, ByteBuffer key) {
    this.partition = partition;
    bytes = new byte[key.remaining()];
    key.get(key.position(), bytes);
  }

  @Override
  public int compareTo(RowKey other) {
    return partition == other.partition
        ? Arrays.compare(bytes, other.bytes)
        : Integer.compare(partition, other.partition);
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
    return 31 * (int) crc.getValue() + partition;
  }
}
