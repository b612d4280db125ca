package io.floe.schemas.protobuf;

import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import io.floe.schemas.format.FormatLimits;
import io.floe.schemas.format.Messages;

/// Parses Protobuf text, after a check that it cannot exhaust the parser's stack or time.
final class ProtoSource {
  private final String text;
  private int at;

  private ProtoSource(String text) {
    this.text = text;
  }

  static ProtoFileElement parse(String name, String text) {
    new ProtoSource(text).checkBrackets();
    // Wire fails on a comment that ends the text without a line feed.
    return ProtoParser.Companion.parse(Location.get(name), text + "\n");
  }

  private void checkBrackets() {
    int depth = 0;
    int blocks = 0;
    while (at < text.length()) {
      char next = text.charAt(at++);
      switch (next) {
        case '"', '\'' -> skipString(next);
        case '/' -> skipComment();
        case '{', '[', '<' -> depth++;
        case '}', ']', '>' -> depth = Math.max(0, depth - 1);
        default -> {
          if (next > '~'
              && (Character.isSpaceChar(next) || Character.getType(next) == Character.FORMAT)) {
            throw Messages.invalid(
                "line %d has the invisible character U+%04X; replace it with a space"
                    .formatted(text.substring(0, at).lines().count(), (int) next));
          }
        }
      }
      if (depth > FormatLimits.PROTOBUF_DEPTH_MAX) {
        throw Messages.invalid(
            "it is nested more than " + FormatLimits.PROTOBUF_DEPTH_MAX + " deep");
      }
      if (next == '{' && ++blocks > FormatLimits.BLOCKS_MAX) {
        throw Messages.invalid(
            "it has more than " + FormatLimits.BLOCKS_MAX + " messages, enums and other blocks");
      }
    }
  }

  private void skipString(char quote) {
    while (at < text.length() && text.charAt(at) != quote) {
      at += text.charAt(at) == '\\' ? 2 : 1;
    }
    at++;
  }

  private void skipComment() {
    String end = text.startsWith("/", at) ? "\n" : text.startsWith("*", at) ? "*/" : null;
    if (end != null) {
      int found = text.indexOf(end, at + 1);
      at = found < 0 ? text.length() : found + end.length();
    }
  }
}
