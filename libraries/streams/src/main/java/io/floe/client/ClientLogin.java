package io.floe.client;

import io.floe.actors.node.HostPort;
import io.floe.api.security.Authenticator;
import io.floe.api.wire.Reply;
import io.floe.api.wire.Request;
import io.floe.api.wire.Wire;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One login to one node.
///
/// Errors: [ClientSecurityException].
final class ClientLogin {
  /// The longest text of the protocol.
  private static final int TOKEN_BYTES_MAX = 0xffff;

  /// Sends a step and waits for its reply.
  @FunctionalInterface
  interface Node {
    Reply ask(Request.Authenticate step) throws IOException;
  }

  private final HostPort address;
  private final @Nullable Credentials credentials;
  private final Request.Authenticate first;
  private final @Nullable ScramClient scram;

  /// Obtains the token, if there is to be one.
  ///
  /// @param credentials null to rely on the TLS certificate
  ClientLogin(HostPort address, @Nullable Credentials credentials) {
    this.address = address;
    this.credentials = credentials;
    if (credentials instanceof Credentials.Password password) {
      scram = new ScramClient(password);
      first = new Request.Authenticate(password.mechanism(), scram.clientFirst());
    } else if (credentials instanceof Credentials.Token token) {
      scram = null;
      first = new Request.Authenticate(Authenticator.OAUTHBEARER, token(address, token));
    } else {
      scram = null;
      first = new Request.Authenticate(Wire.EXTERNAL, "");
    }
  }

  private static String token(HostPort address, Credentials.Token source) {
    String token;
    try {
      token = Objects.requireNonNull(source.tokens().get(), "it returned null");
    } catch (RuntimeException e) {
      throw failed(address, "the token supplier failed with " + e.getClass().getName(), e);
    }
    int bytes = token.getBytes(StandardCharsets.UTF_8).length;
    if (bytes > TOKEN_BYTES_MAX) {
      throw failed(
          address, "the token has " + bytes + " bytes, the limit is " + TOKEN_BYTES_MAX, null);
    }
    return token;
  }

  /// Sends no credentials to a listener that would not take them.
  void requireOneOf(List<String> mechanisms) {
    if (credentials != null && !mechanisms.contains(first.mechanism())) {
      throw failed(
          address, "the listener takes " + mechanisms + ", but not " + first.mechanism(), null);
    }
  }

  /// Returns the session's length in milliseconds, or [Reply.Authenticated#NO_EXPIRY].
  long run(Node node) throws IOException {
    Reply reply = node.ask(first);
    if (scram == null) {
      return expect(Reply.Authenticated.class, reply).sessionMillis();
    }
    try {
      String last = scram.clientFinal(expect(Reply.Challenge.class, reply).message());
      Reply.Authenticated done =
          expect(
              Reply.Authenticated.class,
              node.ask(new Request.Authenticate(first.mechanism(), last)));
      scram.verify(done.message());
      return done.sessionMillis();
    } catch (GeneralSecurityException e) {
      throw failed(address, String.valueOf(e.getMessage()), e);
    }
  }

  private <T extends Reply> T expect(Class<T> type, Reply reply) {
    if (!type.isInstance(reply)) {
      throw failed(address, "unexpected reply " + reply.getClass().getSimpleName(), null);
    }
    return type.cast(reply);
  }

  static ClientSecurityException failed(
      HostPort address, String reason, @Nullable Throwable cause) {
    return new ClientSecurityException(
        ClientSecurityException.Reason.AUTHENTICATION,
        "the login to " + address + " failed: " + reason,
        cause);
  }
}
