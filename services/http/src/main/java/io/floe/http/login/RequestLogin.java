package io.floe.http.login;

import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.security.AuthenticationException;
import io.floe.api.security.Authenticator;
import io.floe.api.security.Login;
import io.floe.api.security.Security;
import io.floe.http.rest.ClientLogin;
import io.floe.http.rest.Problem;
import io.floe.model.security.UserRecord;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Finds out who has sent one request. The `Authorization` header counts first, then the cookie of
/// a session, and then a client certificate.
///
/// Thread-safety: one thread at a time. Verifying blocks. Errors: a [Problem].
public final class RequestLogin implements ClientLogin {
  private static final String PASSWORD = "password";
  private static final String TOKEN = "token";
  private static final String COOKIE_ATTRIBUTES = "; Path=/; Secure; HttpOnly; SameSite=Strict";

  @FunctionalInterface
  private interface Proof {
    Login verify() throws AuthenticationException;
  }

  private final Logins logins;
  private final @Nullable LogService node;
  private final InetAddress address;
  private final Caller anonymous;
  private final Credentials credentials;
  private Login login;
  private @Nullable String sessionId;

  RequestLogin(
      Logins logins,
      @Nullable LogService node,
      InetAddress address,
      Caller anonymous,
      Credentials credentials) {
    this.logins = logins;
    this.node = node;
    this.address = address;
    this.anonymous = anonymous;
    this.credentials = credentials;
    this.login =
        Login.fixed(logins.isRequired() ? anonymous.principal() : logins.settings().principal());
  }

  /// Verifies the credentials, on a listener that requires them.
  public void authenticate() {
    String header = credentials.authorization();
    X509Certificate certificate = credentials.certificate();
    String cookie = credentials.cookies().get(cookieName());
    if (header != null && logins.settings().authentication().takesCredentials()) {
      login = fromHeader(header);
    } else if (cookie != null && resume(cookie)) {
      return;
    } else if (certificate != null) {
      login = verify(anonymous, Login.CERTIFICATE, () -> authenticator().certificate(certificate));
    } else {
      throw cookie == null ? unauthenticated("log in with " + offer()) : sessionEnded();
    }
    logins.auditRequest(security().audit(), caller(), login.mechanism());
  }

  /// Refuses a login that has ended since [#authenticate], as it may during a long poll.
  public void requireCurrent() {
    if (sessionId == null ? !isCurrent(login) : !resume(sessionId)) {
      throw sessionId == null ? unauthenticated("the login is no longer valid") : sessionEnded();
    }
  }

  private boolean resume(String id) {
    Login found = logins.sessions().use(id, System.currentTimeMillis());
    if (found == null || !isCurrent(found)) {
      logins.sessions().close(id);
      return false;
    }
    login = found;
    sessionId = id;
    return true;
  }

  /// Unlike a connection of another protocol, a session also ends when the password changes.
  private boolean isCurrent(Login checked) {
    if (System.currentTimeMillis() >= checked.expiresAtMillis()) {
      return false;
    }
    UserRecord then = checked.user();
    if (then == null) {
      return true;
    }
    // The first user of a cluster that awaits its upgrade is not stored yet.
    UserRecord now = node().log().metadata().security().users().getOrDefault(then.name(), then);
    return !authenticator().isRevoked(checked) && now.credentials().equals(then.credentials());
  }

  private Login fromHeader(String header) {
    String[] parts = header.strip().split(" +", 2);
    String value = parts.length == 2 ? parts[1] : "";
    return switch (parts[0].toLowerCase(Locale.ROOT)) {
      case "basic" -> fromBasic(value);
      case "bearer" -> fromToken(value);
      // The header is not quoted, because it may be a bare secret.
      default -> refuse(Login.NONE, "the Authorization header must begin with Basic or Bearer");
    };
  }

