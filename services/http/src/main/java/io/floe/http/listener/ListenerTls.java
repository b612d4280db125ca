package io.floe.http.listener;

import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.security.Login;
import io.floe.api.tls.TlsFailures;
import io.floe.security.settings.ListenerSecurity;
import io.floe.security.tls.ReloadingTls;
import java.net.InetSocketAddress;
import java.security.cert.CertificateParsingException;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.SSLEngine;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ssl.SslHandshakeListener;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.DetectorConnectionFactory;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The TLS of a listener. A connection that begins in plaintext still gets to the HTTP parser, so
/// that probes work and other clients learn what is wrong.
///
/// Thread-safety: any thread.
final class ListenerTls implements SslHandshakeListener {
  private static final Logger LOG = LoggerFactory.getLogger(ListenerTls.class);

  /// The type of a subject alternative name in RFC 5280.
  private static final Integer DNS_NAME = 2;

  private final ReloadingTls tls;
  private final ListenerSecurity.Method handshake;
  private final Endpoints endpoints;

  ListenerTls(ReloadingTls tls, ListenerSecurity.Method authentication, Endpoints endpoints) {
    this.tls = tls;
    // The handshake never insists on a certificate: a probe has none, and a 401 explains more.
    this.handshake =
        authentication.takesCertificate() ? ListenerSecurity.Method.ANY : authentication;
    this.endpoints = endpoints;
  }

  /// The protocol that comes before `next`.
  ConnectionFactory before(ConnectionFactory next) {
    SslContextFactory.Server engines =
        new SslContextFactory.Server() {
          @Override
          public SSLEngine newSSLEngine(InetSocketAddress client) {
            return tls.serverEngine(client.getHostString(), client.getPort(), handshake);
          }
        };
    engines.setSslContext(tls.current().context());
    engines.setRenegotiationAllowed(false);
    SslConnectionFactory factory = new SslConnectionFactory(engines, next.getProtocol());
    // It would check Host against the certificate; AllowedHosts accepts more names.
    factory.setEnsureSecureRequestCustomizer(false);
    factory.addBean(this);
    return new DetectorConnectionFactory(factory);
  }

  @Override
  public void handshakeFailed(Event event, Throwable failure) {
    report(String.valueOf(event.getSSLEngine().getPeerHost()), TlsFailures.describe(failure));
  }

  void reportPlaintext(EndPoint client) {
    report(Senders.address(client).getHostAddress(), "the client sent plaintext to a TLS port");
  }

  private void report(String host, String reason) {
    LogService node = endpoints.node();
    if (node == null) {
      LOG.atInfo().addKeyValue("peer", host).addKeyValue("cause", reason).log("TLS failed");
    } else {
      Caller client = new Caller(Caller.ANONYMOUS.principal(), host, Listener.NAME, "");
      node.security().audit().loginFailed(client, Login.CERTIFICATE, reason);
    }
  }

  /// The DNS names in the present certificate.
  List<String> names() {
    try {
      Collection<List<?>> names = tls.current().chain().getFirst().getSubjectAlternativeNames();
      return names == null
          ? List.of()
          : names.stream()
              .filter(name -> DNS_NAME.equals(name.getFirst()))
              .map(name -> String.valueOf(name.get(1)))
              .toList();
    } catch (CertificateParsingException _) {
      return List.of();
    }
  }
}
