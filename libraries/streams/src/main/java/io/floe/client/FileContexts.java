package io.floe.client;

import io.floe.api.tls.TlsFileException;
import io.floe.api.tls.TlsFiles;
import io.floe.api.tls.TlsMaterial;
import java.security.KeyManagementException;
import java.security.SecureRandom;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads TLS files each time that a context is needed. While they are invalid, as in the middle of
/// a renewal, the last valid ones stay in use.
///
/// Thread-safety: any thread.
final class FileContexts implements Supplier<SSLContext> {
  private static final Logger LOG = LoggerFactory.getLogger(FileContexts.class);

  private final TlsFiles files;
  private volatile @Nullable SSLContext last;

  FileContexts(TlsFiles files) {
    this.files = files;
  }

  /// One context that follows the files. It lets `ClientTls` carry a key's password without a new
  /// subtype or record component, either of which would break a program's pattern matching.
  ///
  /// Errors: [TlsFileException].
  static SSLContext asContext(TlsFiles files) {
    FileContexts contexts = new FileContexts(files);
    SSLContext first = contexts.get();
    return new SSLContext(contexts.new Following(), first.getProvider(), first.getProtocol()) {};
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

  private final class Following extends SSLContextSpi {
    @Override
    protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random)
        throws KeyManagementException {
      throw new KeyManagementException("this context takes its keys from files");
    }

    @Override
    protected SSLEngine engineCreateSSLEngine() {
      return get().createSSLEngine();
    }

    @Override
    protected SSLEngine engineCreateSSLEngine(String host, int port) {
      return get().createSSLEngine(host, port);
    }

    @Override
    protected SSLSocketFactory engineGetSocketFactory() {
      return get().getSocketFactory();
    }

    @Override
    protected SSLServerSocketFactory engineGetServerSocketFactory() {
      return get().getServerSocketFactory();
    }

    @Override
    protected SSLSessionContext engineGetClientSessionContext() {
      return get().getClientSessionContext();
    }

    @Override
    protected SSLSessionContext engineGetServerSessionContext() {
      return get().getServerSessionContext();
    }
  }
}
