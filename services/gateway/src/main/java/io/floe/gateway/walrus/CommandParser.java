package io.floe.gateway.walrus;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Reads the text of a frame as Walrus 0.3 does: UTF-8, white space at the end dropped, cut at the
/// first two single spaces. Commands are upper case, nothing may stand before them, and what is
/// behind the last argument is ignored, except in the payload.
final class CommandParser {
  private CommandParser() {}

  static WalrusCommand parse(ByteBuffer frame) {
    String text;
    try {
      text =
          StandardCharsets.UTF_8
              .newDecoder()
              .onMalformedInput(CodingErrorAction.REPORT)
              .onUnmappableCharacter(CodingErrorAction.REPORT)
              .decode(frame.duplicate())
              .toString();
    } catch (CharacterCodingException e) {
      return new WalrusCommand.Invalid("invalid utf-8");
    }
    String[] parts = trimEnd(text).split(" ", 3);
    @Nullable String first = parts.length > 1 ? parts[1] : null;
    @Nullable String second = parts.length > 2 ? parts[2] : null;
    return switch (parts[0]) {
      case "REGISTER" ->
          first == null ? requires("REGISTER", "a topic") : new WalrusCommand.Register(first);
      case "PUT" -> put(first, second);
      case "GET" -> first == null ? requires("GET", "a topic") : new WalrusCommand.Get(first);
      case "STATE" -> first == null ? requires("STATE", "a topic") : new WalrusCommand.State(first);
      case "METRICS" -> new WalrusCommand.Metrics("floe".equals(first));
      case "FETCH" -> fetch(first, second);
      default -> new WalrusCommand.Invalid("unknown command");
    };
  }

  private static WalrusCommand.Invalid requires(String command, String what) {
    return new WalrusCommand.Invalid(command + " requires " + what);
  }

  private static WalrusCommand put(@Nullable String topic, @Nullable String payload) {
    if (topic == null) {
      return requires("PUT", "a topic");
    }
    if (payload == null) {
      return requires("PUT", "a payload");
    }
    return new WalrusCommand.Put(topic, StandardCharsets.UTF_8.encode(payload));
  }

  private static WalrusCommand fetch(@Nullable String topic, @Nullable String place) {
    if (topic == null) {
      return requires("FETCH", "a topic");
    }
    String[] numbers = place == null ? new String[0] : place.split(" ", 3);
    if (numbers.length < 2) {
      return requires("FETCH", "a segment and an offset");
    }
    try {
      return new WalrusCommand.Fetch(
          topic, Long.parseUnsignedLong(numbers[0]), Long.parseUnsignedLong(numbers[1]));
    } catch (NumberFormatException e) {
      return requires("FETCH", "a segment and an offset");
    }
  }

  /// As Rust's `str::trim_end`: everything with the Unicode property White_Space. Java's own
  /// notions differ (U+0085 and the no-break spaces on one side, U+001C to U+001F on the other).
  static String trimEnd(String text) {
    int end = text.length();
    while (end > 0 && isWhiteSpace(text.charAt(end - 1))) {
      end--;
    }
    return text.substring(0, end);
  }

  private static boolean isWhiteSpace(char c) {
    return (c >= 0x09 && c <= 0x0D)
        || c == 0x20
        || c == 0x85
        || c == 0xA0
        || c == 0x1680
        || (c >= 0x2000 && c <= 0x200A)
        || c == 0x2028
        || c == 0x2029
        || c == 0x202F
        || c == 0x205F
        || c == 0x3000;
  }
}
