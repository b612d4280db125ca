package io.floe.server.listener;

import io.floe.api.Caller;
import io.floe.api.security.AuthenticationException;
import io.floe.api.security.Login;
import io.floe.api.security.Security;
import io.floe.api.wire.Reply;
import io.floe.api.wire.Request;
import io.floe.security.settings.ListenerSecurity;
import org.jspecify.annotations.Nullable;

/// Who a connection's client is, and for how long. The client extends its session by logging in
/// again as the same principal, between its other requests.
///
/// Thread-safety: [#reauthenticate] on the reading thread; the rest from any.
final class Session {
  private final Caller caller;
  private final int version;
  private final Security security;
  private final ListenerSecurity listener;
  private volatile Login login;
  private @Nullable LoginExchange exchange;

  Session(Caller caller, int version, Login login, Security security, ListenerSecurity listener) {
    this.caller = caller;
    this.version = version;
    this.login = login;
    this.security = security;
    this.listener = listener;
  }

  Caller caller() {
    return caller;
  }

  /// Of the protocol.
  int version() {
    return version;
  }

  Login login() {
    return login;
  }

  /// Why the connection must close; null while the session is valid.
  @Nullable String endCause() {
    Login current = login;
    if (current.expiresAtMillis() != Login.NEVER
        && System.currentTimeMillis() >= current.expiresAtMillis()) {
      return "its session has expired";
    }
    return security.authenticator().isRevoked(current) ? "its user was deleted" : null;
  }

  /// One step of a new login. A [Reply.Denied] comes after the failure delay, and ends the
  /// connection.
  Reply reauthenticate(Request.Authenticate request) throws InterruptedException {
    LoginExchange current =
        exchange == null ? new LoginExchange(security.authenticator(), listener) : exchange;
    exchange = current;
    try {
      LoginExchange.Step step = current.next(request);
      Login renewed = step.login();
      if (renewed != null) {
        if (!renewed.principal().equals(caller.principal())) {
          throw new AuthenticationException("a connection cannot change its principal");
        }
        exchange = null;
        login = renewed;
        security.audit().login(caller, renewed.mechanism());
      }
      return step.reply();
    } catch (AuthenticationException e) {
      String reason = String.valueOf(e.getMessage());
      security.audit().loginFailed(current.claimed(caller), current.mechanism(), reason);
      Thread.sleep(listener.node().authentication().failureDelay());
      return new Reply.Denied(Reply.Denial.LOGIN, reason);
    }
  }
}
