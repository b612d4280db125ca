package io.floe.http.filter;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;

/// A reusable copy of bytes that are mostly UTF-8, which is normalized in place. No step makes it
/// longer, and bytes that are not UTF-8 stay.
///
/// Thread-safety: none.
final class Utf8Text {
  private static final VarHandle WORDS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long ONES = 0x0101010101010101L;
  private static final long HIGH_BITS = ONES << 7;

  private static final String ESCAPE_LETTERS = "\"\\/bfnrt";
  private static final String ESCAPE_MEANINGS = "\"\\/\b\f\n\r\t";
  private static final int UNIT_ESCAPE_BYTES = 6;

  private byte[] bytes = new byte[256];
  private int length;

  /// Does not modify the buffer.
  void load(ByteBuffer source) {
    length = source.remaining();
    if (bytes.length < length + Long.BYTES) {
      bytes = new byte[length + length / 4 + Long.BYTES];
    }
    source.get(source.position(), bytes, 0, length);
  }

  byte[] bytes() {
    return bytes;
  }

  int length() {
    return length;
  }

  /// The first place of a byte at or after `from`, or -1.
  int indexOf(byte wanted, int from) {
    long repeated = ONES * (wanted & 0xFF);
    for (int at = from; at < length; at += Long.BYTES) {
      long differences = (long) WORDS.get(bytes, at) ^ repeated;
      long zeros = (differences - ONES) & ~differences & HIGH_BITS;
      if (zeros != 0) {
        int found = at + Long.numberOfTrailingZeros(zeros) / Byte.SIZE;
        return found < length ? found : -1;
      }
    }
    return -1;
  }

  /// Gives the cases of each letter one form.
  void foldCase() {
    int to = 0;
    for (int at = 0; at < length; ) {
      long word = (long) WORDS.get(bytes, at);
      if ((word & HIGH_BITS) == 0) {
        // The high bit of a sum tells whether a byte has reached 'A', or has passed 'Z'.
        long capitals = (word + ONES * (0x80 - 'A')) & ~(word + ONES * (0x7F - 'Z')) & HIGH_BITS;
        WORDS.set(bytes, to, word | (capitals >>> 2));
        int step = Math.min(Long.BYTES, length - at);
        at += step;
        to += step;
        continue;
      }
      for (; at < length && bytes[at] >= 0; at++) {
        bytes[to++] = (byte) (bytes[at] >= 'A' && bytes[at] <= 'Z' ? bytes[at] | 0x20 : bytes[at]);
      }
      int codePoint = at < length ? codePointAt(at) : -1;
      if (codePoint >= 0) {
        at += sizeOf(codePoint);
        to = write(to, fold(codePoint));
      } else if (at < length) {
        bytes[to++] = bytes[at++];
      }
    }
    length = to;
  }

  private static int fold(int codePoint) {
    int upper = Character.toUpperCase(codePoint);
    int lower = Character.toLowerCase(upper);
    return sizeOf(lower) <= sizeOf(upper) ? lower : upper;
  }

  /// The character of two to four bytes at a position, or -1.
  private int codePointAt(int at) {
    int size = Integer.numberOfLeadingZeros(~(bytes[at] << 24));
    if (size < 2 || size > 4 || at + size > length) {
      return -1;
    }
    int codePoint = bytes[at] & (0x7F >> size);
    for (int i = 1; i < size; i++) {
      if ((bytes[at + i] & 0xC0) != 0x80) {
        return -1;
      }
      codePoint = (codePoint << 6) | (bytes[at + i] & 0x3F);
    }
    return sizeOf(codePoint) == size ? codePoint : -1;
  }

  /// Replaces JSON's escapes with what they stand for. A backslash that begins none stays.
  void unescape() {
    int to = 0;
    int at = 0;
    for (int next = indexOf((byte) '\\', 0); next >= 0; next = indexOf((byte) '\\', at)) {
      System.arraycopy(bytes, at, bytes, to, next - at);
      to += next - at;
      int unit = escapedUnitAt(next);
      if (unit >= 0) {
        at = next + UNIT_ESCAPE_BYTES;
        int low = escapedUnitAt(at);
        boolean isPair = low >= 0 && Character.isSurrogatePair((char) unit, (char) low);
        at += isPair ? UNIT_ESCAPE_BYTES : 0;
        to = write(to, isPair ? Character.toCodePoint((char) unit, (char) low) : unit);
      } else {
        int letter = next + 1 < length ? ESCAPE_LETTERS.indexOf(bytes[next + 1]) : -1;
        at = next + (letter < 0 ? 1 : 2);
        bytes[to++] = (byte) (letter < 0 ? '\\' : ESCAPE_MEANINGS.charAt(letter));
      }
    }
    System.arraycopy(bytes, at, bytes, to, length - at);
    length = to + length - at;
  }

  /// The UTF-16 unit of an escape with four hexadecimal digits, or -1.
  private int escapedUnitAt(int at) {
    if (length - at < UNIT_ESCAPE_BYTES || bytes[at] != '\\' || bytes[at + 1] != 'u') {
      return -1;
    }
    int unit = 0;
    for (int i = 2; i < UNIT_ESCAPE_BYTES; i++) {
      if (!HexFormat.isHexDigit(bytes[at + i])) {
        return -1;
      }
      unit = (unit << 4) | HexFormat.fromHexDigit(bytes[at + i]);
    }
    return unit;
  }

  /// Returns the position after the character.
  private int write(int at, int codePoint) {
    int size = sizeOf(codePoint);
    bytes[at] = (byte) ((size == 1 ? 0 : 0xFF00 >> size) | (codePoint >> (6 * (size - 1))));
    for (int i = 1; i < size; i++) {
      bytes[at + i] = (byte) (0x80 | ((codePoint >> (6 * (size - 1 - i))) & 0x3F));
    }
    return at + size;
  }

  private static int sizeOf(int codePoint) {
    return codePoint < 0x80 ? 1 : codePoint < 0x800 ? 2 : codePoint < 0x10000 ? 3 : 4;
  }
}
