package io.floe.actors.tiering;

import io.floe.api.jobs.Job;
import io.floe.api.jobs.Pace;
import io.floe.consensus.tiering.TieringException;
import io.floe.model.Backoff;
import io.floe.model.metadata.MetadataState;
import java.time.Duration;

/// The job that checks whether the object store works and is this cluster's. It wakes the [Evictor]
/// after each check that passes.
final class StoreCheck implements Job.Step {
  static final Pace PACE = Pace.of(Duration.ofMillis(500), Backoff.constant(Duration.ofSeconds(2)));

  /// Between two checks of a store that works, and so between two evictions without a new point.
  private static final long CHECK_NANOS = 30_000_000_000L;

  private final RemoteTier tier;
  private final NodeHost host;
  private final TieringMonitor monitor;
  private final Job eviction;
  private long checkedPoint;
  private long checkedNanos;

  StoreCheck(RemoteTier tier, NodeHost host, TieringMonitor monitor, Job eviction) {
    this.tier = tier;
    this.host = host;
    this.monitor = monitor;
    this.eviction = eviction;
  }

  @Override
  public void run() throws TieringException {
    MetadataState state = host.metadata();
    if (!isDue(state)) {
      return;
    }
    checkedPoint = state.tiering().committedPoint();
    checkedNanos = System.nanoTime();
    boolean isUp = false;
    try {
      if (state.tiering().begunPoint() > 0) {
        tier.catalog.requireMarker(state.clusterId());
      } else {
        var _ = tier.catalog.clusters();
      }
      isUp = true;
    } finally {
      monitor.isStoreUp = isUp;
    }
    if (checkedPoint > 0) {
      eviction.wake();
    }
  }

  private boolean isDue(MetadataState state) {
    return !monitor.isStoreUp
        || monitor.problem(TieringMonitor.Activity.UPLOAD) != null
        || monitor.problem(TieringMonitor.Activity.POINT) != null
        || state.tiering().committedPoint() != checkedPoint
        || !tier.damaged.isEmpty()
        || System.nanoTime() - checkedNanos > CHECK_NANOS;
  }
}
