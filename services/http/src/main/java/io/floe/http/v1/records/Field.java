package io.floe.http.v1.records;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;

/// A copy of a key or value, or of its beginning.
///
/// @param sizeBytes the size of the whole
/// @param isText whether the whole is valid UTF-8; then `bytes` is too
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record Field(byte[] bytes, int sizeBytes, boolean isText) {
  private static final int DECODED_CHARS_MAX = 4_096;

  static Field copy(ByteBuffer whole, int bytesMax) {
    int size = whole.remaining();
    boolean isText = isUtf8(whole.duplicate());
    int kept = Math.min(size, bytesMax);
    while (isText && kept < size && isContinuation(whole.get(whole.position() + kept))) {
      kept--;
    }
    byte[] bytes = new byte[kept];
    whole.get(whole.position(), bytes);
    return new Field(bytes, size, isText);
  }

  private static boolean isContinuation(byte next) {
    return (next & 0xC0) == 0x80;
  }

  private static boolean isUtf8(ByteBuffer bytes) {
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    CharBuffer discarded = CharBuffer.allocate(Math.min(bytes.remaining(), DECODED_CHARS_MAX));
    CoderResult result;
    do {
      result = decoder.decode(bytes, discarded.clear(), true);
    } while (result.isOverflow());
    return !result.isError();
  }
}
