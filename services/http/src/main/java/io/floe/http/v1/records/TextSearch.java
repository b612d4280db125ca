package io.floe.http.v1.records;

import io.floe.model.batch.RecordCursor;
import io.floe.schemas.Decoded;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Finds a text in the key, value and headers of records, in linear time whatever they contain. It
/// also finds the text where JSON has escaped it.
///
/// Source: Knuth, Morris and Pratt, "Fast pattern matching in strings", 1977.
final class TextSearch {
  private final byte[] pattern;
  private final UnescapedBytes unescaped = new UnescapedBytes();

  /// For each prefix of the pattern, the length of its longest proper suffix that is also a prefix.
  private final int[] borders;

  /// @param text not empty
  TextSearch(String text) {
    pattern = text.getBytes(StandardCharsets.UTF_8);
    borders = new int[pattern.length];
    for (int i = 1; i < pattern.length; i++) {
      borders[i] = extend(borders[i - 1], pattern[i]);
    }
  }

  boolean matches(RecordCursor record) {
    return isIn(record.key())
        || isIn(record.value())
        || !record.visitHeaders((key, value) -> !isIn(key) && !isIn(value));
  }

  boolean matches(DecodedField.Pair record) {
    return isInJson(record.key()) || isInJson(record.value());
  }

  private boolean isInJson(@Nullable Decoded decoded) {
    String json = decoded == null ? null : decoded.json();
    return json != null && isIn(ByteBuffer.wrap(json.getBytes(StandardCharsets.UTF_8)));
  }

  boolean isIn(@Nullable ByteBuffer bytes) {
    if (bytes == null) {
      return false;
    }
    int matched = 0;
    boolean hasEscapes = false;
    for (int at = bytes.position(); at < bytes.limit() && matched < pattern.length; at++) {
      byte next = bytes.get(at);
      hasEscapes |= next == '\\';
      matched = extend(matched, next);
    }
    return matched == pattern.length || (hasEscapes && isInUnescaped(bytes));
  }

  private boolean isInUnescaped(ByteBuffer bytes) {
    unescaped.reset(bytes);
    int matched = 0;
    while (unescaped.hasNext() && matched < pattern.length) {
      matched = extend(matched, unescaped.next());
    }
    return matched == pattern.length;
  }

  private int extend(int matched, byte next) {
    int length = matched;
    while (length > 0 && pattern[length] != next) {
      length = borders[length - 1];
    }
    return pattern[length] == next ? length + 1 : 0;
  }
}
