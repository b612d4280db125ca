package io.floe.security.tls;

import io.floe.api.jobs.Jobs;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.api.tls.TlsFiles;
import io.floe.api.tls.TlsMaterial;
import io.floe.security.settings.ListenerSecurity;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The TLS context of a listener, which follows its files. Open connections keep the context that
/// they began with, and invalid files leave the last valid ones in use. As a [MetricSource] it
/// reports when the certificates expire.
///
/// Thread-safety: any thread.
public final class ReloadingTls implements MetricSource, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReloadingTls.class);

  private final String label;
  private final Reloader reloader;
  private final List<Consumer<TlsMaterial>> listeners = new CopyOnWriteArrayList<>();
  private volatile TlsMaterial current;

  private ReloadingTls(String label, Reloader reloader, TlsMaterial current) {
    this.label = label;
    this.reloader = reloader;
    this.current = current;
  }

  /// Loads the files, and starts to watch them. Errors: [TlsFileException].
  ///
  /// @param label of the listener, for the log and the metrics
  public static ReloadingTls start(Jobs jobs, String label, TlsFiles files, Duration interval) {
    return start(jobs, label, files, interval, TlsMaterial::load);
  }

  /// For a listener that outlives its node, and therefore cannot use the node's jobs.
  public static ReloadingTls start(String label, TlsFiles files, Duration interval) {
    return start(new Jobs(Thread.ofVirtual().factory()), label, files, interval);
  }

  /// As [#start(Jobs, String, TlsFiles, Duration)], with a loader that may refuse more.
  static ReloadingTls start(
      Jobs jobs,
      String label,
      TlsFiles files,
      Duration interval,
      Function<TlsFiles, TlsMaterial> loader) {
    Reloader reloader = new Reloader("the TLS files of " + label, files.all());
    ReloadingTls tls = new ReloadingTls(label, reloader, loader.apply(files));
    tls.logWarnings();
    reloader.start(jobs, interval, () -> tls.use(loader.apply(files)));
    return tls;
  }

  private void use(TlsMaterial loaded) {
    current = loaded;
    logWarnings();
    listeners.forEach(listener -> listener.accept(loaded));
  }

  private void logWarnings() {
    current.warnings().forEach(each -> LOG.atWarn().addKeyValue("listener", label).log("{}", each));
  }

  /// What a new connection must use.
  public TlsMaterial current() {
    return current;
  }

  /// Calls `listener` after each reload, on the thread that reloads.
  public void onReload(Consumer<TlsMaterial> listener) {
    listeners.add(listener);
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

  /// Reports the first expiry in the chain under the label, and that of the CAs under `LABEL-ca`.
  @Override
  public void collect(MetricSink sink) {
    TlsMaterial material = current;
    report(sink, label, material.chainExpiry());
    report(sink, label + "-ca", material.authoritiesExpiry());
  }

  private static void report(MetricSink sink, String name, @Nullable Instant expiry) {
    if (expiry != null) {
      sink.value(
          Metric.CERTIFICATE_EXPIRY_TIMESTAMP_SECONDS, (double) expiry.getEpochSecond(), name);
    }
  }

  @Override
  public void close() {
    reloader.close();
  }
}
