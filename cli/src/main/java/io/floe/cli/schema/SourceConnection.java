package io.floe.cli.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.adminclient.Profile;
import io.floe.adminclient.ProfileSecurity;
import io.floe.adminclient.TlsProblems;
import io.floe.cli.output.CommandFailure;
import io.floe.http.rest.Json;
import io.floe.http.rest.Problem;
import io.floe.http.rest.RegistryApi;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// GET requests to the registry that an import reads. No message shows its credentials.
///
/// Thread-safety: none. Errors: [CommandFailure].
final class SourceConnection {
  private static final int TIMEOUT_MILLIS = 60_000;
  private static final int BODY_BYTES_MAX = 16 << 20;

  private final String url;
  private final @Nullable ProfileSecurity security;
  private final @Nullable String authorization;

  /// The profile's password or token is sent only over TLS.
  SourceConnection(String given, Profile profile) {
    URI uri = parse(given);
    // Not getUserInfo, which is null if the host's name has an underscore.
    String authority = uri.getRawAuthority();
    int at = authority.lastIndexOf('@');
    url =
        uri.getScheme()
            + "://"
            + authority.substring(at + 1)
            + uri.getRawPath().replaceFirst("/++$", "");
    security = profile.security();
    if (security != null && !uri.getScheme().equals("https")) {
      throw CommandFailure.usage("--from-profile: needs an https:// URL");
    }
    if (at >= 0) {
      String login =
          URLDecoder.decode(authority.substring(0, at).replace("+", "%2B"), StandardCharsets.UTF_8);
      authorization =
          "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8));
    } else {
      authorization = security == null ? null : security.authorization();
    }
  }

  private static URI parse(String given) {
    try {
      URI uri = new URI(given);
      if (given.matches("https?://.*")
          && uri.getRawAuthority() != null
          && uri.getRawQuery() == null) {
        return uri;
      }
    } catch (URISyntaxException _) {
      // The message below covers it, without the password that the URL may have.
    }
    throw CommandFailure.usage("--from: is not a URL such as http://registry:8081");
  }

  String url() {
    return url;
  }

  JsonNode get(String path) {
    JsonNode found = find(path);
    if (found == null) {
      throw new CommandFailure(
          url + " has no " + path + "; it is no schema registry, or it is changing");
    }
    return found;
  }

  /// Null for status 404.
  @Nullable JsonNode find(String path) {
    try {
      HttpURLConnection connection = open(path);
      int status = connection.getResponseCode();
      try (InputStream in =
          status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
        byte[] body = in == null ? new byte[0] : in.readNBytes(BODY_BYTES_MAX);
        return switch (status) {
          case 200 -> Json.parse(body);
          case 404 -> null;
          case 401 ->
              throw new CommandFailure(
                  url
                      + (authorization == null
                          ? " needs a login; give it in the URL or with --from-profile"
                          : " refused the login"));
          default ->
              throw new CommandFailure(
                  "%s answered %s with status %d: %s"
                      .formatted(
                          url,
                          path,
                          status,
                          Problem.shorten(new String(body, StandardCharsets.UTF_8))));
        };
      }
    } catch (Problem _) {
      throw new CommandFailure(
          url + " is no schema registry: its response to " + path + " is not JSON");
    } catch (SSLException e) {
      throw new CommandFailure(url + ": " + TlsProblems.describe(e), e);
    } catch (IOException | IllegalArgumentException e) {
      throw new CommandFailure(
          "no answer from "
              + url
              + " ("
              + (e instanceof UnknownHostException ? "unknown host" : e.getMessage())
              + ")",
          e);
    }
  }

  private HttpURLConnection open(String path) throws IOException {
    HttpURLConnection connection =
        (HttpURLConnection) URI.create(url + path).toURL().openConnection();
    connection.setConnectTimeout(TIMEOUT_MILLIS);
    connection.setReadTimeout(TIMEOUT_MILLIS);
    connection.setInstanceFollowRedirects(false);
    connection.setRequestProperty("Accept", RegistryApi.MEDIA_TYPE + ", " + Json.MEDIA_TYPE);
    if (authorization != null) {
      connection.setRequestProperty("Authorization", authorization);
    }
    SSLContext tls = security == null ? null : security.tls();
    if (security != null && tls != null && connection instanceof HttpsURLConnection https) {
      https.setSSLSocketFactory(tls.getSocketFactory());
      if (!security.verifiesHost()) {
        https.setHostnameVerifier((_, _) -> true);
      }
    }
    return connection;
  }
}
