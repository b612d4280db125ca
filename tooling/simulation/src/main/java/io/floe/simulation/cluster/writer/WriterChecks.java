package io.floe.simulation.cluster.writer;

import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.replication.core.WriterCore;
import io.floe.consensus.replication.core.WriterState;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.simulation.cluster.history.ClusterHistory;
import io.floe.simulation.cluster.host.SimulatedHost;

/// Checks the decisions of one simulated writer that leave no trace in the log's contents. It
/// shares no code with the cores that make them.
final class WriterChecks {
  private final SimulatedHost node;
  private long lastArrival;

  /// When the segment was first seen full in a healthy cluster, or -1.
  private long rollOverdueSinceNanos = -1;

  /// When the current series of refused reservations began, or -1.
  private long diskFullSinceNanos = -1;

  WriterChecks(SimulatedHost node) {
    this.node = node;
  }

  /// Batches are written in the order of their arrival.
  void written(long arrival) {
    ClusterHistory.check(
        arrival > lastArrival,
        "I17 ProducerOrder",
        "append %s is written after append %s",
        arrival,
        lastArrival);
    lastArrival = arrival;
  }

  /// A full segment does not stay open in a healthy cluster.
  void ticked(WriterCore core, boolean isFull) {
    long now = node.world.nowNanos();
    if (!isFull || !couldRoll(core)) {
      rollOverdueSinceNanos = -1;
    } else if (rollOverdueSinceNanos < 0) {
      rollOverdueSinceNanos = now;
    } else {
      ClusterHistory.check(
          now - rollOverdueSinceNanos <= WriterShell.LIMITS.retryNanos(),
          "liveness",
          "a full segment is not rolled: %s",
          core);
    }
  }

  void reserved(boolean isDiskFull) {
    if (!isDiskFull) {
      diskFullSinceNanos = -1;
    } else if (diskFullSinceNanos < 0) {
      diskFullSinceNanos = node.world.nowNanos();
    }
  }

  /// After the timeout, a writer in a healthy cluster leaves a full disk instead of refusing.
  void diskRefused(WriterCore core) {
    ClusterHistory.check(
        node.world.nowNanos() - diskFullSinceNanos < WriterShell.LIMITS.diskFullTimeoutNanos()
            || !couldRoll(core)
            // After a recovery, the other nodes may be too few for an ack quorum.
            || node.livenessView().now().metadata().takerCount() < 3,
        "liveness",
        "a writer stays on a full disk: %s",
        core);
  }

  /// Only a disk that hung is reported as stalled.
  void diskStalled(WriterCore core) {
    ClusterHistory.check(
        node.store().hasHungWithin(WriterShell.DISK_STALL_NANOS),
        "liveness",
        "a healthy disk is reported as stalled: %s",
        core);
  }

  /// The metadata stops a writer only when its epoch has ended or its last segment is being sealed.
  void stoppedBy(SegmentRecord written, SegmentRecord last) {
    ClusterHistory.check(
        last.epoch() != written.epoch() || !(last.state() instanceof SegmentState.Open),
        "liveness",
        "a writer is stopped in its own epoch: %s",
        last);
  }

  private boolean couldRoll(WriterCore core) {
    LivenessView view = node.livenessView().now();
    return core.state() == WriterState.OPEN
        && !node.isMetadataAway()
        && core.idle().isEmpty()
        && view.excluded().isEmpty()
        && view.isWriterRegistered(core.segment())
        && view.metadata().nodes().stream()
            .allMatch(each -> view.isLive(each.id()) && !each.isDraining());
  }
}
