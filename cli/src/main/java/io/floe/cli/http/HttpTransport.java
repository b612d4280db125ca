package io.floe.cli.http;

import io.floe.actors.node.HostPort;
import io.floe.adminclient.Profile;
import io.floe.adminclient.ProfileSecurity;
import io.floe.adminclient.TlsProblems;
import io.floe.cli.output.CommandFailure;
import io.floe.http.rest.Json;
import io.floe.http.rest.Problem;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// Reaches one node's HTTP listener. It uses [HttpURLConnection], which loads quickly and needs no
/// module but `java.base`.
///
/// Thread-safety: any thread.
final class HttpTransport implements Transport {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final int BODY_BYTES_MAX = 64 << 20;

  private final HostPort address;
  private final String origin;
  private final Profile profile;
  private final @Nullable SSLSocketFactory sockets;
  private final @Nullable String authorization;

  /// The profile's password or token is sent only over TLS.
  HttpTransport(HostPort address, boolean isTls, Profile profile) {
    this.address = address;
    this.origin = (isTls ? "https://" : "http://") + address;
    this.profile = profile;
    ProfileSecurity security = isTls ? profile.security() : null;
    SSLContext tls = security == null ? null : security.tls();
    this.sockets = tls == null ? null : tls.getSocketFactory();
    this.authorization = security == null ? null : security.authorization();
  }

  @Override
  public String origin() {
    return origin;
  }

  @Override
  public byte[] exchange(String method, String target, byte @Nullable [] json) {
    try {
      HttpURLConnection connection =
          (HttpURLConnection) URI.create(origin + target).toURL().openConnection();
      secure(connection);
      connection.setConnectTimeout((int) CONNECT_TIMEOUT.toMillis());
      connection.setReadTimeout((int) READ_TIMEOUT.toMillis());
      connection.setInstanceFollowRedirects(false);
      connection.setRequestMethod(method);
      if (json != null) {
        connection.setRequestProperty("Content-Type", Json.MEDIA_TYPE);
        connection.setDoOutput(true);
        try (OutputStream out = connection.getOutputStream()) {
          out.write(json);
        }
      }
      return response(connection);
    } catch (SSLException e) {
      throw new CommandFailure(
          TlsProblems.isPlaintextPeer(e)
              ? "%s does not answer TLS; for a plaintext listener give --http http://%s"
                  .formatted(origin, address)
              : origin + ": " + TlsProblems.describe(e),
          e);
    } catch (IOException | IllegalArgumentException e) {
      String reason =
          switch (e) {
            case UnknownHostException _ -> "unknown host";
            case SocketTimeoutException _ -> "timed out";
            default -> Objects.toString(e.getMessage(), e.toString());
          };
      throw new CommandFailure(
          "no answer from %s (%s); --http takes the \"http\" address in a node's READY line"
              .formatted(origin, reason),
          e);
    }
  }

  private void secure(HttpURLConnection connection) {
    ProfileSecurity security = profile.security();
    if (connection instanceof HttpsURLConnection https && sockets != null && security != null) {
      https.setSSLSocketFactory(sockets);
      if (!security.verifiesHost()) {
        https.setHostnameVerifier((_, _) -> true);
      }
    }
    if (authorization != null) {
      connection.setRequestProperty("Authorization", authorization);
    }
  }

  private byte[] response(HttpURLConnection connection) throws IOException {
    int status = connection.getResponseCode();
    if (status / 100 == 2) {
      return read(connection.getInputStream());
    }
    if (status == HttpURLConnection.HTTP_UNAUTHORIZED) {
      throw new CommandFailure(origin + loginProblem());
    }
    InputStream error = connection.getErrorStream();
    if (error != null
        && status == HttpURLConnection.HTTP_BAD_REQUEST
        && Objects.toString(connection.getContentType()).startsWith("text/plain")
        && new String(read(error), StandardCharsets.UTF_8).contains("uses TLS")) {
      throw new CommandFailure(
          address
              + " uses TLS; give a client profile with --profile FILE or FLOE_PROFILE, and no http://");
    }
    if (error == null
        || !Objects.toString(connection.getContentType()).startsWith(Problem.MEDIA_TYPE)) {
      throw notFloe(status < 0 ? "it does not speak HTTP" : "HTTP status " + status);
    }
    throw new CommandFailure(object(read(error)).path("detail").asText("HTTP status " + status));
  }

  private String loginProblem() {
    if (profile.file() == null) {
      return " requires a login; give a client profile with --profile FILE or FLOE_PROFILE";
    }
    return authorization == null && profile.usesSasl()
        ? " requires a login, but a password or token is sent only over TLS"
        : " refused the login; check the credentials in profile " + profile.file();
  }

  private byte[] read(InputStream body) throws IOException {
    try (body) {
      byte[] bytes = body.readNBytes(BODY_BYTES_MAX + 1);
      if (bytes.length > BODY_BYTES_MAX) {
        throw notFloe("its response is larger than " + BODY_BYTES_MAX + " bytes");
      }
      return bytes;
    }
  }
}
