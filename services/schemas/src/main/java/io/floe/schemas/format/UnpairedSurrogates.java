package io.floe.schemas.format;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// Lets Jackson read JSON that escapes an unpaired surrogate in a name.
///
/// RFC 8259 allows such an escape, and JavaScript writes it. Jackson refuses it in a name, but
/// accepts the surrogate itself in a text.
public final class UnpairedSurrogates {
  private static final int ESCAPE_CHARS = 6;

  private UnpairedSurrogates() {}

  /// The same JSON with unpaired surrogates in place of their escapes.
  public static String unescape(String json) {
    int at = find(json, 0);
    if (at < 0) {
      return json;
    }
    StringBuilder text = new StringBuilder(json.length());
    int from = 0;
    for (; at >= 0; at = find(json, from)) {
      text.append(json, from, at).append(escaped(json, at));
      from = at + ESCAPE_CHARS;
    }
    return text.append(json, from, json.length()).toString();
  }

  /// Like [#unescape(String)], for the first `length` bytes.
  ///
  /// @return null if they have no such escape, or are not UTF-8
  public static @Nullable String unescape(byte[] json, int length) {
    String text;
    try {
      text =
          StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(json, 0, length)).toString();
    } catch (CharacterCodingException _) {
      return null;
    }
    // Jackson skips a byte order mark only in bytes.
    return find(text, 0) < 0 ? null : unescape(text.substring(text.startsWith("\ufeff") ? 1 : 0));
  }

  /// A copy in which those escapes name other characters, and every token keeps its position.
  public static byte[] mask(byte[] json) {
    String text = new String(json, StandardCharsets.ISO_8859_1);
    byte[] masked = json.clone();
    for (int at = find(text, 0); at >= 0; at = find(text, at + ESCAPE_CHARS)) {
      masked[at + 2] = 'e';
    }
    return masked;
  }

  /// The position of the next escape of an unpaired surrogate, or -1.
  private static int find(String json, int from) {
    int at = json.indexOf('\\', from);
    while (at >= 0) {
      char unit = escaped(json, at);
      boolean isPair = Character.isSurrogatePair(unit, escaped(json, at + ESCAPE_CHARS));
      if (Character.isSurrogate(unit) && !isPair) {
        return at;
      }
      at = json.indexOf('\\', at + (isPair ? 2 * ESCAPE_CHARS : 2));
    }
    return -1;
  }

  /// The code unit that a hexadecimal escape at the position names; 0 if there is none.
  private static char escaped(String json, int at) {
    if (at + ESCAPE_CHARS > json.length() || !json.startsWith("\\u", at)) {
      return 0;
    }
    for (int i = at + 2; i < at + ESCAPE_CHARS; i++) {
      if (!HexFormat.isHexDigit(json.charAt(i))) {
        return 0;
      }
    }
    return (char) HexFormat.fromHexDigits(json, at + 2, at + ESCAPE_CHARS);
  }
}
