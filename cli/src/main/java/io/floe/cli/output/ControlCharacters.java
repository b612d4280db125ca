package io.floe.cli.output;

import java.util.HexFormat;

/// Escapes characters that a terminal would act on instead of showing them.
///
/// Group ids, client ids and reasons are arbitrary text. Printed raw, they could break a table,
/// forge a log line or send escape sequences to the operator's terminal. The escapes are JSON's.
/// Backslashes stay as they are, so escaping twice changes nothing.
public final class ControlCharacters {
  private ControlCharacters() {}

  /// The text as one printable line.
  public static String escape(String text) {
    if (text.chars().noneMatch(ControlCharacters::isControl)) {
      return text;
    }
    StringBuilder escaped = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      switch (c) {
        case '\n' -> escaped.append("\\n");
        case '\r' -> escaped.append("\\r");
        case '\t' -> escaped.append("\\t");
        default -> escaped.append(isControl(c) ? "\\u" + HexFormat.of().toHexDigits(c) : c);
      }
    }
    return escaped.toString();
  }

  /// C0 and C1 controls, the line and paragraph separators, and the bidirectional overrides and
  /// isolates, which reorder the rest of a line.
  static boolean isControl(int c) {
    return Character.isISOControl(c)
        || (c >= 0x2028 && c <= 0x202e)
        || (c >= 0x2066 && c <= 0x2069);
  }
}
