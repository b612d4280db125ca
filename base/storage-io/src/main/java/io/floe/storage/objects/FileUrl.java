package io.floe.storage.objects;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A `file:` URL in the local forms of RFC 8089. Characters that need an escape may lack it.
///
/// @param decoded with `%20` as a space
/// @param literal as earlier releases read it
record FileUrl(Path decoded, Path literal) {
  private static final Pattern FORM = Pattern.compile("(?si)file:(?://(?:localhost)?|(?!//))(/.*)");
  private static final Duration LOOKUP_LIMIT = Duration.ofSeconds(30);

  /// Null for any other text.
  static @Nullable FileUrl parse(String url) {
    Matcher parts = FORM.matcher(url);
    if (!parts.matches()) {
      return null;
    }
    String path = parts.group(1);
    String escaped = path.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B");
    try {
      return new FileUrl(
          Path.of(URLDecoder.decode(escaped, StandardCharsets.UTF_8)), Path.of(path));
    } catch (InvalidPathException _) {
      return null;
    }
  }

  /// A directory whose name really contains the escape is kept, because it may hold objects.
  Path directory() {
    try {
      boolean isLiteral =
          !decoded.equals(literal)
              && new StallGuard(LOOKUP_LIMIT)
                  .run("find " + literal, _ -> Files.isDirectory(literal));
      return isLiteral ? literal : decoded;
    } catch (ObjectStoreException _) {
      return decoded; // The store's first call reports the file system that hangs.
    }
  }
}
