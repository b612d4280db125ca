package io.floe.consensus.replication.core.repair;

import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.placement.LivenessView;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataState;
import java.util.List;

/// An input of a [RepairScheduler].
///
/// Units: nanoseconds of a clock that does not go back.
public sealed interface SchedulerEvent {

  /// This node applied a metadata entry.
  ///
  /// @param state the metadata after the entry
  record Applied(MetadataState state, List<MetadataEvent> events, long nowNanos)
      implements SchedulerEvent {
    public Applied {
      events = List.copyOf(events);
    }
  }

  /// The metadata lists a replica of a sealed segment here that is short, damaged or missing.
  record Wanted(SegmentId segment) implements SchedulerEvent {}

  /// Comes every [RepairScheduler#TICK_NANOS], once the node has a liveness view.
  ///
  /// @param hasRoom whether the disk has room for replicas that are not listed here yet
  record Tick(LivenessView view, boolean hasRoom, long nowNanos) implements SchedulerEvent {}

  /// Follows each [Tick] at once, so that the scheduler learns how long its plan took.
  record TickEnded(long nowNanos) implements SchedulerEvent {}

  /// A repair has put a complete replica into the store.
  record Installed(SegmentId segment) implements SchedulerEvent {}

  /// The answer to [SchedulerHost#beginRepair].
  ///
  /// @param isListed whether the metadata lists the new replica
  record RepairEnded(SegmentId segment, boolean isListed, LivenessView view, long nowNanos)
      implements SchedulerEvent {}

  /// The answer to [SchedulerHost#verify].
  record Verified(Verification result, LivenessView view, long nowNanos)
      implements SchedulerEvent {}

  /// A proposal of [SchedulerHost#proposeRemoval] was answered or has timed out.
  record RemovalEnded(boolean isSurplus) implements SchedulerEvent {}

  /// What the store found when it read a replica from end to end.
  sealed interface Verification {
    record Intact(long endOffset, long digest) implements Verification {}

    record Damaged() implements Verification {}

    /// The store could not read it, for example because it has no footer yet.
    record Unavailable() implements Verification {}
  }
}
