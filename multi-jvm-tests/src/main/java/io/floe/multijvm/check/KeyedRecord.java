package io.floe.multijvm.check;

import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/// A record of a compacted topic as a history shows it: `id:key:value:timestamp`.
///
/// @param id unique in a history; it travels in a header, so tombstones have one too
/// @param value a checksum of the value, or `-` for a tombstone
public record KeyedRecord(String id, String key, String value, long timestampMillis) {
  private static final String TOMBSTONE = "-";

  public static KeyedRecord of(
      String id, String key, byte @Nullable [] value, long timestampMillis) {
    if (value == null) {
      return new KeyedRecord(id, key, TOMBSTONE, timestampMillis);
    }
    CRC32 crc = new CRC32();
    crc.update(value);
    return new KeyedRecord(id, key, Long.toHexString(crc.getValue()), timestampMillis);
  }

  static KeyedRecord parse(String text) {
    String[] fields = text.split(":", -1);
    return new KeyedRecord(fields[0], fields[1], fields[2], Long.parseLong(fields[3]));
  }

  boolean isTombstone() {
    return value.equals(TOMBSTONE);
  }

  @Override
  public String toString() {
    return id + ":" + key + ":" + value + ":" + timestampMillis;
  }
}
