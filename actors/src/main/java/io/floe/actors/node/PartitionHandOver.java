package io.floe.actors.node;

import io.floe.actors.partition.Partitions;
import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.placement.StopPlan;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.WriterId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives what this node writes to others before it stops, so that clients find the next writer at
/// once.
///
/// Thread-safety: belongs to the node's guardian.
final class PartitionHandOver {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionHandOver.class);

  private final Partitions partitions;
  private final WriterId self;
  private final long deadlineNanos;
  private final Runnable onDone;
  private final Map<PartitionId, SegmentId> asked = new HashMap<>();

  PartitionHandOver(Partitions partitions, WriterId self, long deadlineNanos, Runnable onDone) {
    this.partitions = partitions;
    this.self = self;
    this.deadlineNanos = deadlineNanos;
    this.onDone = onDone;
  }

  /// One look at what is left.
  ///
  /// @return whether it is over: nothing is left that somebody else can take, or the time is up
  boolean step(LivenessView now, long nowNanos) {
    List<StopPlan.Move> left = StopPlan.of(now, self);
    for (StopPlan.Move move : left) {
      if (!move.segment().equals(asked.put(move.partition(), move.segment()))) {
        partitions.roll(move.partition(), move.segment(), "the node stops", move.writer());
      }
    }
    boolean isOver = left.isEmpty() || nowNanos - deadlineNanos >= 0;
    if (isOver) {
      if (!asked.isEmpty()) {
        LOG.atInfo()
            .addKeyValue("partitions", asked.size())
            .addKeyValue("left", left.size())
            .log("other nodes write on");
      }
      onDone.run();
    }
    return isOver;
  }
}
