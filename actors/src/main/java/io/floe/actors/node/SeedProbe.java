package io.floe.actors.node;

import io.floe.api.jobs.Job;
import io.floe.api.jobs.Jobs;
import io.floe.api.jobs.Pace;
import io.floe.api.tls.TlsFailures;
import io.floe.api.tls.TlsFiles;
import io.floe.api.tls.TlsMaterial;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLSocket;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.ArteryTransport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs why a starting node cannot join, if TLS is the cause. To Pekko, a seed that refuses the
/// node looks like one that is down. So a seed that listens but has not answered gets a TLS
/// handshake of its own.
final class SeedProbe {
  private static final Logger LOG = LoggerFactory.getLogger(SeedProbe.class);
  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final int TIMEOUT_MILLIS = 3000;

  private SeedProbe() {}

  /// Probes the other seeds until `started` completes.
  ///
  /// @param tls null if this node uses none
  static void start(
      Jobs jobs,
      ActorSystem<?> system,
      List<HostPort> seeds,
      @Nullable ClusterTls tls,
      CompletableFuture<?> started) {
    Map<HostPort, String> logged = new HashMap<>();
    Job.Step probe =
        () -> {
          for (HostPort seed : seeds) {
            if (!started.isDone() && isSilent(system, seed)) {
              report(seed, problem(seed, tls == null ? null : tls.current()), logged);
            }
          }
        };
    Job job = jobs.repeat("seed-probe", Pace.every(INTERVAL).delayed(), probe);
    var _ = started.whenComplete((_, _) -> job.close());
  }

  private static void report(
      HostPort seed, @Nullable String problem, Map<HostPort, String> logged) {
    if (problem != null && !problem.equals(logged.put(seed, problem))) {
      LOG.atError()
          .addKeyValue("seed", seed)
          .addKeyValue("cause", problem)
          .log("Cannot join the cluster through a seed");
    }
  }

  private static boolean isSilent(ActorSystem<?> system, HostPort seed) {
    var provider =
        (RemoteActorRefProvider) ((ExtendedActorSystem) system.classicSystem()).provider();
    Address self = provider.getDefaultAddress();
    Address other = Address.apply(self.protocol(), self.system(), seed.uriHost(), seed.port());
    ArteryTransport transport = (ArteryTransport) provider.transport();
    return !other.equals(self)
        && transport.remoteAddresses().contains(other)
        && transport.association(other).associationState().uniqueRemoteAddress().isEmpty();
  }

  /// Null if the seed is down, or TLS is not what keeps the two apart.
  ///
  /// @param own null if this node uses no TLS
  static @Nullable String problem(HostPort seed, @Nullable TlsMaterial own) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(seed.host(), seed.port()), TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      TlsMaterial material = own == null ? TlsMaterial.load(new TlsFiles(null, null, null)) : own;
      SSLSocket secured =
          (SSLSocket)
              material
                  .context()
                  .getSocketFactory()
                  .createSocket(socket, seed.host(), seed.port(), false);
      return own == null ? withoutTls(secured) : withTls(secured);
    } catch (IOException e) {
      return null;
    }
  }

  private static @Nullable String withoutTls(SSLSocket socket) {
    try {
      socket.startHandshake();
    } catch (IOException e) {
      if (!(e.getCause() instanceof CertificateException)) {
        return null;
      }
    }
    return "it uses TLS between nodes, but floe.security.cluster is not set on this node";
  }

  private static @Nullable String withTls(SSLSocket socket) {
    try {
      socket.startHandshake();
    } catch (SocketTimeoutException e) {
      return null;
    } catch (IOException e) {
      return e.getCause() instanceof CertificateException
          ? TlsFailures.describe(e) + "; see floe.security.cluster.ca-file"
          : "it does not complete a TLS handshake (%s); floe.security.cluster must be set on all"
                  .formatted(TlsFailures.describe(e))
              + " nodes or on none";
    }
    String refused = "it refuses this node's certificate; see its floe.security.cluster.ca-file";
    try {
      // In TLS 1.3 a server checks the client's certificate after the client has finished.
      return socket.getInputStream().read() < 0 ? refused : null;
    } catch (SocketTimeoutException e) {
      return null;
    } catch (IOException e) {
      return refused;
    }
  }
}
