package io.floe.actors.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.api.jobs.Jobs;
import io.floe.api.metrics.MetricSource;
import io.floe.api.tls.TlsMaterial;
import io.floe.security.settings.ListenerSecurity;
import io.floe.security.settings.SecuritySettings;
import io.floe.security.tls.NodeCertificates;
import io.floe.security.tls.ReloadingTls;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import org.apache.pekko.remote.artery.tcp.SSLEngineProviderSetup;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;

/// Mutual TLS for Pekko's connections, from the files of `floe.security.cluster`.
///
/// Host names are not verified: every holder of a node certificate is trusted fully, so one that
/// posed as another would gain nothing. These connections never end by themselves, so a reload
/// closes those whose peer's certificate is no longer trusted.
///
/// Thread-safety: any thread. Source: ADR 27.
public final class ClusterTls implements SSLEngineProvider {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterTls.class);

  private final ReloadingTls tls;

  /// Pekko does not tell when a connection ends.
  private final Set<SSLEngine> engines = Collections.newSetFromMap(new WeakHashMap<>());

  /// For `pekko.remote.artery.ssl.ssl-engine-provider`, in an application that joins the cluster.
  public ClusterTls(ActorSystem system) {
    this(new Jobs(Thread.ofVirtual().factory()), SecuritySettings.of(system.settings().config()));
    closeWith(system);
  }

  /// Errors: `IllegalArgumentException` for invalid files.
  ClusterTls(Jobs jobs, SecuritySettings settings) {
    if (settings.cluster() == null) {
      throw new IllegalArgumentException(
          "TLS between nodes needs floe.security.cluster.certificate-file, key-file and ca-file");
    }
    tls = NodeCertificates.watch(jobs, "cluster", settings);
    tls.onReload(this::closeUntrusted);
  }

  /// For an actor system whose remoting uses this object, and whose end closes it.
  ActorSystemSetup setup(Config config) {
    Config transport = ConfigFactory.parseMap(Map.of("pekko.remote.artery.transport", "tls-tcp"));
    return ActorSystemSetup.create(
        BootstrapSetup.create(transport.withFallback(config)),
        SSLEngineProviderSetup.create(this::closeWith));
  }

  private ClusterTls closeWith(ActorSystem system) {
    system.registerOnTermination((Runnable) tls::close);
    return this;
  }

  TlsMaterial current() {
    return tls.current();
  }

  MetricSource metrics() {
    return tls;
  }

  @Override
  public SSLEngine createServerSSLEngine(String hostname, int port) {
    return track(tls.serverEngine(hostname, port, ListenerSecurity.Method.CERTIFICATE));
  }

  @Override
  public SSLEngine createClientSSLEngine(String hostname, int port) {
    SSLEngine engine = tls.current().context().createSSLEngine(hostname, port);
    engine.setUseClientMode(true);
    engine.setEnabledProtocols(TlsMaterial.PROTOCOLS.toArray(String[]::new));
    return track(engine);
  }

  @Override
  public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
    return verify(session);
  }

  @Override
  public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
    return verify(session);
  }

  /// The CAs may have changed since the engine was created.
  private Option<Throwable> verify(SSLSession session) {
    return isDistrusted(tls.current(), session)
        ? Option.apply(new SSLPeerUnverifiedException("its certificate is no longer trusted"))
        : Option.empty();
  }

  private synchronized SSLEngine track(SSLEngine engine) {
    engines.add(engine);
    return engine;
  }

  private synchronized void closeUntrusted(TlsMaterial material) {
    boolean hasClosed = false;
    for (SSLEngine engine : List.copyOf(engines)) {
      if (!engine.isOutboundDone() && isDistrusted(material, engine.getSession())) {
        hasClosed = true;
        engine.closeOutbound();
        try {
          engine.closeInbound();
        } catch (SSLException e) {
          LOG.atDebug().setCause(e).log("Closed without the peer's close_notify, as intended");
        }
        engines.remove(engine);
      }
    }
    if (hasClosed) {
      LOG.atInfo().log("Closed the cluster connections whose certificates are no longer trusted");
    }
  }

  private static boolean isDistrusted(TlsMaterial material, SSLSession session) {
    try {
      X509Certificate[] chain =
          Arrays.stream(session.getPeerCertificates())
              .map(X509Certificate.class::cast)
              .toArray(X509Certificate[]::new);
      return !NodeCertificates.isTrusted(material, chain);
    } catch (SSLPeerUnverifiedException e) {
      return false; // The handshake is still under way.
    }
  }
}
