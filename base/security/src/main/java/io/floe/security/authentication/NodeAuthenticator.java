package io.floe.security.authentication;

import io.floe.api.Caller;
import io.floe.api.jobs.Jobs;
import io.floe.api.limits.LimitRefusals;
import io.floe.api.security.AuthenticationException;
import io.floe.api.security.Authenticator;
import io.floe.api.security.Login;
import io.floe.model.security.ScramCredential;
import io.floe.model.security.ScramMechanism;
import io.floe.model.security.SecurityRules;
import io.floe.model.security.SecurityState;
import io.floe.model.security.UserRecord;
import io.floe.security.settings.SecuritySettings;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The [Authenticator] of a node.
public final class NodeAuthenticator implements Authenticator, AutoCloseable {
  private final List<String> mechanisms;
  private final long sessionLifetimeMillis;
  private final Supplier<SecurityState> state;
  private final UnaryOperator<String> subjects;
  private final InstantSource clock;
  private final Decoys decoys = new Decoys();
  private final Passwords passwords;
  private final PendingLogins pending;
  private final @Nullable Tokens tokens;

  NodeAuthenticator(
      Jobs jobs,
      SecuritySettings settings,
      Supplier<SecurityState> state,
      UnaryOperator<String> subjects,
      InstantSource clock,
      LimitRefusals refusals) {
    SecuritySettings.Authentication login = settings.authentication();
    this.sessionLifetimeMillis = login.sessionLifetime().toMillis();
    this.state = state;
    this.subjects = subjects;
    this.clock = clock;
    this.passwords = new Passwords(clock, refusals);
    this.pending = new PendingLogins(login.pendingMax(), login.pendingPerAddressMax(), refusals);
    this.tokens = settings.oauth() == null ? null : new Tokens(jobs, settings.oauth());
    List<String> names = new ArrayList<>(login.mechanisms());
    if (tokens != null) {
      names.add(OAUTHBEARER);
    }
    this.mechanisms = List.copyOf(names);
  }

  /// Waits a moment for the keys that sign tokens, but starts without them if their issuer is down.
  ///
  /// @param state the node's current users
  /// @param subjects maps a certificate's subject to a user name, or throws
  ///   `IllegalArgumentException`
  public static NodeAuthenticator start(
      Jobs jobs,
      SecuritySettings settings,
      Supplier<SecurityState> state,
      UnaryOperator<String> subjects,
      LimitRefusals refusals) {
    return new NodeAuthenticator(jobs, settings, state, subjects, InstantSource.system(), refusals);
  }

  @Override
  public List<String> mechanisms() {
    return mechanisms;
  }

  @Override
  public Login password(String user, String password) throws AuthenticationException {
    if (!mechanisms.contains(PLAIN)) {
      throw new AuthenticationException(
          "this node accepts passwords only through SCRAM:"
              + " floe.security.authentication.mechanisms lacks PLAIN");
    }
    SecurityState now = state.get();
    UserRecord record = user(now, user);
    // Every failure hashes once for each mechanism, so its duration does not tell who exists.
    List<ScramCredential> credentials = new ArrayList<>();
    for (ScramMechanism mechanism : ScramMechanism.values()) {
      credentials.add(credential(now, user, record, mechanism));
    }
    if (!passwords.matchesAny(credentials, password) || record == null) {
      throw new AuthenticationException("the user name or the password is wrong");
    }
    return new Login(principal(user), PLAIN, sessionEnd(), record);
  }

  @Override
  public ScramChallenge scram(String user, ScramMechanism mechanism) {
    SecurityState now = state.get();
    UserRecord record = mechanisms.contains(mechanism.saslName()) ? user(now, user) : null;
    // The name of an unknown user is the client's own text; it must not become a principal.
    String principal = record == null ? Caller.ANONYMOUS.principal() : Caller.USER_PREFIX + user;
    return new ScramChallenge(
        credential(now, user, record, mechanism),
        new Login(principal, mechanism.saslName(), sessionEnd(), record));
  }

  private static @Nullable UserRecord user(SecurityState state, String name) {
    return SecurityRules.userNameProblem(name) == null ? state.users().get(name) : null;
  }

  private ScramCredential credential(
      SecurityState state, String name, @Nullable UserRecord record, ScramMechanism mechanism) {
    // Derived for known users too, so that both take equally long.
    ScramCredential decoy = decoys.of(state.users(), name, mechanism);
    ScramCredential stored = record == null ? null : record.credential(mechanism);
    return stored == null ? decoy : stored;
  }

  @Override
  public Login token(String token) throws AuthenticationException {
    if (tokens == null) {
      throw new AuthenticationException(
          "this node accepts no tokens: floe.security.oauth.jwks-url is not set");
    }
    Tokens.Verified verified = tokens.verify(token, clock.instant());
    return new Login(
        principal(verified.name()),
        OAUTHBEARER,
        Math.min(verified.expiresAtMillis(), sessionEnd()),
        null);
  }

  @Override
  public boolean awaitsIssuerKeys() {
    return tokens != null && tokens.awaitsKeys();
  }

  @Override
  public Login certificate(X509Certificate certificate) throws AuthenticationException {
    String name;
    try {
      name = subjects.apply(certificate.getSubjectX500Principal().getName());
    } catch (IllegalArgumentException e) {
      throw new AuthenticationException(
          "no rule of floe.security.authentication.principal-mapping-rules matches the"
              + " certificate's subject");
    }
    return new Login(principal(name), Login.CERTIFICATE, Login.NEVER, null);
  }

  /// The prefix keeps every login apart from the node's own principals.
  private static String principal(String name) throws AuthenticationException {
    String problem = SecurityRules.userNameProblem(name);
    if (problem != null) {
      throw new AuthenticationException(problem);
    }
    return Caller.USER_PREFIX + name;
  }

  private long sessionEnd() {
    return sessionLifetimeMillis == 0 ? Login.NEVER : clock.millis() + sessionLifetimeMillis;
  }

  @Override
  public boolean isRevoked(Login login) {
    UserRecord then = login.user();
    if (then == null) {
      return false;
    }
    UserRecord now = state.get().users().get(then.name());
    return now == null || now.createdVersion() != then.createdVersion();
  }

  @Override
  public @Nullable PendingLogin admit(InetAddress client) {
    return pending.admit(client);
  }

  @Override
  public void close() {
    if (tokens != null) {
      tokens.close();
    }
  }
}
