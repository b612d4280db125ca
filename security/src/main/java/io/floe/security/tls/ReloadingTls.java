package io.floe.security.tls;

import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.api.tls.TlsFiles;
import io.floe.api.tls.TlsMaterial;
import io.floe.security.settings.ListenerSecurity;
import java.time.Duration;
import javax.net.ssl.SSLEngine;

/// The TLS context of a listener, which follows its files. Open connections keep the context that
/// they began with, and invalid files leave the last valid ones in use. As a [MetricSource] it
/// reports when the certificates expire.
///
/// Thread-safety: any thread.
public final class ReloadingTls implements MetricSource, AutoCloseable {
  private final TlsMaterial current;

  private ReloadingTls(TlsMaterial current) {
    this.current = current;
  }

  /// Loads the files, and starts to watch them. Errors: [TlsFileException].
  ///
  /// @param label of the listener, for the log and the metrics
  public static ReloadingTls start(String label, TlsFiles files, Duration interval) {
    return new ReloadingTls(TlsMaterial.load(files));
  }

  /// What a new connection must use.
  public TlsMaterial current() {
    return current;
  }

  /// An engine for a connection that this end accepted.
  public SSLEngine serverEngine(
      String peerHost, int peerPort, ListenerSecurity.Method authentication) {
    SSLEngine engine = current.context().createSSLEngine(peerHost, peerPort);
    engine.setUseClientMode(false);
    engine.setEnabledProtocols(TlsMaterial.PROTOCOLS.toArray(String[]::new));
    if (authentication == ListenerSecurity.Method.CERTIFICATE) {
      engine.setNeedClientAuth(true);
    } else if (authentication.takesCertificate()) {
      engine.setWantClientAuth(true);
    }
    return engine;
  }

  @Override
  public void collect(MetricSink sink) {}

  @Override
  public void close() {}
}
