package io.floe.client;

import io.floe.actors.node.HostPort;
import io.floe.api.tls.TlsChannel;
import io.floe.api.tls.TlsFileException;
import io.floe.api.tls.TlsFiles;
import io.floe.api.tls.TlsMaterial;
import io.floe.api.wire.Wire;
import io.floe.model.Exhaustive;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Arrays;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;

/// Starts TLS on a client's sockets.
///
/// Thread-safety: any thread.
final class TlsConnector {
  private final Supplier<SSLContext> contexts;
  private final boolean isMember;

  private TlsConnector(Supplier<SSLContext> contexts, boolean isMember) {
    this.contexts = contexts;
    this.isMember = isMember;
  }

  /// Errors: [TlsFileException].
  static TlsConnector of(ClientTls tls) {
    if (tls instanceof ClientTls.Context given) {
      return new TlsConnector(given::context, false);
    } else if (tls instanceof ClientTls.PemFiles pem) {
      Supplier<SSLContext> contexts =
          new FileContexts(new TlsFiles(pem.certificateFile(), pem.keyFile(), pem.caFile()));
      // Reports invalid files now, rather than at the first connection.
      var unused = contexts.get();
      return new TlsConnector(contexts, false);
    }
    throw Exhaustive.unhandled(ClientTls.class, tls);
  }

  /// For a holder of a node certificate. It verifies no host name, because every certificate of the
  /// cluster's CAs is fully trusted, and a node may advertise its listener under any name.
  static TlsConnector member(TlsFiles cluster) {
    if (cluster.authorities() == null) {
      throw new IllegalArgumentException("floe.security.cluster.ca-file is not set");
    }
    return new TlsConnector(new FileContexts(cluster), true);
  }

  /// Errors: `SSLException` if either end refuses.
  TlsChannel connect(SocketChannel socket, HostPort address) throws IOException {
    SSLEngine engine;
    try {
      engine = contexts.get().createSSLEngine(address.host(), address.port());
    } catch (TlsFileException | IllegalStateException e) {
      throw new SSLException(e.getMessage(), e);
    }
    engine.setUseClientMode(true);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setProtocols(
        Arrays.stream(parameters.getProtocols())
            .filter(TlsMaterial.PROTOCOLS::contains)
            .toArray(String[]::new));
    if (isMember) {
      socket.write(ByteBuffer.allocate(Wire.LENGTH_BYTES).putInt(0, Wire.MEMBER_PREAMBLE));
    } else {
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
    }
    engine.setSSLParameters(parameters);
    return TlsChannel.handshake(socket, engine, new byte[0]);
  }
}
