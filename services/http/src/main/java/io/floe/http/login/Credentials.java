package io.floe.http.login;

import java.security.cert.X509Certificate;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What a request offers as proof of its sender.
///
/// @param authorization the header of that name
/// @param certificate verified by TLS
/// @param port that the client has addressed, which a tunnel or proxy may have changed
/// @param isFromBrowser whether a challenge for a password would open the browser's own dialog
public record Credentials(
    @Nullable String authorization,
    Map<String, String> cookies,
    @Nullable X509Certificate certificate,
    int port,
    boolean isFromBrowser) {
  @Override
  public String toString() {
    return "Credentials";
  }
}
