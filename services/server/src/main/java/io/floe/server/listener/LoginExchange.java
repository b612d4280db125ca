package io.floe.server.listener;

import io.floe.api.Caller;
import io.floe.api.security.AuthenticationException;
import io.floe.api.security.Authenticator;
import io.floe.api.security.Login;
import io.floe.api.wire.Reply;
import io.floe.api.wire.Request;
import io.floe.model.security.ScramMechanism;
import io.floe.security.settings.ListenerSecurity;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The steps of one login with a password or a token.
///
/// Thread-safety: none.
final class LoginExchange {
  private final Authenticator authenticator;
  private final List<String> mechanisms;
  private String mechanism = Login.NONE;
  private @Nullable ScramServer scram;

  /// The reply to a step.
  ///
  /// @param login null until the last step
  record Step(Reply reply, @Nullable Login login) {}

  LoginExchange(Authenticator authenticator, ListenerSecurity listener) {
    this.authenticator = authenticator;
    this.mechanisms =
        listener.mechanisms(authenticator).stream()
            .filter(name -> !name.equals(Authenticator.PLAIN))
            .toList();
  }

  List<String> mechanisms() {
    return mechanisms;
  }

  /// The mechanism in use, for the audit log.
  String mechanism() {
    return mechanism;
  }

  /// The client under the name that it claims, for the audit log.
  Caller claimed(Caller client) {
    return scram == null ? client : client.withPrincipal(Caller.USER_PREFIX + scram.user());
  }

  Step next(Request.Authenticate request) throws AuthenticationException {
    if (!mechanisms.contains(request.mechanism())) {
      throw new AuthenticationException("this listener takes only the mechanisms " + mechanisms);
    }
    if (scram != null) {
      String proof = scram.serverFinal(request.message());
      return done(scram.login(), proof);
    }
    mechanism = request.mechanism();
    ScramMechanism hash = ScramMechanism.named(mechanism);
    if (hash == null) {
      return done(authenticator.token(request.message()), "");
    }
    scram = new ScramServer(authenticator, hash, request.message());
    return new Step(new Reply.Challenge(scram.serverFirst()), null);
  }

  static Step done(Login login, String message) {
    long sessionMillis =
        login.expiresAtMillis() == Login.NEVER
            ? Reply.Authenticated.NO_EXPIRY
            : Math.max(0, login.expiresAtMillis() - System.currentTimeMillis());
    return new Step(new Reply.Authenticated(message, sessionMillis), login);
  }
}
