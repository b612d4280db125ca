package io.floe.consensus.node;

import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;

/// The outputs of the [SealCoordinator], in call order. No effect may call the coordinator.
public interface SealEffects {

  /// Something that an operator should be able to read in the log.
  enum Notice {
    /// An operator forces the seal, and acknowledged records may be lost.
    FORCED,
    /// The metadata refused a proposal.
    REFUSED,
    /// No nodes are available for the next segment.
    NO_PLACEMENT,
    /// Records that were in doubt after a crash count as never acknowledged.
    COUNTED_SHORT,
    /// The segment is sealed on fewer replicas than the ack quorum, because others are damaged.
    BELOW_QUORUM,
    /// The seal cannot proceed for now.
    BLOCKED,
    /// This node's proposal sealed the segment.
    SEALED
  }

  /// Makes the view available to the other components of this node.
  void publish(LivenessView view);

  /// Sends a message, possibly to this node itself.
  void send(NodeId to, ReplicationMessage message);

  /// Proposes a command; answered by [SealEvent.Answered].
  void propose(MetadataCommand command);

  /// Asks every peer which nodes it hears; answered by [SealEvent.HeardBy].
  void askWhoIsHeard();

  /// Delivers the event after the delay. With a delay of 0 it follows the events already queued.
  void schedule(SealEvent event, long delayNanos);

  void notice(SegmentDescription segment, Notice notice, String detail);
}
