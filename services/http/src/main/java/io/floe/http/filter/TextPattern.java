package io.floe.http.filter;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Finds a text in bytes, in linear time whatever they contain. It also finds the text where JSON
/// has escaped it.
///
/// Thread-safety: none. Source: Knuth, Morris and Pratt, "Fast pattern matching in strings", 1977.
final class TextPattern {
  /// A character of three bytes can fold to one.
  private static final int FOLD_RATIO_MAX = 3;

  private final byte[] pattern;
  private final boolean ignoresCase;
  private final Utf8Text text = new Utf8Text();

  /// For each prefix of the pattern, the length of its longest proper suffix that is also a prefix.
  private final int[] borders;

  TextPattern(String wanted, boolean ignoresCase) {
    this.ignoresCase = ignoresCase;
    text.load(StandardCharsets.UTF_8.encode(wanted));
    fold();
    pattern = Arrays.copyOf(text.bytes(), text.length());
    borders = new int[pattern.length];
    for (int i = 1; i < pattern.length; i++) {
      borders[i] = extend(borders[i - 1], pattern[i]);
    }
  }

  /// Whether the bytes are the text and nothing else.
  boolean isAll(@Nullable ByteBuffer bytes) {
    if (bytes == null
        || bytes.remaining() < pattern.length
        || bytes.remaining() > pattern.length * FOLD_RATIO_MAX) {
      return false;
    }
    text.load(bytes);
    fold();
    return Arrays.equals(text.bytes(), 0, text.length(), pattern, 0, pattern.length);
  }

  /// Requires a text that is not empty.
  boolean isIn(@Nullable ByteBuffer bytes) {
    if (bytes == null || bytes.remaining() < pattern.length) {
      return false;
    }
    text.load(bytes);
    fold();
    if (occurs()) {
      return true;
    }
    if (text.indexOf((byte) '\\', 0) < 0) {
      return false;
    }
    // Folding has turned the `\N` of a Windows path into an escape.
    text.load(bytes);
    text.unescape();
    fold();
    return occurs();
  }

  private void fold() {
    if (ignoresCase) {
      text.foldCase();
    }
  }

  private boolean occurs() {
    byte[] bytes = text.bytes();
    int at = text.indexOf(pattern[0], 0);
    while (at >= 0) {
      int matched = 0;
      do {
        matched = extend(matched, bytes[at++]);
        if (matched == pattern.length) {
          return true;
        }
      } while (matched > 0 && at < text.length());
      at = text.indexOf(pattern[0], at);
    }
    return false;
  }

  private int extend(int matched, byte next) {
    int length = matched;
    while (length > 0 && pattern[length] != next) {
      length = borders[length - 1];
    }
    return pattern[length] == next ? length + 1 : 0;
  }
}
