package io.floe.gateway.kafka.login;

import io.floe.api.security.Login;
import io.floe.gateway.network.Answer;
import io.floe.gateway.network.Exchange;
import io.floe.gateway.network.RequestHandler;
import io.floe.gateway.network.Session;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;

/// Passes on only the requests of connections with a valid login, and ApiVersions.
///
/// The gate sees the requests of a connection in the order in which they came. A re-authentication
/// (KIP-368) therefore takes effect between two requests, whatever is still in flight.
///
/// Thread-safety: any network thread.
public final class LoginGate implements RequestHandler {
  private final RequestHandler requests;

  public LoginGate(RequestHandler requests) {
    this.requests = requests;
  }

  @Override
  public void handle(Exchange exchange) {
    Session session = exchange.session();
    RequestHandler inProgress = session.loginInProgress();
    Login login = session.login();
    int apiKey = apiKeyOf(exchange.request());
    if (session.isFailed()) {
      hangUp(exchange);
    } else if (inProgress != null) {
      inProgress.handle(exchange);
    } else if (apiKey == ApiKeys.SASL_HANDSHAKE.id) {
      SaslRequests sasl = new SaslRequests(session);
      session.beginLogin(sasl);
      sasl.handle(exchange);
    } else if (login == null && apiKey != ApiKeys.API_VERSIONS.id) {
      session.fail(
          null,
          Login.NONE,
          "the client did not log in with SASL; it needs security.protocol="
              + session.listener().protocol());
      hangUp(exchange);
    } else if (login != null && session.isExpired()) {
      session.fail(
          null,
          login.mechanism(),
          "the session expired, and the client did not authenticate again");
      hangUp(exchange);
    } else {
      requests.handle(exchange);
    }
  }

  private static int apiKeyOf(ByteBuffer request) {
    return request.remaining() < Short.BYTES ? -1 : request.getShort(request.position());
  }

  static void hangUp(Exchange exchange) {
    exchange.answerAndClose(new Answer.Silence(), 0);
  }
}
