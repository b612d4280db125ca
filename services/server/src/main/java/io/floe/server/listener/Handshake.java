package io.floe.server.listener;

import io.floe.api.Caller;
import io.floe.api.limits.Limit;
import io.floe.api.metrics.RequestMetrics;
import io.floe.api.security.AuthenticationException;
import io.floe.api.security.Login;
import io.floe.api.security.Security;
import io.floe.api.tls.TlsChannel;
import io.floe.api.wire.FrameReader;
import io.floe.api.wire.Reply;
import io.floe.api.wire.ReplyCodec;
import io.floe.api.wire.Request;
import io.floe.api.wire.RequestCodec;
import io.floe.api.wire.Wire;
import io.floe.api.wire.WireException;
import io.floe.security.listener.LoginAttempt;
import io.floe.security.listener.LoginGate;
import io.floe.security.settings.ListenerSecurity;
import io.floe.security.tls.ReloadingTls;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The start of one connection: TLS, the hello and the login. It takes none of the listener's
/// request memory.
///
/// A member of the cluster begins with [Wire#MEMBER_PREAMBLE]. Its TLS handshake then uses a
/// context that trusts only the cluster's CAs and shares no sessions with the listener's, so no
/// client certificate can make a member.
///
/// Thread-safety: one platform thread. A virtual one would leave the socket non-blocking, and
/// sendfile would then spin.
final class Handshake {
  private static final Logger LOG = LoggerFactory.getLogger(Handshake.class);

  private final LoginAttempt attempt;
  private final LoginGate gate;
  private final ListenerSecurity listener;
  private final Security security;
  private final @Nullable ReloadingTls memberTls;
  private final RequestMetrics metrics;
  private final int frameBytesMax;
  private Caller caller;
  private int version;
  private int helloCorrelation;
  private long helloNanos = System.nanoTime();

  /// @param memberTls null if the nodes have no certificates
  Handshake(
      LoginAttempt attempt,
      LoginGate gate,
      Security security,
      @Nullable ReloadingTls memberTls,
      RequestMetrics metrics,
      int frameBytesMax) {
    this.attempt = attempt;
    this.gate = gate;
    this.listener = gate.settings();
    this.security = security;
    this.memberTls = memberTls;
    this.metrics = metrics;
    this.frameBytesMax = Math.min(frameBytesMax, listener.node().authentication().frameBytesMax());
    this.caller = attempt.caller();
  }

  /// The client's session, or null if it has been refused and told why. The hello is not answered
  /// yet.
  @Nullable Session run() throws IOException {
    attempt.throttle();
    try {
      Login login = login();
      if (login == null) {
        return null;
      }
      metrics.record(RequestLabels.HELLO, RequestMetrics.NO_ERROR, helloNanos);
      return new Session(
          caller.withPrincipal(login.principal()), version, login, security, listener);
    } catch (WireException e) {
      String cause = String.valueOf(e.getMessage());
      if (e.isTooLarge()) {
        boolean isOfLogin = frameBytesMax == listener.node().authentication().frameBytesMax();
        gate.refusals()
            .record(isOfLogin ? Limit.LOGIN_FRAME_BYTES : Limit.NATIVE_FRAME_BYTES, cause, caller);
      }
      if (gate.isOpen()) {
        LOG.atWarn()
            .addKeyValue("peer", attempt.socket().getRemoteAddress())
            .addKeyValue("cause", cause)
            .log("native connection closed: malformed request");
      } else {
        attempt.failed(caller, Login.NONE, cause);
      }
      metrics.record(RequestMetrics.UNKNOWN_API, RequestLabels.INVALID_REQUEST, System.nanoTime());
      end(new Reply.Failed(true, cause));
      return null;
    }
  }

  int helloCorrelation() {
    return helloCorrelation;
  }

  private @Nullable Login login() throws IOException {
    byte[] first = attempt.read(Wire.LENGTH_BYTES);
    int length = ByteBuffer.wrap(first).getInt();
    if (length == Wire.MEMBER_PREAMBLE) {
      return member();
    }
    if (TlsChannel.isHandshake(first)) {
      if (listener.tls() == null) {
        return deny(Reply.Denial.TLS, Login.CERTIFICATE, "this listener does not use TLS");
      }
      attempt.startTls(first);
      return hello(receive()) ? client() : null;
    }
    if (!hello(receive(length))) {
      return null;
    }
    return listener.tls() == null
        ? client()
        : deny(Reply.Denial.TLS, Login.CERTIFICATE, LoginAttempt.PLAINTEXT);
  }

