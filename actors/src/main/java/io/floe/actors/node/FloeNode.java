package io.floe.actors.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import io.floe.actors.log.LogService;
import io.floe.actors.metadata.MetadataSettings;
import io.floe.actors.partition.PartitionDirectory;
import io.floe.actors.replication.DataPlane;
import io.floe.actors.tiering.TieringSettings;
import io.floe.api.jobs.Jobs;
import io.floe.consensus.raft.core.MemberId;
import io.floe.consensus.raft.core.RaftSettings;
import io.floe.consensus.replication.core.WriterSettings;
import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.TemporaryDirectories;
import io.floe.model.batch.NativeCodecs;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.KafkaEndpoint;
import io.floe.security.settings.SecuritySettings;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreDirectories;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.log.DirectoryLock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.cluster.typed.JoinSeedNodes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.jdk.javaapi.CollectionConverters;

/// A running node: its store, its actors, its log. The edges (Kafka gateway, Pekko Streams client)
/// are started beside it on [#log()].
///
/// Thread-safety: any thread; [#start] and [#close] block.
public final class FloeNode implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(FloeNode.class);

  /// Name of the actor system; the same on every node of a cluster.
  public static final String SYSTEM_NAME = "floe";

  /// For answers that the end of the node gave: they still have to reach the clients.
  private static final Duration LAST_ANSWERS = Duration.ofSeconds(1);

  /// What leaving the Pekko cluster may add to `floe.node.drain-timeout`.
  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(3);

  private static final Duration LISTENERS_OF_A_FAILED_NODE = Duration.ofSeconds(30);

  private final IdentityFile identity;
  private final NodeSettings settings;
  private final DirectoryLock lock;
  private final SegmentStore store;
  private final GenerationWriter generations;
  private final ActorSystem<NodeGuardian.Command> system;
  private final LogService service;
  private final CompletableFuture<Throwable> failed;
  private final PlaneInUse plane;
  private final Duration drainTimeout;
  private final AtomicBoolean isClosed;

  private FloeNode(
      IdentityFile identity,
      NodeSettings settings,
      DirectoryLock lock,
      SegmentStore store,
      GenerationWriter generations,
      ActorSystem<NodeGuardian.Command> system,
      LogService service,
      CompletableFuture<Throwable> failed,
      AtomicBoolean isClosed,
      PlaneInUse plane,
      Duration drainTimeout) {
    this.identity = identity;
    this.settings = settings;
    this.lock = lock;
    this.isClosed = isClosed;
    this.plane = plane;
    this.store = store;
    this.generations = generations;
    this.system = system;
    this.service = service;
    this.failed = failed;
    this.drainTimeout = drainTimeout;
  }

  /// Starts a node and returns when it serves: metadata recovered, left-over segments sealed,
  /// partitions open.
  ///
  /// @throws NodeStartException with what is wrong and what to do
  public static FloeNode start(NodeSettings settings) throws NodeStartException {
    return start(settings, List.of());
  }

  /// As [#start(NodeSettings)], with the advertised addresses of further Kafka listeners.
  public static FloeNode start(NodeSettings settings, List<KafkaEndpoint> namedListeners)
      throws NodeStartException {
    return start(settings, List.copyOf(namedListeners), SegmentStores::open);
  }

  /// How the store is opened.
  @FunctionalInterface
  interface StoreOpener {
    SegmentStore open(StoreSettings settings) throws StoreException;
  }

  @FunctionalInterface
  private interface DirectoriesOpener {
    SegmentStore open(StoreSettings settings, StoreDirectories directories) throws StoreException;
  }

  /// As [#start(NodeSettings)], with a store of the caller's choice: for tests that make it fail.
  static FloeNode start(NodeSettings given, StoreOpener opener) throws NodeStartException {
    return start(given, List.of(), (settings, _) -> opener.open(settings));
  }

  private static FloeNode start(
      NodeSettings given, List<KafkaEndpoint> namedListeners, DirectoriesOpener opener)
      throws NodeStartException {
    JvmFlags.check();
    NodeSettings settings = NodeAddresses.check(given);
    Config floe;
    StoreSettings storeSettings;
    StoreDirectories directories;
    try {
      Config whole = NodeConfig.of(settings.config());
      floe = MemoryBudgets.ofThisJvm().fitDirect(whole, false).getConfig("floe");
      storeSettings = StoreConfig.settings(settings.dataDir(), floe);
      directories = StoreConfig.directories(settings.dataDir(), floe);
    } catch (ConfigException | IllegalArgumentException e) {
      throw new NodeStartException("the configuration is wrong: " + e.getMessage(), e);
    }
    NodeIdentity.createDirectory(settings.dataDir());
    DirectoryLock lock = null;
    SegmentStore store = null;
    GenerationWriter writer = null;
    FloeNode started = null;
    try {
      lock = DirectoryLock.acquire(settings.dataDir());
      StoppedNode.requireNoPendingRecovery(settings.dataDir());
      SecurityRequirement.check(settings.dataDir(), floe.atKey("floe"));
      NodeIdentity.requireNumber(settings);
      NodeIdentity found = NodeIdentity.loadOrMake(settings.dataDir(), settings.nodeId());
      prepareMetadataDirectories(settings.dataDir());
      prepareCodecs(settings.dataDir());
      // Before the store opens, because that already moves and deletes segments.
      DirectoryGenerations generations = new DirectoryGenerations(settings.dataDir(), directories);
      generations.requireCurrent(found.clusterId());
      store = opener.open(storeSettings, directories);
      IdentityFile identity = new IdentityFile(settings.dataDir(), found, store.incarnation());
      writer = GenerationWriter.start(generations, identity::clusterId, GenerationWriter.INTERVAL);
      started = startActors(settings, namedListeners, identity, floe, lock, store, writer);
      return started;
    } catch (IOException e) {
      throw new NodeStartException("a directory of the node cannot be read: " + e, e);
    } catch (StoreException e) {
      throw new NodeStartException(String.valueOf(e.getMessage()), e);
    } catch (ConfigException e) {
      throw new NodeStartException("the configuration is wrong: " + e.getMessage(), e);
    } finally {
      if (started == null) {
        if (store != null) {
          store.close();
        }
        if (writer != null) {
          writer.close();
        }
        if (lock != null) {
          lock.close();
        }
      }
    }
  }

  private static void prepareMetadataDirectories(Path dataDir) throws NodeStartException {
    try {
      MetadataDirectories.prepare(dataDir);
    } catch (IOException e) {
      throw new NodeStartException(
          "the metadata directories in " + dataDir + " cannot be made: " + DurableFiles.reason(e),
          e);
    }
  }

  private static void prepareCodecs(Path dataDir) {
    if (!NativeCodecs.prepare(dataDir)) {
      log.warn(
          "snappy and zstd may be unavailable: their native libraries can be run neither from"
              + " java.io.tmpdir ({}) nor from the data directory; set java.io.tmpdir to a writable"
              + " directory that is not mounted noexec",
          TemporaryDirectories.standard());
    }
  }

  private static FloeNode startActors(
      NodeSettings settings,
      List<KafkaEndpoint> namedListeners,
      IdentityFile identity,
      Config floe,
      DirectoryLock lock,
      SegmentStore store,
      GenerationWriter generations)
      throws NodeStartException, StoreException, IOException {
    ProcessIncarnation lastStart = LastStart.read(settings.dataDir());
    Duration startTimeout = floe.getDuration("node.start-timeout");
    Duration drainTimeout = floe.getDuration("node.drain-timeout");
    PartitionDirectory directory = new PartitionDirectory();
    DataPlaneSettings dataPlane;
    SecuritySettings security;
    ClusterTls tls;
    SortedMap<String, String> topicDefaults;
    TieringSettings tiering;
    try {
      tiering = TieringSettings.of(floe.atKey("floe"));
      topicDefaults = ConfiguredTopicDefaults.read(floe);
      security = SecuritySettings.of(floe.atKey("floe"));
      dataPlane = DataPlaneSettings.of(floe.getConfig("replication"));
      tls = security.cluster() == null ? null : new ClusterTls(security);
    } catch (IllegalArgumentException e) {
      throw new NodeStartException("the configuration is wrong: " + e.getMessage(), e);
    }
    Jobs jobs = new Jobs(Thread.ofVirtual().factory());
    PlaneInUse plane = new PlaneInUse(dataPlane.keys(), security.reloadInterval());
    AtomicBoolean isClosed = new AtomicBoolean();
    CompletableFuture<LogService> ready = new CompletableFuture<>();
    CompletableFuture<Throwable> failed = new CompletableFuture<>();
    NodeGuardian.Parts parts =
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
            plane,
            floe.getBytes("partition.pending-bytes-max"),
            writerSettings(floe.getConfig("partition")),
            floe.getDuration("store.stall-max"),
            tiering,
            directory,
            ready,
            failed);
    ActorSystem<NodeGuardian.Command> system;
    try {
      Config config = systemConfig(settings, identity);
      system =
          tls == null
              ? ActorSystem.create(NodeGuardian.create(parts), SYSTEM_NAME, config)
              : ActorSystem.create(NodeGuardian.create(parts), SYSTEM_NAME, tls.setup(config));
    } catch (Exception e) {
      if (tls != null) {
        tls.close();
      }
      // Scala throws checked ones, too: a timeout of the network's start, say.
      throw new NodeStartException(
          "the actor system did not start on cluster address "
              + settings.cluster()
              + ": "
              + rootMessage(e),
          e);
    }
    var _ =
        system
            .getWhenTerminated()
            .whenComplete(
                (done, failure) -> {
                  directory.stopped();
                  // Without a cause from the node itself it was Pekko Cluster that removed it.
                  NodeRejoinException cause =
                      new NodeRejoinException(
                          "the actor system ended by itself, most likely because the cluster"
                              + " removed this node");
                  ready.completeExceptionally(cause);
                  if (!isClosed.get()) {
                    failed.complete(cause);
                  }
                });
    LogService service = null;
    try {
      TerminationDeadline.install(system);
      Cluster cluster = Cluster.get(system);
      if (identity.clusterId() == null || settings.isAlone()) {
        join(cluster, settings.seeds());
      } else {
        // The directory may belong to another cluster, or to one that has since been recovered.
        // Pekko would admit its node all the same, and the members would count it.
        var _ = identity.whenConfirmed().thenRun(() -> join(cluster, settings.seeds()));
      }
      if (!settings.isAlone()) {
        SeedProbe.start(system, settings.seeds(), tls, ready);
      }
      service = ready.get(startTimeout.toMillis(), TimeUnit.MILLISECONDS);
      StopNotices.serve(Objects.requireNonNull(plane.get()));
      if (tls != null) {
        service.metrics().register(tls.metrics());
      }
      return new FloeNode(
          identity,
          settings,
          lock,
          store,
          generations,
          system,
          service,
          failed,
          isClosed,
          plane,
          drainTimeout);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof NodeStartException refused
          ? refused
          : new NodeStartException("the node did not start: " + rootMessage(e), e);
    } catch (TimeoutException e) {
      throw new NodeStartException(
          "the node was not ready within floe.node.start-timeout = "
              + floe.getString("node.start-timeout"),
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new NodeStartException("the start was interrupted", e);
    } finally {
      if (service == null) {
        TerminationDeadline.terminate(system, LEAVE_TIMEOUT);
        plane.close();
        var _ = jobs.close(LAST_ANSWERS);
      }
    }
  }

  private static @Nullable String rack(String name) {
    return name.isBlank() ? null : name.strip();
  }

  private static void join(Cluster cluster, List<HostPort> seeds) {
    Address self = cluster.selfMember().address();
    List<Address> addresses =
        seeds.stream()
            .map(seed -> Address.apply(self.protocol(), self.system(), seed.uriHost(), seed.port()))
            .toList();
    if (addresses.stream().allMatch(self::equals)) {
      cluster.manager().tell(Join.create(self));
    } else {
      cluster.manager().tell(new JoinSeedNodes(CollectionConverters.asScala(addresses).toSeq()));
    }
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
    List<String> roles = new ArrayList<>(List.of("broker", NodeGuardian.ROLE + identity.nodeId()));
    if (whole.hasPath(NativeRole.CONFIG_PATH)) {
      roles.add(NativeRole.name(HostPort.parse(whole.getString(NativeRole.CONFIG_PATH))));
    }
    HostPort advertised = settings.advertisedCluster();
    boolean isFirstSeed =
        !settings.seeds().isEmpty() && settings.seeds().getFirst().equals(advertised);
    Map<String, Object> own =
        Map.of(
            "pekko.cluster.roles", roles,
            // A first seed would take the others' silence for their absence after so long: that is
            // the matter of FoundingTurn. Any other node asks them again.
            "pekko.cluster.seed-node-timeout", isFirstSeed ? "1000 d" : "2 s",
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

  public NodeId nodeId() {
    return identity.nodeId();
  }

  public String clusterId() {
    return Objects.requireNonNull(identity.clusterId());
  }

  public Path dataDir() {
    return settings.dataDir();
  }

  /// Where Pekko Cluster listens.
  public HostPort clusterAddress() {
    HostPort bind = settings.cluster();
    return bind.port() == 0 ? new HostPort(bind.host(), advertisedCluster().port()) : bind;
  }

  /// Where other nodes reach Pekko Cluster, and how seeds name this node.
  public HostPort advertisedCluster() {
    var address = Cluster.get(system).selfMember().address();
    return new HostPort(address.getHost().get(), address.getPort().get());
  }

  /// Where the data plane listens; null once the node is closed.
  public @Nullable HostPort dataAddress() {
    DataPlane running = plane.get();
    return running == null
        ? null
        : new HostPort(running.address().host(), running.address().port());
  }

  /// Where other nodes reach the data plane.
  public HostPort advertisedData() {
    HostPort bound = dataAddress();
    HostPort advertised = settings.advertisedData();
    return bound == null || advertised.port() != 0
        ? advertised
        : new HostPort(advertised.host(), bound.port());
  }

  /// `io_uring` or `file_channel`.
  public String ioName() {
    return store.ioName();
  }

  public LogService log() {
    return service;
  }

  /// The actor system, for streams that run in this process.
  public ActorSystem<?> system() {
    return system;
  }

  /// Whether every node that can be reached counts this one as a member of the Pekko cluster. Until
  /// then the others do not know how many they are: when one more goes, none of them has a
  /// majority.
  public boolean isMember() {
    Cluster cluster = Cluster.get(system);
    ClusterEvent.CurrentClusterState state = cluster.state();
    if (!cluster.selfMember().status().equals(MemberStatus.up())) {
      return false;
    }
    Set<Address> seenBy = state.getSeenBy();
    for (Member member : state.getMembers()) {
      if (!state.getUnreachable().contains(member) && !seenBy.contains(member.address())) {
        return false;
      }
    }
    return true;
  }

  /// Completes with the cause when the node stopped by itself because something failed for good.
  /// [#close] is still to be called.
  public CompletionStage<Throwable> whenFailed() {
    return failed;
  }

  /// Stops a node that has listeners: gives the partitions that it writes to others while it still
  /// serves, which spares clients the seconds until the node is missed, then closes the listeners,
  /// then itself.
  ///
  /// Listeners and node wait for the same appends, which may never reach their quorum. So
  /// `floe.node.drain-timeout` bounds all of it together, and a listener that still waits then gets
  /// its answers from the end of the node.
  ///
  /// @param closeListeners returns when clients have their answers; runs on a thread of its own
  public void closeAfter(Runnable closeListeners) {
    long deadlineNanos = System.nanoTime() + drainTimeout.toNanos();
    handOverPartitions();
    Thread listeners =
        Thread.ofPlatform().daemon().name("floe-close-listeners").start(closeListeners);
    join(listeners, deadlineNanos);
    close(deadlineNanos);
    // A node that failed is started again in the same process, on the ports that these still hold.
    Duration timeout = failed.isDone() ? LISTENERS_OF_A_FAILED_NODE : LAST_ANSWERS;
    join(listeners, System.nanoTime() + timeout.toNanos());
  }

  private static void join(Thread thread, long deadlineNanos) {
    try {
      var _ = thread.join(Duration.ofNanos(deadlineNanos - System.nanoTime()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Gives the partitions that this node writes to others, as far as there are others; returns
  /// within half of `floe.node.drain-timeout`.
  void handOverPartitions() {
    if (isClosed.get() || failed.isDone()) {
      return;
    }
    DataPlane running = plane.get();
    if (running != null) {
      StopNotices.send(running, nodeId(), service.log().metadata());
    }
    CountDownLatch done = new CountDownLatch(1);
    Duration timeout = drainTimeout.dividedBy(2);
    system.tell(new NodeShutdown.HandOverPartitions(System.nanoTime() + timeout.toNanos(), done));
    try {
      // The guardian keeps the time, unless it ends meanwhile.
      var _ = done.await(drainTimeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Stops: takes no more appends, waits for those in flight, leaves the cluster, closes the store.
  /// Idempotent. What is acknowledged stays; what is not is answered as unknown.
  @Override
  public void close() {
    close(System.nanoTime() + drainTimeout.toNanos());
  }

  private void close(long deadlineNanos) {
    if (isClosed.getAndSet(true)) {
      return;
    }
    CountDownLatch drained = new CountDownLatch(1);
    if (!failed.isDone()) {
      system.tell(new NodeShutdown.Drain(drained));
      // Where nothing hangs it takes milliseconds, which are there even if the listeners took all.
      long leftNanos = Math.max(deadlineNanos - System.nanoTime(), drainTimeout.toNanos() / 10);
      try {
        if (!drained.await(leftNanos, TimeUnit.NANOSECONDS)) {
          log.warn(
              "appends were still in flight after {}; they are answered as unknown", drainTimeout);
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    // Leaving may also use what the drain has left of its time.
    TerminationDeadline.terminate(
        system, LEAVE_TIMEOUT.plusNanos(Math.max(0, deadlineNanos - System.nanoTime())));
    plane.close();
    var _ = service.jobs().close(LAST_ANSWERS);
    store.close();
    generations.close();
    lock.close();
  }
}
