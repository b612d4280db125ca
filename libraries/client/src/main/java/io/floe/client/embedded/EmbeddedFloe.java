package io.floe.client.embedded;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.actors.node.FloeNode;
import io.floe.actors.node.HostPort;
import io.floe.actors.node.NodeConfig;
import io.floe.actors.node.NodeStartException;
import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.ConfigUpdate;
import io.floe.api.admin.TopicSpec;
import io.floe.api.group.GroupAdmin;
import io.floe.api.spi.ListenException;
import io.floe.client.ClientLog;
import io.floe.model.metadata.FeatureLevel;
import io.floe.server.Server;
import io.floe.server.ServerSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/// A whole node inside of this process, which keeps everything below one directory.
///
/// ```
/// try (EmbeddedFloe floe = EmbeddedFloe.start(Path.of("data"))) {
///   floe.createTopic("orders", 3);
///   ConsumerSettings.create(floe.system(), floe.log(), …)
/// }
/// ```
///
/// It is a cluster of one, or, by [EmbeddedFloeSettings#withCluster], a node of a larger one. It
/// has a native listener on a free port, for clients in other processes. With `floe-gateway` on the
/// class path it has consumer groups and, by [EmbeddedFloeSettings#withKafka], a Kafka listener; a
/// node of a larger cluster always has both.
///
/// A node that the others gave up, after a long pause for example, has ended: `node().whenFailed()`
/// tells so with a [io.floe.actors.node.NodeRejoinException]; close it and start it again.
///
/// The JVM needs the flags of `config/jvm.options`; the start says which are missing.
///
/// Thread-safety: any thread; [#start], [#createTopic], [#configureGroup], [#finalizeUpgrade] and
/// [#close] block.
public final class EmbeddedFloe implements AutoCloseable {
  private static final int CLUSTER_REPLICATION_FACTOR = 3;

  private final Server server;
  private final int replicationFactor;
  private final FloeNode node;
  private final ClientLog log;

  private EmbeddedFloe(Server server, int replicationFactor) {
    this.server = server;
    this.replicationFactor = replicationFactor;
    this.node = server.node();
    this.log = ClientLog.of(node.log());
  }

  /// Starts a cluster of one, new or with what the directory holds.
  public static EmbeddedFloe start(Path dataDir) throws NodeStartException {
    return start(EmbeddedFloeSettings.of(dataDir));
  }

  /// Starts a node, new or with what its directory holds.
  ///
  /// @throws NodeStartException with what is wrong and what to do
  public static EmbeddedFloe start(EmbeddedFloeSettings settings) throws NodeStartException {
    HostPort kafka = kafkaAddress(settings);
    // Several embedded nodes may share the application's configuration, so it sets no addresses.
    ServerSettings server =
        new ServerSettings(
                settings.dataDir(),
                settings.nodeId(),
                settings.cluster(),
                settings.seeds(),
                false,
                new HostPort(settings.cluster().host(), 0),
                kafka != null,
                NodeConfig.of(settings.config().withFallback(ofProgram())))
            .withNative("")
            .withWalrus("");
    try {
      return new EmbeddedFloe(
          Server.start(kafka == null ? server : server.withKafka(kafka)),
          settings.seeds().isEmpty() ? 1 : CLUSTER_REPLICATION_FACTOR);
    } catch (ListenException | IllegalArgumentException e) {
      throw new NodeStartException(String.valueOf(e.getMessage()), e);
    }
  }

  /// Where Kafka clients connect; null for nowhere. In a cluster they must reach every node: one
  /// that they cannot reach would write partitions without a leader for them, and coordinate groups
  /// that nobody finds.
  private static @Nullable HostPort kafkaAddress(EmbeddedFloeSettings settings) {
    boolean isAlone = settings.seeds().isEmpty();
    return settings.kafka() != null || isAlone
        ? settings.kafka()
        : new HostPort(settings.cluster().host(), 0);
  }

  /// What the program's `application.conf` and system properties say of Floe. Without the defaults
  /// that [ConfigFactory#load] puts behind them: they would hide those of a node.
  private static Config ofProgram() {
    return ConfigFactory.defaultOverrides()
        .withFallback(ConfigFactory.defaultApplication())
        .resolveWith(ConfigFactory.load())
        .withOnlyPath("floe");
  }

