package io.floe.testcluster;

import static org.awaitility.Awaitility.await;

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
import io.floe.server.Server;
import io.floe.server.ServerSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A cluster of whole nodes in this JVM, with ids from 1. Each has a Kafka and a native listener on
/// loopback.
///
/// Each cluster has its own ports and its own temporary directory, so several can run at once. A
/// subclass adds what this module cannot depend on, such as HTTP listeners.
///
/// Thread-safety: any thread, but only one at a time may start or stop a given node.
public class InProcessCluster implements AutoCloseable {
  private static final HostPort ANY_PORT = new HostPort("127.0.0.1", 0);
  private static final int VOTERS_MAX = 3;

  /// The nodes share a JVM, so one long garbage collection silences them all. It must not move
  /// leaders under a test. A stopped node is noticed at once, because its port refuses connections.
  private static final Config PATIENT =
      ConfigFactory.parseString("floe.replication.peer-timeout = 20 s");

  private final Path directory;
  private final Settings overrides;
  private final List<HostPort> addresses;
  private final Map<Integer, Server> servers = new ConcurrentSkipListMap<>();

  /// Gives the settings of a node, and may write files for it.
  @FunctionalInterface
  public interface Settings {
    Config of(int id, Path files) throws IOException;

    /// Parses HOCON in which `{id}` stands for the id of each node.
    static Settings parse(String text) {
      return (id, _) -> ConfigFactory.parseString(text.replace("{id}", Integer.toString(id)));
    }
  }

  /// Starts no node yet.
  protected InProcessCluster(int size, Settings settings) {
    overrides = settings;
    addresses = FreePorts.addresses(size);
    try {
      directory = Files.createTempDirectory("floe-test-cluster");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns when all nodes know each other, vote and find the cluster healthy.
  ///
  /// @param settings see [Settings#parse]
  public static InProcessCluster start(int size, String settings) {
    InProcessCluster cluster = new InProcessCluster(size, Settings.parse(settings));
    cluster.form();
    return cluster;
  }

  /// One node. Returns as soon as it accepts clients; it need not become healthy.
  public static InProcessCluster startAlone(String settings) {
    return startAlone(Settings.parse(settings));
  }

  public static InProcessCluster startAlone(Settings settings) {
    InProcessCluster cluster = new InProcessCluster(1, settings);
    cluster.startAll();
    return cluster;
  }

  /// The settings of a node like those of this class, for a test that must start it in another way.
  ///
  /// @param addresses the cluster addresses of the nodes, in the order of their ids
  public static ServerSettings serverSettings(
      Path dataDir, int id, List<HostPort> addresses, Config overrides) {
    Config config = NodeConfig.of(overrides.withFallback(PATIENT));
    return new ServerSettings(
            dataDir, id, addresses.get(id - 1), addresses, false, ANY_PORT, true, config)
        .withKafka(ANY_PORT);
  }

  /// Starts all nodes at once. If one fails, the cluster is closed.
  protected final void startAll() {
    closeOnFailure(
        () -> together(IntStream.rangeClosed(1, addresses.size()).boxed().toList(), this::start));
  }

  /// As [#startAll], and then waits as [#start(int, String)] does.
  protected final void form() {
    startAll();
    closeOnFailure(
        () ->
            await("the cluster forms")
                .dontCatchUncaughtExceptions() // They may belong to another cluster.
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50))
                .atMost(Duration.ofMinutes(2))
                .until(this::obstacles, List::isEmpty));
  }

  private void closeOnFailure(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      try {
        close();
      } catch (RuntimeException also) {
        e.addSuppressed(also);
      }
      throw e;
    }
  }

  /// Why the cluster has not formed yet.
  private List<String> obstacles() {
    List<String> obstacles = new ArrayList<>();
    for (int id : running()) {
      LogService node = node(id);
      int known = node.log().metadata().nodes().size();
      if (known != addresses.size() || !server(id).node().isMember()) {
        return List.of("node " + id + " is joining, and knows " + known + " nodes");
      }
      node.admin().health(Caller.NODE).toCompletableFuture().join().findings().stream()
          .filter(finding -> finding.severity() != ClusterHealth.Severity.INFO)
          .forEach(finding -> obstacles.add("node " + id + " finds: " + finding.what()));
      long voters =
          node.admin().cluster(Caller.NODE).toCompletableFuture().join().members().stream()
              .filter(ClusterView.Member::isVoter)
              .count();
      if (voters != Math.min(addresses.size(), VOTERS_MAX)) {
        obstacles.add("node " + id + " counts " + voters + " voters");
      }
      if (!obstacles.isEmpty()) {
        break;
      }
    }
    return obstacles;
  }

  /// Starts a stopped node again, with its data and its cluster address.
  public final void start(int id) {
    if (servers.containsKey(id)) {
      throw new IllegalStateException("node " + id + " is already running");
    }
    try {
      Config config = overrides.of(id, Files.createDirectories(files(id)));
      servers.put(id, launch(id, serverSettings(dataDir(id), id, addresses, config)));
    } catch (NodeStartException | IOException e) {
      throw new IllegalStateException("node " + id + " did not start", e);
    }
  }

  /// Starts one node. A subclass may change its settings, or start more beside it.
  protected Server launch(int id, ServerSettings settings) throws NodeStartException, IOException {
    return Server.start(settings);
  }

  /// Stops a node in order. Its data stays.
  public void stop(int id) {
    Server server = server(id);
    servers.remove(id);
    server.close();
  }

  /// The ids of the nodes that are not stopped.
  public final List<Integer> running() {
    return List.copyOf(servers.keySet());
  }

  public final Server server(int id) {
    Server server = servers.get(id);
    if (server == null) {
      throw new IllegalStateException("node " + id + " is not running");
    }
    return server;
  }

  /// The node's own API, which checks no caller.
  public final LogService node(int id) {
    return server(id).node().log();
  }

  /// Where the nodes bind their cluster ports, in the order of their ids.
  protected final List<HostPort> addresses() {
    return addresses;
  }

  public final Path dataDir(int id) {
    return directory.resolve("node-" + id);
  }

  /// The directory that [Settings] got.
  public final Path files(int id) {
    return directory.resolve("files-" + id);
  }

  /// The Kafka listeners of the running nodes, as the value of `bootstrap.servers`.
  public final String bootstrap() {
    return listeners(server -> server.listeners().kafka());
  }

  /// The native listeners of the running nodes, separated by commas.
  public final String nativeBootstrap() {
    return listeners(server -> server.listeners().nativeClients());
  }

  private String listeners(Function<Server, @Nullable HostPort> address) {
    return servers.values().stream()
        .map(server -> String.valueOf(address.apply(server)))
        .collect(Collectors.joining(","));
  }

  /// Stops all nodes at once, and deletes their files.
  @Override
  public void close() {
    together(running(), this::stop);
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The first failure interrupts the other actions, since a starting node waits for its peers.
  private static void together(List<Integer> ids, IntConsumer action) {
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      CompletionService<Integer> ended = new ExecutorCompletionService<>(threads);
      for (int id : ids) {
        var _ = ended.submit(() -> action.accept(id), id);
      }
      try {
        for (int i = 0; i < ids.size(); i++) {
          ended.take().get();
        }
      } catch (ExecutionException e) {
        throw new IllegalStateException(e.getCause());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted while nodes started or stopped", e);
      } finally {
        threads.shutdownNow();
      }
    }
  }
}
