package io.floe.api.security;

import io.floe.model.security.ScramCredential;
import io.floe.model.security.ScramMechanism;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Verifies the credentials of all listeners. A listener reports the outcome to [Audit], because it
/// knows the connection.
///
/// Thread-safety: any thread. No method waits for the network; [#password] may compute for some
/// milliseconds.
public interface Authenticator {
  String PLAIN = "PLAIN";
  String OAUTHBEARER = "OAUTHBEARER";

  /// The SASL names of the mechanisms that are on.
  List<String> mechanisms();

  /// Verifies a password that came over TLS.
  Login password(String user, String password) throws AuthenticationException;

  /// Verifies a JSON Web Token.
  Login token(String token) throws AuthenticationException;

  /// Whether every token is refused, because the node has not loaded its issuer's keys yet. Once
  /// false, it stays so.
  boolean awaitsIssuerKeys();

  /// Maps a client certificate, which TLS has verified, to its principal.
  Login certificate(X509Certificate certificate) throws AuthenticationException;

  /// Begins a SCRAM exchange. An unknown user gets a stable credential that no password matches, so
  /// the exchange does not tell which users exist.
  ScramChallenge scram(String user, ScramMechanism mechanism);

  /// Whether the login's user was deleted. Its connections must be closed. Cheap enough to ask for
  /// each request.
  boolean isRevoked(Login login);

  /// Admits a new connection that has not logged in yet. Null if the node or this address has too
  /// many of them, and then the listener closes it.
  @Nullable PendingLogin admit(InetAddress client);

  /// What a SCRAM exchange verifies.
  ///
  /// @param login valid only once the client has proved the credential
  record ScramChallenge(ScramCredential credential, Login login) {}

  /// A connection before its login. Close it when the login ends either way; closing is idempotent.
  interface PendingLogin extends AutoCloseable {
    @Override
    void close();
  }
}