  private @Nullable Login member() throws IOException {
    if (memberTls == null) {
      return deny(
          Reply.Denial.TLS,
          Login.CERTIFICATE,
          "a node certificate was offered, but floe.security.cluster is not set on this node");
    }
    attempt.startTls(
        memberTls.serverEngine(caller.host(), 0, ListenerSecurity.Method.CERTIFICATE), new byte[0]);
    return hello(receive())
        ? new Login(Caller.MEMBER.principal(), Login.CERTIFICATE, Login.NEVER, null)
        : null;
  }

  /// Agrees on a version; false if there is none.
  private boolean hello(RequestCodec.Received received) throws IOException {
    if (!(received.request() instanceof Request.Hello hello)) {
      throw new WireException("the first request must be a hello");
    }
    helloNanos = System.nanoTime();
    helloCorrelation = received.correlation();
    caller = caller.withClientId(hello.client());
    version = Math.min(hello.versionMax(), Wire.VERSION_MAX);
    if (version >= hello.versionMin() && version >= Wire.VERSION_MIN) {
      return true;
    }
    metrics.record(RequestLabels.HELLO, "UNSUPPORTED_VERSION", helloNanos);
    end(
        new Reply.Failed(
            true,
            "no common version: the client speaks %d to %d, this node %d to %d"
                .formatted(
                    hello.versionMin(), hello.versionMax(), Wire.VERSION_MIN, Wire.VERSION_MAX)));
    return false;
  }

  private @Nullable Login client() throws IOException {
    ListenerSecurity.Method method = listener.authentication();
    if (method == ListenerSecurity.Method.NONE) {
      return Login.fixed(listener.principal());
    }
    if (method == ListenerSecurity.Method.CERTIFICATE) {
      return certificate();
    }
    if (version < Wire.SECURITY_SINCE) {
      return deny(
          Reply.Denial.LOGIN,
          Login.NONE,
          "this listener requires a login, which this client is too old for: upgrade floe-streams");
    }
    LoginExchange exchange = new LoginExchange(security.authenticator(), listener);
    send(helloCorrelation, new Reply.Mechanisms(exchange.mechanisms()));
    while (true) {
      RequestCodec.Received received = receive();
      if (!(received.request() instanceof Request.Authenticate request)) {
        return deny(Reply.Denial.LOGIN, exchange.mechanism(), "a request came before the login");
      }
      LoginExchange.Step step;
      if (request.mechanism().equals(Wire.EXTERNAL)) {
        Login login =
            method.takesCertificate()
                ? certificate()
                : deny(Reply.Denial.LOGIN, Login.NONE, "this listener requires credentials");
        if (login == null) {
          return null;
        }
        step = LoginExchange.done(login, "");
      } else {
        try {
          step = exchange.next(request);
        } catch (AuthenticationException e) {
          caller = exchange.claimed(caller);
          return deny(Reply.Denial.LOGIN, exchange.mechanism(), String.valueOf(e.getMessage()));
        }
      }
      send(received.correlation(), step.reply());
      if (step.login() != null) {
        return step.login();
      }
    }
  }

  private @Nullable Login certificate() throws IOException {
    try {
      return attempt.certificate();
    } catch (AuthenticationException e) {
      return deny(Reply.Denial.LOGIN, Login.CERTIFICATE, String.valueOf(e.getMessage()));
    }
  }

  private @Nullable Login deny(Reply.Denial denial, String mechanism, String reason)
      throws IOException {
    attempt.failed(caller, mechanism, reason);
    metrics.record(RequestLabels.HELLO, RequestLabels.denial(denial), helloNanos);
    end(
        version >= Wire.SECURITY_SINCE
            ? new Reply.Denied(denial, reason)
            : new Reply.Failed(true, reason));
    return null;
  }

  /// Sends the connection's last reply.
  void end(Reply last) throws IOException {
    send(0, last);
    attempt.linger();
  }

  private RequestCodec.Received receive() throws IOException {
    return receive(ByteBuffer.wrap(attempt.read(Wire.LENGTH_BYTES)).getInt());
  }

  private RequestCodec.Received receive(int bytes) throws IOException {
    FrameReader.checkLength(bytes, frameBytesMax);
    return RequestCodec.decode(ByteBuffer.wrap(attempt.read(bytes)));
  }

  private void send(int correlation, Reply reply) throws IOException {
    attempt.write(ReplyCodec.encode(correlation, reply).head());
  }
}
