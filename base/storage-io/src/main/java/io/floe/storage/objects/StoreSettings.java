package io.floe.storage.objects;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The `url` and `s3` settings of a section that names an object store.
///
/// @param s3 null for a directory
public record StoreSettings(String url, @Nullable S3Settings s3) {
  private static final String AWS_DEFAULT = "aws-default";

  /// Null if the URL is empty.
  ///
  /// Errors: `IllegalArgumentException`, which never quotes a URL, because it may hold a password.
  ///
  /// @param values gives the text at a path in the section
  public static @Nullable StoreSettings of(
      String section, UnaryOperator<String> values, boolean isPathStyle) {
    String url = values.apply("url").strip();
    if (url.isEmpty()) {
      return null;
    }
    if (url.startsWith("s3://")) {
      return new StoreSettings(url, s3(section, url, values, isPathStyle));
    }
    if (FileUrl.parse(url) == null) {
      throw new IllegalArgumentException(
          section + ".url must be s3://BUCKET[/PREFIX] or file:///DIRECTORY");
    }
    if (isPathStyle
        || Stream.of("endpoint", "region", "credentials-file", "credentials")
            .anyMatch(key -> !values.apply("s3." + key).isEmpty())) {
      throw new IllegalArgumentException(
          section + ".url is a directory, so " + section + ".s3 would have no effect");
    }
    return new StoreSettings(url, null);
  }

  private static S3Settings s3(
      String section, String url, UnaryOperator<String> values, boolean isPathStyle) {
    String file = values.apply("s3.credentials-file");
    String search = values.apply("s3.credentials");
    if (!search.equals(file.isEmpty() ? AWS_DEFAULT : "")) {
      throw new IllegalArgumentException(
          "an s3:// url needs either "
              + section
              + ".s3.credentials-file or "
              + section
              + ".s3.credentials = "
              + AWS_DEFAULT);
    }
    if (values.apply("s3.region").isEmpty()) {
      throw new IllegalArgumentException(
          "an s3:// url needs "
              + section
              + ".s3.region; most other servers than AWS take us-east-1");
    }
    if (ServiceLoader.load(S3Provider.class).stream().findAny().isEmpty()) {
      throw new IllegalArgumentException("an s3:// url needs io.floe:floe-s3 on the class path");
    }
    String endpoint = values.apply("s3.endpoint");
    try {
      return new S3Settings(
          url,
          endpoint.isEmpty() ? null : new URI(endpoint),
          values.apply("s3.region"),
          isPathStyle,
          file.isEmpty() ? null : Path.of(file));
    } catch (URISyntaxException _) {
      throw new IllegalArgumentException(section + ".s3.endpoint is not a URL");
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(section + ": " + e.getMessage(), e);
    }
  }

  /// What precedes a key in an object's URL. It ends in `/`, and has no escapes.
  public String root() {
    return s3 == null
        ? ("file://" + directory().normalize()).replaceFirst("/?$", "/")
        : "s3://" + s3.bucket() + "/" + s3.prefix();
  }

  /// Whether one store lies within the other, as far as their settings show.
  public boolean overlaps(StoreSettings other) {
    return (root().startsWith(other.root()) || other.root().startsWith(root()))
        && (s3 == null || other.s3 == null || Objects.equals(s3.endpoint(), other.s3.endpoint()));
  }

  /// Makes no request.
  public ObjectStore open() {
    return s3 == null
        ? new DirectoryObjectStore(directory())
        : ServiceLoader.load(S3Provider.class).findFirst().orElseThrow().open(s3);
  }

  private Path directory() {
    return Objects.requireNonNull(FileUrl.parse(url)).directory();
  }
}
