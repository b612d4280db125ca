package io.floe.gateway.kafka.login;

import io.floe.api.Caller;
import io.floe.api.security.AuthenticationException;
import io.floe.api.security.Authenticator;
import io.floe.api.security.Login;
import io.floe.model.security.ScramMechanism;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallback;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslServer;
import org.apache.kafka.common.security.plain.PlainAuthenticateCallback;
import org.apache.kafka.common.security.plain.internals.PlainSaslServer;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.ScramCredentialCallback;
import org.apache.kafka.common.security.scram.internals.ScramSaslServer;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCredentialCallback;
import org.jspecify.annotations.Nullable;

/// One run of a SASL mechanism: Kafka's server for it, whose callbacks ask the [Authenticator].
///
/// Thread-safety: none.
final class Mechanism {
  /// Kafka's parser recurses for each character of a user name. No real message comes close.
  private static final int SCRAM_BYTES_MAX = 2048;

  private final String name;
  private final Authenticator authenticator;
  private final SaslServer server;

  private @Nullable String claimedUser;

  /// Valid only once the server is complete.
  private @Nullable Login candidate;

  /// Why a callback refused the client. The servers would hide it.
  private @Nullable AuthenticationException refusal;

  private Mechanism(String name, Authenticator authenticator) throws NoSuchAlgorithmException {
    this.name = name;
    this.authenticator = authenticator;
    Callbacks callbacks = new Callbacks();
    server =
        switch (name) {
          case Authenticator.PLAIN -> new PlainSaslServer(callbacks);
          case Authenticator.OAUTHBEARER -> new OAuthBearerSaslServer(callbacks);
          default ->
              new ScramSaslServer(
                  org.apache.kafka.common.security.scram.internals.ScramMechanism.forMechanismName(
                      name),
                  Map.of(),
                  callbacks);
        };
  }

  /// Starts one of the authenticator's mechanisms.
  static Mechanism start(String name, Authenticator authenticator) {
    try {
      return new Mechanism(name, authenticator);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JDK lacks " + name, e);
    }
  }

  String name() {
    return name;
  }

  /// Null until the client has named a user.
  @Nullable String claimedUser() {
    return claimedUser;
  }

  /// Null until the client has proved who it is.
  @Nullable Login login() {
    return server.isComplete() ? candidate : null;
  }

  /// Returns the reply to the client's next token.
  byte[] evaluate(byte[] token) throws AuthenticationException {
    boolean isScram = server instanceof ScramSaslServer;
    if (isScram && token.length > SCRAM_BYTES_MAX) {
      throw new AuthenticationException(
          "a SCRAM message of " + token.length + " bytes, at most " + SCRAM_BYTES_MAX);
    }
    boolean isProof = isScram && candidate != null;
    byte[] reply;
    try {
      reply = server.evaluateResponse(token);
    } catch (SaslException | KafkaException | IllegalArgumentException | StackOverflowError e) {
      // The exception's message may quote the token.
      if (refusal != null) {
        throw refusal;
      }
      throw isProof ? wrongPassword() : invalidMessage();
    }
    Login login = login();
    if (login != null && authenticator.isRevoked(login)) {
      throw wrongPassword();
    }
    return reply;
  }

  private static AuthenticationException wrongPassword() {
    return new AuthenticationException("wrong user name or password");
  }

  private AuthenticationException invalidMessage() {
    return new AuthenticationException(
        candidate == null
            ? "the " + name + " message is malformed"
            : "the authorization id is not the user name");
  }

  private void answer(Callback callback) throws AuthenticationException {
    switch (callback) {
      case NameCallback user -> claimedUser = user.getDefaultName();
      case DelegationTokenCredentialCallback _ ->
          throw new AuthenticationException("delegation tokens are not supported");
      case ScramCredentialCallback scram -> {
        Authenticator.ScramChallenge challenge =
            authenticator.scram(
                Objects.requireNonNull(claimedUser),
                Objects.requireNonNull(ScramMechanism.named(name)));
        io.floe.model.security.ScramCredential stored = challenge.credential();
        scram.scramCredential(
            new ScramCredential(
                stored.salt(), stored.storedKey(), stored.serverKey(), stored.iterations()));
        candidate = challenge.login();
      }
      case PlainAuthenticateCallback plain -> {
        candidate =
            authenticator.password(
                Objects.requireNonNull(claimedUser), new String(plain.password()));
        plain.authenticated(true);
      }
      case OAuthBearerValidatorCallback bearer -> {
        Login login = authenticator.token(bearer.tokenValue());
        candidate = login;
        bearer.token(new VerifiedToken(login));
      }
      default -> {
        // OAUTHBEARER's extensions: those that nobody validates are ignored.
      }
    }
  }

  private final class Callbacks implements AuthenticateCallbackHandler {
    @Override
    public void handle(Callback[] callbacks) throws SaslException {
      try {
        for (Callback callback : callbacks) {
          answer(callback);
        }
      } catch (AuthenticationException e) {
        refusal = e;
        throw new SaslException("refused", e);
      }
    }

    @Override
    public void configure(
        Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {}

    @Override
    public void close() {}
  }

  /// What Kafka's server needs to know of a token.
  private record VerifiedToken(Login login) implements OAuthBearerToken {
    @Override
    public String value() {
      return "";
    }

    @Override
    public Set<String> scope() {
      return Set.of();
    }

    @Override
    public long lifetimeMs() {
      return login.expiresAtMillis();
    }

    @Override
    public String principalName() {
      return login.principal().substring(Caller.USER_PREFIX.length());
    }

    @Override
    public @Nullable Long startTimeMs() {
      return null;
    }
  }
}
