package io.floe.storage.keys;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// A page of a run's file, `FROM-TO.run`, which indexes the offsets from FROM up to TO.
///
/// ```
///   page:     0 entries … | 4088 level 2 | 4090 count 2 | 4092 CRC-32C 4
///   entry:    hash 16 | offset 8 | tombstone bit and version 8 | above level 0: child page 8
///   trailer:  "FKEY" 4 | format 4 | from 8 | to 8 | entries 8 | fingerprint 8 | batch end 8 | epoch 4
/// ```
///
/// Numbers are big-endian. The pages form a tree: a page above level 0 has the first entry of each
/// child. Children precede their parent, so the root is the last page before the trailer. A
/// checksum also covers the run's range and the page's number, which catches a misdirected write.
///
/// Thread-safety: none while it changes.
final class RunPage {
  static final int BYTES = 4096;
  static final int MAGIC = 0x464B_4559;
  static final int FORMAT = 1;

  private static final int LEVEL = 4088;
  private static final int COUNT = 4090;
  private static final int CRC = 4092;

  final ByteBuffer bytes = ByteBuffer.allocate(BYTES);

  static RunPage atLevel(int level) {
    RunPage page = new RunPage();
    page.bytes.putShort(LEVEL, (short) level);
    return page;
  }

  int level() {
    return bytes.getShort(LEVEL);
  }

  int count() {
    return bytes.getShort(COUNT);
  }

  private int position(int index) {
    return index * (level() == 0 ? 32 : 40);
  }

  boolean isFull() {
    return position(count() + 1) > LEVEL;
  }

  /// @param child ignored at level 0
  void add(IndexEntry entry, long child) {
    bytes
        .position(position(count()))
        .putLong(entry.high())
        .putLong(entry.low())
        .putLong(entry.offset())
        .putLong(entry.value());
    if (level() > 0) {
      bytes.putLong(child);
    }
    bytes.putShort(COUNT, (short) (count() + 1));
  }

  void clear() {
    bytes.putShort(COUNT, (short) 0);
  }

  IndexEntry entry(int index) {
    int at = position(index);
    return new IndexEntry(
        bytes.getLong(at), bytes.getLong(at + 8), bytes.getLong(at + 16), bytes.getLong(at + 24));
  }

  long child(int index) {
    return bytes.getLong(position(index) + 32);
  }

  int countBefore(IndexEntry bound) {
    int low = 0;
    for (int high = count(); low < high; ) {
      int middle = (low + high) >>> 1;
      int at = position(middle);
      if (bound.follows(
          bytes.getLong(at),
          bytes.getLong(at + 8),
          bytes.getLong(at + 16),
          bytes.getLong(at + 24))) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /// Sets the checksum, and returns the whole page.
  ByteBuffer sealed(long from, long to, long number) {
    return bytes.putInt(CRC, checksum(from, to, number)).clear();
  }

  boolean isIntact(long from, long to, long number) {
    return bytes.getInt(CRC) == checksum(from, to, number);
  }

  private int checksum(long from, long to, long number) {
    CRC32C crc = new CRC32C();
    crc.update(
        ByteBuffer.allocate(3 * Long.BYTES).putLong(from).putLong(to).putLong(number).flip());
    crc.update(bytes.slice(0, CRC));
    return (int) crc.getValue();
  }
}
