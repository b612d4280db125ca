package io.floe.model.batch;

import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// A byte array that grows by doubling and is kept for the next use.
///
/// Thread-safety: none.
final class GrowingBytes extends OutputStream {
  private final int doubledBytesMax;
  private byte[] bytes;
  private ByteBuffer view;
  private int size;

  GrowingBytes(int initialBytes) {
    this(initialBytes, Integer.MAX_VALUE - 16);
  }

  /// @param doubledBytesMax the size above which it has only as much room as it needs
  GrowingBytes(int initialBytes, int doubledBytesMax) {
    this.doubledBytesMax = doubledBytesMax;
    bytes = new byte[initialBytes];
    view = ByteBuffer.wrap(bytes);
  }

  byte[] array() {
    return bytes;
  }

  /// The whole array, for absolute access; replaced when the array grows.
  ByteBuffer view() {
    return view;
  }

  int size() {
    return size;
  }

  void resize(int newSize) {
    ensureRoom(Math.max(0, newSize - size));
    size = newSize;
  }

  /// Makes room for `more` bytes after the end.
  void ensureRoom(int more) {
    if (bytes.length - size < more) {
      int needed = Math.addExact(size, more);
      long wanted = Math.max(needed, bytes.length * 2L);
      // An array just short of the bound would be copied once more, with both in memory.
      long capacity = wanted > doubledBytesMax / 2 ? Math.max(needed, doubledBytesMax) : wanted;
      bytes = Arrays.copyOf(bytes, (int) capacity);
      view = ByteBuffer.wrap(bytes);
    }
  }

  @Override
  public void write(int value) {
    ensureRoom(1);
    bytes[size++] = (byte) value;
  }

  @Override
  public void write(byte[] source, int offset, int length) {
    ensureRoom(length);
    System.arraycopy(source, offset, bytes, size, length);
    size += length;
  }

  void writeIntLittleEndian(int value) {
    write(value);
    write(value >>> 8);
    write(value >>> 16);
    write(value >>> 24);
  }

  void writeIntBigEndian(int value) {
    writeIntLittleEndian(Integer.reverseBytes(value));
  }
}
