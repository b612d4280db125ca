package io.floe.actors.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import io.floe.actors.keys.KeyIndexes;
import io.floe.actors.log.LogService;
import io.floe.actors.metadata.MetadataSettings;
import io.floe.actors.partition.PartitionDirectory;
import io.floe.actors.replication.DataPlane;
import io.floe.actors.tiering.TieringSettings;
import io.floe.api.jobs.Jobs;
import io.floe.consensus.raft.core.MemberId;
import io.floe.consensus.raft.core.RaftSettings;
import io.floe.consensus.replication.core.WriterSettings;
import io.floe.model.ProcessIncarnation;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.KafkaEndpoint;
import io.floe.security.settings.SecuritySettings;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.jspecify.annotations.Nullable;

/// One start of a node: it opens the storage, starts the actors and waits until the node serves. A
/// start that fails leaves nothing running or open.
///
/// Thread-safety: none.
final class NodeStart {
  private final NodeSettings settings;
  private final Config floe;
  private final Jobs jobs;
  private final NodeStorage storage;
  private final @Nullable ClusterTls tls;
  private final NodeGuardian.Parts parts;

  static FloeNode run(
      NodeSettings given, List<KafkaEndpoint> namedListeners, NodeStorage.Opener opener)
      throws NodeStartException {
    JvmFlags.check();
    NodeSettings settings = DataAddressFamily.match(NodeAddresses.check(given));
    Config floe;
    try {
      Config whole = NodeConfig.of(settings.config());
      floe = MemoryBudgets.ofThisJvm().fitDirect(whole, false).getConfig("floe");
    } catch (ConfigException | IllegalArgumentException e) {
      throw misconfigured(e);
    }
    Jobs jobs = new Jobs(Thread.ofVirtual().factory());
    NodeStorage storage = null;
    FloeNode started = null;
    try {
      storage = NodeStorage.open(settings, floe, opener, jobs);
      started = new NodeStart(settings, namedListeners, floe, jobs, storage).startActors();
      return started;
    } catch (IOException e) {
      throw new NodeStartException("a directory of the node cannot be read: " + e, e);
    } catch (StoreException e) {
      throw new NodeStartException(String.valueOf(e.getMessage()), e);
    } catch (ConfigException e) {
      throw misconfigured(e);
    } finally {
      if (started == null) {
        var _ = jobs.close(NodeStop.JOBS_TIMEOUT_MAX);
        if (storage != null) {
          storage.close();
        }
      }
    }
  }

  private NodeStart(
      NodeSettings settings,
      List<KafkaEndpoint> namedListeners,
      Config floe,
      Jobs jobs,
      NodeStorage storage)
      throws NodeStartException, StoreException, IOException {
    this.settings = settings;
    this.floe = floe;
    this.jobs = jobs;
    this.storage = storage;
    ProcessIncarnation lastStart = LastStart.read(settings.dataDir());
    DataPlaneSettings dataPlane;
    SecuritySettings security;
    SortedMap<String, String> topicDefaults;
    TieringSettings tiering;
    try {
      tiering = TieringSettings.of(floe.atKey("floe"));
      topicDefaults = ConfiguredTopicDefaults.read(floe);
      security = SecuritySettings.of(floe.atKey("floe"));
      dataPlane = DataPlaneSettings.of(floe.getConfig("replication"));
      tls = security.cluster() == null ? null : new ClusterTls(jobs, security);
    } catch (IllegalArgumentException e) {
      throw misconfigured(e);
    }
    IdentityFile identity = storage.identity();
    SegmentStore store = storage.store();
    parts =
        new NodeGuardian.Parts(
            identity,
            metadataSettings(settings, floe.getConfig("metadata"), identity, store),
            settings.kafka(),
            namedListeners,
            settings.advertisedData(),
            rack(floe.getString("node.rack")),
            topicDefaults,
            store,
            jobs,
            lastStart,
            (clusterId, process, peers, onFailed) -> {
              LastStart.write(settings.dataDir(), process);
              return DataPlane.start(
                  dataPlane.transport(
                      identity.nodeId(), clusterId, process, settings.data(), peers),
                  onFailed);
            },
            dataPlane.goneAfter(),
            dataPlane.repairBytesPerSecond(),
            floe.getDuration("retention.check-interval"),
            floe.getDuration("metrics.refresh-interval"),
            dataPlane.scrub(settings.dataDir()),
            settings.dataDir().resolve(KeyIndexes.DIRECTORY),
            new DataPlaneHolder(jobs, dataPlane.keys(), security.reloadInterval()),
            floe.getBytes("partition.pending-bytes-max"),
            writerSettings(floe.getConfig("partition")),
            floe.getDuration("store.stall-max"),
            tiering,
            new PartitionDirectory(),
            new CompletableFuture<>(),
            new CompletableFuture<>());
  }

