package io.floe.http.listener;

import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Problem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The files of the console, from the class path.
///
/// Thread-safety: any thread.
final class ConsoleFiles {
  private static final String CONSOLE = "/io/floe/http/console";
  private static final String UPLOT = "/vendor/uplot/";

  /// No segment begins with a dot and nothing is decoded, so a path cannot leave its directory.
  private static final Pattern PATH = Pattern.compile("(?:/\\w[\\w.-]{0,99}){1,8}\\.(\\w+)");

  private static final Map<String, String> MEDIA_TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "svg", "image/svg+xml",
          "png", "image/png");

  /// Holds only files that exist, so it is bounded.
  private final Map<String, ApiResponse> loaded = new ConcurrentHashMap<>();

  /// The file, or 304 if the client has it. Clients revalidate each time, because a file's name
  /// stays the same across releases.
  ///
  /// @param path as it was sent
  ApiResponse get(String path, @Nullable String ifNoneMatch) {
    ApiResponse file =
        loaded.computeIfAbsent(path.equals("/") ? "/index.html" : path, ConsoleFiles::load);
    String tag = Objects.requireNonNull(file.headers().get("ETag"));
    boolean isCached =
        ifNoneMatch != null && (ifNoneMatch.equals("*") || ifNoneMatch.contains(tag.substring(2)));
    return isCached
        ? new ApiResponse(304, Map.of("ETag", tag, "Cache-Control", "no-cache"), new byte[0])
        : file;
  }

  private static ApiResponse load(String path) {
    Matcher name = PATH.matcher(path);
    String mediaType = name.matches() ? MEDIA_TYPES.get(name.group(1)) : null;
    try {
      byte[] bytes = mediaType == null ? null : read(resource(path));
      if (mediaType == null || bytes == null) {
        throw new Problem(
            404,
            "unknown-route",
            Problem.quote(path) + " does not exist; the console is at /, and the API under /v1");
      }
      CRC32C checksum = new CRC32C();
      checksum.update(bytes);
      // The tag is weak, because the compressed file has the same one.
      return ApiResponse.of(200, mediaType, bytes)
          .withHeader("ETag", "W/\"%x-%x\"".formatted(bytes.length, checksum.getValue()))
          .withHeader("Cache-Control", "no-cache");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String resource(String path) throws IOException {
    if (!path.startsWith(UPLOT)) {
      return CONSOLE + path;
    }
    Properties webJar = new Properties();
    webJar.load(
        new ByteArrayInputStream(
            Objects.requireNonNull(read("/META-INF/maven/org.webjars.npm/uplot/pom.properties"))));
    return "/META-INF/resources/webjars/uplot/%s/dist/%s"
        .formatted(webJar.getProperty("version"), path.substring(UPLOT.length()));
  }

  private static byte @Nullable [] read(String resource) throws IOException {
    try (InputStream in = ConsoleFiles.class.getResourceAsStream(resource)) {
      return in == null ? null : in.readAllBytes();
    }
  }
}
