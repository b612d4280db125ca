package io.floe.actors.tiering;

import io.floe.actors.partition.SegmentUploads;
import io.floe.api.jobs.Job;
import io.floe.api.jobs.Pace;
import io.floe.consensus.metadata.core.TieringCommand;
import io.floe.consensus.tiering.TieringException;
import io.floe.consensus.tiering.UploadQueue;
import io.floe.model.Backoff;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.WriterId;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/// The job that runs a node's [UploadQueue].
final class Uploader implements Job.Step {
  /// Enough for the small objects of many partitions, whose time is the store's latency.
  private static final int UPLOADS_MAX = 8;

  /// The uploads that end within one interval share a metadata entry.
  static final Pace PACE =
      Pace.of(Duration.ofMillis(100), Backoff.constant(Duration.ofSeconds(1))).delayed();

  private final RemoteTier tier;
  private final NodeHost host;
  private final SegmentUploads uploads;
  private final TieringMonitor monitor;
  private final UploadQueue queue;
  private final Executor workers;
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
    workers = tier.jobs.pool("tiering-upload", UPLOADS_MAX, UPLOADS_MAX);
  }

  @Override
  public void run() throws TieringException {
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
      try {
        workers.execute(() -> upload(job, partition));
        running++;
      } catch (RejectedExecutionException e) {
        queue.failed(job, String.valueOf(e.getMessage()), host.nowMillis());
        return;
      }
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
