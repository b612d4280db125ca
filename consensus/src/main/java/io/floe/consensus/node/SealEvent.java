package io.floe.consensus.node;

import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataState;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// An input of the [SealCoordinator].
public sealed interface SealEvent {

  /// This node applied a metadata entry.
  ///
  /// @param state the metadata after the entry
  record Applied(MetadataState state, List<MetadataEvent> events) implements SealEvent {
    public Applied {
      events = List.copyOf(events);
    }
  }

  /// A replica answered a fence or a recovery request.
  record FromPeer(NodeId from, ReplicationMessage.OfSegment message) implements SealEvent {}

  /// Pekko reaches exactly these nodes.
  record Reachable(Set<NodeId> nodes) implements SealEvent {
    public Reachable {
      nodes = Set.copyOf(nodes);
    }
  }

  /// A data session opened or closed.
  record Session(NodeId peer, boolean isOpen) implements SealEvent {}

  /// A peer's process has ended or was replaced, so the seals that this calls for start without
  /// waiting for a [Tick]. It follows the [Session] or [Applied] event that tells of the change.
  ///
  /// @param heardHere the nodes that this node hears on the data plane
  record CrashSignal(Set<NodeId> heardHere) implements SealEvent {}

  /// A writer on this node stopped without sealing its segment.
  record WriterEnded(PartitionId partition, SegmentId segment) implements SealEvent {}

  /// This node's replica of an open segment is damaged, and accepts no appends.
  record ReplicaDamaged(SegmentId segment) implements SealEvent {}

  /// Time has passed.
  ///
  /// @param draw a random number
  /// @param heardHere the nodes that this node hears on the data plane
  record Tick(long draw, Set<NodeId> heardHere) implements SealEvent {}

  /// A peer's answer to [SealEffects#askWhoIsHeard].
  record HeardBy(NodeId peer, Set<NodeId> heardThere, Set<NodeId> heardHere) implements SealEvent {}

  /// The answer to [SealEffects#propose]. It follows the [Applied] event of its entry.
  ///
  /// @param decision null if the outcome is unknown
  record Answered(MetadataCommand command, @Nullable Decision decision) implements SealEvent {}

  // The coordinator schedules the remaining events itself.

  /// The batched proposals are due.
  record Flush() implements SealEvent {}

  /// The peers are due to be asked again after a [CrashSignal], which they may get a little later.
  ///
  /// @param pauseNanos until the next time
  record AskAgain(long pauseNanos) implements SealEvent {}

  /// A sealer is due to be told its segment's state again.
  record Recheck(SegmentId segment) implements SealEvent {}
}
