package io.floe.http.rest;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The decoded path segments and query parameters of a request.
record Target(List<String> path, Map<String, List<String>> query) {
  /// The conditions of a record filter. Any other parameter is refused if it is given twice.
  private static final Set<String> REPEATABLE = Set.of("header", "field");

  /// Splits before it decodes, so that a name may contain `/` or `&`.
  static Target parse(String target) {
    String[] halves = target.split("\\?", 2);
    List<String> path =
        Arrays.stream(halves[0].split("/", -1)).skip(1).map(Target::decode).toList();
    Map<String, List<String>> query = new LinkedHashMap<>();
    for (String pair : halves.length == 1 ? new String[0] : halves[1].split("&", -1)) {
      if (pair.isEmpty()) {
        continue;
      }
      String[] parts = pair.replace('+', ' ').split("=", 2);
      String name = decode(parts[0]);
      List<String> values = query.computeIfAbsent(name, _ -> new ArrayList<>());
      values.add(parts.length == 1 ? "" : decode(parts[1]));
      if (values.size() > 1 && !REPEATABLE.contains(name)) {
        throw Problem.invalid(name, "is given twice");
      }
    }
    return new Target(path, query);
  }

  /// `URLDecoder` would replace bytes that are not UTF-8, and so change a name or a key.
  private static String decode(String text) {
    try {
      // The listener has put U+FFFD in the place of such bytes if they were not percent-encoded.
      if (text.indexOf('\uFFFD') < 0) {
        ByteBuffer in = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text));
        ByteBuffer out = ByteBuffer.allocate(in.remaining());
        while (in.hasRemaining()) {
          byte next = in.get();
          out.put(next == '%' ? (byte) (digit(in) << 4 | digit(in)) : next);
        }
        return StandardCharsets.UTF_8.newDecoder().decode(out.flip()).toString();
      }
    } catch (CharacterCodingException | NumberFormatException _) {
      // The message below covers it.
    }
    throw new Problem(400, "malformed-url", Problem.quote(text) + " is not percent-encoded UTF-8");
  }

  private static int digit(ByteBuffer in) {
    return HexFormat.fromHexDigit(in.hasRemaining() ? in.get() : 0);
  }
}
