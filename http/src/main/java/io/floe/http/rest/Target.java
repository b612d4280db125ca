package io.floe.http.rest;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The decoded path segments and query parameters of a request.
record Target(List<String> path, Map<String, String> query) {
  /// Splits before it decodes, so that a name may contain `/` or `&`.
  static Target parse(String target) {
    String[] halves = target.split("\\?", 2);
    List<String> path =
        Arrays.stream(halves[0].split("/", -1))
            .skip(1)
            .map(segment -> decode(segment.replace("+", "%2B")))
            .toList();
    Map<String, String> query = new LinkedHashMap<>();
    for (String pair : halves.length == 1 ? new String[0] : halves[1].split("&", -1)) {
      if (pair.isEmpty()) {
        continue;
      }
      String[] parts = pair.split("=", 2);
      String name = decode(parts[0]);
      if (query.put(name, parts.length == 1 ? "" : decode(parts[1])) != null) {
        throw Problem.invalid(name, "is given twice");
      }
    }
    return new Target(path, query);
  }

  private static String decode(String text) {
    try {
      String decoded = URLDecoder.decode(text, StandardCharsets.UTF_8);
      // The decoder replaces bytes that are not UTF-8, which would change a name or a key.
      if (decoded.indexOf('\uFFFD') < 0 || text.toUpperCase(Locale.ROOT).contains("%EF%BF%BD")) {
        return decoded;
      }
    } catch (IllegalArgumentException _) {
      // The message below covers it.
    }
    throw new Problem(400, "malformed-url", Problem.quote(text) + " is not percent-encoded UTF-8");
  }
}