  private Login fromBasic(String value) {
    String[] pair;
    try {
      pair = new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8).split(":", 2);
    } catch (IllegalArgumentException _) {
      pair = new String[0];
    }
    return pair.length == 2
        ? fromPassword(pair[0], pair[1])
        : refuse(Authenticator.PLAIN, "Basic credentials must be USER:PASSWORD in base64");
  }

  private Login fromPassword(String user, String password) {
    return methods().contains(PASSWORD)
        ? verify(
            anonymous.withPrincipal(Caller.USER_PREFIX + Problem.shorten(user)),
            Authenticator.PLAIN,
            () -> authenticator().password(user, password))
        : refuse(Authenticator.PLAIN, "passwords are not accepted; log in with " + offer());
  }

  private Login fromToken(String token) {
    return methods().contains(TOKEN)
        ? verify(anonymous, Authenticator.OAUTHBEARER, () -> authenticator().token(token))
        : refuse(Authenticator.OAUTHBEARER, "tokens are not accepted; log in with " + offer());
  }

  private Login refuse(String mechanism, String reason) {
    return verify(
        anonymous,
        mechanism,
        () -> {
          throw new AuthenticationException(reason);
        });
  }

  /// The delay after a failure counts as a pending login, which limits the rate of guesses.
  private Login verify(Caller claimed, String mechanism, Proof proof) {
    try (Authenticator.PendingLogin pending = authenticator().admit(address)) {
      if (pending == null) {
        throw Problem.unavailable("too many logins are in progress; try again")
            .withHeader("Retry-After", "1");
      }
      try {
        return proof.verify();
      } catch (AuthenticationException e) {
        String reason = String.valueOf(e.getMessage());
        security().audit().loginFailed(claimed, mechanism, reason);
        delay();
        throw unauthenticated(reason);
      }
    }
  }

  private void delay() {
    try {
      Thread.sleep(logins.settings().node().authentication().failureDelay());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private Problem unauthenticated(String detail) {
    return challenge("unauthenticated", detail);
  }

  private Problem sessionEnded() {
    return challenge("session-ended", "the session has ended; log in again");
  }

  private Problem challenge(String code, String detail) {
    List<String> methods = methods();
    List<String> challenges = new ArrayList<>();
    if (methods.contains(PASSWORD) && !credentials.isFromBrowser()) {
      challenges.add("Basic realm=\"Floe\", charset=\"UTF-8\"");
    }
    if (methods.contains(TOKEN)) {
      challenges.add("Bearer realm=\"Floe\"");
    }
    if (challenges.isEmpty()) {
      // Status 401 needs a challenge. Browsers open no dialog for a scheme that they do not know.
      challenges.add((methods.contains(PASSWORD) ? "Session" : "Certificate") + " realm=\"Floe\"");
    }
    return new Problem(401, code, detail)
        .with("loginMethods", methods)
        .withHeader("WWW-Authenticate", String.join(", ", challenges));
  }

  /// The ways in which a client can log in.
  private List<String> methods() {
    List<String> mechanisms = logins.settings().mechanisms(authenticator());
    List<String> methods = new ArrayList<>();
    if (mechanisms.contains(Authenticator.PLAIN)) {
      methods.add(PASSWORD);
    }
    if (mechanisms.contains(Authenticator.OAUTHBEARER)) {
      methods.add(TOKEN);
    }
    if (logins.settings().authentication().takesCertificate()) {
      methods.add(Login.CERTIFICATE);
    }
    return methods;
  }

  private String offer() {
    return "a " + String.join(" or a ", methods());
  }

  @Override
  public Caller caller() {
    return anonymous.withPrincipal(login.principal());
  }

  @Override
  public String method() {
    return switch (login.mechanism()) {
      case Login.NONE, Login.CERTIFICATE -> login.mechanism();
      case Authenticator.OAUTHBEARER -> TOKEN;
      default -> PASSWORD;
    };
  }

  @Override
  public boolean hasSession() {
    return sessionId != null;
  }

  @Override
  public String logInWithPassword(String user, String password) {
    requireLogins();
    return open(fromPassword(user, password));
  }

  @Override
  public String logInWithToken(String token) {
    requireLogins();
    return open(fromToken(token));
  }

  private void requireLogins() {
    if (!logins.isRequired()) {
      throw new Problem(
          409, "invalid-request", "this listener has no login; see floe.http.security");
    }
  }

  private String open(Login verified) {
    String previous = credentials.cookies().get(cookieName());
    if (previous != null) {
      logins.sessions().close(previous);
    }
    login = verified;
    sessionId = logins.sessions().open(verified, System.currentTimeMillis());
    security().audit().login(caller(), verified.mechanism());
    return cookieName() + "=" + sessionId + COOKIE_ATTRIBUTES;
  }

  @Override
  public String logOut() {
    if (sessionId == null) {
      throw new Problem(409, "invalid-request", "the request belongs to no session");
    }
    logins.sessions().close(sessionId);
    return cookieName() + "=; Max-Age=0" + COOKIE_ATTRIBUTES;
  }

  /// Cookies ignore ports, so the consoles of several nodes on one host need names of their own.
  /// The prefix keeps other hosts of the domain from setting the cookie.
  private String cookieName() {
    return "__Host-floe-" + node().log().nodeId().value() + "-" + credentials.port();
  }

  private LogService node() {
    return Objects.requireNonNull(node);
  }

  private Security security() {
    return node().security();
  }

  private Authenticator authenticator() {
    return security().authenticator();
  }
}
