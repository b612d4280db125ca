package io.floe.gateway.walrus;

import io.floe.api.security.AuthenticationException;
import io.floe.api.security.Login;
import io.floe.api.tls.TlsChannel;
import io.floe.security.listener.LoginAttempt;
import io.floe.security.settings.ListenerSecurity;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Identifies a new connection. The protocol has no login command, so a client is known by its
/// certificate or not at all.
final class WalrusLogin {
  private WalrusLogin() {}

  /// Null if the client has been refused and told why. Blocks.
  static @Nullable Login run(LoginAttempt attempt, ListenerSecurity listener) throws IOException {
    attempt.throttle();
    if (listener.tls() != null) {
      byte[] first = attempt.read(Frames.LENGTH_BYTES);
      if (!TlsChannel.isHandshake(first)) {
        return refuse(attempt, LoginAttempt.PLAINTEXT);
      }
      attempt.startTls(first);
    }
    if (listener.authentication() == ListenerSecurity.Method.NONE) {
      return Login.fixed(listener.principal());
    }
    try {
      return attempt.certificate();
    } catch (AuthenticationException e) {
      return refuse(attempt, String.valueOf(e.getMessage()));
    }
  }

  private static @Nullable Login refuse(LoginAttempt attempt, String reason) throws IOException {
    attempt.failed(attempt.caller(), Login.CERTIFICATE, reason);
    attempt.write(Frames.frame(Reply.error(reason).bytes()));
    attempt.linger();
    return null;
  }
}
