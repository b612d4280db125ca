package io.floe.http.v1.records;

import java.nio.ByteBuffer;
import java.util.HexFormat;

/// Steps through UTF-8 text, with JSON's escapes replaced by what they stand for. A backslash that
/// begins no escape stays.
///
/// Thread-safety: none.
final class UnescapedBytes {
  private static final String LETTERS = "\"\\/bfnrt";
  private static final String MEANINGS = "\"\\/\b\f\n\r\t";
  private static final int UNIT_BYTES = 6;

  private ByteBuffer bytes = ByteBuffer.allocate(0);
  private int position;

  /// The character of the last escape, of which `continuations` bytes are left.
  private int codePoint;

  private int continuations;

  /// Does not modify the buffer.
  void reset(ByteBuffer text) {
    bytes = text;
    position = text.position();
    continuations = 0;
  }

  boolean hasNext() {
    return continuations > 0 || position < bytes.limit();
  }

  byte next() {
    if (continuations > 0) {
      return (byte) (0x80 | ((codePoint >> (6 * --continuations)) & 0x3F));
    }
    int unit = unitAt(position);
    if (unit >= 0) {
      return firstByte(unit);
    }
    byte next = bytes.get(position++);
    int letter =
        next == '\\' && position < bytes.limit() ? LETTERS.indexOf(bytes.get(position)) : -1;
    if (letter < 0) {
      return next;
    }
    position++;
    return (byte) MEANINGS.charAt(letter);
  }

  private byte firstByte(int unit) {
    position += UNIT_BYTES;
    codePoint = unit;
    int low = unitAt(position);
    if (low >= 0 && Character.isSurrogatePair((char) unit, (char) low)) {
      position += UNIT_BYTES;
      codePoint = Character.toCodePoint((char) unit, (char) low);
    }
    continuations = codePoint < 0x80 ? 0 : codePoint < 0x800 ? 1 : codePoint < 0x10000 ? 2 : 3;
    int prefix = continuations == 0 ? 0 : 0xFF80 >> continuations;
    return (byte) (prefix | (codePoint >> (6 * continuations)));
  }

  /// The UTF-16 unit of an escape with four hexadecimal digits, or -1.
  private int unitAt(int at) {
    if (bytes.limit() - at < UNIT_BYTES || bytes.get(at) != '\\' || bytes.get(at + 1) != 'u') {
      return -1;
    }
    int unit = 0;
    for (int i = 2; i < UNIT_BYTES; i++) {
      if (!HexFormat.isHexDigit(bytes.get(at + i))) {
        return -1;
      }
      unit = (unit << 4) | HexFormat.fromHexDigit(bytes.get(at + i));
    }
    return unit;
  }
}
