package io.floe.storage.format;

import io.floe.model.bytes.FormatVersion;
import io.floe.storage.StoreException;
import io.floe.storage.io.FileNames;
import io.floe.storage.io.UnreadableBlocks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/// The envelope of every small file of a store: what it is, and a checksum over all of it.
///
/// ```
///   0       4         6      8        12       16
///   +-------+---------+------+--------+--------+----------
///   | magic | version | kind | crc32c | length | payload…
///   | FLOE  |         |      |        |        |
///   +-------+---------+------+--------+--------+----------
/// ```
///
/// All numbers are big-endian. The CRC covers the first 8 bytes and everything from `length` on;
/// the file ends where the payload ends. Such a file is never written in place: it is written
/// beside its target, synced and renamed, so that what carries the name is whole or damaged, never
/// torn.
///
/// Each kind has its own version. Every version keeps this envelope, so that the checksum tells a
/// later version from damage.
///
/// Thread-safety: stateless.
public final class ChecksummedFile {
  static final int MAGIC = 0x464C4F45;
  static final int HEADER_BYTES = 16;

  /// What a file holds. The numbers are on disk.
  public enum Kind {
    META(1, "store", 4),
    DESCRIPTOR(2, "segment descriptor", 1),
    FOOTER(3, "segment footer", 1),
    MARKS(4, "marks file", 1),
    FENCES(5, "fence file", 1),
    BOOT(6, "boot marker", 1),
    CHECKPOINT(7, "store checkpoint", 1),
    NEW_SEGMENTS(8, "table of new segments", 1),
    GENERATION(9, "generation file", 1),
    LAST_START(10, "record of the last start", 1),
    PEERS(11, "list of peers", 1),
    CLAIM(12, "claim of another cluster", 1),
    JOURNAL_LINK(13, "journal link", 1);

    final short number;
    private final String format;
    private final short version;

    Kind(int number, String format, int version) {
      this.number = (short) number;
      this.format = format;
      this.version = (short) version;
    }
  }

  private ChecksummedFile() {}

  public static byte[] encode(Kind kind, byte[] payload) {
    return encode(kind, kind.version, payload);
  }

  static byte[] encode(Kind kind, int version, byte[] payload) {
    ByteBuffer file = ByteBuffer.allocate(HEADER_BYTES + payload.length);
    file.putInt(MAGIC).putShort((short) version).putShort(kind.number).putInt(0);
    file.putInt(payload.length).put(payload);
    file.putInt(8, crc(file));
    return file.array();
  }

  /// The bytes of a file.
  ///
  /// @throws StoreException DAMAGED if the disk cannot read them
  public static byte[] read(Path file) throws StoreException, IOException {
    return read(file, 1);
  }

  /// As [#read(Path)], for callers whose verdict of damage is permanent. It may take seconds.
  public static byte[] readWithRetries(Path file) throws StoreException, IOException {
    return read(file, UnreadableBlocks.READ_TRIES);
  }

  private static byte[] read(Path file, int tries) throws StoreException, IOException {
    for (int i = 1; ; i++) {
      try {
        return Files.readAllBytes(file);
      } catch (IOException e) {
        if (!FileNames.isDiskError(e)) {
          throw e;
        }
        if (i == tries) {
          throw damaged(file, "cannot be read: " + e.getMessage());
        }
        UnreadableBlocks.pause();
      }
    }
  }

  /// The payload.
  ///
  /// @param name said in the message of an error
  public static ByteBuffer decode(Kind kind, byte[] bytes, Object name) throws StoreException {
    ByteBuffer file = ByteBuffer.wrap(bytes);
    if (bytes.length < HEADER_BYTES) {
      throw damaged(name, "has " + bytes.length + " bytes, a header alone has " + HEADER_BYTES);
    }
    if (file.getInt(0) != MAGIC) {
      throw damaged(name, "does not begin with the magic number");
    }
    int length = file.getInt(12);
    if (length != bytes.length - HEADER_BYTES) {
      throw damaged(
          name, "has " + (bytes.length - HEADER_BYTES) + " bytes of payload, not " + length);
    }
    if (file.getInt(8) != crc(file)) {
      throw damaged(name, "fails its checksum");
    }
    int version = version(bytes);
    if (version < 1 || version > kind.version) {
      throw StoreException.unsupported(
          name, new FormatVersion(kind.format, kind.version).unsupported(version));
    }
    if (file.getShort(6) != kind.number) {
      throw damaged(name, "is of kind " + file.getShort(6) + ", not " + kind);
    }
    return file.slice(HEADER_BYTES, length);
  }

  static int version(byte[] file) {
    return Short.toUnsignedInt(ByteBuffer.wrap(file).getShort(4));
  }

  private static StoreException damaged(Object name, String what) {
    return new StoreException(StoreException.Category.DAMAGED, name + " " + what);
  }

  private static int crc(ByteBuffer file) {
    CRC32C crc = new CRC32C();
    crc.update(file.slice(0, 8));
    crc.update(file.slice(12, file.capacity() - 12));
    return (int) crc.getValue();
  }
}