  /// For settings of sources and sinks in this process.
  public ClientLog log() {
    return log;
  }

  /// Where streams of this process may run.
  public ActorSystem<?> system() {
    return node.system();
  }

  /// The node, for what is not here.
  public FloeNode node() {
    return node;
  }

  /// `host:port` for [io.floe.client.ClientSettings#connect] in other processes.
  public String bootstrap() {
    return String.valueOf(server.listeners().nativeClients());
  }

  /// `host:port` for Kafka clients; null when a node that is alone has no listener for them.
  public @Nullable String kafka() {
    return Objects.toString(server.listeners().kafka(), null);
  }

  /// Makes a topic with the default settings, if there is none of this name.
  public void createTopic(String name, int partitions) {
    createTopic(name, partitions, Map.of());
  }

  /// Makes a topic, if there is none of this name; it can be used at once. In a cluster it has
  /// three replicas, or as many as there are nodes.
  ///
  /// Errors: `IllegalArgumentException` with the reason when it is refused.
  ///
  /// @param configs by Kafka's names
  public void createTopic(String name, int partitions, Map<String, String> configs) {
    if (node.log().log().metadata().topic(name) != null) {
      return;
    }
    AdminResult reply;
    try {
      reply =
          node.log()
              .admin()
              .createTopic(
                  Caller.NODE, TopicSpec.of(name, partitions, replicationFactor, configs), false)
              .toCompletableFuture()
              .join();
    } catch (CompletionException e) {
      throw new IllegalStateException("it is not known whether topic " + name + " was made", e);
    }
    if (reply instanceof AdminResult.Refused refused
        && node.log().log().metadata().topic(name) == null) {
      throw new IllegalArgumentException("topic " + name + ": " + refused.message());
    }
  }

  /// Sets configs of a group, which need not exist, as `floe group alter` does.
  ///
  /// Errors: `IllegalArgumentException` with the reason when a name or a value is refused;
  /// `IllegalStateException` without `floe-gateway`, or if the outcome is unknown.
  ///
  /// @param configs by Kafka's names, such as `share.auto.offset.reset`
  public void configureGroup(String groupId, Map<String, String> configs) {
    GroupAdmin groups = node.log().groups().admin();
    if (groups == null) {
      throw new IllegalStateException("groups need floe-gateway on the class path");
    }
    List<ConfigUpdate> updates =
        configs.entrySet().stream()
            .map(config -> new ConfigUpdate(config.getKey(), config.getValue()))
            .toList();
    AdminResult reply;
    try {
      reply =
          groups.alterConfigs(Caller.NODE, groupId, updates, false).toCompletableFuture().join();
    } catch (CompletionException e) {
      throw new IllegalStateException(
          "it is not known whether group " + groupId + " was configured", e);
    }
    if (reply instanceof AdminResult.Refused refused) {
      throw new IllegalArgumentException("group " + groupId + ": " + refused.message());
    }
  }

  /// Raises the cluster's feature level to the highest of this release, as `floe cluster upgrade
  /// finalize` does. Older releases cannot open the data afterwards. Does nothing if the cluster
  /// has that level, as a new one does. Level 5 starts to compact the topics whose `cleanup.policy`
  /// has `compact`; the node first logs their names.
  ///
  /// Errors: `IllegalStateException` if a node is down or runs an older release, or if the outcome
  /// is unknown. The call can be repeated.
  public void finalizeUpgrade() {
    AdminResult reply;
    try {
      reply =
          node.log()
              .admin()
              .finalizeUpgrade(Caller.NODE, FeatureLevel.HIGHEST.number(), false)
              .toCompletableFuture()
              .join();
    } catch (CompletionException e) {
      throw new IllegalStateException("it is not known whether the upgrade was finalized", e);
    }
    if (reply instanceof AdminResult.Refused refused) {
      throw new IllegalStateException("the upgrade cannot be finalized: " + refused.message());
    }
  }

  /// Stops the node. What is acknowledged stays.
  @Override
  public void close() {
    server.close();
    log.close();
  }
}
