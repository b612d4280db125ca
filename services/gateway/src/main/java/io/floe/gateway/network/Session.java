package io.floe.gateway.network;

import io.floe.api.Caller;
import io.floe.api.security.AuthenticationException;
import io.floe.api.security.Authenticator.PendingLogin;
import io.floe.api.security.Login;
import io.floe.api.tls.TlsFailures;
import io.floe.security.settings.ListenerSecurity.Method;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/// Who is at the other end of a connection. Every login and every failure is audited here.
///
/// A session on a listener with TLS or SASL begins without a login. It gets one when the TLS
/// handshake or the SASL exchange ends, and a new one with each re-authentication. A failure is
/// final.
///
/// Thread-safety: confined to the connection's network thread, but for [#listener].
public final class Session {
  private final Listener listener;
  private final @Nullable PendingLogin pending;

  private Caller caller;
  private KafkaPrincipal principal = KafkaPrincipal.ANONYMOUS;
  private @Nullable Login login;
  private @Nullable RequestHandler loginInProgress;
  private boolean isFailed;

  private Session(Listener listener, Caller anonymous, @Nullable PendingLogin pending) {
    this.listener = listener;
    this.caller = anonymous;
    this.pending = pending;
  }

  /// A client of the listener before its login.
  static Caller anonymous(Listener listener, InetAddress client) {
    return new Caller(
        Caller.ANONYMOUS.principal(),
        client.getHostAddress(),
        SocketServer.metricLabel(listener.name()),
        "");
  }

  /// Null if too many connections have not logged in yet.
  static @Nullable Session open(Listener listener, InetAddress client) {
    Caller anonymous = anonymous(listener, client);
    if (!listener.hasTls() && !listener.hasSasl()) {
      Session session = new Session(listener, anonymous, null);
      session.become(Login.fixed(listener.settings().principal()));
      return session;
    }
    PendingLogin pending = listener.security().authenticator().admit(client);
    return pending == null ? null : new Session(listener, anonymous, pending);
  }

  public Listener listener() {
    return listener;
  }

  /// Null until the client has logged in.
  public @Nullable Login login() {
    return login;
  }

  public KafkaPrincipal principal() {
    return principal;
  }

  /// The caller of a request. It is the same object while the client id stays the same.
  public Caller caller(String clientId) {
    if (!caller.clientId().equals(clientId)) {
      caller = caller.withClientId(clientId);
    }
    return caller;
  }

  Caller caller() {
    return caller;
  }

  /// The handler that gets every request until the SASL exchange ends, or null.
  public @Nullable RequestHandler loginInProgress() {
    return loginInProgress;
  }

  public void beginLogin(RequestHandler exchange) {
    loginInProgress = exchange;
  }

  public void logIn(Login proved) {
    become(proved);
    listener.security().audit().login(caller, proved.mechanism());
  }

  private void become(Login proved) {
    login = proved;
    loginInProgress = null;
    caller = caller.withPrincipal(proved.principal());
    principal =
        new KafkaPrincipal(
            KafkaPrincipal.USER_TYPE, proved.principal().substring(Caller.USER_PREFIX.length()));
    close();
  }

  /// Audits the first failure. The connection must then be closed.
  ///
  /// @param claimedUser null if the client named none
  /// @param reason holds no secret
  public void fail(@Nullable String claimedUser, String mechanism, String reason) {
    if (!isFailed) {
      isFailed = true;
      Caller claimed =
          claimedUser == null ? caller : caller.withPrincipal(Caller.USER_PREFIX + claimedUser);
      listener.security().audit().loginFailed(claimed, mechanism, reason);
    }
  }

  public boolean isFailed() {
    return isFailed;
  }

  /// Logs the client in, unless it must still do so by SASL.
  void tlsEstablished(SSLSession tls) {
    if (listener.settings().authentication() == Method.NONE) {
      become(Login.fixed(listener.settings().principal()));
    } else if (!listener.hasSasl()) {
      try {
        X509Certificate certificate = (X509Certificate) tls.getPeerCertificates()[0];
        logIn(listener.security().authenticator().certificate(certificate));
      } catch (SSLPeerUnverifiedException e) {
        fail(null, Login.CERTIFICATE, TlsFailures.describe(e));
      } catch (AuthenticationException e) {
        fail(null, Login.CERTIFICATE, String.valueOf(e.getMessage()));
      }
    }
  }

  /// Whether the client must authenticate again before its next request.
  public boolean isExpired() {
    return login != null
        && login.expiresAtMillis() != Login.NEVER
        && login.expiresAtMillis() <= System.currentTimeMillis();
  }

  /// Whether the user was deleted.
  boolean isRevoked() {
    return login != null && listener.security().authenticator().isRevoked(login);
  }

  /// Gives up its place among the connections that have not logged in.
  void close() {
    if (pending != null) {
      pending.close();
    }
  }
}
