package io.floe.schemas.json;

import io.floe.schemas.format.Messages;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;

/// The URIs of `$id` and `$ref`. They are only compared, never opened, and need not be valid.
final class Uris {
  private static final int CHARS_MAX = 2_000;

  private Uris() {}

  static String resolve(String base, String reference) {
    String resolved;
    try {
      resolved =
          reference.isEmpty() ? base : URI.create(base).resolve(reference).normalize().toString();
    } catch (IllegalArgumentException _) {
      resolved = reference;
    }
    if (resolved.length() > CHARS_MAX) {
      throw Messages.invalid("an $id or $ref has more than " + CHARS_MAX + " characters");
    }
    return resolved;
  }

  static String withoutFragment(String uri) {
    return uri.split("#", 2)[0];
  }

  /// Decoded, and empty if there is none.
  static String fragment(String uri) {
    String fragment = uri.contains("#") ? uri.substring(uri.indexOf('#') + 1) : "";
    try {
      return URLDecoder.decode(fragment.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException _) {
      return fragment;
    }
  }
}
