package io.floe.gateway.network;

import io.floe.api.security.Login;
import io.floe.api.tls.TlsFailures;
import java.io.IOException;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.network.Authenticator;
import org.apache.kafka.common.network.ChannelMetadataRegistry;
import org.apache.kafka.common.network.InvalidReceiveException;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.SslTransportLayer;
import org.apache.kafka.common.network.TransportLayer;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalSerde;

/// The selector's channel of one connection. It tells the [Session] how the TLS handshake ended.
///
/// An audited failure leaves as an `IOException`, for which the selector closes the channel without
/// logging it again.
///
/// Thread-safety: confined to its network thread.
final class ClientChannel extends KafkaChannel {
  private final TransportLayer transport;
  private final Connection connection;
  private final Session session;

  ClientChannel(Connection connection, TransportLayer transport, ChannelMetadataRegistry registry) {
    super(
        connection.id(),
        transport,
        () -> new NoExchange(connection.session()),
        NetworkReceive.UNLIMITED, // ConnectionMemory has the limits.
        connection.memory(),
        registry);
    this.transport = transport;
    this.connection = connection;
    this.session = connection.session();
  }

  @Override
  public void prepare() throws IOException {
    try {
      super.prepare();
    } catch (SslAuthenticationException | SSLException e) {
      throw tlsFailed(e);
    }
    if (ready() && transport instanceof SslTransportLayer tls) {
      session.tlsEstablished(tls.sslSession());
      if (session.isFailed()) {
        throw new IOException("the client's certificate was refused");
      }
    }
  }

  @Override
  public long read() throws IOException {
    connection.markActive();
    try {
      return super.read();
    } catch (SslAuthenticationException e) {
      throw tlsFailed(e);
    } catch (InvalidReceiveException e) {
      if (session.login() == null) {
        session.fail(null, Login.NONE, String.valueOf(e.getMessage()));
      }
      if (session.isFailed()) {
        throw new IOException(e);
      }
      throw e;
    }
  }

  @Override
  public long write() throws IOException {
    connection.markActive();
    return super.write();
  }

  private IOException tlsFailed(Exception failure) {
    Throwable cause = failure.getCause() instanceof SSLException tls ? tls : failure;
    session.fail(null, Login.CERTIFICATE, TlsFailures.describe(cause));
    return new IOException(failure);
  }

  /// Leaves SASL to the request handler, where it is in order with pipelined requests.
  private record NoExchange(Session session) implements Authenticator {
    @Override
    public void authenticate() {}

    @Override
    public KafkaPrincipal principal() {
      return session.principal();
    }

    @Override
    public Optional<KafkaPrincipalSerde> principalSerde() {
      return Optional.empty();
    }

    @Override
    public boolean complete() {
      return true;
    }

    @Override
    public void close() {}
  }
}
