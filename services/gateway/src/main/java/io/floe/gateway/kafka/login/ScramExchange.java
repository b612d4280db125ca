package io.floe.gateway.kafka.login;

import io.floe.api.security.AuthenticationException;
import io.floe.api.security.Authenticator;
import io.floe.api.security.Authenticator.ScramChallenge;
import io.floe.api.security.Login;
import io.floe.model.security.ScramCredential;
import io.floe.model.security.ScramMechanism;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ClientFinalMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ClientFirstMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ServerFinalMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ServerFirstMessage;
import org.jspecify.annotations.Nullable;

/// SCRAM's two steps, with Kafka's messages and hash functions.
///
/// Kafka's own `ScramSaslServer` refuses librdkafka before 2.6.1, and so the kcat of most Linux
/// distributions, which repeats its nonce in the final message.
///
/// Source: RFC 5802. Thread-safety: none.
final class ScramExchange implements Mechanism {
  /// Kafka's parser recurses for each character of a user name. No real message comes close.
  private static final int MESSAGE_BYTES_MAX = 2048;

  private record Begun(
      ClientFirstMessage client, ServerFirstMessage server, ScramChallenge challenge) {}

  private final ScramMechanism mechanism;
  private final Authenticator authenticator;

  private @Nullable String claimedUser;
  private @Nullable Begun begun;
  private @Nullable Login login;

  ScramExchange(ScramMechanism mechanism, Authenticator authenticator) {
    this.mechanism = mechanism;
    this.authenticator = authenticator;
  }

  @Override
  public String name() {
    return mechanism.saslName();
  }

  @Override
  public @Nullable String claimedUser() {
    return claimedUser;
  }

  @Override
  public @Nullable Login login() {
    return login;
  }

  @Override
  public byte[] evaluate(byte[] token) throws AuthenticationException {
    if (token.length > MESSAGE_BYTES_MAX) {
      throw new AuthenticationException(
          "a SCRAM message of " + token.length + " bytes, at most " + MESSAGE_BYTES_MAX);
    }
    try {
      ScramFormatter formatter =
          new ScramFormatter(
              org.apache.kafka.common.security.scram.internals.ScramMechanism.forMechanismName(
                  name()));
      return begun == null
          ? begin(formatter, new ClientFirstMessage(token))
          : finish(formatter, begun, new ClientFinalMessage(token));
    } catch (SaslException | IllegalArgumentException | StackOverflowError e) {
      throw new AuthenticationException("the " + name() + " message is malformed");
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK cannot compute " + name(), e);
    }
  }

  private byte[] begin(ScramFormatter formatter, ClientFirstMessage first)
      throws AuthenticationException {
    String user = ScramFormatter.username(first.saslName());
    claimedUser = user;
    if (first.extensions().tokenAuthenticated()) {
      throw new AuthenticationException("delegation tokens are not supported");
    }
    if (!first.authorizationId().isEmpty() && !first.authorizationId().equals(first.saslName())) {
      throw new AuthenticationException(OTHER_AUTHORIZATION_ID);
    }
    ScramChallenge challenge = authenticator.scram(user, mechanism);
    ScramCredential credential = challenge.credential();
    ServerFirstMessage reply =
        new ServerFirstMessage(
            first.nonce(),
            formatter.secureRandomString(),
            credential.salt(),
            credential.iterations());
    begun = new Begun(first, reply, challenge);
    return reply.toBytes();
  }

  private byte[] finish(ScramFormatter formatter, Begun first, ClientFinalMessage last)
      throws AuthenticationException, GeneralSecurityException {
    String nonce = first.server().nonce();
    if (!last.nonce().equals(nonce) && !last.nonce().equals(first.client().nonce() + nonce)) {
      throw new AuthenticationException("the SCRAM nonce is not the one of this exchange");
    }
    ScramCredential credential = first.challenge().credential();
    byte[] signature =
        formatter.clientSignature(credential.storedKey(), first.client(), first.server(), last);
    if (!MessageDigest.isEqual(formatter.storedKey(signature, last.proof()), credential.storedKey())
        || authenticator.isRevoked(first.challenge().login())) {
      throw new AuthenticationException("the user name or the password is wrong");
    }
    login = first.challenge().login();
    return new ServerFinalMessage(
            null,
            formatter.serverSignature(credential.serverKey(), first.client(), first.server(), last))
        .toBytes();
  }
}
