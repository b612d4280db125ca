package io.floe.model.bytes;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;

/// The frame of a file that operators keep and copy between machines. It tells a file of another
/// kind, a damaged file and a file of a later release apart.
///
/// ```
///   0         8         9                      n - 4
///   +---------+---------+----------------------+----------------------------+
///   | magic   | version | payload …            | CRC-32C of all before it   |
///   +---------+---------+----------------------+----------------------------+
/// ```
///
/// Every version keeps this frame, so the checksum is verified before the version is believed.
///
/// @param name what the file is, for messages
/// @param magic `FLOE` and four more ASCII characters
/// @param version the only version that this release reads and writes
public record FileEnvelope(String name, String magic, int version) {
  public static final int MAGIC_BYTES = 8;
  private static final int HEAD_BYTES = MAGIC_BYTES + 1;

  /// Whether a file that starts with these bytes may be an envelope of any kind.
  public static boolean isEnvelope(byte[] start) {
    return new String(start, StandardCharsets.US_ASCII).startsWith("FLOE");
  }

  public byte[] wrap(byte[] payload) {
    ByteBuffer file = ByteBuffer.allocate(HEAD_BYTES + payload.length + Integer.BYTES);
    file.put(magicBytes()).put((byte) version).put(payload);
    return file.putInt(checksum(file.array(), file.position())).array();
  }

  /// Returns a reader of the payload.
  ///
  /// Errors: [MalformedBytes], with a message that follows the file's name and a colon.
  public ByteReader unwrap(byte[] file) {
    if (file.length < MAGIC_BYTES
        || !Arrays.equals(file, 0, MAGIC_BYTES, magicBytes(), 0, MAGIC_BYTES)) {
      throw new MalformedBytes("not a Floe " + name);
    }
    int end = file.length - Integer.BYTES;
    if (end < HEAD_BYTES || ByteBuffer.wrap(file).getInt(end) != checksum(file, end)) {
      throw new MalformedBytes("the " + name + " is damaged or truncated (wrong checksum)");
    }
    int found = file[MAGIC_BYTES] & 0xFF;
    if (found != version) {
      throw new MalformedBytes(new FormatVersion("the " + name, version).unsupported(found));
    }
    return new ByteReader(Arrays.copyOfRange(file, HEAD_BYTES, end));
  }

  private byte[] magicBytes() {
    return magic.getBytes(StandardCharsets.US_ASCII);
  }

  private static int checksum(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }
}
