package io.floe.model.bytes;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Writes big-endian and variable-length numbers, strings and bytes into a growing array.
public final class ByteWriter {
  private static final int U16_MAX = 0xFFFF;
  private static final int VAR_BYTES_MAX = 9;

  private ByteBuffer buffer;
  private int version;

  public ByteWriter() {
    this(256);
  }

  public ByteWriter(int expectedBytes) {
    buffer = ByteBuffer.allocate(expectedBytes);
  }

  public int sizeBytes() {
    return buffer.position();
  }

  /// Writes the format version that everything after it has.
  public ByteWriter writeVersion(int number) {
    version = number;
    return u8(number);
  }

  /// The version that was written.
  public int version() {
    return version;
  }

  public ByteWriter u8(int value) {
    room(1).put((byte) value);
    return this;
  }

  public ByteWriter u16(int value) {
    if (value < 0 || value > U16_MAX) {
      throw new IllegalArgumentException(value + " does not fit 16 bits");
    }
    room(2).putShort((short) value);
    return this;
  }

  public ByteWriter i32(int value) {
    room(4).putInt(value);
    return this;
  }

  public ByteWriter i64(long value) {
    room(8).putLong(value);
    return this;
  }

  public ByteWriter flag(boolean value) {
    return u8(value ? 1 : 0);
  }

  /// Writes a non-negative number in 1 to 9 bytes of seven bits each, the lowest bits first.
  public ByteWriter var(long value) {
    if (value < 0) {
      throw new IllegalArgumentException(value + " is negative");
    }
    ByteBuffer to = room(VAR_BYTES_MAX);
    long rest = value;
    while (rest > 0x7F) {
      to.put((byte) (rest | 0x80));
      rest >>>= 7;
    }
    to.put((byte) rest);
    return this;
  }

  /// Writes UTF-8 after its 16-bit length.
  public ByteWriter text(String value) {
    byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
    return u16(bytes.length).raw(bytes);
  }

  /// Writes bytes after their 32-bit length.
  public ByteWriter bytes(byte[] value) {
    return i32(value.length).raw(value);
  }

  /// Writes bytes after their [#var] length.
  public ByteWriter varBytes(byte[] value) {
    return var(value.length).raw(value);
  }

  /// Writes bytes without their length.
  public ByteWriter raw(byte[] value) {
    room(value.length).put(value);
    return this;
  }

  public byte[] toBytes() {
    return !buffer.hasRemaining()
        ? buffer.array()
        : Arrays.copyOf(buffer.array(), buffer.position());
  }

  private ByteBuffer room(int bytes) {
    if (buffer.remaining() < bytes) {
      int size = Math.max(buffer.capacity() * 2, buffer.position() + bytes);
      buffer = ByteBuffer.allocate(size).put(buffer.flip());
    }
    return buffer;
  }
}
