package io.floe.client.internal.connection;

import io.floe.actors.node.HostPort;
import io.floe.api.tls.TlsChannel;
import io.floe.api.tls.TlsFileException;
import io.floe.api.tls.TlsFiles;
import io.floe.api.tls.TlsMaterial;
import io.floe.api.wire.Wire;
import io.floe.client.ClientTls;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts TLS on a client's sockets.
///
/// Thread-safety: any thread.
public final class TlsConnector {
  private static final Logger LOG = LoggerFactory.getLogger(TlsConnector.class);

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
          new FileContexts(
              new TlsFiles(
                  pem.certificateFile(), pem.keyFile(), pem.caFile(), pem.keyPasswordFile()));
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

  /// Reads the files each time. While they are invalid, as in the middle of a renewal, the last
  /// valid ones stay in use.
  private static final class FileContexts implements Supplier<SSLContext> {
    private final TlsFiles files;
    private volatile @Nullable SSLContext last;

    FileContexts(TlsFiles files) {
      this.files = files;
    }

    @Override
    public SSLContext get() {
      SSLContext context = last;
      try {
        context = TlsMaterial.load(files).context();
        last = context;
      } catch (TlsFileException e) {
        if (context == null) {
          throw e;
        }
        LOG.atWarn()
            .addKeyValue("cause", e.getMessage())
            .log("the TLS files are invalid; the previous ones stay in use");
      }
      return context;
    }
  }
}
