package io.floe.gateway.kafka.login;

import io.floe.api.Caller;
import io.floe.api.security.AuthenticationException;
import io.floe.api.security.Authenticator;
import io.floe.api.security.Login;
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
import org.jspecify.annotations.Nullable;

/// PLAIN or OAUTHBEARER: Kafka's server for it, whose callbacks ask the [Authenticator].
///
/// Thread-safety: none.
final class SingleStepMechanism implements Mechanism {
  private final String name;
  private final Authenticator authenticator;
  private final SaslServer server;

  private @Nullable String claimedUser;

  /// Valid only once the server is complete.
  private @Nullable Login candidate;

  /// Why a callback refused the client. The servers would hide it.
  private @Nullable AuthenticationException refusal;

  SingleStepMechanism(String name, Authenticator authenticator) {
    this.name = name;
    this.authenticator = authenticator;
    server =
        switch (name) {
          case Authenticator.PLAIN -> new PlainSaslServer(new Callbacks());
          case Authenticator.OAUTHBEARER -> new OAuthBearerSaslServer(new Callbacks());
          default -> throw new IllegalArgumentException(name);
        };
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public @Nullable String claimedUser() {
    return claimedUser;
  }

  @Override
  public @Nullable Login login() {
    return server.isComplete() ? candidate : null;
  }

  @Override
  public byte[] evaluate(byte[] token) throws AuthenticationException {
    try {
      return server.evaluateResponse(token);
    } catch (SaslException | KafkaException | IllegalArgumentException | StackOverflowError e) {
      // Kafka's parser recurses for each extension of a token, and its messages may quote the
      // token.
      if (refusal != null) {
        throw refusal;
      }
      throw new AuthenticationException(
          candidate == null ? "the " + name + " message is malformed" : OTHER_AUTHORIZATION_ID);
    }
  }

  private void answer(Callback callback) throws AuthenticationException {
    switch (callback) {
      case NameCallback user -> claimedUser = user.getDefaultName();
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
