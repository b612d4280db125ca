package io.floe.cli.security;

import static io.floe.cli.security.TappedCluster.HOST;
import static io.floe.cli.security.TappedCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.actors.node.FreePorts;
import io.floe.actors.node.HostPort;
import io.floe.actors.node.NodeConfig;
import io.floe.actors.node.NodeStartException;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.tls.TlsFiles;
import io.floe.api.tls.TlsMaterial;
import io.floe.model.PartitionId;
import io.floe.model.metrics.DurationHistogram;
import io.floe.security.setup.CertificateAuthority;
import io.floe.security.setup.ClusterSecrets;
import io.floe.security.setup.PrivateFiles;
import io.floe.server.Server;
import io.floe.server.ServerSettings;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/// The traffic between nodes, seen through proxies.
@Tag("full")
@Isolated
final class SecuredClusterTest {
  private static final String TOPIC = "marker-topic";
  private static final String RECORD = "marker-record-";

  @TempDir Path directory;

  private final Instant expiry = Instant.now().plus(Duration.ofDays(3));
  private final ClusterSecrets secrets = ClusterSecrets.create();
  private final Queue<Acked> acked = new ConcurrentLinkedQueue<>();
  private final Queue<String> log = new ConcurrentLinkedQueue<>();
  private final Logger floeLogger = (Logger) LoggerFactory.getLogger("io.floe");
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          log.add(event.getFormattedMessage() + " " + event.getKeyValuePairs());
        }
      };

  private record Acked(PartitionId partition, long offset, String value) {}

  @BeforeEach
  void recordLog() {
    appender.start();
    floeLogger.setLevel(Level.INFO);
    floeLogger.addAppender(appender);
  }

  @AfterEach
  void restoreLog() {
    floeLogger.detachAppender(appender);
    floeLogger.setLevel(null);
  }

  private Path files(int node) {
    return directory.resolve("security-" + node);
  }

  private Config secured(ClusterSecrets with, int node) {
    return ConfigFactory.parseString("floe.security.reload-interval = 50ms")
        .withFallback(with.writeNode(files(node), List.of(HOST)));
  }

  @Test
  void rotatesCertificatesCaAndDataKeyUnderLoadAndShowsNoMarker() throws Exception {
    AtomicBoolean isDone = new AtomicBoolean();
    try (TappedCluster cluster = new TappedCluster(3, id -> secured(secrets, id));
        ExecutorService writers = Executors.newCachedThreadPool()) {
      List<PartitionId> partitions = cluster.createTopic(TOPIC);
      List<Future<?>> load = new ArrayList<>();
      try {
        partitions.forEach(each -> load.add(writers.submit(() -> write(cluster, each, isDone))));
        rotateCertificates(cluster, partitions);
        rotateDataKey(partitions);
      } finally {
        isDone.set(true);
      }
      for (Future<?> writer : load) {
        writer.get();
      }

      // The metadata quorum works over connections with the new certificates.
      cluster.createTopic(TOPIC + "-later");
      for (Acked record : acked) {
        await("" + record, () -> cluster.read(record.partition(), record.offset()) != null);
        assertThat(cluster.read(record.partition(), record.offset())).isEqualTo(record.value());
      }
      assertThat(cluster.servers())
          .noneMatch(node -> node.node().whenFailed().toCompletableFuture().isDone());
      assertThat(cluster.dataTraffic().length()).isGreaterThan(acked.size() * RECORD.length());
      for (String traffic : List.of(cluster.clusterTraffic(), cluster.dataTraffic())) {
        assertThat(traffic.contains("marker-")).as("a marker in the traffic").isFalse();
      }
      assertThat(log).noneMatch(line -> line.contains(secrets.dataKey()));
    }
  }

  private void write(TappedCluster cluster, PartitionId partition, AtomicBoolean isDone) {
    for (int i = 0; !isDone.get(); i++) {
      String value = RECORD + i;
      await(
          "an acknowledgement",
          () -> {
            long offset = cluster.append(partition, value);
            return (offset >= 0 && acked.add(new Acked(partition, offset, value))) || isDone.get();
          });
    }
  }

  private void rotateCertificates(TappedCluster cluster, List<PartitionId> partitions)
      throws IOException {
    CertificateAuthority next = CertificateAuthority.create("Next cluster CA", expiry);
    next.write(directory.resolve("next.pem"), directory.resolve("next.key"));
    String nextPem = Files.readString(directory.resolve("next.pem"));
    String oldPem = Files.readString(files(1).resolve("cluster-ca.pem"));
    Path both = directory.resolve("both.pem");
    PrivateFiles.write(both, oldPem + nextPem);
    TlsMaterial oldNode = client(secrets.clusterAuthority(), both);
    TlsMaterial newNode = client(next, both);
    HostPort port = cluster.seeds.getFirst();
    assertThat(isRefused(port, newNode)).isTrue();
    assertThat(isRefused(port, client(secrets.clientAuthority(), both))).isTrue();
    assertThat(isRefused(port, TlsMaterial.load(new TlsFiles(null, null, both)))).isTrue();

    onEachNode(
        partitions, at -> PrivateFiles.write(at.resolve("cluster-ca.pem"), oldPem + nextPem));
    onEachNode(
        partitions,
        at ->
            next.issue(HOST, List.of(HOST), true, expiry)
                .write(at.resolve("node.pem"), at.resolve("node.key")));
    assertThat(cluster.servers())
        .allMatch(node -> expiries(node).get("cluster") == expiry.getEpochSecond());

    try (SSLSocket open = connect(port, oldNode)) {
      assertThat(isEnded(open, 1000)).isFalse();
      onEachNode(partitions, at -> PrivateFiles.write(at.resolve("cluster-ca.pem"), nextPem));
      // The server notices that it has closed the connection when the next bytes come.
      open.getOutputStream().write(0);
      assertThat(isEnded(open, 60_000)).isTrue();
    }
    assertThat(isRefused(port, oldNode)).isTrue();
  }

  private void rotateDataKey(List<PartitionId> partitions) {
    String old = base64(secrets.dataKey() + "\n");
    String next = base64(ClusterSecrets.create().dataKey());
    for (String keys : List.of(old + "\n" + next, next + "\n" + old, next)) {
      assertThat(log).noneMatch(line -> line.contains("its key was removed"));
      onEachNode(
          partitions, at -> PrivateFiles.write(at.resolve("data.key"), "floe-keys\n" + keys));
    }
    assertThat(log).anyMatch(line -> line.contains("its key was removed"));
    assertThat(log).noneMatch(line -> line.contains("WRONG_KEY"));
  }

  /// Changes the files of one node after the other. Every partition must go on after each.
  private void onEachNode(List<PartitionId> partitions, Consumer<Path> change) {
    for (int node = 1; node <= 3; node++) {
      String at = files(node).toString();
      long before = reloads(at);
      change.accept(files(node));
      await("a reload in " + at, () -> reloads(at) > before);
      for (PartitionId partition : partitions) {
        long count = ackedIn(partition);
        await("records in " + partition, () -> ackedIn(partition) > count + 5);
      }
    }
  }

  /// The native listener loads the node certificate too, under another name.
  private long reloads(String at) {
    return log.stream()
        .filter(line -> line.matches("Reloaded (the TLS files of cluster|floe.replication\\S+) .*"))
        .filter(line -> line.contains(at))
        .count();
  }

  private long ackedIn(PartitionId partition) {
    return acked.stream().filter(each -> each.partition().equals(partition)).count();
  }

  /// Also shows that the taps would see a marker.
  @Test
  void nodesThatCannotJoinLogWhy() throws Exception {
    try (TappedCluster plain = new TappedCluster(2, _ -> ConfigFactory.empty());
        TappedCluster secure = new TappedCluster(1, id -> secured(secrets, id));
        ExecutorService joiners = Executors.newCachedThreadPool()) {
      ClusterSecrets foreign = ClusterSecrets.create();
      Config trusting = secured(foreign, 5);
      Path ca = files(5).resolve("cluster-ca.pem");
      Files.writeString(
          ca, Files.readString(ca) + Files.readString(files(1).resolve("cluster-ca.pem")));
      try {
        joiners.execute(() -> join(4, secure, secured(foreign, 4)));
        joiners.execute(() -> join(5, secure, trusting));
        joiners.execute(() -> join(6, secure, ConfigFactory.empty()));
        joiners.execute(() -> join(7, plain, secured(secrets, 7)));

        PartitionId partition = plain.createTopic(TOPIC).getFirst();
        await("a record", () -> plain.append(partition, RECORD) >= 0);
        await("the topic's name", () -> plain.clusterTraffic().contains(TOPIC));
        await("the record", () -> plain.dataTraffic().contains(RECORD));

        for (String cause :
            List.of(
                "is not from a trusted CA",
                "it refuses this node's certificate",
                "it uses TLS between nodes, but floe.security.cluster is not set",
                "floe.security.cluster must be set on all nodes or on none")) {
          await(
              cause,
              () ->
                  log.stream()
                      .anyMatch(line -> line.startsWith("Cannot join") && line.contains(cause)));
        }
        assertThat(log).noneMatch(line -> line.matches("node \\d joined"));
        assertThat(secure.server(1).api().log().metadata().nodes()).hasSize(1);
        assertThat(plain.server(1).api().log().metadata().nodes()).hasSize(2);
      } finally {
        joiners.shutdownNow();
      }
    }
  }

  private void join(int id, TappedCluster cluster, Config config) {
    try (Server _ =
        Server.start(
            new ServerSettings(
                directory.resolve("joiner-" + id),
                id,
                new HostPort(HOST, FreePorts.next()),
                cluster.seeds,
                false,
                new HostPort(HOST, 0),
                false,
                NodeConfig.of(config)))) {
      log.add("node " + id + " joined");
    } catch (NodeStartException | IOException expected) {
      // The test interrupts the start.
    }
  }

  private TlsMaterial client(CertificateAuthority issuer, Path trusted) throws IOException {
    Path at = Files.createTempDirectory(directory, "client");
    issuer.issue("peer", List.of(HOST), true, expiry).write(at.resolve("pem"), at.resolve("key"));
    return TlsMaterial.load(new TlsFiles(at.resolve("pem"), at.resolve("key"), trusted));
  }

  private static SSLSocket connect(HostPort to, TlsMaterial tls) throws IOException {
    var socket = (SSLSocket) tls.context().getSocketFactory().createSocket(to.host(), to.port());
    socket.setSoTimeout(60_000);
    socket.startHandshake();
    return socket;
  }

  private static boolean isRefused(HostPort to, TlsMaterial tls) {
    try (SSLSocket socket = connect(to, tls)) {
      return isEnded(socket, 30_000);
    } catch (IOException e) {
      return true;
    }
  }

  private static boolean isEnded(SSLSocket socket, int timeoutMillis) {
    try {
      socket.setSoTimeout(timeoutMillis);
      return socket.getInputStream().read() < 0;
    } catch (IOException e) {
      return !(e instanceof SocketTimeoutException);
    }
  }

  private static Map<String, Long> expiries(Server node) {
    Map<String, Long> found = new HashMap<>();
    node.api()
        .metrics()
        .collect(
            new MetricSink() {
              @Override
              public void value(Metric metric, double value, String... labels) {
                if (metric == Metric.CERTIFICATE_EXPIRY_TIMESTAMP_SECONDS) {
                  found.merge(labels[0], (long) value, Long::sum);
                }
              }

              @Override
              public void histogram(Metric metric, DurationHistogram values, String... labels) {}
            });
    return found;
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.US_ASCII));
  }
}
