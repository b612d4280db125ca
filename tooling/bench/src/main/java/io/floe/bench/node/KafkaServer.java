package io.floe.bench.node;

import io.floe.actors.node.FreePorts;
import io.floe.bench.BenchException;
import java.io.IOException;
import java.net.InetAddress;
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

/// Kafka as combined brokers and controllers, one or several, with the settings and JVM flags that
/// its own scripts use.
final class KafkaServer implements Server {
  static final String NAME = "Kafka";
  static final List<String> HEAP_FLAGS = List.of("-Xms1g", "-Xmx1g");
  private static final Duration START_LIMIT = Duration.ofSeconds(60);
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
  private final List<Integer> brokerPorts = new ArrayList<>();
  private final List<Integer> controllerPorts = new ArrayList<>();
  private final Path directory;
  private final List<String> flags = new ArrayList<>();
  private String moreListeners = "";
  private String moreSettings = "";
  private Duration startTime = Duration.ZERO;

  private KafkaServer(Path directory, List<String> heapFlags) {
    this.directory = directory;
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
    return start(new KafkaServer(directory, heapFlags), nodes);
  }

  /// One broker with a second listener, which has TLS.
  ///
  /// @param keyStore PEM, with the key and the certificate
  static KafkaServer startWithTls(Path directory, List<String> heapFlags, int port, Path keyStore)
      throws IOException, InterruptedException {
    KafkaServer server = new KafkaServer(directory, heapFlags);
    server.moreListeners = ",SSL://127.0.0.1:" + port;
    server.moreSettings =
        """
        listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SSL:SSL
        ssl.keystore.type=PEM
        ssl.keystore.location=%s
        """
            .formatted(keyStore);
    return start(server, 1);
  }

  private static KafkaServer start(KafkaServer server, int nodes)
      throws IOException, InterruptedException {
    try {
      server.begin(nodes);
      return server;
    } catch (RuntimeException | IOException | InterruptedException e) {
      server.close();
      throw e;
    }
  }

  private void begin(int nodes) throws IOException, InterruptedException {
    for (int i = 0; i < nodes; i++) {
      brokerPorts.add(FreePorts.next());
      controllerPorts.add(FreePorts.next());
    }
    String clusterId = Uuid.randomUuid().toString();
    for (int id = 1; id <= nodes; id++) {
      Path config = config(id);
      JavaProcess.start(
              "Kafka's format",
              List.of("-Xmx256m"),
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
    int nodes = brokerPorts.size();
    List<String> voters = new ArrayList<>();
    for (int i = 0; i < nodes; i++) {
      voters.add((i + 1) + "@127.0.0.1:" + controllerPorts.get(i));
    }
    Files.writeString(
        file,
        """
        process.roles=broker,controller
        node.id=%4$d
        controller.quorum.voters=%5$s
        listeners=PLAINTEXT://127.0.0.1:%1$d,CONTROLLER://127.0.0.1:%2$d%8$s
        advertised.listeners=PLAINTEXT://127.0.0.1:%1$d%8$s
        controller.listener.names=CONTROLLER
        inter.broker.listener.name=PLAINTEXT
        log.dirs=%3$s
        default.replication.factor=%6$d
        min.insync.replicas=%7$d
        offsets.topic.replication.factor=%6$d
        transaction.state.log.replication.factor=%6$d
        transaction.state.log.min.isr=%7$d
        share.coordinator.state.topic.replication.factor=1
        share.coordinator.state.topic.min.isr=1
        auto.create.topics.enable=false
        # Deleted topics free their space at once, so that rounds start alike.
        log.segment.delete.delay.ms=0
        %9$s
        """
            .formatted(
                brokerPorts.get(id - 1),
                controllerPorts.get(id - 1),
                directory.resolve("data-" + id),
                id,
                String.join(",", voters),
                nodes,
                nodes / 2 + 1,
                moreListeners,
                moreSettings));
    return file;
  }

  private void awaitAnswer(int id, long beganNanos) throws InterruptedException {
    JavaProcess process = processes.get(id - 1);
    int port = brokerPorts.get(id - 1);
    while (!isListening(port)) {
      if (!process.isAlive()) {
        throw new BenchException("Kafka ended before it was ready" + process.tail());
      }
      if (System.nanoTime() - beganNanos > START_LIMIT.toNanos()) {
        throw new BenchException("Kafka was not ready in " + START_LIMIT + process.tail());
      }
      Thread.sleep(POLL_MILLIS);
    }
    try (Admin admin =
        Admin.create(Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, "127.0.0.1:" + port))) {
      while (admin.describeCluster().nodes().get(START_LIMIT.toSeconds(), TimeUnit.SECONDS).size()
          < brokerPorts.size()) {
        if (System.nanoTime() - beganNanos > START_LIMIT.toNanos()) {
          throw new BenchException("Kafka did not form a cluster in " + START_LIMIT);
        }
        Thread.sleep(POLL_MILLIS);
      }
    } catch (ExecutionException | TimeoutException e) {
      throw new BenchException("Kafka does not answer: " + e + process.tail(), e);
    }
  }

  private static boolean isListening(int port) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 100);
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
    return brokerPorts.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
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
    processes.forEach(process -> Children.end(process.handle(), STOP_SECONDS));
  }
}
