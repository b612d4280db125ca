package io.floe.model.bytes;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/// Reads what a [ByteWriter] wrote. It checks a length against the remaining bytes before it
/// allocates anything.
///
/// Errors: [MalformedBytes] if the bytes end early or hold an invalid value.
public final class ByteReader {
  private final ByteBuffer buffer;
  private int version;

  public ByteReader(byte[] bytes) {
    buffer = ByteBuffer.wrap(bytes);
  }

  /// Reads the format version that everything after it has.
  public int readVersion() {
    version = u8();
    return version;
  }

  /// The version that was read.
  public int version() {
    return version;
  }

  public int u8() {
    return need(1).get() & 0xFF;
  }

  public int u16() {
    return need(2).getShort() & 0xFFFF;
  }

  public int i32() {
    return need(4).getInt();
  }

  public long i64() {
    return need(8).getLong();
  }

  public boolean flag() {
    int value = u8();
    if (value > 1) {
      throw new MalformedBytes(value + " is neither 0 nor 1");
    }
    return value == 1;
  }

  public long var() {
    long value = 0;
    for (int shift = 0; shift < 63; shift += 7) {
      int next = u8();
      value |= (long) (next & 0x7F) << shift;
      if ((next & 0x80) == 0) {
        return value;
      }
    }
    throw new MalformedBytes("number of more than 63 bits before byte " + buffer.position());
  }

  /// Reads a [#var()] that must fit in 31 bits.
  public int varInt() {
    long value = var();
    if (value > Integer.MAX_VALUE) {
      throw new MalformedBytes("number " + value + " is too large");
    }
    return (int) value;
  }

  public String text() {
    int length = u16();
    ByteBuffer slice = need(length).slice(buffer.position(), length);
    buffer.position(buffer.position() + length);
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(slice).toString();
    } catch (CharacterCodingException notText) {
      throw new MalformedBytes("text at byte " + buffer.position() + " is not UTF-8", notText);
    }
  }

  /// Reads bytes after their 32-bit length.
  public byte[] bytes() {
    return raw(count(1));
  }

  /// Reads bytes after their [#var()] length.
  public byte[] varBytes() {
    return raw(varCount(1));
  }

  /// Reads bytes whose number the caller knows.
  public byte[] raw(int length) {
    need(length);
    byte[] bytes = new byte[length];
    buffer.get(bytes);
    return bytes;
  }

  /// Reads all bytes that are left.
  public byte[] rest() {
    return raw(buffer.remaining());
  }

  /// Reads the 32-bit count of the elements that follow, each of at least `elementBytesMin` bytes.
  public int count(int elementBytesMin) {
    return checked(i32(), elementBytesMin);
  }

  /// As [#count], for a [#var()] count.
  public int varCount(int elementBytesMin) {
    return checked(varInt(), elementBytesMin);
  }

  int checked(int count, int elementBytesMin) {
    if (count < 0 || (long) count * elementBytesMin > buffer.remaining()) {
      throw new MalformedBytes(
          count
              + " elements of at least "
              + elementBytesMin
              + " bytes cannot be in the "
              + buffer.remaining()
              + " bytes that are left");
    }
    return count;
  }

  public boolean hasMore() {
    return buffer.hasRemaining();
  }

  public void end() {
    if (buffer.hasRemaining()) {
      throw new MalformedBytes(buffer.remaining() + " bytes too many");
    }
  }

  private ByteBuffer need(int bytes) {
    if (buffer.remaining() < bytes) {
      throw new MalformedBytes(
          "ends at byte " + buffer.limit() + ", where " + bytes + " more are needed");
    }
    return buffer;
  }
}
