package io.floe.actors.tiering;

import io.floe.actors.partition.SegmentUploads;
import io.floe.consensus.metadata.core.TieringCommand;
import io.floe.consensus.tiering.TieringException;
import io.floe.consensus.tiering.UploadQueue;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.WriterId;
import java.util.Objects;
import java.util.concurrent.Executor;

/// The thread that runs a node's [UploadQueue].
final class Uploader implements Runnable {
  /// Enough for the small objects of many partitions, whose time is the store's latency.
  private static final int UPLOADS_MAX = 8;

  /// The uploads that end within this time share a metadata entry.
  private static final long POLL_MILLIS = 100;

  private final RemoteTier tier;
  private final NodeHost host;
  private final SegmentUploads uploads;
  private final TieringMonitor monitor;
  private final UploadQueue queue;
  private final Executor workers = RemoteTier.pool("floe-tiering-upload-", UPLOADS_MAX);
  private MetadataState followed = MetadataState.EMPTY;
  private int running;

  Uploader(
      WriterId self,
      RemoteTier tier,
      NodeHost host,
      SegmentUploads uploads,
      TieringMonitor monitor) {
    this.tier = tier;
    this.host = host;
    this.uploads = uploads;
    this.monitor = monitor;
    queue = new UploadQueue(self);
  }

  @Override
  public void run() {
    boolean isWorking = true;
    while (host.pause(isWorking ? POLL_MILLIS : 10 * POLL_MILLIS)) {
      isWorking = monitor.run(TieringMonitor.Activity.UPLOAD, this::step);
    }
  }

  private void step() throws TieringException {
    TieringCommand commit;
    synchronized (this) {
      follow();
      startUploads();
      commit = queue.commit();
    }
    if (commit != null) {
      // After the puts, so that objects on a volume that has gone since are not listed.
      tier.catalog.requireMarker(host.metadata().clusterId());
      host.commit(commit);
    }
    synchronized (this) {
      follow();
      String problem = queue.problem();
      if (problem != null) {
        throw new TieringException(problem);
      }
    }
  }

  private void follow() {
    MetadataState state = host.metadata();
    if (state.version() != followed.version()) {
      followed = state;
      queue.follow(state);
      monitor.backlog = queue.backlog();
    }
  }

  private void startUploads() {
    boolean mayUpload =
        followed.tiering().begunPoint() > 0
            && monitor.problem(TieringMonitor.Activity.STORE) == null
            && !host.isStopped();
    while (mayUpload && running < UPLOADS_MAX) {
      UploadQueue.Job job = queue.next(host.nowMillis(), host.random());
      if (job == null) {
        return;
      }
      PartitionRecord partition = Objects.requireNonNull(followed.partition(job.key().partition()));
      running++;
      workers.execute(() -> upload(job, partition));
    }
  }

  private void upload(UploadQueue.Job job, PartitionRecord partition) {
    Runnable result;
    try {
      RemoteSegment.Uploaded object = uploads.upload(job.key(), partition);
      result = () -> queue.succeeded(object);
    } catch (TieringException | RuntimeException | OutOfMemoryError e) {
      String cause =
          e instanceof TieringException ? String.valueOf(e.getMessage()) : monitor.unexpected(e);
      result = () -> queue.failed(job, cause, host.nowMillis());
    }
    synchronized (this) {
      result.run();
      running--;
      startUploads();
    }
  }
}
