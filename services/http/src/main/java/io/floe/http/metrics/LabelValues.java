package io.floe.http.metrics;

import io.floe.model.CodePoints;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/// Turns names that clients choose into label values that are short, printable and distinct.
final class LabelValues {
  /// The value of an overflow series. No topic can have this name, and [#of] never returns it.
  static final String OVERFLOW = "(other)";

  /// Holds the longest topic name.
  private static final int CHARS_MAX = 255;

  private static final char MARK = '…';
  private static final int HASH_BYTES = 8;

  private LabelValues() {}

  /// The name itself if it is fit for a label. Otherwise its printable beginning, `…`, and a hash.
  static String of(String name) {
    if (!name.isEmpty()
        && name.length() <= CHARS_MAX
        && !name.equals(OVERFLOW)
        && name.codePoints().allMatch(LabelValues::isPlain)) {
      return name;
    }
    StringBuilder value = new StringBuilder();
    name.codePoints()
        .limit(CHARS_MAX - 1 - 2 * HASH_BYTES)
        .forEach(each -> value.appendCodePoint(isPlain(each) ? each : '?'));
    return value.append(MARK).append(hash(name)).toString();
  }

  private static boolean isPlain(int codePoint) {
    return CodePoints.isPrintable(codePoint) && codePoint != MARK;
  }

  private static String hash(String name) {
    // An encoder would replace all unpaired surrogates by the same character.
    ByteBuffer chars = ByteBuffer.allocate(2 * name.length());
    chars.asCharBuffer().put(name);
    try {
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(chars.array());
      return HexFormat.of().formatHex(digest, 0, HASH_BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
