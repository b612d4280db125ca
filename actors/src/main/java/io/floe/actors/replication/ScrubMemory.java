package io.floe.actors.replication;

import io.floe.model.SegmentId;
import io.floe.model.bytes.FormatVersion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// When each copy was verified last, in a file that outlives the process.
///
/// Only work depends on it: it is replaced as a whole and not synced, and one that is missing or
/// unreadable is as none. So is one of a later version, which is never overwritten.
///
/// ```
///  0        4         8        12                  20                  28
/// +--------+---------+--------+-------------------+-------------------+ … +--------+
/// | "FLSC" | version | count  | segment id        | anchor, ms        |   | CRC32C |
/// +--------+---------+--------+-------------------+-------------------+ … +--------+
/// ```
///
/// All numbers are big-endian; the CRC covers what stands before it. Every version keeps the first
/// 8 bytes and the CRC at the end.
///
/// Thread-safety: one caller reads or writes at a time.
final class ScrubMemory {
  private static final Logger LOG = LoggerFactory.getLogger(ScrubMemory.class);
  private static final int MAGIC = 0x464c5343;
  private static final FormatVersion VERSION = new FormatVersion("scrub history", 1);
  private static final int HEADER_BYTES = 12;
  private static final int ENTRY_BYTES = 16;
  private static final int CRC_BYTES = 4;

  private final Path file;
  private volatile boolean isOtherVersion;

  ScrubMemory(Path file) {
    this.file = file;
  }

  /// Reads it; blocks.
  SortedMap<SegmentId, Long> read() {
    try {
      ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
      int version = version(bytes);
      isOtherVersion = version != VERSION.number();
      if (!isOtherVersion) {
        return decode(bytes);
      }
      LOG.atWarn()
          .addKeyValue("file", file)
          .addKeyValue("cause", VERSION.unsupported(version))
          .log(
              "ignoring the times of the last scrubs, which only schedule the next ones; new times are not saved while this file exists");
      return new TreeMap<>();
    } catch (NoSuchFileException e) {
      return new TreeMap<>();
    } catch (IOException | IllegalArgumentException e) {
      LOG.atWarn()
          .addKeyValue("file", file)
          .addKeyValue("cause", e.getMessage())
          .log("the times of the last scrubs are lost");
      return new TreeMap<>();
    }
  }

  /// Writes it; blocks.
  void write(Map<SegmentId, Long> anchors) throws IOException {
    if (isOtherVersion) {
      return;
    }
    Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
    Files.write(temporary, encode(anchors).array());
    Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
  }

  static ByteBuffer encode(Map<SegmentId, Long> anchors) {
    ByteBuffer bytes =
        ByteBuffer.allocate(HEADER_BYTES + anchors.size() * ENTRY_BYTES + CRC_BYTES)
            .putInt(MAGIC)
            .putInt(VERSION.number())
            .putInt(anchors.size());
    anchors.forEach((segment, anchor) -> bytes.putLong(segment.value()).putLong(anchor));
    return bytes.putInt(crc(bytes, bytes.position())).flip();
  }

  /// @throws IllegalArgumentException for bytes that are no such file
  static SortedMap<SegmentId, Long> decode(ByteBuffer bytes) {
    int version = version(bytes);
    if (version != VERSION.number()) {
      throw new IllegalArgumentException(VERSION.unsupported(version));
    }
    int count = bytes.position(2 * Integer.BYTES).getInt();
    if (bytes.remaining() != (long) count * ENTRY_BYTES + CRC_BYTES) {
      throw new IllegalArgumentException("the size does not match " + count + " entries");
    }
    TreeMap<SegmentId, Long> anchors = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      anchors.put(new SegmentId(bytes.getLong()), bytes.getLong());
    }
    return anchors;
  }

  /// @throws IllegalArgumentException for bytes that are not an intact file of any version
  private static int version(ByteBuffer bytes) {
    int covered = bytes.limit() - CRC_BYTES;
    if (covered < HEADER_BYTES || bytes.getInt(0) != MAGIC) {
      throw new IllegalArgumentException("the file is not a scrub history");
    }
    if (bytes.getInt(covered) != crc(bytes, covered)) {
      throw new IllegalArgumentException("the checksum is wrong");
    }
    return bytes.getInt(Integer.BYTES);
  }

  private static int crc(ByteBuffer bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(0, length));
    return (int) crc.getValue();
  }
}
