package io.floe.actors.replication;

import io.floe.model.SegmentId;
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
/// unreadable is as none.
///
/// ```
///  0        4         8        12                  20                  28
/// +--------+---------+--------+-------------------+-------------------+ … +--------+
/// | "FLSC" | version | count  | segment id        | anchor, ms        |   | CRC32C |
/// +--------+---------+--------+-------------------+-------------------+ … +--------+
/// ```
///
/// All numbers are big-endian; the CRC covers what stands before it.
///
/// Thread-safety: stateless; one caller writes at a time.
final class ScrubMemory {
  private static final Logger LOG = LoggerFactory.getLogger(ScrubMemory.class);
  private static final int MAGIC = 0x464c5343;
  private static final int VERSION = 1;
  private static final int HEADER_BYTES = 12;
  private static final int ENTRY_BYTES = 16;
  private static final int CRC_BYTES = 4;

  private final Path file;

  ScrubMemory(Path file) {
    this.file = file;
  }

  /// Reads it; blocks.
  SortedMap<SegmentId, Long> read() {
    try {
      return decode(ByteBuffer.wrap(Files.readAllBytes(file)));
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
    Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
    Files.write(temporary, encode(anchors).array());
    Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
  }

  static ByteBuffer encode(Map<SegmentId, Long> anchors) {
    ByteBuffer bytes =
        ByteBuffer.allocate(HEADER_BYTES + anchors.size() * ENTRY_BYTES + CRC_BYTES)
            .putInt(MAGIC)
            .putInt(VERSION)
            .putInt(anchors.size());
    anchors.forEach((segment, anchor) -> bytes.putLong(segment.value()).putLong(anchor));
    return bytes.putInt(crc(bytes.array(), bytes.position())).flip();
  }

  /// @throws IllegalArgumentException for bytes that are no such file
  static SortedMap<SegmentId, Long> decode(ByteBuffer bytes) {
    int sizeBytes = bytes.remaining();
    boolean isFramed =
        sizeBytes >= HEADER_BYTES + CRC_BYTES
            && bytes.getInt() == MAGIC
            && bytes.getInt() == VERSION;
    int count = isFramed ? bytes.getInt() : -1;
    if (count < 0 || sizeBytes != (long) HEADER_BYTES + (long) count * ENTRY_BYTES + CRC_BYTES) {
      throw new IllegalArgumentException("no file of this kind and version");
    }
    TreeMap<SegmentId, Long> anchors = new TreeMap<>();
    byte[] covered = new byte[sizeBytes - CRC_BYTES];
    bytes.duplicate().position(0).get(covered);
    int crc = bytes.getInt(sizeBytes - CRC_BYTES);
    if (crc != crc(covered, covered.length)) {
      throw new IllegalArgumentException("the checksum is wrong");
    }
    for (int i = 0; i < count; i++) {
      anchors.put(new SegmentId(bytes.getLong()), bytes.getLong());
    }
    return anchors;
  }

  private static int crc(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }
}
