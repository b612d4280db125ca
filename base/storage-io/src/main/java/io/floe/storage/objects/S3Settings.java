package io.floe.storage.objects;

import java.net.URI;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Where an S3 store keeps its objects, and how it logs in.
///
/// Errors: `IllegalArgumentException`. It never quotes a URL, which may hold a password.
///
/// @param url `s3://BUCKET`, or `s3://BUCKET/PREFIX`
/// @param endpoint null for AWS
/// @param isPathStyle whether the bucket goes into the path instead of the host name
/// @param credentialsFile in the format of `~/.aws/credentials`. Null selects the SDK's own search,
///   which also asks the instance metadata service
public record S3Settings(
    String url,
    @Nullable URI endpoint,
    String region,
    boolean isPathStyle,
    @Nullable Path credentialsFile) {
  private static final Pattern URL =
      Pattern.compile("s3://([a-z0-9][a-z0-9.-]{1,61}[a-z0-9])(?:/|/(.+?)/?)?");

  public S3Settings {
    Matcher parts = parts(url);
    if (parts.group(2) != null && !ObjectKeys.isKey(parts.group(2))) {
      throw new IllegalArgumentException(
          "the prefix in the URL must be names of A-Z, a-z, 0-9, '_' and '-', joined by '/'");
    }
    if (endpoint != null && !isPlainHttp(endpoint)) {
      throw new IllegalArgumentException(
          "the endpoint must be https://HOST[:PORT] or http://HOST[:PORT], without a user or query");
    }
    if (!region.matches("[A-Za-z0-9_-]+")) {
      throw new IllegalArgumentException("the region must be a name such as eu-west-1");
    }
  }

  private static boolean isPlainHttp(URI endpoint) {
    return ("https".equals(endpoint.getScheme()) || "http".equals(endpoint.getScheme()))
        && endpoint.getHost() != null
        && endpoint.getRawUserInfo() == null
        && endpoint.getRawQuery() == null;
  }

  private static Matcher parts(String url) {
    Matcher parts = URL.matcher(url);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "the URL must be s3://BUCKET or s3://BUCKET/PREFIX, and the bucket 3 to 63 of a-z, 0-9,"
              + " '.' and '-'");
    }
    return parts;
  }

  public String bucket() {
    return parts(url).group(1);
  }

  /// Empty, or ends in `/`.
  public String prefix() {
    String prefix = parts(url).group(2);
    return prefix == null ? "" : prefix + "/";
  }
}
