package io.floe.actors.tiering;

import io.floe.actors.log.LogService;
import io.floe.actors.partition.PartitionDirectory;
import io.floe.actors.partition.PartitionShared;
import io.floe.actors.partition.Retention;
import io.floe.actors.partition.SegmentUploads;
import io.floe.actors.partition.UploadWatch;
import io.floe.api.admin.TieringAdmin;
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

/// Tiered storage on one node. Its work waits for the object store, so it has threads of its own
/// instead of actors. A node without `floe.tiering.url` starts none.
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
            parts.metadata(), parts.shared().metadataLog(), parts.scheduler(), parts.isSecured());
    monitor = new TieringMonitor(host::isStopped);
    health = new TieringHealth(tier, host, monitor);
    admin = tier == null ? TieringAdmin.NONE : new NodeTieringAdmin(tier, host, monitor, health);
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
      SegmentUploads uploads = uploads(tier);
      WriterId self = parts.shared().self();
      Thread.Builder threads = Thread.ofPlatform().daemon();
      threads.name("floe-tiering-evict").start(new Evictor(parts, tier, host, uploads, monitor));
      threads.name("floe-tiering-upload").start(new Uploader(self, tier, host, uploads, monitor));
      threads
          .name("floe-tiering-points")
          .start(new PointCoordinator(self.node(), tier, host, leaders, monitor));
    }
  }

  private SegmentUploads uploads(RemoteTier remote) {
    return new SegmentUploads(parts.shared(), remote.store, watch, host::isStopped);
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

  public void stop() {
    host.stop();
    if (tier != null) {
      tier.close();
    }
  }
}
