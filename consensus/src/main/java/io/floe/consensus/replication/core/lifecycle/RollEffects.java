package io.floe.consensus.replication.core.lifecycle;

import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.replication.core.WriterEvent;
import io.floe.model.NodeId;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The effects of a [RollCoordinator]. The shell executes them in the order of the calls.
public interface RollEffects {
  /// Gives an event to the [WriterCore]: at once, or after the core's current step.
  void step(WriterEvent event);

  /// Calls [RollCoordinator#ageTimerExpired] after a delay. Replaces the previous timer.
  void startAgeTimer(long delayNanos);

  /// Syncs the local replica and then calls [RollCoordinator#segmentSynced].
  void syncSegment();

  /// Passes the writer of the next segment to [WriterAuthority#handingOver], before the metadata
  /// can show it.
  ///
  /// @param next null when this node remains the writer
  void announceNextWriter(@Nullable NodeId next);

  /// Submits the roll and then calls [RollCoordinator#proposalAnswered], also after a timeout.
  void propose(MetadataCommand.SealAndOpen command);

  /// The segment is sealed at the writer's end offset, and its successor is open.
  void sealed(SegmentRecord next);

  /// Keeps a node out of this node's placements for a while.
  ///
  /// @param isExcluded whether its replica acknowledged nothing, rather than lagged
  void deprioritize(ReplicaId replica, boolean isExcluded);

  /// The writer is about to resign, because these replicas acknowledge nothing.
  void resigning(List<ReplicaId> idle);
}
