package io.floe.http.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.actors.log.LogService;
import io.floe.actors.node.FreePorts;
import io.floe.actors.node.HostPort;
import io.floe.actors.node.NodeConfig;
import io.floe.actors.node.NodeStartException;
import io.floe.api.Caller;
import io.floe.api.admin.ClusterHealth;
import io.floe.api.admin.ClusterView;
import io.floe.http.HttpServer;
import io.floe.http.HttpSettings;
import io.floe.server.Server;
import io.floe.server.ServerSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Whole nodes in this JVM, with ids from 1, each with Kafka and HTTP listeners on loopback.
public final class TestCluster implements AutoCloseable {
  private final Path directory;
  private final Settings overrides;
  private final List<HostPort> seeds;
  private final Map<Integer, Node> nodes = new ConcurrentSkipListMap<>();

  private record Node(Server server, HttpServer http) {}

  /// Gives the settings of a node, and may write files for it.
  @FunctionalInterface
  public interface Settings {
    Config of(int id, Path files) throws IOException;
  }

  private static final class Shared {
    static final TestCluster CLUSTER =
        start(
            3,
            """
            # A pause of the machine must not move leaders under a test.
            floe.replication.peer-timeout = 20 s
            floe.metrics.refresh-interval = 250 ms
            floe.groups.kafka.group.initial.rebalance.delay.ms = 0
            """);

    static {
      Runtime.getRuntime().addShutdownHook(new Thread(CLUSTER::close));
    }
  }

  private TestCluster(int size, Settings settings) throws IOException {
    directory = Files.createTempDirectory("floe-http-test");
    overrides = settings;
    seeds = FreePorts.addresses(size);
  }

  /// Three nodes that all test classes share. A test uses names of its own, and must not stop,
  /// drain or remove a node.
  public static TestCluster shared() {
    return Shared.CLUSTER;
  }

  /// Returns when all nodes know each other and vote.
  ///
  /// @param settings in which `{id}` stands for the id of each node
  public static TestCluster start(int size, String settings) {
    return start(
        size, (id, _) -> ConfigFactory.parseString(settings.replace("{id}", Integer.toString(id))));
  }

  public static TestCluster start(int size, Settings settings) {
    TestCluster cluster;
    try {
      cluster = new TestCluster(size, settings);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    together(IntStream.rangeClosed(1, size).boxed().toList(), cluster::start);
    Eventually.holds(() -> cluster.nodes.keySet().forEach(id -> cluster.assertFormed(id, size)));
    return cluster;
  }

  /// One node, which need not become healthy.
  public static TestCluster startAlone(String settings) throws IOException {
    TestCluster cluster = new TestCluster(1, (_, _) -> ConfigFactory.parseString(settings));
    cluster.start(1);
    return cluster;
  }

  private void assertFormed(int id, int size) {
    LogService node = node(id);
    assertThat(node.log().metadata().nodes()).hasSize(size);
    ClusterHealth health = node.admin().health(Caller.NODE).toCompletableFuture().join();
    assertThat(health.findings()).allMatch(each -> each.severity() == ClusterHealth.Severity.INFO);
    assertThat(node.admin().cluster(Caller.NODE).toCompletableFuture().join().members())
        .filteredOn(ClusterView.Member::isVoter)
        .hasSize(Math.min(size, 3));
  }

  /// Starts a node, or a stopped one again.
  public void start(int id) {
    HostPort any = new HostPort("127.0.0.1", 0);
    try {
      Config config =
          NodeConfig.of(
              overrides
                  .of(id, Files.createDirectories(files(id)))
                  .withFallback(ConfigFactory.parseString("floe.http.listen = \"127.0.0.1:0\"")));
      ServerSettings settings =
          new ServerSettings(dataDir(id), id, seeds.get(id - 1), seeds, false, any, true, config);
      Server server = Server.start(settings.withKafka(any));
      HttpServer http = HttpServer.start(HttpSettings.of(config), new FakeDiagnostics(id));
      http.attach(server.api(), server.node()::isMember);
      nodes.put(id, new Node(server, http));
    } catch (NodeStartException | IOException e) {
      throw new IllegalStateException("node " + id + " did not start", e);
    }
  }

  public Path dataDir(int id) {
    return directory.resolve("node-" + id);
  }

  /// The directory that [Settings] got.
  public Path files(int id) {
    return directory.resolve("files-" + id);
  }

  public void stop(int id) {
    Node node = nodes.remove(id);
    node.http().drain();
    node.server().close();
    node.http().close();
  }

  /// The ids of the nodes that are not stopped.
  public List<Integer> running() {
    return List.copyOf(nodes.keySet());
  }

  public Client client(int id) {
    return new Client(nodes.get(id).http().address());
  }

  public HttpServer http(int id) {
    return nodes.get(id).http();
  }

  public Server server(int id) {
    return nodes.get(id).server();
  }

  public LogService node(int id) {
    return server(id).node().log();
  }

  /// The value of `bootstrap.servers`.
  public String bootstrap() {
    return nodes.values().stream()
        .map(node -> String.valueOf(node.server().listeners().kafka()))
        .collect(Collectors.joining(","));
  }

  @Override
  public void close() {
    together(List.copyOf(nodes.keySet()), this::stop);
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void together(List<Integer> ids, IntConsumer action) {
    ids.stream()
        .map(
            id ->
                CompletableFuture.runAsync(
                    () -> action.accept(id), task -> Thread.ofPlatform().start(task)))
        .toList()
        .forEach(CompletableFuture::join);
  }
}