  private FloeNode startActors() throws NodeStartException {
    Duration startTimeout = floe.getDuration("node.start-timeout");
    Duration drainTimeout = floe.getDuration("node.drain-timeout");
    ActorSystem<NodeGuardian.Command> system = createSystem();
    NodeStop stop = new NodeStop(system, parts, storage, drainTimeout);
    var _ = system.getWhenTerminated().whenComplete((_, _) -> stop.actorsEnded());
    FloeNode started = null;
    try {
      TerminationDeadline.install(system);
      List<HostPort> peers =
          Stream.concat(
                  settings.seeds().stream(),
                  storage.identity().knownPeers().members().stream()
                      .map(member -> HostPort.parse(member.address())))
              .filter(peer -> !peer.equals(settings.advertisedCluster()))
              .distinct()
              .toList();
      if (!peers.isEmpty()) {
        SeedProbe.start(jobs, system, peers, tls, parts.ready());
      }
      LogService service = parts.ready().get(startTimeout.toMillis(), TimeUnit.MILLISECONDS);
      StopNotices.serve(Objects.requireNonNull(parts.plane().get()));
      if (tls != null) {
        service.metrics().register(tls.metrics());
      }
      started = new FloeNode(settings, system, parts, service, stop);
      return started;
    } catch (ExecutionException e) {
      throw startFailure(e);
    } catch (TimeoutException e) {
      throw new NodeStartException(
          "the node was not ready within floe.node.start-timeout = "
              + floe.getString("node.start-timeout"),
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new NodeStartException("the start was interrupted", e);
    } finally {
      if (started == null) {
        stop.endActors(Duration.ZERO);
      }
    }
  }

  static NodeStartException startFailure(ExecutionException stopped) {
    return stopped.getCause() instanceof NodeStartException refused
        ? refused
        : new NodeStartException("the node did not start: " + rootMessage(stopped), stopped);
  }

  private ActorSystem<NodeGuardian.Command> createSystem() throws NodeStartException {
    try {
      Config config = systemConfig(settings, storage.identity());
      Behavior<NodeGuardian.Command> guardian = NodeGuardian.create(parts);
      return tls == null
          ? ActorSystem.create(guardian, FloeNode.SYSTEM_NAME, config)
          : ActorSystem.create(guardian, FloeNode.SYSTEM_NAME, tls.setup(config));
    } catch (Exception e) {
      // Scala throws checked ones, too: a timeout of the network's start, say.
      throw new NodeStartException(
          "the actor system did not start on cluster address "
              + settings.cluster()
              + ": "
              + rootMessage(e),
          e);
    }
  }

  private static NodeStartException misconfigured(RuntimeException e) {
    return new NodeStartException("the configuration is wrong: " + e.getMessage(), e);
  }

  private static @Nullable String rack(String name) {
    return name.isBlank() ? null : name.strip();
  }

  private static Function<HostPort, MetadataSettings> metadataSettings(
      NodeSettings settings, Config metadata, IdentityFile identity, SegmentStore store) {
    MemberId self = new MemberId(identity.nodeId(), store.incarnation());
    FeatureLevel foundingLevel = MetadataSettings.foundingLevel(metadata);
    String dataHost = settings.advertisedData().host();
    return address ->
        new MetadataSettings(
            self,
            address.toString(),
            dataHost,
            settings.seeds().stream().map(HostPort::toString).toList(),
            settings.foundCluster(),
            metadata.getInt("voters"),
            foundingLevel,
            metadata.getDuration("tick"),
            metadata.getInt("snapshot-entries"),
            metadata.getDuration("replace-wiped-after"),
            RaftSettings.DEFAULT.withTailEntriesMax(metadata.getInt("tail-entries")));
  }

  private static WriterSettings writerSettings(Config partition) {
    return new WriterSettings(
        partition.getInt("inflight-batches-max"),
        partition.getBytes("inflight-bytes-max"),
        partition.getInt("roll-queue-batches-max"),
        partition.getBytes("roll-queue-bytes-max"));
  }

  private static Config systemConfig(NodeSettings settings, IdentityFile identity) {
    Config whole = NodeConfig.withPeerTimeoutForPekko(NodeConfig.of(settings.config()));
    // How the others find the metadata actor of a node by its id.
    List<String> roles =
        new ArrayList<>(
            List.of("broker", ClusterPortCalls.ROLE, NodeGuardian.ROLE + identity.nodeId()));
    if (whole.hasPath(NativeRole.CONFIG_PATH)) {
      roles.add(NativeRole.name(HostPort.parse(whole.getString(NativeRole.CONFIG_PATH))));
    }
    HostPort advertised = settings.advertisedCluster();
    Map<String, Object> own =
        Map.of(
            "pekko.cluster.roles", roles,
            // Pekko must neither ask again nor found a cluster by itself: PekkoJoin decides that.
            "pekko.cluster.seed-node-timeout", "20 d",
            "pekko.remote.artery.canonical.hostname", advertised.uriHost(),
            "pekko.remote.artery.canonical.port", advertised.port(),
            "floe.journal.dir", settings.dataDir().resolve(MetadataDirectories.JOURNAL).toString(),
            "floe.snapshot-store.dir",
                settings.dataDir().resolve(MetadataDirectories.SNAPSHOTS).toString());
    Map<String, Object> bind =
        advertised.equals(settings.cluster())
            ? Map.of()
            : Map.of(
                "pekko.remote.artery.bind.hostname", settings.cluster().uriHost(),
                "pekko.remote.artery.bind.port", settings.cluster().port());
    return ConfigFactory.parseMap(own)
        .withFallback(ConfigFactory.parseMap(bind))
        .withFallback(whole)
        .resolve();
  }

  private static String rootMessage(Throwable failure) {
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    return root.getMessage() == null ? root.toString() : root.getMessage();
  }
}
