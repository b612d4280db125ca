package io.floe.gateway.walrus;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.actors.log.LogService;
import io.floe.actors.node.FloeNode;
import io.floe.actors.node.FreePorts;
import io.floe.actors.node.HostPort;
import io.floe.actors.node.NodeSettings;
import io.floe.actors.node.NodeStartException;
import io.floe.gateway.group.ConsumerGroups;
import io.floe.gateway.group.GroupSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Three whole nodes in this process, each with its groups. A node listens for Walrus clients from
/// the first one on.
final class WalrusCluster implements AutoCloseable {
  static final int NODES = 3;

  private final Path dir;
  private final Config config;
  private final List<HostPort> seeds = new ArrayList<>();
  private final Map<Integer, Running> nodes = new ConcurrentSkipListMap<>();

  private static final class Running {
    private final FloeNode node;
    private final ConsumerGroups groups;
    private final WalrusSettings settings;
    private @Nullable WalrusGateway gateway;

    Running(FloeNode node, ConsumerGroups groups, WalrusSettings settings) {
      this.node = node;
      this.groups = groups;
      this.settings = settings;
    }

    synchronized WalrusGateway gateway() throws IOException {
      WalrusGateway listening = gateway;
      if (listening == null) {
        listening =
            WalrusGateway.start(
                node.log(),
                settings,
                WalrusGateway.security(ConfigFactory.defaultReference()),
                groups.cursors(),
                WalrusGateway.bind(settings));
        gateway = listening;
      }
      return listening;
    }

    synchronized void close() {
      if (gateway != null) {
        gateway.close();
      }
      groups.close();
      node.close();
    }
  }

  WalrusCluster(Path dir, String settings) throws IOException {
    this.dir = dir;
    this.config =
        ConfigFactory.parseString(
            "floe.walrus.listen = \"127.0.0.1:0\", floe.groups.partitions = 3\n" + settings);
    seeds.addAll(FreePorts.addresses(NODES));
  }

  /// Starts all, at once.
  void start() {
    List<CompletableFuture<Void>> starting =
        IntStream.rangeClosed(1, NODES)
            .mapToObj(
                id ->
                    CompletableFuture.runAsync(
                        () -> start(id), task -> Thread.ofPlatform().start(task)))
            .toList();
    starting.forEach(CompletableFuture::join);
  }

  void start(int id) {
    try {
      FloeNode node =
          FloeNode.start(
              new NodeSettings(
                  dir.resolve("n" + id),
                  id,
                  seeds.get(id - 1),
                  seeds,
                  false,
                  new HostPort("127.0.0.1", 9_000 + id),
                  config));
      Config resolved = config.withFallback(ConfigFactory.defaultReference()).resolve();
      ConsumerGroups groups = ConsumerGroups.start(node.log(), GroupSettings.of(resolved));
      nodes.put(id, new Running(node, groups, WalrusSettings.of(resolved)));
    } catch (NodeStartException e) {
      throw new CompletionException(e);
    }
  }

  void stop(int id) {
    Objects.requireNonNull(nodes.remove(id)).close();
  }

  /// Stops all and starts them again.
  void restart() {
    close();
    start();
  }

  LogService log(int id) {
    return Objects.requireNonNull(nodes.get(id)).node.log();
  }

  WalrusClient client(int id) throws IOException {
    return new WalrusClient(Objects.requireNonNull(nodes.get(id)).gateway().boundAddress());
  }

  @Override
  public void close() {
    List<Running> all = List.copyOf(nodes.values());
    nodes.clear();
    // Not in the common pool: Pekko answers the questions that a node asks while it stops there.
    try (var closing = Executors.newVirtualThreadPerTaskExecutor()) {
      all.forEach(running -> closing.execute(running::close));
    }
  }
}
