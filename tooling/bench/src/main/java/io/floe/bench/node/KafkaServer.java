package io.floe.bench.node;

import io.floe.actors.node.FreePorts;
import io.floe.actors.node.HostPort;
import io.floe.bench.BenchException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Kafka as combined brokers and controllers, one or several, with the settings and JVM flags that
/// its own scripts use.
final class KafkaServer implements Server {
  static final String NAME = "Kafka";
  static final List<String> HEAP_FLAGS = List.of("-Xms1g", "-Xmx1g");
  private static final Duration START_LIMIT = Duration.ofMinutes(3);
  private static final Duration FORMAT_LIMIT = Duration.ofSeconds(60);
  private static final int STOP_SECONDS = 30;
  private static final int POLL_MILLIS = 5;

  /// What Kafka's start script gives a broker, but for the heap, which is the same for both.
  private static final List<String> FLAGS =
      List.of(
          "-server",
          "-XX:+UseG1GC",
          "-XX:MaxGCPauseMillis=20",
          "-XX:InitiatingHeapOccupancyPercent=35",
          "-XX:+ExplicitGCInvokesConcurrent",
          "-Djava.awt.headless=true",
          "--enable-native-access=ALL-UNNAMED");

  private final List<JavaProcess> processes = new ArrayList<>();
  private final List<HostPort> brokers = new ArrayList<>();
  private final List<HostPort> controllers = new ArrayList<>();
  private final Hosts hosts;
  private final Path directory;
  private final List<String> flags = new ArrayList<>();
  private final @Nullable NodeKeys keys;
  private Duration startTime = Duration.ZERO;

  private KafkaServer(
      Path directory, List<String> heapFlags, Hosts hosts, @Nullable NodeKeys keys) {
    this.directory = directory;
    this.hosts = hosts;
    this.keys = keys;
    flags.addAll(heapFlags);
    flags.addAll(FLAGS);
  }

  /// Formats a directory and starts a broker on it.
  static KafkaServer start(Path directory, List<String> heapFlags)
      throws IOException, InterruptedException {
    return start(directory, heapFlags, 1);
  }

  /// As many brokers, each a controller too, as one cluster.
  static KafkaServer start(Path directory, List<String> heapFlags, int nodes)
      throws IOException, InterruptedException {
    return start(directory, heapFlags, Hosts.loopback(nodes), null);
  }

  /// On any hosts.
  ///
  /// @param keys for mutual TLS between brokers and between controllers; null for plaintext
  static KafkaServer start(
      Path directory, List<String> heapFlags, Hosts hosts, @Nullable NodeKeys keys)
      throws IOException, InterruptedException {
    KafkaServer server = new KafkaServer(directory, heapFlags, hosts, keys);
    try {
      server.begin();
      return server;
    } catch (RuntimeException | IOException | InterruptedException e) {
      server.close();
      throw e;
    }
  }

  private void begin() throws IOException, InterruptedException {
    int nodes = hosts.count();
    for (int id = 1; id <= nodes; id++) {
      brokers.add(new HostPort(hosts.address(id), FreePorts.next()));
      controllers.add(new HostPort(hosts.address(id), FreePorts.next()));
    }
    String clusterId = Uuid.randomUuid().toString();
    for (int id = 1; id <= nodes; id++) {
      Path config = config(id);
      JavaProcess.start(
              "Kafka's format",
              List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"),
              ClassPaths.kafka(),
              "kafka.tools.StorageTool",
              List.of("format", "-t", clusterId, "-c", config.toString()),
              directory.resolve("format-" + id + ".log"))
          .awaitSuccess(FORMAT_LIMIT);
    }
    long beganNanos = System.nanoTime();
    for (int id = 1; id <= nodes; id++) {
      processes.add(launch(id));
    }
    for (int id = 1; id <= nodes; id++) {
      awaitAnswer(id, beganNanos);
    }
    startTime = Duration.ofNanos(System.nanoTime() - beganNanos);
  }

  private JavaProcess launch(int id) throws IOException {
    return JavaProcess.start(
        "Kafka",
        hosts.enter(id),
        flags,
        ClassPaths.kafka(),
        "kafka.Kafka",
        List.of(directory.resolve("server-" + id + ".properties").toString()),
        directory.resolve("kafka-" + id + ".log"));
  }

