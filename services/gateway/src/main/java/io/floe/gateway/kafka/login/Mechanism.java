package io.floe.gateway.kafka.login;

import io.floe.api.security.AuthenticationException;
import io.floe.api.security.Authenticator;
import io.floe.api.security.Login;
import io.floe.model.security.ScramMechanism;
import org.jspecify.annotations.Nullable;

/// The server's side of one run of a SASL mechanism. It is not used again after a failure.
///
/// Thread-safety: none.
sealed interface Mechanism permits ScramExchange, SingleStepMechanism {
  String OTHER_AUTHORIZATION_ID = "the authorization id is not the user name";

  /// Starts one of the authenticator's mechanisms.
  static Mechanism start(String name, Authenticator authenticator) {
    ScramMechanism scram = ScramMechanism.named(name);
    return scram == null
        ? new SingleStepMechanism(name, authenticator)
        : new ScramExchange(scram, authenticator);
  }

  String name();

  /// Returns the reply to the client's next token. The message of a failure never quotes the token.
  byte[] evaluate(byte[] token) throws AuthenticationException;

  /// Null until the client has named a user.
  @Nullable String claimedUser();

  /// Null until the client has proved who it is.
  @Nullable Login login();
}
