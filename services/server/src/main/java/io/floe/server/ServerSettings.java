package io.floe.server;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.floe.actors.node.HostPort;
import io.floe.actors.node.MemoryBudgets;
import io.floe.actors.node.NodeSettings;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a [Server] is started with. The listeners take their addresses from the configuration; the
/// other components are those of [NodeSettings].
///
/// @param config the whole configuration, as `NodeConfig` resolves it
public record ServerSettings(
    Path dataDir,
    @Nullable Integer nodeId,
    HostPort cluster,
    List<HostPort> seeds,
    boolean foundCluster,
    HostPort data,
    boolean hasKafkaListener,
    Config config) {
  /// The value of `floe.native.listen` that turns the native listener off.
  public static final String OFF = "off";

  private static final String NATIVE_LISTEN = "floe.native.listen";

  public ServerSettings {
    seeds = List.copyOf(seeds);
  }

  public ServerSettings withKafka(HostPort address) {
    return with("floe.gateway.listen-host", address.host())
        .with("floe.gateway.listen-port", address.port());
  }

  /// Sets `floe.walrus.listen`: `HOST:PORT`, or empty for no listener.
  public ServerSettings withWalrus(String listen) {
    return with("floe.walrus.listen", listen);
  }

  /// Sets `floe.native.listen`: `HOST:PORT`, [#OFF], or empty for the default.
  public ServerSettings withNative(String listen) {
    return with(NATIVE_LISTEN, listen);
  }

  ServerSettings with(String path, Object value) {
    return withConfig(config.withValue(path, ConfigValueFactory.fromAnyRef(value)));
  }

  /// With budgets that fit into the memory of this JVM. It logs a warning if it lowers one.
  ///
  /// Errors: `IllegalArgumentException` if the node cannot run in that memory.
  public ServerSettings fittedToMemory() {
    MemoryBudgets memory = MemoryBudgets.ofThisJvm();
    Config fitted = memory.fitDirect(config, hasKafkaListener);
    return withConfig(hasNativeListener() ? memory.fitHeap(fitted) : fitted);
  }

  private ServerSettings withConfig(Config changed) {
    return new ServerSettings(
        dataDir, nodeId, cluster, seeds, foundCluster, data, hasKafkaListener, changed);
  }

  boolean hasNativeListener() {
    return !config.getString(NATIVE_LISTEN).equals(OFF);
  }

  /// Where the native listener binds; null if it is off. The default is a free port of the cluster
  /// host, which the other nodes can reach for their in-process streams.
  @Nullable HostPort nativeAddress() {
    String listen = config.getString(NATIVE_LISTEN);
    if (!hasNativeListener()) {
      return null;
    }
    try {
      return listen.isEmpty() ? new HostPort(cluster.host(), 0) : HostPort.parse(listen);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(NATIVE_LISTEN + ": " + e.getMessage() + ", nor " + OFF, e);
    }
  }

  NodeSettings node(HostPort advertisedKafka) {
    return new NodeSettings(
        dataDir, nodeId, cluster, seeds, foundCluster, data, advertisedKafka, config);
  }
}