  /// SIGKILL of one broker; returns when it is gone.
  void kill(int id) throws InterruptedException {
    ProcessHandle broker = processes.get(id - 1).handle();
    broker.destroyForcibly();
    try {
      broker.onExit().get(STOP_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new BenchException("Kafka's broker " + id + " does not die", e);
    }
  }

  /// Starts a broker that was killed, and waits until it is one of the cluster again.
  void restart(int id) throws IOException, InterruptedException {
    long beganNanos = System.nanoTime();
    processes.set(id - 1, launch(id));
    awaitAnswer(id, beganNanos);
  }

  private Path config(int id) throws IOException {
    Path file = directory.resolve("server-" + id + ".properties");
    int nodes = hosts.count();
    List<String> voters = new ArrayList<>();
    for (int i = 0; i < nodes; i++) {
      voters.add((i + 1) + "@" + controllers.get(i));
    }
    String listeners = "";
    String settings = "";
    if (keys != null) {
      listeners = ",SSL://" + hosts.address(id) + ":" + FreePorts.next();
      settings = keys.kafkaSettings(id);
    }
    Files.writeString(
        file,
        """
        process.roles=broker,controller
        node.id=%4$d
        controller.quorum.voters=%5$s
        listeners=PLAINTEXT://%1$s,CONTROLLER://%2$s%8$s
        advertised.listeners=PLAINTEXT://%1$s%8$s
        controller.listener.names=CONTROLLER
        listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:%10$s
        inter.broker.listener.name=%10$s
        log.dirs=%3$s
        default.replication.factor=%6$d
        min.insync.replicas=%7$d
        offsets.topic.replication.factor=%6$d
        transaction.state.log.replication.factor=%6$d
        transaction.state.log.min.isr=%7$d
        share.coordinator.state.topic.replication.factor=%6$d
        share.coordinator.state.topic.min.isr=%7$d
        auto.create.topics.enable=false
        # Deleted topics free their space at once, so that rounds start alike.
        log.segment.delete.delay.ms=0
        %9$s
        """
            .formatted(
                brokers.get(id - 1),
                controllers.get(id - 1),
                directory.resolve("data-" + id),
                id,
                String.join(",", voters),
                nodes,
                nodes / 2 + 1,
                listeners,
                settings,
                keys == null ? "PLAINTEXT" : "SSL"));
    return file;
  }

  private void awaitAnswer(int id, long beganNanos) throws InterruptedException {
    JavaProcess process = processes.get(id - 1);
    HostPort broker = brokers.get(id - 1);
    while (!isListening(broker)) {
      if (!process.isAlive()) {
        throw new BenchException("Kafka ended before it was ready" + process.tail());
      }
      if (System.nanoTime() - beganNanos > START_LIMIT.toNanos()) {
        throw new BenchException("Kafka was not ready in " + START_LIMIT + process.tail());
      }
      Thread.sleep(POLL_MILLIS);
    }
    try (Admin admin =
        Admin.create(Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, broker.toString()))) {
      while (admin.describeCluster().nodes().get(START_LIMIT.toSeconds(), TimeUnit.SECONDS).size()
          < brokers.size()) {
        if (System.nanoTime() - beganNanos > START_LIMIT.toNanos()) {
          throw new BenchException("Kafka did not form a cluster in " + START_LIMIT);
        }
        Thread.sleep(POLL_MILLIS);
      }
    } catch (ExecutionException | TimeoutException e) {
      throw new BenchException("Kafka does not answer: " + e + process.tail(), e);
    }
  }

  private static boolean isListening(HostPort broker) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(broker.host(), broker.port()), 100);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public String bootstrap() {
    return brokers.stream().map(HostPort::toString).collect(Collectors.joining(","));
  }

  @Override
  public long pid() {
    return processes.getFirst().pid();
  }

  @Override
  public List<Long> pids() {
    return processes.stream().map(JavaProcess::pid).toList();
  }

  @Override
  public Duration startTime() {
    return startTime;
  }

  @Override
  public void close() {
    // The last broker of a cluster would wait in vain for a controller's consent.
    int seconds = hosts.count() == 1 ? STOP_SECONDS : 0;
    processes.forEach(process -> Children.end(process.handle(), seconds));
  }
}
