package io.floe.gateway.kafka.login;

import io.floe.api.security.AuthenticationException;
import io.floe.api.security.Login;
import io.floe.gateway.kafka.protocol.RequestContexts;
import io.floe.gateway.network.Answer;
import io.floe.gateway.network.Exchange;
import io.floe.gateway.network.Listener;
import io.floe.gateway.network.RequestHandler;
import io.floe.gateway.network.Session;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.network.ByteBufferSend;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslAuthenticateResponse;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.requests.SaslHandshakeResponse;
import org.jspecify.annotations.Nullable;

/// The requests of one login or re-authentication: a SaslHandshake that picks the mechanism, and
/// then the mechanism's tokens. Anything else in between fails the session.
///
/// After version 1 of the handshake each token is in a SaslAuthenticate request. After version 0 it
/// is a bare frame, and a failure has no reply.
///
/// Thread-safety: confined to the connection's network thread.
final class SaslRequests implements RequestHandler {
  /// Source: RFC 4422, section 3.1.
  private static final Pattern MECHANISM_NAME = Pattern.compile("[A-Z0-9_-]{1,20}");

  private final Session session;
  private final Listener listener;

  /// Null before the handshake.
  private @Nullable Mechanism mechanism;

  private boolean hasBareTokens;

  SaslRequests(Session session) {
    this.session = session;
    this.listener = session.listener();
  }

  @Override
  public void handle(Exchange exchange) {
    ByteBuffer frame = exchange.request();
    int bytesMax = listener.loginLimits().frameBytesMax();
    if (frame.remaining() > bytesMax) {
      fail(
          exchange,
          "a SASL request of %d bytes, at most %d (floe.security.authentication.frame-bytes-max)"
              .formatted(frame.remaining(), bytesMax));
    } else if (mechanism != null && hasBareTokens) {
      bareToken(exchange, mechanism);
    } else {
      request(exchange);
    }
  }

  private void request(Exchange exchange) {
    ApiKeys expected = mechanism == null ? ApiKeys.SASL_HANDSHAKE : ApiKeys.SASL_AUTHENTICATE;
    RequestContext context;
    AbstractRequest request;
    try {
      RequestHeader header = RequestHeader.parse(exchange.request());
      if (header.apiKey() != expected || !header.isApiVersionSupported()) {
        fail(
            exchange,
            "expected %s, but got %s version %d"
                .formatted(expected.name, header.apiKey().name, header.apiVersion()));
        return;
      }
      context = RequestContexts.identify(exchange, header);
      request = context.parseRequest(exchange.request()).request;
    } catch (KafkaException
        | IllegalArgumentException
        | IllegalStateException
        | BufferUnderflowException e) {
      // The parser's message may quote the frame, and so a password.
      fail(exchange, "expected " + expected.name + ", but got a malformed request");
      return;
    }
    if (mechanism == null) {
      handshake(exchange, context, ((SaslHandshakeRequest) request).data().mechanism());
    } else {
      token(exchange, context, mechanism, ((SaslAuthenticateRequest) request).data().authBytes());
    }
  }

  private void handshake(Exchange exchange, RequestContext context, String name) {
    Login current = session.login();
    // A re-authentication cannot change the mechanism.
    List<String> offered =
        current == null || !listener.hasSasl()
            ? listener.mechanisms()
            : List.of(current.mechanism());
    SaslHandshakeResponseData data = new SaslHandshakeResponseData().setMechanisms(offered);
    if (offered.contains(name)) {
      mechanism = Mechanism.start(name, listener.security().authenticator());
      hasBareTokens = context.apiVersion() == 0;
      exchange.answer(message(context, new SaslHandshakeResponse(data)));
      return;
    }
    String shown = MECHANISM_NAME.matcher(name).matches() ? name : "(invalid name)";
    if (listener.hasSasl()) {
      data.setErrorCode(Errors.UNSUPPORTED_SASL_MECHANISM.code());
      boolean needsTls =
          !listener.mechanisms().contains(name)
              && listener.security().authenticator().mechanisms().contains(name);
      session.fail(
          null,
          Login.NONE,
          "the SASL mechanism "
              + shown
              + " is not offered; use "
              + String.join(" or ", offered)
              + (needsTls
                  ? ", or set the listener's security.tls or security.behind-tls-proxy"
                  : ""));
    } else {
      data.setErrorCode(Errors.ILLEGAL_SASL_STATE.code());
      session.fail(
          null,
          Login.NONE,
          "the client uses SASL, but this listener does not; it needs security.protocol="
              + listener.protocol());
    }
    refuse(exchange, message(context, new SaslHandshakeResponse(data)));
  }

  private void token(Exchange exchange, RequestContext context, Mechanism chosen, byte[] token) {
    SaslAuthenticateResponseData data = new SaslAuthenticateResponseData();
    try {
      data.setAuthBytes(evaluate(chosen, token));
    } catch (AuthenticationException e) {
      data.setErrorCode(Errors.SASL_AUTHENTICATION_FAILED.code())
          .setErrorMessage("Authentication failed: " + e.getMessage());
      refuse(exchange, message(context, new SaslAuthenticateResponse(data)));
      return;
    }
    Login login = chosen.login();
    if (login != null && login.expiresAtMillis() != Login.NEVER) {
      // 0 would mean that the session never expires.
      data.setSessionLifetimeMs(Math.max(1, login.expiresAtMillis() - System.currentTimeMillis()));
    }
    exchange.answer(message(context, new SaslAuthenticateResponse(data)));
  }

  private void bareToken(Exchange exchange, Mechanism chosen) {
    byte[] token = new byte[exchange.request().remaining()];
    exchange.request().get(token);
    try {
      ByteBuffer reply = ByteBuffer.wrap(evaluate(chosen, token));
      exchange.answer(new Answer.Message(ByteBufferSend.sizePrefixed(reply)));
    } catch (AuthenticationException e) {
      refuse(exchange, new Answer.Silence());
    }
  }

  /// Returns the reply to a token, and tells the session if the exchange has ended either way.
  private byte[] evaluate(Mechanism chosen, byte[] token) throws AuthenticationException {
    try {
      byte[] reply = chosen.evaluate(token);
      Login login = chosen.login();
      if (login != null) {
        Login current = session.login();
        if (current != null && !current.principal().equals(login.principal())) {
          throw new AuthenticationException(
              "a re-authentication cannot change the principal " + current.principal());
        }
        session.logIn(login);
      }
      return reply;
    } catch (AuthenticationException e) {
      session.fail(chosen.claimedUser(), chosen.name(), String.valueOf(e.getMessage()));
      throw e;
    }
  }

  private void fail(Exchange exchange, String reason) {
    session.fail(null, mechanism == null ? Login.NONE : mechanism.name(), reason);
    LoginGate.hangUp(exchange);
  }

  /// The connection keeps its place among the pending logins during the delay, which limits the
  /// rate of guesses.
  private void refuse(Exchange exchange, Answer answer) {
    exchange.answerAndClose(answer, listener.loginLimits().failureDelay().toMillis());
  }

  private static Answer message(RequestContext context, AbstractResponse response) {
    return new Answer.Message(context.buildResponseSend(response));
  }
}
