package io.floe.actors.transit;

import io.floe.api.admin.ClusterHealth;
import io.floe.api.health.FindingSource;
import io.floe.api.jobs.Job;
import io.floe.api.jobs.Jobs;
import io.floe.api.jobs.Pace;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.consensus.replication.message.BlockRef;
import io.floe.consensus.transit.ParcelLimits;
import io.floe.consensus.transit.Route;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.TopicRecord;
import io.floe.storage.objects.ObjectStore;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Replication through the object store on one node. Without a store, its own batches go directly,
/// and it asks for whole batches whenever it is sent stubs.
///
/// Thread-safety: any thread; nothing blocks.
public final class Transit implements FindingSource, MetricSource {
  /// How long after its append a batch is sent as a stub.
  public static final long STUBS_KEPT_NANOS = TimeUnit.SECONDS.toNanos(2);

  /// Outlasts the clients' usual backoff of up to a second.
  private static final long DIRECT_AFTER_MOVE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final Pace UPKEEP = Pace.every(Duration.ofSeconds(1));

  private record WithStore(
      Parcels parcels, BlockLoader loader, Job probe, PagePool outgoing, PagePool incoming) {}

  private final NodeId self;
  private final TransitMetrics metrics = new TransitMetrics();
  private final RecentRoutes recent = new RecentRoutes();
  private volatile long directUntilNanos = System.nanoTime();
  private volatile MetadataState metadata;
  private volatile @Nullable WithStore running;

  public Transit(NodeId self, MetadataState metadata) {
    this.self = self;
    this.metadata = metadata;
  }

  /// Starts to use a store.
  ///
  /// @param store for transit alone, so that other requests cannot starve it; closed with `jobs`
  public void start(ObjectStore store, TransitSettings settings, Jobs jobs) {
    // Two halves, because two nodes whose own parcels took all memory could not load each other's.
    PagePool outgoing = new PagePool(settings.bufferBytes() / 2);
    PagePool incoming = new PagePool(settings.bufferBytes() / 2);
    ParcelStore objects = new ParcelStore(self, store, () -> metadata, metrics);
    ParcelLimits limits =
        ParcelLimits.of(settings.linger().toNanos(), settings.putTimeout().toNanos());
    Parcels parcels = new Parcels(objects, outgoing, limits, jobs);
    BlockLoader loader =
        new BlockLoader(
            objects,
            incoming,
            parcels,
            jobs,
            BlockLoader.TIMEOUT,
            Duration.ofNanos(STUBS_KEPT_NANOS));
    Job probe =
        jobs.repeat(
            "transit-probe",
            StoreProbeJob.PACE,
            new StoreProbeJob(objects, parcels, settings.putTimeout(), this::isStoreNeeded));
    running = new WithStore(parcels, loader, probe, outgoing, incoming);
    var _ =
        jobs.repeat(
            "transit",
            UPKEEP,
            () -> {
              loader.expire();
              recent.sample(metrics.totals(), System.nanoTime());
            });
    jobs.onClose(parcels::stop);
    jobs.onClose(store::close);
  }

  /// The first restore point writes the cluster's marker, and sweeps need restore points.
  private boolean isStoreNeeded() {
    return metadata.tiering().committedPoint() > 0 && hasTopics(metadata);
  }

  private static boolean hasTopics(MetadataState state) {
    return state.topics().stream().anyMatch(TopicRecord::hasStoreTransit);
  }

  public void applied(MetadataState state) {
    metadata = state;
  }

  /// Releases all parcels before a stopping node hands its partitions over.
  public void stop() {
    Parcels parcels = parcels();
    if (parcels != null) {
      parcels.stop();
    }
  }

  /// Null without a store.
  public @Nullable Parcels parcels() {
    WithStore current = running;
    return current == null ? null : current.parcels();
  }

  public boolean isInOtherRack(NodeId node) {
    MetadataState state = metadata;
    NodeRecord own = state.node(self);
    NodeRecord other = state.node(node);
    return own != null && other != null && own.isOutsideRack(other.rack());
  }

  MetadataState metadata() {
    return metadata;
  }

  /// Notes that a partition has a new open segment.
  ///
  /// @param before the metadata with the previous one
  public void opened(PartitionId id, MetadataState before) {
    TopicRecord topic = metadata.topic(id.topic());
    PartitionRecord old = before.partition(id);
    PartitionRecord now = metadata.partition(id);
    if (topic != null
        && topic.hasStoreTransit()
        && old != null
        && now != null
        && !now.last().writer().equals(old.last().writer())) {
      directUntilNanos = System.nanoTime() + DIRECT_AFTER_MOVE_NANOS;
    }
  }

  /// The nodes that should get a batch of a `store` topic through the store, in order: its replicas
  /// in other racks. There are none just after any such partition has changed its leader. Producers
  /// then repeat its batches one at a time, and each response would wait for the parcel of the
  /// request's other partitions.
  public List<NodeId> recipients(PartitionRecord partition) {
    if (System.nanoTime() - directUntilNanos < 0) {
      return List.of();
    }
    List<NodeId> nodes = new ArrayList<>(partition.last().replicas().size());
    for (ReplicaId replica : partition.last().replicas()) {
      if (isInOtherRack(replica.node())) {
        nodes.add(replica.node());
      }
    }
    Collections.sort(nodes);
    return nodes;
  }

  /// Copies the stubs of a frame, and starts to load their block.
  public ReceivedStubs receive(BlockRef block, ByteBuffer stubs) {
    return new ReceivedStubs(stubs, load(block));
  }

  /// See [BlockLoader#join].
  BlockLoader.@Nullable Load load(BlockRef block) {
    WithStore current = running;
    return current == null ? null : current.loader().join(block);
  }

  /// Counts a frame to a follower in another rack.
  ///
  /// @param sizeBytes of its whole batches
  public void sent(Route route, int sizeBytes) {
    metrics.sent(route, sizeBytes);
  }

  /// See [io.floe.api.admin.TieringStatus#transitBytes].
  public SortedMap<String, Long> recentBytes() {
    SortedMap<String, Long> named = new TreeMap<>();
    recent.bytes().forEach((route, bytes) -> named.put(TransitMetrics.name(route), bytes));
    return named;
  }

  @Override
  public List<ClusterHealth.Finding> findings() {
    MetadataState state = metadata;
    WithStore current = running;
    String problem = current == null ? null : current.probe().problem();
    ClusterHealth.Finding finding =
        hasTopics(state)
            ? TransitFindings.of(state, self, current != null, problem, recent.bytes())
            : null;
    return finding == null ? List.of() : List.of(finding);
  }

  @Override
  public void collect(MetricSink sink) {
    WithStore current = running;
    if (current != null) {
      metrics.collect(sink);
      sink.value(Metric.TRANSIT_STORE_IN_USE, current.parcels().avoidedFor() == null ? 1 : 0);
      sink.value(
          Metric.TRANSIT_BUFFER_BYTES,
          (double) (current.outgoing().usedBytes() + current.incoming().usedBytes()));
    }
  }
}
