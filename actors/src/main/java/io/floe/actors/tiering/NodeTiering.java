package io.floe.actors.tiering;

import io.floe.actors.log.LogService;
import io.floe.actors.partition.PartitionDirectory;
import io.floe.actors.partition.PartitionShared;
import io.floe.actors.partition.Retention;
import io.floe.actors.partition.SegmentUploads;
import io.floe.actors.partition.UploadWatch;
import io.floe.actors.tiering.TieringMonitor.Activity;
import io.floe.api.admin.TieringAdmin;
import io.floe.api.jobs.Job;
import io.floe.api.jobs.Jobs;
import io.floe.api.jobs.Pace;
import io.floe.consensus.tiering.PartitionLeaders;
import io.floe.consensus.tiering.TieringException;
import io.floe.model.ObjectKey;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.WriterId;
import io.floe.storage.SegmentSpec;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.Scheduler;
import org.jspecify.annotations.Nullable;

/// Tiered storage on one node. Its work waits for the object store, so it runs as jobs instead of
/// actors. A node without `floe.tiering.url` starts none.
///
/// Thread-safety: any thread.
public final class NodeTiering {
  /// What it needs of its node.
  ///
  /// @param metadata the latest applied; it shows a command before its proposer gets the result
  public record Parts(
      PartitionShared shared,
      PartitionDirectory directory,
      Supplier<MetadataState> metadata,
      Scheduler scheduler,
      Retention.Rolls rolls,
      BooleanSupplier isDiskShort,
      boolean isSecured) {}

  private final Parts parts;
  private final @Nullable RemoteTier tier;
  private final NodeHost host;
  private final TieringMonitor monitor;
  private final TieringHealth health;
  private final TieringAdmin admin;
  private final UploadWatch watch = new UploadWatch(System::nanoTime);

  /// @param tier closed by [#stop]
  public NodeTiering(Parts parts, @Nullable RemoteTier tier) {
    this.parts = parts;
    this.tier = tier;
    host =
        new NodeHost(
            parts.metadata(),
            parts.shared().metadataLog(),
            parts.scheduler(),
            parts.shared().clock(),
            parts.isSecured());
    monitor = new TieringMonitor(host::isStopped);
    health = new TieringHealth(tier, host, monitor);
    admin =
        tier == null
            ? TieringAdmin.NONE
            : new NodeTieringAdmin(tier, host, monitor, health, parts.shared().transit());
  }

  public TieringAdmin admin() {
    return admin;
  }

  public void start(LogService node) {
    node.findings().register(health);
    node.metrics().register(health);
    LeaderRequests leaders = new LeaderRequests(parts, node, host);
    leaders.serve();
    if (tier != null) {
      node.findings().register(watch);
      node.metrics().register(watch);
      startJobs(tier, leaders);
    }
  }

  private void startJobs(RemoteTier tier, PartitionLeaders leaders) {
    Jobs jobs = tier.jobs;
    SegmentUploads uploads = uploads(tier);
    WriterId self = parts.shared().self();

    Evictor evictor = new Evictor(parts, tier, host, uploads, monitor);
    Job eviction = jobs.repeat("tiering-evict", Pace.ON_DEMAND, evictor);
    monitor.add(Activity.EVICTION, eviction);
    StoreCheck check = new StoreCheck(tier, host, monitor, eviction);
    monitor.add(Activity.STORE, jobs.repeat("tiering-store", StoreCheck.PACE, check));

    Uploader uploader = new Uploader(self, tier, host, uploads, monitor);
    monitor.add(Activity.UPLOAD, jobs.repeat("tiering-upload", Uploader.PACE, uploader));

    PointCoordinator points = new PointCoordinator(self.node(), tier, host, leaders, monitor);
    monitor.add(Activity.SWEEP, points.sweeper);
    monitor.add(Activity.POINT, jobs.repeat("tiering-points", points.pace(), points));
  }

  private SegmentUploads uploads(RemoteTier remote) {
    return new SegmentUploads(parts.shared(), remote.store, watch, host.stopSignal);
  }

  /// Uploads the output of a rewrite. Blocks.
  public RemoteSegment.Uploaded uploadOutput(
      SegmentSpec spec, long endOffset, long digest, byte[] producerState) throws TieringException {
    if (tier == null) {
      throw new TieringException("this node has no floe.tiering.url");
    }
    MetadataState state = host.metadata();
    ObjectKey key =
        new ObjectKey(
            state.clusterId(), spec.partition(), spec.id(), state.tiering().sweep(), host.random());
    RemoteSegment.Uploaded object =
        uploads(tier).uploadOutput(key, spec, endOffset, digest, producerState);
    tier.catalog.requireMarker(state.clusterId());
    return object;
  }

  /// Ends the waits of all its work, for which [Jobs#close] then waits.
  public void stop() {
    monitor.closeJobs(); // First, so that they do not report the stop as a failure.
    host.stop();
    if (tier != null) {
      tier.close();
    }
  }
}
